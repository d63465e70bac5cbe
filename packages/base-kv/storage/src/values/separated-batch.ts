/** A batch that can put a value into a value file, and a reference to it into the database. */
import { keyText } from '../data/key-text.ts'
import type { EngineBatch, LargeRecord, LogBatch } from '../engine.ts'
import { encodeReference, type Place, type Reference } from './reference.ts'
import type { IndexEntry } from './reverse-index.ts'

export interface BatchOwner {
  /** Whether the store's format has value files. */
  readonly isEnabled: boolean
  /** Finds or reserves the place of a value. */
  place(value: Uint8Array): Place
  commit(batch: EngineBatch, references: readonly IndexEntry[]): Promise<void>
}

export class SeparatedBatch<Inner extends EngineBatch = EngineBatch> implements EngineBatch {
  readonly inner: Inner
  readonly references: IndexEntry[] = []
  readonly #owner: BatchOwner
  #valueBytes = 0

  constructor(inner: Inner, owner: BatchOwner) {
    this.inner = inner
    this.#owner = owner
  }

  get bytes(): number {
    return this.inner.bytes + this.#valueBytes
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.inner.put(key, value)
  }

  del(key: Uint8Array): void {
    this.inner.del(key)
  }

  putLarge(key: Uint8Array, { head, value, tail, checksum }: LargeRecord): void {
    if (!this.#owner.isEnabled) return this.inner.put(key, Buffer.concat([head, value, tail]))
    this.inner.mayFree?.(key)
    this.putReference(key, { head, value, tail, checksum }, { size: value.length, isFinal: false })
  }

  /** Like `putLarge`, for a value in the form in which it is stored. */
  putReference(key: Uint8Array, record: LargeRecord, { size, isFinal }: Pick<Reference, 'size' | 'isFinal'>): void {
    const { head, value, tail, checksum } = record
    const { file, offset, length } = this.#owner.place(value)
    this.inner.put(key, encodeReference(key, { file, offset, length, size, isFinal, head, tail }))
    this.references.push({ file, offset, length, checksum, key: keyText(key) })
    this.#valueBytes += length
  }

  /** Always synced, because a value file may be removed once a later batch no longer refers to it. */
  write(): Promise<void> {
    return this.#owner.commit(this.inner, this.references)
  }
}

export class SeparatedLogBatch extends SeparatedBatch<LogBatch> implements LogBatch {
  delEntries(logId: number, from: number, to: number, bytes: number): void {
    this.inner.delEntries(logId, from, to, bytes)
  }
}
