/** The lowest mean rate over 35 s, which is also the period of `npm run bench -- --suite elastic`. */
const PERIOD_S = 35

export class SlowestPeriod {
  /** Infinity until a whole period has passed. */
  rate = Number.POSITIVE_INFINITY
  #recent: number[] = []

  add(rate: number, seconds: number): void {
    this.#recent = [...this.#recent, ...Array.from({ length: seconds }, () => rate)].slice(-PERIOD_S)
    if (this.#recent.length === PERIOD_S)
      this.rate = Math.min(this.rate, this.#recent.reduce((a, b) => a + b) / PERIOD_S)
  }
}
