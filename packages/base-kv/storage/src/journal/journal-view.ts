/** A key-ordered view of the journal, for the scan at startup. */
import { assert } from '@base-kv/base'
import type { EngineIterator, EngineSlice, IterateOptions, LogView, Pair, SlicePart, Step } from '../engine.ts'
import { firstFrom } from '../first-from.ts'
import { entryKey, isEntryKey, logKeys, readEntryKey } from '../log/log-keys.ts'
import { type Contents, isOwn } from './contents.ts'
import type { Place } from './positions.ts'

interface Item {
  readonly key: Uint8Array
  /** A record's value, or an entry's position, so that adjacent entries can be read together. */
  readonly at: Uint8Array | Place
}

/** Bytes read per round of `together`. The last entry may exceed it. */
const TOGETHER_BYTES = 4 * 1024 * 1024

export class JournalView implements LogView {
  readonly #contents: Contents
  readonly #version: number
  /** Log ids in order. */
  #ids: readonly number[] | null = null

  constructor(contents: Contents) {
    this.#contents = contents
    this.#version = contents.version
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.contents.get(key)
  }

  iterate(options: IterateOptions): EngineIterator {
    return new JournalIterator(this, options)
  }

  async *together(slices: readonly EngineSlice[]): AsyncGenerator<readonly SlicePart[]> {
    let open = slices.map((bounds, slice) => ({ slice, items: this.items(bounds, false) }))
    while (open.length > 0) {
      const bytes = TOGETHER_BYTES / open.length
      const taken: Item[][] = []
      // If large entries exhaust the budget, the skipped slices go first in the next round.
      for (let sum = 0; taken.length < open.length && sum < TOGETHER_BYTES;) {
        const items = take((open[taken.length] as (typeof open)[number]).items, { bytes, count: Infinity })
        taken.push(items)
        for (const { at } of items) sum += at.length
      }
      const had = open.slice(0, taken.length)
      const pairs = this.read(taken.flat())
      let from = 0
      yield had.map(({ slice }, at) => ({ slice, pairs: pairs.slice(from, (from += taken[at]?.length ?? 0)) }))
      open = [...open.slice(taken.length), ...had.filter((_, at) => taken[at]?.length !== 0)]
    }
  }

  read(items: readonly Item[]): Pair[] {
    const places = items.flatMap(({ at }) => (at instanceof Uint8Array ? [] : [at]))
    const sorted = places.toSorted((a, b) => a.segment - b.segment || a.at - b.at)
    const entries = new Map(this.contents.read(sorted).map((entry, i) => [sorted[i], entry]))
    return items.map(({ key, at }) => [
      key,
      at instanceof Uint8Array ? Uint8Array.from(at) : (entries.get(at) as Buffer),
    ])
  }

  async close(): Promise<void> {}
  async [Symbol.asyncDispose](): Promise<void> {}

  get contents(): Contents {
    assert(this.#contents.version === this.#version, 'the journal is not written to under a view')
    return this.#contents
  }

  *items({ start, end }: EngineSlice, reverse: boolean): Generator<Item> {
    const records = this.#records({ start, end })
    const entries = (): Generator<Item> => this.#entries(numbersOf(start), numbersOf(end), reverse)
    const isBefore = ({ key }: Item): boolean => Buffer.compare(key, logKeys.entries.start) < 0
    const before = records.filter(isBefore)
    const after = records.filter((item) => !isBefore(item))
    if (reverse) yield* after.reverse()
    else yield* before
    yield* entries()
    if (reverse) yield* before.reverse()
    else yield* after
  }

  #records({ start, end }: EngineSlice): Item[] {
    // Fast path for the scan of each range's entries at startup, where there are no records.
    if (isEntryKey(start) && Buffer.compare(end, logKeys.entries.end) <= 0) return []
    return [...this.contents.records]
      .filter(([name]) => !isOwn(name))
      .map(([name, at]): Item => ({ key: Buffer.from(name, 'latin1'), at }))
      .filter(({ key }) => Buffer.compare(start, key) <= 0 && Buffer.compare(key, end) < 0)
      .sort((a, b) => Buffer.compare(a.key, b.key))
  }

  /** The entries in [start, end). */
  *#entries(start: Numbers, end: Numbers, reverse: boolean): Generator<Item> {
    this.#ids ??= [...this.contents.logs.keys()].sort((a, b) => a - b)
    const ids = this.#ids
    const first = firstFrom(ids, start.logId)
    const last = firstFrom(ids, end.logId + (end.index > 0 ? 1 : 0)) - 1
    const step = reverse ? -1 : 1
    for (let i = reverse ? last : first; i >= first && i <= last; i += step) {
      const logId = ids[i] as number
      const log = this.contents.logs.get(logId)
      if (log === undefined) continue
      const from = logId === start.logId ? Math.max(start.index, log.from) : log.from
      const to = logId === end.logId ? Math.min(end.index - 1, log.to) : log.to
      for (let index = reverse ? to : from; index >= from && index <= to; index += step) {
        const at = log.get(index)
        if (at !== undefined) yield { key: entryKey(logId, index), at }
      }
    }
  }
}

interface Numbers {
  readonly logId: number
  readonly index: number
}

/** The log ID and index of the first entry key at or after `bound`. */
function numbersOf(bound: Uint8Array): Numbers {
  if (!isEntryKey(bound)) return { logId: Buffer.compare(bound, logKeys.entries.start) < 0 ? 0 : Infinity, index: 0 }
  const key = Buffer.alloc(17)
  key.set(bound)
  return readEntryKey(key)
}

class JournalIterator implements EngineIterator {
  readonly #view: JournalView
  readonly #options: IterateOptions
  #items: Generator<Item>

  constructor(view: JournalView, options: IterateOptions) {
    this.#view = view
    this.#options = options
    this.#items = view.items(options, options.reverse === true)
  }

  async next({ from, pairs }: Step = {}): Promise<readonly Pair[]> {
    const { pageBytes = 64 * 1024, pagePairs = 1000, end } = this.#options
    if (from !== undefined) this.#items = this.#view.items({ start: from, end }, false)
    const page = take(this.#items, { bytes: pageBytes, count: pairs ?? pagePairs })
    return this.#options.keysOnly === true ? page.map(({ key }) => [key, new Uint8Array(0)]) : this.#view.read(page)
  }

  async close(): Promise<void> {}
  async [Symbol.asyncDispose](): Promise<void> {}
}

/** Takes items until either limit is reached, and at least one. */
function take(items: Generator<Item>, { bytes, count }: { readonly bytes: number; readonly count: number }): Item[] {
  const taken: Item[] = []
  for (let sum = 0; taken.length < count && sum < bytes;) {
    const { value: item, done } = items.next()
    if (done === true) break
    taken.push(item)
    sum += item.key.length + item.at.length
  }
  return taken
}
