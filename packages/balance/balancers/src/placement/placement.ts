/**
 * The replicas, load and bytes of each store while a plan grows, and the choice of stores by the priorities in criteria.ts.
 * Planned moves count as executed.
 */
import { compareEnds, compareKeys, compareStarts, type RangeId, type StoreId } from '@base-kv/base'
import {
  type EffectiveRoute,
  isNewerVersion,
  isWhole,
  type Landscape,
  type RangeDescriptor,
  type StoreDescriptor,
} from '@base-kv/landscape'
import {
  countText,
  type Evidence,
  Headroom,
  type LoadMeasure,
  newMembers,
  nodeWorkOf,
  rangeUsage,
  type RangeUsage,
  replicaWorkOf,
  type View,
} from '@base-kv/runtime/internal'
import { Copysets } from './copysets.ts'
import { bestStore, firstVeto } from './criteria.ts'
import { Distribution, type Quantity } from './distribution.ts'
import {
  capacityProblem,
  evacuationProblem,
  isSteady,
  type Problem,
  rebalanceProblem,
  replacementProblem,
} from '../eligible.ts'
import { FailureDomains } from './failure-domains.ts'
import { isFluctuating } from '../load/fluctuation.ts'
import { compareText, leastOf, leastStore } from '../least.ts'
import { COPY_POLICY } from '../load/load-gate.ts'
import { futureMembers, type Members, type MoveTargets } from '../replicas/move-targets.ts'
import { OutageWaits } from '../replicas/outage-wait.ts'
import {
  type Giver,
  type PlacementFacts,
  type Purpose,
  type Relocation,
  type Swap,
  weighings,
  type Weights,
} from './placement-types.ts'
import { coreShareOf, diskWeights, speedWeights } from './store-weights.ts'

const LOAD = { rule: 'replicaLoad', noun: 'the load on replicas', tolerance: 0.25, floor: 200, inner: 0.4 }
const BYTES = { rule: 'nodeBytes', noun: 'the data', tolerance: 0.08, floor: 1_048_576, inner: 0.75 }

/** A fifth of a core. Where disk sizes call for unequal shares of the data, smaller differences in load give way to them. */
const LOAD_FLOOR_BESIDE_DISKS = 10_000

export class Placement implements PlacementFacts {
  readonly load: Distribution
  /** The load over the last day, which lower priorities must not unbalance either. */
  readonly pastLoad: Distribution
  readonly bytes: Distribution
  readonly domains: FailureDomains
  readonly headroom: Headroom
  readonly outageWaits: OutageWaits
  readonly copysets: Copysets | null
  /** The stores that must give up their replicas. */
  readonly evacuating = new Map<StoreId, Problem>()
  /** The stores that take no replica for the sake of balance. */
  readonly problems = new Map<StoreId, Problem>()
  readonly stores: readonly StoreId[]
  readonly #view: View
  readonly #stores: ReadonlyMap<StoreId, StoreDescriptor>
  readonly #targets: MoveTargets
  readonly #loadQuantity: Quantity
  /** The stores that count in the even share. */
  readonly #steady: ReadonlySet<StoreId>
  readonly #roomy: readonly StoreId[]
  readonly #roomyInNeed: readonly StoreId[]
  /** Every key has a leader, so no range is missing from the route. */
  readonly #isWhole: boolean
  readonly #ranges: readonly RangeDescriptor[]
  readonly #voters: Map<StoreId, number>
  readonly #learners: Map<StoreId, number>
  /** Cached; null after a change. */
  #share: Share | null = null

  constructor(view: View, targets: MoveTargets) {
    const { landscape, route } = view
    const zero = (stores: readonly StoreDescriptor[]) => new Map<StoreId, number>(stores.map(({ id }) => [id, 0]))
    this.domains = new FailureDomains(landscape.stores)
    const where = (holds: (store: StoreDescriptor) => boolean) => landscape.stores.filter(holds).map(({ id }) => id)
    this.#view = view
    this.#stores = new Map(landscape.stores.map((store) => [store.id, store]))
    this.#targets = targets
    this.outageWaits = new OutageWaits(view)
    this.#steady = new Set(where((store) => isSteady(store, view)))
    this.stores = [...this.#stores.keys()]
    this.#roomy = where((store) => !replacementProblem(store, view))
    this.#roomyInNeed = where((store) => !capacityProblem(store, view))
    const bytes = new Map<StoreId, number>()
    for (const store of landscape.stores) {
      const problem = rebalanceProblem(store, view)
      const evacuation = evacuationProblem(store, view)
      if (problem) this.problems.set(store.id, problem)
      if (evacuation) this.evacuating.set(store.id, evacuation)
      if (!this.#steady.has(store.id)) continue
      bytes.set(store.id, view.nodes?.get(store.host)?.bytes ?? 0)
    }
    this.#voters = zero(landscape.stores)
    this.#learners = zero(landscape.stores)
    this.#isWhole = isWhole(route)
    this.#ranges = this.#isWhole ? route.map(({ range }) => range) : newestOf(landscape, route)
    let replicas = 0
    let largestBytes = 0
    const ranges: (readonly StoreId[])[] = []
    for (const range of this.#ranges) {
      const { voters, learners } = this.#membersOf(range)
      this.#count(voters, learners, 1)
      replicas += voters.length + learners.length
      ranges.push(voters)
      const weights = this.weightsOf(range.id)
      largestBytes = Math.max(largestBytes, weights.bytes)
      if (weights.bytes > 0) for (const store of [...voters, ...learners]) add(bytes, store, weights.bytes)
    }
    const { stores } = landscape
    const bytesPerStore = [...bytes.values()].reduce((a, b) => a + b, 0) / Math.max(1, bytes.size)
    const headroom = (this.headroom = this.#headroomOf(bytesPerStore))
    this.bytes = new Distribution(BYTES, bytes, replicas, diskWeights(stores, bytes))
    const floor = this.bytes.hasUnequalShares ? LOAD_FLOOR_BESIDE_DISKS : 0
    this.#loadQuantity = { ...LOAD, floor: Math.max(LOAD.floor, floor * Math.min(1, ...stores.map(coreShareOf))) }
    this.load = this.measureLoad(COPY_POLICY.scale)
    this.pastLoad = this.measureLoad(COPY_POLICY.pastScale)
    const emptiest = leastStore([...this.#steady], (id) => [headroom.fill(id)])
    const isTight = (id: StoreId): boolean => headroom.hasSpace(id, 0) && !headroom.allows(emptiest ?? id, id, 0)
    this.copysets = Copysets.of(view, {
      ranges,
      domains: this.domains,
      canTake: (id) => !this.problems.has(id) && headroom.hasSpace(id, largestBytes) && !isTight(id),
      hasUnequalShares:
        [this.bytes, this.load, this.pastLoad].some((one) => one.hasUnequalShares) || [...this.#steady].some(isTight),
      outageWaits: this.outageWaits,
    })
  }

  /** What one replica of a range adds to a store. With a learner on every store, moving a voter shifts nothing. */
  weightsOf(range: RangeId): Weights {
    const usage = this.#usageOf(range)
    if (usage === undefined) return { load: 0, pastLoad: 0, bytes: 0 }
    return {
      load: replicaWorkOf(usage, COPY_POLICY.scale),
      pastLoad: replicaWorkOf(usage, COPY_POLICY.pastScale),
      bytes: usage.range.statistics.dataSize ?? 0,
    }
  }

  /** The load of the stores before any planned move. */
  measureLoad(measure: LoadMeasure): Distribution {
    const totals = new Map<StoreId, number>()
    for (const [id, { host }] of this.#stores)
      if (this.#steady.has(id)) totals.set(id, nodeWorkOf(this.#view.nodes?.get(host), 'replica', measure))
    let replicas = 0
    for (const range of this.#ranges) {
      const { voters, learners } = this.#membersOf(range)
      replicas += voters.length + learners.length
      const usage = this.#usageOf(range.id)
      const load = usage ? replicaWorkOf(usage, measure) : 0
      if (load > 0) for (const store of [...voters, ...learners]) add(totals, store, load)
    }
    return new Distribution(this.#loadQuantity, totals, replicas, speedWeights(this.#view.landscape))
  }

  #membersOf(range: RangeDescriptor): Members {
    return this.#targets.get(range.id) ?? futureMembers(range)
  }

  /** Free space does not show what the moves in progress will release. */
  #headroomOf(bytesPerStore: number): Headroom {
    const headroom = new Headroom(this.#view, bytesPerStore)
    for (const { id, config } of this.#targets.size > 0 ? this.#ranges : [])
      for (const store of newMembers(this.#targets.get(id) ?? config, config)) headroom.add(store, -this.#sizeOf(id))
    return headroom
  }

  #sizeOf(range: RangeId): number {
    return rangeUsage(this.#view.landscape).get(range)?.range.statistics.dataSize ?? 0
  }

  /** One of these stores that would need a copy of the range, and has no space for it. */
  lackingSpace(range: RangeId, stores: readonly StoreId[]): StoreId | undefined {
    const members = { voters: stores, learners: [] }
    const config = rangeUsage(this.#view.landscape).get(range)?.range.config
    return this.headroom.lackingSpace(config ? newMembers(config, members) : stores, this.#sizeOf(range))
  }

  #usageOf(range: RangeId): RangeUsage | undefined {
    return this.#view.rules.learnersPerRange === -1 ? undefined : rangeUsage(this.#view.landscape).get(range)
  }

  /** Records that a range will have these members. */
  change(range: RangeDescriptor, after: Members): void {
    const before = this.#membersOf(range)
    const { load, pastLoad, bytes } = this.weightsOf(range.id)
    for (const [{ voters, learners }, sign] of [
      [before, -1],
      [after, 1],
    ] as const) {
      for (const store of [...voters, ...learners]) {
        this.load.add(store, sign * load)
        this.pastLoad.add(store, sign * pastLoad)
        this.bytes.add(store, sign * bytes)
        this.headroom.add(store, sign * this.#sizeOf(range.id))
      }
    }
    this.#count(before.voters, before.learners, -1)
    this.#count(after.voters, after.learners, 1)
  }

  /** The store for a new voter. Stores that failed to take the range come last; a learner already has the data. */
  forVoter(range: RangeId, members: Members, avoided: readonly StoreId[]): StoreId | undefined {
    return this.#forVoter(range, this.#roomy, members, avoided)
  }

  /** Like `forVoter`, but falls back to a flapping store, for a range that has too few members. */
  forVoterInNeed(range: RangeId, members: Members, avoided: readonly StoreId[]): StoreId | undefined {
    return this.forVoter(range, members, avoided) ?? this.#forVoter(range, this.#roomyInNeed, members, avoided)
  }

  /** Whether a store has room to become a voter. A second voter on a machine is not worth a crowded disk. */
  hasRoom(range: RangeId, store: StoreId, { voters, learners }: Members): boolean {
    if (learners.includes(store)) return true
    const { bytes } = this.weightsOf(range)
    if (this.domains.sharesMachine(store, voters) && this.headroom.isCrowded(store, bytes)) return false
    return this.lackingSpace(range, [...voters, store]) === undefined
  }

  #forVoter(
    range: RangeId,
    stores: readonly StoreId[],
    members: Members,
    avoided: readonly StoreId[],
  ): StoreId | undefined {
    const free = stores.filter((id) => !members.voters.includes(id) && this.hasRoom(range, id, members))
    return bestStore(this, free, { ...members, range, avoided })
  }

  /** The voter to remove. The leader goes only for a clear reason. */
  voterToDrop(voters: readonly StoreId[], leader: StoreId): StoreId | undefined {
    return leastStore(voters, (id) => {
      const isLeader = id === leader ? 1 : 0
      return [
        -this.domains.overlap(id, voters),
        this.evacuating.has(id) ? 0 : 1,
        this.copysets?.isWithin(voters.filter((other) => other !== id)) ? 0 : 1,
        isLeader - this.votersOf(id),
        isLeader,
      ]
    })
  }

  forLearner(range: RangeId, taken: readonly StoreId[]): StoreId | undefined {
    const free = this.#roomy.filter(
      (id) => !taken.includes(id) && this.lackingSpace(range, [...taken, id]) === undefined,
    )
    return leastStore(free, (id) => [this.learnersOf(id), this.votersOf(id)])
  }

  learnerToDrop(learners: readonly StoreId[]): StoreId | undefined {
    return leastStore(learners, (id) => [-this.learnersOf(id), -this.votersOf(id)])
  }

  /** Whether live stores report every part of the key space. */
  isComplete(): boolean {
    if (this.#isWhole) return true
    let end: Uint8Array | null = new Uint8Array()
    for (const { boundary } of this.#ranges.toSorted((a, b) => compareStarts(a.boundary.start, b.boundary.start))) {
      if (end === null) break
      if (boundary.start !== null && compareKeys(boundary.start, end) > 0) return false
      if (compareEnds(boundary.end, end) > 0) end = boundary.end
    }
    return end === null
  }

  /** A quick check whether swaps of this kind can improve anything. */
  needs(kind: 'apart' | 'evener' | 'evenerInZone'): boolean {
    if (kind !== 'evener') return this.domains.isShared
    const share = this.#currentShare()
    return [...this.#steady].some((id) => hasMore(this.votersOf(id), share))
  }

  /** Moves a voter out of a machine or zone that has more of them than another. */
  apart({ range, voters, stay, avoided }: Giver): Swap | undefined {
    const shared = voters.filter((id) => !stay.includes(id) && this.domains.overlap(id, voters) > 0)
    const from = leastStore(shared, (id) => [-this.domains.overlap(id, voters), -this.votersOf(id)])
    if (from === undefined) return undefined
    const rest = voters.filter((id) => id !== from)
    const to = this.forVoter(range, { voters: rest, learners: [] }, avoided)
    if (to === undefined || avoided.includes(to) || this.domains.overlap(to, rest) >= this.domains.overlap(from, rest))
      return undefined
    return { from, to, why: this.domains.evidence(voters, voters.with(voters.indexOf(from), to)) }
  }

  /** The store that takes over from a full or hung one. Machines and zones outrank disk space, so they must not get worse. */
  refuge({ range, voters, avoided }: Giver, from: StoreId): StoreId | undefined {
    const stores = this.#roomy.filter((to) => this.domains.change(voters, from, to) <= 0)
    return this.#forVoter(range, stores, { voters: voters.filter((id) => id !== from), learners: [] }, avoided)
  }

  /** The emptiest store that should take the replica off a crowded disk. */
  relief(giver: Giver, from: StoreId): StoreId | undefined {
    const { bytes } = this.weightsOf(giver.range)
    const stores = this.#roomy.filter(
      (to) => this.headroom.relieves(from, to, bytes) && this.veto(giver, from, to, 'diskSpace') === null,
    )
    return leastStore(stores, (id) => [this.headroom.fill(id, bytes)])
  }

  /** The higher priority that forbids moving a voter for the sake of `purpose`; null if none does. */
  veto(giver: Giver, from: StoreId, to: StoreId, purpose: Purpose): string | null {
    if (giver.voters.includes(to)) return 'it already has a voter'
    const voters = giver.voters.map((id) => (id === from ? to : id))
    return firstVeto(this, giver, { voters, from: [from], to: [to] }, purpose)
  }

  /** Like `veto`, for a move to a usable copyset. */
  allows(giver: Giver, move: Relocation, purpose: Purpose): boolean {
    const mayLeave = move.from.every((id) => !giver.stay.includes(id) && this.#steady.has(id))
    return mayLeave && firstVeto(this, giver, move, purpose) === null
  }

  isFluctuating(range: RangeId): boolean {
    return isFluctuating(this.#usageOf(range))
  }

  /** How many voters these stores have together. */
  votersOn(stores: readonly StoreId[]): number {
    let sum = 0
    for (const id of stores) sum += this.votersOf(id)
    return sum
  }

  /** How many voters the stores below their share lack together. */
  missingVoters(): number {
    const { fewest } = this.#currentShare()
    return [...this.#steady].reduce((sum, id) => sum + Math.max(0, fewest - this.votersOf(id)), 0)
  }

  /** 1 if a store has more voters than its share, -1 if fewer, otherwise 0. */
  countSide(store: StoreId): number {
    const count = this.votersOf(store)
    const share = this.#currentShare()
    return hasMore(count, share) ? 1 : hasLess(count, share) ? -1 : 0
  }

  /** Moves a voter from a store above its share to one below it, so that no move is wasted. */
  evener(giver: Giver): Swap | undefined {
    const { voters, stay, avoided } = giver
    const share = this.#currentShare()
    const full = voters.filter((id) => !stay.includes(id) && hasMore(this.votersOf(id), share) && this.#steady.has(id))
    if (full.length === 0) return undefined
    const empty = this.#freeFor(voters, avoided).filter((id) => hasLess(this.votersOf(id), share))
    return this.#swap(giver, full, empty, () => true)
  }

  /** Evens out counts within a machine or zone, for those of different sizes. */
  evenerInZone(giver: Giver): Swap | undefined {
    const { voters, stay, avoided } = giver
    const hasEmptier = (id: StoreId) =>
      this.#roomy.some((other) => this.domains.areNear(id, other) && this.votersOf(id) - this.votersOf(other) > 1)
    const from = voters.filter((id) => !stay.includes(id) && this.#steady.has(id) && hasEmptier(id))
    if (from.length === 0) return undefined
    const free = this.#freeFor(voters, avoided)
    return this.#swap(
      giver,
      from,
      free,
      (a, b) => this.domains.areNear(a, b) && this.votersOf(a) - this.votersOf(b) > 1,
    )
  }

  betterLearner({ id, config: { voters, learners } }: RangeDescriptor): Swap | undefined {
    const from = this.learnerToDrop(learners)
    const to = this.forLearner(id, [...voters, ...learners])
    if (from === undefined || to === undefined) return undefined
    const a = this.learnersOf(from)
    const b = this.learnersOf(to)
    const weights = this.weightsOf(id)
    if (a - b <= 1 || !weighings.every((by) => this[by].allows(from, to, weights[by]))) return undefined
    return {
      from,
      to,
      why: {
        rule: 'learnerCount',
        measured: a,
        limit: b + 1,
        reason: `${this.nameOf(from)} has ${a} learners and ${this.nameOf(to)} has ${b}`,
      },
    }
  }

  #freeFor(voters: readonly StoreId[], avoided: readonly StoreId[]): StoreId[] {
    return this.#roomy.filter((id) => !voters.includes(id) && !avoided.includes(id))
  }

  /** Picks the pair that is best for zones, then has the largest difference in voters. */
  #swap(
    giver: Giver,
    from: readonly StoreId[],
    to: readonly StoreId[],
    allows: (from: StoreId, to: StoreId) => boolean,
  ): Swap | undefined {
    const pairs = from.flatMap((a) =>
      to
        .filter(
          (b) =>
            allows(a, b) &&
            this.copysets?.allowsSwap(giver.voters, b) !== false &&
            this.veto(giver, a, b, 'count') === null,
        )
        .map((b) => ({ a, b, zones: this.domains.change(giver.voters, a, b) })),
    )
    const best = leastOf(
      pairs,
      ({ a, b, zones }) => [zones, this.votersOf(b) - this.votersOf(a)],
      (x, y) => compareText(x.a, y.a) || compareText(x.b, y.b),
    )
    if (best === undefined) return undefined
    const { a, b } = best
    return { from: a, to: b, why: this.countEvidence(a, b) }
  }

  countEvidence(from: StoreId, to: StoreId): Evidence {
    const measured = this.votersOf(from)
    const fewer = this.votersOf(to)
    return {
      rule: 'voterCount',
      measured,
      limit: fewer + 1,
      reason: `${this.nameOf(from)} has ${countText(measured, 'voter')} and ${this.nameOf(to)} has ${fewer}`,
    }
  }

  nameOf(store: StoreId): string {
    return this.#stores.get(store)?.node ?? `store ${store}`
  }

  #count(voters: readonly StoreId[], learners: readonly StoreId[], change: number): void {
    this.#share = null
    for (const id of voters) add(this.#voters, id, change)
    for (const id of learners) add(this.#learners, id, change)
  }

  votersOf(store: StoreId): number {
    return this.#voters.get(store) ?? 0
  }

  learnersOf(store: StoreId): number {
    return this.#learners.get(store) ?? 0
  }

  /** The voters that other services have on the store's node. */
  otherVotersOf(store: StoreId): number {
    return this.#view.nodes?.get((this.#stores.get(store) as StoreDescriptor).host)?.voters ?? 0
  }

  #currentShare(): Share {
    return (this.#share ??= shareOf([...this.#steady].map((id) => this.votersOf(id))))
  }
}

/**
 * Every range as its leader describes it. During an election the newest replica's descriptor is used instead, or the
 * range's stores would look emptier than they are.
 */
function newestOf(landscape: Landscape, route: EffectiveRoute): RangeDescriptor[] {
  const newest = new Map<RangeId, RangeDescriptor>(route.map(({ range }) => [range.id, range]))
  const routed = new Set(newest.keys())
  for (const { ranges } of landscape.stores) {
    for (const range of ranges) {
      if (routed.has(range.id) || range.state === 'Removed' || range.state === 'ToBePurged') continue
      const known = newest.get(range.id)
      if (known === undefined || isNewerVersion(range.ver, known.ver)) newest.set(range.id, range)
    }
  }
  return [...newest.values()]
}

/** An even distribution: each store has `fewest` voters, and `withMore` stores have one more. */
interface Share {
  readonly fewest: number
  readonly withMore: number
  /** How many have more than `fewest` now. */
  readonly haveMore: number
}

function shareOf(counts: readonly number[]): Share {
  const total = counts.reduce((sum, count) => sum + count, 0)
  const fewest = Math.floor(total / counts.length)
  return { fewest, withMore: total % counts.length, haveMore: counts.filter((count) => count > fewest).length }
}

const hasMore = (count: number, { fewest, withMore, haveMore }: Share): boolean =>
  count > fewest + 1 || (count === fewest + 1 && haveMore > withMore)

const hasLess = (count: number, { fewest, withMore, haveMore }: Share): boolean =>
  count < fewest || (count === fewest && haveMore < withMore)

/** Absent stores are not counted. */
function add(counts: Map<StoreId, number>, store: StoreId, change: number): void {
  const count = counts.get(store)
  if (count !== undefined) counts.set(store, count + change)
}
