/**
 * Allocates slot IDs and garbage-collects unreferenced pairs.
 *
 * IDs are never reused, and the counter is durable before a slot's first pair, so the pairs of a load interrupted by a
 * crash are never read. Deletion runs in small, paced batches and compacts each slice afterwards, because a million
 * tombstones would cost the next iterator 250 ms. It yields to snapshot loads, whose tables would otherwise overlap the
 * tombstones and be compacted again (data-flush.ts).
 */
import {
  AssertionError,
  type Boundary,
  compareStarts,
  keyAfter,
  killPoint,
  type Log,
  sleep,
  type Timers,
  wholeKeySpace,
} from '@base-kv/base'
import { asBuffer, ByteWriter, decodeRecord, readU64, encodeRecord } from '../byte-codec.ts'
import type { DataFlush } from './data-flush.ts'
import { dataKeys, slotRange } from './data-keys.ts'
import { firstKey } from '../view-reads.ts'
import type { Poison } from '../poison.ts'
import type { Engine, EngineBatch, EngineSlice, EngineView, Pair } from '../engine.ts'

const VERSION = 1
const CLEAR_KEYS = 1000
const CLEAR_PAUSE_MS = 10
/** Polling interval while yielding to a snapshot load, and the most polls per slot. */
const LOADING_PAUSE_MS = 100
const LOADING_PAUSES_MAX = 600

/** The boundaries in use in each slot. */
export type SlotUse = ReadonlyMap<number, readonly Boundary[]>

export interface SlotsDeps {
  readonly engine: Engine
  readonly flush: DataFlush
  readonly timers: Timers
  /** Includes snapshot loads in progress. */
  readonly use: () => SlotUse
  readonly isLoading: () => boolean
  readonly poison: Poison
  readonly log: Log
}

export class Slots {
  readonly #deps: SlotsDeps
  #next: number
  readonly #toClear: number[] = []
  #clearing = false
  /** Pauses so far for the slot that is being cleared. */
  #loadingPauses = 0
  #stopped = false

  constructor(deps: SlotsDeps, found: { readonly next: number; readonly slots: readonly number[] }) {
    this.#deps = deps
    this.#next = Math.max(found.next, ...found.slots.map((slot) => slot + 1))
  }

  /** New ids, safe to use when resolved. */
  async allocate(count: number): Promise<number[]> {
    const ids = Array.from({ length: count }, (_, at) => this.#next + at)
    this.#next += count
    await this.#deps.flush.enqueue((batch) => this.putNext(batch))
    return ids
  }

  /** A new id for the write buffer: the batch that first uses it must carry `putNext`. */
  take(): number {
    return this.#next++
  }

  /** A new id for extra writes that are queued after this call. A failure of the disk is reported through those. */
  takeForQueue(): number {
    this.#deps.flush.enqueue((batch) => this.putNext(batch)).catch(() => {})
    return this.take()
  }

  putNext(batch: EngineBatch): void {
    const body = new ByteWriter().u64(this.#next).take()
    batch.put(dataKeys.nextSlot, encodeRecord(VERSION, dataKeys.nextSlot, body))
  }

  /** Clears what nothing refers to in these slots, in the background. */
  clear(slots: readonly number[]): void {
    this.#toClear.push(...slots)
    if (!this.#clearing) {
      this.#clearing = true
      void this.#clearAll().finally(() => {
        this.#clearing = false
      })
    }
  }

  get toClear(): number {
    return this.#toClear.length
  }

  stop(): void {
    this.#stopped = true
  }

  async #clearAll(): Promise<void> {
    while (!this.#stopped) {
      const slot = this.#toClear[0]
      if (slot === undefined) return
      try {
        await this.#clearSlot(slot)
      } catch (thrown) {
        if (thrown instanceof AssertionError) throw thrown
        // The poison latch has already reported the failed write.
        if (this.#deps.poison.error !== null) return
        // Skip an unreadable slot, so that it does not block the others.
        this.#deps.log.warn('cannot garbage-collect unused range data', { slot, error: String(thrown) })
      }
      this.#toClear.shift()
    }
  }

  async #clearSlot(slot: number): Promise<void> {
    // Compute the gaps, then flush. Otherwise buffered writes to them could land after the deletes, and durable records
    // could still refer to them. A gap is never used again.
    const free = gaps(this.#deps.use().get(slot) ?? [])
    await this.#deps.flush.flushNow()
    this.#loadingPauses = 0
    for (const gap of free) await this.#clearGap(slotRange(slot, gap.start, gap.end))
  }

  async #clearGap(bounds: EngineSlice): Promise<void> {
    if (!(await this.#deleteKeys(bounds))) return
    killPoint('slots.cleared')
    if (!this.#stopped) await this.#deps.engine.compactRange(bounds.start, bounds.end)
  }

  /** @returns whether there were keys, and all of them are deleted */
  async #deleteKeys(bounds: EngineSlice): Promise<boolean> {
    for (let { start } = bounds; ;) {
      const page = await this.#readKeys({ start, end: bounds.end })
      const last = page.at(-1)
      if (last === undefined) return start !== bounds.start
      await this.#yieldToLoads()
      if (this.#stopped) return false
      await this.#deps.flush.enqueueUnnumbered((batch) => page.forEach(([key]) => batch.del(key)))
      killPoint('slots.clear')
      start = keyAfter(last[0])
      await sleep(this.#deps.timers, CLEAR_PAUSE_MS)
    }
  }

  /** One view per page: a view that stayed open would have every deleted value copied to its undo log. */
  async #readKeys(bounds: EngineSlice): Promise<readonly Pair[]> {
    await using view = this.#deps.engine.readView([bounds])
    await using iterator = view.iterate({ ...bounds, pagePairs: CLEAR_KEYS, keysOnly: true })
    return await iterator.next()
  }

  async #yieldToLoads(): Promise<void> {
    for (; this.#deps.isLoading() && this.#loadingPauses < LOADING_PAUSES_MAX && !this.#stopped; this.#loadingPauses++)
      await sleep(this.#deps.timers, LOADING_PAUSE_MS)
  }
}

/** The parts of the key space that none of these boundaries (disjoint) covers. */
export function gaps(used: readonly Boundary[]): Boundary[] {
  const sorted = used.toSorted((a, b) => compareStarts(a.start, b.start))
  const free: Boundary[] = []
  let at = wholeKeySpace.start
  for (const [number, { start, end }] of sorted.entries()) {
    const begins = number === 0 ? start !== null : compareStarts(at, start) < 0
    if (begins) free.push({ start: at, end: start })
    if (end === null) return free
    at = end
  }
  return [...free, { start: at, end: null }]
}

/** All slots that have pairs on disk. */
export async function slotsOnDisk(view: EngineView): Promise<number[]> {
  const slots: number[] = []
  let start: Uint8Array = dataKeys.slots.start
  for (;;) {
    const first = await firstKey(view, { start, end: dataKeys.slots.end })
    if (first === undefined) return slots
    const slot = readU64(asBuffer(first), 1)
    slots.push(slot)
    start = slotRange(slot, null, null).end
  }
}

export function readNextSlot(engine: Engine): number {
  const record = engine.get(dataKeys.nextSlot)
  return record === undefined ? 1 : decodeRecord('the next slot id', VERSION, dataKeys.nextSlot, record).u64()
}
