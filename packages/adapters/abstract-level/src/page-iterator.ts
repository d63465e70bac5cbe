/** An iterator over a cluster scan. Pages are read on demand. Without a snapshot, each is a separate read. */
import { AbstractIterator, type AbstractIteratorOptions } from 'abstract-level'
import { type Boundary, contains, limits } from '@base-kv/base'
import type { KeyValue } from '@base-kv/client/internal'
import { type KeyLimits, type KeyPrefix, scanRange } from './key-prefix.ts'
import type { Reader } from './level-snapshot.ts'

/** Iterator options from abstract-level, with the range options already encoded. */
export interface IteratorOptions extends KeyLimits {
  readonly reverse: boolean
  readonly values: boolean
}

type Entry = [key: Uint8Array, value: Uint8Array]

export class PageIterator<TDatabase, K, V> extends AbstractIterator<TDatabase, K, V> {
  readonly #client: Reader
  readonly #prefix: KeyPrefix
  readonly #options: IteratorOptions
  readonly #range: Boundary
  #pages: AsyncIterator<KeyValue[]>
  #page: KeyValue[] = []
  #at = 0

  constructor(db: TDatabase, options: IteratorOptions, deps: { readonly client: Reader; readonly prefix: KeyPrefix }) {
    super(db, options as unknown as AbstractIteratorOptions<K, V>)
    this.#client = deps.client
    this.#prefix = deps.prefix
    this.#options = options
    this.#range = deps.prefix.boundary(options)
    this.#pages = this.#scan(this.#range)
  }

  async _next(): Promise<Entry | undefined> {
    const [entry] = await this._nextv(1)
    return entry
  }

  /** Returns fewer than `size` entries at the end of a page, and none only at the end of the scan. */
  async _nextv(size: number): Promise<Entry[]> {
    if (this.#at === this.#page.length) {
      const next = await this.#pages.next()
      this.#page = next.done ? [] : next.value
      this.#at = 0
    }
    const items = this.#page.slice(this.#at, this.#at + size)
    this.#at += items.length
    return items.map(({ key, value }) => [this.#prefix.remove(key), value])
  }

  /** A target outside the iterator's range ends the iteration. */
  _seek(target: Uint8Array): void {
    const key = this.#prefix.add(target)
    const { start, end } = this.#range
    const previous = this.#pages
    if (!contains(this.#range, key)) this.#pages = this.#scan({ start: key, end: key })
    else if (this.#options.reverse) this.#pages = this.#scan({ start, end: this.#prefix.after(target) })
    else this.#pages = this.#scan({ start: key, end })
    this.#page = []
    this.#at = 0
    // No read is pending, so this closes the scan at once and cannot fail.
    void previous.return?.()
  }

  async _close(): Promise<void> {
    await this.#pages.return?.()
  }

  /** Sends no request before the first read. */
  #scan(range: Boundary): AsyncIterator<KeyValue[]> {
    const { reverse, values } = this.#options
    const remaining = this.limit - this.count
    // Avoids reading past the iterator's limit.
    const limit = remaining < limits.scanPageKeysMax ? { limit: remaining } : {}
    const pages = this.#client.scanPages({ ...scanRange(range), ...limit, keysOnly: !values, reverse })
    return pages[Symbol.asyncIterator]()
  }
}
