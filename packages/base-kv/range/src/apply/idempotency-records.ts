/**
 * One record for each write with an idempotency key. Unlike the request table, they are kept for a time, however much else is
 * written, and so they stay on the disk and have no index in memory.
 *
 *   key     the write's home key, its client ID and its sequence number (`idempotencyRecordKey`)
 *   value   keepUntilMs u64, 1 if the response follows or 0 if it was too large to keep u8, the response
 */
import { contains, keyAfter, KvError } from '@base-kv/base'
import { idempotencyRecordKey, idempotencySpan, type Key, type RangeData } from '@base-kv/storage'
import { readWideFrom, writeWideTo } from '../format/uint53.ts'
import type { RequestId } from '../log/request-id.ts'
import type { IdempotencyRecords } from './coprocessor.ts'
import { notKept } from './request-table.ts'

const HAS_ANSWER_AT = 8
const HEAD = 9

export const recordKeyOf = (home: Key, { client, sequence }: RequestId): string =>
  idempotencyRecordKey(home, client + sequence.toString(36))

/**
 * The response to return instead of applying the write; null if it has no record. The home key must be in the range.
 * @throws KvError Corrupt
 */
export function recordedAnswer(data: RangeData, key: string): Uint8Array | KvError | null {
  const value = data.get('idempotency', key)
  if (!value) return null
  return checked(value)[HAS_ANSWER_AT] ? value.subarray(HEAD) : notKept()
}

/** `answer` is null when it is too long to be kept. */
export function storeAnswer(data: RangeData, key: string, keepUntilMs: number, answer: Uint8Array | null): void {
  const value = Buffer.allocUnsafe(HEAD + (answer?.length ?? 0))
  writeWideTo(value, 0, keepUntilMs)
  value[HAS_ANSWER_AT] = answer ? 1 : 0
  if (answer) value.set(answer, HEAD)
  data.put('idempotency', key, value)
}

export const listedRecords = (data: () => RangeData): IdempotencyRecords => ({
  get mayExist() {
    return data().mayHaveIdempotencyRecords
  },
  async list(after) {
    await using view = data().readView()
    await using iterator = view.scan('idempotency', { start: after && keyAfter(after), end: null })
    return (await iterator.next()).map(([key, value]) => ({ key, keepUntilMs: keepUntilMsOf(value) }))
  },
})

/**
 * @returns whether the record was deleted
 * @throws KvError Corrupt
 */
export function expireRecord(data: RangeData, key: Uint8Array, nowMs: number): boolean {
  // After a split, the other half may still share the slot on this store.
  const value = contains(idempotencySpan(data.record.boundary), key) && data.get('idempotency', key)
  if (!value || keepUntilMsOf(value) > nowMs) return false
  data.delete('idempotency', key)
  return true
}

const keepUntilMsOf = (value: Uint8Array): number => readWideFrom(checked(value), 0)

function checked(value: Uint8Array): Buffer {
  if (value.length < HEAD) throw new KvError('Corrupt', 'an idempotency record is truncated')
  return Buffer.from(value.buffer, value.byteOffset, value.length)
}
