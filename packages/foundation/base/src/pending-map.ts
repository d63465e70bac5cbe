/**
 * A map for requests in flight, whose values are short-lived.
 *
 * V8 rebuilds a Map's table as entries come and go. The discarded tables of a long-lived Map still point to their values until
 * the next full collection, so every finished request would be copied to the old generation. Here they point to empty cells.
 */
export class PendingMap<K, V extends object> {
  readonly #cells = new Map<K, { value: V | undefined }>()

  get size(): number {
    return this.#cells.size
  }

  get(key: K): V | undefined {
    return this.#cells.get(key)?.value
  }

  set(key: K, value: V): void {
    this.#cells.set(key, { value })
  }

  /** Removes and returns the key's value. */
  take(key: K): V | undefined {
    const cell = this.#cells.get(key)
    if (cell === undefined) return undefined
    const { value } = cell
    cell.value = undefined
    this.#cells.delete(key)
    return value
  }

  /** In insertion order. Entries may be removed during the iteration. */
  *[Symbol.iterator](): IterableIterator<[K, V]> {
    for (const [key, { value }] of this.#cells) yield [key, value as V]
  }
}
