/** Whether a projected placement can serve more of the present requests, by the estimate that also decides splits and merges. */
import { BoundaryRelief, RELIEF_SHARE_MIN } from '@base-kv/balancers'
import { leaderWorkOf, percentText, rangeUsage, type Situation } from '@base-kv/runtime/internal'
import { LOAD_MIN } from './caveats.ts'

/** No estimate is made if the ranges' loads differ from their means over minutes by this share of all load. */
const UNSTEADY_SHARE = 0.6

export interface Throughput {
  readonly trend: 'rises' | 'stays' | 'falls' | 'unknown'
  readonly reason: string
}

export function throughputOf(now: Situation, projected: Situation, hasLostQuorum: boolean): Throughput {
  if (hasLostQuorum) return { trend: 'falls', reason: 'requests to the ranges without a quorum fail' }
  let load = 0
  let deviation = 0
  for (const usage of rangeUsage(now.landscape).values()) {
    load += leaderWorkOf(usage, 'current')
    deviation += Math.abs(leaderWorkOf(usage, 'current') - leaderWorkOf(usage, 1))
  }
  if (load < LOAD_MIN)
    return { trend: 'unknown', reason: 'there is too little load to estimate the highest request rate' }
  if (deviation > UNSTEADY_SHARE * load)
    return {
      trend: 'unknown',
      reason: 'the load has changed or moved too much in the last minutes to estimate the highest request rate',
    }
  const { before, after } = new BoundaryRelief(now).ofPlacement(projected)
  const change = Math.abs(after - before) / before
  const expected = (verb: string, work: string): string =>
    `the highest request rate is expected to ${verb}, because the present requests would give the busiest node about ${work}`
  if (change < RELIEF_SHARE_MIN) return { trend: 'stays', reason: expected('stay the same', 'as much work as now') }
  return after < before
    ? { trend: 'rises', reason: expected('rise', `${percentText(change)} less work than now`) }
    : { trend: 'falls', reason: expected('fall', `${percentText(change)} more work than now`) }
}
