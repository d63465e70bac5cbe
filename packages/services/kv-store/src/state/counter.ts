/** Adds to the decimal integer in a key. Apply depends on all of this, so changing it needs a new feature level. */
import { counterSum, KvError, parseCounter } from '@base-kv/base'
import type { RangeReader } from '@base-kv/range'
import { checkTtl } from '../kv-commands.ts'
import { expiryVersion, type Lifetime, lifetimeOf, readEntry, startLifetime } from './entry.ts'

/** Stands in for the result of an increment where only its size matters. */
export const LONGEST_INTEGER: Uint8Array = Buffer.from(String(Number.MIN_SAFE_INTEGER))

/** What a write leaves in a key. */
export interface Content {
  readonly value: Uint8Array
  readonly lifetime: Lifetime | null
}

export interface Increment {
  readonly delta: number
  /** Applies only if the key is created. */
  readonly ttlMs: number | null
}

export const checkIncrement = ({ delta, ttlMs }: Increment): KvError | null =>
  Number.isSafeInteger(delta) ? checkTtl(ttlMs) : new KvError('BadRequest', 'the delta must be within ±(2^53 - 1)')

/** Keeps the expiry version, so that a write with this lifetime neither restarts it nor defeats an expire command in flight. */
export function readContent(pairs: Pick<RangeReader, 'getStored'>, key: string): Content | null {
  const entry = readEntry(pairs, key)
  if (!entry) return null
  const lifetime = lifetimeOf(entry)
  return {
    value: entry.value,
    lifetime: lifetime && { ...lifetime, renewedAt: expiryVersion(entry.revision, lifetime) },
  }
}

/** @param before null if the key is absent */
export function incremented(before: Content | null, { delta, ttlMs }: Increment, nowMs: number): Content | KvError {
  const sum = counterSum(before ? parseCounter(before.value) : 0, delta)
  if (sum instanceof KvError) return sum
  const lifetime = before ? before.lifetime : startLifetime({ ttlMs, lease: null }, nowMs)
  return { value: Buffer.from(String(sum), 'latin1'), lifetime }
}
