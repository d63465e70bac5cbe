/**
 * How an entry is stored: its deadline in milliseconds since 1970 as 16 digits, if it has one, then a colon and Keyv's string.
 * The key's TTL only frees the space, because it lasts at least a second and can end late.
 */
import { limits } from '@base-kv/base'
import { KvError, type Lifetime, type TxnCheck } from '@base-kv/client/internal'

export interface StoredValue extends Pick<Lifetime, 'ttlMs'> {
  readonly text: string
}

/** The fixed width makes the order of the bytes that of the times. */
const encodeTime = (timeMs: number): string =>
  String(Math.min(Math.max(timeMs, 0), Number.MAX_SAFE_INTEGER)).padStart(16, '0')

/**
 * @param ttl in milliseconds. As in Keyv, 0 means that the entry does not expire. Keyv 5 also passes on a string, such as the value of
 *   an environment variable.
 * @throws KvError BadRequest
 */
export function encodeValue(value: unknown, ttl: number | string | undefined): StoredValue {
  if (typeof value !== 'string') {
    throw new KvError('BadRequest', `Keyv must serialize values to strings, got ${typeof value}`, {
      hint: "leave Keyv's serialization enabled",
    })
  }
  const ttlMs = Number(ttl || 0)
  if (Number.isNaN(ttlMs)) {
    throw new KvError('BadRequest', `the TTL "${ttl}" is not a number`, { hint: 'give it in milliseconds' })
  }
  if (ttlMs === 0 || !Number.isFinite(ttlMs)) return { text: `:${value}` }
  const wholeMs = Math.ceil(ttlMs)
  const text = `${encodeTime(Date.now() + wholeMs)}:${value}`
  return wholeMs > limits.ttlMaxMs ? { text } : { text, ttlMs: Math.max(wholeMs, limits.ttlMinMs) }
}

/** Holds if the entry exists and has not expired. An entry without a deadline passes, because a colon sorts after all digits. */
export const liveCheck = (key: string): TxnCheck => ({ key, relation: '>', value: encodeTime(Date.now()) })

/** @returns Keyv's string, or undefined if the entry is absent or has expired */
export function liveValue(text: string | undefined): string | undefined {
  if (text === undefined) return undefined
  const colon = text.indexOf(':')
  const hasExpired = colon > 0 && Date.now() > Number(text.slice(0, colon))
  return hasExpired ? undefined : text.slice(colon + 1)
}
