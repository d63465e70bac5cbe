/** Whether a node is ready, and whether nodes can be drained. Each check returns its obstacles. */
import { poorlyLinked } from '@base-kv/landscape'
import { targetVoters } from './assess-health.ts'
import type { ClusterObservation } from './health-types.ts'
import { impairedVoters, withoutImpaired } from './impaired-voters.ts'
import { areLinked } from './links.ts'
import {
  allMembers,
  hasReplica,
  type ServiceSurvey,
  showRange,
  showSpan,
  type SurveyedRange,
  surveyServices,
} from './survey.ts'

/** One node by name, or several that are judged together. */
export type Nodes = string | readonly string[]

export const isAmong = (name: string | null | undefined, nodes: Nodes): boolean =>
  typeof nodes === 'string' ? name === nodes : nodes.includes(name ?? '')

/**
 * The replicas that a node has yet to receive or catch up on.
 * @param isJoining the node started empty, so it may replace a node with another name
 */
export function missingReplicas(observation: ClusterObservation, node: string, isJoining: boolean): string[] {
  const own = storesOf(observation, node)
  return surveyServices(observation).flatMap((survey) => {
    const store = survey.stores.find((one) => one.node === node)
    if (!store?.id || store.leaving === 'forGood') return []
    const { id } = store
    // A peer with bad links to most nodes must not keep the healthy ones from becoming ready.
    const poor = poorlyLinked(survey.stores)
    const target = targetVoters(survey, observation.votersPerRange?.get(survey.name) ?? null)
    return obstacles(survey, (range) => {
      const voters = range.voterSets.flat()
      if (voters.some((voter) => voter !== id && own.has(voter))) return 'still counts the replaced store as a voter'
      const peers = range.members.includes(id) ? (voters.includes(id) ? voters : [range.leader ?? id]) : []
      const working = withoutImpaired(range, survey)
      if (!peers.every((peer) => areLinked((poor.has(peer) && !poor.has(id) ? range : working).brokenLinks, id, peer)))
        return 'has a voter that is cut off from this node'
      if (voters.includes(id) && !hasReplica(working, id)) {
        const symptom = impairedVoters(range, survey).get(id)?.symptom
        return symptom ? `cannot count on this node, which ${symptom}` : 'has not caught up on this node'
      }
      const isShort = (set: readonly string[]) =>
        !set.includes(id) && set.filter((voter) => hasReplica(range, voter)).length < target
      return isJoining && range.voterSets.some(isShort) ? 'needs a voter and has none on this node yet' : null
    })
  })
}

/** The ranges that no other node could lead. */
export function drainObstacles(observation: ClusterObservation, nodes: Nodes): string[] {
  const own = storesOf(observation, nodes)
  return surveyServices(observation).flatMap((survey) => {
    const others = activeStores(observation, survey, nodes)
    return obstacles(survey, (surveyed) => {
      const range = withoutImpaired(surveyed, survey)
      const voters = range.voterSets.flat()
      const canLead = (store: string): boolean => {
        const isReached = (voter: string): boolean =>
          hasReplica(surveyed, voter) && areLinked(range.brokenLinks, store, voter)
        return !range.brokenLinks || range.voterSets.every((set) => 2 * set.filter(isReached).length > set.length)
      }
      const hasSuccessor = voters.some((store) => others.includes(store) && hasReplica(range, store) && canLead(store))
      return hasSuccessor || !voters.some((store) => own.has(store)) ? null : 'has no other active voter'
    })
  })
}

export const NEEDS_LOW_DISK = 'would need a voter that is low on disk space for its quorum'
export const CUT_OFF = ': the remaining voters cannot reach each other'

/** Trouble in a service that the nodes have no store of is no obstacle. */
export function servicesOf(observation: ClusterObservation, nodes: Nodes): ServiceSurvey[] {
  const own = new Set(allMembers(observation).flatMap(({ node, service }) => (isAmong(node, nodes) ? service : [])))
  return surveyServices(observation).filter((survey) => own.has(survey.name))
}

export const storesOf = (observation: ClusterObservation, nodes: Nodes): ReadonlySet<string> =>
  new Set(allMembers(observation).flatMap(({ id, node }) => (isAmong(node, nodes) ? id : [])))

/** Reachable stores of other nodes that are neither drained nor being removed. */
export const activeStores = ({ lifecycles }: ClusterObservation, { stores }: ServiceSurvey, except: Nodes): string[] =>
  stores.flatMap(({ id, node }) =>
    id && !isAmong(node, except) && (lifecycles?.get(node ?? '') ?? 'active') === 'active' ? id : [],
  )

export const unserved = ({ name, gaps }: ServiceSurvey): string[] =>
  gaps.map((gap) => `${name}: no reachable node holds ${showSpan(gap)}`)

const obstacles = (survey: ServiceSurvey, check: (range: SurveyedRange) => string | null): string[] =>
  survey.ranges.flatMap((range) => {
    const obstacle = check(range)
    return obstacle === null ? [] : showObstacle(survey, range, obstacle)
  })

export const showObstacle = (survey: ServiceSurvey, range: SurveyedRange, obstacle: string): string =>
  `${survey.name}: ${showRange(survey, range)} ${obstacle}`
