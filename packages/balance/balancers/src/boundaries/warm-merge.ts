/** The default merge of ranges that have load: it is made when their boundary costs more than it gains. */
import { formatSize, type RangeId, type StoreId } from '@base-kv/base'
import type { RouteEntry } from '@base-kv/landscape'
import {
  type Evidence,
  type Finding,
  leaderWorkOf,
  type RangeUsage,
  rangeUsage,
  type View,
} from '@base-kv/runtime/internal'
import { BoundaryRelief, type Relief, reliefFigures, reliefOf, reliefText } from './boundary-relief.ts'
import { payoff } from '../load/payoff.ts'
import { SplitDefaults } from './split-defaults.ts'

/** Adjacent ranges. */
export interface Pair {
  readonly left: RouteEntry
  readonly right: RouteEntry
}

export const pairText = ({ left, right }: Pair): string => `ranges ${left.range.id} and ${right.range.id}`

export const tooLarge = (pair: Pair, size: { rule: string; measured: number; limit: number }): Finding => ({
  ...size,
  status: 'ok',
  reason: `${pairText(pair)} hold ${formatSize(size.measured)}, and merge only up to ${formatSize(size.limit)}`,
})

const effectText = (pair: Pair, relief: Relief): string => `merging ${pairText(pair)} ${reliefText(relief)}`

type Estimate = Finding | { readonly relief: Relief; readonly load: number; readonly mark: string }

export class WarmMerges {
  /** By left range. */
  readonly #estimates = new Map<RangeId, Estimate>()
  /** The leaders for which a merge is due. Each estimate assumes that their other ranges stay. */
  readonly #merging = new Set<StoreId>()
  /** The age of a mark is known up to this time. */
  readonly #lastedMaxMs: number

  /** Null if an operator's rule says which ranges split or merge. */
  static of(view: View, pairs: () => readonly Pair[]): WarmMerges | null {
    const { hasDefaultSplits, defaultedRules, rules } = view
    const isDefault = hasDefaultSplits && Object.keys(rules).every((rule) => defaultedRules?.has(rule))
    return isDefault ? new WarmMerges(view, pairs()) : null
  }

  private constructor(view: View, pairs: readonly Pair[]) {
    this.#lastedMaxMs = view.rules.coldForMs as number
    if (pairs.length === 0) return
    const boundaries = new BoundaryRelief(view)
    const defaults = new SplitDefaults(view)
    for (const { left, right } of pairs) {
      const [a, b] = [left, right].map(({ range }) => rangeUsage(view.landscape).get(range.id)) as [
        RangeUsage,
        RangeUsage,
      ]
      const limit = defaults.warmMergeLimit(left.range, boundaries.isSaturated(a))
      const size = { measured: (a.bytes ?? 0) + (b.bytes ?? 0), ...limit }
      if (size.measured > size.limit) {
        this.#estimates.set(left.range.id, tooLarge({ left, right }, size))
        continue
      }
      const relief = leastRelief(boundaries, a, b)
      const sides = { rule: 'relief', measured: Math.round(reliefOf(relief)), limit: 0, figures: reliefFigures(relief) }
      this.#estimates.set(
        left.range.id,
        reliefOf(relief) >= 1
          ? {
              relief,
              load: leaderWorkOf(a, 0) + leaderWorkOf(b, 0),
              mark: ` ${right.range.id} ${right.range.ver.high}`,
            }
          : {
              ...sides,
              status: 'ok',
              reason: `${effectText({ left, right }, relief)}; they merge if that would lower it, or when they are idle`,
            },
      )
    }
  }

  /** Constant for as long as a merge with the next range would help; empty if it would not. */
  markOf({ range }: RouteEntry): string {
    const estimate = this.#estimates.get(range.id)
    return estimate && 'mark' in estimate ? estimate.mark : ''
  }

  /**
   * @param lastedMs the age of the mark
   * @returns why the pair merges or not; undefined if it is not warm
   */
  judge({ left, right }: Pair, lastedMs: number): Evidence | Finding | undefined {
    const estimate = this.#estimates.get(left.range.id)
    if (estimate === undefined || 'status' in estimate) return estimate
    const { relief, load } = estimate
    const { waitMs, ...sum } = payoff({
      kind: 'merge',
      relief: reliefOf(relief),
      lastedMs,
      lastedMaxMs: this.#lastedMaxMs,
      load,
      bytes: relief.bytes,
    })
    const effect = effectText({ left, right }, relief)
    const evidence = {
      ...sum,
      figures: { ...reliefFigures(relief), ...sum.figures },
      reason: `${effect}; ${sum.reason}`,
    }
    if (waitMs === Number.POSITIVE_INFINITY) return { ...evidence, status: 'ok' }
    if (waitMs > 0) return { ...evidence, status: 'waiting', waitMs }
    const leaders = [left.store.id, right.store.id]
    if (leaders.some((id) => this.#merging.has(id)))
      return { ...evidence, status: 'waiting', reason: `${effect}, but other ranges merge first` }
    for (const id of leaders) this.#merging.add(id)
    return evidence
  }
}

/** A merge must help both over minutes and now, and whether or not other ranges are copied. */
function leastRelief(boundaries: BoundaryRelief, left: RangeUsage, right: RangeUsage): Relief {
  let least: Relief | undefined
  for (const measure of [1, 0]) {
    for (const copies of boundaries.copyModes(left)) {
      const relief = boundaries.ofMerge(left, right, { measure, copies })
      if (reliefOf(relief) <= 0) return relief
      if (least === undefined || reliefOf(relief) < reliefOf(least)) least = relief
    }
  }
  return least as Relief
}
