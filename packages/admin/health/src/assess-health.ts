/** Computes a cluster's health from an observation. Pure. */
import { type Boundary, forService, showBytes } from '@base-kv/base/internal'
import { MACHINE_ATTRIBUTE } from '@base-kv/landscape/internal'
import { type JudgedRange, judgeRange } from './availability.ts'
import { copiesIn } from './copy-progress.ts'
import {
  type ClusterHealth,
  type ClusterObservation,
  type HealthProblem,
  healthSeverities,
  type NodeHealth,
  type ServiceHealth,
} from './health-types.ts'
import { degradations, impairedVoters, withoutImpaired } from './impaired-voters.ts'
import { type Machines, machinesOf, sharedMachine, spareMachines } from './machine-tolerance.ts'
import { planServices } from './recovery/recover-plan.ts'
import {
  allMembers,
  hasReplica,
  isAvailable,
  rangeName,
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

export const NODE_DOWN_HINT = 'start it; if it is running, check its network and whether it is paused'

const hints: Readonly<Record<HealthProblem['code'], string>> = {
  NotBootstrapped:
    'start the nodes that have data, if there are any, or else as many as bootstrap.expect requires, and check cluster.seeds; remove a service that you do not need from `stores`',
  RangeUnavailable:
    'start the missing nodes; if they are permanently lost or their replicas corrupt, run `base-kv cluster recover --dry-run`',
  KeysUnserved:
    'start the missing nodes; if all their disks are lost, restore a backup, or run `base-kv cluster recover --dry-run` to continue without the keys',
  ReplicasDiffer:
    'keep its nodes running; unless a replica is replaced within minutes, choose the correct one as in docs/concepts.md',
  IdentityConflict: 'stop the node that does not belong, and give it an empty data directory and a unique name',
  CannotConnect: 'see the logs of both nodes',
  NodeDown: NODE_DOWN_HINT,
  LinkDown: 'check the network, the firewall and rpc.advertise; stop no node until it is repaired',
  NodeDegraded: 'check its disk, network and CPU, and ask `base-kv node can-stop NAME` before you stop another node',
  LowDisk: 'free disk space, delete keys or add a node',
  ReplicaCorrupt: 'check the disk; the leader replaces it automatically, as long as the range has a quorum',
  UnderReplicated: 'stop no further node until it is repaired; see `base-kv balancer plan`',
  ClockSkew: 'synchronize the clock of its machine with NTP',
  BrokerDown:
    'restart it, or check its connection to the nodes; if it is permanently gone, run `base-kv mqtt forget ID`',
  CertificateExpiring: 'renew it; after its expiry, every new connection fails; see docs/security.md',
  AccessFilesDiffer: 'give every node the same auth.file',
  CannotReload: 'the node keeps what it has loaded before; repair the file or the JWKS server before you restart it',
  BootstrapsAlone: 'set bootstrap.expect to 0 and list other nodes in cluster.seeds',
  SharedMachine: 'add machines if there are fewer than voters; otherwise see `base-kv balancer why`',
  BalancerConflict: 'disable one of the two balancers, or change its rules; see `base-kv balancer why`',
}

const CORRUPT_HINT =
  'start a node with an intact replica, restore a backup, or extract the intact keys with `base-kv node salvage DIRECTORY`; then run `base-kv cluster recover --dry-run`'
const STALLED_HINT =
  'repair the disk or the network of its voters, start those that are missing, or wait while they catch up'
const FROZEN_HINT = 'the merge needs every replica of both ranges; start the missing nodes, or repair the degraded ones'
const CHANGING_HINT = 'this is normal during a transfer, split or merge; requests wait for the new leader'
const STARTING_HINT =
  'this is normal for a few seconds after a node starts; ask `base-kv node can-stop NAME` before you stop another'
const REMOVED_HINT = 'it is being removed, and need not be started'
const REMOVED_IN_OUTAGE_HINT = 'start it; but never start a node that a recovery has declared lost'
const DEGRADED_IN_OUTAGE_HINT = 'check its disk, network and CPU, and stop no other node'
export const ELECTION_HINT =
  'all its voters are running, so an election should end this within seconds; if not, see their logs'

/** Whether the problem is of a range that has a leader, but commits nothing. */
export const isWriteOutage = ({ hint }: HealthProblem): boolean => hint === STALLED_HINT || hint === FROZEN_HINT

/** Whether the problem is due to a bootstrap that has not finished. */
export const isOfBootstrap = ({ code, hint }: HealthProblem): boolean =>
  code === 'NotBootstrapped' || hint === hints.NotBootstrapped

const REPLACED_HINT =
  'those nodes run with new, empty stores; put the old store directories back, or run `base-kv cluster recover --dry-run`'

/** What to do for a service that lacks nodes. It names only running nodes, because the others may have been gone for years. */
export function tooFewNodesHint(service: string, nodes: readonly NodeHealth[]): string {
  const commands = nodes
    .filter(
      ({ state, lifecycle, stores }) =>
        state === 'up' && isRemoved(lifecycle) && stores.some((one) => one.service === service),
    )
    .map(({ name }) => `\`base-kv node undrain ${name}\``)
  const step =
    commands.length > 0
      ? `run ${commands.join(' and ')}`
      : 'start a decommissioned node and then run `base-kv node undrain NAME`'
  const remaining = nodes.filter(
    ({ lifecycle, stores }) => !isRemoved(lifecycle) && stores.some((one) => one.service === service),
  )
  const lower = forService('`base-kv balancer rules set replica-count votersPerRange=1`', service)
  const alone = remaining.length === 1 ? `; if you intend to keep only one node, run ${lower}` : ''
  return `a decommission has left too few nodes; add a node, or ${step}${alone}`
}

const isRemoved = (lifecycle: NodeHealth['lifecycle'] | undefined): boolean =>
  lifecycle === 'decommissioning' || lifecycle === 'decommissioned'

/** A problem with the severity and hint of its code. */
export const healthProblem = (
  code: HealthProblem['code'],
  message: string,
  details: Partial<HealthProblem> = {},
): HealthProblem => ({
  code,
  severity: healthSeverities[code],
  message,
  hint: forService(
    hints[code].replace('NAME', () => details.node ?? 'NAME'),
    details.service,
  ),
  ...details,
})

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
    assessService(survey, observation, nodes, (id) => names.get(id) ?? `store ${id.slice(0, 8)}`),
  )
  const machines = machinesOf(observation)
  const services = assessed.map(({ service }) => service)
  const failing = services.flatMap((one) => (one.unavailableRanges + one.unservedSpans > 0 ? one.name : []))
  const inOutage = new Set(
    allMembers(observation).flatMap(({ node, service }) => (failing.includes(service) ? node : [])),
  )
  const problems = ranked([
    ...(surveys.length === 0 ? [healthProblem('NotBootstrapped', 'no store is known yet')] : []),
    ...withLostNodes(
      assessed.flatMap((one) => one.problems),
      observation,
    ),
    ...(machines.size > 0 ? surveys.flatMap((survey) => machineProblems(survey, machines)) : []),
    ...nodes.flatMap((node) => nodeProblems(node, observation)),
    ...linkProblems(observation, surveys),
    ...degradations(surveys).map(({ node, message }) =>
      healthProblem('NodeDegraded', message, {
        node,
        ...(observation.startingNodes.has(node) && { hint: STARTING_HINT }),
      }),
    ),
    ...(observation.reported ?? []),
  ])
    .map(withJoinObstacle)
    .map((problem) =>
      inOutage.has(problem.node ?? '') ? withOutageHint(problem) : withLastResort(problem, nodes, surveys),
    )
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
  nodes: readonly NodeHealth[],
  nameOf: (store: string) => string,
): { service: ServiceHealth; problems: HealthProblem[] } {
  const { name, epoch, ranges, stores } = survey
  const votersPerRange = observation.votersPerRange?.get(name) ?? null
  const remaining = new Set(
    allMembers(observation).flatMap(({ node, service }) =>
      service === name && !isRemoved(observation.lifecycles?.get(node)) ? node : [],
    ),
  )
  // A cluster that never had enough nodes is healthy, but a decommission must not lower the target.
  const lacksNodes = observation.shrunkServices?.has(name) && remaining.size < (votersPerRange ?? 0)
  const shortageHint = lacksNodes ? tooFewNodesHint(name, nodes) : hints.UnderReplicated
  const target = lacksNodes ? (votersPerRange ?? 0) : targetVoters(survey, votersPerRange)
  const { epochs } = observation
  const isBootstrapped = epochs ? epochs.has(name) || stores.some((store) => store.epochConfirmed) : epoch !== ''
  const isNew = !isBootstrapped && stores.length > 0
  const found = [
    ...survey.gaps.map((gap) =>
      isNew && ranges.length === 0
        ? healthProblem('NotBootstrapped', 'no range exists on any reachable node: bootstrap is incomplete')
        : healthProblem('KeysUnserved', `no reachable node holds ${showSpan(gap)}`, keysOf(gap)),
    ),
    ...survey.foreign.map((store) =>
      healthProblem('IdentityConflict', `node ${store.node} has epoch ${store.epoch}, the cluster ${epoch}`),
    ),
    ...ranges.flatMap((range) => rangeProblems(range, survey, { target, shortageHint, isNew, nameOf })),
    ...ranges.flatMap((range) => {
      if (!isAvailable(range) || spareVoters(range) < 0 || spareVoters(withoutLowDisks(range, survey)) >= 0) return []
      const message = `${showRange(survey, range)} rejects writes: its quorum needs a voter that is low on disk space`
      return healthProblem('LowDisk', message, { range: range.id, ...keysOf(range.boundary) })
    }),
  ]
  const count = (code: HealthProblem['code']) => found.filter((problem) => problem.code === code).length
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
      ...(lacksNodes && { lacksNodes }),
    },
    problems: found.map((problem) => ({
      ...problem,
      service: name,
      message: `${name}: ${problem.message}`,
      hint: forService(problem.hint, name),
    })),
  }
}

interface RangeContext {
  readonly target: number
  /** For a range with too few voters. */
  readonly shortageHint: string
  readonly isNew: boolean
  nameOf(store: string): string
}

function rangeProblems(
  range: JudgedRange,
  survey: ServiceSurvey,
  { target, shortageHint, isNew, nameOf }: RangeContext,
): HealthProblem[] {
  const problems: HealthProblem[] = []
  const add = (code: HealthProblem['code'], text: string, details?: Partial<HealthProblem>) => {
    const message = `${showRange(survey, range)} ${text}`
    problems.push(healthProblem(code, message, { range: range.id, ...keysOf(range.boundary), ...details }))
  }
  const voters = [...new Set(range.voterSets.flat())]
  const missing = voters.filter((store) => !hasReplica(range, store))
  const working = voters.length - missing.length
  const required = Math.max(voters.length, target)
  const isSplit = !isAvailable(range) && missing.length === 0 && spareVoters(range) < 0
  const absent = missing.length > 0 ? `; missing: ${missing.map(nameOf).sort().join(', ')}` : ''
  const isCorrupt =
    !voters.some((store) => hasReplica(range, store)) && [...range.replicas.values()].some(({ damage }) => damage)
  if (isCorrupt) add('RangeUnavailable', 'has no quorum: every reachable replica is corrupt', { hint: CORRUPT_HINT })
  else if (isSplit)
    add('RangeUnavailable', 'has no quorum: its voters cannot reach each other', { hint: hints.LinkDown })
  else if (range.availability === 'changing')
    add('RangeUnavailable', 'is changing its leader', { severity: 'info', hint: CHANGING_HINT })
  else if (!isAvailable(range) && missing.length === 0)
    add('RangeUnavailable', 'has no leader', { hint: ELECTION_HINT })
  else if (!isAvailable(range)) {
    const hasQuorum = spareVoters(range) >= 0
    const areReplaced = missing.every((id) => survey.stores.some((one) => one.id !== id && one.node === nameOf(id)))
    const hint = !hasQuorum && areReplaced ? REPLACED_HINT : hints[isNew ? 'NotBootstrapped' : 'RangeUnavailable']
    add('RangeUnavailable', `has no ${hasQuorum ? 'leader' : 'quorum'}${absent}`, { hint })
  }
  if (range.availability === 'stalled' && range.descriptor.state === 'WaitingForMerge')
    add('RangeUnavailable', `is frozen for a merge that does not finish${absent}`, { hint: FROZEN_HINT })
  else if (range.availability === 'stalled') {
    const stalled = [...impairedVoters(range, survey).keys()].map(nameOf).sort()
    const cause = stalled.length > 0 ? `; stalled: ${stalled.join(', ')}` : ''
    add('RangeUnavailable', `cannot commit writes${cause}${absent}`, { hint: STALLED_HINT })
  }
  if (working < required)
    add('UnderReplicated', `has ${working} of ${required} voters${absent}`, { hint: shortageHint })
  if ([...range.replicas.values()].some((one) => one.replicasDiffer)) add('ReplicasDiffer', 'has diverged replicas')
  for (const [store, { damage }] of range.replicas) {
    if (damage) add('ReplicaCorrupt', `has an unusable replica on ${nameOf(store)}: ${damage}`, { node: nameOf(store) })
  }
  return problems
}

function machineProblems(survey: ServiceSurvey, machines: Machines): HealthProblem[] {
  const { name: service, ranges } = survey
  return ranges.flatMap((range) => {
    const shared = sharedMachine(range, machines)
    if (shared === null) return []
    const message = `${service}: ${showRange(survey, range)} has ${shared.voters} voters on machine ${shared.name}`
    return healthProblem('SharedMachine', message, { service, range: range.id, ...keysOf(range.boundary) })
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
  const problems: HealthProblem[] = []
  if (state === 'down' && replicas === 0 && startingNodes?.has(node)) {
    const details = { node, severity: 'info', hint: STARTING_HINT } as const
    problems.push(healthProblem('NodeDown', `node ${node} (${address}) is joining`, details))
  } else if (state === 'down') {
    const severity = replicas > 0 ? 'warning' : 'info'
    const hint = lifecycle === 'decommissioning' && {
      hint: REMOVED_HINT,
    }
    problems.push(healthProblem('NodeDown', `node ${node} (${address}) is unreachable`, { node, severity, ...hint }))
  }
  if (lowDisk && lifecycle !== 'decommissioned')
    problems.push(healthProblem('LowDisk', `node ${node} is low on disk space`, { node }))
  const offsetMs = stores.find((store) => store.node === node)?.statistics?.['clock.offsetMs'] ?? 0
  if (Math.abs(offsetMs) >= CLOCK_OFFSET_MAX_MS) {
    const offset = `${Math.abs(offsetMs) / 1_000} s ${offsetMs > 0 ? 'ahead of' : 'behind'}`
    problems.push(healthProblem('ClockSkew', `the clock of node ${node} is about ${offset} the others`, { node }))
  }
  const addresses = [...new Set(stores.flatMap((store) => (store.node === node ? (store.address ?? []) : [])))].sort()
  if (addresses.length > 1) {
    problems.push(
      healthProblem('IdentityConflict', `several nodes are named ${node}: ${addresses.join(', ')}`, { node }),
    )
  }
  return problems
}

/** One for each direction in which a reachable node cannot connect to another. */
function linkProblems(
  { stores, startingNodes }: ClusterObservation,
  surveys: readonly ServiceSurvey[],
): HealthProblem[] {
  const nodeOf = new Map(stores.map(({ id, node }) => [id, node]))
  const votes = (node: string): boolean =>
    surveys.some(({ ranges }) => ranges.some(({ voterSets }) => voterSets.flat().some((id) => nodeOf.get(id) === node)))
  return stores.flatMap(({ node, disconnected }) =>
    (disconnected ?? []).flatMap((store) => {
      const peer = nodeOf.get(store)
      if (!node || !peer) return []
      const starting = [node, peer].filter((name) => startingNodes?.has(name))
      if (starting.length === 0) return healthProblem('LinkDown', `node ${node} cannot reach ${peer}`, { node })
      const details = { node, severity: starting.every(votes) ? 'warning' : 'info', hint: STARTING_HINT } as const
      return healthProblem('LinkDown', `node ${node} has not connected to ${peer} yet`, details)
    }),
  )
}

/** A recovery covers all services, and refuses to plan unless --lost names the missing members of the ranges without a quorum. */
function withLostNodes(problems: HealthProblem[], observation: ClusterObservation): HealthProblem[] {
  const preview = 'cluster recover --dry-run'
  if (!problems.some(({ hint }) => hint.includes(preview))) return problems
  const lost = new Set(planServices(observation, new Set()).flatMap(({ unnamed }) => unnamed))
  const command = lost.size > 0 ? `${preview} --lost ${[...lost].sort().join()}` : preview
  return problems.map((problem) => ({ ...problem, hint: problem.hint.replace(preview, () => command) }))
}

function withOutageHint(problem: HealthProblem): HealthProblem {
  if (problem.hint === REMOVED_HINT) return { ...problem, hint: REMOVED_IN_OUTAGE_HINT }
  const isDegraded = problem.code === 'NodeDegraded' && problem.hint !== STARTING_HINT
  return isDegraded ? { ...problem, hint: DEGRADED_IN_OUTAGE_HINT } : problem
}

/** Suggests a decommission only if other nodes can take the node's place, so that no range is left with fewer voters. */
function withLastResort(
  problem: HealthProblem,
  nodes: readonly NodeHealth[],
  surveys: readonly ServiceSurvey[],
): HealthProblem {
  const { code, hint, node = '' } = problem
  if ((code !== 'NodeDown' && code !== 'NodeDegraded') || hint === STARTING_HINT || hint === REMOVED_HINT)
    return problem
  const own = new Set(nodes.find(({ name }) => name === node)?.stores.map(({ id }) => id))
  const others = nodes.filter(({ name, lifecycle, lowDisk }) => name !== node && lifecycle === 'active' && !lowDisk)
  const isReplaceable = surveys.every(({ stores, ranges }) => {
    const usable = stores.filter((store) => others.some(({ name }) => name === store.node)).length
    return ranges.every(({ voterSets }) =>
      voterSets.every((set) => set.length <= usable || !set.some((id) => own.has(id))),
    )
  })
  const step = isReplaceable
    ? `remove it with \`base-kv node decommission ${node}\``
    : 'add a node to take its replicas'
  return { ...problem, hint: `${hint}; if it cannot be repaired, ${step}` }
}

/** Starting more nodes does not help a node that sees no range because it cannot connect to the others. */
function withJoinObstacle(problem: HealthProblem, _at: number, all: readonly HealthProblem[]): HealthProblem {
  const { startKey, endKey } = problem
  const seesNoRange =
    problem.code === 'NotBootstrapped' || (problem.code === 'KeysUnserved' && startKey === null && endKey === null)
  const obstacle = seesNoRange && all.find(({ code }) => code === 'CannotConnect')
  return obstacle ? { ...problem, message: `${problem.message}; ${obstacle.message}`, hint: obstacle.hint } : problem
}

/** Removes duplicates, sorts by severity and applies the limit. */
function ranked(problems: readonly HealthProblem[]): HealthProblem[] {
  const codes = Object.keys(healthSeverities)
  const rank = ({ code, severity }: HealthProblem) => (severity === 'info' ? codes.length : 0) + codes.indexOf(code)
  const counts = new Map<string, number>()
  return [...new Map(problems.map((problem) => [problem.message, problem])).values()]
    .sort((a, b) => rank(a) - rank(b) || Number(b.service === MAIN_SERVICE) - Number(a.service === MAIN_SERVICE))
    .filter(({ code, service }) => {
      const count = counts.get(`${code} ${service}`) ?? 0
      counts.set(`${code} ${service}`, count + 1)
      return count < PROBLEMS_MAX
    })
}

function summarize(health: Omit<ClusterHealth, 'summary'>, surveys: readonly ServiceSurvey[]): string {
  const { status, problems, services, nodes } = health
  const total = (field: 'ranges' | 'unavailableRanges' | 'underReplicatedRanges') =>
    services.reduce((sum, service) => sum + service[field], 0)
  // During an outage, a node that seems to hold nothing may hold the missing ranges.
  const counted = nodes.filter(({ state, replicas }) => state === 'up' || replicas > 0 || status === 'unavailable')
  const head = `${status}: ${nodes.filter(({ state }) => state === 'up').length} of ${counted.length} nodes reachable`
  const [first] = problems
  if (status === 'unavailable') {
    const unavailable = total('unavailableRanges')
    const isLeaderless = !problems.some(isWriteOutage)
    const count =
      unavailable > 0
        ? `, ${unavailable} of ${total('ranges')} ranges ${isLeaderless ? 'have no leader' : 'are unavailable'}`
        : ''
    return `${head}${count}; ${first?.message}`
  }
  const joining = problems.filter(({ code, hint }) => code === 'NodeDown' && hint === STARTING_HINT).length
  const idle = nodes.length - counted.length - joining
  const more = (count: number, state: string): string =>
    count === 0 ? '' : `; ${count} more ${count === 1 ? 'node is' : 'nodes are'} ${state}`
  const limit = status === 'healthy' ? limitingRange(surveys, health.faultTolerance) : ''
  const spare = toleranceText(health) + limit + more(joining, 'joining') + more(idle, 'down, without replicas')
  if (status === 'healthy') {
    const changing = problems.filter(({ code }) => code === 'RangeUnavailable').length
    const leaders =
      changing === 0
        ? 'every range has a leader'
        : `${changing === 1 ? 'one range is' : 'some ranges are'} changing leader`
    return `${head}, ${leaders}, ${spare}`
  }
  const short = total('underReplicatedRanges')
  const unwritable = problems.find(({ code, range }) => code === 'LowDisk' && range !== undefined)
  const cause =
    unwritable?.message ?? (short > 0 ? `${short} of ${total('ranges')} ranges are under-replicated` : first?.message)
  return `${head}, ${cause}, ${spare}`
}

/** Names a range whose number of voters sets the fault tolerance, if other ranges would tolerate more. */
function limitingRange(surveys: readonly ServiceSurvey[], faultTolerance: number): string {
  const votersOf = ({ voterSets }: SurveyedRange): number => voterSets[0]?.length ?? 0
  const toleranceOf = (range: SurveyedRange): number => Math.floor((votersOf(range) - 1) / 2)
  if (!surveys.some(({ ranges }) => ranges.some((range) => toleranceOf(range) > faultTolerance))) return ''
  for (const survey of surveys) {
    const range = survey.ranges.find((one) => toleranceOf(one) === faultTolerance)
    if (!range) continue
    const voters = votersOf(range) === 1 ? 'one voter' : `${votersOf(range)} voters`
    return ` (range ${rangeName(survey, range)} of ${survey.name} has only ${voters})`
  }
  return ''
}

function toleranceText({
  faultTolerance: nodes,
  machineFaultTolerance: machines,
}: Omit<ClusterHealth, 'summary'>): string {
  const any = (count: number, noun: string): string => (count === 1 ? `any one ${noun}` : `any ${count} ${noun}s`)
  if (nodes === 0) return 'no further node may fail'
  if (machines === undefined) return `${any(nodes, 'node')} may fail`
  if (machines === 0) return `${any(nodes, 'node')} may fail, but no machine may`
  return `${any(nodes, 'node')} or ${any(machines, 'machine')} may fail`
}

const keysOf = ({ start, end }: Boundary) => ({ startKey: start && showBytes(start), endKey: end && showBytes(end) })
