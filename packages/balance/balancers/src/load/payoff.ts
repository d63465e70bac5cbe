/**
 * The comparison of benefit and cost that decides default splits, merges and moves for load. Both are in units of load.
 *
 * The benefit of a change is the load that it takes off the busiest node, for as long as its cause is expected to last. That
 * is as long as the cause has lasted so far, less the time until the change takes effect. The cost is the requests that
 * the change holds up, and the data that it copies.
 */
import { formatDuration, formatSize } from '@base-kv/base'
import { type Finding } from '@base-kv/runtime/internal'

const SECOND = 1_000
const MIB = 1_048_576
/** A copy takes about 25 ms of CPU time per MiB, and a unit about 20 µs. */
const COPY_COST_PER_MIB = 1_250

const CHANGES = {
  transfer: { noun: 'moving a leader', delayMs: 10 * SECOND, pauseMs: 0.5 * SECOND },
  copy: { noun: 'moving a replica', delayMs: 45 * SECOND, pauseMs: 0.5 * SECOND },
  /** A split helps only after the moves that follow it. */
  split: { noun: 'a split', delayMs: 20 * SECOND, pauseMs: 3 * SECOND },
  /** The delay is the time that it would take to undo a wrong merge. */
  merge: { noun: 'a merge', delayMs: 60 * SECOND, pauseMs: SECOND },
} as const

export type ChangeKind = keyof typeof CHANGES

export interface Change {
  readonly kind: ChangeKind
  /** Units per second that the busiest node would lose. Positive. */
  readonly relief: number
  /** How long that has been so. */
  readonly lastedMs: number
  /** The highest `lastedMs` that the caller can observe. */
  readonly lastedMaxMs?: number
  /** The cost counts for no more than the benefit of a cause that lasts this long. */
  readonly dueMaxMs?: number
  /** The cause must last this many times as long as usual. */
  readonly waitFactor?: number
  /** Units per second on the ranges that change. */
  readonly load: number
  /** Of all new replicas together. */
  readonly bytes: number
}

/** `measured` is the benefit, and `limit` the cost. `waitMs` is 0 if the change pays now, and Infinity if it cannot within `lastedMaxMs`. */
export type Payoff = Required<Omit<Finding, 'status'>>

export const delayMsOf = (kind: ChangeKind): number => CHANGES[kind].delayMs

export function payoff(change: Change): Payoff {
  const { kind, relief, load, bytes, waitFactor = 1, dueMaxMs = Infinity, lastedMaxMs = Infinity } = change
  const { delayMs, pauseMs } = CHANGES[kind]
  const lastedMs = change.lastedMs / waitFactor
  const fullCost = (load * pauseMs) / SECOND + (bytes / MIB) * COPY_COST_PER_MIB
  const cost = Math.min(fullCost, dueMaxMs === Infinity ? Infinity : (relief * (dueMaxMs - delayMs)) / SECOND)
  const measured = Math.round((relief * Math.max(0, lastedMs - delayMs)) / SECOND)
  const limit = Math.round(cost)
  const dueMs = delayMs + (SECOND * cost) / relief
  const waitMs = dueMs > lastedMaxMs ? Infinity : waitFactor * Math.max(0, Math.ceil(dueMs - lastedMs))
  const figures = { benefit: measured, cost: limit, copiedBytes: bytes }
  return { rule: 'benefit', measured, limit, waitMs, figures, reason: reasonOf(change, waitFactor * dueMs, waitMs) }
}

function reasonOf({ kind, bytes, lastedMs }: Change, dueMs: number, waitMs: number): string {
  const effort = CHANGES[kind].noun + (bytes > 0 ? ` and copying ${formatSize(bytes)}` : '')
  const cause = kind === 'split' || kind === 'merge' ? 'this load' : 'the imbalance'
  if (waitMs === 0) return `${cause} has lasted the ${formatDuration(dueMs)} needed to justify ${effort}`
  if (waitMs === Infinity) return `this is too little to justify ${effort}`
  const age =
    lastedMs < SECOND ? 'has just begun' : `has lasted about ${formatDuration(SECOND * Math.floor(lastedMs / SECOND))}`
  return `${cause} ${age}, and must last ${formatDuration(SECOND * Math.ceil(dueMs / SECOND))} to justify ${effort}`
}
