/** In-memory pairs behind the engine interfaces, for the memory engine and simulated disks. */
import { entryKey } from './log/log-keys.ts'
import { firstFrom } from './first-from.ts'
import type { EngineIterator, IterateOptions, LogBatch, EngineView, Pair, Step, RequestedEntries } from './engine.ts'

/** Keys have one character per byte, so that string order is byte order. */
export type Pairs = Map<string, Uint8Array>
/** Null deletes. */
export type Change = readonly [key: string, value: Uint8Array | null]
type Write = (changes: readonly Change[], sync: boolean) => Promise<void>
/** Calls `run` when a simulated read completes. */
type Read = (run: () => void) => void

export function valueOf(pairs: Pairs, key: Uint8Array): Uint8Array | undefined {
  const value = pairs.get(text(key))
  return value && Buffer.from(value)
}

/** As `LogEngine.entries`. */
export function entriesOf(
  pairs: Pairs,
  logId: number,
  { from, to, bytesMax }: RequestedEntries,
): readonly Uint8Array[] {
  const entries: Uint8Array[] = []
  let bytes = 0
  for (let index = from; index <= to; index++) {
    const entry = valueOf(pairs, entryKey(logId, index))
    if (entry === undefined) break
    bytes += entry.length
    if (entries.length > 0 && bytes > bytesMax) break
    entries.push(entry)
  }
  return entries
}

/** Bytes of keys and values in [start, end). */
export function sizeBetween(pairs: Pairs, start: Uint8Array, end: Uint8Array): number {
  const from = text(start)
  const to = text(end)
  let bytes = 0
  for (const [key, value] of pairs) if (key >= from && key < to) bytes += key.length + value.length
  return bytes
}

export class PairsBatch implements LogBatch {
  readonly #changes: Change[] = []
  readonly #write: Write
  bytes = 0

  constructor(write: Write) {
    this.#write = write
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.#changes.push([text(key), Uint8Array.from(value)])
    this.bytes += key.length + value.length
  }

  del(key: Uint8Array): void {
    this.#changes.push([text(key), null])
    this.bytes += key.length
  }

  delEntries(logId: number, from: number, to: number): void {
    for (let index = from; index <= to; index++) this.del(entryKey(logId, index))
  }

  write({ sync }: { readonly sync: boolean }): Promise<void> {
    return this.#write(this.#changes, sync)
  }
}

/** Sorted keys, cached for views of the same map. */
const sortedOf = new WeakMap<Pairs, readonly string[]>()

function sortedKeys(pairs: Pairs): readonly string[] {
  const sorted = sortedOf.get(pairs) ?? [...pairs.keys()].sort()
  sortedOf.set(pairs, sorted)
  return sorted
}

/** A view of a map that must no longer change. */
export class PairsView implements EngineView {
  readonly #pairs: Pairs
  readonly #read: Read

  constructor(pairs: Pairs, read: Read = (run) => run()) {
    this.#pairs = pairs
    this.#read = read
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return valueOf(this.#pairs, key)
  }

  iterate(options: IterateOptions): EngineIterator {
    const sorted = sortedKeys(this.#pairs)
    const keys = sorted.slice(firstFrom(sorted, text(options.start)), firstFrom(sorted, text(options.end)))
    if (options.reverse) keys.reverse()
    return new PairsIterator(this.#pairs, keys, options, this.#read)
  }

  async close(): Promise<void> {}
  async [Symbol.asyncDispose](): Promise<void> {}
}

class PairsIterator implements EngineIterator {
  readonly #pairs: Pairs
  readonly #keys: readonly string[]
  readonly #options: IterateOptions
  readonly #read: Read
  #at = 0

  constructor(pairs: Pairs, keys: readonly string[], options: IterateOptions, read: Read) {
    this.#pairs = pairs
    this.#keys = keys
    this.#options = options
    this.#read = read
  }

  next(step: Step = {}): Promise<readonly Pair[]> {
    return new Promise((resolve) => this.#read(() => resolve(this.#page(step))))
  }

  async close(): Promise<void> {
    this.#at = this.#keys.length
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #page({ from, pairs }: Step): readonly Pair[] {
    const { pageBytes = 64 * 1024, pagePairs = 1000, keysOnly } = this.#options
    const pairsMax = pairs ?? pagePairs
    if (from !== undefined) this.#at = firstFrom(this.#keys, text(from))
    const page: Pair[] = []
    for (let bytes = 0; this.#at < this.#keys.length && page.length < pairsMax && bytes < pageBytes; this.#at++) {
      const key = this.#keys[this.#at] as string
      const value = Buffer.from((keysOnly ? null : this.#pairs.get(key)) ?? [])
      page.push([Buffer.from(key, 'latin1'), value])
      bytes += key.length + value.length
    }
    return page
  }
}

const text = (key: Uint8Array): string => Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1')
