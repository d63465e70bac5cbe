/** The slow background work on the expiry index: building it once, and removing the entries of keys that were replaced without being read. */
import { type Clock, sleep, type Timers } from '@base-kv/base'
import type { ExpiryIndex } from '@base-kv/storage'
import { END, firstIndex, holds, joinOverlapping, type Span, successor } from '../spans.ts'

/** The pause after a page, as a multiple of the time that it took. */
const BUILD_PAUSE_FACTOR = 2
const PURGE_PAUSE_FACTOR = 10
const PAUSE_MAX_MS = 200
/** A purge reads the whole index. It only frees space, because the sweeper drops outdated entries when they are due. */
const PURGE_INTERVAL_MS = 600_000
/** A plain put leaves the entry of the key that it replaces, so all entries are verified this often. */
const FULL_PURGE_INTERVAL_MS = 86_400_000
const PAGE_ENTRIES = 1024
const SPANS_MAX = 1024

export interface IndexUpkeepDeps {
  readonly clock: Clock
  readonly timers: Timers
  readonly index: ExpiryIndex
  isStopped(): boolean
}

export class IndexUpkeep {
  readonly #deps: IndexUpkeepDeps
  /** Where the index may have outdated entries. */
  #spans: Span[] = []
  #purgedMs = Number.NEGATIVE_INFINITY
  #fullPurgeMs: number
  #isRunning = false

  constructor(deps: IndexUpkeepDeps) {
    this.#deps = deps
    this.#fullPurgeMs = deps.clock.monotonicMs() + FULL_PURGE_INTERVAL_MS
  }

  /** Keys of this span were deleted without being read, or have moved to other stores. */
  suspect(span: Span): void {
    if (this.#spans.push(span) <= SPANS_MAX) return
    const spans = joinOverlapping(this.#spans)
    this.#spans = [{ start: spans[0]?.start ?? '', end: spans.at(-1)?.end ?? END }]
  }

  /**
   * Does the work that is due, unless an earlier call is still at it.
   * @throws KvError
   */
  async run(): Promise<void> {
    const { clock, index, isStopped } = this.#deps
    if (this.#isRunning) return
    this.#isRunning = true
    if (clock.monotonicMs() >= this.#fullPurgeMs) {
      this.#fullPurgeMs = clock.monotonicMs() + FULL_PURGE_INTERVAL_MS
      this.suspect({ start: '', end: END })
    }
    try {
      while (!index.isComplete && !isStopped()) await this.#paced(BUILD_PAUSE_FACTOR, () => index.build())
      if (this.#spans.length > 0 && clock.monotonicMs() >= this.#purgedMs + PURGE_INTERVAL_MS) await this.#purge()
    } finally {
      this.#isRunning = false
    }
  }

  async #purge(): Promise<void> {
    const { clock, index, isStopped } = this.#deps
    const spans = joinOverlapping(this.#spans.splice(0))
    this.#purgedMs = clock.monotonicMs()
    const isSuspect = ({ key }: { readonly key: string }): boolean => {
      const span = spans[firstIndex(spans, ({ end }) => end > key)]
      return span !== undefined && holds(span, key)
    }
    let isDeferred = false
    for (let from: string | null = ''; from !== null && !isStopped();) {
      const start: string = from
      from = await this.#paced(PURGE_PAUSE_FACTOR, async () => {
        const page = await index.read(start, '\xff', PAGE_ENTRIES)
        const { deferred } = await index.dropOutdated(page.filter(isSuspect))
        isDeferred ||= deferred.length > 0
        const last = page.at(-1)
        return last ? successor(last.position) : null
      })
    }
    if (isDeferred) for (const span of spans) this.suspect(span)
  }

  async #paced<T>(factor: number, work: () => Promise<T>): Promise<T> {
    const { clock, timers } = this.#deps
    const startMs = clock.monotonicMs()
    const result = await work()
    await sleep(timers, Math.min(factor * (clock.monotonicMs() - startMs), PAUSE_MAX_MS))
    return result
  }
}
