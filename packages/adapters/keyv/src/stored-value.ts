/**
 * How an entry is stored: its deadline in milliseconds since 1970 as 16 digits, if it has one, then a colon and Keyv's string.
 * The key's TTL only frees the space, because it lasts at least a second and can end late.
 */
import { limits } from '@base-kv/base/internal'
import { decodeText, KvError, type Lifetime, type TxnCheck } from '@base-kv/client/internal'

export interface StoredValue extends Pick<Lifetime, 'ttlMs'> {
  readonly text: string
}

/** The fixed width makes the order of the bytes that of the times. */
const encodeTime = (timeMs: number): string =>
  String(Math.min(Math.max(timeMs, 0), Number.MAX_SAFE_INTEGER)).padStart(16, '0')

/**
 * @param ttlMs as in Keyv, 0 means that the entry does not expire
 * @throws KvError BadRequest
 */
export function encodeValue(value: unknown, ttlMs: number | undefined): StoredValue {
  if (typeof value !== 'string') {
    throw new KvError('BadRequest', `Keyv must serialize values to strings, got ${typeof value}`, {
      hint: "leave Keyv's serialization enabled",
    })
  }
  if (!ttlMs || !Number.isFinite(ttlMs)) return { text: `:${value}` }
  const wholeMs = Math.ceil(ttlMs)
  const text = `${encodeTime(Date.now() + wholeMs)}:${value}`
  return wholeMs > limits.ttlMaxMs ? { text } : { text, ttlMs: Math.max(wholeMs, limits.ttlMinMs) }
}

/** Holds if the entry exists and has not expired. An entry without a deadline passes, because a colon sorts after all digits. */
export const liveCheck = (key: string): TxnCheck => ({ key, relation: '>', value: encodeTime(Date.now()) })

/** @returns undefined if the entry is absent or has expired */
export function decodeValue(bytes: Uint8Array | undefined): string | undefined {
  if (bytes === undefined) return undefined
  const text = decodeText(bytes)
  const colon = text.indexOf(':')
  const hasExpired = colon > 0 && Date.now() > Number(text.slice(0, colon))
  return hasExpired ? undefined : text.slice(colon + 1)
}
