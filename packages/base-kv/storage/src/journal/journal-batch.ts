/** A batch that builds its frame incrementally, to avoid copying it afterwards. */
import type { LogBatch } from '../engine.ts'
import { asBuffer } from '../byte-codec.ts'
import { entryKey, isEntryKey, readEntryKey } from '../log/log-keys.ts'
import { FRAME_HEADER, type FramePlace, sealFrame } from './frame.ts'
import { OperationList } from './operations.ts'

/** Buffers reused by successive batches. */
export class FrameRoom {
  readonly entries = new OperationList(64 * 1024)
  readonly records = new OperationList(4 * 1024)

  get size(): number {
    return this.entries.capacity + this.records.capacity
  }
}

export class JournalBatch implements LogBatch {
  readonly #write: (batch: JournalBatch) => Promise<void>
  readonly #entries: OperationList
  readonly #records: OperationList
  /** Bytes at the start of the record list that repeat existing records. */
  #known = 0
  bytes = 0

  /** `room` is free again when the batch has been written. */
  constructor({ entries, records }: FrameRoom, write: (batch: JournalBatch) => Promise<void>) {
    entries.clear(FRAME_HEADER)
    records.clear()
    this.#entries = entries
    this.#records = records
    this.#write = write
  }

  /** Starts the batch with a checkpoint of all records, which supersedes earlier ones. */
  restart(records: ReadonlyMap<string, Uint8Array>): void {
    this.#records.restart()
    for (const [name, value] of records) this.#records.record(Buffer.from(name, 'latin1'), value)
    this.#known = this.#records.length
  }

  /** Size of the record checkpoint. */
  get knownBytes(): number {
    return this.#known
  }

  put(key: Uint8Array, value: Uint8Array): void {
    if (isEntryKey(key)) this.#entries.putEntry(key.subarray(1), value)
    else this.#records.record(key, value)
    this.bytes += key.length + value.length
  }

  /** Writes an internal record, which does not count in `bytes`. */
  say(name: string, value: Uint8Array): void {
    this.#records.record(Buffer.from(name, 'latin1'), value)
  }

  /** Relocates an entry from an older file. It does not count in `bytes`. */
  carry(logId: number, index: number, entry: Uint8Array): void {
    this.#entries.putEntry(entryKey(logId, index).subarray(1), entry)
  }

  del(key: Uint8Array): void {
    if (isEntryKey(key)) {
      const { logId, index } = readEntryKey(asBuffer(key))
      this.#entries.dropEntries(logId, index, index)
    } else {
      this.#records.record(key, null)
    }
    this.bytes += key.length
  }

  delEntries(logId: number, from: number, to: number): void {
    this.#entries.dropEntries(logId, from, to)
    this.bytes += 24
  }

  write(): Promise<void> {
    return this.#write(this)
  }

  /** Finishes the batch. Returns the frame, and views of its entries and new records. */
  seal(place: FramePlace): { readonly frame: Buffer; readonly entries: Buffer; readonly records: Buffer } {
    const recordsAt = this.#entries.length
    this.#entries.add(this.#records.bytes)
    const frame = this.#entries.bytes
    sealFrame(frame, recordsAt, place)
    return { frame, entries: frame.subarray(FRAME_HEADER, recordsAt), records: frame.subarray(recordsAt + this.#known) }
  }
}
