/**
 * Reconciles the descriptors of reachable stores into the state of each range and of the key space. Health, the cluster
 * view, placement history, node removal and recovery all derive from the result.
 */
import { type Boundary, compareKeys, rangeNamer, showBytesShort } from '@base-kv/base'
import { layClaims, type Route } from '@base-kv/landscape'
import type { v1 } from '@base-kv/protocol'
import type { ClusterDescription } from './description.ts'
import type { ClusterMember, ClusterObservation } from './health-types.ts'
import { type BrokenLinks, brokenLinksOf, spareDomains } from './links.ts'

type Store = v1.StoreDescriptor.$Properties
type Replica = v1.RangeDescriptor.$Properties

export interface SurveyedRange {
  readonly id: string
  readonly boundary: Boundary
  /** The leader's descriptor, or the newest if there is no leader. */
  readonly descriptor: Replica
  readonly leader: string | null
  /** Each set needs its own majority. There are two during a joint configuration. */
  readonly voterSets: readonly (readonly string[])[]
  /** Voters and learners. */
  readonly members: readonly string[]
  /** Reachable replicas by store. */
  readonly replicas: ReadonlyMap<string, Replica>
  /** The broken links of its service. Absent if there are none. */
  readonly brokenLinks?: BrokenLinks
}

export interface ServiceSurvey {
  readonly name: string
  readonly epoch: string
  /** The reachable stores of this epoch, or of none yet. */
  readonly stores: readonly Store[]
  /** Reachable stores of another epoch. */
  readonly foreign: readonly Store[]
  readonly ranges: readonly SurveyedRange[]
  /** Key spans without a reachable replica. */
  readonly gaps: readonly Boundary[]
}

/** Sorted by name. Includes services whose stores are all unreachable. */
export function surveyServices(observation: ClusterObservation): ServiceSurvey[] {
  const names = new Set(allMembers(observation).map(({ service }) => service))
  return [...names].sort().map((name) =>
    surveyService(
      name,
      observation.stores.filter((store) => (store.name ?? '') === name),
    ),
  )
}

/**
 * The ranges as a client routes to them, for display. Unlike `surveyServices`, it follows the routes' boundaries and
 * leaders, and keeps replicas that are removed or uninitialized, because an operator needs to see them.
 */
export function surveyRoutes({ nodes, ranges }: ClusterDescription): (SurveyedRange & { readonly route: Route })[] {
  const stores = nodes.flatMap(({ store }) => store ?? [])
  const byRange = replicasByRange(stores, () => true)
  return ranges.flatMap((route) => {
    const replicas = byRange.get(route.rangeId) ?? new Map<string, Replica>()
    const [store, descriptor] =
      [...replicas].find(([id, { role }]) => id === route.leader && role === 'Leader') ??
      [...replicas].sort(([, a], [, b]) => (b.appliedIndex ?? 0) - (a.appliedIndex ?? 0))[0] ??
      []
    if (store === undefined || !descriptor) return []
    const range = rangeOf(descriptor, descriptor.role === 'Leader' ? store : null, replicas)
    return { ...range, boundary: route.boundary, route }
  })
}

/** Each store once, the reachable ones first. */
export function allMembers({ stores, members }: ClusterObservation): ClusterMember[] {
  const all = new Map<string, ClusterMember>()
  for (const { id, name, node, address } of stores) {
    all.set(id ?? '', { id: id ?? '', service: name ?? '', node: node ?? '', address: address ?? '' })
  }
  for (const member of members) if (!all.has(member.id)) all.set(member.id, member)
  return [...all.values()]
}

/** Whether the store is reachable and holds an initialized replica that is not corrupt. */
export function hasReplica(range: SurveyedRange, store: string): boolean {
  const replica = range.replicas.get(store)
  return replica !== undefined && !replica.damage && isInitialized(replica)
}

/** How many more voters the range can lose, whichever they are. Negative without a quorum. */
export function spareVoters(range: SurveyedRange, counts = (store: string) => hasReplica(range, store)): number {
  const { voterSets, brokenLinks } = range
  if (!brokenLinks) return spareByCount(range, counts)
  const working = [...new Set(voterSets.flat())].filter(counts)
  return spareDomains(
    voterSets,
    working.map((store) => [store]),
    brokenLinks,
  )
}

const spareByCount = ({ voterSets }: SurveyedRange, counts: (store: string) => boolean): number =>
  Math.min(...voterSets.map((voters) => voters.filter(counts).length - (Math.floor(voters.length / 2) + 1)))

/** The range as far as writes are concerned: a voter that is low on disk space acknowledges none. */
export function withoutLowDisks(range: SurveyedRange, { stores }: ServiceSurvey): SurveyedRange {
  const low = new Set(stores.flatMap(({ id, lowSpace }) => (lowSpace ? id : [])))
  return low.size === 0 ? range : { ...range, replicas: new Map([...range.replicas].filter(([id]) => !low.has(id))) }
}

/** A leader steps down when it cannot reach a quorum, so it is better evidence than reports of links, which can lag. */
export const isAvailable = (range: SurveyedRange): boolean =>
  range.leader !== null && spareByCount(range, (store) => hasReplica(range, store)) >= 0

export const isFullyServed = ({ gaps, ranges }: ServiceSurvey): boolean =>
  gaps.length === 0 && ranges.every(isAvailable)

export function showSpan({ start, end }: Boundary): string {
  const quoted = (key: Uint8Array) => `"${showBytesShort(key)}"`
  if (start === null) return end === null ? 'all keys' : `keys before ${quoted(end)}`
  return end === null ? `keys from ${quoted(start)} on` : `keys from ${quoted(start)} to ${quoted(end)}`
}

/** Cached, because an outage names every range of a survey. */
const namers = new WeakMap<ServiceSurvey, (id: string) => string>()

export function rangeName(survey: ServiceSurvey, { id }: SurveyedRange): string {
  const namer = namers.get(survey) ?? rangeNamer(survey.ranges.map((range) => range.id))
  namers.set(survey, namer)
  return namer(id)
}

/** For example, `range r0 (all keys)`. */
export const showRange = (survey: ServiceSurvey, range: SurveyedRange): string =>
  `range ${rangeName(survey, range)} (${showSpan(range.boundary)})`

function surveyService(name: string, reachable: readonly Store[]): ServiceSurvey {
  const [epoch = ''] = reachable
    .flatMap((store) => store.epoch || [])
    .sort((a, b) => a.length - b.length || (a < b ? -1 : 1))
  const stores = reachable.filter((store) => !store.epoch || store.epoch === epoch)
  const byRange = replicasByRange(stores, ({ state }) => state !== 'Removed' && state !== 'ToBePurged')
  const brokenLinks = brokenLinksOf(stores)
  const claims = [...byRange.values()].flatMap((replicas): SurveyedRange | [] => {
    const range = surveyRange(replicas)
    return range && brokenLinks.size > 0 ? { ...range, brokenLinks } : (range ?? [])
  })
  const pieces = layClaims(claims.sort((a, b) => newestFirst(a.descriptor, b.descriptor)))
  return {
    name,
    epoch,
    stores,
    foreign: reachable.filter((store) => !stores.includes(store)),
    ranges: [...new Set(pieces.map(({ claim }) => claim))],
    gaps: gapsBetween(pieces.map(({ boundary }) => boundary)),
  }
}

/** Replicas by range ID, then by store ID. */
function replicasByRange(stores: readonly Store[], counts: (replica: Replica) => boolean) {
  const byRange = new Map<string, Map<string, Replica>>()
  for (const store of stores) {
    for (const replica of (store.ranges ?? []).filter(counts)) {
      const id = replica.id ?? ''
      byRange.getOrInsertComputed(id, () => new Map()).set(store.id ?? '', replica)
    }
  }
  return byRange
}

function surveyRange(replicas: ReadonlyMap<string, Replica>): SurveyedRange | undefined {
  const newest = [...replicas].filter(([, one]) => isInitialized(one)).sort(([, a], [, b]) => newestFirst(a, b))
  const leading = newest.find(([, { role, damage }]) => role === 'Leader' && !damage)
  if (leading) return rangeOf(leading[1], leading[0], replicas)
  const [, descriptor] = newest[0] ?? []
  // A replica votes for no shorter log than its own, so the members in the longest one decide whether there is a quorum.
  const [longest] = newest.flatMap(([, one]) => (one.damage ? [] : one)).sort(longestLogFirst)
  return descriptor && rangeOf({ ...descriptor, config: (longest ?? descriptor).config ?? null }, null, replicas)
}

/** As in an election: the higher last term, then the longer log. */
export const longestLogFirst = (a: Replica, b: Replica): number =>
  (b.lastTerm ?? 0) - (a.lastTerm ?? 0) || (b.lastIndex ?? 0) - (a.lastIndex ?? 0)

function rangeOf(descriptor: Replica, leader: string | null, replicas: SurveyedRange['replicas']): SurveyedRange {
  const { voters, nextVoters, learners, nextLearners } = descriptor.config ?? {}
  return {
    id: descriptor.id ?? '',
    boundary: { start: descriptor.startKey ?? null, end: descriptor.endKey ?? null },
    descriptor,
    leader,
    voterSets: [voters ?? [], nextVoters ?? []].filter((set) => set.length > 0),
    members: [...new Set([voters, nextVoters, learners, nextLearners].flatMap((set) => set ?? []))],
    replicas,
  }
}

/** A new replica has no configuration until its snapshot is installed. */
const isInitialized = ({ config }: Replica): boolean => (config?.voters?.length ?? 0) > 0

const newestFirst = (a: Replica, b: Replica): number =>
  (b.verHigh ?? 0) - (a.verHigh ?? 0) || (b.term ?? 0) - (a.term ?? 0) || (b.verLow ?? 0) - (a.verLow ?? 0)

/** @param covered sorted and disjoint */
function gapsBetween(covered: readonly Boundary[]): Boundary[] {
  const gaps: Boundary[] = []
  let from: Uint8Array | null = null
  for (const { start, end } of covered) {
    if (start !== null && compareKeys(from ?? new Uint8Array(0), start) < 0) gaps.push({ start: from, end: start })
    if (end === null) return gaps
    from = end
  }
  return [...gaps, { start: from, end: null }]
}
