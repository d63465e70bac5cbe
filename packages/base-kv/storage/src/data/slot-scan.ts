/** Scans one slot by merging the engine's pairs with the sealed memtables. The latest write wins. */
import { type Boundary, compareKeys } from '@base-kv/base'
import { SLOT_PREFIX_BYTES, slotKey, slotRange } from './data-keys.ts'
import { newestChange, type Memtable } from './memtable.ts'
import { keyBytes, keyText, textFrom } from './key-text.ts'
import type { EngineIterator, EngineView, Pair, Step } from '../engine.ts'
import { toPair } from './pair-meta.ts'
import { decodeOmitting, decodeValue } from './value-codec.ts'

export interface SlotScanOptions {
  readonly slot: number
  readonly boundary: Boundary
  readonly reverse: boolean
  readonly pageBytes: number
  readonly pagePairs: number
  readonly jumps: boolean
  /** See `ScanOptions`. */
  readonly keysOnly?: boolean
  readonly mayOmitValues?: boolean
}

/** The engine reads no more pairs at once. */
const DELETES_AHEAD_MAX = 1024
const NO_VALUE = new Uint8Array(0)

export class SlotScan {
  readonly #options: SlotScanOptions
  readonly #memtables: readonly Memtable[]
  readonly #cursors: Cursor[]
  readonly #iterator: EngineIterator
  #page: readonly Pair[] = []
  #at = 0
  #ended = false

  constructor(view: EngineView, memtables: readonly Memtable[], options: SlotScanOptions) {
    this.#options = options
    this.#memtables = memtables.filter((memtable) => memtable.slots.has(options.slot))
    this.#cursors = this.#memtables.map((memtable) => new Cursor(memtable, options))
    const { slot, boundary, reverse, pageBytes, pagePairs, jumps, keysOnly = false } = options
    const { mayOmitValues: keepsReferences = false } = options
    const bounds = slotRange(slot, boundary.start, boundary.end)
    this.#iterator = view.iterate({ ...bounds, reverse, pageBytes, pagePairs, jumps, keysOnly, keepsReferences })
  }

  /** Empty at the end. */
  async next({ from, pairs = this.#options.pagePairs }: Step = {}): Promise<readonly Pair[]> {
    const { pageBytes, keysOnly } = this.#options
    if (from !== undefined && this.#isAhead(from)) await this.#jump(from, pairs)
    const page: Pair[] = []
    for (let bytes = 0; bytes < pageBytes && page.length < pairs;) {
      if (this.#at === this.#page.length && !this.#ended) {
        if (keysOnly && page.length > 0) break
        await this.#readPage({ pairs: pairs + this.#hiddenAhead() })
      }
      const pair = this.#step()
      if (pair === null) break
      if (pair === undefined) continue
      page.push(pair)
      bytes += pair[0].length + pair[1].length
    }
    return page
  }

  close(): Promise<void> {
    return this.#iterator.close()
  }

  /**
   * How many of the engine's next pairs buffered deletes may hide, as they do at the head of a queue. It is 0 for the first page,
   * because those deletes may as well be far ahead.
   */
  #hiddenAhead(): number {
    return this.#page.length === 0 ? 0 : this.#cursors.reduce((sum, cursor) => sum + cursor.deletesAhead(), 0)
  }

  /** An engine iterator must not seek before its start. */
  #isAhead(from: Uint8Array): boolean {
    const { start } = this.#options.boundary
    return start === null || compareKeys(from, start) > 0
  }

  async #jump(from: Uint8Array, pairs: number): Promise<void> {
    for (const cursor of this.#cursors) cursor.jump(keyText(from))
    await this.#readPage({ from: slotKey(this.#options.slot, from), pairs })
  }

  async #readPage(step: Step): Promise<void> {
    this.#page = await this.#iterator.next(step)
    this.#at = 0
    this.#ended = this.#page.length === 0
  }

  /** The next pair; undefined for a key that is deleted, null at the end. */
  #step(): Pair | undefined | null {
    const changed = this.#nextChanged()
    const stored = this.#page[this.#at]
    if (stored === undefined) return changed === undefined ? null : this.#takeChange(changed)
    if (changed === undefined) return this.#takeStored(stored)
    const key = textFrom(stored[0], SLOT_PREFIX_BYTES)
    if (key === changed) {
      this.#at++
      return this.#takeChange(changed)
    }
    return key < changed !== this.#options.reverse ? this.#takeStored(stored) : this.#takeChange(changed)
  }

  /** The next key, in scan order, that any memtable changes. */
  #nextChanged(): string | undefined {
    let first: string | undefined
    for (const { key } of this.#cursors) {
      if (key !== undefined && (first === undefined || key < first !== this.#options.reverse)) first = key
    }
    return first
  }

  #takeChange(key: string): Pair | undefined {
    for (const cursor of this.#cursors) if (cursor.key === key) cursor.advance()
    const value = newestChange(this.#memtables, this.#options.slot, key)
    return value == null ? undefined : toPair(keyBytes(key), this.#options.keysOnly ? NO_VALUE : value)
  }

  #takeStored([key, value]: Pair): Pair {
    this.#at++
    const { keysOnly, mayOmitValues } = this.#options
    const decode = mayOmitValues ? decodeOmitting : decodeValue
    return toPair(key.subarray(SLOT_PREFIX_BYTES), keysOnly ? NO_VALUE : decode(key, value))
  }
}

/** Iterates over one memtable's changes to the slot, within the boundary. */
class Cursor {
  readonly #keys: readonly string[]
  readonly #changes: ReadonlyMap<string, unknown> | undefined
  readonly #step: number
  #at: number
  #left: number

  constructor(memtable: Memtable, { slot, boundary, reverse }: SlotScanOptions) {
    this.#keys = memtable.slots.get(slot)?.sortedKeys() ?? []
    this.#changes = memtable.slots.get(slot)?.changes
    const from = boundary.start === null ? 0 : firstAtOrAfter(this.#keys, keyText(boundary.start))
    const to = boundary.end === null ? this.#keys.length : firstAtOrAfter(this.#keys, keyText(boundary.end))
    this.#left = Math.max(0, to - from)
    this.#step = reverse ? -1 : 1
    this.#at = reverse ? to - 1 : from
  }

  get key(): string | undefined {
    return this.#left > 0 ? this.#keys[this.#at] : undefined
  }

  /** The number of its next changes that are all deletes. */
  deletesAhead(): number {
    const countMax = Math.min(this.#left, DELETES_AHEAD_MAX)
    let count = 0
    while (count < countMax && this.#changes?.get(this.#keys[this.#at + count * this.#step] as string) === null) count++
    return count
  }

  advance(): void {
    this.#at += this.#step
    this.#left--
  }

  /** Seeks to the first key at or after `key`. Forward only. */
  jump(key: string): void {
    const skipped = firstAtOrAfter(this.#keys, key) - this.#at
    this.#at += skipped
    this.#left -= skipped
  }
}

function firstAtOrAfter(keys: readonly string[], key: string): number {
  let low = 0
  for (let high = keys.length; low < high;) {
    const middle = (low + high) >> 1
    if ((keys[middle] as string) < key) low = middle + 1
    else high = middle
  }
  return low
}
