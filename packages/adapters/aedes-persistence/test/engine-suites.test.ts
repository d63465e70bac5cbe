/** The shared suites that have no cases for aedes alone. */
import { describe } from '@jest/globals'
import { batchGateSuite } from '../../../mqtt/mqtt-engine/test/suites/batch-gate.ts'
import { emitOrderSuite } from '../../../mqtt/mqtt-engine/test/suites/emit-order.ts'
import { lowDiskSuite } from '../../../mqtt/mqtt-engine/test/suites/low-disk.ts'
import { willScanSuite } from '../../../mqtt/mqtt-engine/test/suites/will-scan.ts'
import { startHost } from './brokers.ts'

describe('batch gate', () => batchGateSuite(startHost))
describe('emit order', () => emitOrderSuite(startHost))
describe('low disk', () => lowDiskSuite(startHost))
describe('will scan', () => willScanSuite(startHost))
