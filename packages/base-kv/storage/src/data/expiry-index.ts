/**
 * The expiring keys of all ranges of a store, in the order in which they end. The index is derived from the pairs and is not
 * replicated. It does not know ranges, so splits and merges leave it as it is.
 *
 * Invariant: once the index is complete, every user pair with a lifetime has its entry, which is durable no later than the
 * pair becomes part of a range on disk. An entry can be outdated, because a write need not read the pair that it replaces.
 */
import { keyAfter, KvError } from '@base-kv/base'
import type { BatchNumber } from '../batch-number.ts'
import type { Engine, Pair } from '../engine.ts'
import type { BufferedRange } from './buffered-range.ts'
import type { DataFlush } from './data-flush.ts'
import { dataKeys, INDEX_SLOT, SLOT_PREFIX_BYTES, slotRange } from './data-keys.ts'
import type { ReadAhead } from './data-port.ts'
import { decodeEntry, entryOf, storedSize } from './expiry-entry.ts'
import type { ExpiryEntry, ExpiryIndex, ExpiryIndexWriter } from './expiry-port.ts'
import { keyBytes, keyText, textFrom } from './key-text.ts'
import { isPlain, type StoredValue } from './pair-meta.ts'
import { SlotScan } from './slot-scan.ts'
import { decodeOmitting } from './value-codec.ts'
import { CHANGE_OVERHEAD, type WriteBuffer } from './write-buffer.ts'

const PAGE_BYTES = 1024 * 1024

export interface ExpiryIndexDeps {
  readonly engine: Engine
  readonly buffer: WriteBuffer
  readonly flush: DataFlush
  /** Its attachment is the engine key at which the build continues. */
  readonly number: BatchNumber
  ranges(): Iterable<BufferedRange>
  /** Whether a snapshot is being loaded. Its entries are in the index before its pairs belong to a range. */
  hasLoads(): boolean
}

export class BufferedExpiryIndex implements ExpiryIndex, ExpiryIndexWriter {
  onAdded: ExpiryIndex['onAdded'] = null
  readonly #deps: ExpiryIndexDeps
  /** All pairs before this engine key have their entries. */
  #builtUpTo: Uint8Array
  /** The position that `remove` has just removed. A write that keeps the key's lifetime adds it again. */
  #removed: string | undefined

  /**
   * Release 0.8.0 writes pairs without entries. It drops the attachment of the batch number, so a store that it has opened is
   * indexed again.
   */
  constructor(deps: ExpiryIndexDeps, isEmpty: boolean) {
    this.#deps = deps
    if (isEmpty) deps.number.attachment = dataKeys.slots.end
    this.#builtUpTo = deps.number.attachment.length > 0 ? deps.number.attachment : dataKeys.slots.start
  }

  get isComplete(): boolean {
    return Buffer.compare(this.#builtUpTo, dataKeys.slots.end) >= 0
  }

  add(key: string, stored: StoredValue, isNew: boolean): void {
    const entry = isPlain(stored) ? null : entryOf(key, stored)
    if (!entry) return
    this.#change(entry, storedSize(entry))
    if (entry.position !== this.#removed || !isNew) this.onAdded?.(entry, isNew)
    this.#removed = undefined
  }

  remove(key: string, stored: StoredValue): void {
    const entry = isPlain(stored) ? null : entryOf(key, stored)
    if (entry) this.#change(entry, null)
    this.#removed = entry?.position
  }

  async read(from: string, to: string, entriesMax: number): Promise<ExpiryEntry[]> {
    const { buffer, engine } = this.#deps
    if (buffer.current.slots.get(INDEX_SLOT)?.mayChange(from, to)) buffer.seal()
    const memtables = buffer.alive.filter((memtable) => memtable !== buffer.current)
    const boundary = { start: keyBytes(from), end: keyBytes(to) }
    await using view = engine.readView([slotRange(INDEX_SLOT, boundary.start, boundary.end)])
    const options = { slot: INDEX_SLOT, boundary, reverse: false, jumps: false }
    const scan = new SlotScan(view, memtables, { ...options, pageBytes: PAGE_BYTES, pagePairs: entriesMax })
    try {
      return (await scan.next()).map(([position, size]) => decodeEntry(position, size))
    } finally {
      await scan.close()
    }
  }

  async dropOutdated(entries: readonly ExpiryEntry[]): ReturnType<ExpiryIndex['dropOutdated']> {
    const { buffer, flush } = this.#deps
    const stored = entries.filter(({ position }) => buffer.newestChange(INDEX_SLOT, position) !== null)
    const readers = new Map<BufferedRange, ReadAhead>()
    for (const [range, own] of this.#byRange(stored))
      await readers.getOrInsert(range, range.readAhead()).load(own.map(({ key }) => key))
    const current = new Set<ExpiryEntry>()
    // Ranges may have changed meanwhile.
    for (const [range, own] of this.#byRange(stored))
      readers.getOrInsert(range, range.readAhead()).use(() => {
        for (const entry of own) if (matches(entry, range.getStored('user', entry.key, true))) current.add(entry)
      })
    const outdated = stored.filter((entry) => !current.has(entry))
    if (this.#deps.hasLoads()) return { current: [...current], deferred: outdated }
    for (const entry of outdated) this.#change(entry, null)
    if (outdated.length > 0) flush.touched()
    return { current: [...current], deferred: [] }
  }

  /** Two replicas of a store can hold the same key, until the older one is removed. */
  #byRange(entries: readonly ExpiryEntry[]): (readonly [BufferedRange, ExpiryEntry[]])[] {
    if (entries.length === 0) return []
    return [...this.#deps.ranges()].flatMap((range) => {
      const { start, end } = range.record.boundary
      const [from, to] = [keyText(start ?? ''), end && keyText(end)]
      const own = entries.filter(({ key }) => key >= from && (to === null || key < to))
      return own.length > 0 ? [[range, own] as const] : []
    })
  }

  async build(): Promise<void> {
    const page = await this.#readPairs()
    for (const [key, value] of page) {
      try {
        this.add(textFrom(key, SLOT_PREFIX_BYTES), decodeOmitting(key, value), false)
      } catch (thrown) {
        // The replica is replaced when a request or a check reads the pair.
        if (!(thrown instanceof KvError) || thrown.code !== 'Corrupt') throw thrown
      }
    }
    const last = page.at(-1)
    this.#advance(last ? keyAfter(last[0]) : dataKeys.slots.end)
    await this.#deps.flush.whenRoom()
  }

  skipBuild(): void {
    this.#advance(dataKeys.slots.end)
  }

  /** Pairs that are not flushed yet were indexed when they were written. */
  async #readPairs(): Promise<readonly Pair[]> {
    const slice = { start: this.#builtUpTo, end: dataKeys.slots.end }
    await using view = this.#deps.engine.readView([slice])
    await using iterator = view.iterate({ ...slice, pageBytes: PAGE_BYTES, keepsReferences: true })
    return await iterator.next()
  }

  /** The progress becomes durable with the memtable that has the latest entries. */
  #advance(builtUpTo: Uint8Array): void {
    const { buffer, flush, number } = this.#deps
    this.#builtUpTo = builtUpTo
    buffer.current.slot(INDEX_SLOT)
    buffer.current.extras.push({ encode: () => (number.attachment = builtUpTo), onDurable() {} })
    flush.touched()
  }

  #change({ position }: ExpiryEntry, size: Uint8Array | null): void {
    const { buffer } = this.#deps
    buffer.current.slot(INDEX_SLOT).change(position, size)
    buffer.count(position.length + CHANGE_OVERHEAD)
  }
}

const matches = ({ key, position }: ExpiryEntry, pair: StoredValue | undefined): boolean =>
  pair !== undefined && !isPlain(pair) && entryOf(key, pair)?.position === position
