/**
 * Ends long TTLs by their ages after the clock that set their deadlines was ahead, or has been set back. The sweeper would
 * find them only at those deadlines. While the clocks are right, this reads nothing.
 */
import type { Clock } from '@base-kv/base'
import { type ExpiryEntry, type ExpiryIndex, Lane, positionAt } from '@base-kv/storage'
import { retryLater } from '../caller.ts'
import type { LedRange } from '../led-range.ts'
import { successor } from '../spans.ts'
import type { Deadlines, TimedKey } from './deadlines.ts'
import { SAMPLE_VALID_MS } from './quorum-clock.ts'

const PAGE_ENTRIES = 1024
/** The pause after a pass, for each entry that it has read in vain. */
const PAUSE_MS_PER_ENTRY = 1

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
  /** The latest clock that has set a deadline, as an offset from the monotonic clock. */
  #offsetMs = 0
  /** The monotonic time by which its keys have ended. */
  #untilMs = Number.NEGATIVE_INFINITY
  #nextPassMs = Number.NEGATIVE_INFINITY

  constructor(deps: LateDeadlinesDeps) {
    this.#deps = deps
  }

  /** Takes a new entry with a long TTL. The clocks that are ahead are remembered together, and the right one only without them. */
  added({ ttlMs, deadlineMs }: TimedKey): void {
    const nowMs = this.#deps.clock.monotonicMs()
    const offsetMs = deadlineMs - ttlMs - nowMs
    // An age can seem lower than it is, and a pass can be late.
    const untilMs = nowMs + 2 * ttlMs
    const rightMs = this.#rightOffsetMaxMs
    const [isAhead, wasAhead] = [offsetMs > rightMs, this.#offsetMs > rightMs]
    const isFirst = nowMs > this.#untilMs || (isAhead && !wasAhead)
    if (!isFirst && isAhead !== wasAhead) return
    this.#offsetMs = isFirst ? offsetMs : Math.max(this.#offsetMs, offsetMs)
    this.#untilMs = isFirst ? untilMs : Math.max(this.#untilMs, untilMs)
  }

  /**
   * Makes a pass if one is due. Call it about once a second while the node leads a range.
   * @throws KvError
   */
  async run(): Promise<void> {
    const { clock, deadlines, index, isStopped } = this.#deps
    const nowMs = clock.monotonicMs()
    if (nowMs > this.#untilMs || nowMs < this.#nextPassMs || this.#offsetMs <= this.#rightOffsetMaxMs) return
    this.#nextPassMs = Number.POSITIVE_INFINITY
    const end = positionAt(Lane.longTtl, nowMs + this.#offsetMs)
    let kept = 0
    try {
      for (let from = positionAt(Lane.longTtl, deadlines.likelyWallMs); !isStopped();) {
        const page = await index.read(from, end, PAGE_ENTRIES)
        const last = page.at(-1)
        if (!last) break
        kept += page.length - (await this.#deleteEnded(page))
        from = successor(last.position)
      }
    } finally {
      this.#nextPassMs = clock.monotonicMs() + kept * PAUSE_MS_PER_ENTRY
    }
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
