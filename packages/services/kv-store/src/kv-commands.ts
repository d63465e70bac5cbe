/**
 * The kinds of kv.store's commands and queries. A body is the client's protobuf request, logged without re-encoding, so the
 * field numbers of proto/basekv/v1/kv.proto are part of the log format.
 */
import { type ErrorReason, KvError, limits } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { Blocked } from '@base-kv/server'
import { refuseOtherService } from './refuse-other-service.ts'
import { LastDecoded } from './last-decoded.ts'
import { readKey } from './request-readers.ts'

export const KV_STORE = 'kv.store'

/** Each is defined in commands/. */
export const KvCommand = {
  put: 1,
  delete: 2,
  compareAndSet: 3,
  batch: 4,
  txn: 5,
  renew: 6,
  remove: 7,
  expire: 8,
  prepare: 9,
  decide: 10,
  abort: 11,
  finish: 12,
  forget: 13,
  registerFeed: 14,
  dropFeed: 15,
  increment: 16,
  /** A prepare with span checks or increments. */
  prepareLevel4: 17,
  deleteRange: 18,
  expireIdempotencyRecords: 19,
  /** A prepare with a put that keeps a TTL. */
  prepareLevel6: 20,
} as const

/** Those for a range are defined in kv-queries.ts. Clients send only `get` and `scan`. */
export const KvQuery = {
  get: 1,
  scan: 2,
  poll: 3,
  leases: 4,
  time: 5,
  lockQueue: 6,
  counterAges: 7,
  locateSnapshot: 8,
  decision: 9,
  spanKeys: 15,
  turnQueue: 16,
  keyPage: 22,
  txnGets: 23,
  // These go to a store, not to the range of a key.
  holdSnapshot: 10,
  confirmSnapshot: 11,
  readSnapshot: 12,
  renewSnapshot: 13,
  closeSnapshot: 14,
  keepCursorBase: 20,
  /** Takes a hash, and answers with the cursor or with nothing. */
  findCursorBase: 21,
} as const

export const EMPTY: Uint8Array = new Uint8Array(0)

export interface KvLimits {
  readonly valueBytesMax: number
}

/** A key or value whose length is all that is checked. */
export interface Sized {
  readonly length: number
}

export function checkKey(key: Sized): KvError | null {
  if (key.length === 0)
    return new KvError('BadRequest', 'the key is empty', {
      hint: 'give a key of at least one byte',
    })
  if (key.length <= limits.keyBytesMax) return null
  return new KvError('BadRequest', `the key has ${key.length} bytes, the limit is ${limits.keyBytesMax}`)
}

export function checkValue(value: Sized, { valueBytesMax }: KvLimits): KvError | null {
  if (value.length <= valueBytesMax) return null
  return new KvError('BadRequest', `the value has ${value.length} bytes, the limit is ${valueBytesMax}`, {
    hint: 'split the value, or raise limits.valueBytesMax (at most 3 MiB)',
  })
}

export const batches: LastDecoded<v1.BatchRequest> = new LastDecoded((body) => v1.BatchRequest.decode(body))

/** The key of a request that has it in field 1. */
export const firstKey = (body: Uint8Array): Uint8Array | KvError => tryDecode(() => readKey(body))

/** Runs a decoder on untrusted bytes. */
export function tryDecode<T>(decode: () => T): T | KvError {
  try {
    return decode()
  } catch (thrown) {
    return new KvError('BadRequest', `cannot decode the request: ${(thrown as Error).message}`)
  }
}

/** @throws KvError BadRequest */
export function decodeRequest<T>(decode: () => T): T {
  const request = tryDecode(decode)
  if (request instanceof KvError) throw request
  return request
}

export const refuseUnlessKvStore = (store: string): KvError | null =>
  store === KV_STORE ? null : (refuseOtherService(store) ?? new KvError('NotFound', `there is no store ${store}`))

/** @throws KvError BadRequest or NotFound */
export function requireKvStore(store: string): void {
  const refusal = refuseUnlessKvStore(store)
  if (refusal) throw refusal
}

export const overLimit = (
  what: string,
  count: number,
  unit: string,
  limit: number,
  reason?: ErrorReason,
): KvError | null =>
  count <= limit ? null : new KvError('BadRequest', `${what} has ${count} ${unit}, the limit is ${limit}`, { reason })

export const checkRevision = (revision: number): KvError | null =>
  Number.isSafeInteger(revision) ? null : new KvError('BadRequest', 'a revision must be less than 2^53')

export const checkTtl = (ttlMs: number | null): KvError | null =>
  ttlMs === null || (ttlMs >= limits.ttlMinMs && ttlMs <= limits.ttlMaxMs)
    ? null
    : new KvError('BadRequest', `invalid TTL of ${ttlMs} ms`, { hint: 'use a TTL from one second to ten years' })

export function checkKeysAt(keys: readonly v1.KeyAt.$Properties[]): KvError | null {
  if (keys.length === 0) return new KvError('BadRequest', 'the request has no keys')
  let error = overLimit('the request', keys.length, 'keys', limits.removeKeysMax)
  for (const { key, revision } of keys) error ??= checkKey(key ?? EMPTY) ?? checkRevision(revision ?? 0)
  return error
}

export const outside = (): KvError =>
  new KvError('BadVersion', 'the key is no longer in this range', { hint: 'retry: the route has changed' })

export const locked = (): KvError => new Blocked('a key is locked by a transaction in progress')
