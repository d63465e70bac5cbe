/**
 * Bounds the number of ranges on a store. A `maxRangesPerStore` that is set counts every range. The default only bounds what load
 * splits make: it ignores large and pinned ranges, and allows more cold ones, which merges remove later.
 */
import type { StoreId } from '@base-kv/base'
import type { RangeDescriptor } from '@base-kv/landscape'
import { countText, type Finding, leaderWorkOf, rangeUsage, type View } from '@base-kv/runtime/internal'
import type { Findings } from '../findings.ts'

export const defaultRangesPerStore = (cores: number): number => Math.max(16, 4 * cores)

/** The lightest half that a load split makes has this share of `maxLoadPerRange`. */
const COLD_SHARE = 0.1
/** A moving hot spot leaves cold ranges, which stay if merges are off. */
const SMALL_RANGES_FACTOR = 4

interface Count {
  active: number
  small: number
}

export class RangeCap {
  readonly #view: View
  readonly #findings: Findings
  readonly #isSet: boolean
  /** Including planned ranges. */
  readonly #counts = new Map<StoreId, Count & { readonly limit: number }>()

  constructor(view: View, findings: Findings) {
    this.#view = view
    this.#findings = findings
    this.#isSet = !view.defaultedRules?.has('maxRangesPerStore')
    for (const { id, ranges, statistics } of view.landscape.stores) {
      // Use the store's own cores, so that nodes of different sizes agree on the default.
      const cores = statistics['cpu.cores']
      const limit = cores && !this.#isSet ? defaultRangesPerStore(cores) : (view.rules.maxRangesPerStore ?? 0)
      const count = this.#isSet ? { active: ranges.length, small: 0 } : this.#count(ranges)
      this.#counts.set(id, { ...count, limit })
    }
  }

  /** Counts a planned split. */
  add(range: RangeDescriptor): void {
    for (const member of membersOf(range)) {
      const count = this.#counts.get(member)
      if (!count) continue
      count.active++
      if (!this.#isSet) count.small++
    }
  }

  /** Why no further range fits on some member. */
  obstacle(range: RangeDescriptor): Finding | null {
    for (const member of membersOf(range)) {
      const count = this.#counts.get(member)
      if (!count) continue
      const { active, small, limit } = count
      const blocked = { status: 'blocked', rule: 'maxRangesPerStore' } as const
      const name = this.#findings.name(member)
      if (active >= limit) {
        const reason = `${name} holds ${countText(active, this.#isSet ? 'range' : 'small, busy, unpinned range')}, and maxRangesPerStore allows ${limit}`
        return { ...blocked, measured: active, limit, reason }
      }
      if (small >= SMALL_RANGES_FACTOR * limit) {
        const reason = `${name} holds ${small} small ranges and may hold ${SMALL_RANGES_FACTOR * limit}, so some must first be merged or pinned`
        return { ...blocked, measured: small, limit: SMALL_RANGES_FACTOR * limit, reason }
      }
    }
    return null
  }

  #count(ranges: readonly RangeDescriptor[]): Count {
    const { rules, pins } = this.#view
    // If large ranges counted, a cluster with much data could never split for load.
    const largeBytes = (rules.maxSizePerRange ?? 0) / 4 || Number.POSITIVE_INFINITY
    const count = { active: 0, small: 0 }
    for (const range of ranges) {
      if ((range.statistics.dataSize ?? 0) >= largeBytes || pins?.splits.has(range.id)) continue
      count.small++
      if (this.#isActive(range)) count.active++
    }
    return count
  }

  #isActive({ id }: RangeDescriptor): boolean {
    const { landscape, rules, defaultedRules } = this.#view
    const usage = rangeUsage(landscape).get(id)
    if (!usage) return false
    if (usage.range.hints.some(({ type }) => type === 'fanout_split_hinter')) return true
    const limit = COLD_SHARE * (rules.maxLoadPerRange ?? 0)
    if (!defaultedRules?.has('maxLoadPerRange')) return usage.reads + usage.writes > limit
    // A range can be hot by IO density at any rate.
    return leaderWorkOf(usage, 'current') > (defaultedRules.has('maxIODensityPerRange') ? limit : 0)
  }
}

const membersOf = ({ config }: RangeDescriptor): StoreId[] => [...config.voters, ...config.learners]
