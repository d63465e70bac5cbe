import type { Random } from '@base-kv/base'

export interface Pace {
  readonly leastMs: number
  readonly mostMs: number
  /** Each attempt begins with asking all nodes what they know. */
  readonly asksNodes: boolean
  /** No retry starts with less time left: a late response would turn a definite rejection into an unknown outcome. */
  readonly lastAttemptMs: number
}

export const ofOperations: Pace = { leastMs: 5, mostMs: 250, asksNodes: false, lastAttemptMs: 100 }
/** What it waits for takes its time: another change of that range, or a node that starts. */
export const ofManagement: Pace = { leastMs: 50, mostMs: 1_000, asksNodes: true, lastAttemptMs: 250 }
/** A share of the time already waited: an outage of any length is noticed to be over within about a tenth of it. */
const share = 1 / 8

/** How long to wait before the next attempt of something begun `waitedMs` ago; jittered, so that crowds disperse. */
export function backOffMs(waitedMs: number, random: Random, { leastMs, mostMs } = ofOperations): number {
  const fullMs = Math.min(Math.max(waitedMs * share, leastMs), mostMs)
  return fullMs / 2 + random.below(Math.ceil(fullMs / 2) + 1)
}
