/**
 * An iterator that returns pairs only after LevelDB has confirmed that it read them without error.
 *
 * LevelDB skips a block that it cannot read, which exposes older versions and deleted keys from other tables.
 * classic-level reports that error only when an iterator ends. So pairs are read in runs: each run is a native iterator
 * with a limit, over the same snapshot, and is read to its end before any of its pairs is returned.
 */
import { assert, KvError } from '@base-kv/base'
import type { ClassicLevel } from 'classic-level'
import type { EngineIterator, IterateOptions, Pair, Step } from '../engine.ts'

export type Database = ClassicLevel<Uint8Array, Uint8Array>
export type Snapshot = ReturnType<Database['snapshot']>

/** Bounds of one native read. A closed iterator keeps its last read in memory, unseen by V8, until it is collected. */
const PAGE_PAIRS_MAX = 128
const PAGE_BYTES_MAX = 32 * 1024
const RUN_PAIRS_MAX = 1024
/** Runs are sized for RUN_BYTES. One that exceeds RUN_BYTES_MAX before its limit is repeated with a lower limit. */
const RUN_BYTES = 128 * 1024
const RUN_BYTES_MAX = 512 * 1024
/**
 * abstract-level stops at `limit` without calling the addon again, so the status would never be fetched. The addon reads
 * only the low 32 bits of the limit. With this offset it ends the iterator itself and reports the status.
 */
const NATIVE_LIMIT_OFFSET = 2 ** 32
const NOTHING = new Uint8Array(0)

/** What all reads of one database share. */
export interface ReadSource {
  readonly database: Database
  /** Mean pair size in the most recent run: the first estimate for a new iterator. */
  pairBytes: number
  readError(thrown: unknown): KvError
}

export class CheckedIterator implements EngineIterator {
  readonly #source: ReadSource
  readonly #snapshot: Snapshot
  readonly #options: IterateOptions
  readonly #onClose: () => void
  #start: Uint8Array
  /** Empty before the first run and after a jump. */
  #run: readonly Pair[] = []
  #at = 0
  #pairBytes: number
  #isLastRun = false
  #reading: Promise<void> | null = null
  #closed = false

  constructor(source: ReadSource, snapshot: Snapshot, options: IterateOptions, onClose: () => void) {
    this.#source = source
    this.#snapshot = snapshot
    this.#options = options
    this.#onClose = onClose
    this.#start = options.start
    this.#pairBytes = source.pairBytes
  }

  async next({ from, pairs = this.#options.pagePairs ?? RUN_PAIRS_MAX }: Step = {}): Promise<readonly Pair[]> {
    if (this.#closed) throw new KvError('StorageFailed', 'the iterator is closed')
    if (from !== undefined) {
      this.#start = from
      this.#run = []
      this.#at = 0
      this.#isLastRun = false
    }
    if (this.#at === this.#run.length && !this.#isLastRun) {
      this.#reading = this.#nextRun(pairs)
      await this.#reading
    }
    const first = this.#at
    const end = Math.min(this.#run.length, first + Math.max(1, pairs))
    const { pageBytes = 2 * PAGE_BYTES_MAX } = this.#options
    for (let bytes = 0; this.#at < end && bytes <= pageBytes; this.#at++) bytes += sizeOf(this.#run[this.#at] as Pair)
    return this.#run.slice(first, this.#at)
  }

  async close(): Promise<void> {
    this.#closed = true
    // The caller of `next` receives the error.
    await this.#reading?.catch(() => {})
    this.#onClose()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #nextRun(requested: number): Promise<void> {
    const readAhead = Math.max(1, requested, 2 * this.#run.length)
    let limit = Math.min(readAhead, RUN_PAIRS_MAX, Math.ceil(RUN_BYTES / this.#pairBytes))
    for (;;) {
      const { pairs, bytes, isChecked } = await this.#read(limit).catch((thrown: unknown) => {
        throw this.#source.readError(thrown)
      })
      assert(pairs.length <= limit, 'classic-level applies the limit of an iterator')
      if (bytes > 0) this.#source.pairBytes = this.#pairBytes = bytes / pairs.length
      if (isChecked) {
        this.#run = pairs
        this.#at = 0
        this.#isLastRun = pairs.length < limit
        return
      }
      limit = pairs.length
    }
  }

  async #read(limit: number): Promise<{ pairs: Pair[]; bytes: number; isChecked: boolean }> {
    const { end, reverse = false, keysOnly = false, jumps = false } = this.#options
    const last = this.#run.at(-1)?.[0]
    const bounds = last === undefined || reverse ? { gte: this.#start, lt: last ?? end } : { gt: last, lt: end }
    const iterator = this.#source.database.iterator({
      ...bounds,
      reverse,
      limit: NATIVE_LIMIT_OFFSET + limit,
      values: !keysOnly,
      snapshot: this.#snapshot,
      highWaterMarkBytes: PAGE_BYTES_MAX,
      // A long scan would evict every useful block from the cache.
      fillCache: jumps,
    })
    // A first run asks for one pair too many, which fetches the status in the same call. Later runs end with an empty
    // read instead, which frees the addon's copy of the pairs.
    const total = last === undefined ? limit + 1 : limit
    const pairs: Pair[] = []
    let bytes = 0
    try {
      while (bytes <= RUN_BYTES_MAX || pairs.length === limit) {
        const page = await iterator.nextv(Math.max(1, Math.min(total - pairs.length, PAGE_PAIRS_MAX)))
        if (page.length === 0) return { pairs, bytes, isChecked: true }
        for (const pair of page) {
          if (keysOnly) pair[1] = NOTHING
          pairs.push(pair)
          bytes += sizeOf(pair)
        }
      }
      return { pairs, bytes, isChecked: false }
    } finally {
      await iterator.close()
    }
  }
}

const sizeOf = ([key, value]: Pair): number => key.length + value.length
