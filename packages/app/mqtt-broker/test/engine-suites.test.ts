/** The suites that every host of the engine passes. */
import { describe } from '@jest/globals'
import { batchGateSuite } from '../../../mqtt/mqtt-engine/test/suites/batch-gate.ts'
import { conformanceSuite } from '../../../mqtt/mqtt-engine/test/suites/conformance.ts'
import { deliverySuite } from '../../../mqtt/mqtt-engine/test/suites/delivery.ts'
import { emitOrderSuite } from '../../../mqtt/mqtt-engine/test/suites/emit-order.ts'
import { flowControlSuite } from '../../../mqtt/mqtt-engine/test/suites/flow-control.ts'
import { groupMembershipSuite } from '../../../mqtt/mqtt-engine/test/suites/group-membership.ts'
import { lowDiskSuite } from '../../../mqtt/mqtt-engine/test/suites/low-disk.ts'
import { retainedSuite } from '../../../mqtt/mqtt-engine/test/suites/retained.ts'
import { willScanSuite } from '../../../mqtt/mqtt-engine/test/suites/will-scan.ts'
import { startHost } from './servers.ts'

describe('batch gate', () => batchGateSuite(startHost))
describe('conformance', () => conformanceSuite(startHost))
describe('delivery', () => deliverySuite(startHost))
describe('emit order', () => emitOrderSuite(startHost))
describe('flow control', () => flowControlSuite(startHost))
describe('group membership', () => groupMembershipSuite(startHost))
describe('low disk', () => lowDiskSuite(startHost))
describe('retained', () => retainedSuite(startHost))
describe('will scan', () => willScanSuite(startHost))
