/**
 * Detects a lost tail, which LevelDB cannot distinguish from a clean end. Each batch of either database carries its own
 * sequence number and the other database's last synced one. A database that ends before the number that the other has
 * recorded has lost durable writes.
 */
import { ByteWriter, decodeRecord, encodeRecord } from './byte-codec.ts'
import type { EngineBatch, LogEngine } from './engine.ts'

const VERSION = 1

type Readable = Pick<LogEngine, 'get'>

export class BatchNumber {
  readonly #key: Uint8Array
  #issued: number
  /** The last synced batch number. */
  durable: number
  /** The other database's number, as recorded in this one's last batch at startup. */
  readonly otherDurable: number
  /** Stored with each number. Releases up to 0.8.0 drop it, so it is empty after they have written a batch. */
  attachment: Uint8Array

  /** @throws KvError Corrupt */
  constructor(key: Uint8Array, engine: Readable) {
    this.#key = key
    const record = engine.get(key)
    const reader = record && decodeRecord('the running number', VERSION, key, record)
    this.durable = reader?.u64() ?? 0
    this.otherDurable = reader?.u64() ?? 0
    this.attachment = reader && !reader.isAtEnd ? reader.bytes() : new Uint8Array(0)
    this.#issued = this.durable
  }

  /** Adds the next number to `batch`. Pass it to `markDurable` after the sync. */
  assign(batch: EngineBatch, other: BatchNumber): number {
    this.#issued++
    const body = new ByteWriter().u64(this.#issued).u64(other.durable)
    if (this.attachment.length > 0) body.bytes(this.attachment)
    batch.put(this.#key, encodeRecord(VERSION, this.#key, body.take()))
    return this.#issued
  }

  markDurable(number: number): void {
    this.durable = number
  }
}

/** @returns a description of the lost tail, or null */
export function lostTail(log: BatchNumber, data: BatchNumber): string | null {
  if (log.durable < data.otherDurable)
    return `database log ends at batch ${log.durable}, database data knows ${data.otherDurable}`
  if (data.durable < log.otherDurable)
    return `database data ends at batch ${data.durable}, database log knows ${log.otherDurable}`
  return null
}

/**
 * Rejects a format newer than this build's.
 * @returns the format record to write if the database is new
 */
export function checkFormat(what: string, key: Uint8Array, newest: number, engine: Readable): Uint8Array | null {
  const record = engine.get(key)
  if (record === undefined) return encodeRecord(newest, key, new Uint8Array(0))
  decodeRecord(`database ${what}`, newest, key, record)
  return null
}
