/** The increment command: adds to the decimal integer in a key. */
import { KvError } from '@base-kv/base/internal'
import { v1 } from '@base-kv/protocol/internal'
import { checkKey, checkTtl } from '../kv-commands.ts'
import { toKey } from '../spans.ts'
import type { Applying } from './applying.ts'
import { expiryVersion, type Lifetime, lifetimeOf, readEntry } from './entry.ts'

// Apply depends on this syntax, so changing it needs a new range level.
const INTEGER = /^-?\d{1,16}$/
const INTEGER_BYTES_MAX = 17
const RANGE_HINT = 'a counter holds a decimal integer within ±(2^53 - 1), without spaces or a newline'

/** @throws if the body cannot be decoded */
export function checkIncrement(body: Uint8Array): KvError | null {
  // Apply also reads this body as a LeaderTime.
  v1.LeaderTime.decode(body)
  const { key, delta, ttlMs } = v1.IncrementRequest.decode(body)
  if (!Number.isSafeInteger(delta ?? 1)) return new KvError('BadRequest', 'the delta must be within ±(2^53 - 1)')
  return checkKey(key) ?? checkTtl(ttlMs ?? null)
}

/** The key must be writable. */
export function increment(
  { state, pairs }: Applying,
  request: v1.IncrementRequest,
  nowMs: number,
): Uint8Array | KvError {
  const key = toKey(request.key)
  const entry = readEntry(pairs, key)
  const before = entry ? parseInteger(entry.value) : 0
  if (!Number.isSafeInteger(before))
    return new KvError('BadRequest', 'the value of the key is not an integer', { hint: RANGE_HINT })
  const value = before + (request.delta ?? 1)
  if (!Number.isSafeInteger(value)) return new KvError('BadRequest', 'the counter would overflow', { hint: RANGE_HINT })
  const lifetime = entry ? continued(lifetimeOf(entry), entry.revision) : started(request.ttlMs ?? 0, nowMs)
  const revision = state.advance()
  state.put(pairs, key, Buffer.from(String(value), 'latin1'), revision, lifetime)
  return v1.IncrementReply.encode({ value, revision }).finish()
}

function parseInteger(bytes: Uint8Array): number {
  const text = bytes.length <= INTEGER_BYTES_MAX ? toKey(bytes) : ''
  return INTEGER.test(text) ? Number(text) : Number.NaN
}

/** Keeps the expiry version, so that increments neither restart the timer nor defeat an expire command in flight. */
const continued = (lifetime: Lifetime | null, revision: number): Lifetime | null =>
  lifetime && { ...lifetime, renewedAt: expiryVersion(revision, lifetime) }

const started = (ttlMs: number, nowMs: number): Lifetime | null =>
  ttlMs > 0 ? { ttlMs, deadlineMs: nowMs + ttlMs, renewedAt: 0, lease: null } : null
