/**
 * How much a range boundary relieves the busiest node. The busy ranges of the leaders concerned are placed twice, once with the
 * boundary and once without, where `range-leader` and `replica-count` could take them.
 */
import type { StoreId } from '@base-kv/base'
import type { StoreDescriptor } from '@base-kv/landscape'
import { type LoadMeasure, percentText, type RangeUsage, type View } from '@base-kv/runtime/internal'
import { countDownStores, leaderProblems, rebalanceProblem } from '../eligible.ts'
import { FailureDomains } from '../placement/failure-domains.ts'
import { PreferredZones } from '../placement/preferred-zones.ts'
import { compareText, leastOf } from '../least.ts'
import { loadOf, NodeLoads, type RangeLoad, rangeLoadOf, replicaShareOf } from '../load/node-loads.ts'
import { type BoundaryChange, RoundRates, ROUND_SETTINGS, type Rounds } from '../load/round-rates.ts'

/** A store with this CPU usage has no room for further work. */
export const CPU_FULL = 0.8
/** The estimates are no more exact than this share of a store's load. */
export const RELIEF_SHARE_MIN = 0.1
/** Bounds the work of one estimate. The other ranges stay where they are. */
const MOVABLE_MAX = 8

/** The load of the busiest store concerned, in units per second. */
export interface Relief {
  readonly before: number
  readonly after: number
  /** What the change would cause to be copied. */
  readonly bytes: number
}

export interface Assumptions {
  readonly measure: LoadMeasure
  /** Whether ranges may move to other stores, or only their leaders. */
  readonly copies: boolean
}

interface Surroundings {
  readonly loads: NodeLoads
  /** Of the ranges that change. */
  readonly leaders: readonly StoreId[]
  readonly rounds: Rounds
  readonly copies: boolean
  /** The mean cost of the requests on the stores that could share them. */
  readonly meanWork: number
}

interface Placed {
  readonly peak: number
  readonly bytes: number
}

export const reliefOf = ({ before, after }: Relief): number => before - after

/** Completes "a split" or "a merge". */
export function reliefText({ before, after }: Relief): string {
  const change = before > 0 ? Math.abs(after - before) / before : 0
  if (change < 0.001) return "would hardly change the busiest node's load"
  return `would ${after < before ? 'lower' : 'raise'} the busiest node's load by about ${percentText(change)}`
}

export const reliefFigures = ({ before, after }: Relief) => ({ loadBefore: before, loadAfter: after })

export type ReliefView = Pick<View, 'landscape' | 'health' | 'nodes' | 'disabledMoves' | 'preferredZones'>

export class BoundaryRelief {
  readonly #view: ReliefView
  readonly #stores: ReadonlyMap<StoreId, StoreDescriptor>
  readonly #domains: FailureDomains
  readonly #zones: PreferredZones
  readonly #unfitToLead: ReadonlyMap<StoreId, unknown>
  /** The stores that have room to lead, and to take replicas. */
  readonly #mayLead: ReadonlySet<StoreId>
  readonly #mayHost: readonly StoreId[]
  readonly #healthy: ReadonlySet<StoreId>
  readonly #loads = new Map<LoadMeasure, NodeLoads>()
  readonly #roundRates: RoundRates

  constructor(view: ReliefView) {
    const { stores } = view.landscape
    const problems = leaderProblems(view)
    const roomy = stores.filter(({ statistics }) => statistics['cpu.usage'] < CPU_FULL)
    this.#view = view
    this.#stores = new Map(stores.map((store) => [store.id, store]))
    this.#roundRates = new RoundRates(view.landscape, (measure) => this.#at(measure))
    this.#domains = new FailureDomains(stores)
    this.#zones = new PreferredZones(view)
    this.#unfitToLead = problems
    this.#mayLead = new Set(roomy.flatMap(({ id }) => (problems.has(id) ? [] : id)))
    this.#healthy = new Set(stores.flatMap((store) => (rebalanceProblem(store, view) ? [] : store.id)))
    this.#mayHost = roomy.flatMap(({ id }) => (this.#healthy.has(id) ? id : []))
  }

  /** The cost of the requests on a store. */
  workOf(store: StoreId, measure: LoadMeasure): number {
    return this.#at(measure).workOf(store)
  }

  /** The share of the work for requests that the busiest of these stores spends on receiving calls. */
  callShareOf(stores: readonly StoreId[], measure: LoadMeasure): number {
    const loads = this.#at(measure)
    const busiest = leastOf(stores, (id) => [-loads.of(id, 0)])
    return busiest === undefined ? 0 : loads.callShareOf(busiest)
  }

  /**
   * The mean cost of the requests over these stores and all that have room, as far as the preferred zones let them share the work of
   * `leaders`. No store counts with more than the busiest of those, because its excess may be unable to move, as that of a hot key.
   */
  meanWork(leaders: readonly StoreId[], voters: readonly StoreId[], measure: LoadMeasure): number {
    const loads = this.#at(measure)
    const most = Math.max(...leaders.map((id) => loads.workOf(id)))
    let work = 0
    let speed = 0
    const tiers = leaders.map((id) => this.#zones.tierOf(id))
    for (const id of new Set([...this.#mayLead, ...voters])) {
      if (!tiers.includes(this.#zones.tierOf(id))) continue
      work += Math.min(most, loads.workOf(id)) * loads.speedOf(id)
      speed += loads.speedOf(id)
    }
    return work / speed
  }

  /**
   * Whether to assume that ranges are copied to other stores, in the order in which to try. A nearly empty store gets
   * ranges at once. Other copies are expensive and may never be due, so transfers alone must be considered as well.
   */
  copyModes({ range: { config }, leader }: RangeUsage): readonly boolean[] {
    const countOf = (id: StoreId | null): number => this.#stores.get(id as StoreId)?.ranges.length ?? 0
    const spare = this.#mayHost.filter((id) => !config.voters.includes(id))
    if (spare.length === 0 || this.#view.disabledMoves?.copies) return [false]
    return spare.some((id) => 2 * countOf(id) <= countOf(leader)) ? [true] : [false, true]
  }

  /** Of dividing a range into each of these numbers of equal parts. */
  ofSplits(usage: RangeUsage, partCounts: readonly number[], assumed: Assumptions): Relief[] {
    const whole = this.#at(assumed.measure).ranges.get(usage)
    if (whole === undefined) return partCounts.map(() => ({ before: 0, after: 0, bytes: 0 }))
    const place = this.#placer('split', [whole], assumed)
    const before = place([whole])
    return partCounts.map((parts) => {
      const part = { ...whole, reads: whole.reads / parts, writes: whole.writes / parts, bytes: whole.bytes / parts }
      return difference(before, place(Array.from({ length: parts }, () => part)))
    })
  }

  /** Of merging two ranges that have leaders. The right one moves to the stores of the left. */
  ofMerge(left: RangeUsage, right: RangeUsage, assumed: Assumptions): Relief {
    const loads = this.#at(assumed.measure)
    const ranges = [left, right].map((usage) => loads.ranges.get(usage) ?? rangeLoadOf(usage, assumed.measure))
    const [a, b] = ranges as [RangeLoad, RangeLoad]
    const merged = { ...a, reads: a.reads + b.reads, writes: a.writes + b.writes, bytes: a.bytes + b.bytes }
    const bytes = copiedBytes(b, a.voters)
    if (loadOf(merged) < RELIEF_SHARE_MIN * loads.workOf(a.leader)) {
      // Ranges this small fit anywhere, so only their own cost matters.
      const rounds = this.#roundRates.of([a.leader], assumed.measure, 'merge')(loads)
      const loadWith = (next: readonly RangeLoad[]): number =>
        replacing(loads, [a, b], next, () => loads.of(a.leader, rounds))
      return { before: loadWith([a, { ...a, reads: b.reads, writes: b.writes }]), after: loadWith([merged]), bytes }
    }
    const place = this.#placer('merge', [a, b], assumed)
    const relief = difference(place([a, b]), place([merged]))
    return { ...relief, bytes: relief.bytes + bytes }
  }

  /** Of replacing the whole placement with that of another view, whose clients send the same requests. */
  ofPlacement(next: ReliefView): Omit<Relief, 'bytes'> {
    const rounds = this.#roundRates.of([...this.#stores.keys()], 'current', 'split')
    const peakOf = (view: ReliefView): number => {
      const loads = new NodeLoads(view, 'current')
      const needed = rounds(loads)
      return Math.max(0, ...view.landscape.stores.map(({ id }) => loads.of(id, needed)))
    }
    return { before: peakOf(this.#view), after: peakOf(next) }
  }

  /** @returns a function that places its ranges instead of `old`, together with the other busy ranges of the same leaders */
  #placer(
    kind: BoundaryChange,
    old: readonly RangeLoad[],
    { measure, copies }: Assumptions,
  ): (ranges: readonly RangeLoad[]) => Placed {
    const loads = this.#at(measure)
    const leaders = [...new Set(old.map(({ leader }) => leader))]
    const rounds = this.#roundRates.of(leaders, measure, kind)
    const meanWork = this.meanWork(
      leaders,
      old.flatMap(({ voters }) => voters),
      measure,
    )
    const others = leaders
      .flatMap((id) => loads.heldBy(id).filter((range) => range.leader === id && !old.includes(range)))
      .sort((a, b) => loadOf(b) - loadOf(a))
      .slice(0, MOVABLE_MAX)
    const surroundings = { loads, leaders, rounds, meanWork, copies }
    return (ranges) =>
      replacing(loads, [...old, ...others], [], () => this.#place([...ranges, ...others], surroundings))
  }

  /**
   * Places the busiest range first, each where its requests leave the lowest load. The balancers that move ranges count neither calls nor rounds,
   * so they would not make a placement that only saves some. Leaves `loads` unchanged.
   */
  #place(ranges: readonly RangeLoad[], { loads, leaders, rounds, meanWork, copies }: Surroundings): Placed {
    const concerned = new Set(leaders)
    const placed: RangeLoad[] = []
    let bytes = 0
    const sorted = ranges.toSorted((a, b) => loadOf(b) - loadOf(a))
    for (const [at, range] of sorted.entries()) {
      const affected = ({ leader, voters }: RangeLoad): StoreId[] => [
        leader,
        ...voters.filter((id) => !range.voters.includes(id)),
      ]
      const peakWith = (option: RangeLoad): number =>
        replacing(loads, [], [option], () => Math.max(...affected(option).map((id) => loads.workOf(id))))
      const target = (copies ? this.#otherVoters(range, loads, placed) : []).find((voters) =>
        narrowsGap(range, voters, loads, sorted.slice(at)),
      )
      const options = (target ? [range.voters, target] : [range.voters]).flatMap((voters) =>
        this.#view.disabledMoves?.transfers
          ? { ...range, voters, leader: voters.find((id) => id === range.leader) ?? (voters[0] as StoreId) }
          : this.#inBestZone(voters).flatMap((leader) =>
              this.#mayLead.has(leader) || leaders.includes(leader) ? { ...range, voters, leader } : [],
            ),
      )
      const best = leastOf([range, ...options], (option) => [Math.round(peakWith(option))]) as RangeLoad
      for (const id of affected(best)) concerned.add(id)
      bytes += copiedBytes(range, best.voters)
      loads.add(best)
      placed.push(best)
    }
    const needed = rounds(loads)
    // Room below the mean will be taken by the work of other stores.
    const peak = Math.max(
      loads.callsMax(),
      ...[...concerned].map((id) => loads.of(id, needed) + Math.max(0, meanWork - loads.workOf(id))),
    )
    for (const range of placed) loads.add(range, -1)
    return { peak, bytes }
  }

  /** The voters to which the preferred zones confine the leader. */
  #inBestZone(voters: readonly StoreId[]): readonly StoreId[] {
    if (this.#zones.names.length === 0) return voters
    const tier = this.#zones.bestTier(voters.filter((id) => !this.#unfitToLead.has(id)))
    return voters.filter((id) => this.#zones.tierOf(id) === tier)
  }

  /** Sets of voters around the lightest store that lacks the range: first those of its busy ranges, as in a copyset, then the lightest. */
  #otherVoters(
    { voters, learners }: RangeLoad,
    loads: NodeLoads,
    placed: readonly RangeLoad[],
  ): (readonly StoreId[])[] {
    const lightest = (stores: readonly StoreId[], beside: readonly StoreId[]): StoreId | undefined =>
      leastOf(stores, (id) => [this.#domains.overlap(id, beside), loads.workOf(id)], compareText)
    // Learners apply every write wherever the voters are.
    const first =
      learners.length > 0
        ? undefined
        : lightest(
            this.#mayHost.filter((id) => !voters.includes(id)),
            [],
          )
    if (first === undefined) return []
    const known = [...loads.heldBy(first), ...placed].find((range) => range.voters.includes(first))?.voters
    // `replica-count` keeps to the set even if its leader has no CPU time to spare.
    const sets = known?.every((id) => voters.includes(id) || this.#healthy.has(id)) ? [known] : []
    const free = [...new Set([...this.#mayHost, ...voters])]
    const set = [first]
    while (set.length < voters.length)
      set.push(
        lightest(
          free.filter((id) => !set.includes(id)),
          set,
        ) as StoreId,
      )
    // Once there are copysets, `replica-count` moves a range from one to another, and not replica by replica.
    const isPartial = sets.length > 0 && set.some((id) => voters.includes(id))
    return isPartial || this.#domains.totalOverlap(set) > this.#domains.totalOverlap(voters) ? sets : [...sets, set]
  }

  /**
   * Whether a boundary of this range costs clients throughput, and not only idle time. Where a merge could move the range away from
   * some stores, including any that are down, only a lack of CPU time counts: many small rounds also occur in a lull or an outage,
   * after which the range would split again.
   */
  isSaturated({ range: { config } }: RangeUsage): boolean {
    const { voters, learners } = config
    const storeCount = this.#stores.size + countDownStores(this.#view)
    if (storeCount <= voters.length + learners.length) return this.#roundRates.isBusy(voters, 'merge')
    return voters.some((id) => (this.#stores.get(id)?.statistics['cpu.usage'] ?? 0) >= ROUND_SETTINGS.merge.busyShare)
  }

  /** Whether a voter of the store's ranges is busy by the threshold for splits, so that further rounds cost throughput. */
  hasBusyVoter(id: StoreId, measure: LoadMeasure): boolean {
    return this.#roundRates.hasBusyVoter(id, measure, 'split')
  }

  #at(measure: LoadMeasure): NodeLoads {
    return this.#loads.getOrInsertComputed(measure, () => new NodeLoads(this.#view, measure))
  }
}

/**
 * Whether each replica that moves leaves its source and its target no further apart than they were. `replica-count` makes no other
 * move, however well it would spread the leaders.
 * @param unplaced the ranges that `loads` lacks, including this one
 */
function narrowsGap(
  range: RangeLoad,
  next: readonly StoreId[],
  loads: NodeLoads,
  unplaced: readonly RangeLoad[],
): boolean {
  const share = replicaShareOf(range)
  const heldBy = (id: StoreId): number =>
    unplaced.reduce((sum, one) => sum + (one.voters.includes(id) ? replicaShareOf(one) : 0), loads.replicaLoadOf(id))
  const ascending = (stores: readonly StoreId[], except: readonly StoreId[], added: number): number[] =>
    stores.flatMap((id) => (except.includes(id) ? [] : (heldBy(id) + added) / loads.speedOf(id))).sort((a, b) => a - b)
  const sources = ascending(range.voters, next, 0)
  return ascending(next, range.voters, share).every((target, at) => Math.round((sources[at] ?? 0) - target) >= 0)
}

/** Runs `read` while `loads` has `next` instead of `old`. */
function replacing<T>(loads: NodeLoads, old: readonly RangeLoad[], next: readonly RangeLoad[], read: () => T): T {
  const apply = (sign: number): void => {
    for (const range of old) loads.add(range, -sign)
    for (const range of next) loads.add(range, sign)
  }
  apply(1)
  const result = read()
  apply(-1)
  return result
}

const difference = (before: Placed, after: Placed): Relief => ({
  before: before.peak,
  after: after.peak,
  bytes: Math.max(0, after.bytes - before.bytes),
})

const copiedBytes = ({ bytes, voters }: RangeLoad, next: readonly StoreId[]): number =>
  bytes * next.filter((id) => !voters.includes(id)).length
