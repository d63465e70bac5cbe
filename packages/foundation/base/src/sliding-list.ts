/**
 * A deque with amortized O(1) `shift`. With ten thousand cached log entries, `Array.shift` and `splice`, which move all
 * remaining items, cost more than writing an entry.
 */

/** The array is compacted once more than this many slots, and more than half of all, are unused. */
const UNUSED_MIN = 64

export class SlidingList<T> {
  // Invariant: the slots before `#first` are undefined, so that removed items can be garbage-collected.
  #items: (T | undefined)[] = []
  #first = 0

  get length(): number {
    return this.#items.length - this.#first
  }

  at(index: number): T | undefined {
    return index < 0 ? undefined : this.#items[this.#first + index]
  }

  push(item: T): void {
    this.#items.push(item)
  }

  pop(): T | undefined {
    return this.length > 0 ? this.#items.pop() : undefined
  }

  shift(): T | undefined {
    if (this.length === 0) return undefined
    const item = this.#items[this.#first]
    this.#items[this.#first++] = undefined
    if (this.#first > UNUSED_MIN && 2 * this.#first > this.#items.length) {
      this.#items = this.#items.slice(this.#first)
      this.#first = 0
    }
    return item
  }

  slice(from: number, to = this.length): T[] {
    return this.#items.slice(this.#first + from, this.#first + to) as T[]
  }

  clear(): void {
    this.#items = []
    this.#first = 0
  }
}
