/**
 * Merges lengthen a range's segment lists, which slows scans and enlarges its record. A key space with more than
 * `segmentsMax` segments is copied into one fresh slot in the background, page by page in key order.
 *
 * Each page is read from a view while concurrent writes are captured. Both are then written to the new slot, atomically
 * with the updated segment list. Readers and writers never wait, a crash leaves a prefix moved, and a split, merge or
 * snapshot invalidates only the current page.
 */
import { compareStarts, keyAfter, type LogFields, type RangeId, sleep, type Timers } from '@base-kv/base'
import type { BufferedRange } from './buffered-range.ts'
import type { DataFlush } from './data-flush.ts'
import { type SegmentedSpace, segmentsOf, spanOf } from './range-record.ts'
import type { Slots } from './slots.ts'

const PAGE_BYTES = 256 * 1024
const PAUSE_MS = 10
const SPACES: readonly SegmentedSpace[] = ['user', 'idempotency']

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
  readonly #queue: { readonly range: RangeId; readonly space: SegmentedSpace }[] = []
  #running = false
  #stopped = false
  /** Ranges moved into one slot so far. */
  done = 0

  constructor(deps: SegmentRewriteDeps) {
    this.#deps = deps
  }

  /** Queues the range when it has too many segments. */
  consider(range: RangeId): void {
    const stored = this.#deps.range(range)?.stored
    for (const space of SPACES) {
      if (!stored || segmentsOf(stored, space).length <= this.#deps.segmentsMax) continue
      if (!this.#queue.some((one) => one.range === range && one.space === space)) this.#queue.push({ range, space })
    }
    if (this.#running || this.#queue.length === 0) return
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
      const next = this.#queue[0]
      if (next === undefined) return
      const { range, space } = next
      try {
        await this.#rewrite(range, space)
      } catch (thrown) {
        // A failed write has already poisoned the store. Corrupt pairs stay in place for a reader to report.
        this.#deps.warn('could not join the segments of a range', { range, error: String(thrown) })
      }
      this.#queue.shift()
    }
  }

  async #rewrite(id: RangeId, space: SegmentedSpace): Promise<void> {
    const { flush, slots, timers } = this.#deps
    const [slot] = (await slots.allocate(1)) as [number]
    const range = this.#deps.range(id)
    if (range === undefined) return
    const left = new Set<number>()
    // All keys before `at` have been moved.
    let at = spanOf(range.stored, space).start
    while (this.#isLive(id, range) && segmentsOf(range.stored, space).length > 1) {
      // If part of the slot was released meanwhile, it is being cleared and must not be written.
      if (!isMovedUpTo(range, space, slot, at)) break
      // Merges may have brought more since the last page.
      for (const segment of segmentsOf(range.stored, space)) left.add(segment.slot)
      at = await this.#movePage(id, range, space, slot, at)
      await sleep(timers, PAUSE_MS)
      await flush.whenRoom()
    }
    left.delete(slot)
    slots.clear([...left])
    if (this.#isLive(id, range) && segmentsOf(range.stored, space).length === 1) this.done++
  }

  /** @returns where the next page begins */
  async #movePage(
    id: RangeId,
    range: BufferedRange,
    space: SegmentedSpace,
    slot: number,
    at: Uint8Array | null,
  ): Promise<Uint8Array | null> {
    const segments = segmentsOf(range.stored, space)
    const captured = range.beginCapture(space)
    try {
      await using view = range.readView()
      await using scan = view.scan(space, { start: at, end: null, pageBytes: PAGE_BYTES })
      const pairs = await scan.next()
      if (!this.#isLive(id, range) || segmentsOf(range.stored, space) !== segments) return at
      const last = pairs.at(-1)
      const end = last === undefined ? spanOf(range.stored, space).end : keyAfter(last[0])
      range.move(space, { boundary: { start: at, end }, slot }, pairs, captured)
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
function isMovedUpTo({ stored }: BufferedRange, space: SegmentedSpace, slot: number, at: Uint8Array | null): boolean {
  const [first] = segmentsOf(stored, space)
  if (compareStarts(at, spanOf(stored, space).start) === 0) return true
  return first?.slot === slot && compareStarts(first.boundary.end, at) === 0
}
