/** The longest gap between a leader's ticks in the current period and in the previous one. */
export class RecentStalls {
  readonly #periodMs: number
  #period = 0
  #currentMs = 0
  #previousMs = 0

  constructor(periodMs: number) {
    this.#periodMs = periodMs
  }

  get longestMs(): number {
    return Math.max(this.#currentMs, this.#previousMs)
  }

  add(nowMs: number, gapMs: number): void {
    const period = Math.floor(nowMs / this.#periodMs)
    if (period !== this.#period) {
      this.#previousMs = period === this.#period + 1 ? this.#currentMs : 0
      this.#currentMs = 0
      this.#period = period
    }
    this.#currentMs = Math.max(this.#currentMs, gapMs)
  }
}
