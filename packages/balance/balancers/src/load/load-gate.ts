/**
 * Decides whether an imbalance of load has lasted long enough for a move to pay (payoff.ts).
 *
 * A plan weighs ranges by their mean load over one time scale. The gate checks a move against the other scales: the
 * imbalance must still be there, and counts as clear only if it also shows in the sustained load and over a longer time.
 */
import { formatDuration, type StoreId } from '@base-kv/base'
import { LOAD_SCALES_MS } from '@base-kv/landscape'
import { type Evidence, type LoadMeasure, type Timestamps, type View } from '@base-kv/runtime/internal'
import type { Distribution } from '../placement/distribution.ts'
import type { Problem } from '../eligible.ts'
import { type BackOffPolicy, Imbalances, type ImbalanceSources, type ImbalanceState } from './imbalances.ts'
import { type ChangeKind, delayMsOf, type Payoff, payoff } from './payoff.ts'
import { GAP_MIN_MS, gapWaitMs, type RecentLoads, withSample } from './recent-loads.ts'

export interface LoadPolicy extends BackOffPolicy {
  /** The index of the time scale on which moves are planned. */
  readonly scale: number
  /** The time scale whose balance lower priorities must also keep, so that they do not undo moves during a lull. */
  readonly pastScale: number
  readonly kind: ChangeKind
}

const SECOND = 1_000
const HOUR = 3_600_000

/** A transfer is cheap, so leaders follow any load that lasts a minute. The first back-off still allows that. */
export const TRANSFER_POLICY: LoadPolicy = {
  scale: 0,
  pastScale: 2,
  kind: 'transfer',
  leastMs: delayMsOf('transfer'),
  recursWithinMs: 60 * SECOND,
  backOffMinMs: 40 * SECOND,
  backOffMaxMs: 320 * SECOND,
  outlastsCycle: false,
}

/** Replicas follow no cycle, up to a daily one. */
export const COPY_POLICY: LoadPolicy = {
  scale: 1,
  pastScale: LOAD_SCALES_MS.length - 1,
  kind: 'copy',
  leastMs: delayMsOf('copy'),
  recursWithinMs: 30 * HOUR,
  backOffMinMs: 600 * SECOND,
  backOffMaxMs: 36 * HOUR,
  outlastsCycle: true,
}

/** An imbalance that is not clear must last this many times as long. */
const UNCLEAR_FACTOR = 3
/** A move that shifts more than this share of a gap is not made, so its relief is at least the rest. */
const RELIEF_SHARE_MIN = 0.25

export interface LoadSources extends Pick<ImbalanceSources, 'isReshaped'> {
  /** The load on the policy's scale. Planned moves change it. */
  readonly planned: Distribution
  /** The load before any planned move. */
  measure(measure: LoadMeasure): Distribution
}

export interface LoadMove {
  readonly load: number
  /** What the move copies. */
  readonly bytes?: number
}

export interface LoadGateState {
  readonly imbalances: ImbalanceState
  readonly recent: RecentLoads
}

export class LoadGate {
  static readonly none: LoadGateState = { imbalances: Imbalances.none, recent: [] }

  readonly #imbalances: Imbalances
  readonly #recent: RecentLoads
  readonly #nowMs: number
  readonly #policy: LoadPolicy
  readonly #sources: LoadSources
  readonly #measured = new Map<LoadMeasure, Distribution>()
  /** How long the imbalance has lasted that this plan corrects; null until it has a move for load. */
  #correctingMs: number | null = null

  constructor(state: LoadGateState, view: View, policy: LoadPolicy, sources: LoadSources) {
    this.#policy = policy
    this.#sources = sources
    this.#nowMs = view.nowMs
    this.#recent = withSample(state.recent, sources.planned, view.nowMs)
    this.#imbalances = new Imbalances(state.imbalances, view, policy, {
      stores: sources.planned.stores,
      isReshaped: sources.isReshaped,
      sideOf: (store, { side, backOff }) => {
        const now = sources.planned.side(store)
        // A lull does not end an imbalance that still shows over a longer time.
        return side !== 0 && now !== side && this.#longer(backOff?.forMs ?? 0).side(store) === side ? side : now
      },
    })
  }

  get state(): LoadGateState {
    return { imbalances: this.#imbalances.state, recent: this.#recent }
  }

  get timestamps(): Timestamps {
    return this.#imbalances.timestamps
  }

  /** Why `load` may not move between two stores yet. */
  obstacle(from: StoreId, to: StoreId, { load, bytes = 0 }: LoadMove): Problem | null {
    const { scale } = this.#policy
    const isCorrecting = this.#correctingMs !== null
    const differs = (distribution: Distribution): boolean => distribution.separates(from, to, isCorrecting)
    if (!differs(this.#at(scale === 0 ? 'latest' : scale - 1)))
      return {
        rule: 'recentLoad',
        reason: 'the latest measurements show no clear difference, so nothing moves unless it returns',
      }
    const backOffMs = Math.max(this.#imbalances.backOffMs(from), this.#imbalances.backOffMs(to))
    const isLongTerm = differs(this.#longer(backOffMs))
    // Beside a store with one hot key, all others are permanently below the band. That alone justifies nothing.
    if (!isLongTerm && this.#imbalances.lastedMs(from, 1) === null)
      return {
        rule: 'longTermLoad',
        reason: 'the long-term averages show no clear difference, so nothing moves until they do',
      }
    // A split has already waited for the load to last.
    const isClear = (isLongTerm || this.#sources.isReshaped(from)) && differs(this.#at('sustained'))
    const factor = isClear ? 1 : UNCLEAR_FACTOR
    const lastedMs = this.#lastedMs(from, to)
    const sum = this.#payoff(from, to, { load, bytes }, lastedMs, factor)
    if (backOffMs - lastedMs > sum.waitMs) {
      const reason = `the imbalance returned after an earlier move, so this time it must last ${formatDuration(backOffMs)}`
      return { rule: 'loadBackOffMs', measured: lastedMs, limit: backOffMs, waitMs: backOffMs - lastedMs, reason }
    }
    if (sum.waitMs > 0) return isClear ? sum : { ...sum, reason: `${sum.reason} while the load is new or unsteady` }
    const waitMs = this.gapWaitMs(from, to, load)
    const reason = `the difference is new, and must last ${formatDuration(GAP_MIN_MS)} so that both nodes can confirm it`
    return waitMs === 0
      ? null
      : { rule: 'imbalanceMs', measured: GAP_MIN_MS - waitMs, limit: GAP_MIN_MS, waitMs, reason }
  }

  /** The benefit and cost of a move that has no obstacle, for its explanation. */
  sides(from: StoreId, to: StoreId, move: LoadMove): Payoff {
    return this.#payoff(from, to, move, this.#lastedMs(from, to))
  }

  /** The time until a gap with room for `load` cannot be an effect of the two stores reporting at different moments. */
  gapWaitMs(from: StoreId, to: StoreId, load: number): number {
    return gapWaitMs(this.#recent, [from, to], Math.max(this.#sources.planned.slack, load), this.#nowMs)
  }

  /** Call for each move that is planned for load. */
  corrects(from: readonly StoreId[], to: readonly StoreId[]): void {
    this.#correctingMs ??= Math.max(...from.flatMap((a) => to.map((b) => this.#lastedMs(a, b))))
    for (const id of from) this.#imbalances.corrects(id, 1)
    for (const id of to) this.#imbalances.corrects(id, -1)
  }

  #payoff(from: StoreId, to: StoreId, { load, bytes = 0 }: LoadMove, lastedMs: number, waitFactor = 1): Payoff {
    const gap = this.#sources.planned.of(from) - this.#sources.planned.of(to)
    const relief = Math.max(1, RELIEF_SHARE_MIN * load, Math.min(load, gap - load))
    return payoff({ kind: this.#policy.kind, relief, lastedMs, waitFactor, load, bytes })
  }

  /** Stores near the edge of the band join a correction that is due anyway. */
  #lastedMs(from: StoreId, to: StoreId): number {
    const over = this.#imbalances.lastedMs(from, 1)
    const under = this.#imbalances.lastedMs(to, -1)
    return over === null && under === null ? (this.#correctingMs ?? 0) : Math.max(over ?? 0, under ?? 0)
  }

  /** The load on the next time scale that spans a back-off. */
  #longer(backOffMs: number): Distribution {
    const scale = LOAD_SCALES_MS.findIndex((ms, at) => at > this.#policy.scale && ms >= backOffMs)
    return this.#at(scale < 0 ? LOAD_SCALES_MS.length - 1 : scale)
  }

  #at(measure: LoadMeasure): Distribution {
    const distribution = this.#measured.get(measure) ?? this.#sources.measure(measure)
    this.#measured.set(measure, distribution)
    return distribution
  }
}

/** An explanation of a move that the gate allows. */
export const justified = (excess: Evidence, { reason, figures }: Payoff): Evidence => ({
  ...excess,
  figures,
  reason: `${excess.reason}; ${reason}`,
})

/** An explanation of a move that the gate holds back. */
export const heldBack = (excess: { readonly reason: string }, obstacle: Problem) =>
  ({ ...obstacle, status: 'waiting', reason: `${excess.reason}, but ${obstacle.reason}` }) as const
