/**
 * The size limit that applies where an operator has set none. Every range costs CPU on all its voters, so the limit
 * grows with the data, and for little data depends on whether a further range lets data move to another node.
 */
import { type RangeDescriptor, supportsLargeRanges } from '@base-kv/landscape/internal'
import { rangeUsage, type View } from '@base-kv/runtime/internal'
import { isDecommissioning } from './eligible.ts'

/** The lowest default size limit. Merges stay below half of it, so they never undo a split. */
export const SIZE_MIN_BYTES = 64 * 1_048_576
/** A range of this size moves in about 9 s, or 40 s under load. */
const SMALL_BYTES = 256 * 1_048_576
/** Data can be spread evenly if no range is larger than this part of a store's share. */
const RANGES_PER_STORE = 8
/** Beyond `SMALL_BYTES`, ranges grow so that a store keeps between this many and twice as many. */
const LARGE_RANGES_PER_STORE = 16
/** A range of this size takes over half an hour to move under load. Beyond it, the number of ranges grows again. */
const LARGE_BYTES = 16 * 1_073_741_824

export class SplitDefaults {
  readonly #stores: number
  readonly #bytesPerStore: number
  /** The limit for every range of a store with much data; 0 if the stores have little. */
  readonly largeLimit: number

  constructor(view: View) {
    this.#stores = view.landscape.stores.filter((store) => !isDecommissioning(store, view)).length
    let [bytes, measured, replicas] = [0, 0, 0]
    for (const { range } of rangeUsage(view.landscape).values()) {
      const { statistics, config } = range
      replicas += config.voters.length
      if (statistics.dataSize === undefined) continue
      bytes += statistics.dataSize * config.voters.length
      measured += config.voters.length
    }
    this.#bytesPerStore = bytes / Math.max(1, this.#stores)
    // A range without a size counts as an average one. Otherwise the limit would drop after a restart, and split the others.
    const limit = Math.round((this.#bytesPerStore * replicas) / Math.max(1, measured) / LARGE_RANGES_PER_STORE)
    const isLarge = limit > SMALL_BYTES && supportsLargeRanges(view.landscape.stores)
    this.largeLimit = isLarge ? Math.min(LARGE_BYTES, limit) : 0
  }

  /** Whether some store has no replica of the range. */
  hasSpareStore({ config }: RangeDescriptor): boolean {
    return this.#stores > config.voters.length + config.learners.length
  }

  /** The size limit in bytes, and the reason for it. */
  sizeLimit(range: RangeDescriptor): { readonly limit: number; readonly basis: string } {
    if (this.largeLimit > 0) return { limit: this.largeLimit, basis: "a sixteenth of a node's data, up to 16 GiB" }
    if (!this.hasSpareStore(range)) return { limit: SMALL_BYTES, basis: 'the default where every node holds the range' }
    const limit = Math.min(SMALL_BYTES, Math.max(SIZE_MIN_BYTES, Math.round(this.#bytesPerStore / RANGES_PER_STORE)))
    return { limit, basis: "an eighth of a node's data, from 64 to 256 MiB" }
  }
}
