/** Estimates a log's size from a running total recorded every 64 KiB. The error is below that plus one entry. */
const STEP = 64 * 1024

interface Mark {
  readonly index: number
  /** Bytes of all entries up to and with `index`. */
  readonly total: number
}

export class SizeMarks {
  #marks: Mark[] = []
  #total = 0

  add(index: number, bytes: number): void {
    this.#total += bytes
    if (this.#total - (this.#marks.at(-1)?.total ?? 0) >= STEP) this.#marks.push({ index, total: this.#total })
  }

  truncate(from: number): void {
    let cut = false
    for (; (this.#marks.at(-1)?.index ?? -1) >= from; cut = true) this.#marks.pop()
    if (cut) this.#total = this.#marks.at(-1)?.total ?? 0
  }

  compact(upTo: number): void {
    const before = this.#marks.findLastIndex((mark) => mark.index <= upTo)
    if (before > 0) this.#marks.splice(0, before)
  }

  reset(): void {
    this.#marks = []
    this.#total = 0
  }

  /** The index from which the log's tail holds at least `bytes`, or 0 if the log is smaller. */
  newest(bytes: number): number {
    const before = this.#marks.findLast(({ total }) => total <= this.#total - bytes)
    return before === undefined ? 0 : before.index + 1
  }

  /** Bytes of the entries after `index`, slightly overestimated. */
  since(index: number): number {
    let before = 0
    for (const mark of this.#marks) {
      if (mark.index > index) break
      before = mark.total
    }
    return this.#total - before
  }
}
