/** The positions of one log's entries, at 12 bytes each. */

export interface Place {
  readonly segment: number
  readonly at: number
  readonly length: number
}

/** Cells per entry: segment, offset and length. Segment IDs start at 1; 0 means no entry. */
const WIDTH = 3
const SMALLEST = 16

export class Positions {
  #cells = new Uint32Array(SMALLEST * WIDTH)
  /** Place of entry `from` in the cells. */
  #head = 0
  #count = 0
  /** Index of the first entry. */
  from = 0

  get to(): number {
    return this.from + this.#count - 1
  }

  set(index: number, { segment, at, length }: Place): void {
    this.#cover(index)
    const cell = this.#cell(index)
    this.#cells[cell] = segment
    this.#cells[cell + 1] = at
    this.#cells[cell + 2] = length
  }

  /** Drops [from, to]. */
  drop(from: number, to: number): void {
    for (let index = Math.max(from, this.from); index <= Math.min(to, this.to); index++)
      this.#cells[this.#cell(index)] = 0
    while (this.#count > 0 && this.#cells[this.#cell(this.from)] === 0) {
      this.#head++
      this.#count--
      this.from++
    }
    while (this.#count > 0 && this.#cells[this.#cell(this.to)] === 0) this.#count--
    if (this.#count * 4 < this.#capacity && this.#capacity > SMALLEST) this.#move(0, 2 * this.#count)
  }

  /** The entries in the order of their indexes. */
  *[Symbol.iterator](): Generator<readonly [index: number, place: Place]> {
    for (let index = this.from; index <= this.to; index++) {
      const cell = this.#cell(index)
      const [segment = 0, at = 0, length = 0] = this.#cells.subarray(cell, cell + WIDTH)
      if (segment !== 0) yield [index, { segment, at, length }]
    }
  }

  get #capacity(): number {
    return this.#cells.length / WIDTH
  }

  #cell(index: number): number {
    return (this.#head + index - this.from) * WIDTH
  }

  /** Extends the span to include `index`. The cells in between are empty. */
  #cover(index: number): void {
    if (this.#count === 0) {
      this.from = index
      this.#head = 0
    }
    const before = Math.max(0, this.from - index)
    const count = Math.max(this.#count + before, index - this.from + 1)
    if (before > this.#head || this.#head - before + count > this.#capacity) this.#move(before, 2 * count)
    this.#head -= before
    this.from -= before
    this.#count = count
  }

  /** Reallocates the cells, leaving `before` free positions at the start. */
  #move(before: number, capacity: number): void {
    const cells = new Uint32Array(Math.max(SMALLEST, capacity) * WIDTH)
    cells.set(this.#cells.subarray(this.#head * WIDTH, (this.#head + this.#count) * WIDTH), before * WIDTH)
    this.#cells = cells
    this.#head = before
  }
}
