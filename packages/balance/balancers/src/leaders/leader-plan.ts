/** The leader transfers of one evaluation. Each is chosen as if the earlier ones were done. */
import { formatDuration, type RangeId, type StoreId, type Term } from '@base-kv/base'
import { type RouteEntry, storeOf } from '@base-kv/landscape'
import {
  countText,
  type Evidence,
  leaderWorkOf,
  type LoadMeasure,
  type Move,
  nodeWorkOf,
  rangeUsage,
  type View,
} from '@base-kv/runtime/internal'
import { CoolDowns } from '../cool-downs.ts'
import { Distribution } from '../placement/distribution.ts'
import { impairmentOf, leaderProblems, type Problem, rankOf, SILENT_MAX_MS } from '../eligible.ts'
import { Findings } from '../findings.ts'
import { isFluctuating, isNearlyEven } from '../load/fluctuation.ts'
import { heldBack, justified, LoadGate, TRANSFER_POLICY } from '../load/load-gate.ts'
import { type PlacementState } from '../placement/placement-state.ts'
import { PreferredZones, preferredZonesRule } from '../placement/preferred-zones.ts'
import { speedWeights } from '../placement/store-weights.ts'

/** After a leader change, only health moves the leader again within this time. */
const COOL_DOWN_MS = 15_000
/** A store keeps its leaders this close to the end of its warm-up: other nodes may already be sending it some. */
const EXPIRY_MARGIN_MS = 5_000
const LOAD = { rule: 'leaderLoad', noun: 'the load on leaders', tolerance: 0.2, floor: 150, inner: 0.3 }
/** Transfers that together close less than this share of a gap, as beside a hot key, are not worth their pauses. */
export const GAP_SHARE_MIN = 0.2
/** A transfer that shifts more than this share of a gap only swaps the roles of two stores. */
const SWAP_SHARE = 0.8
/** A range is dormant if its earlier load exceeds this multiple of its present load by this much. */
const DORMANT_FACTOR = 1.5
const DORMANT_FLOOR = 20
/** These bound the work of one evaluation. */
const LOAD_MOVES_MAX = 64
const EXCHANGE_CANDIDATES_MAX = 32

export interface Candidate extends RouteEntry {
  readonly load: number
  readonly latestLoad: number
  readonly pastLoad: number
  /** Whether the range was much busier earlier. It may be again, so its load says little about a transfer's effect. */
  readonly isDormant: boolean
  /** The result of `targets`; computed on demand. */
  targets?: readonly StoreId[]
}

interface Transfer {
  readonly candidate: Candidate
  readonly target: StoreId
}

export class LeaderPlan {
  readonly view: View
  readonly findings: Findings
  readonly coolDowns: CoolDowns
  readonly problems: ReadonlyMap<StoreId, Problem>
  readonly zones: PreferredZones
  readonly moves: Move[] = []
  /**
   * The leaders of each store that shares in them, including planned moves; and those of its node's other services. A store
   * shares in them if it may lead, and some range is best led from its tier of the preferred zones.
   */
  readonly counts = new Map<StoreId, number>()
  readonly #otherCounts = new Map<StoreId, number>()
  readonly load: Distribution
  /** The load over a longer time, which moves for count must not unbalance either. */
  readonly #pastLoad: Distribution
  /** Means lag when load rises. A transfer for load must not overshoot at the latest rates either. */
  readonly #latestLoad: Distribution
  readonly gate: LoadGate
  /** The ranges whose transfer for load or to a preferred zone is not due yet. */
  readonly heldBack = new Set<Candidate>()
  readonly candidates: Candidate[] = []
  /** By leader, the ranges that may still move for load or count. */
  readonly #movable = new Map<StoreId, Set<Candidate>>()
  /** By leader, the number of ranges whose replicas are moving off its store. */
  readonly #leaving = new Map<StoreId, number>()

  constructor(state: PlacementState, view: View) {
    this.view = view
    this.findings = new Findings(view)
    const usage = rangeUsage(view.landscape)
    this.coolDowns = new CoolDowns(state.coolDowns, view, {
      firstSeen: 'isOver',
      markOf: ({ store }) => store.id,
      endsOnOperatorChange: true,
      longestMs: COOL_DOWN_MS,
    })
    this.problems = leaderProblems(view)
    this.zones = new PreferredZones(view)
    const hasZones = this.zones.names.length > 0
    const tiers = new Set(hasZones ? view.route.map((entry) => this.#bestTier(entry)) : [0])
    for (const { id, host } of view.landscape.stores) {
      this.findings.wakeIn(this.problems.get(id)?.waitMs)
      if (this.problems.has(id) || !tiers.has(this.zones.tierOf(id))) continue
      this.counts.set(id, 0)
      this.#otherCounts.set(id, view.nodes?.get(host)?.leaders ?? 0)
      this.#movable.set(id, new Set())
    }
    const { reshaped } = this.coolDowns
    const loadOf = (id: RangeId, measure: LoadMeasure): number => {
      const one = usage.get(id)
      return one ? leaderWorkOf(one, measure) : 0
    }
    const leaders = leadersOf(view)
    for (const { leader } of leaders.values())
      if (this.counts.has(leader)) this.counts.set(leader, this.count(leader) + 1)
    const measure = (by: LoadMeasure): Distribution => {
      const loads = new Map<StoreId, number>()
      for (const { id, host } of view.landscape.stores)
        if (this.counts.has(id)) loads.set(id, nodeWorkOf(view.nodes?.get(host), 'leader', by))
      for (const [id, { leader }] of leaders)
        if (loads.has(leader)) loads.set(leader, (loads.get(leader) ?? 0) + loadOf(id, by))
      return new Distribution(LOAD, loads, leaders.size, speedWeights(view.landscape))
    }
    const { scale, pastScale } = TRANSFER_POLICY
    this.load = measure(scale)
    this.#pastLoad = measure(pastScale)
    this.#latestLoad = measure('latest')
    this.gate = new LoadGate(state.load, view, TRANSFER_POLICY, {
      planned: this.load,
      measure,
      isReshaped: (store) => [...reshaped].some((id) => usage.get(id)?.range.config.voters.includes(store)),
    })
    for (const { boundary, store, range } of view.route) {
      if (range.target && !range.target.voters.includes(store.id))
        this.#leaving.set(store.id, (this.#leaving.get(store.id) ?? 0) + 1)
      const changing = this.findings.changing(range)
      if (changing) this.findings.add(range.id, changing)
      else if (leaders.get(range.id)?.leader !== store.id) {
        this.findings.add(range.id, { status: 'waiting', rule: 'leader', reason: 'the leader is changing' })
      } else if (!view.backingOff.has(range.id)) {
        const load = loadOf(range.id, scale)
        const pastLoad = loadOf(range.id, pastScale)
        const latestLoad = loadOf(range.id, 'latest')
        const isDormant =
          Math.max(load, loadOf(range.id, scale + 1), pastLoad) > DORMANT_FACTOR * latestLoad + DORMANT_FLOOR
        this.candidates.push({ boundary, store, range, load, latestLoad, pastLoad, isDormant })
      }
    }
  }

  /** Plans the transfers of this evaluation. */
  choose(): void {
    for (const candidate of this.candidates) this.#placeByHealthPinAndZone(candidate)
    // Load outranks count by vetoing its moves. Evening out counts first usually evens out the load too.
    this.#evenCounts()
    if (this.moves.length === 0) this.#evenLoad()
    if (this.moves.length === 0) this.#evenNodes()
    if (this.moves.length === 0) this.#useEmptierStore()
    this.findings.wakeIn(this.coolDowns.waitMs(COOL_DOWN_MS))
  }

  #placeByHealthPinAndZone(candidate: Candidate): void {
    const { store, range } = candidate
    const problem = this.problems.get(store.id)
    const coolDown = problem ? null : this.coolDown(candidate)
    const pin = this.view.pins?.leaders.get(range.id)
    if (pin && range.config.voters.includes(pin.store) && this.#mayLead(pin.store)) {
      const evidence = { rule: 'pin', reason: `the leader is pinned to ${this.findings.name(pin.store)}` }
      this.findings.wakeIn(pin.leftMs)
      if (pin.store === store.id) return this.findings.add(range.id, { ...evidence, status: 'ok', waitMs: pin.leftMs })
      const obstacle = coolDown ?? this.targetProblem(candidate, pin.store)
      if (obstacle === null) return this.#transfer({ candidate, target: pin.store }, evidence)
      if (!problem)
        return this.findings.add(range.id, {
          ...obstacle,
          status: 'waiting',
          reason: `${evidence.reason}, but ${obstacle.reason}`,
        })
    }
    if (problem?.waitMs !== undefined && problem.waitMs < EXPIRY_MARGIN_MS) {
      this.findings.add(range.id, { ...problem, status: 'waiting' })
    } else if (problem) {
      const target = this.#emptiest(this.targets(candidate), candidate.load)
      if (target !== undefined) this.#transfer({ candidate, target }, problem)
      else
        this.findings.add(range.id, {
          ...problem,
          status: 'blocked',
          reason: `${problem.reason}, but ${this.noTarget(candidate)}`,
        })
    } else if (this.#bestTier(candidate) < this.zones.tierOf(store.id)) this.#moveToZone(candidate, coolDown)
    else if (coolDown === null && !this.keepsLast(store.id)) this.#movable.get(store.id)?.add(candidate)
  }

  /**
   * Whether all but one of a store's ranges are leaving it. A transfer of the last one would be undone after the moves,
   * and would meanwhile burden a follower that is sending a copy.
   */
  keepsLast(store: StoreId): boolean {
    return this.#leaving.get(store) === this.count(store) - 1
  }

  #moveToZone(candidate: Candidate, coolDown: Problem | null): void {
    const target = this.#emptiest(this.targets(candidate), candidate.load) as StoreId
    const zone = this.zones.names[this.zones.tierOf(target)]
    const reason = `${this.findings.name(target)} is in zone ${zone}, which is preferred to the zone of ${candidate.store.node}`
    if (coolDown === null) return this.#transfer({ candidate, target }, { rule: preferredZonesRule.key, reason })
    this.heldBack.add(candidate)
    this.findings.add(candidate.range.id, heldBack({ reason }, coolDown))
  }

  /** Direct transfers first; then chains, for stores that share no range. */
  #evenCounts(): void {
    const counts = [...this.counts.values()]
    if (Math.max(...counts) - Math.min(...counts) <= 1) return
    const mean = this.#meanCount()
    for (let before = -1; before < this.moves.length;) {
      before = this.moves.length
      for (const candidate of this.candidates) {
        const from = this.count(candidate.store.id)
        if (from <= Math.floor(mean) || !this.#movable.get(candidate.store.id)?.has(candidate)) continue
        const target = this.#emptiest(this.countTargets(candidate), 0)
        if (target === undefined) continue
        const to = this.count(target)
        if (from - to > 1 && (from > Math.ceil(mean) || to < Math.floor(mean)))
          this.#transferForCount({ candidate, target })
      }
    }
    for (let chain = this.#shortestChain(); chain.length > 0; chain = this.#shortestChain()) {
      for (const transfer of chain) this.#transferForCount(transfer)
    }
  }

  /** From the store with the most leaders to one with at least two fewer; empty if there is none. */
  #shortestChain(): Transfer[] {
    const fewest = Math.min(...this.counts.values())
    for (const [from, count] of [...this.counts].sort(([a, x], [b, y]) => y - x || (a < b ? -1 : 1))) {
      if (count - fewest <= 1) break
      const reachedBy = new Map<StoreId, Transfer | null>([[from, null]])
      for (const store of reachedBy.keys()) {
        if (count - this.count(store) > 1) {
          const chain: Transfer[] = []
          for (let link = reachedBy.get(store); link; link = reachedBy.get(link.candidate.store.id)) chain.unshift(link)
          return chain
        }
        for (const candidate of this.#movable.get(store) ?? []) {
          for (const target of this.countTargets(candidate))
            if (!reachedBy.has(target)) reachedBy.set(target, { candidate, target })
        }
      }
    }
    return []
  }

  #evenLoad(): void {
    for (let before = -1; before < this.moves.length && this.moves.length < LOAD_MOVES_MAX;) {
      before = this.moves.length
      for (const [from, to] of this.load.imbalances()) if (this.#shiftLoad(from, to)) break
    }
  }

  /**
   * Plans the best single transfer or, if none helps, the best exchange of two leaders.
   * @returns whether it did
   */
  #shiftLoad(from: StoreId, to: StoreId): boolean {
    const between = (a: StoreId, b: StoreId) =>
      [...(this.#movable.get(a) ?? [])].filter(
        (one) => this.load.matters(one.load) && !one.isDormant && this.targets(one).includes(b),
      )
    const outgoing = between(from, to)
    const best = (returning: readonly (Candidate | null)[]) => {
      let found: { out: Candidate; back: Candidate | null; gain: number } | undefined
      for (const back of returning) {
        for (const out of outgoing) {
          // Two loads that differ by less than a fifth may differ only by noise.
          if (back && back.load > 0.8 * out.load) continue
          if (this.overshoots(from, to, out.latestLoad - (back?.latestLoad ?? 0))) continue
          const gain = this.load.gain(from, to, out.load - (back?.load ?? 0))
          if (gain > (found?.gain ?? 0)) found = { out, back, gain }
        }
      }
      return found
    }
    const found = outgoing.length > 0 && (best([null]) ?? best(between(to, from).slice(0, EXCHANGE_CANDIDATES_MAX)))
    if (!found || (!found.back && !this.isWorthwhile(from, to))) return false
    const outlier = this.load.side(from) > 0 ? from : to
    const excess = this.load.evidence(outlier, this.findings.name(outlier))
    const move = { load: this.roomFor(found.out) - (found.back ? this.roomFor(found.back) : 0) }
    const obstacle = this.gate.obstacle(from, to, move)
    if (obstacle) {
      this.heldBack.add(found.out)
      this.findings.add(found.out.range.id, heldBack(excess, obstacle))
      return false
    }
    const evidence = justified(excess, this.gate.sides(from, to, move))
    this.gate.corrects([from], [to])
    this.load.beginCorrection()
    this.#transfer({ candidate: found.out, target: to }, evidence)
    if (found.back)
      this.#transfer(
        { candidate: found.back, target: from },
        { ...evidence, reason: `in exchange for the busier range ${found.out.range.id}` },
      )
    return true
  }

  overshoots(from: StoreId, to: StoreId, latestLoad: number): boolean {
    return !this.#latestLoad.narrows(from, to, latestLoad / SWAP_SHARE)
  }

  isWorthwhile(from: StoreId, to: StoreId): boolean {
    let movable = 0
    for (const one of this.candidates) {
      const helps = one.store.id === from && !one.isDormant && this.load.gain(from, to, one.load) > 0
      if (helps && this.targets(one).includes(to)) movable += one.load
    }
    return movable >= GAP_SHARE_MIN * (this.load.of(from) - this.load.of(to))
  }

  /** When leaders do not divide evenly, the extra ones go to the nodes that lead least in other services. */
  #evenNodes(): void {
    const total = (store: StoreId) => this.count(store) + (this.#otherCounts.get(store) ?? 0)
    for (const [from, candidates] of this.#movable) {
      if (!this.#otherCounts.get(from)) continue
      for (const candidate of candidates) {
        const target = this.#emptiest(this.countTargets(candidate), 0)
        if (target === undefined || this.count(from) <= this.count(target) || total(from) - total(target) <= 1) continue
        const reason = `across services, ${this.findings.name(from)} leads ${total(from)} ranges and ${this.findings.name(target)} leads ${total(target)}`
        return this.#transfer(
          { candidate, target },
          { rule: 'nodeLeaders', measured: total(from), limit: total(target) + 1, reason },
        )
      }
    }
  }

  /**
   * A store also pays for the ranges that it follows. So where there are fewer ranges than stores, a busy range is led by the voter
   * with the fewest replicas, as the estimate for its split assumed.
   */
  #useEmptierStore(): void {
    const { slack } = this.load
    const replicasOn = (id: StoreId): number =>
      this.view.route.filter(({ range }) => (range.target ?? range.config).voters.includes(id)).length
    for (const [from, candidates] of this.#movable) {
      for (const candidate of candidates) {
        // Moves for load or count could take a lighter range back.
        if (candidate.isDormant || candidate.load <= slack / (1 - SWAP_SHARE)) continue
        const target = this.targets(candidate).find(
          (id) =>
            this.count(id) === 0 &&
            this.load.narrows(from, id, candidate.load - slack) &&
            replicasOn(id) < replicasOn(from),
        )
        if (target === undefined) continue
        const measured = replicasOn(from)
        const limit = replicasOn(target)
        const reason = `${this.findings.name(from)} has ${measured} voters, while ${this.findings.name(target)} has ${limit} and leads no range`
        return this.#transfer({ candidate, target }, { rule: 'voterCount', measured, limit, reason })
      }
    }
  }

  coolDown({ range }: Candidate): Problem | null {
    const waitMs = this.coolDowns.leftMs(range.id, COOL_DOWN_MS)
    return waitMs === 0
      ? null
      : {
          rule: 'coolDownMs',
          measured: COOL_DOWN_MS - waitMs,
          limit: COOL_DOWN_MS,
          waitMs,
          reason: `the leader changed recently, and stays for at least ${formatDuration(COOL_DOWN_MS)}`,
        }
  }

  targetProblem(candidate: RouteEntry, voter: StoreId): Problem | null {
    const name = this.findings.name(voter)
    if (!this.#mayLead(voter)) return this.problems.get(voter) ?? { reason: `${name} is down` }
    const progress = candidate.range.progress.find((one) => one.store === voter)
    if (progress?.state !== 'replicate' || progress.silentMs > SILENT_MAX_MS)
      return { reason: `${name} is not keeping up with the leader` }
    const store = storeOf(this.view.landscape, voter)
    const impairment = store && impairmentOf(candidate.range, store)
    if (!impairment) return null
    const isFitter = rankOf(store, impairment, this.view) < rankOf(candidate.store, null, this.view)
    return isFitter ? null : { reason: `${name} ${impairment.symptom}` }
  }

  noTarget(candidate: Candidate): string {
    const others = this.otherVoters(candidate)
    return (
      others
        .map(
          (id) => this.targetProblem(candidate, id)?.reason ?? `${this.findings.name(id)} is in a less preferred zone`,
        )
        .join(' and ') || 'the range has no other voter'
    )
  }

  #mayLead(store: StoreId): boolean {
    return !this.problems.has(store) && storeOf(this.view.landscape, store) !== undefined
  }

  otherVoters({ store, range }: RouteEntry): StoreId[] {
    return range.config.voters.filter((id) => id !== store.id)
  }

  /** The first tier of the preferred zones in which the range has a voter that can lead. */
  #bestTier(entry: RouteEntry): number {
    const canLead = (id: StoreId): boolean =>
      id === entry.store.id ? this.#mayLead(id) : this.targetProblem(entry, id) === null
    return this.zones.names.length > 0 ? this.zones.bestTier(entry.range.config.voters.filter(canLead)) : 0
  }

  /** The other voters in the range's best tier that could lead now, in ID order. */
  targets(candidate: Candidate): readonly StoreId[] {
    if (candidate.targets) return candidate.targets
    const tier = this.#bestTier(candidate)
    return (candidate.targets = this.otherVoters(candidate)
      .filter((id) => this.zones.tierOf(id) === tier && this.targetProblem(candidate, id) === null)
      .sort())
  }

  countTargets(candidate: Candidate): StoreId[] {
    const { store, load, latestLoad, pastLoad } = candidate
    return this.targets(candidate).filter(
      (id) =>
        this.load.allows(store.id, id, load / SWAP_SHARE) &&
        this.#latestLoad.allows(store.id, id, latestLoad) &&
        this.#pastLoad.allows(store.id, id, pastLoad) &&
        this.#keepsPastLoad(candidate, id) &&
        !this.staysForNow(candidate, id) &&
        this.#hasLastingRoom(candidate, id),
    )
  }

  staysForNow({ store, range }: Candidate, to: StoreId): boolean {
    const usage = rangeUsage(this.view.landscape).get(range.id)
    return isNearlyEven(this.count(store.id), this.count(to)) && isFluctuating(usage)
  }

  /** The gap that must have lasted. The mean understates a rising load, unless it is one of many bursts on the same store. */
  roomFor({ store, load, latestLoad, pastLoad }: Candidate): number {
    return this.#pastLoad.side(store.id) > 0 ? Math.min(load, pastLoad) : Math.max(load, latestLoad)
  }

  /** A busy range fits on another store only because of a gap, so the gap must be real. */
  #hasLastingRoom(candidate: Candidate, to: StoreId): boolean {
    const load = this.roomFor(candidate)
    const waitMs = load > 2 * this.load.slack ? this.gate.gapWaitMs(candidate.store.id, to, load) : 0
    this.findings.wakeIn(waitMs)
    return waitMs === 0
  }

  /** For count, a dormant range moves only towards a store that had less load. */
  #keepsPastLoad({ store, pastLoad, isDormant }: Candidate, to: StoreId): boolean {
    return !isDormant || this.#pastLoad.narrows(store.id, to, 2 * pastLoad)
  }

  /** The store with the fewest leaders. For a range with load, stores with little load come first. */
  #emptiest(stores: readonly StoreId[], load: number): StoreId | undefined {
    const side = (id: StoreId) => (this.load.matters(load) ? this.load.side(id) : 0)
    const other = (id: StoreId) => this.#otherCounts.get(id) ?? 0
    return stores.toSorted((a, b) => side(a) - side(b) || this.count(a) - this.count(b) || other(a) - other(b))[0]
  }

  count(store: StoreId): number {
    return this.counts.get(store) ?? 0
  }

  #meanCount(): number {
    return [...this.counts.values()].reduce((a, b) => a + b, 0) / this.counts.size
  }

  #transferForCount(transfer: Transfer): void {
    const {
      candidate: { store },
      target,
    } = transfer
    const measured = this.count(store.id)
    const fewer = this.count(target)
    const reason = `${store.node} leads ${countText(measured, 'range')} and ${this.findings.name(target)} leads ${fewer}`
    this.#transfer(transfer, { rule: 'leaderCount', measured, limit: fewer + 1, reason })
  }

  #transfer({ candidate, target }: Transfer, evidence: Evidence): void {
    const { store, range, load, latestLoad, pastLoad } = candidate
    this.moves.push({
      command: { kind: 'transferLeader', store: store.id, range: range.id, ver: range.ver, target },
      ...evidence,
    })
    this.#movable.get(store.id)?.delete(candidate)
    if (this.counts.has(store.id)) this.counts.set(store.id, this.count(store.id) - 1)
    if (this.counts.has(target)) this.counts.set(target, this.count(target) + 1)
    this.load.move(store.id, target, load)
    this.#latestLoad.move(store.id, target, latestLoad)
    this.#pastLoad.move(store.id, target, pastLoad)
  }
}

/**
 * The leader of each range in the highest term that any replica reports. A former leader knows its successor before the
 * successor's own report arrives; without this, the target of a transfer would look empty and be given too much.
 */
function leadersOf({ landscape, route }: View) {
  const leaders = new Map<RangeId, { readonly leader: StoreId; readonly term: Term }>()
  for (const { store, range } of route) leaders.set(range.id, { leader: store.id, term: range.term })
  for (const { ranges } of landscape.stores) {
    for (const { id, leader, term, state } of ranges) {
      if (leader === null || state === 'Removed' || state === 'ToBePurged') continue
      const known = leaders.get(id)
      if (known === undefined || term > known.term) leaders.set(id, { leader, term })
    }
  }
  return leaders
}
