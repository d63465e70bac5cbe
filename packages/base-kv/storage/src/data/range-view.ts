/** A range as it was at one moment: a view of the engine, and the sealed memtables that were unflushed or being flushed then. */
import { assert, compareKeys, contains, intersect, limits } from '@base-kv/base'
import { slotKey } from './data-keys.ts'
import { newestChange, type Memtable } from './memtable.ts'
import { keyBytes, keyText } from './key-text.ts'
import type { EngineView, Pair, Step } from '../engine.ts'
import type { Key, KeySpace, RangeIterator, RangeRecord, RangeView, ScanOptions, Values } from './data-port.ts'
import type { PointReads } from '../point-reads.ts'
import { valueOf } from './pair-meta.ts'
import { segmentsOf, spanOf, type StoredRange } from './range-record.ts'
import { clipSegments, slotOf, type Segment } from './segments.ts'
import { SlotScan } from './slot-scan.ts'
import { decodeValue } from './value-codec.ts'

export class BufferedView implements RangeView {
  readonly #stored: StoredRange
  readonly #memtables: readonly Memtable[]
  readonly #view: EngineView
  readonly #reads: PointReads

  /** `memtables` are sealed. */
  constructor(stored: StoredRange, memtables: readonly Memtable[], view: EngineView, reads: PointReads) {
    this.#reads = reads
    this.#stored = stored
    this.#memtables = memtables
    this.#view = view
  }

  get record(): RangeRecord {
    return this.#stored.record
  }

  get memtables(): readonly Memtable[] {
    return this.#memtables
  }

  get undoLog(): EngineView['undoLog'] {
    return this.#view.undoLog
  }

  get(space: KeySpace, key: Key): Uint8Array | undefined {
    const found = this.#find(space, key)
    return 'value' in found ? found.value : decoded(found.stored, this.#reads.get(this.#view, found.stored))
  }

  getMany(keys: readonly Key[]): Values | Promise<Values> {
    const unread = new Map<Uint8Array, number>()
    const values = keys.map((key, at) => {
      const found = this.#find('user', key)
      if ('value' in found) return found.value
      unread.set(found.stored, at)
      return undefined
    })
    const loading = this.#reads.each(this.#view, [...unread.keys()], (value, stored) => {
      values[unread.get(stored) as number] = decoded(stored, value)
    })
    return loading ? loading.then(() => values) : values
  }

  /** The key's value if the engine need not be read, and otherwise its key there. */
  #find(space: KeySpace, key: Key): { readonly value: Uint8Array | undefined } | { readonly stored: Uint8Array } {
    const stored = this.#stored
    if (
      space !== 'local' &&
      (segmentsOf(stored, space).length === 0 || !contains(spanOf(stored, space), keyBytes(key)))
    )
      return { value: undefined }
    const slot = space === 'local' ? stored.localSlot : slotOf(segmentsOf(stored, space), key)
    const change = newestChange(this.#memtables, slot, keyText(key))
    if (change !== undefined) return { value: change === null ? undefined : valueOf(change) }
    return { stored: slotKey(slot, key) }
  }

  scan(space: KeySpace, options: ScanOptions): RangeIterator {
    const requested = { start: options.start, end: options.end }
    const segments: Segment[] =
      space === 'local'
        ? [{ boundary: requested, slot: this.#stored.localSlot }]
        : clipSegments(segmentsOf(this.#stored, space), intersect(requested, spanOf(this.#stored, space)) ?? EMPTY)
    if (options.reverse) segments.reverse()
    return new SegmentsScan(segments, (segment) => this.#scanSegment(segment, options))
  }

  close(): Promise<void> {
    return this.#view.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #scanSegment({ slot, boundary }: Segment, options: ScanOptions): SlotScan {
    return new SlotScan(this.#view, this.#memtables, {
      slot,
      boundary,
      reverse: options.reverse ?? false,
      pageBytes: options.pageBytes ?? limits.scanPageBytes,
      pagePairs: options.pagePairs ?? limits.scanPageKeysMax,
      jumps: options.jumps ?? false,
      keysOnly: options.keysOnly ?? false,
      mayOmitValues: options.mayOmitValues ?? false,
    })
  }
}

const decoded = (stored: Uint8Array, value: Uint8Array | undefined): Uint8Array | undefined =>
  value && valueOf(decodeValue(stored, value))

const EMPTY = { start: new Uint8Array(0), end: new Uint8Array(0) }

/** Whether a seek skips the whole segment. */
const isSkipped = ({ boundary: { end } }: Segment, { from }: Step): boolean =>
  from !== undefined && end !== null && compareKeys(end, from) <= 0

/** One slot after another; a page never spans two. */
class SegmentsScan implements RangeIterator {
  readonly #segments: Segment[]
  readonly #open: (segment: Segment) => SlotScan
  #scan: SlotScan | null = null
  #running = false

  constructor(segments: Segment[], open: (segment: Segment) => SlotScan) {
    this.#segments = segments
    this.#open = open
  }

  async next(step: Step = {}): Promise<readonly Pair[]> {
    assert(!this.#running, 'one page at a time')
    this.#running = true
    try {
      for (;;) {
        if (this.#scan === null) {
          const segment = this.#segments.shift()
          if (segment === undefined) return []
          if (isSkipped(segment, step)) continue
          this.#scan = this.#open(segment)
        }
        const page = await this.#scan.next(step)
        if (page.length > 0) return page
        await this.#endSegment()
      }
    } finally {
      this.#running = false
    }
  }

  /** May be called during `next`, which may then return an empty page. */
  close(): Promise<void> {
    this.#segments.length = 0
    return this.#endSegment()
  }

  async #endSegment(): Promise<void> {
    const scan = this.#scan
    this.#scan = null
    await scan?.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}
