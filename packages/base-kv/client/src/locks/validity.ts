/** How long the key of a lease or lock is certain to exist, given its holder's renewals. They can be applied in any order. */

export interface Renewal {
  /** Counts the renewals in the order in which they were sent. */
  readonly number: number
  readonly sentMs: number
  /** Infinity if the renewal keeps the TTL. */
  readonly ttlMs: number
}

export class Validity {
  #sent = 0
  /** The latest renewal that was confirmed, with the TTL that the cluster reported. */
  #confirmed: Renewal
  /** The holder's latest confirmed choice of a TTL. It trusts no longer one, because the client that set that can take it back. */
  #requested: Renewal
  /**
   * The changes of the TTL that may be applied after `#confirmed`, each with the number of the last renewal that was sent
   * before its answer came. A change that was never answered can be applied at any time, so it stays.
   */
  readonly #changes = new Map<Renewal, number>()
  /** Stands in `#changes` for all changes that were never answered. */
  #unanswered: Renewal | undefined

  constructor(sentMs: number, ttlMs: number) {
    this.#confirmed = { number: 0, sentMs, ttlMs }
    this.#requested = this.#confirmed
  }

  /** The shortest TTL that the key may have. */
  get ttlMs(): number {
    return this.#least(({ ttlMs }) => ttlMs)
  }

  get untilMs(): number {
    return this.#least(({ sentMs, ttlMs }) => Math.max(sentMs, this.#confirmed.sentMs) + ttlMs)
  }

  /** A shorter TTL counts from now on, and a longer one only once it is confirmed. */
  sending(sentMs: number, ttlMs = Infinity): Renewal {
    const renewal = { number: ++this.#sent, sentMs, ttlMs }
    if (ttlMs < Infinity) this.#changes.set(renewal, Infinity)
    return renewal
  }

  confirmed(renewal: Renewal, ttlMs: number): void {
    if (this.#changes.has(renewal)) this.#changes.set(renewal, this.#sent)
    if (renewal.ttlMs < Infinity && renewal.number > this.#requested.number) this.#requested = renewal
    if (renewal.number < this.#confirmed.number) return
    this.#confirmed = { ...renewal, ttlMs }
    for (const [change, last] of this.#changes) if (last < renewal.number) this.#changes.delete(change)
  }

  failed(renewal: Renewal, mayBeApplied: boolean): void {
    if (!this.#changes.delete(renewal) || !mayBeApplied) return
    const earlier = this.#unanswered ?? renewal
    this.#changes.delete(earlier)
    const sentMs = Math.min(earlier.sentMs, renewal.sentMs)
    const ttlMs = Math.min(earlier.ttlMs, renewal.ttlMs)
    this.#changes.set((this.#unanswered = { ...renewal, sentMs, ttlMs }), Infinity)
  }

  #least(of: (renewal: Renewal) => number): number {
    return Math.min(of(this.#confirmed), of(this.#requested), ...Array.from(this.#changes.keys(), of))
  }
}
