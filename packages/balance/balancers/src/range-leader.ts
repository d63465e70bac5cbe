/**
 * Places leaders by health, pins, load and count, in that order of priority.
 *
 * A range accepts no writes during a transfer, so the target must be a responsive voter with nearly the whole log.
 */
import type { RangeId, StoreId, Term } from '@base-kv/base'
import type { RouteEntry } from '@base-kv/landscape'
import {
  type Balancer,
  type Evidence,
  type Finding,
  type Move,
  type Outcome,
  rangeUsage,
  type View,
} from '@base-kv/runtime'
import { CoolDowns, type CoolDownState } from './cool-downs.ts'
import { Distribution } from './distribution.ts'
import { leaderProblems, type Problem, SILENT_MAX_MS } from './eligible.ts'
import { Findings } from './findings.ts'

/** How many entries a target may lag: fewer than arrive in one heartbeat under load. */
const LAG_MAX = 1_000
/** After a leader change, only health moves the leader again within this time. */
const COOL_DOWN_MS = 15_000
/** Time from a split until the load of both halves is in the landscape. */
const MEASURING_MS = 10_000
/** A store keeps its leaders this close to the end of its warm-up: other nodes may already be sending it some. */
const EXPIRY_MARGIN_MS = 5_000
const LOAD = { rule: 'leaderLoad', noun: 'leader load', tolerance: 0.2, floor: 150, inner: 0.3 }
/** These bound the work of one evaluation. */
const LOAD_MOVES_MAX = 64
const EXCHANGE_CANDIDATES_MAX = 32

export const rangeLeader: Balancer<CoolDownState> = {
  initial: CoolDowns.none,
  balance: (state, view) => new LeaderPlan(state, view).outcome(),
}

interface Candidate extends RouteEntry {
  readonly load: number
  /** The voters that could lead now, in ID order; computed on demand. */
  targets?: readonly StoreId[]
}

interface Transfer {
  readonly candidate: Candidate
  readonly target: StoreId
}

class LeaderPlan {
  readonly #view: View
  readonly #findings: Findings
  readonly #coolDowns: CoolDowns
  readonly #problems: ReadonlyMap<StoreId, Problem>
  readonly #moves: Move[] = []
  /** The leaders of each store that may lead, including planned moves; and those of its node's other services. */
  readonly #counts = new Map<StoreId, number>()
  readonly #otherCounts = new Map<StoreId, number>()
  readonly #load: Distribution
  readonly #candidates: Candidate[] = []
  /** By leader, the ranges that may still move for load or count. */
  readonly #movable = new Map<StoreId, Set<Candidate>>()

  constructor(state: CoolDownState, view: View) {
    this.#view = view
    this.#findings = new Findings(view)
    this.#coolDowns = new CoolDowns(state, view, {
      firstSeen: 'isOver',
      markOf: ({ store }) => store.id,
      endsOnOperatorChange: true,
      longestMs: COOL_DOWN_MS,
    })
    this.#problems = leaderProblems(view)
    const loads = new Map<StoreId, number>()
    for (const { id, host } of view.landscape.stores) {
      this.#findings.wakeIn(this.#problems.get(id)?.waitMs)
      if (this.#problems.has(id)) continue
      this.#counts.set(id, 0)
      this.#otherCounts.set(id, view.nodes?.get(host)?.leaders ?? 0)
      this.#movable.set(id, new Set())
      loads.set(id, view.nodes?.get(host)?.leaderLoad ?? 0)
    }
    const usage = rangeUsage(view.landscape)
    const loadOf = (id: RangeId): number => {
      const one = usage.get(id)
      return one ? one.reads + one.writes : 0
    }
    const leaders = leadersOf(view)
    for (const [id, { leader }] of leaders) {
      if (!this.#counts.has(leader)) continue
      this.#counts.set(leader, this.#count(leader) + 1)
      loads.set(leader, (loads.get(leader) ?? 0) + loadOf(id))
    }
    this.#load = new Distribution(LOAD, loads, leaders.size)
    for (const { boundary, store, range } of view.route) {
      const changing = this.#findings.changing(range)
      if (changing) this.#findings.add(range.id, changing)
      else if (leaders.get(range.id)?.leader !== store.id) {
        this.#findings.add(range.id, { status: 'waiting', rule: 'leader', reason: 'the leader is changing' })
      } else if (!view.backingOff.has(range.id))
        this.#candidates.push({ boundary, store, range, load: loadOf(range.id) })
    }
  }

  outcome(): Outcome<CoolDownState> {
    for (const candidate of this.#candidates) this.#placeByHealthAndPin(candidate)
    // Load outranks count by vetoing its moves. Evening out counts first usually evens out the load too.
    this.#evenCounts()
    if (this.#moves.length === 0) this.#evenLoad()
    if (this.#moves.length === 0) this.#evenNodes()
    if (this.#moves.length === 0 || this.#view.explain) this.#explainRest()
    this.#findings.wakeIn(this.#coolDowns.waitMs(COOL_DOWN_MS))
    const summary = [
      `leaders per store: ${[...this.#counts.values()].join(', ') || 'none'}`,
      ...[...this.#problems.values()].map(({ reason }) => reason),
    ].join('; ')
    return {
      ...this.#findings.outcome(this.#coolDowns.state, this.#moves, summary),
      timestamps: this.#coolDowns.timestamps,
    }
  }

  #placeByHealthAndPin(candidate: Candidate): void {
    const { store, range } = candidate
    const problem = this.#problems.get(store.id)
    const coolDown = problem ? null : this.#coolDown(candidate)
    const pin = this.#view.pins?.leaders.get(range.id)
    if (pin && range.config.voters.includes(pin.store) && this.#counts.has(pin.store)) {
      const evidence = { rule: 'pin', reason: `the leader is pinned to ${this.#findings.name(pin.store)}` }
      this.#findings.wakeIn(pin.leftMs)
      if (pin.store === store.id) return this.#findings.add(range.id, { ...evidence, status: 'ok', waitMs: pin.leftMs })
      const obstacle = coolDown ?? this.#targetProblem(candidate, pin.store)
      if (obstacle === null) return this.#transfer({ candidate, target: pin.store }, evidence)
      if (!problem)
        return this.#findings.add(range.id, {
          ...obstacle,
          status: 'waiting',
          reason: `${evidence.reason}, but ${obstacle.reason}`,
        })
    }
    if (problem?.waitMs !== undefined && problem.waitMs < EXPIRY_MARGIN_MS) {
      this.#findings.add(range.id, { ...problem, status: 'waiting' })
    } else if (problem) {
      const target = this.#emptiest(this.#targets(candidate), candidate.load)
      if (target !== undefined) this.#transfer({ candidate, target }, problem)
      else
        this.#findings.add(range.id, {
          ...problem,
          status: 'blocked',
          reason: `${problem.reason}, but ${this.#noTarget(candidate)}`,
        })
    } else if (coolDown === null) this.#movable.get(store.id)?.add(candidate)
  }

  /** Direct transfers first; then chains, for stores that share no range. */
  #evenCounts(): void {
    const counts = [...this.#counts.values()]
    if (Math.max(...counts) - Math.min(...counts) <= 1) return
    const mean = this.#meanCount()
    for (let before = -1; before < this.#moves.length;) {
      before = this.#moves.length
      for (const candidate of this.#candidates) {
        const from = this.#count(candidate.store.id)
        if (from <= Math.floor(mean) || !this.#movable.get(candidate.store.id)?.has(candidate)) continue
        const target = this.#emptiest(this.#countTargets(candidate), 0)
        if (target === undefined) continue
        const to = this.#count(target)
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
    const fewest = Math.min(...this.#counts.values())
    for (const [from, count] of [...this.#counts].sort(([a, x], [b, y]) => y - x || (a < b ? -1 : 1))) {
      if (count - fewest <= 1) break
      const reachedBy = new Map<StoreId, Transfer | null>([[from, null]])
      for (const store of reachedBy.keys()) {
        if (count - this.#count(store) > 1) {
          const chain: Transfer[] = []
          for (let link = reachedBy.get(store); link; link = reachedBy.get(link.candidate.store.id)) chain.unshift(link)
          return chain
        }
        for (const candidate of this.#movable.get(store) ?? []) {
          for (const target of this.#countTargets(candidate))
            if (!reachedBy.has(target)) reachedBy.set(target, { candidate, target })
        }
      }
    }
    return []
  }

  #evenLoad(): void {
    for (let before = -1; before < this.#moves.length && this.#moves.length < LOAD_MOVES_MAX;) {
      before = this.#moves.length
      for (const [from, to] of this.#load.imbalances()) {
        const waitMs = Math.max(
          this.#coolDowns.unmeasuredMs(from, MEASURING_MS),
          this.#coolDowns.unmeasuredMs(to, MEASURING_MS),
        )
        this.#findings.wakeIn(waitMs)
        if (waitMs === 0 && this.#shiftLoad(from, to)) break
      }
    }
  }

  /** Plans the best single transfer or, if none helps, the best exchange of two leaders. @returns whether it did */
  #shiftLoad(from: StoreId, to: StoreId): boolean {
    const between = (a: StoreId, b: StoreId) =>
      [...(this.#movable.get(a) ?? [])].filter((one) => this.#load.matters(one.load) && this.#targets(one).includes(b))
    const outgoing = between(from, to)
    const best = (returning: readonly (Candidate | null)[]) => {
      let found: { out: Candidate; back: Candidate | null; gain: number } | undefined
      for (const back of returning) {
        for (const out of outgoing) {
          // Two loads that differ by less than a fifth may differ only by noise.
          if (back && back.load > 0.8 * out.load) continue
          const gain = this.#load.gain(from, to, out.load - (back?.load ?? 0))
          if (gain > (found?.gain ?? 0)) found = { out, back, gain }
        }
      }
      return found
    }
    const found = outgoing.length > 0 && (best([null]) ?? best(between(to, from).slice(0, EXCHANGE_CANDIDATES_MAX)))
    if (!found) return false
    const outlier = this.#load.side(from) > 0 ? from : to
    const evidence = this.#load.evidence(outlier, this.#findings.name(outlier))
    this.#load.beginCorrection()
    this.#transfer({ candidate: found.out, target: to }, evidence)
    if (found.back)
      this.#transfer(
        { candidate: found.back, target: from },
        { ...evidence, reason: `in exchange for the busier range ${found.out.range.id}` },
      )
    return true
  }

  /** When leaders do not divide evenly, the extra ones go to the nodes that lead least in other services. */
  #evenNodes(): void {
    const total = (store: StoreId) => this.#count(store) + (this.#otherCounts.get(store) ?? 0)
    for (const [from, candidates] of this.#movable) {
      if (!this.#otherCounts.get(from)) continue
      for (const candidate of candidates) {
        const target = this.#emptiest(this.#countTargets(candidate), 0)
        if (target === undefined || this.#count(from) <= this.#count(target) || total(from) - total(target) <= 1)
          continue
        const reason = `across services, ${this.#findings.name(from)} leads ${total(from)} ranges and ${this.#findings.name(target)} leads ${total(target)}`
        return this.#transfer(
          { candidate, target },
          { rule: 'nodeLeaders', measured: total(from), limit: total(target) + 1, reason },
        )
      }
    }
  }

  #explainRest(): void {
    const limit = Math.min(...this.#counts.values()) + 1
    for (const candidate of this.#candidates) {
      const { store, range, load } = candidate
      if (this.#problems.has(store.id) || this.#view.pins?.leaders.get(range.id)?.store === store.id) continue
      const measured = this.#count(store.id)
      const isOverloaded = this.#load.side(store.id) > 0 && this.#load.matters(load)
      if (!isOverloaded && measured <= limit) {
        if (!this.#view.explain) continue
        const excluded = range.config.voters.flatMap((id) => this.#problems.get(id)?.reason ?? [])
        const reason = [`${store.node} leads no more than its share`, ...excluded].join('; ')
        this.#findings.add(range.id, { status: 'ok', rule: 'leaderCount', measured, limit, reason })
        continue
      }
      const excess = isOverloaded
        ? this.#load.evidence(store.id, store.node)
        : { rule: 'leaderCount', measured, limit, reason: `${store.node} leads more than its share` }
      const { status, reason, waitMs } = this.#obstacle(candidate, isOverloaded)
      this.#findings.add(range.id, {
        ...excess,
        status,
        reason: `${excess.reason}, but ${reason}`,
        ...(waitMs && { waitMs }),
      })
    }
  }

  /** Why a range stays on a store that has too much. */
  #obstacle(candidate: Candidate, isForLoad: boolean): Finding {
    const coolDown = this.#coolDown(candidate)
    if (coolDown) return { ...coolDown, status: 'waiting' }
    const targets = this.#targets(candidate)
    if (targets.length === 0) return { status: 'blocked', reason: this.#noTarget(candidate) }
    if (this.#moves.length > 0) return { status: 'waiting', reason: 'other transfers go first' }
    if (isForLoad) {
      const waitMs = Math.max(
        ...[candidate.store.id, ...targets].map((id) => this.#coolDowns.unmeasuredMs(id, MEASURING_MS)),
      )
      if (waitMs > 0) return { status: 'waiting', waitMs, reason: 'load is being measured after a split or merge' }
      return { status: 'blocked', reason: 'a transfer would only move the excess to another voter' }
    }
    const isVetoed = targets.some((id) => this.#count(candidate.store.id) - this.#count(id) > 1)
    return {
      status: 'blocked',
      reason: isVetoed ? 'a transfer would unbalance the load' : 'no eligible voter leads clearly fewer',
    }
  }

  #coolDown({ range }: Candidate): Problem | null {
    const waitMs = this.#coolDowns.leftMs(range.id, COOL_DOWN_MS)
    return waitMs === 0
      ? null
      : {
          rule: 'coolDownMs',
          measured: COOL_DOWN_MS - waitMs,
          limit: COOL_DOWN_MS,
          waitMs,
          reason: 'the leader changed recently',
        }
  }

  #targetProblem({ range }: Candidate, voter: StoreId): Problem | null {
    const name = this.#findings.name(voter)
    if (!this.#counts.has(voter)) return this.#problems.get(voter) ?? { reason: `${name} is down` }
    const progress = range.progress.find((one) => one.store === voter)
    if (progress?.state !== 'replicate' || progress.silentMs > SILENT_MAX_MS)
      return { reason: `${name} is not replicating` }
    // Gossip rounds indexes to three digits, so two close indexes can appear 1% apart.
    const limit = Math.max(LAG_MAX, range.lastIndex / 100)
    const measured = range.lastIndex - progress.match
    return measured <= limit ? null : { rule: 'lagEntries', measured, limit, reason: `${name} is lagging` }
  }

  #noTarget(candidate: Candidate): string {
    const others = candidate.range.config.voters.filter((id) => id !== candidate.store.id)
    return (
      others.map((id) => this.#targetProblem(candidate, id)?.reason).join(' and ') || 'the range has no other voter'
    )
  }

  #targets(candidate: Candidate): readonly StoreId[] {
    return (candidate.targets ??= candidate.range.config.voters
      .filter((id) => id !== candidate.store.id && this.#targetProblem(candidate, id) === null)
      .sort())
  }

  #countTargets(candidate: Candidate): StoreId[] {
    return this.#targets(candidate).filter((id) => this.#load.allows(candidate.store.id, id, candidate.load))
  }

  /** The store with the fewest leaders. For a range with load, stores with little load come first. */
  #emptiest(stores: readonly StoreId[], load: number): StoreId | undefined {
    const side = (id: StoreId) => (this.#load.matters(load) ? this.#load.side(id) : 0)
    const other = (id: StoreId) => this.#otherCounts.get(id) ?? 0
    return stores.toSorted((a, b) => side(a) - side(b) || this.#count(a) - this.#count(b) || other(a) - other(b))[0]
  }

  #count(store: StoreId): number {
    return this.#counts.get(store) ?? 0
  }

  #meanCount(): number {
    return [...this.#counts.values()].reduce((a, b) => a + b, 0) / this.#counts.size
  }

  #transferForCount(transfer: Transfer): void {
    const {
      candidate: { store },
      target,
    } = transfer
    const [measured, fewer] = [this.#count(store.id), this.#count(target)]
    const reason = `${store.node} leads ${measured} ranges and ${this.#findings.name(target)} leads ${fewer}`
    this.#transfer(transfer, { rule: 'leaderCount', measured, limit: fewer + 1, reason })
  }

  #transfer({ candidate, target }: Transfer, evidence: Evidence): void {
    const { store, range, load } = candidate
    this.#moves.push({
      command: { kind: 'transferLeader', store: store.id, range: range.id, ver: range.ver, target },
      ...evidence,
    })
    this.#movable.get(store.id)?.delete(candidate)
    if (this.#counts.has(store.id)) this.#counts.set(store.id, this.#count(store.id) - 1)
    this.#counts.set(target, this.#count(target) + 1)
    this.#load.add(store.id, -load)
    this.#load.add(target, load)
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
