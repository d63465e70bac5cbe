/**
 * Estimates how many rounds per second the present requests need. That decides what a further range or leader costs.
 *
 * A round is one exchange of Raft messages in which a leader serves all the requests that are waiting: it replicates one log entry
 * for the writes, or confirms its leadership once for the reads. A round has a fixed cost however many requests it carries, and
 * node-loads.ts charges it to each store: 16 units of load for each busy range, and 38 for each link between a leader and a follower.
 *
 * For example, three stores hold one range, whose writes cost 10,000 units per second and form 300 log entries per second.
 *
 * - An entry takes 2.5 ms, so the leader spends 75% of its time in rounds. It is busy, and the 300 rounds count as measured.
 * - With one range and two links, the leader's load is 10,000 + 300 × (16 + 2 × 38) = 37,600.
 * - After a split, two leaders need a quarter more rounds. Each has two ranges and three links, leads half of the writes, and pays
 *   three quarters for the other half. Its load is 8,750 + 375 × (2 × 16 + 3 × 38) = 63,500, so the range stays whole.
 *
 * With 100 entries per second, the leader is not busy. The rounds then count as full, which makes about 10 per second, and the
 * same split lowers the load from about 10,900 to 10,200.
 */
import type { StoreId } from '@base-kv/base'
import type { Landscape, StoreDescriptor } from '@base-kv/landscape'
import { type LoadMeasure, rangeUsage, rateOf } from '@base-kv/runtime/internal'
import { loadOf, type NodeLoads } from './node-loads.ts'

/**
 * The units of load that one round is assumed to carry. A store with idle time spends it on more and smaller rounds, which costs
 * clients nothing. Its rounds would grow to the maximum before it saturates, so they count as that large.
 */
const LOAD_PER_ROUND = { min: 16, max: 1_024 }
/** One leader collects larger log entries than several would, so its entries count as no larger than this many units. */
const WRITES_PER_ROUND_MAX = 128
/** How long a round takes that writes a log entry, or that confirms reads, with the disk and the network of a data centre. */
const ROUND_SECONDS = { entry: 0.0025, check: 0.0015 }

/**
 * A split makes stores busier, and lets each leader confirm its reads more often than was estimated. With the same settings, a merge
 * would then undo it. So a merge counts fewer rounds than a split does.
 *
 * - `busyShare`: a store is busy from this share of its time on, whether it spends it on the CPU or in rounds.
 * - `readCheckShare`: the cost of confirming reads with a peer, as a share of that of a round that writes a log entry.
 */
export const ROUND_SETTINGS = {
  split: { busyShare: 0.6, readCheckShare: 0.15 },
  merge: { busyShare: 0.9, readCheckShare: 0.075 },
}

export type BoundaryChange = keyof typeof ROUND_SETTINGS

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

  /**
   * The rounds of whichever of these stores has the most. If a voter is busy, its clients have no more requests to send, so a
   * placement with further leaders needs more rounds.
   */
  of(stores: readonly StoreId[], measure: LoadMeasure, change: BoundaryChange): Rounds {
    const rounds = Math.max(0, ...stores.map((id) => this.#roundsOf(id, measure, change)))
    if (!stores.some((id) => this.hasBusyVoter(id, measure, change))) return () => rounds
    const withOneLeader = rounds / this.#at(measure).spreadFactor()
    return (loads) => withOneLeader * loads.spreadFactor()
  }

  /** Whether a voter of the store's ranges is busy. The store's rounds then count as measured, and otherwise as full. */
  hasBusyVoter(id: StoreId, measure: LoadMeasure, change: BoundaryChange): boolean {
    return this.isBusy(this.#votersAround(id, measure), change)
  }

  /**
   * Whether one of the stores has no idle time for further rounds. CPU usage alone does not show that: a few clients that wait for
   * each answer keep one round after another going, and use little CPU time.
   */
  isBusy(stores: readonly StoreId[], change: BoundaryChange): boolean {
    return stores.some((id) => {
      const cpu = this.#stores.get(id)?.statistics['cpu.usage'] ?? 0
      const inRounds = Math.max(ROUND_SECONDS.entry * this.#entriesOf(id), ROUND_SECONDS.check * this.#checksOf(id))
      return Math.max(cpu, inRounds) >= ROUND_SETTINGS[change].busyShare
    })
  }

  /** The store's rounds per second at this measure of load, if a round carries as much as it does now. */
  #roundsOf(id: StoreId, measure: LoadMeasure, change: BoundaryChange): number {
    const load = this.#heldLoad(id, measure)
    if (!this.hasBusyVoter(id, measure, change)) return load / LOAD_PER_ROUND.max
    const writes = this.#at('current')
      .heldBy(id)
      .reduce((sum, range) => sum + range.writes, 0)
    const checks = Math.max(0, ...this.#votersAround(id, measure).map((voter) => this.#checksOf(voter)))
    const readRounds = ROUND_SETTINGS[change].readCheckShare * checks
    const rounds = Math.max(this.#entriesOf(id), writes / WRITES_PER_ROUND_MAX, readRounds)
    const perRound = rounds > 0 ? this.#heldLoad(id, 'current') / rounds : LOAD_PER_ROUND.max
    return load / Math.min(LOAD_PER_ROUND.max, Math.max(LOAD_PER_ROUND.min, perRound))
  }

  /** What the requests to a store's ranges cost, with their calls. */
  #heldLoad(id: StoreId, measure: LoadMeasure): number {
    const loads = this.#at(measure)
    return loads.callFactor * loads.heldBy(id).reduce((sum, range) => sum + loadOf(range), 0)
  }

  /** The voters of a store's busy ranges. A new leader has measured nothing yet, but its predecessor is among them. */
  #votersAround(id: StoreId, measure: LoadMeasure): StoreId[] {
    return [
      ...new Set(
        this.#at(measure)
          .heldBy(id)
          .flatMap((range) => range.voters),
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
