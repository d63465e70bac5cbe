/**
 * Allows for transfers, splits, merges and moves in progress. The stores report at different moments, so an observation can show a range
 * without its leader or some of its replicas although no request fails. One observation cannot tell that from the start of an
 * outage, so this applies only to the `servedServices` of an observation.
 */
import { covers } from '@base-kv/base/internal'
import {
  hasReplica,
  isAvailable,
  isInitialized,
  type ServiceSurvey,
  spareVoters,
  type SurveyedRange,
} from './survey.ts'

/** Counts a voter that reports a range's keys as part of a larger range, from before a split or after a merge. */
export function withReshapedReplicas(survey: ServiceSurvey): ServiceSurvey {
  const replicasOf = new Map(survey.stores.map(({ id, ranges }) => [id, ranges]))
  const ranges = survey.ranges.map((range) => {
    const found = range.voterSets.flat().flatMap((store) => {
      if (hasReplica(range, store) || range.replicas.get(store)?.damage) return []
      const larger = replicasOf.get(store)?.find((replica) => {
        const { id, damage, startKey: start = null, endKey: end = null } = replica
        return id !== range.id && !damage && isInitialized(replica) && covers({ start, end }, range.boundary)
      })
      return larger ? [[store, larger] as const] : []
    })
    return found.length === 0 ? range : { ...range, replicas: new Map([...range.replicas, ...found]) }
  })
  return { ...survey, ranges }
}

/**
 * Counts the running voters of ranges that were complete a moment ago. A replica becomes a voter only after it has caught up, and
 * is deleted only after it has been removed, but its own report of either can arrive before or after the leader's.
 */
export function withMovedReplicas(survey: ServiceSurvey, complete: ReadonlySet<string> | undefined): ServiceSurvey {
  if (!complete?.size) return survey
  const running = new Set(survey.stores.map(({ id }) => id))
  const ranges = survey.ranges.map((range) => {
    if (!complete.has(range.id) || range.descriptor.damage) return range
    const late = range.voterSets
      .flat()
      .filter((store) => running.has(store) && !hasReplica(range, store) && !range.replicas.get(store)?.damage)
    if (late.length === 0) return range
    return {
      ...range,
      replicas: new Map([...range.replicas, ...late.map((store) => [store, range.descriptor] as const)]),
    }
  })
  return { ...survey, ranges }
}

/** Whether the range seems unavailable although a quorum of its voters is running, intact and connected. */
export function isChanging(range: SurveyedRange, { stores }: ServiceSurvey): boolean {
  const works = (store: string): boolean => stores.some(({ id }) => id === store) && !range.replicas.get(store)?.damage
  return !isAvailable(range) && spareVoters(range, works) >= 0
}
