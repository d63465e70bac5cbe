/** Implements `DataStore` with a shared write buffer, a flush loop and slot management. */
import {
  assert,
  compareEnds,
  compareStarts,
  KvError,
  sameBytes,
  wholeKeySpace,
  type Log,
  type Boundary,
  type LogIndex,
  type RangeId,
  type ReplicaId,
} from '@base-kv/base'
import { BufferedRange } from './buffered-range.ts'
import { DataFlush, type DataFlushDeps } from './data-flush.ts'
import { dataKeys } from './data-keys.ts'
import { BufferedExpiryIndex } from './expiry-index.ts'
import { idempotencySpan } from './idempotency-keys.ts'
import type { Memtable } from './memtable.ts'
import { keyText } from './key-text.ts'
import type { Applied, DataStats, DataStore, LoadOptions, RangeData, RangeRecord, SnapshotLoad } from './data-port.ts'
import type { Engine, Pair } from '../engine.ts'
import { PointReads } from '../point-reads.ts'
import type { Merge, Split } from '../ports.ts'
import { joinProvenance, type Provenance } from './provenance.ts'
import { allSegments, allSlots, encodeAbsorbed, encodeRange, type StoredRange } from './range-record.ts'
import { type FoundSamples, SavedSamples } from './saved-samples.ts'
import { SegmentRewrite } from './segment-rewrite.ts'
import { clipSegments, joinSegments } from './segments.ts'
import { gaps, Slots, type SlotUse } from './slots.ts'
import { SnapshotLoads, type FreshSlots } from './snapshot-load.ts'
import { CHANGE_OVERHEAD, WriteBuffer } from './write-buffer.ts'

export interface FoundData {
  readonly ranges: ReadonlyMap<RangeId, StoredRange>
  readonly nextSlot: number
  readonly slots: readonly number[]
  /** Range records that cannot be read, and why. */
  readonly corrupt: ReadonlyMap<RangeId, string>
  readonly samples: FoundSamples
}

export interface DataStoreDeps extends Omit<DataFlushDeps, 'buffer' | 'samples' | 'onFlushed'> {
  readonly segmentsMax: number
  readonly log: Log
}

/** The initial state of a split's right half. */
export interface NewHalf {
  readonly range: RangeId
  readonly replica: ReplicaId
  readonly applied: Applied
  readonly state: Uint8Array
  readonly local: Iterable<Pair>
}

export class BufferedDataStore implements DataStore {
  readonly expiryIndex: BufferedExpiryIndex
  readonly #engine: Engine
  readonly #buffer = new WriteBuffer()
  readonly #reads: PointReads
  readonly #flush: DataFlush
  readonly #slots: Slots
  readonly #rewrite: SegmentRewrite
  readonly #ranges = new Map<RangeId, BufferedRange>()
  readonly #loads: SnapshotLoads
  /** Ranges whose record on disk cannot be read. */
  readonly #unreadable: Set<RangeId>
  onFlushed: (() => void) | null = null

  constructor(deps: DataStoreDeps, found: FoundData) {
    this.#engine = deps.engine
    this.#reads = new PointReads(() => deps.clock.monotonicMs())
    this.#unreadable = new Set(found.corrupt.keys())
    this.#flush = new DataFlush({
      ...deps,
      buffer: this.#buffer,
      samples: new SavedSamples(found.samples, this.#ranges),
      onFlushed: (memtables) => this.#flushed(memtables),
    })
    this.expiryIndex = new BufferedExpiryIndex(
      {
        ...deps,
        buffer: this.#buffer,
        flush: this.#flush,
        ranges: () => this.#ranges.values(),
        hasLoads: () => this.#loads.slots.length > 0,
      },
      found.slots.length === 0 && found.corrupt.size === 0,
    )
    this.#slots = new Slots(
      {
        engine: deps.engine,
        flush: this.#flush,
        timers: deps.timers,
        use: () => this.#use(),
        isLoading: () => this.#loads.isLoading,
        poison: deps.poison,
        log: deps.log,
      },
      { next: found.nextSlot, slots: found.slots },
    )
    this.#loads = new SnapshotLoads({
      flush: this.#flush,
      timers: deps.timers,
      valueBytesMin: deps.valueBytesMin,
      expiryIndex: this.expiryIndex,
      allocate: () => this.allocate(),
      takeSlot: () => this.#slots.takeForQueue(),
      clear: (slots) => this.#slots.clear(slots),
    })
    this.#rewrite = new SegmentRewrite({
      flush: this.#flush,
      slots: this.#slots,
      timers: deps.timers,
      segmentsMax: deps.segmentsMax,
      range: (range) => this.#ranges.get(range),
      warn: (message, fields) => deps.log.warn(message, fields),
    })
    for (const [range, stored] of found.ranges) this.#add(range, stored)
    for (const [range, sample] of found.samples) if (sample) this.#range(range).sample = sample
    for (const range of this.#ranges.keys()) this.#rewrite.consider(range)
    const use = this.#use()
    this.#slots.clear(found.slots.filter((slot) => gaps(use.get(slot) ?? []).length > 0))
  }

  get ranges(): readonly RangeId[] {
    return [...this.#ranges.keys()]
  }

  get stats(): DataStats {
    return { ...this.#flush.stats, slotsToClear: this.#slots.toClear, rewrites: this.#rewrite.done }
  }

  get pendingBytes(): number {
    return this.#buffer.pendingBytes
  }

  get busySinceMs(): number | null {
    return this.#flush.busySinceMs
  }

  get hasRoom(): boolean {
    return this.#flush.hasRoom
  }

  whenRoom(): Promise<void> {
    return this.#flush.whenRoom()
  }

  has(range: RangeId): boolean {
    return this.#ranges.has(range)
  }

  range(range: RangeId): RangeData {
    return this.#range(range)
  }

  flushedApplied(range: RangeId): LogIndex {
    return this.#range(range).flushedIndex
  }

  flushNow(): Promise<void> {
    return this.#flush.flushNow()
  }

  probe(): Promise<void> {
    return this.#flush.enqueue(() => {})
  }

  beginLoad(range: RangeId, { resumeKey }: LoadOptions = {}): Promise<SnapshotLoad> {
    return this.#loads.begin(range, resumeKey ?? null)
  }

  // Replica lifecycle, called by engine-storage.ts.

  writeFormat(record: Uint8Array): Promise<void> {
    return this.#flush.enqueue((batch) => batch.put(dataKeys.format, record))
  }

  /** Two fresh slots, safe to use. */
  async allocate(): Promise<FreshSlots> {
    const [user, local] = await this.#slots.allocate(2)
    return { user: user as number, local: local as number }
  }

  slotsOf(load: SnapshotLoad): FreshSlots {
    return this.#loads.slotsOf(load)
  }

  /**
   * Atomically points the range at `record` and `slots`, and marks the `replaced` ranges as absorbed. The old slots are
   * cleared afterwards.
   */
  async swap(
    range: RangeId,
    replica: ReplicaId,
    record: RangeRecord,
    slots: FreshSlots,
    provenance: Provenance,
    replaced: readonly RangeId[] = [],
  ): Promise<void> {
    const stored: StoredRange = {
      replica,
      record,
      segments: [{ boundary: record.boundary, slot: slots.user }],
      localSlot: slots.local,
      idempotencySegments:
        slots.idempotency === undefined
          ? []
          : [{ boundary: idempotencySpan(record.boundary), slot: slots.idempotency }],
      provenance,
    }
    const present = this.#ranges.get(range)
    const before = present?.stored
    if (present !== undefined) present.frozen = true
    const gone = replaced.map((one) => this.#range(one))
    for (const one of gone) one.end()
    // Flush first, so that a buffered older record cannot overwrite the new one.
    await this.#flush.flushNow()
    await this.#flush.enqueue((batch) => {
      const key = dataKeys.range(range)
      batch.put(key, encodeRange(key, stored))
      for (const one of gone) {
        batch.del(dataKeys.range(one.range))
        batch.put(dataKeys.absorbed(one.range), encodeAbsorbed(one.range, one.stored.replica))
      }
    })
    for (const one of gone) this.#ranges.delete(one.range)
    if (present === undefined) this.#add(range, stored)
    else present.replace(stored)
    const sample = this.#loads.installed(slots)
    if (sample) this.#range(range).completeSample(sample)
    this.#loads.dropSuspended(range)
    if (before !== undefined) this.#slots.clear(allSlots(before))
    for (const one of gone) this.#slots.clear(allSlots(one.stored))
  }

  /** Does nothing for a replica without data. */
  adopt(range: RangeId, replica: ReplicaId): void {
    this.#ranges.get(range)?.adopt(replica)
  }

  async destroy(range: RangeId): Promise<void> {
    this.#loads.dropSuspended(range)
    const present = this.#ranges.get(range)
    if (present === undefined && !this.#unreadable.has(range)) return
    if (present !== undefined) present.frozen = true
    await this.#flush.flushNow()
    await this.#flush.enqueue((batch) => {
      batch.del(dataKeys.range(range))
      if (this.#unreadable.has(range)) batch.del(dataKeys.absorbed(range))
    })
    this.#unreadable.delete(range)
    this.#ranges.delete(range)
    if (present !== undefined) this.#slots.clear(allSlots(present.stored))
  }

  /**
   * Divides the segments at `key`. Without a `right` half, those keys are garbage-collected. The split is not flushed
   * until `release` is called.
   */
  split(
    left: RangeId,
    { at, key, leftState, onDurable }: Split,
    right: NewHalf | null,
  ): { readonly release: () => void } {
    const range = this.#range(left)
    const { record, segments, idempotencySegments } = range.stored
    const { start, end } = record.boundary
    assert(
      compareStarts(start, key) < 0 && key.length > 0 && compareEnds(key, end) < 0,
      () => `the split key lies outside of range ${left}`,
    )
    const boundaries = { left: { start, end: key }, right: { start: key, end } }
    const rightRecords = clipSegments(idempotencySegments, idempotencySpan(boundaries.right))
    range.setIdempotencySegments(clipSegments(idempotencySegments, idempotencySpan(boundaries.left)))
    range.reshape({ boundary: boundaries.left, applied: at, state: leftState }, clipSegments(segments, boundaries.left))
    const [leftSample, rightSample] = range.sample.split(keyText(key))
    range.sample = leftSample
    const memtable = this.#buffer.current
    memtable.reshaped.add(left)
    if (right === null) {
      this.#slots.clear([...clipSegments(segments, boundaries.right), ...rightRecords].map(({ slot }) => slot))
      memtable.extras.push({ encode: () => {}, onDurable: () => onDurable?.() })
    } else {
      const stored: StoredRange = {
        replica: right.replica,
        record: { boundary: boundaries.right, applied: right.applied, state: right.state },
        segments: clipSegments(segments, boundaries.right),
        localSlot: this.#slots.take(),
        idempotencySegments: rightRecords,
        provenance: range.provenance,
      }
      this.#add(right.range, stored)
      this.#range(right.range).sample = rightSample
      memtable.ranges.set(right.range, stored)
      memtable.reshaped.add(right.range)
      const { changes } = memtable.slot(stored.localSlot)
      for (const [name, value] of right.local) {
        changes.set(keyText(name), value)
        this.#buffer.count(name.length + value.length + CHANGE_OVERHEAD)
      }
      this.#buffer.count(CHANGE_OVERHEAD + right.state.length)
      memtable.extras.push({ encode: (batch) => this.#slots.putNext(batch), onDurable: () => onDurable?.() })
    }
    if (right !== null) this.#rewrite.consider(right.range)
    memtable.blockers++
    const release = (): void => {
      memtable.blockers--
      this.#flush.hurry()
    }
    return { release }
  }

  /** The left range takes the right one's segments over. */
  merge(left: RangeId, { at, state, right, frozenAt, onDurable }: Merge): void {
    const range = this.#range(left)
    const absorbed = this.#range(right)
    const { replica, record, segments, localSlot } = absorbed.stored
    const { start, end } = range.record.boundary
    assert(
      end !== null && record.boundary.start !== null && sameBytes(end, record.boundary.start),
      () => `range ${right} does not follow range ${left}`,
    )
    assert(
      record.applied.index >= frozenAt,
      () => `range ${right} is applied up to ${record.applied.index}, and was frozen at ${frozenAt}`,
    )
    absorbed.end()
    const joined = joinSegments(range.stored.segments, segments)
    if (range.mayHaveIdempotencyRecords || absorbed.mayHaveIdempotencyRecords)
      range.setIdempotencySegments(
        joinSegments(range.ensureIdempotencySegments(), absorbed.ensureIdempotencySegments()),
      )
    const provenance = joinProvenance(range.provenance, absorbed.provenance)
    range.reshape({ boundary: { start, end: record.boundary.end }, applied: at, state }, joined, provenance)
    range.sample = range.sample.merge(absorbed.sample)
    const memtable = this.#buffer.current
    memtable.ranges.set(right, null)
    memtable.reshaped.add(left).add(right)
    memtable.extras.push({
      encode: (batch) => batch.put(dataKeys.absorbed(right), encodeAbsorbed(right, replica)),
      onDurable: () => onDurable?.(),
    })
    this.#ranges.delete(right)
    this.#slots.clear([localSlot])
    this.#rewrite.consider(left)
    this.#flush.hurry()
  }

  /** Deletes the absorbed record, once the replica's log is durably deleted. */
  forgetAbsorbed(range: RangeId): Promise<void> {
    return this.#flush.enqueue((batch) => batch.del(dataKeys.absorbed(range)))
  }

  /** Whether a split or merge of the range is not on disk yet. */
  isReshaping(range: RangeId): boolean {
    return this.#buffer.alive.some((memtable) => memtable.reshaped.has(range))
  }

  stored(range: RangeId): StoredRange | undefined {
    return this.#ranges.get(range)?.stored
  }

  async stop(): Promise<void> {
    this.#slots.stop()
    this.#loads.stop()
    this.#rewrite.stop()
    await this.#flush.stop()
  }

  #add(range: RangeId, stored: StoredRange): void {
    const deps = {
      engine: this.#engine,
      buffer: this.#buffer,
      reads: this.#reads,
      expiryIndex: this.expiryIndex,
      touched: () => this.#flush.touched(),
      takeSlot: () => {
        this.#buffer.current.extras.push({ encode: (batch) => this.#slots.putNext(batch), onDurable: () => {} })
        return this.#slots.take()
      },
    }
    this.#ranges.set(range, new BufferedRange(range, stored, deps))
  }

  #range(range: RangeId): BufferedRange {
    const found = this.#ranges.get(range)
    if (found === undefined) throw new KvError('NotFound', `no data of range ${range} on this store`)
    return found
  }

  #flushed(memtables: readonly Memtable[]): void {
    for (const memtable of memtables) {
      for (const [range, stored] of memtable.ranges) {
        if (stored !== null) this.#ranges.get(range)?.flushed(memtable, stored.record.applied)
      }
    }
    this.onFlushed?.()
  }

  #use(): SlotUse {
    const use = new Map<number, Boundary[]>()
    for (const { stored } of this.#ranges.values()) {
      use.set(stored.localSlot, [wholeKeySpace])
      for (const { slot, boundary } of allSegments(stored)) use.getOrInsertComputed(slot, () => []).push(boundary)
    }
    for (const slot of this.#loads.slots) use.set(slot, [wholeKeySpace])
    return use
  }
}
