/**
 * A bounded sample of a stream, in which an item appears in proportion to its weight. Draws are a Poisson process over the
 * cumulative weight, so an item that is not drawn costs one subtraction. A full sample drops every second item and halves the rate.
 */
import type { Random } from '@base-kv/base'

const ITEMS_MAX = 256
const RANDOM_BOUND = 2 ** 32

export class WeightedSample<Item> {
  readonly #random: Random
  #items: Item[] = []
  #meanGap = 1
  #untilDraw = 0

  constructor(random: Random) {
    this.#random = random
  }

  get items(): readonly Item[] {
    return this.#items
  }

  /** @returns whether the next item is drawn; if so, call `keep` with it */
  draws(weight: number): boolean {
    return (this.#untilDraw -= weight) < 0
  }

  keep(item: Item): void {
    while (this.#untilDraw < 0) {
      if (this.#items.push(item) === ITEMS_MAX) {
        this.#items = this.#items.filter((_, at) => at % 2 === 1)
        this.#meanGap *= 2
      }
      this.#untilDraw -= this.#meanGap * Math.log((this.#random.below(RANDOM_BOUND) + 0.5) / RANDOM_BOUND)
    }
  }
}
