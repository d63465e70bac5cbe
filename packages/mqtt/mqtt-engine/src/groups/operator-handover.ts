/** Passes a session's jobs on from outside a broker, so that an operator can delete the session even while no broker runs. */
import { randomUUID } from 'node:crypto'
import type { BrokerState } from '@base-kv/state-client'
import type { v1 } from '@base-kv/protocol'
import { MessageMemory } from '../delivery/message-memory.ts'
import { Dispatcher } from '../publishing/dispatcher.ts'
import { FailureDetector } from '../sessions/failure-detector.ts'
import { GroupPublisher } from './group-publisher.ts'
import type { Emitter, PublishingHost } from '../host.ts'
import { JobHandover } from './job-handover.ts'
import { MemberStates } from './member-states.ts'

export interface OperatorHandoverDeps {
  readonly tenant: string
  readonly state: BrokerState
  readonly mq: Emitter
  /** Called for each job for which no other member has room. */
  readonly overflowed: () => void
}

/**
 * See `JobHandover.beforeDelete`. No broker counts as dead here, and members with a queue are preferred. A member that may not
 * receive a job passes it on in turn.
 */
export function handOverJobs(
  client: string,
  found: v1.GetSessionReply.$Properties,
  deps: OperatorHandoverDeps,
): Promise<void> {
  const { tenant, state, mq, overflowed } = deps
  let number = 0
  const broker: PublishingHost = {
    id: randomUUID(),
    mq,
    heartbeatMs: 0,
    nextNumber: () => ++number,
    overflowed,
    failed() {},
  }
  const isLeaving = (): boolean => false
  const members = new MemberStates({ tenant, state, detector: new FailureDetector(broker), isLeaving })
  const dispatcher = new Dispatcher(broker, { tenant, state, limitsLongAbsent: false })
  const groups = new GroupPublisher(broker, { tenant, state, dispatcher, members, screen: { async apply() {} } })
  return new JobHandover({ broker, tenant, state, groups, memory: new MessageMemory(), isLeaving }).beforeDelete(
    client,
    found,
  )
}
