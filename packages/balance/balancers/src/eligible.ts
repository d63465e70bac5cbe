/** Which stores may lead and take replicas, and why the others may not. Problems are judged per node. */
import { formatDuration, formatSize, type RangeId, type StoreId } from '@base-kv/base'
import {
  debtImpairment,
  highestLevel,
  type Impairment,
  impairmentLimits,
  LATEST_LEVEL,
  type Landscape,
  leaderRank,
  poorlyLinked,
  type RangeDescriptor,
  type StoreDescriptor,
  supportedLevelOf,
  voterImpairment,
} from '@base-kv/landscape'
import { type Finding, freeShareToKeep, freeShareToTake, type View } from '@base-kv/runtime/internal'

/** A member that has been silent for longer may be dead. */
export const SILENT_MAX_MS = 2_000
/** A store whose sync takes this long gives up its leaders, and after `HUNG_MS` its replicas. */
const STALLED_MS = impairmentLimits.stalledMs
const HUNG_MS = impairmentLimits.hungMs
/** A node is slow if its delay exceeds this floor, and this multiple of the other nodes' median. */
const SLOW_DELAY_MS = 50
const SLOW_FACTOR = 4
/** How long a store does not lead after its first recent restart, and after each further one. */
const WARM_UP_MS = 10_000
const PROBATION_MS = 60_000
/** Nodes that are started together appear over a few seconds, and are busy with their start. */
export const JOINING_MS = 10_000

export type Problem = Omit<Finding, 'status'>
type StoreView = Pick<View, 'landscape' | 'health' | 'nodes'>

export const isDecommissioning = ({ id, leaving }: StoreDescriptor, { landscape }: StoreView): boolean =>
  leaving === 'forGood' || landscape.retired?.includes(id) === true

/** The number of stores that are down and may return. */
export const countDownStores = ({ landscape, health }: StoreView): number =>
  [...health].filter(([id, { isLive }]) => !isLive && !landscape.retired?.includes(id)).length

function leaving(store: StoreDescriptor, view: StoreView): Problem | null {
  if (isDecommissioning(store, view)) return { rule: 'lifecycle', reason: `${store.node} is being decommissioned` }
  return store.leaving === 'no' ? null : { rule: 'lifecycle', reason: `${store.node} is drained or stopping` }
}

/** A leader adds only stores that have enabled its feature level, so choosing any other would block the change. */
function outdated(store: StoreDescriptor, { landscape }: StoreView): Problem | null {
  const measured = supportedLevelOf(store)
  if (measured >= LATEST_LEVEL) return null
  const limit = highestLevel(landscape.stores)
  if (measured >= limit) return null
  return {
    rule: 'level',
    measured,
    limit,
    reason: `${store.node} needs a newer release (one with feature level ${limit})`,
  }
}

function stalled({ node, host, statistics }: StoreDescriptor, view: StoreView, limit: number): Problem | null {
  const measured = Math.max(statistics['disk.stalledMs'], view.nodes?.get(host)?.stalledMs ?? 0)
  return measured < limit
    ? null
    : {
        rule: 'diskStalledMs',
        measured,
        limit,
        reason: `the disk of ${node} is hung (a write has taken ${formatDuration(limit)} or more)`,
      }
}

/** If half of the stores are in deep debt, none is avoided for it, because too few better ones exist. */
function inDebt(store: StoreDescriptor, { landscape: { stores } }: StoreView): Problem | null {
  const impairment = debtImpairment(store)
  if (!impairment || 2 * stores.filter(debtImpairment).length >= stores.length) return null
  const [measured = 0, limit] = [store.statistics['disk.writeLimit'], impairmentLimits.writeLimitBytesPerSecond]
  return { rule: 'diskWriteLimit', measured, limit, reason: `${store.node} ${impairment.symptom}` }
}

const poorlyLinkedIn = new WeakMap<Landscape, ReadonlySet<string>>()

function slowLinks({ id, node }: StoreDescriptor, { landscape }: StoreView): Problem | null {
  const poor = poorlyLinkedIn.getOrInsertComputed(landscape, () => poorlyLinked(landscape.stores))
  return poor.has(id) ? { rule: 'slowLinks', reason: `${node} has a slow link to most nodes` } : null
}

function lowDisk(
  { node, host, lowSpace, statistics }: StoreDescriptor,
  view: StoreView,
  share: number,
): Problem | null {
  const measured = statistics['disk.free']
  const needed = share * statistics['disk.total']
  if (!lowSpace && !view.nodes?.get(host)?.lowSpace && measured >= needed) return null
  const limit = Math.max(needed, statistics['disk.freeMin'] ?? 0)
  // The node may be low because of another store's disk.
  const amounts = measured < limit ? ` (${formatSize(measured)} free, ${formatSize(limit)} needed)` : ''
  return { rule: 'diskFreeBytes', measured, limit, reason: `${node} is low on disk space${amounts}` }
}

function slow({ id, node, statistics }: StoreDescriptor, { landscape }: StoreView): Problem | null {
  const measured = statistics['node.delayMs'] ?? 0
  if (measured <= SLOW_DELAY_MS) return null
  const others = landscape.stores.flatMap((other) => (other.id === id ? [] : (other.statistics['node.delayMs'] ?? [])))
  const median = others.sort((a, b) => a - b)[(others.length - 1) >> 1] ?? Number.POSITIVE_INFINITY
  const limit = Math.max(SLOW_DELAY_MS, SLOW_FACTOR * median)
  if (measured <= limit) return null
  const reason = `${node} is slow (work waits ${formatDuration(measured)} for its CPU or disk; ${formatDuration(limit)} is tolerated)`
  return { rule: 'nodeDelayMs', measured, limit, reason }
}

function flapping({ id, node }: StoreDescriptor, view: StoreView): Problem | null {
  const health = view.health.get(id)
  if (!health?.isFlapping) return null
  return {
    rule: 'restarts',
    measured: health.restarts ?? 1,
    waitMs: health.settlesInMs ?? 0,
    reason: `${node} restarted recently`,
  }
}

function warmingUp({ id, node }: StoreDescriptor, view: StoreView): Problem | null {
  const health = view.health.get(id)
  if (!health?.isFlapping) return null
  const limit = Math.max(WARM_UP_MS, PROBATION_MS * ((health.restarts ?? 1) - 1))
  if (health.forMs >= limit) return null
  return {
    rule: 'uptimeMs',
    measured: health.forMs,
    limit,
    waitMs: limit - health.forMs,
    reason: `${node} restarted recently (it may lead once it has run for ${formatDuration(limit)})`,
  }
}

type Check = (store: StoreDescriptor, view: StoreView) => Problem | null

const freeBelow =
  (shareOf: (store: StoreDescriptor) => number): Check =>
  (store, view) =>
    lowDisk(store, view, shareOf(store))
const stalledFor =
  (ms: number): Check =>
  (store, view) =>
    stalled(store, view, ms)

/** A store that restarted recently takes no replicas, so it counts in the even share only if it has some to give. */
const flappingBelowShare: Check = (store, view) => {
  const { stores } = view.landscape
  const problem = flapping(store, view)
  const replicas = (): number => stores.reduce((sum, { ranges }) => sum + ranges.length, 0)
  return problem && store.ranges.length * stores.length < replicas() ? problem : null
}

/**
 * A store may `lead`, `take` a replica of a range that lacks voters, `replace` a replica that still works, get one for `balance`,
 * `keep` its replicas, and `count` in their even share.
 */
const PURPOSES = ['lead', 'take', 'replace', 'balance', 'keep', 'count'] as const
type Purpose = (typeof PURPOSES)[number]

/** A 1 means that the condition rules the purpose out. The first condition that applies gives the reason. */
// prettier-ignore
const CONDITIONS: readonly (readonly [Check, ...(0 | 1)[]])[] = [
  //                              lead  take  replace  balance  keep  count
  [leaving,                       1,    1,    1,       1,       0,    1],
  [outdated,                      0,    1,    1,       1,       0,    1],
  [freeBelow(freeShareToTake),    0,    1,    1,       1,       0,    0],
  [freeBelow(freeShareToKeep),    0,    1,    1,       1,       1,    1],
  [freeBelow(() => 0),            1,    1,    1,       1,       1,    1],
  [stalledFor(STALLED_MS),        1,    1,    1,       1,       0,    1],
  [stalledFor(HUNG_MS),           1,    1,    1,       1,       1,    1],
  [slowLinks,                     1,    1,    1,       1,       0,    1],
  [flapping,                      0,    0,    1,       1,       0,    0],
  [flappingBelowShare,            0,    0,    1,       1,       0,    1],
  [slow,                          1,    0,    0,       1,       0,    0],
  [inDebt,                        1,    0,    0,       1,       0,    0],
]

function checkFor(purpose: Purpose): Check {
  const checks = CONDITIONS.flatMap(([check, ...marks]) => (marks[PURPOSES.indexOf(purpose)] ? check : []))
  return (store, view) => {
    for (const check of checks) {
      const problem = check(store, view)
      if (problem) return problem
    }
    return null
  }
}

const leadProblem = checkFor('lead')
const countProblem = checkFor('count')
export const capacityProblem = checkFor('take')
export const replacementProblem = checkFor('replace')
export const rebalanceProblem = checkFor('balance')
export const evacuationProblem = checkFor('keep')
export const isSteady = (store: StoreDescriptor, view: StoreView): boolean => countProblem(store, view) === null

/** Descriptors are immutable, and reused until they change. */
const replicasOf = new WeakMap<StoreDescriptor, ReadonlyMap<RangeId, RangeDescriptor>>()

/** What keeps the range's voter on a live store from committing promptly, if anything. */
export function impairmentOf(range: RangeDescriptor, store: StoreDescriptor): Impairment | null {
  const replicas = replicasOf.getOrInsertComputed(
    store,
    () => new Map(store.ranges.map((replica) => [replica.id, replica])),
  )
  // Gossip may not have brought the descriptor of a new replica yet.
  return voterImpairment(store, replicas.get(range.id) ?? { applyLagMs: 0 }, range)
}

/**
 * The `leaderRank` of a live store's voter, from gossip alone, so that every node reaches the same decision. The store's
 * successors.ts also uses its own connections and the voters' replies, because it must act before gossip has spread.
 */
export function rankOf(store: StoreDescriptor, impairment: Impairment | null, view: StoreView): number {
  return leaderRank({
    isBehind: (impairment !== null && impairment.kind !== 'slowDisk') || stalled(store, view, STALLED_MS) !== null,
    isLowOnSpace: lowDisk(store, view, 0) !== null,
    isPoorlyLinked: slowLinks(store, view) !== null,
    isLeaving: leaving(store, view) !== null,
    hasSlowDisk: impairment?.kind === 'slowDisk',
  })
}

/** The stores that must not lead. Unlike the conditions in the table, a restart counts only in comparison with the other stores. */
export function leaderProblems(view: StoreView): Map<StoreId, Problem> {
  const problems = new Map<StoreId, Problem>()
  const { stores } = view.landscape
  for (const store of stores) {
    const problem = leadProblem(store, view)
    if (problem) problems.set(store.id, problem)
  }
  const healthy = stores.filter(({ id }) => !problems.has(id))
  const restartsOf = ({ id }: StoreDescriptor) => view.health.get(id)?.restarts ?? 0
  for (const store of healthy) {
    const problem = warmingUp(store, view)
    // In a rolling restart most stores restart equally often. Avoiding them would pile the leaders on the rest.
    if (problem && 2 * healthy.filter((other) => restartsOf(other) >= restartsOf(store)).length < healthy.length)
      problems.set(store.id, problem)
  }
  return problems
}

/** How long copies for balance still wait for further stores to join; 0 if they do not. A restart is no join. */
export function joiningMs({ health }: StoreView): number {
  const ages = [...health.values()].flatMap(({ isLive, restarts, forMs }) => (isLive && !restarts ? forMs : []))
  return Math.max(0, JOINING_MS - Math.min(...ages))
}

export const JOINING = `a node has just joined, and more may follow within ${formatDuration(JOINING_MS)}`
