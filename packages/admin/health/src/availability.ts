/**
 * Decides whether a range is available, from the progress that its replicas report. It keeps no state, so `status`, the health
 * route and the dashboard give the same answer for the same reports.
 *
 * The stores report at different moments. A transfer, split, merge or move can thus show a range without its leader or some of
 * its replicas although no request fails. The replicas themselves know the difference, and say so in `stalled`.
 */
import type { ClusterObservation } from './health-types.ts'
import { blockingVoters } from './impaired-voters.ts'
import { hasReplica, isAvailable, type ServiceSurvey, spareVoters, type SurveyedRange } from './survey.ts'

export interface JudgedRange extends SurveyedRange {
  /**
   * - `serving`: it has a leader and a quorum, and commits the work that it has.
   * - `changing`: it is between two leaders in a planned change, and requests wait for the new one.
   * - `stalled`: it has a leader and a quorum, but does not commit.
   * - `down`: it lacks a leader or a quorum.
   */
  readonly availability: 'serving' | 'changing' | 'stalled' | 'down'
}

/** Also counts the voters whose reports are merely late. The checks before a stop must not, and use the survey as it is. */
export function judgeRange(
  range: SurveyedRange,
  survey: ServiceSurvey,
  { leftStores }: Pick<ClusterObservation, 'leftStores'>,
): JudgedRange {
  const { descriptor, replicas } = range
  const runs = (store: string): boolean => survey.stores.some(({ id }) => id === store) && !replicas.get(store)?.damage
  const voters = range.voterSets.flat()
  const reports = voters.flatMap((store) => (hasReplica(range, store) ? (replicas.get(store) ?? []) : []))
  const term = Math.max(...reports.map((report) => report.term ?? 0))
  // A voter of an earlier term may be cut off, and then knows nothing about the others.
  const newest = reports.filter((report) => (report.term ?? 0) === term)
  const withLateVoters = (counts: (store: string) => boolean): SurveyedRange => {
    const late = voters.filter((store) => !hasReplica(range, store) && runs(store) && counts(store))
    if (late.length === 0) return range
    return { ...range, replicas: new Map([...replicas, ...late.map((store) => [store, descriptor] as const)]) }
  }

  if (range.leader !== null) {
    const isKeepingUp = (store: string): boolean => !descriptor.lags?.some((lag) => lag.store === store)
    const judged = withLateVoters(isKeepingUp)
    if (!isAvailable(judged)) return { ...judged, availability: 'down' }
    const witnesses = term > (descriptor.term ?? 0) ? newest : [descriptor]
    const isBlocked = spareVoters(judged) >= 0 && blockingVoters(judged, survey).length > 0
    return { ...judged, availability: isBlocked || witnesses.some(({ stalled }) => stalled) ? 'stalled' : 'serving' }
  }
  const hasFailed = newest.some(
    ({ stalled, leader }) => stalled || (leader && !runs(leader) && !leftStores?.has(leader)),
  )
  if (reports.length === 0 || hasFailed || spareVoters(range, runs) < 0) return { ...range, availability: 'down' }
  return { ...withLateVoters(() => true), availability: 'changing' }
}

export const isUnavailable = ({ availability }: JudgedRange): boolean =>
  availability === 'stalled' || availability === 'down'
