/**
 * The only writer of the `data` database. A flush is one synced batch with the oldest memtables, the records of the
 * ranges that changed in them, and any queued extra writes (snapshot chunks, installs and deletes).
 */
import { assert, type Clock, killPoint, type Timers } from '@base-kv/base'
import type { BatchNumber } from '../batch-number.ts'
import { dataKeys } from './data-keys.ts'
import type { Memtable, ExtraWrite } from './memtable.ts'
import type { Poison } from '../poison.ts'
import type { DataStats } from './data-port.ts'
import type { Engine, EngineBatch } from '../engine.ts'
import { encodeRange } from './range-record.ts'
import type { SavedSamples } from './saved-samples.ts'
import { PairEncoder } from './value-codec.ts'
import type { WriteBuffer } from './write-buffer.ts'

export interface DataFlushDeps {
  readonly engine: Engine
  readonly buffer: WriteBuffer
  readonly poison: Poison
  readonly clock: Clock
  readonly timers: Timers
  readonly number: BatchNumber
  readonly logNumber: BatchNumber
  readonly ageMs: number
  readonly bytesSoft: number
  readonly bytesMax: number
  /** See `ValueFileSizes`. */
  readonly valueBytesMin: number
  readonly samples: SavedSamples
  /** Called when these memtables are durable. */
  readonly onFlushed: (memtables: readonly Memtable[]) => void
}

/** More sealed memtables than this force a flush, because each one costs every read a lookup. */
const SEALED_MAX = 8

/** How long flushed memtables stay cached after the last flush, since new writes are often read soon. */
const KEPT_MS = 1_000

export class DataFlush {
  /** When the write in flight began. */
  busySinceMs: number | null = null
  readonly #deps: DataFlushDeps
  readonly #encoder = new PairEncoder()
  #extras: ExtraWrite[] = []
  /** Whether any queued extra write must survive a crash, so that its batch needs a number. */
  #needsNumber = false
  /** Memtables up to this sequence number are due for a flush. */
  #dueSequence = 0
  #flushWaiters: { readonly sequence: number; readonly done: () => void }[] = []
  #roomWaiters: (() => void)[] = []
  #writing: Promise<void> | null = null
  #scheduled = false
  #stopped = false
  #cancelTimer: (() => void) | null = null
  #cancelForget: (() => void) | null = null
  readonly #stats = { flushes: 0, puts: 0, bytes: 0, flushMs: 0, flushMsMax: 0 }

  constructor(deps: DataFlushDeps) {
    this.#deps = deps
  }

  get stats(): Omit<DataStats, 'slotsToClear' | 'rewrites'> {
    return { ...this.#stats }
  }

  get hasRoom(): boolean {
    return this.#deps.buffer.pendingBytes < this.#deps.bytesMax
  }

  whenRoom(): Promise<void> {
    if (this.hasRoom) return Promise.resolve()
    return this.#deps.poison.promise((done) => this.#roomWaiters.push(done))
  }

  /** Called after an apply step. Flushes now if the buffer is large, and otherwise starts the age timer. */
  touched(): void {
    const { buffer, bytesSoft, timers, ageMs } = this.#deps
    if (buffer.current.bytes >= bytesSoft) buffer.seal()
    if (buffer.pendingBytes >= bytesSoft || buffer.sealedCount > SEALED_MAX) this.#requestFlush()
    else this.#cancelTimer ??= timers.after(ageMs, this.#requestFlush)
  }

  /** Flushes the buffer as soon as the disk is free and no log write blocks it. */
  hurry(): void {
    this.#requestFlush()
  }

  flushNow(): Promise<void> {
    const { buffer, poison } = this.#deps
    const sequence = buffer.newestSequence
    if (sequence === 0) return poison.promise((done) => done())
    return poison.promise((done) => {
      this.#flushWaiters.push({ sequence, done })
      this.#requestFlush()
    })
  }

  /** Adds a write to the next batch, after its memtables. Durable when resolved. */
  enqueue(encode: ExtraWrite['encode']): Promise<void> {
    this.#needsNumber = true
    return this.enqueueUnnumbered(encode)
  }

  /**
   * Like `enqueue`, for writes that startup discards or repeats anyway. A batch of only these omits the batch number.
   * With that key, each table of a snapshot load would overlap all earlier ones, and LevelDB would compact them
   * repeatedly.
   */
  enqueueUnnumbered(encode: ExtraWrite['encode']): Promise<void> {
    return this.#deps.poison.promise((onDurable) => {
      this.#extras.push({ encode, onDurable })
      this.#schedule()
    })
  }

  /** Waits for the write in flight and prevents further writes. */
  async stop(): Promise<void> {
    this.#stopped = true
    this.#cancelTimer?.()
    this.#cancelForget?.()
    while (this.#writing !== null && this.#deps.poison.error === null) await this.#writing
    await this.#writing
  }

  readonly #requestFlush = (): void => {
    this.#dueSequence = this.#deps.buffer.newestSequence
    this.#schedule()
  }

  #schedule(): void {
    if (this.#writing !== null || this.#scheduled) return
    this.#scheduled = true
    queueMicrotask(() => {
      this.#scheduled = false
      if (this.#writing === null) this.#startBatch()
    })
  }

  #startBatch(): void {
    const { engine, buffer, poison, bytesSoft, samples } = this.#deps
    if (this.#stopped || poison.error !== null) return
    let memtables: readonly Memtable[] = []
    if (buffer.newestSequence !== 0 && this.#isOldestDue() && !buffer.isBlocked) {
      this.#cancelTimer?.()
      this.#cancelTimer = null
      buffer.seal()
      memtables = buffer.oldest(bytesSoft)
    }
    const extras = this.#extras
    const needsNumber = this.#needsNumber || memtables.length > 0
    this.#extras = []
    this.#needsNumber = false
    if (memtables.length === 0 && extras.length === 0) return
    const batch = engine.batch()
    for (const memtable of memtables) this.#encode(batch, memtable)
    for (const [range, stored] of new Map(memtables.flatMap(({ ranges }) => [...ranges])))
      if (stored !== null) samples.put(batch, range, stored)
    if (needsNumber) samples.dropUnused(batch)
    for (const extra of extras) extra.encode(batch, this.#encoder)
    this.#writing = this.#write(batch, needsNumber, memtables, extras)
  }

  #isOldestDue(): boolean {
    return (this.#deps.buffer.alive[0]?.sequence ?? Infinity) <= this.#dueSequence
  }

  #encode(batch: EngineBatch, memtable: Memtable): void {
    const encoder = this.#encoder
    for (const [slot, { changes, hasUserKeys }] of memtable.slots) {
      const largeBytesMin = hasUserKeys ? this.#deps.valueBytesMin : Infinity
      this.#stats.puts += changes.size
      changes.forEach((value, key) => {
        if (value === null) {
          encoder.keyOnly(slot, key)
          batch.del(encoder.key)
        } else {
          encoder.put(batch, slot, key, value, largeBytesMin)
        }
      })
    }
    for (const [range, stored] of memtable.ranges) {
      const key = dataKeys.range(range)
      if (stored === null) batch.del(key)
      else batch.put(key, encodeRange(key, stored))
    }
    for (const extra of memtable.extras) extra.encode(batch, encoder)
  }

  async #write(
    batch: EngineBatch,
    needsNumber: boolean,
    memtables: readonly Memtable[],
    extras: readonly ExtraWrite[],
  ): Promise<void> {
    const { clock, poison, number, logNumber, buffer, onFlushed } = this.#deps
    const startMs = clock.monotonicMs()
    const assigned = needsNumber ? number.assign(batch, logNumber) : null
    this.busySinceMs = startMs
    killPoint('data.flush')
    try {
      await batch.write({ sync: true })
      killPoint('data.flushed')
    } catch (thrown) {
      poison.trip('data', thrown)
    }
    this.#writing = this.busySinceMs = null
    if (poison.error !== null) return
    if (assigned !== null) number.markDurable(assigned)
    this.#count(batch, clock.monotonicMs() - startMs)
    buffer.drop(memtables)
    this.#forgetLater()
    onFlushed(memtables)
    for (const { extras: own } of memtables) for (const extra of own) extra.onDurable()
    for (const extra of extras) extra.onDurable()
    this.#wake()
    if (!this.#stopped) this.#scheduleNext()
  }

  #forgetLater(): void {
    this.#cancelForget?.()
    this.#cancelForget = this.#deps.timers.after(KEPT_MS, () => this.#deps.buffer.forget())
  }

  #wake(): void {
    const oldest = this.#deps.buffer.alive[0]?.sequence ?? Infinity
    const waiting = this.#flushWaiters
    this.#flushWaiters = waiting.filter((waiter) => waiter.sequence >= oldest)
    for (const waiter of waiting) if (waiter.sequence < oldest) waiter.done()
    if (!this.hasRoom) return
    const roomWaiters = this.#roomWaiters
    this.#roomWaiters = []
    for (const done of roomWaiters) done()
  }

  #scheduleNext(): void {
    assert(this.#writing === null, 'one flush at a time')
    const { buffer, bytesSoft } = this.#deps
    if (buffer.pendingBytes >= bytesSoft) this.#requestFlush()
    else if (this.#extras.length > 0 || (buffer.newestSequence !== 0 && this.#isOldestDue())) this.#schedule()
    else if (buffer.newestSequence !== 0) this.touched()
  }

  #count(batch: EngineBatch, tookMs: number): void {
    const stats = this.#stats
    stats.flushes++
    stats.bytes += batch.bytes
    stats.flushMs = tookMs
    stats.flushMsMax = Math.max(stats.flushMsMax, tookMs)
  }
}
