/**
 * How one quantity, load or bytes, is distributed over stores while a plan grows.
 *
 * Stores within a band around their share, which is the mean unless they have weights, count as balanced.
 * A move is made for this quantity only if one of its stores is outside the band. A move for a lower priority is allowed
 * only if it does not widen the gap between its stores, or keeps both well inside the band. So the priorities never undo
 * each other's moves, and noise within the band moves nothing.
 */
import type { StoreId } from '@base-kv/base'
import { type Evidence, percentText } from '@base-kv/runtime/internal'

export interface Quantity {
  /** The names in explanations. */
  readonly rule: string
  readonly noun: string
  /** Half the width of the band: this share of the mean, but at least `floor`. */
  readonly tolerance: number
  readonly floor: number
  /** The part of the band that a correction aims for, and that lower priorities may use. The rest absorbs noise. */
  readonly inner: number
}

/** A move must shift at most this share of the gap. Shifting all of it would only swap the stores' roles. */
const GAP_SHARE_MAX = 0.8

export class Distribution {
  readonly quantity: Quantity
  /** Whether the weights alone put some store's share clearly off the mean. */
  readonly hasUnequalShares: boolean
  readonly #totals: Map<StoreId, number>
  /** How far each store's share is above the mean. */
  readonly #allowances = new Map<StoreId, number>()
  readonly #mean: number
  readonly #band: number
  readonly #negligible: number
  /** The distance from the mean that calls for a move. */
  #trigger: number

  /**
   * @param totals of the stores that take part
   * @param items how many leaders or replicas make up the totals
   * @param weights of these stores or more, if their shares are to be in this proportion and not equal
   */
  constructor(quantity: Quantity, totals: Map<StoreId, number>, items: number, weights?: ReadonlyMap<StoreId, number>) {
    const sum = [...totals.values()].reduce((a, b) => a + b, 0)
    this.quantity = quantity
    this.#totals = totals
    this.#mean = sum / Math.max(1, totals.size)
    this.#band = Math.max(quantity.floor, quantity.tolerance * this.#mean)
    this.#trigger = this.#band
    this.#negligible = Math.min(this.#band / 100, sum / Math.max(1, items) / 10)
    const own = [...(weights ?? [])].filter(([id]) => totals.has(id))
    const allWeights = own.reduce((all, [, weight]) => all + weight, 0)
    for (const [id, weight] of own) {
      const allowance = (sum * weight) / allWeights - this.#mean
      this.#allowances.set(id, allowance)
      this.add(id, -allowance)
    }
    this.hasUnequalShares = [...this.#allowances.values()].some((one) => Math.abs(one) > this.#band)
  }

  get stores(): StoreId[] {
    return [...this.#totals.keys()]
  }

  /** The largest distance from the mean that a correction accepts. */
  get slack(): number {
    return this.quantity.inner * this.#band
  }

  /** A store's total, less what its share exceeds the mean by, so that stores of any weight compare directly. */
  of(store: StoreId): number {
    return this.#totals.get(store) ?? 0
  }

  add(store: StoreId, weight: number): void {
    if (this.#totals.has(store)) this.#totals.set(store, this.of(store) + weight)
  }

  move(from: StoreId, to: StoreId, weight: number): void {
    this.add(from, -weight)
    this.add(to, weight)
  }

  /**
   * Call once a move for this quantity is planned. The rest of the plan then also corrects the stores near the edge of
   * the band, which noise would otherwise push over it one by one.
   */
  beginCorrection(): void {
    this.#trigger = this.slack
  }

  /** 1 above the band, -1 below it, otherwise 0. */
  side(store: StoreId): number {
    const offset = (this.#totals.get(store) ?? this.#mean) - this.#mean
    return Math.abs(offset) > this.#trigger ? Math.sign(offset) : 0
  }

  /**
   * Whether `from` has clearly more than `to`.
   * @param isCorrecting as after `beginCorrection`
   */
  separates(from: StoreId, to: StoreId, isCorrecting: boolean): boolean {
    return this.of(from) - this.of(to) > (isCorrecting ? this.slack : this.#band)
  }

  /** The pairs of stores between which a move is called for: the heaviest source first, then the lightest target. */
  *imbalances(): Generator<readonly [from: StoreId, to: StoreId]> {
    const stores = [...this.#totals.keys()].sort((a, b) => this.of(b) - this.of(a) || (a < b ? -1 : 1))
    const lightestFirst = stores.toReversed()
    for (const from of stores) {
      for (const to of lightestFirst) {
        if (this.of(from) - this.of(to) <= this.#trigger || (this.side(from) <= 0 && this.side(to) >= 0)) break
        yield [from, to]
      }
    }
  }

  /** How much a move reduces the variance; 0 unless the gain is clear. */
  gain(from: StoreId, to: StoreId, weight: number): number {
    return this.#gain(this.of(from) - this.of(to), weight)
  }

  /** The gain per replica when several replicas of one range move at once. */
  meanGain(from: readonly StoreId[], to: readonly StoreId[], weight: number): number {
    const sum = (stores: readonly StoreId[]): number => stores.reduce((total, id) => total + this.of(id), 0)
    return this.#gain((sum(from) - sum(to)) / from.length, weight)
  }

  /** Matches as many sources as targets, so that the smallest gap is as large as possible. */
  pairs(from: readonly StoreId[], to: readonly StoreId[]): (readonly [from: StoreId, to: StoreId])[] {
    const ascending = (a: StoreId, b: StoreId): number => this.of(a) - this.of(b)
    const targets = to.toSorted(ascending)
    return from.toSorted(ascending).map((id, at) => [id, targets[at] as StoreId])
  }

  #gain(gap: number, weight: number): number {
    return this.matters(weight) && weight <= GAP_SHARE_MAX * gap ? weight * (gap - weight) : 0
  }

  /** Whether an item is heavy enough to be moved for this quantity. */
  matters(weight: number): boolean {
    return weight > 5 * this.#negligible
  }

  /** Whether a move does not widen the gap between its stores. */
  narrows(from: StoreId, to: StoreId, weight: number): boolean {
    return weight <= this.#negligible || weight <= this.of(from) - this.of(to)
  }

  /** Whether a move for a lower priority is acceptable. */
  allows(from: StoreId, to: StoreId, weight: number): boolean {
    if (this.narrows(from, to, weight)) return true
    const { slack } = this
    return this.of(to) + weight <= this.#mean + slack && this.of(from) - weight >= this.#mean - slack
  }

  allowsAll(from: readonly StoreId[], to: readonly StoreId[], weight: number): boolean {
    return this.pairs(from, to).every(([a, b]) => this.allows(a, b, weight))
  }

  /** A store's total, against the edge of the band that is nearer to it. */
  evidence(store: StoreId, name: string): Evidence {
    const { rule, noun } = this.quantity
    const allowance = this.#allowances.get(store) ?? 0
    const measured = this.of(store) + allowance
    const isHigh = this.of(store) >= this.#mean
    const limit = this.#mean + allowance + (isHigh ? this.#trigger : -this.#trigger)
    const share = this.#mean + allowance
    const offset = `${percentText(Math.abs(measured - share) / Math.max(1, share))} ${isHigh ? 'more' : 'less'}`
    const reason = `${name} has ${offset} than its share of ${noun}`
    return { rule, measured, limit, reason }
  }
}
