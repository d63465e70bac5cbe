/** How many rounds per second the present requests need. That decides what a further range or leader costs (node-loads.ts). */
import type { StoreId } from '@base-kv/base'
import type { Landscape, StoreDescriptor } from '@base-kv/landscape'
import { type LoadMeasure, rangeUsage, rateOf } from '@base-kv/runtime/internal'
import { loadOf, type NodeLoads } from './node-loads.ts'

/**
 * A store with idle time spends it on more and smaller rounds, which costs clients nothing. Its rounds count as if they had the
 * load that they would reach before it saturates.
 */
const LOAD_PER_ROUND = { min: 16, max: 1_024 }
/** One leader collects larger log entries than several would, so its entries count as no larger than this many units. */
const WRITES_PER_ROUND_MAX = 128
/**
 * The cost of confirming reads with a peer, as a share of that of a round that writes a log entry. After a split, each leader
 * confirms its reads as often as it can, which is more often than was estimated. Merges count less, so that they do not undo it.
 */
const READ_CHECK_SHARE = { split: 0.15, merge: 0.075 }
/** How long requests wait for a round, with the disk and the network of a data centre. */
const ROUND_SECONDS = { entry: 0.0025, check: 0.0015 }
/**
 * A store that is busy for this share of the time has rounds that count as they are. Splits make it busier, so merges need the
 * higher threshold.
 */
export const BUSY = { split: 0.6, merge: 0.9 }

export type BoundaryChange = keyof typeof BUSY

/** The rounds per second that the present requests need in a placement. */
export type Rounds = (loads: NodeLoads) => number

export class RoundRates {
  readonly #landscape: Landscape
  readonly #stores: ReadonlyMap<StoreId, StoreDescriptor>
  readonly #at: (measure: LoadMeasure) => NodeLoads
  readonly #entries = new Map<StoreId, number>()

  /** @param at the loads of the present placement */
  constructor(landscape: Landscape, at: (measure: LoadMeasure) => NodeLoads) {
    this.#landscape = landscape
    this.#stores = new Map(landscape.stores.map((store) => [store.id, store]))
    this.#at = at
  }

  /** Of the store that has the most. The clients of busy stores have no more requests to send, so further leaders add rounds. */
  of(stores: readonly StoreId[], measure: LoadMeasure, change: BoundaryChange): Rounds {
    const rounds = Math.max(0, ...stores.map((id) => this.#roundsOf(id, measure, change)))
    if (!stores.some((id) => this.paysForRounds(id, measure, change))) return () => rounds
    const withOneLeader = rounds / this.#at(measure).spreadFactor()
    return (loads) => withOneLeader * loads.spreadFactor()
  }

  /** Whether the rounds of a store count as they are measured. */
  paysForRounds(id: StoreId, measure: LoadMeasure, change: BoundaryChange): boolean {
    return this.isBusy(this.#votersAround(id, measure), change)
  }

  /**
   * Whether one of the stores is too busy to have idle time for further rounds, be it with its CPU or with rounds. A few clients that wait for each
   * answer keep one round after another going, and use little CPU time.
   */
  isBusy(stores: readonly StoreId[], change: BoundaryChange): boolean {
    return stores.some((id) => {
      const cpu = this.#stores.get(id)?.statistics['cpu.usage'] ?? 0
      const inRounds = Math.max(ROUND_SECONDS.entry * this.#entriesOf(id), ROUND_SECONDS.check * this.#checksOf(id))
      return Math.max(cpu, inRounds) >= BUSY[change]
    })
  }

  /** Rounds per second at this measure of load. */
  #roundsOf(id: StoreId, measure: LoadMeasure, change: BoundaryChange): number {
    const load = this.#heldLoad(id, measure)
    if (!this.paysForRounds(id, measure, change)) return load / LOAD_PER_ROUND.max
    const writes = this.#at('current')
      .heldBy(id)
      .reduce((sum, piece) => sum + piece.writes, 0)
    const checks = Math.max(0, ...this.#votersAround(id, measure).map((voter) => this.#checksOf(voter)))
    const counted = READ_CHECK_SHARE[change] * checks
    const rounds = Math.max(this.#entriesOf(id), writes / WRITES_PER_ROUND_MAX, counted)
    const perRound = rounds > 0 ? this.#heldLoad(id, 'current') / rounds : LOAD_PER_ROUND.max
    return load / Math.min(LOAD_PER_ROUND.max, Math.max(LOAD_PER_ROUND.min, perRound))
  }

  /** What the requests to a store's ranges cost, with their calls. */
  #heldLoad(id: StoreId, measure: LoadMeasure): number {
    const loads = this.#at(measure)
    return loads.callFactor * loads.heldBy(id).reduce((sum, piece) => sum + loadOf(piece), 0)
  }

  /** The voters of a store's busy ranges. A new leader has measured nothing yet, but its predecessor is among them. */
  #votersAround(id: StoreId, measure: LoadMeasure): StoreId[] {
    return [
      ...new Set(
        this.#at(measure)
          .heldBy(id)
          .flatMap((piece) => piece.voters),
      ),
    ]
  }

  /** The store's read confirmations per second. */
  #checksOf(id: StoreId): number {
    return this.#stores.get(id)?.statistics['reads.checks'] ?? 0
  }

  /** The log entries per second of the store's busiest range. Each round writes one. */
  #entriesOf(id: StoreId): number {
    let entries = this.#entries.get(id)
    if (entries !== undefined) return entries
    entries = 0
    for (const range of this.#stores.get(id)?.ranges ?? []) {
      const writes = rangeUsage(this.#landscape)
        .get(range.id)
        ?.range.hints.find(({ type }) => type === 'kv_io_mutation')
      if (writes && writes.load.ioDensity > 0) entries = Math.max(entries, rateOf(writes.load) / writes.load.ioDensity)
    }
    this.#entries.set(id, entries)
    return entries
  }
}
