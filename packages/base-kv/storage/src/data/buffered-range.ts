/** One range's applied state. Puts go to the write buffer; reads check it before the engine. */
import { assert, type Boundary, fail, type LogIndex, type RangeId, type ReplicaId } from '@base-kv/base'
import { slotKey, slotRange } from './data-keys.ts'
import type { ExpiryIndexWriter } from './expiry-port.ts'
import { type Memtable, SlotBuffer } from './memtable.ts'
import { keyText } from './key-text.ts'
import type { Applied, Key, KeySpace, LateValue, RangeData, RangeRecord, RangeView, ReadAhead } from './data-port.ts'
import type { Engine, EngineSlice, Pace, Pair, PairMeta } from '../engine.ts'
import type { PointReads, PointSource } from '../point-reads.ts'
import { metaBytes, type StoredValue, valueOf, withMeta } from './pair-meta.ts'
import type { Provenance } from './provenance.ts'
import { allSegments, type SegmentedSpace, segmentsOf, spanOf, type StoredRange } from './range-record.ts'
import { BufferedView } from './range-view.ts'
import { LoadedValues, type ReadAheadDeps } from './read-ahead.ts'
import { replaceSlice, slotOf, type Segment, type Segments } from './segments.ts'
import { SizeSample } from './size-sample.ts'
import { decodeOmitting, decodeValue } from './value-codec.ts'
import { isReference } from '../values/reference.ts'
import { CHANGE_OVERHEAD, type WriteBuffer } from './write-buffer.ts'

/** An entry that replaces more than this leaves the further index entries outdated, instead of blocking the event loop. */
const UNINDEXED_BYTES_MAX = 4 * 1024 * 1024

export interface BufferedRangeDeps {
  readonly engine: Engine
  readonly buffer: WriteBuffer
  readonly reads: PointReads
  readonly expiryIndex: ExpiryIndexWriter
  /** Called after each apply step, to schedule a flush. */
  readonly touched: () => void
  /** A fresh slot for writes to the buffer. */
  readonly takeSlot: () => number
}

/** Caches the lookup of a slot's buffer in the current memtable. */
interface Target {
  /** Cleared after a flush, or an idle range would keep the whole memtable alive. */
  memtable: Memtable | null
  slot: number
  buffer: SlotBuffer
}

const noTarget = (): Target => ({ memtable: null, slot: -1, buffer: new SlotBuffer() })

/** Newest changes by key; null deletes. */
export type CapturedChanges = Map<string, StoredValue | null>

export class BufferedRange implements RangeData {
  readonly range: RangeId
  readonly #deps: BufferedRangeDeps
  readonly #readAheadDeps: ReadAheadDeps
  readonly #references: PointSource<Uint8Array> = { get: (key) => this.#deps.engine.get(key, true) }
  #stored: StoredRange
  /** Set during `ReadAhead.use`. */
  #loaded: LoadedValues | null = null
  #stepOpen = false
  /** The bytes that `unindex` has read in this apply step. */
  #unindexedBytes = 0
  #captured: { readonly space: SegmentedSpace; readonly changes: CapturedChanges } | null = null
  #user = noTarget()
  #local = noTarget()
  #idempotency = noTarget()
  /** Forbids applying. Set during a snapshot install or destruction, and after the range is absorbed. */
  frozen = false
  flushedIndex: LogIndex
  written = { operations: 0, bytes: 0 }
  sample = new SizeSample()

  constructor(range: RangeId, stored: StoredRange, deps: BufferedRangeDeps) {
    this.range = range
    this.#stored = stored
    this.#deps = deps
    this.#readAheadDeps = {
      ...deps,
      slotOf: (key) => this.#slot('user', key),
      serveFrom: (values, run) => this.#serveFrom(values, run),
    }
    this.flushedIndex = stored.record.applied.index
  }

  get stored(): StoredRange {
    return this.#stored
  }

  get record(): RangeRecord {
    return this.#stored.record
  }

  get provenance(): Provenance {
    return this.#stored.provenance
  }

  get mayHaveIdempotencyRecords(): boolean {
    return this.#stored.idempotencySegments.length > 0
  }

  get(space: KeySpace, key: Key): Uint8Array | undefined {
    const stored = this.getStored(space, key)
    return stored && valueOf(stored)
  }

  getStored(space: KeySpace, key: Key, mayOmitValue = false): StoredValue | undefined {
    if (space === 'idempotency' && !this.mayHaveIdempotencyRecords) return undefined
    const slot = this.#slot(space, key)
    const { buffer, engine, reads } = this.#deps
    if (!buffer.isBlank) {
      const change = buffer.newestChange(slot, keyText(key))
      if (change !== undefined) return change ?? undefined
    }
    const stored = slotKey(slot, key)
    const loaded = this.#loaded?.find(slot, key)
    if (mayOmitValue) {
      const value = loaded ? loaded.value : reads.get(this.#references, stored)
      return value && decodeOmitting(stored, value)
    }
    const value = loaded && !(loaded.value && isReference(loaded.value)) ? loaded.value : reads.get(engine, stored)
    return value && decodeValue(stored, value)
  }

  get areReadsSlow(): boolean {
    return this.#deps.reads.areSlow
  }

  readAhead(): ReadAhead {
    return new LoadedValues(this.#readAheadDeps)
  }

  put(space: KeySpace, key: Key, value: Uint8Array, meta?: PairMeta): void {
    const stored = withMeta(value, meta)
    const name = keyText(key)
    this.#changes(space, key).change(name, stored)
    this.#countWrite(space, name, key.length + value.length)
    if (this.#captured?.space === space) this.#captured.changes.set(name, stored)
    this.#deps.buffer.count(key.length + value.length + metaBytes(meta) + CHANGE_OVERHEAD)
    if (meta?.attributes) this.#deps.expiryIndex.add(name, stored, true)
  }

  putLate(space: KeySpace, key: Key, value: LateValue): void {
    // Captured values must be immutable, so encode now.
    if (this.#captured?.space === space) return this.put(space, key, value.encode())
    const name = keyText(key)
    const isNew = this.#changes(space, key).changeLate(name, value)
    this.#countWrite(space, name, key.length + value.bytes, isNew)
    if (isNew) this.#deps.buffer.count(key.length + value.bytes + CHANGE_OVERHEAD)
  }

  late(space: KeySpace, key: Key): LateValue | undefined {
    return this.#deps.buffer.current.slots.get(this.#slot(space, key))?.late(keyText(key))
  }

  delete(space: KeySpace, key: Key): void {
    const name = keyText(key)
    this.#changes(space, key).change(name, null)
    this.#countWrite(space, name, 0)
    if (this.#captured?.space === space) this.#captured.changes.set(name, null)
    this.#deps.buffer.count(key.length + CHANGE_OVERHEAD)
  }

  unindex(key: Key, known?: StoredValue): void {
    const stored = known ?? (this.#unindexedBytes < UNINDEXED_BYTES_MAX ? this.getStored('user', key, true) : undefined)
    if (!stored) return
    if (!known) this.#unindexedBytes += valueOf(stored).length
    this.#deps.expiryIndex.remove(keyText(key), stored)
  }

  setApplied(applied: Applied, state: Uint8Array = this.#stored.record.state): void {
    const { record, segments } = this.#stored
    this.reshape({ boundary: record.boundary, applied, state }, segments)
    this.#deps.touched()
  }

  /** Ends an apply step like `setApplied`, and may change the boundary. The caller schedules the flush. */
  reshape(record: RangeRecord, segments: Segments, provenance: Provenance = this.#stored.provenance): void {
    if (this.frozen) fail(`range ${this.range} is being replaced or gone`)
    const { replica, localSlot, idempotencySegments, record: before } = this.#stored
    const { index } = record.applied
    if (index < before.applied.index) fail(`applied index of ${this.range} goes back to ${index}`)
    this.#stored = { replica, record, segments, localSlot, idempotencySegments, provenance }
    if (this.#stepOpen) {
      this.#stepOpen = false
      this.#unindexedBytes = 0
      this.#deps.buffer.openSteps--
    }
    const { buffer } = this.#deps
    if (!buffer.current.ranges.has(this.range)) buffer.count(CHANGE_OVERHEAD + record.state.length)
    buffer.current.ranges.set(this.range, this.#stored)
  }

  /** `reshape` must follow before the next flush. */
  setIdempotencySegments(idempotencySegments: Segments): void {
    this.#stored = { ...this.#stored, idempotencySegments }
  }

  /** The segments of the idempotency records, in a fresh slot if the range has had none. `reshape` must follow. */
  ensureIdempotencySegments(): Segments {
    if (!this.mayHaveIdempotencyRecords)
      this.setIdempotencySegments([{ boundary: spanOf(this.#stored, 'idempotency'), slot: this.#deps.takeSlot() }])
    return this.#stored.idempotencySegments
  }

  /** Captures the changes to a key space until `endCapture`. */
  beginCapture(space: SegmentedSpace): CapturedChanges {
    this.#captured = { space, changes: new Map() }
    return this.#captured.changes
  }

  endCapture(): void {
    this.#captured = null
  }

  /** Moves a segment to a new slot, given its `pairs` from a view and the changes captured since that view. */
  move(space: SegmentedSpace, { boundary, slot }: Segment, pairs: readonly Pair[], captured: CapturedChanges): void {
    assert(!this.#stepOpen, 'keys move between two steps')
    const { buffer, expiryIndex } = this.#deps
    const target = buffer.current.slot(slot)
    target.hasUserKeys = space === 'user'
    const put = (name: string, value: StoredValue): void => {
      target.changes.set(name, value)
      buffer.count(name.length + valueOf(value).length + CHANGE_OVERHEAD)
      // The build may have passed the new slot, and not reach the old one before it is cleared.
      if (!expiryIndex.isComplete) expiryIndex.add(name, value, false)
    }
    for (const [key, value, meta] of pairs) {
      const name = keyText(key)
      if (!captured.has(name)) put(name, withMeta(value, meta))
    }
    const from = boundary.start === null ? '' : keyText(boundary.start)
    const to = boundary.end === null ? null : keyText(boundary.end)
    for (const [name, value] of captured)
      if (value !== null && name >= from && (to === null || name < to)) put(name, value)
    const moved = replaceSlice(segmentsOf(this.#stored, space), { boundary, slot })
    if (space === 'idempotency') this.setIdempotencySegments(moved)
    this.reshape(this.#stored.record, space === 'user' ? moved : this.#stored.segments)
  }

  /** Adopts the new replica ID that a recovery wrote to the log. */
  adopt(replica: ReplicaId): void {
    assert(!this.#stepOpen, 'a replica gets another id between two steps')
    const { record, segments } = this.#stored
    this.#stored = { ...this.#stored, replica }
    this.reshape(record, segments)
    this.#deps.touched()
  }

  setProvenance(provenance: Provenance): void {
    assert(!this.#stepOpen, 'the provenance changes between two steps')
    this.reshape(this.#stored.record, this.#stored.segments, provenance)
    this.#deps.touched()
  }

  completeSample(sample: SizeSample): void {
    this.sample = sample
    sample.isComplete = true
    if (this.frozen || this.#stepOpen || !sample.isPrecise) return
    // A sample is saved with the range's record, and an idle range might not write that again.
    this.reshape(this.#stored.record, this.#stored.segments)
    this.#deps.touched()
  }

  /** Retires this handle after another range has taken over its keys. */
  end(): void {
    assert(!this.#stepOpen && !this.frozen, () => `range ${this.range} ends in the middle of a step`)
    this.frozen = true
  }

  readView(span?: Boundary): RangeView {
    const { buffer, engine, reads } = this.#deps
    // Sealing often forces small flushes, which slow down all writes of the store.
    if (span ? this.#mayChange(buffer.current, span) : this.#hasChanges(buffer.current)) buffer.seal()
    const memtables = buffer.alive.filter((memtable) => memtable !== buffer.current && this.#hasChanges(memtable))
    return new BufferedView(this.#stored, memtables, engine.readView(this.#slices), reads)
  }

  async approximateBytes(): Promise<number> {
    let bytes = 0
    for (const { start, end } of this.#userSlices) bytes += await this.#deps.engine.approximateSize(start, end)
    const inBuffer = this.#deps.buffer.alive.filter((memtable) => this.#hasChanges(memtable))
    return inBuffer.reduce((sum, memtable) => sum + memtable.bytes, bytes)
  }

  checkFiles(pace: Pace): Promise<void> {
    return this.#deps.engine.checkFiles(this.#slices, pace)
  }

  /** Called when `memtable` is durable, with this range applied up to `applied`. */
  flushed(memtable: Memtable, applied: Applied): void {
    this.flushedIndex = applied.index
    if (this.#user.memtable === memtable) this.#user = noTarget()
    if (this.#local.memtable === memtable) this.#local = noTarget()
    if (this.#idempotency.memtable === memtable) this.#idempotency = noTarget()
  }

  /** Replaces the state with an installed snapshot. */
  replace(stored: StoredRange): void {
    this.#stored = stored
    this.flushedIndex = stored.record.applied.index
    this.frozen = false
    this.written = { operations: 0, bytes: 0 }
    this.sample = new SizeSample()
  }

  #serveFrom<T>(values: LoadedValues, run: () => T): T {
    const outer = this.#loaded
    this.#loaded = values
    try {
      return run()
    } finally {
      this.#loaded = outer
    }
  }

  #countWrite(space: KeySpace, key: string, bytes: number, isNew = true): void {
    if (space !== 'user') return
    this.written.operations++
    if (isNew) this.written.bytes += bytes
    this.sample.set(key, bytes)
  }

  get #userSlices(): EngineSlice[] {
    return this.#stored.segments.map(({ slot, boundary }) => slotRange(slot, boundary.start, boundary.end))
  }

  get #slices(): EngineSlice[] {
    const slices = allSegments(this.#stored).map(({ slot, boundary }) => slotRange(slot, boundary.start, boundary.end))
    return [...slices, slotRange(this.#stored.localSlot, null, null)]
  }

  #changes(space: KeySpace, key: Key): SlotBuffer {
    if (!this.#stepOpen) {
      if (this.frozen) fail(`range ${this.range} is being replaced or gone`)
      this.#stepOpen = true
      this.#deps.buffer.openSteps++
    }
    if (space === 'idempotency') this.ensureIdempotencySegments()
    const target = space === 'user' ? this.#user : space === 'local' ? this.#local : this.#idempotency
    const slot = this.#slot(space, key)
    const memtable = this.#deps.buffer.current
    if (target.memtable !== memtable || target.slot !== slot) {
      target.memtable = memtable
      target.slot = slot
      target.buffer = memtable.slot(slot)
      target.buffer.hasUserKeys = space === 'user'
    }
    return target.buffer
  }

  #slot(space: KeySpace, key: Key): number {
    return space === 'local' ? this.#stored.localSlot : slotOf(segmentsOf(this.#stored, space), key)
  }

  #mayChange(memtable: Memtable, { start, end }: Boundary): boolean {
    const from = start ? keyText(start) : ''
    const to = end && keyText(end)
    return this.#stored.segments.some(({ slot }) => memtable.slots.get(slot)?.mayChange(from, to))
  }

  #hasChanges(memtable: Memtable): boolean {
    const { segments, idempotencySegments, localSlot } = this.#stored
    const isChanged = ({ slot }: Segment): boolean => memtable.slots.has(slot)
    return memtable.slots.has(localSlot) || segments.some(isChanged) || idempotencySegments.some(isChanged)
  }
}
