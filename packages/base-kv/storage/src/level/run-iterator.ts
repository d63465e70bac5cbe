/** Pages through a slice in bounded runs. It holds nothing in LevelDB between two runs. */
import { KvError } from '@base-kv/base'
import type { EngineIterator, EngineSlice, IterateOptions, Pair, Step } from '../engine.ts'
import { pairBytes, type Run, type RunRequest } from './level-database.ts'

const PAGE_BYTES = 64 * 1024
const RUN_PAIRS_MAX = 1024
/** A run of keys is bounded by the database, which alone knows the size of their values. */
const RUN_KEYS_MAX = 4096
const FIRST_RUN_BYTES = 128 * 1024
const RUN_BYTES = 256 * 1024

/** What the iterators of one database share: the mean pair size in the most recent run, as their first estimate. */
export interface SizeEstimate {
  pairBytes: number
}

export interface RunIteratorDeps {
  readonly estimate: SizeEstimate
  readRun(request: RunRequest): Promise<Run>
  onClose(): void
}

export class RunIterator implements EngineIterator {
  readonly #options: IterateOptions
  readonly #deps: RunIteratorDeps
  #rest: EngineSlice | null
  /** Empty before the first run and after a jump. */
  #pairs: readonly Pair[] = []
  #at = 0
  #pairBytes: number
  #reading: Promise<void> | null = null
  #hasRead = false
  #closed = false

  constructor(options: IterateOptions, deps: RunIteratorDeps) {
    this.#options = options
    this.#deps = deps
    this.#rest = options
    this.#pairBytes = deps.estimate.pairBytes
  }

  async next({ from, pairs = this.#options.pagePairs ?? RUN_PAIRS_MAX }: Step = {}): Promise<readonly Pair[]> {
    if (this.#closed) throw new KvError('StorageFailed', 'the iterator is closed')
    if (from !== undefined) {
      this.#rest = { start: from, end: this.#options.end }
      this.#pairs = []
      this.#at = 0
    }
    if (this.#at === this.#pairs.length && this.#rest !== null) {
      this.#reading = this.#read(pairs)
      await this.#reading
    }
    const first = this.#at
    const end = Math.min(this.#pairs.length, first + Math.max(1, pairs))
    const { pageBytes = PAGE_BYTES } = this.#options
    for (let bytes = 0; this.#at < end && bytes <= pageBytes; this.#at++)
      bytes += pairBytes(this.#pairs[this.#at] as Pair)
    return this.#pairs.slice(first, this.#at)
  }

  async close(): Promise<void> {
    this.#closed = true
    // The caller of `next` receives the error.
    await this.#reading?.catch(() => {})
    this.#deps.onClose()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** Reads until a run has pairs. One has none if it ends at a gap, or if all its keys were created after the view. */
  async #read(requested: number): Promise<void> {
    // A long scan would evict every useful block from the cache, so only one that jumps fills it.
    const { reverse = false, keysOnly = false, jumps = false } = this.#options
    let readAhead = Math.max(1, requested, 2 * this.#pairs.length)
    for (; this.#at === this.#pairs.length && this.#rest !== null; readAhead *= 2) {
      const { start, end } = this.#rest
      // A first run is faster, but leaves its pairs in native memory. A background scan seeks too often to afford that.
      const isFirst = !keysOnly && this.#pairs.length === 0 && (jumps || !this.#hasRead)
      this.#hasRead = true
      const fitting = Math.ceil((isFirst ? FIRST_RUN_BYTES : RUN_BYTES) / this.#pairBytes)
      const limit = Math.min(readAhead, keysOnly ? RUN_KEYS_MAX : Math.min(RUN_PAIRS_MAX, fitting))
      const { pairs, rest } = await this.#deps.readRun({
        start,
        end,
        limit,
        reverse,
        keysOnly,
        fillCache: jumps,
        isFirst,
      })
      const bytes = pairs.reduce((sum, pair) => sum + pairBytes(pair), 0)
      if (bytes > 0 && !keysOnly) this.#deps.estimate.pairBytes = this.#pairBytes = bytes / pairs.length
      this.#pairs = pairs
      this.#at = 0
      this.#rest = rest
    }
  }
}
