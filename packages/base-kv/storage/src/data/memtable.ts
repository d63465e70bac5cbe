/**
 * The write buffer is a list of memtables. Writes go to the newest, which is sealed and becomes immutable when a flush
 * or a read view that needs it begins. A flush drops the oldest ones only after its sync, and a view keeps those that were unflushed
 * when it was opened. A view thus finds every key in its memtables or its engine view, whatever is flushed meanwhile.
 *
 * A memtable has one Map per slot, so a put costs one `set`. Keys are sorted once, when the first iterator needs them.
 */
import type { RangeId } from '@base-kv/base'
import type { EngineBatch } from '../engine.ts'
import type { LateValue } from './data-port.ts'
import type { StoredValue } from './pair-meta.ts'
import type { StoredRange } from './range-record.ts'
import type { PairEncoder } from './value-codec.ts'

/** Looking through more unsorted keys than this costs more than sealing them. */
const SEARCHED_KEYS_MAX = 4096

/** One slot's changes; null deletes. Keys are one character a byte. */
export class SlotBuffer {
  readonly changes = new Map<string, StoredValue | null>()
  /** Values that are encoded when read or sealed. Invariant: each is newer than its key's entry in `changes`. */
  readonly #late = new Map<string, LateValue>()
  #sorted: readonly string[] | null = null
  /** Only their values go to value files. The range's own records are rewritten too often for that. */
  hasUserKeys = false

  change(key: string, value: StoredValue | null): void {
    if (this.#late.size > 0) this.#late.delete(key)
    this.changes.set(key, value)
  }

  /** @returns whether the key had no late value before */
  changeLate(key: string, value: LateValue): boolean {
    const { size } = this.#late
    this.#late.set(key, value)
    return this.#late.size > size
  }

  late(key: string): LateValue | undefined {
    return this.#late.get(key)
  }

  /** Undefined: not changed here. */
  newest(key: string): StoredValue | null | undefined {
    const late = this.#late.size > 0 ? this.#late.get(key) : undefined
    if (late !== undefined) this.change(key, late.encode())
    return this.changes.get(key)
  }

  /** False only if no key from `start` to before `end` is changed here. */
  mayChange(start: string, end: string | null): boolean {
    if (this.changes.size + this.#late.size > SEARCHED_KEYS_MAX) return true
    for (const keys of [this.changes.keys(), this.#late.keys()])
      for (const key of keys) if (key >= start && (end === null || key < end)) return true
    return false
  }

  /** Encodes all late values. */
  encodeLate(): void {
    for (const [key, value] of this.#late) this.changes.set(key, value.encode())
    this.#late.clear()
  }

  /** All keys in byte order. The memtable must be sealed. */
  sortedKeys(): readonly string[] {
    this.#sorted ??= [...this.changes.keys()].sort()
    return this.#sorted
  }
}

/** A write to the `data` database other than buffered pairs and range records. */
export interface ExtraWrite {
  readonly encode: (batch: EngineBatch, encoder: PairEncoder) => void
  readonly onDurable: () => void
}

export class Memtable {
  readonly slots = new Map<number, SlotBuffer>()
  /** Newest record of each range that changed; null for one that is gone. */
  readonly ranges = new Map<RangeId, StoredRange | null>()
  /** Ranges that were split or merged in it. */
  readonly reshaped = new Set<RangeId>()
  readonly extras: ExtraWrite[] = []
  /** Number of `log` batches that must be durable before this memtable may be flushed. */
  blockers = 0
  readonly sequence: number
  bytes = 0

  constructor(sequence: number) {
    this.sequence = sequence
  }

  get isEmpty(): boolean {
    return this.slots.size === 0 && this.ranges.size === 0
  }

  slot(slot: number): SlotBuffer {
    let buffer = this.slots.get(slot)
    if (buffer === undefined) {
      buffer = new SlotBuffer()
      this.slots.set(slot, buffer)
    }
    return buffer
  }
}

/** The key's latest value in `memtables` (oldest first): null if deleted, undefined if absent. */
export function newestChange(
  memtables: readonly Memtable[],
  slot: number,
  key: string,
): StoredValue | null | undefined {
  for (let i = memtables.length - 1; i >= 0; i--) {
    const change = memtables[i]?.slots.get(slot)?.changes.get(key)
    if (change !== undefined) return change
  }
  return undefined
}
