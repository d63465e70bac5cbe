/**
 * Merges lengthen a range's segment list, which slows scans and enlarges its record. A range with more than
 * `segmentsMax` segments is copied into one fresh slot in the background, page by page in key order.
 *
 * Each page is read from a view while concurrent writes are captured. Both are then written to the new slot, atomically
 * with the updated segment list. Readers and writers never wait, a crash leaves a prefix moved, and a split, merge or
 * snapshot invalidates only the current page.
 */
import { compareStarts, keyAfter, type LogFields, type RangeId, sleep, type Timers } from '@base-kv/base'
import type { BufferedRange } from './buffered-range.ts'
import type { DataFlush } from './data-flush.ts'
import type { Slots } from './slots.ts'

const PAGE_BYTES = 256 * 1024
const PAUSE_MS = 10

export interface SegmentRewriteDeps {
  readonly flush: DataFlush
  readonly slots: Slots
  readonly timers: Timers
  readonly segmentsMax: number
  readonly range: (range: RangeId) => BufferedRange | undefined
  readonly warn: (message: string, fields: LogFields) => void
}

export class SegmentRewrite {
  readonly #deps: SegmentRewriteDeps
  readonly #queue: RangeId[] = []
  #running = false
  #stopped = false
  /** Ranges moved into one slot so far. */
  done = 0

  constructor(deps: SegmentRewriteDeps) {
    this.#deps = deps
  }

  /** Queues the range when it has too many segments. */
  consider(range: RangeId): void {
    const segments = this.#deps.range(range)?.stored.segments.length ?? 0
    if (segments <= this.#deps.segmentsMax || this.#queue.includes(range)) return
    this.#queue.push(range)
    if (this.#running) return
    this.#running = true
    void this.#runAll().finally(() => {
      this.#running = false
    })
  }

  stop(): void {
    this.#stopped = true
  }

  async #runAll(): Promise<void> {
    while (!this.#stopped) {
      const range = this.#queue[0]
      if (range === undefined) return
      try {
        await this.#rewrite(range)
      } catch (thrown) {
        // A failed write has already poisoned the store. Corrupt pairs stay in place for a reader to report.
        this.#deps.warn('could not join the segments of a range', { range, error: String(thrown) })
      }
      this.#queue.shift()
    }
  }

  async #rewrite(id: RangeId): Promise<void> {
    const { flush, slots, timers } = this.#deps
    const [slot] = (await slots.allocate(1)) as [number]
    const range = this.#deps.range(id)
    if (range === undefined) return
    const left = new Set<number>()
    // All keys before `at` have been moved.
    let at = range.record.boundary.start
    while (this.#isLive(id, range) && range.stored.segments.length > 1) {
      // If part of the slot was released meanwhile, it is being cleared and must not be written.
      if (!isMovedUpTo(range, slot, at)) break
      // Merges may have brought more since the last page.
      for (const segment of range.stored.segments) left.add(segment.slot)
      at = await this.#movePage(id, range, slot, at)
      await sleep(timers, PAUSE_MS)
      await flush.whenRoom()
    }
    left.delete(slot)
    slots.clear([...left])
    if (this.#isLive(id, range) && range.stored.segments.length === 1) this.done++
  }

  /** @returns where the next page begins */
  async #movePage(id: RangeId, range: BufferedRange, slot: number, at: Uint8Array | null): Promise<Uint8Array | null> {
    const { segments } = range.stored
    const captured = range.beginCapture()
    try {
      await using view = range.readView()
      await using scan = view.scan('user', { start: at, end: null, pageBytes: PAGE_BYTES })
      const pairs = await scan.next()
      if (!this.#isLive(id, range) || range.stored.segments !== segments) return at
      const last = pairs.at(-1)
      const end = last === undefined ? range.record.boundary.end : keyAfter(last[0])
      range.move({ boundary: { start: at, end }, slot }, pairs, captured)
      this.#deps.flush.touched()
      return end
    } finally {
      range.endCapture()
    }
  }

  #isLive(id: RangeId, range: BufferedRange): boolean {
    return !this.#stopped && this.#deps.range(id) === range && !range.frozen
  }
}

/** Whether the moved prefix is unchanged since the last page. Merges may have appended segments. */
function isMovedUpTo({ record, stored }: BufferedRange, slot: number, at: Uint8Array | null): boolean {
  const [first] = stored.segments
  if (compareStarts(at, record.boundary.start) === 0) return true
  return first?.slot === slot && compareStarts(first.boundary.end, at) === 0
}
