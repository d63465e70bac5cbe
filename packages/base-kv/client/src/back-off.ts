import type { Random } from '@base-kv/base'

export interface Backoff {
  readonly leastMs: number
  readonly mostMs: number
  /** Each attempt queries all nodes itself, so it needs no route refresh. */
  readonly asksNodes: boolean
  /** No retry starts with less time left: a late response would turn a definite rejection into an unknown outcome. */
  readonly lastAttemptMs: number
}

export const operationBackoff: Backoff = { leastMs: 5, mostMs: 250, asksNodes: false, lastAttemptMs: 100 }
/** Management calls wait for slow events, such as another change of the range or a node's start. */
export const managementBackoff: Backoff = { leastMs: 50, mostMs: 1_000, asksNodes: true, lastAttemptMs: 250 }
/** The delay as a fraction of the time already waited, so that the end of an outage is noticed proportionally soon. */
const share = 1 / 8

/** The delay before retrying a call that started `waitedMs` ago. Jittered, so that clients do not retry in step. */
export function backOffMs(waitedMs: number, random: Random, { leastMs, mostMs } = operationBackoff): number {
  const fullMs = Math.min(Math.max(waitedMs * share, leastMs), mostMs)
  return fullMs / 2 + random.below(Math.ceil(fullMs / 2) + 1)
}
