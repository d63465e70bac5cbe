/** Released signatures that the working code no longer has. */
import { type Clock, type KvError, type Timers, withMembers } from '@base-kv/base/internal'
import type { ServiceTable } from '@base-kv/rpc/internal'
import type { Gateway } from '@base-kv/server/internal'
import { commands } from './commands/table.ts'
import { firstKey, type KvLimits, tryDecode } from './kv-commands.ts'
import { KvCoprocessor as WorkingCoprocessor } from './kv-coprocessor.ts'
import type { KvReplicaDeps } from './kv-replica.ts'
import { kvService as workingService } from './kv-service.ts'
import { LockQueues } from './locks/lock-queues.ts'
import { lockPolicy, turnPolicy } from './locks/queue-policies.ts'
import type { WatchStats } from './watch/watch-stats.ts'

/** The wall clock stands at 0, so a TTL never runs down. */
const STAND_ALONE: { readonly clock: Clock; readonly timers: Timers } = {
  clock: { monotonicMs: () => performance.now(), wallMs: () => 0 },
  timers: {
    after(delayMs, run) {
      const timer = setTimeout(run, delayMs)
      return () => clearTimeout(timer)
    },
  },
}
const START = { passedMs: 0, notPassedMs: 0 }

export class KvCoprocessor extends WorkingCoprocessor {
  /** @param deps the node's `KvRuntime`; without it nothing expires and no transaction spans ranges */
  constructor(kvLimits: KvLimits, deps: Partial<KvReplicaDeps> = {}) {
    const { clock = STAND_ALONE.clock, timers = STAND_ALONE.timers, clusterClock = clock } = deps
    const defaults: KvReplicaDeps = {
      clock,
      timers,
      clusterClock,
      epoch: '',
      isStopped: false,
      lockQueues: new LockQueues(lockPolicy, { clock, timers, leads: () => true }),
      turnQueues: new LockQueues(turnPolicy, { clock, timers, leads: () => true }),
      opened() {},
      closed() {},
      lifetimeChanged() {},
      locksReleased() {},
      committed() {},
      remainingMs: (replica, _key, _revision, { deadlineMs }) => deadlineMs - replica.wallMs,
      isCoordinating: () => false,
      quorumClock: () => ({ now: () => START, extrapolate: () => START, sampled: () => null }),
      counterAges: () => undefined,
    }
    super(kvLimits, withMembers(deps, defaults))
  }
}

export const kvService = (gateway: Gateway, time = STAND_ALONE, watches?: WatchStats): ServiceTable =>
  workingService(gateway, time, watches)

/**
 * The routing key of a command; for a batch, its first key.
 * @returns KvError if the request is malformed or empty
 */
export function keyOfCommand(kind: number, body: Uint8Array): Uint8Array | KvError {
  const request = commands.get(kind)?.request
  return request?.operation === 'batch' ? tryDecode(() => request.routingKey(body)) : firstKey(body)
}
