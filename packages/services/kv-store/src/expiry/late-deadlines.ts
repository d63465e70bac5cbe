/**
 * Ends long TTLs by their ages after the clock that set their deadlines was ahead, or has been set back. The sweeper would
 * find them only at those deadlines. If no clock has been wrong, this reads nothing.
 */
import type { Clock } from '@base-kv/base'
import { type ExpiryEntry, type ExpiryIndex, Lane, positionAt } from '@base-kv/storage'
import { retryLater } from '../caller.ts'
import type { LedRange } from '../led-range.ts'
import { successor } from '../spans.ts'
import type { Deadlines, TimedKey } from './deadlines.ts'
import { SAMPLE_VALID_MS } from './quorum-clock.ts'

const PAGE_ENTRIES = 1024

export interface LateDeadlinesDeps {
  readonly clock: Clock
  readonly index: ExpiryIndex
  readonly deadlines: Deadlines
  /** null unless this node leads the key's range. */
  rangeOf(key: string): LedRange | null
  /** See `Expirer.deleteOverdue`. */
  deleteOverdue(entries: readonly ExpiryEntry[]): Promise<void> | null
  isStopped(): boolean
}

export class LateDeadlines {
  readonly #deps: LateDeadlinesDeps
  /** Of the clocks that have set deadlines, the one that is furthest ahead, as an offset from the monotonic clock. */
  #offsetMs = 0
  /** The monotonic time by which its keys are old enough; null once a pass has begun after that time, and ended. */
  #untilMs: number | null = null
  #pass: { readonly startMs: number; from: string } | null = null
  #isRunning = false

  constructor(deps: LateDeadlinesDeps) {
    this.#deps = deps
  }

  /** Takes a new entry with a long TTL. The clocks that are ahead are remembered together, and the right one only without them. */
  added({ ttlMs, deadlineMs }: TimedKey): void {
    const nowMs = this.#deps.clock.monotonicMs()
    const offsetMs = deadlineMs - ttlMs - nowMs
    // An age can seem lower than it is.
    const untilMs = nowMs + 2 * ttlMs
    const rightMs = this.#rightOffsetMaxMs
    const [isAhead, wasAhead] = [offsetMs > rightMs, this.#offsetMs > rightMs]
    if (this.#untilMs === null || (isAhead && !wasAhead)) [this.#offsetMs, this.#untilMs] = [offsetMs, untilMs]
    else if (isAhead === wasAhead) {
      this.#offsetMs = Math.max(this.#offsetMs, offsetMs)
      this.#untilMs = Math.max(this.#untilMs, untilMs)
    }
  }

  /**
   * Reads one page, and more while most of their keys have ended. Call it about once a second while the node leads a range.
   * @throws KvError
   */
  async run(): Promise<void> {
    if (this.#isRunning || this.#untilMs === null || this.#offsetMs <= this.#rightOffsetMaxMs) return
    this.#isRunning = true
    try {
      while (!this.#deps.isStopped() && (await this.#step()) > PAGE_ENTRIES / 2);
    } finally {
      this.#isRunning = false
    }
  }

  /** @returns how many entries are gone */
  async #step(): Promise<number> {
    const { clock, deadlines, index } = this.#deps
    const nowMs = clock.monotonicMs()
    const pass = (this.#pass ??= { startMs: nowMs, from: positionAt(Lane.longTtl, deadlines.likelyWallMs) })
    const page = await index.read(pass.from, positionAt(Lane.longTtl, nowMs + this.#offsetMs), PAGE_ENTRIES)
    const gone = await this.#deleteEnded(page)
    const last = page.at(-1)
    if (last) pass.from = successor(last.position)
    else {
      this.#pass = null
      if (pass.startMs > (this.#untilMs ?? 0)) this.#untilMs = null
    }
    return gone
  }

  /** A deadline also includes the time that the voters took to tell theirs. */
  get #rightOffsetMaxMs(): number {
    const { clock, deadlines } = this.#deps
    return deadlines.likelyWallMs + SAMPLE_VALID_MS - clock.monotonicMs()
  }

  /** @returns how many of the entries are gone */
  async #deleteEnded(page: readonly ExpiryEntry[]): Promise<number> {
    const { deadlines, deleteOverdue, index, rangeOf } = this.#deps
    let gone = 0
    for (const [replica, entries] of Map.groupBy(page, ({ key }) => rangeOf(key)?.replica)) {
      const ended = entries.filter((entry) => replica && deadlines.likelyLeftMs(entry, replica.ages.times) <= 0)
      await deleteOverdue(ended)?.catch(retryLater)
      const { current, deferred } = await index.dropOutdated(ended)
      gone += ended.length - current.length - deferred.length
    }
    return gone
  }
}
