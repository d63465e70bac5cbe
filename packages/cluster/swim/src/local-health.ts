/**
 * The local health multiplier (Lifeguard, section IV-A). A CPU-starved node handles acks late and would suspect healthy
 * members, so its probe interval and timeouts grow with its score.
 */
export class LocalHealth {
  readonly #max: number
  #score = 0

  /** @param max the largest multiplier */
  constructor(max: number) {
    this.#max = max
  }

  /** 1 when healthy. */
  get multiplier(): number {
    return this.#score + 1
  }

  change(by: number): void {
    this.#score = Math.max(0, Math.min(this.#max - 1, this.#score + by))
  }
}
