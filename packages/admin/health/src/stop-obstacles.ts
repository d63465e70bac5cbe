/** Whether nodes can be stopped, and what to do if they cannot. */
import { assessHealth } from './assess-health.ts'
import { remainingNodes } from './cluster-size.ts'
import type { ClusterObservation } from './health-types.ts'
import { withoutImpaired } from './impaired-voters.ts'
import { hasQuorum } from './links.ts'
import {
  CUT_OFF,
  isAmong,
  NEEDS_LOW_DISK,
  type Nodes,
  servicesOf,
  showObstacle,
  storesOf,
  unserved,
} from './node-checks.ts'
import { allMembers, hasReplica, type ServiceSurvey, spareVoters, type SurveyedRange } from './survey.ts'

export interface StopObstacle {
  /** `outage`: the keys are unavailable already. `lowDisk`: only a quorum that refuses writes would remain. */
  readonly cause: 'outage' | 'quorum' | 'lowDisk'
  /** It arises only once a move in progress has ended. */
  readonly isAfterMove: boolean
  readonly text: string
}

export interface NextStep {
  readonly hint: string
  /** The node that `hint` says to start. */
  readonly downNode?: { readonly name: string; readonly address: string }
}

const AFTER_MOVE = ' once its move in progress has ended'
const MOVE_STEP = 'wait until the move has ended, or cancel it by draining the node that is receiving the replica'
const WAIT_STEP =
  'wait for the other voters to catch up; if a range has fewer than three, add nodes or use `base-kv range replicas --range ID --voters LIST`'
const OUTAGE_STEP =
  'with fewer than three nodes, no node can stop without an outage, so waiting does not help; add nodes, or accept the outage as in docs/operations.md#one-or-two-nodes'

/** The ranges that would be without a quorum after the nodes stop. */
export function stopObstacles(observation: ClusterObservation, nodes: Nodes): StopObstacle[] {
  const own = storesOf(observation, nodes)
  return servicesOf(observation, nodes).flatMap((survey) => [
    ...unserved(survey).map(outage),
    ...survey.ranges.flatMap((range) => {
      if (spareVoters(range) < 0) return outage(showObstacle(survey, range, 'already has no quorum'))
      const moved = afterMove(range, survey)
      const now = lossIn(range, survey, own)
      const loss = now ?? (moved && lossIn(moved, survey, own))
      if (!loss) return []
      const text = showObstacle(survey, range, now ? loss.text : loss.text + AFTER_MOVE)
      return { cause: loss.cause, isAfterMove: !now, text }
    }),
  ])
}

const outage = (text: string): StopObstacle => ({ cause: 'outage', isAfterMove: false, text })

function lossIn(
  range: SurveyedRange,
  survey: ServiceSurvey,
  stopped: ReadonlySet<string>,
): Pick<StopObstacle, 'cause' | 'text'> | null {
  const working = withoutImpaired(range, survey)
  const stays = (store: string): boolean => !stopped.has(store) && hasReplica(working, store)
  if (spareVoters(working, stays) < 0)
    return { cause: 'quorum', text: `would lose its quorum${linksNote(working, stays)}` }
  const hasSpace = (store: string): boolean => survey.stores.some(({ id, lowSpace }) => id === store && !lowSpace)
  const isWritable = spareVoters(range, (store) => hasReplica(range, store) && hasSpace(store)) >= 0
  const staysWritable = spareVoters(working, (store) => stays(store) && hasSpace(store)) >= 0
  return isWritable && !staysWritable ? { cause: 'lowDisk', text: NEEDS_LOW_DISK } : null
}

/** Says so if the voters would suffice with working links. */
const linksNote = ({ voterSets }: SurveyedRange, stays: (store: string) => boolean): string =>
  hasQuorum(voterSets, voterSets.flat().filter(stays), undefined) ? CUT_OFF : ''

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
export function stopStep(
  observation: ClusterObservation,
  nodes: Nodes,
  obstacles: readonly StopObstacle[],
  isCertain: boolean,
): NextStep {
  const isSmall = (survey: ServiceSurvey): boolean => remainingNodes(observation, survey).length < 3
  const step = isOnlyMoving(obstacles)
    ? { hint: MOVE_STEP }
    : (repairStep(observation, nodes) ?? {
        hint: servicesOf(observation, nodes).some(isSmall) ? OUTAGE_STEP : WAIT_STEP,
      })
  if (!isCertain || obstacles.some(({ cause }) => cause !== 'outage')) return step
  const names = [nodes].flat()
  const hint = `${step.hint}; if the repair requires it, stop ${names.join(', ')} anyway: no working range needs ${names.length > 1 ? 'them' : 'it'}`
  return { ...step, hint }
}

export const isOnlyMoving = (obstacles: readonly StopObstacle[]): boolean =>
  obstacles.length > 0 && obstacles.every(({ isAfterMove }) => isAfterMove)

/** The gravest problem of the nodes' services and its remedy, or null if they have none. */
export function repairStep(observation: ClusterObservation, nodes: Nodes): NextStep | null {
  const services = new Set(servicesOf(observation, nodes).map((survey) => survey.name))
  const peers = new Set(allMembers(observation).flatMap(({ node, service }) => (services.has(service) ? node : [])))
  const health = assessHealth(observation)
  const problems = health.problems.filter(({ code, severity, service, node = '' }) => {
    if (severity === 'info' || code === 'ClockSkew') return false
    if ((code === 'NodeDown' || code === 'NodeDegraded') && isAmong(node, nodes)) return false
    return service === undefined ? peers.has(node) : services.has(service)
  })
  // An election passes by itself, and may be the result of another problem.
  const problem = problems.find(({ cause }) => cause !== 'election') ?? problems[0]
  if (!problem) return null
  // An outage is among the obstacles already; their cause may not be.
  const cause = problem.severity === 'critical' ? '' : `${problem.message}: `
  const down = problem.code === 'NodeDown' && health.nodes.find(({ name }) => name === problem.node)
  return {
    hint: `${cause}${problem.hint}; see \`base-kv status\``,
    ...(down && { downNode: { name: down.name, address: down.address } }),
  }
}
