/**
 * The size limit that applies where an operator has set none. Every range costs CPU on all its voters, so the limit
 * grows with the data, and depends on whether a further range lets data move to another node.
 */
import type { StoreId } from '@base-kv/base/internal'
import { type RangeDescriptor, supportsFewRanges, supportsLargeRanges } from '@base-kv/landscape/internal'
import { rangeUsage, spareBytes, type View } from '@base-kv/runtime/internal'
import { isDecommissioning } from '../eligible.ts'

/** The lowest default size limit. */
export const SIZE_MIN_BYTES = 64 * 1_048_576
/** A range of this size moves in about 9 s, or 40 s under load. */
const SMALL_BYTES = 256 * 1_048_576
/** Data can be spread evenly if no range is larger than this part of a store's share. */
const RANGES_PER_STORE = 8
/** Beyond `SMALL_BYTES`, ranges grow so that a store keeps between this many and twice as many. */
const LARGE_RANGES_PER_STORE = 16
/** A range of this size takes over half an hour to move under load. Beyond it, the number of ranges grows again. */
const LARGE_BYTES = 16 * 1_073_741_824

/** Where every store holds a range, a split only bounds what a failed copy must repeat. */
const UNSPREAD_BYTES = 2 * 1_073_741_824
const UNSPREAD_RANGES = 3
/** A follower that needs a snapshot holds the range twice, so a range takes at most this share of any store's spare space. */
const SPARE_SHARE_MAX = 0.5

export interface MergeLimit {
  readonly rule: string
  readonly limit: number
}

/** The last quarter of the size limit allows for growth, and for errors of the sizes. */
const MERGE_SHARES = { '/ 4': 0.25, '/ 2': 0.5, '* 3 / 4': 0.75 } as const

const mergeLimit = (splitBytes: number, share: keyof typeof MERGE_SHARES): MergeLimit => ({
  rule: `maxSizePerRange ${share}`,
  limit: MERGE_SHARES[share] * splitBytes,
})

interface SizeLimit {
  readonly limit: number
  readonly basis: string
}

export class SplitDefaults {
  readonly #stores: readonly StoreId[]
  /** Also those that are down and may return. */
  readonly #knownStores: readonly StoreId[]
  readonly #bytesPerStore: number
  /** The limit for every range of a store with much data; 0 if the stores have little. */
  readonly #largeLimit: number
  /** The limit for a range that every store holds; 0 while an older release runs. */
  readonly #unspreadLimit: number
  /** The same with half the spare space. Merges go by it, so that changes in free space do not undo them. */
  readonly #lastingLimit: number

  constructor(view: View) {
    const { landscape, health } = view
    const stores = landscape.stores.filter((store) => !isDecommissioning(store, view))
    const down = [...health].flatMap(([id, { isLive }]) => (isLive || landscape.retired?.includes(id) ? [] : id))
    this.#stores = stores.map(({ id }) => id)
    this.#knownStores = [...this.#stores, ...down]
    let [bytes, measured, replicas] = [0, 0, 0]
    for (const { range } of rangeUsage(view.landscape).values()) {
      const { statistics, config } = range
      replicas += config.voters.length
      if (statistics.dataSize === undefined) continue
      bytes += statistics.dataSize * config.voters.length
      measured += config.voters.length
    }
    this.#bytesPerStore = bytes / Math.max(1, this.#stores.length)
    // A range without a size counts as an average one. Otherwise the limit would drop after a restart, and split the others.
    const heldBytes = (this.#bytesPerStore * replicas) / Math.max(1, measured)
    const limit = Math.round(heldBytes / LARGE_RANGES_PER_STORE)
    const isLarge = limit > SMALL_BYTES && supportsLargeRanges(view.landscape.stores)
    this.#largeLimit = isLarge ? Math.min(LARGE_BYTES, limit) : 0
    const unspread = Math.min(LARGE_BYTES, Math.max(UNSPREAD_BYTES, Math.round(heldBytes / UNSPREAD_RANGES)))
    const spare = Math.min(...stores.map(spareBytes))
    const fitting = (share: number): number =>
      supportsFewRanges(landscape.stores)
        ? Math.min(unspread, Math.max(SMALL_BYTES, this.#largeLimit, Math.round(share * spare)))
        : 0
    this.#unspreadLimit = fitting(SPARE_SHARE_MAX)
    this.#lastingLimit = fitting(SPARE_SHARE_MAX / 2)
  }

  /** The size limit in bytes, and the reason for it. */
  sizeLimit(range: RangeDescriptor): SizeLimit {
    if (this.#unspreadLimit === 0 || this.#hasSpareStore(range)) return this.#spreadLimit(range)
    return {
      limit: this.#unspreadLimit,
      basis: 'where every node holds the range, a third of the data from 2 to 16 GiB, or less if disk space is short',
    }
  }

  /** The size up to which a cold range absorbs its neighbour, where the size limit has grown; otherwise null. */
  coldMergeLimit(left: RangeDescriptor): MergeLimit | null {
    if (this.#isEverywhere(left)) return mergeLimit(this.#lastingLimit, '* 3 / 4')
    return this.#largeLimit > 0 ? mergeLimit(this.#largeLimit, '/ 2') : null
  }

  /**
   * The same for ranges with load.
   * @param isCostly whether their nodes are saturated, and the merge copies nothing
   */
  warmMergeLimit(left: RangeDescriptor, isCostly: boolean): MergeLimit {
    const limit = isCostly && this.#isEverywhere(left) ? this.#lastingLimit : this.#spreadLimit(left).limit
    return mergeLimit(limit, isCostly ? '* 3 / 4' : '/ 4')
  }

  /** Whether there are more stores than the range has members. */
  #hasSpareStore({ config }: RangeDescriptor): boolean {
    return this.#stores.length > config.voters.length + config.learners.length
  }

  /** False while a member is being replaced, so that ranges do not grow just before they are copied. */
  #isEverywhere({ config: { voters, learners } }: RangeDescriptor): boolean {
    return this.#unspreadLimit > 0 && this.#knownStores.every((id) => voters.includes(id) || learners.includes(id))
  }

  #spreadLimit(range: RangeDescriptor): SizeLimit {
    if (this.#largeLimit > 0) return { limit: this.#largeLimit, basis: "a sixteenth of a node's data, up to 16 GiB" }
    if (!this.#hasSpareStore(range))
      return { limit: SMALL_BYTES, basis: 'the default while a node runs release 0.4.0 or earlier' }
    const limit = Math.min(SMALL_BYTES, Math.max(SIZE_MIN_BYTES, Math.round(this.#bytesPerStore / RANGES_PER_STORE)))
    return { limit, basis: "an eighth of a node's data, from 64 to 256 MiB" }
  }
}
