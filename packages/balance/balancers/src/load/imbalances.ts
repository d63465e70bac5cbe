/**
 * Remembers how long each store's load has been outside the band, and whether earlier corrections lasted.
 *
 * Every node observes every store, but a store's own record is gossiped and overrides the others. So all nodes wait equally
 * long, even one that has just started. Until a store's record arrives, the local observation stands.
 */
import type { StoreId } from '@base-kv/base'
import type { Timestamps, View } from '@base-kv/runtime/internal'

export interface Imbalance {
  /** 1 above the band, -1 below it, otherwise 0; and since when. */
  readonly side: number
  readonly sinceMs: number
  /** The latest imbalance for which load was moved. */
  readonly corrected: { readonly side: number; readonly sinceMs: number; readonly atMs: number } | null
  /** How long an imbalance must last, because a correction did not; and when that was last confirmed. */
  readonly backOff: { readonly forMs: number; readonly renewedMs: number } | null
}

export type ImbalanceState = ReadonlyMap<StoreId, Imbalance>

export interface BackOffPolicy {
  /** An imbalance counts once it has lasted this long, which is also the least wait for a move. */
  readonly leastMs: number
  /** A correction has failed if the store is out of balance again within this time. */
  readonly recursWithinMs: number
  readonly backOffMinMs: number
  readonly backOffMaxMs: number
  /** Whether the back-off must outlast the cycle that the recurrence suggests. */
  readonly outlastsCycle: boolean
}

export interface ImbalanceSources {
  /** The stores that take part. */
  readonly stores: readonly StoreId[]
  /** The store's side now, given what is known of it. */
  sideOf(store: StoreId, known: Imbalance): number
  /** Whether a range of the store was just split or merged. Earlier corrections then say nothing about the next. */
  isReshaped(store: StoreId): boolean
}

const KEYS = { over: 'load/over', under: 'load/under', even: 'load/even', renewed: 'load/renewed', end: 'load/backOff' }
const BALANCED: Imbalance = { side: 0, sinceMs: 0, corrected: null, backOff: null }
/** A back-off is forgotten when it has held nothing back for this many times its length. */
const FORGET_FACTOR = 3

export class Imbalances {
  static readonly none: ImbalanceState = new Map()

  readonly #state = new Map<StoreId, Imbalance>()
  readonly #policy: BackOffPolicy
  readonly #view: View

  constructor(before: ImbalanceState, view: View, policy: BackOffPolicy, sources: ImbalanceSources) {
    this.#policy = policy
    this.#view = view
    // If a store joins or drops out, the imbalance that follows says nothing about earlier corrections.
    const isSameCluster = sources.stores.length === before.size && sources.stores.every((id) => before.has(id))
    const waivedMs = [...(view.waivedUntilMs?.values() ?? [])].reduce(
      (a, b) => Math.max(a, b),
      Number.NEGATIVE_INFINITY,
    )
    for (const id of sources.stores) {
      let known = before.get(id) ?? BALANCED
      if (!isSameCluster) known = { ...known, corrected: null }
      if (sources.isReshaped(id)) known = { ...known, corrected: null, backOff: null }
      const observed = this.#observed(known, sources.sideOf(id, known))
      const reported = id === view.local ? undefined : view.timestamps?.get(id)
      this.#state.set(id, withoutBefore(waivedMs, reported ? withReport(observed, reported) : observed))
    }
  }

  get state(): ImbalanceState {
    return this.#state
  }

  /** The local store's record, for gossip. It is empty until the first imbalance, and constant while the store stays on one side. */
  get timestamps(): Timestamps {
    const own = this.#state.get(this.#view.local)
    const timestamps = new Map<string, number>()
    if (own === undefined || (own.side === 0 && own.sinceMs === BALANCED.sinceMs && !own.backOff)) return timestamps
    timestamps.set(own.side > 0 ? KEYS.over : own.side < 0 ? KEYS.under : KEYS.even, own.sinceMs)
    if (own.backOff) timestamps.set(KEYS.renewed, own.backOff.renewedMs)
    if (own.backOff) timestamps.set(KEYS.end, own.backOff.renewedMs + own.backOff.forMs)
    return timestamps
  }

  /** How long the store has been on that side; null if it is not. */
  lastedMs(store: StoreId, side: number): number | null {
    const imbalance = this.#state.get(store)
    return imbalance?.side === side ? Math.max(0, this.#view.nowMs - imbalance.sinceMs) : null
  }

  /** 0 if the store is not backing off. */
  backOffMs(store: StoreId): number {
    return this.#state.get(store)?.backOff?.forMs ?? 0
  }

  /** Records that load is about to move off a store (side 1), or onto it (side -1). */
  corrects(store: StoreId, side: number): void {
    const imbalance = this.#state.get(store)
    if (imbalance === undefined) return
    const { nowMs } = this.#view
    const sinceMs = imbalance.side === side ? imbalance.sinceMs : nowMs
    this.#state.set(store, { ...imbalance, corrected: { side, sinceMs, atMs: nowMs } })
  }

  #observed(known: Imbalance, side: number): Imbalance {
    const { nowMs } = this.#view
    const { leastMs, recursWithinMs } = this.#policy
    let { sinceMs, corrected, backOff } = known
    if (side !== known.side) {
      // An imbalance that would have caused a move has ended, so the load is still changing.
      if (backOff && known.side !== 0 && nowMs - sinceMs >= 2 * leastMs) backOff = { ...backOff, renewedMs: nowMs }
      sinceMs = nowMs
    }
    if (side === 0 && backOff && nowMs - backOff.renewedMs > Math.max(recursWithinMs, FORGET_FACTOR * backOff.forMs))
      backOff = null
    if (corrected && side !== 0 && sinceMs > corrected.atMs && nowMs - sinceMs >= leastMs) {
      if (sinceMs - corrected.atMs < recursWithinMs) {
        // The time to the opposite side is one phase of a cycle. The time to the same side is all of it.
        const cycleMs = (side === corrected.side ? 1.5 : 3) * (sinceMs - corrected.sinceMs)
        backOff = { forMs: this.#longer(backOff?.forMs ?? 0, cycleMs), renewedMs: nowMs }
      }
      corrected = null
    }
    return { side, sinceMs, corrected, backOff }
  }

  #longer(backOffMs: number, cycleMs: number): number {
    const { backOffMinMs, backOffMaxMs, outlastsCycle } = this.#policy
    return wholeSeconds(Math.min(backOffMaxMs, Math.max(backOffMinMs, 2 * backOffMs, outlastsCycle ? cycleMs : 0)))
  }
}

/** A report of another side than the observed one is about to be replaced, so the observed time stands until then. */
function withReport(observed: Imbalance, reported: Timestamps): Imbalance {
  if (![KEYS.over, KEYS.under, KEYS.even].some((key) => reported.has(key))) return observed
  const sinceMs = reported.get(observed.side > 0 ? KEYS.over : observed.side < 0 ? KEYS.under : KEYS.even)
  const renewedMs = reported.get(KEYS.renewed)
  const endMs = reported.get(KEYS.end)
  const backOff =
    renewedMs === undefined || endMs === undefined ? null : { forMs: wholeSeconds(endMs - renewedMs), renewedMs }
  // The store raises its back-off at the moment when a move becomes due, so others cannot wait for its report.
  const isAhead = (observed.backOff?.renewedMs ?? Number.NEGATIVE_INFINITY) > observed.sinceMs && observed.side !== 0
  return {
    ...observed,
    sinceMs: sinceMs ?? observed.sinceMs,
    backOff: isAhead && (observed.backOff?.forMs ?? 0) > (backOff?.forMs ?? 0) ? observed.backOff : backOff,
  }
}

/** An operator's change ends a back-off, and the failure of an earlier correction then starts none. */
function withoutBefore(waivedMs: number, imbalance: Imbalance): Imbalance {
  const { corrected, backOff } = imbalance
  return {
    ...imbalance,
    corrected: corrected && corrected.atMs < waivedMs ? null : corrected,
    backOff: backOff && backOff.renewedMs <= waivedMs ? null : backOff,
  }
}

const wholeSeconds = (ms: number): number => 1_000 * Math.round(ms / 1_000)
