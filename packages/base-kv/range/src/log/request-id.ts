/**
 * A request ID identifies a write by client and sequence number, so that the range can deduplicate retries. A write without one
 * is never retried after an unknown outcome.
 */
import { KvError } from '@base-kv/base'

declare const brand: unique symbol

/** 16 random bytes as a Latin-1 string, which is the fastest form of map key. */
export type ClientId = string & { readonly [brand]: 'ClientId' }

export const CLIENT_ID_BYTES = 16

export interface RequestId {
  readonly client: ClientId
  /** Unique among the client's writes; from 1. */
  readonly sequence: number
  /**
   * Position of the range (request-table.ts) that the client had seen before it sent the write for the first time.
   * Invariant: the same in all attempts of which one may have been applied.
   */
  readonly seen: number
  /** Whether an earlier attempt may have been applied. */
  readonly isRetry: boolean
  /** Set by the leader if the write is to get an idempotency record: the wall-clock time until which that must be kept. */
  readonly keepUntilMs?: number
}

/** Validates the client's numbers: one that cannot be decoded from the log would crash every replica. */
export const validateRequestId = ({ sequence, seen }: RequestId): KvError | null =>
  isNumber(sequence) && isNumber(seen)
    ? null
    : new KvError('BadRequest', `invalid request ID: sequence ${sequence}, position ${seen}`, {
        hint: 'both must be integers from 0 to 2^53 - 1',
      })

const isNumber = (value: number): boolean => Number.isSafeInteger(value) && value >= 0

/** The id that begins at `at`; there must be enough bytes. */
export const clientIdAt = (bytes: Buffer, at: number): ClientId =>
  bytes.toString('latin1', at, at + CLIENT_ID_BYTES) as ClientId

/** @returns null unless these are 16 bytes */
export function clientIdFromBytes(bytes: Uint8Array): ClientId | null {
  if (bytes.length !== CLIENT_ID_BYTES) return null
  return clientIdAt(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length), 0)
}

export const clientIdToBytes = (client: ClientId): Uint8Array => Buffer.from(client, 'latin1')

/** @returns null unless it is 16 bytes in hexadecimal */
export const clientIdFromHex = (hex: string): ClientId | null =>
  /^[0-9a-f]{32}$/.test(hex) ? clientIdFromBytes(Buffer.from(hex, 'hex')) : null
