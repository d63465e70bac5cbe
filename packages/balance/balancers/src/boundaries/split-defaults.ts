/**
 * The size limits that apply where an operator has set none. Every range costs CPU time on all its voters, so a range splits for its
 * size only if another node can take a part, or if a copy of it would take too long or would not fit on a disk.
 */
import type { StoreId } from '@base-kv/base'
import type { RangeDescriptor } from '@base-kv/landscape'
import { rangeUsage, spareBytes, type View } from '@base-kv/runtime/internal'
import { countDownStores, isDecommissioning } from '../eligible.ts'

const GIB = 2 ** 30
/** A busy node repairs a range of the first size in about a minute, and moves one of the second for balance in half an hour. */
const COPY_BYTES = { min: 2 * GIB, max: 16 * GIB }
/** Between those sizes, if there are stores to take the parts, the data forms at least this many ranges, and no range exceeds a store's share. */
const RANGES_MIN = 3
/** A store's share assumes this many replicas, whatever the ranges have now, so that a missing voter changes no limit. */
const REPLICAS = 3
/** A disk that is nearly full lowers the limit no further than to this size, or to this many ranges for each store. */
const FLOOR = { bytes: GIB / 4, ranges: 16 }
/** A follower that needs a snapshot holds the range twice, so a range takes at most this share of a store's spare space. */
const SPARE_SHARE_MAX = 0.5
/** The rest of the size limit allows for growth, and for errors of the sizes. */
const MERGE_SHARE = 0.75
/** Ranges are small up to this share of `FLOOR`. The share is lower if some store lacks them, because a merge can then cause copies. */
const SMALL_SHARE = { everywhere: 1 / 4, spread: 1 / 16 }

export interface MergeLimit {
  readonly rule: string
  readonly limit: number
}

interface SizeLimit {
  readonly limit: number
  readonly basis: string
}

interface Room {
  readonly storeCount: number
  /** Whether a store that will not hold the whole range could take a part of it. */
  readonly hasSpareNode: boolean
  /** The most spare space on a store that lacks the range. */
  readonly spareElsewhere: number
  /** How much of a store's spare space the range may take. */
  readonly spareShare: number
}

export class SplitDefaults {
  /** The spare disk space of each store that stays in the cluster, the largest first. */
  readonly #spare: ReadonlyMap<StoreId, number>
  readonly #downCount: number
  /** The size of the service's data, counted once. */
  readonly #bytes: number
  readonly #replicasPerRange: number

  constructor(view: View) {
    const { landscape } = view
    const stores = landscape.stores.filter((store) => !isDecommissioning(store, view))
    this.#spare = new Map(
      stores.map((store) => [store.id, spareBytes(store)] as const).sort(([, a], [, b]) => b - a || 0),
    )
    this.#downCount = countDownStores(view)
    this.#replicasPerRange = view.replicasPerRange ?? 0
    const ranges = [...rangeUsage(landscape).values()]
    const sizes = ranges.flatMap(({ range }) => range.statistics.dataSize ?? [])
    // A range without a size counts as an average one. Otherwise the limit would drop after a restart, and split the others.
    this.#bytes = (sizes.reduce((a, b) => a + b, 0) * ranges.length) / Math.max(1, sizes.length)
  }

  /** The size in bytes above which the range splits, and the reason for it. */
  sizeLimit(range: RangeDescriptor): SizeLimit {
    const spareElsewhere = this.#usableSpareElsewhere(range)
    const storeCount = this.#spare.size
    const hasSpareNode = Number.isFinite(spareElsewhere) && storeCount > this.#replicasOf(range)
    return this.#limit(range, { storeCount, hasSpareNode, spareElsewhere, spareShare: SPARE_SHARE_MAX })
  }

  /** The size up to which a cold range absorbs its neighbour. */
  coldMergeLimit(left: RangeDescriptor): MergeLimit {
    return { rule: 'maxSizePerRange * 3 / 4', limit: MERGE_SHARE * this.#lastingLimit(left) }
  }

  /**
   * The size up to which ranges with load merge. Until their nodes are saturated, a boundary costs only idle time, and spreads any load
   * that moves there. So only small ranges merge until then.
   */
  warmMergeLimit(left: RangeDescriptor, isSaturated: boolean): MergeLimit {
    if (isSaturated) return { rule: 'maxSizePerRange', limit: this.#lastingLimit(left) }
    const share = this.#spare.size > membersOf(left).length ? SMALL_SHARE.spread : SMALL_SHARE.everywhere
    return { rule: 'maxSizeToMerge', limit: share * Math.min(COPY_BYTES.max, this.#floorBytes(this.#spare.size)) }
  }

  /** Whether the other stores have space for parts of the range, but none for the whole. */
  fitsOnlyInParts(range: RangeDescriptor): boolean {
    return (range.statistics.dataSize ?? 0) > this.#usableSpareElsewhere(range)
  }

  /** A limit that still holds if disk space shrinks, a full store gets some room, or the stores that are down return. */
  #lastingLimit(range: RangeDescriptor): number {
    const storeCount = this.#spare.size + this.#downCount
    const hasSpareNode = storeCount > this.#replicasOf(range)
    const spareElsewhere = this.#spareElsewhere(range)
    return this.#limit(range, { storeCount, hasSpareNode, spareElsewhere, spareShare: SPARE_SHARE_MAX / 2 }).limit
  }

  #limit(range: RangeDescriptor, { storeCount, hasSpareNode, spareElsewhere, spareShare }: Room): SizeLimit {
    const part = hasSpareNode
      ? Math.min(this.#bytes / RANGES_MIN, this.#shareBytes(storeCount))
      : Number.POSITIVE_INFINITY
    const byTime = Math.min(COPY_BYTES.max, Math.max(COPY_BYTES.min, part))
    const spare = Math.min(spareElsewhere, ...membersOf(range).flatMap((id) => this.#spare.get(id) ?? []))
    const byDisk = Math.max(this.#floorBytes(storeCount), spareShare * spare)
    if (byDisk < byTime) return { limit: Math.round(byDisk), basis: 'to leave disk space for a copy' }
    const basis = byTime < COPY_BYTES.max ? 'so that other nodes can take a part' : 'so that a replica is quick to copy'
    return { limit: Math.round(byTime), basis }
  }

  /** The replicas that a range has or is about to get. */
  #replicasOf(range: RangeDescriptor): number {
    return Math.max(this.#replicasPerRange, membersOf(range).length)
  }

  /** The most spare space on a store that lacks the range; Infinity if there is no such store. */
  #spareElsewhere(range: RangeDescriptor): number {
    const members = membersOf(range)
    for (const [id, spare] of this.#spare) if (!members.includes(id)) return spare
    return Number.POSITIVE_INFINITY
  }

  /** Like `#spareElsewhere`, but ignores a store that is too full for any split to help. */
  #usableSpareElsewhere(range: RangeDescriptor): number {
    const spare = this.#spareElsewhere(range)
    return spare < this.#floorBytes(this.#spare.size) ? Number.POSITIVE_INFINITY : spare
  }

  #floorBytes(storeCount: number): number {
    return Math.max(FLOOR.bytes, this.#shareBytes(storeCount) / FLOOR.ranges)
  }

  #shareBytes(storeCount: number): number {
    return this.#bytes / Math.max(1, storeCount / REPLICAS)
  }
}

const membersOf = ({ config }: RangeDescriptor): StoreId[] => [...config.voters, ...config.learners]
