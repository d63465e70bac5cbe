/** Whether a node is ready, and whether nodes can be stopped or drained. Each check returns its obstacles. */
import { poorlyLinked } from '@base-kv/landscape/internal'
import { assessHealth, targetVoters } from './assess-health.ts'
import { remainingNodes } from './cluster-size.ts'
import type { ClusterObservation } from './health-types.ts'
import { impairedVoters, withoutImpaired } from './impaired-voters.ts'
import { areLinked, hasQuorum } from './links.ts'
import {
  allMembers,
  hasReplica,
  type ServiceSurvey,
  showRange,
  showSpan,
  spareVoters,
  type SurveyedRange,
  surveyServices,
} from './survey.ts'

/** One node by name, or several that are judged together. */
export type Nodes = string | readonly string[]

const isAmong = (name: string | null | undefined, nodes: Nodes): boolean =>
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

/** The ranges that would be without a quorum after the nodes stop. */
export function stopObstacles(observation: ClusterObservation, nodes: Nodes): string[] {
  const own = storesOf(observation, nodes)
  return servicesOf(observation, nodes).flatMap((survey) => [
    ...unserved(survey),
    ...obstacles(survey, (range) => {
      if (spareVoters(range) < 0) return NO_QUORUM
      const moved = afterMove(range, survey)
      const obstacle = stopObstacle(range, survey, own)
      const later = obstacle === null && moved && stopObstacle(moved, survey, own)
      return later ? `${later}${AFTER_MOVE}` : obstacle
    }),
  ])
}

function stopObstacle(range: SurveyedRange, survey: ServiceSurvey, stopped: ReadonlySet<string>): string | null {
  const working = withoutImpaired(range, survey)
  const stays = (store: string): boolean => !stopped.has(store) && hasReplica(working, store)
  if (spareVoters(working, stays) < 0) return `would lose its quorum${linksNote(working, stays)}`
  const hasSpace = (store: string): boolean => survey.stores.some(({ id, lowSpace }) => id === store && !lowSpace)
  const isWritable = spareVoters(range, (store) => hasReplica(range, store) && hasSpace(store)) >= 0
  const staysWritable = spareVoters(working, (store) => stays(store) && hasSpace(store)) >= 0
  return isWritable && !staysWritable ? NEEDS_LOW_DISK : null
}

/** The range once its leader's membership change has ended; null if there is none. A new voter has caught up by then. */
function afterMove(range: SurveyedRange, { stores }: ServiceSurvey): SurveyedRange | null {
  const { descriptor, replicas } = range
  const voters = descriptor.target?.voters
  if (!voters?.length) return null
  const added = incomingVoters(range).filter(
    (store) => stores.some(({ id }) => id === store) && !replicas.get(store)?.damage,
  )
  return {
    ...range,
    voterSets: [voters],
    descriptor: { ...descriptor, lags: (descriptor.lags ?? []).filter(({ store }) => !added.includes(store ?? '')) },
    replicas: new Map([...replicas, ...added.map((store) => [store, descriptor] as const)]),
  }
}

/** The stores that the leader's membership change is about to make voters. */
export const incomingVoters = ({ descriptor, voterSets }: SurveyedRange): string[] =>
  (descriptor.target?.voters ?? []).filter((store) => !voterSets.flat().includes(store))

/**
 * What to do about the result of `stopObstacles`.
 * @param isCertain whether the stores that the observation lacks are known to be down
 */
export function stopHint(
  observation: ClusterObservation,
  nodes: Nodes,
  reasons: readonly string[],
  isCertain = true,
): string {
  const step =
    (isOnlyMoving(reasons) ? MOVE_STEP : null) ??
    repairHint(observation, nodes) ??
    (servicesOf(observation, nodes).some((survey) => remainingNodes(observation, survey).length < 3)
      ? OUTAGE_STEP
      : null) ??
    'wait for the other voters to catch up; if a range has fewer than three, add nodes or use `base-kv range replicas --range ID --voters LIST`'
  const outages = new Set(servicesOf(observation, nodes).flatMap(unserved))
  const isHarmless = reasons.every((reason) => outages.has(reason) || reason.endsWith(NO_QUORUM))
  if (!isHarmless || !isCertain) return step
  const names = [nodes].flat()
  return `${step}; if the repair requires it, stop ${names.join(', ')} anyway: no working range needs ${names.length > 1 ? 'them' : 'it'}`
}

/** Whether all these results of `stopObstacles` are due to moves in progress. */
export const isOnlyMoving = (reasons: readonly string[]): boolean =>
  reasons.length > 0 && reasons.every((reason) => reason.endsWith(AFTER_MOVE))

/** The gravest problem of the nodes' services and its remedy, or null if they have none. */
export function repairHint(observation: ClusterObservation, nodes: Nodes): string | null {
  const services = new Set(servicesOf(observation, nodes).map((survey) => survey.name))
  const peers = new Set(allMembers(observation).flatMap(({ node, service }) => (services.has(service) ? node : [])))
  const problems = assessHealth(observation).problems.filter(({ code, severity, service, node = '' }) => {
    if (severity === 'info' || code === 'ClockSkew') return false
    if ((code === 'NodeDown' || code === 'NodeDegraded') && isAmong(node, nodes)) return false
    return service === undefined ? peers.has(node) : services.has(service)
  })
  // An election passes by itself, and may be the result of another problem.
  const problem = problems.find(({ cause }) => cause !== 'election') ?? problems[0]
  if (!problem) return null
  // An outage is among the obstacles already; their cause may not be.
  const cause = problem.severity === 'critical' ? '' : `${problem.message}: `
  return `${cause}${problem.hint}; see \`base-kv status\``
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

const AFTER_MOVE = ' once its move in progress has ended'
const MOVE_STEP = 'wait until the move has ended, or cancel it by draining the node that is receiving the replica'
const OUTAGE_STEP =
  'with fewer than three nodes, no node can stop without an outage, so waiting does not help; add nodes, or accept the outage as in docs/operations.md#one-or-two-nodes'
const NO_QUORUM = 'already has no quorum'
export const NEEDS_LOW_DISK = 'would need a voter that is low on disk space for its quorum'
export const CUT_OFF = ': the remaining voters cannot reach each other'

/** Says so if the voters would suffice with working links. */
const linksNote = ({ voterSets }: SurveyedRange, stays: (store: string) => boolean): string =>
  hasQuorum(voterSets, voterSets.flat().filter(stays), undefined) ? CUT_OFF : ''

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
