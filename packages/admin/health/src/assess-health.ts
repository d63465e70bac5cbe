/** Computes a cluster's health from an observation. Pure. */
import { type Boundary, showBytes } from '@base-kv/base'
import { MACHINE_ATTRIBUTE } from '@base-kv/landscape'
import { type JudgedRange, judgeRange } from './availability.ts'
import { countMachines, shortageOf } from './cluster-size.ts'
import { copiesIn } from './copy-progress.ts'
import {
  type ClusterHealth,
  type ClusterObservation,
  healthSeverities,
  type NodeHealth,
  type ServiceHealth,
  type Shortage,
} from './health-types.ts'
import { degradations, impairedVoters, withoutImpaired } from './impaired-voters.ts'
import { type Machines, machinesOf, sharedMachine, spareMachines } from './machine-tolerance.ts'
import { type Finding, finding, withHints } from './hints.ts'
import { summarize } from './summary.ts'
import {
  allMembers,
  hasReplica,
  isAvailable,
  type ServiceSurvey,
  showRange,
  showSpan,
  spareVoters,
  type SurveyedRange,
  surveyServices,
  withoutLowDisks,
} from './survey.ts'

/** Maximum problems reported per code and service. */
const PROBLEMS_MAX = 20
const CLOCK_OFFSET_MAX_MS = 5_000
/** Among equal problems its own come first, so that the summary does not blame an MQTT service that may be unused. */
const MAIN_SERVICE = 'kv.store'

export function assessHealth(given: ClusterObservation): ClusterHealth {
  const starting = given.stores.flatMap((store) => (store.starting && store.node ? store.node : []))
  const observation = { ...given, startingNodes: new Set([...(given.startingNodes ?? []), ...starting]) }
  const surveys = surveyServices(observation).map((survey) => ({
    ...survey,
    ranges: survey.ranges.map((range) => judgeRange(range, survey, observation)),
  }))
  const nodes = assessNodes(observation, surveys)
  const names = new Map(allMembers(observation).map(({ id, node }) => [id, node]))
  const assessed = surveys.map((survey) =>
    assessService(survey, observation, (id) => names.get(id) ?? `store ${id.slice(0, 8)}`),
  )
  const machines = machinesOf(observation)
  const services = assessed.map(({ service }) => service)
  const findings = ranked([
    ...(surveys.length === 0 ? [finding('NotBootstrapped', 'no store is known yet')] : []),
    ...assessed.flatMap((one) => one.problems),
    ...(machines.size > 0 ? surveys.flatMap((survey) => machineProblems(survey, machines)) : []),
    ...nodes.flatMap((node) => nodeProblems(node, observation)),
    ...linkProblems(observation, surveys),
    ...degradations(surveys).map(({ node, message }) =>
      finding('NodeDegraded', message, { node, ...(observation.startingNodes.has(node) && { cause: 'starting' }) }),
    ),
    ...(observation.reported ?? []),
  ])
  const problems = withHints(findings.map(withJoinObstacle), { observation, surveys, services, nodes })
  const worst = problems[0]?.severity
  const status = worst === 'critical' ? 'unavailable' : worst === 'warning' ? 'degraded' : 'healthy'
  const ranges = surveys.flatMap((survey) =>
    survey.ranges.map((range) => withoutLowDisks(withoutImpaired(range, survey), survey)),
  )
  const tolerance = (spare: (range: SurveyedRange) => number): number =>
    status === 'unavailable' ? 0 : ranges.reduce((least, range) => Math.max(0, Math.min(least, spare(range))), Infinity)
  const health = {
    faultTolerance: tolerance(spareVoters),
    ...(machines.size > 0 && { machineFaultTolerance: tolerance((range) => spareMachines(range, machines)) }),
    problems,
    services,
    nodes,
  }
  const copies = surveys.flatMap(copiesIn)
  const summary = summarize({ status, ...health }, surveys)
  return { status, summary, ...health, ...(copies.length > 0 && { copies }) }
}

/** How many voters each range should have: the configured number, as far as there are stores for them. */
export const targetVoters = ({ stores }: ServiceSurvey, votersPerRange: number | null): number =>
  Math.min(votersPerRange ?? 0, stores.filter(({ leaving }) => leaving !== 'forGood').length)

function assessService(
  survey: Omit<ServiceSurvey, 'ranges'> & { readonly ranges: readonly JudgedRange[] },
  observation: ClusterObservation,
  nameOf: (store: string) => string,
): { service: ServiceHealth; problems: Finding[] } {
  const { name, epoch, ranges, stores } = survey
  const votersPerRange = observation.votersPerRange?.get(name) ?? null
  const shortage = shortageOf(observation, survey)
  const target = shortage ? (votersPerRange ?? 0) : targetVoters(survey, votersPerRange)
  const { epochs, machines } = observation
  const isBootstrapped = epochs ? epochs.has(name) || stores.some((store) => store.epochConfirmed) : epoch !== ''
  const isNew = !isBootstrapped && stores.length > 0
  const found = [
    ...survey.gaps.map((gap) =>
      isNew && ranges.length === 0
        ? finding('NotBootstrapped', 'no range exists on any reachable node: bootstrap is incomplete')
        : finding('KeysUnserved', `no reachable node holds ${showSpan(gap)}`, keysOf(gap)),
    ),
    ...survey.foreign.map((store) =>
      finding('IdentityConflict', `node ${store.node} has epoch ${store.epoch}, the cluster ${epoch}`),
    ),
    ...ranges.flatMap((range) => rangeProblems(range, survey, { target, shortage, machines, isNew, nameOf })),
    ...ranges.flatMap((range) => {
      if (!isAvailable(range) || spareVoters(range) < 0 || spareVoters(withoutLowDisks(range, survey)) >= 0) return []
      const message = `${showRange(survey, range)} rejects writes: its quorum needs a voter that is low on disk space`
      return finding('LowDisk', message, { range: range.id, ...keysOf(range.boundary) })
    }),
  ]
  const count = (code: Finding['code']) => found.filter((problem) => problem.code === code).length
  return {
    service: {
      name,
      epoch: epoch || (epochs?.get(name) ?? ''),
      votersPerRange,
      ranges: ranges.length,
      unavailableRanges: found.filter(({ code, severity }) => code === 'RangeUnavailable' && severity === 'critical')
        .length,
      underReplicatedRanges: count('UnderReplicated'),
      unservedSpans: survey.gaps.length,
      ...(shortage === 'nodes' && { lacksNodes: true }),
      ...(shortage === 'machines' && { lacksMachines: true }),
    },
    problems: found.map((problem) => ({ ...problem, service: name, message: `${name}: ${problem.message}` })),
  }
}

interface RangeContext {
  readonly target: number
  readonly shortage: Shortage | undefined
  readonly machines: ClusterObservation['machines']
  readonly isNew: boolean
  nameOf(store: string): string
}

function rangeProblems(
  range: JudgedRange,
  survey: ServiceSurvey,
  { target, shortage, machines, isNew, nameOf }: RangeContext,
): Finding[] {
  const problems: Finding[] = []
  const add = (code: Finding['code'], text: string, details?: Partial<Finding>) => {
    const message = `${showRange(survey, range)} ${text}`
    problems.push(finding(code, message, { range: range.id, ...keysOf(range.boundary), ...details }))
  }
  const voters = [...new Set(range.voterSets.flat())]
  const missing = voters.filter((store) => !hasReplica(range, store))
  const working = voters.length - missing.length
  const required = Math.max(voters.length, target)
  const isSplit = !isAvailable(range) && missing.length === 0 && spareVoters(range) < 0
  const absent = missing.length > 0 ? `; missing: ${missing.map(nameOf).sort().join(', ')}` : ''
  const isCorrupt =
    !voters.some((store) => hasReplica(range, store)) && [...range.replicas.values()].some(({ damage }) => damage)
  if (isCorrupt) add('RangeUnavailable', 'has no quorum: every reachable replica is corrupt', { cause: 'corrupt' })
  else if (isSplit)
    add('RangeUnavailable', 'has no quorum: its voters cannot reach each other', { cause: 'partitioned' })
  else if (range.availability === 'changing')
    add('RangeUnavailable', 'is changing its leader', { severity: 'info', cause: 'changing' })
  else if (!isAvailable(range) && missing.length === 0) add('RangeUnavailable', 'has no leader', { cause: 'election' })
  else if (!isAvailable(range)) {
    const hasQuorum = spareVoters(range) >= 0
    const areReplaced = missing.every((id) => survey.stores.some((one) => one.id !== id && one.node === nameOf(id)))
    const cause = !hasQuorum && areReplaced ? 'replaced' : isNew ? 'bootstrap' : hasQuorum ? 'election' : null
    add('RangeUnavailable', `has no ${hasQuorum ? 'leader' : 'quorum'}${absent}`, cause ? { cause } : {})
  }
  if (range.availability === 'stalled' && range.descriptor.state === 'WaitingForMerge')
    add('RangeUnavailable', `is frozen for a merge that does not finish${absent}`, { cause: 'frozen' })
  else if (range.availability === 'stalled') {
    const stalled = [...impairedVoters(range, survey).keys()].map(nameOf).sort()
    const names = stalled.length > 0 ? `; stalled: ${stalled.join(', ')}` : ''
    add('RangeUnavailable', `cannot commit writes${names}${absent}`, { cause: 'stalled' })
  }
  if (working < required) {
    const details: Partial<Finding> = shortage === 'nodes' ? { cause: 'tooFewNodes' } : {}
    add('UnderReplicated', `has ${working} of ${required} voters${absent}`, details)
  } else if (shortage === 'machines') {
    const used = countMachines(voters.map(nameOf), machines)
    if (used < target)
      add('UnderReplicated', `has voters on ${used} of ${target} machines`, { cause: 'tooFewMachines' })
  }
  if ([...range.replicas.values()].some((one) => one.replicasDiffer)) add('ReplicasDiffer', 'has diverged replicas')
  for (const [store, { damage }] of range.replicas) {
    if (damage) add('ReplicaCorrupt', `has an unusable replica on ${nameOf(store)}: ${damage}`, { node: nameOf(store) })
  }
  return problems
}

function machineProblems(survey: ServiceSurvey, machines: Machines): Finding[] {
  const { name: service, ranges } = survey
  return ranges.flatMap((range) => {
    const shared = sharedMachine(range, machines)
    if (shared === null) return []
    const message = `${service}: ${showRange(survey, range)} has ${shared.voters} voters on machine ${shared.name}`
    return finding('SharedMachine', message, { service, range: range.id, ...keysOf(range.boundary) })
  })
}

function assessNodes(observation: ClusterObservation, surveys: readonly ServiceSurvey[]): NodeHealth[] {
  const memberships = new Map<string, number>()
  const leaderships = new Map<string, number>()
  for (const { members, leader } of surveys.flatMap(({ ranges }) => ranges)) {
    for (const store of members) memberships.set(store, (memberships.get(store) ?? 0) + 1)
    if (leader !== null) leaderships.set(leader, (leaderships.get(leader) ?? 0) + 1)
  }
  const incomplete = new Set(surveys.flatMap(({ name, gaps }) => (gaps.length > 0 ? name : [])))
  const members = allMembers(observation)
  return [...new Set(members.map(({ node }) => node))].sort().flatMap((name): NodeHealth[] => {
    const own = members.filter(({ node }) => node === name)
    const reachable = observation.stores.filter(({ node }) => node === name)
    const sum = (counts: Map<string, number>) => own.reduce((total, { id }) => total + (counts.get(id) ?? 0), 0)
    const replicas = sum(memberships)
    const leaders = sum(leaderships)
    const requested = observation.lifecycles?.get(name) ?? 'active'
    const isEmpty = replicas + leaders === 0 && !own.some(({ service }) => incomplete.has(service))
    const lifecycle = requested === 'decommissioning' && isEmpty ? 'decommissioned' : requested
    if (lifecycle === 'decommissioned' && reachable.length === 0) return []
    return [
      {
        name,
        address: own[0]?.address ?? '',
        machine: reachable[0]?.attributes?.[MACHINE_ATTRIBUTE] ?? observation.machines?.get(name) ?? null,
        state: reachable.length > 0 ? 'up' : 'down',
        lifecycle,
        ...(observation.lostNodes?.has(name) && { isLost: true }),
        lowDisk: reachable.some(({ lowSpace }) => lowSpace),
        replicas,
        leaders,
        stores: own.map(({ id, service }) => ({ id, service })),
      },
    ]
  })
}

function nodeProblems(
  { name: node, address, state, lifecycle, lowDisk, replicas }: NodeHealth,
  { stores, startingNodes }: ClusterObservation,
) {
  const problems: Finding[] = []
  if (state === 'down' && replicas === 0 && startingNodes?.has(node)) {
    const details = { node, severity: 'info', cause: 'starting' } as const
    problems.push(finding('NodeDown', `node ${node} (${address}) is joining`, details))
  } else if (state === 'down') {
    const severity = replicas > 0 ? 'warning' : 'info'
    const cause = lifecycle === 'decommissioning' && ({ cause: 'removed' } as const)
    problems.push(finding('NodeDown', `node ${node} (${address}) is unreachable`, { node, severity, ...cause }))
  }
  if (lowDisk && lifecycle !== 'decommissioned')
    problems.push(finding('LowDisk', `node ${node} is low on disk space`, { node }))
  const offsetMs = stores.find((store) => store.node === node)?.statistics?.['clock.offsetMs'] ?? 0
  if (Math.abs(offsetMs) >= CLOCK_OFFSET_MAX_MS) {
    const offset = `${Math.abs(offsetMs) / 1_000} s ${offsetMs > 0 ? 'ahead of' : 'behind'}`
    problems.push(finding('ClockSkew', `the clock of node ${node} is about ${offset} the others`, { node }))
  }
  const addresses = [...new Set(stores.flatMap((store) => (store.node === node ? (store.address ?? []) : [])))].sort()
  if (addresses.length > 1) {
    problems.push(finding('IdentityConflict', `several nodes are named ${node}: ${addresses.join(', ')}`, { node }))
  }
  return problems
}

/** One for each direction in which a reachable node cannot connect to another. */
function linkProblems({ stores, startingNodes }: ClusterObservation, surveys: readonly ServiceSurvey[]): Finding[] {
  const nodeOf = new Map(stores.map(({ id, node }) => [id, node]))
  const votes = (node: string): boolean =>
    surveys.some(({ ranges }) => ranges.some(({ voterSets }) => voterSets.flat().some((id) => nodeOf.get(id) === node)))
  return stores.flatMap(({ node, disconnected }) =>
    (disconnected ?? []).flatMap((store) => {
      const peer = nodeOf.get(store)
      if (!node || !peer) return []
      const starting = [node, peer].filter((name) => startingNodes?.has(name))
      if (starting.length === 0) return finding('LinkDown', `node ${node} cannot reach ${peer}`, { node })
      const details = { node, severity: starting.every(votes) ? 'warning' : 'info', cause: 'starting' } as const
      return finding('LinkDown', `node ${node} has not connected to ${peer} yet`, details)
    }),
  )
}

/** Starting more nodes does not help a node that sees no range because it cannot connect to the others. */
function withJoinObstacle(problem: Finding, _at: number, all: readonly Finding[]): Finding {
  const { startKey, endKey } = problem
  const seesNoRange =
    problem.code === 'NotBootstrapped' || (problem.code === 'KeysUnserved' && startKey === null && endKey === null)
  const obstacle = seesNoRange && all.find(({ code }) => code === 'CannotConnect')
  return obstacle ? { ...problem, message: `${problem.message}; ${obstacle.message}`, hint: obstacle.hint } : problem
}

/** Removes duplicates, sorts by severity and applies the limit. */
function ranked(problems: readonly Finding[]): Finding[] {
  const codes = Object.keys(healthSeverities)
  const rank = ({ code, severity }: Finding) => (severity === 'info' ? codes.length : 0) + codes.indexOf(code)
  const counts = new Map<string, number>()
  return [...new Map(problems.map((problem) => [problem.message, problem])).values()]
    .sort((a, b) => rank(a) - rank(b) || Number(b.service === MAIN_SERVICE) - Number(a.service === MAIN_SERVICE))
    .filter(({ code, service }) => {
      const count = counts.get(`${code} ${service}`) ?? 0
      counts.set(`${code} ${service}`, count + 1)
      return count < PROBLEMS_MAX
    })
}

const keysOf = ({ start, end }: Boundary) => ({ startKey: start && showBytes(start), endKey: end && showBytes(end) })
