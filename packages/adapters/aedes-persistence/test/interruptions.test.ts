import { interruptionsSuite } from '../../../services/mqtt-engine/test/suites/interruptions.ts'
import { startHost } from './brokers.ts'

interruptionsSuite(startHost)
