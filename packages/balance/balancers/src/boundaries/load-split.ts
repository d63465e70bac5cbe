/** The default split for load: it is made when it lets work move to a store with room, and that is worth its cost. */
import type { StoreId } from '@base-kv/base'
import { LOAD_SCALES_MS, type RangeDescriptor, type RouteEntry, type SplitHint } from '@base-kv/landscape'
import {
  type Finding,
  leaderWorkOf,
  type LoadMeasure,
  percentText,
  rangeUsage,
  type RangeUsage,
  type View,
} from '@base-kv/runtime/internal'
import {
  BoundaryRelief,
  CPU_FULL,
  type Relief,
  RELIEF_SHARE_MIN,
  reliefFigures,
  reliefOf,
  reliefText,
} from './boundary-relief.ts'
import { JOINING, joiningMs } from '../eligible.ts'
import { servedText } from '../load/load-text.ts'
import { payoff } from '../load/payoff.ts'
import { spanningBatches, spanningRequests } from './spanning-requests.ts'
import { divides, hintOf, indivisible, inside, type Split, sustainedCost } from './split-hints.ts'

/** A range can be divided into these numbers of equal parts, by halves and thirds. */
const PART_COUNTS = [2, 3, 4, 6, 9]
/** The time scales that show how long the relief has lasted. */
const LASTING_SCALES = [1, 3]
/** Stores with at least this share of the busiest one's load are relieved together. That may leave the others balanced. */
const BUSIEST_SHARE_MIN = 0.85
/** Of plans whose results differ by less than this, the one with the fewest parts is chosen. */
const SAME_LOAD_FACTOR = 1.02

/** From this share of a node's work on, a reason names the calls that it receives. */
const CALL_SHARE_NAMED = 1 / 3

/** A nearly empty node was added to be used, and is filled only once. So a split that fills it needs no longer load than this. */
const FILLING_DUE_MS = 60_000

interface Plan extends Relief {
  readonly parts: number
  readonly copies: boolean
}

interface LoadSplitOptions {
  canSplit(range: RangeDescriptor): boolean
  /** The ranges whose move has just begun. */
  readonly justMoving: readonly RangeDescriptor[]
  /** The leaders of ranges that were just split or moved, and may be again. */
  readonly changedLeaders: readonly StoreId[]
}

/** Whether a split is due, or will be once the load has lasted. */
const isUseful = (verdict: Split | Finding): boolean =>
  !('status' in verdict) || (verdict.rule === 'benefit' && verdict.status === 'waiting')

export class LoadSplits {
  readonly #view: View
  readonly #relief: BoundaryRelief
  readonly #options: LoadSplitOptions
  #busiest: number | undefined
  /** The busiest range of each leader that can be split. */
  #candidates: ReadonlyMap<StoreId, RouteEntry> | undefined

  constructor(view: View, options: LoadSplitOptions) {
    this.#options = options
    this.#view = view
    this.#relief = new BoundaryRelief(view)
  }

  judge(entry: RouteEntry): Split | Finding {
    const verdict = this.#judgeAlone(entry)
    if (!isUseful(verdict)) return verdict
    const { store } = entry
    const mover = this.#options.justMoving.find(({ config }) => config.voters.includes(store.id))
    if (mover)
      return {
        status: 'waiting',
        rule: 'state',
        reason: `range ${mover.id} is moving, so the load is measured again before a split`,
      }
    const measured = Math.round(this.#relief.workOf(store.id, 'sustained'))
    const limit = Math.round(BUSIEST_SHARE_MIN * (this.#busiest ??= this.#findBusiest()))
    if (measured >= limit) return verdict
    return {
      rule: 'leaderLoad',
      measured,
      limit,
      status: 'waiting',
      reason: 'a split would help, but the ranges of a busier node are split or moved first',
    }
  }

  /** The highest load of a store that is being relieved, or that a split would relieve. */
  #findBusiest(): number {
    const workOf = (store: StoreId): number => this.#relief.workOf(store, 'sustained')
    const changing = Math.max(0, ...this.#options.changedLeaders.map(workOf))
    const busiest = [...(this.#candidates ??= this.#findCandidates())]
      .sort(([a], [b]) => workOf(b) - workOf(a))
      .find(([store, entry]) => workOf(store) > changing && isUseful(this.#judgeAlone(entry)))
    return busiest ? workOf(busiest[0]) : changing
  }

  /** Without regard to the splits and moves of other ranges. */
  #judgeAlone(entry: RouteEntry): Split | Finding {
    const { store, range } = entry
    const usage = rangeUsage(this.#view.landscape).get(range.id) as RangeUsage
    const workOf = (measure: 'current' | 'sustained'): number => this.#relief.workOf(store.id, measure)
    const load = {
      rule: 'maxLoadPerRange',
      measured: Math.round(workOf('sustained')),
      limit: this.#view.rules.maxLoadPerRange ?? 0,
    }
    const served = servedText(usage)
    if (load.measured <= load.limit && (store.statistics['cpu.usage'] < CPU_FULL || load.measured === 0)) {
      return workOf('current') > load.limit
        ? {
            ...load,
            status: 'waiting',
            reason: `${served}; the total load of ${store.node} is high, and must stay so for 8 of 10 seconds before any of its ranges splits`,
          }
        : {
            ...load,
            status: 'ok',
            reason: `${served}; the total load of ${store.node} is ${percentText(load.measured / load.limit)} of what a split requires`,
          }
    }
    const own = {
      rule: 'relief',
      measured: sustainedCost(range.hints),
      limit: Math.round(RELIEF_SHARE_MIN * load.measured),
    }
    if (own.measured <= own.limit) {
      const reason = `${served}, and causes ${percentText(own.measured / load.measured)} of the steady load of ${store.node}; a split needs over ${percentText(RELIEF_SHARE_MIN)}`
      return { ...own, status: 'ok', reason }
    }
    const hint = dividingHint(entry)
    if ('status' in hint) return { ...hint, reason: `${served}, but ${hint.reason}` }
    const limit = Math.round(this.#relief.meanWork([store.id], range.config.voters, 'sustained') + own.limit)
    if (load.measured < limit) {
      const reason = `${served}, but ${store.node} has about its share of the load or less; a split helps only if other nodes have clearly less to do`
      return { rule: 'leaderLoad', measured: load.measured, limit, status: 'ok', reason }
    }
    const candidate = (this.#candidates ??= this.#findCandidates()).get(store.id)
    if (sustainedCost(candidate?.range.hints ?? []) < own.measured || candidate === entry)
      return this.#weigh(entry, usage, hint, own.limit)
    return {
      rule: 'relief',
      status: 'ok',
      reason: `${served}, but a busier range of ${store.node} would be split first`,
    }
  }

  #findCandidates(): Map<StoreId, RouteEntry> {
    const candidates = new Map<StoreId, RouteEntry>()
    for (const entry of this.#view.route) {
      const { store, range } = entry
      if (sustainedCost(range.hints) <= sustainedCost(candidates.get(store.id)?.range.hints ?? [])) continue
      const hint = dividingHint(entry)
      if (!('status' in hint && hint.status === 'blocked') && this.#options.canSplit(range))
        candidates.set(store.id, entry)
    }
    return candidates
  }

  #weigh(
    { store, range }: RouteEntry,
    usage: RangeUsage,
    { splitKey, thirdKey }: SplitHint,
    reliefMin: number,
  ): Split | Finding {
    const copyModes = this.#relief.copyModes(usage)
    const plan = copyModes.reduce<Plan | null>(
      (best, mode) => (best && reliefOf(best) >= reliefMin ? best : this.#plan(usage, mode)),
      null,
    ) as Plan
    const { parts, copies } = plan
    const reliefAt = (measure: LoadMeasure): number =>
      reliefOf(this.#relief.ofSplits(usage, [parts], { measure, copies })[0] as Relief)
    const effect = `${servedText(usage)}, and splitting it in ${parts} ${reliefText(plan)}`
    const figures = { parts, ...reliefFigures(plan) }
    // The estimate of the rounds has an error too. It matters less while they cost only idle time.
    const share = RELIEF_SHARE_MIN / (this.#relief.hasBusyVoter(store.id, 'sustained') ? 1 : 2)
    const limit = Math.max(reliefMin, Math.round(share * plan.before))
    const sides = { rule: 'relief', measured: Math.round(reliefOf(plan)), limit, figures }
    const { transfers, copies: hasNoCopies } = this.#view.disabledMoves ?? {}
    if (transfers && hasNoCopies)
      return {
        ...sides,
        status: 'blocked',
        reason: 'no enabled balancer would move the parts of a split; enable range-leader or replica-count',
      }
    if (sides.measured < limit) {
      const needed = percentText(limit / Math.max(1, limit, plan.before))
      const reason = `${effect}, but a split must lower it by ${needed}; ${this.#whyLittleGain(store.id, usage)}`
      return { ...sides, status: 'ok', reason }
    }
    const relief = Math.min(reliefOf(plan), reliefAt('latest'))
    if (relief < sides.limit || leaderWorkOf(usage, 'latest') < leaderWorkOf(usage, 'sustained') / 2)
      return {
        ...sides,
        measured: Math.round(relief),
        status: 'waiting',
        rule: 'recentLoad',
        reason: `${effect}, but the latest measurements show less gain, so the split waits until it returns`,
      }
    // A mean over a time scale, times that scale, is about the total of the recent past.
    const lastedMs = Math.max(
      ageMsOf(usage),
      ...LASTING_SCALES.map((scale) => {
        const share = reliefAt(scale) / sides.measured
        return Math.min(1, share) * (LOAD_SCALES_MS[scale] as number)
      }),
    )
    // If transfers of leaders bring half of the relief, the split pays for itself before any copy.
    const needsCopies = copies && 2 * reliefOf(this.#plan(usage, false)) < reliefOf(plan)
    const { waitMs, ...sum } = payoff({
      kind: 'split',
      relief,
      lastedMs,
      lastedMaxMs: Math.max(...LASTING_SCALES.map((scale) => LOAD_SCALES_MS[scale] as number)),
      load: leaderWorkOf(usage, 'sustained'),
      bytes: needsCopies ? plan.bytes : 0,
      ...(!copyModes.includes(false) && { dueMaxMs: FILLING_DUE_MS }),
    })
    const evidence = { ...sum, figures: { ...figures, ...sum.figures }, reason: `${effect}; ${sum.reason}` }
    if (waitMs === Number.POSITIVE_INFINITY) return { ...evidence, status: 'ok' }
    if (waitMs > 0) return { ...evidence, status: 'waiting', waitMs }
    // A split into halves for six nodes would leave nine unbalanced.
    const joinWaitMs = copies ? joiningMs(this.#view) : 0
    if (joinWaitMs > 0)
      return { status: 'waiting', rule: 'state', waitMs: joinWaitMs, reason: `a split would help, but ${JOINING}` }
    return { ...evidence, key: (plan.parts % 2 === 1 && inside(range, thirdKey)) || (splitKey as Uint8Array) }
  }

  #whyLittleGain(leader: StoreId, { range, writes }: RangeUsage): string {
    const callShare = this.#relief.callShareOf(range.config.voters, 'sustained')
    if (callShare >= CALL_SHARE_NAMED)
      return `that node spends ${percentText(callShare)} of its work for requests on receiving plain gRPC calls or HTTP requests, which no split moves; the client library avoids most of that work`
    const remedies = [
      'more nodes with spare CPU',
      ...(this.#relief.hasBusyVoter(leader, 'sustained') ? ['more requests in flight'] : []),
      // Every voter applies every write, wherever the leader is.
      ...(writes > 0 ? ['a larger share of reads'] : []),
    ]
    return `${remedies.join(' or ')} could increase the gain`
  }

  /** The number of parts that leaves the lowest load. */
  #plan(usage: RangeUsage, copies: boolean): Plan {
    const stores = copies ? this.#view.landscape.stores.length : usage.range.config.voters.length
    const counts = PART_COUNTS.filter((parts) => parts <= Math.max(3, stores))
    const plans = this.#relief
      .ofSplits(usage, counts, { measure: 'sustained', copies })
      .map((relief, at): Plan => ({ ...relief, parts: counts[at] as number, copies }))
    const lowest = Math.min(...plans.map(({ after }) => after))
    return plans.find(({ after }) => after <= SAME_LOAD_FACTOR * lowest) as Plan
  }
}

/** How long a range has had its present load, from how far the shortest mean has approached it. Under a minute. */
function ageMsOf(usage: RangeUsage): number {
  const level = Math.max(
    ...(['latest', 'current', 'sustained'] as const).map((measure) => leaderWorkOf(usage, measure)),
  )
  return -(LOAD_SCALES_MS[0] as number) * Math.log(1 - Math.min(0.95, leaderWorkOf(usage, 0) / level))
}

/** The hint whose key divides the load, or why there is none. */
function dividingHint({ store, range }: RouteEntry): SplitHint | Finding {
  const byCost = hintOf(range, 'cost_split')
  if (byCost) return spanningRequests(store, byCost) ?? (divides(range, byCost) ? byCost : indivisible(range, byCost))
  const hints = range.hints.toSorted((a, b) => sustainedCost([b]) - sustainedCost([a]))
  // A split or merge keeps the load, but not the keys. A new leader knows only the keys of the writes.
  if (!hints[0]?.splitKey && hints[0]?.load.keys !== 1)
    return { status: 'waiting', rule: 'splitShare', reason: 'its leader has not yet measured where to split it' }
  // Ranges with little load report only the median keys of reads and of writes.
  const divisible = hints.filter((hint) => divides(range, hint))
  if (2 * sustainedCost(divisible) <= sustainedCost(hints))
    return indivisible(
      range,
      hints.find((hint) => !divides(range, hint)),
    )
  return spanningBatches(store, range) ?? (divisible[0] as SplitHint)
}
