/** A stored pair as kv.store sees it: a value, a revision and perhaps a lifetime. */
import { v1 } from '@base-kv/protocol'
import type { RangeReader } from '@base-kv/range'
import { isPlain, type Key, keyBytes, type PairMeta, type StoredValue, type VersionedValue } from '@base-kv/storage'
import { toKey } from '../spans.ts'

export interface KeyAt {
  readonly key: string
  readonly revision: number
}

/** Has either a TTL or a lease. */
export interface Lifetime {
  readonly ttlMs: number
  /** Wall-clock time. */
  readonly deadlineMs: number
  /** The range counter when the lifetime last started, or 0 if that is the key's revision. */
  readonly renewedAt: number
  readonly lease: KeyAt | null
}

/** Implied for pairs written at level 1. */
export const FIRST_META: PairMeta = { revision: 1, attributes: null }

export const toKeyAt = ({ key, revision }: v1.KeyAt.$Properties): KeyAt => ({
  key: toKey(key),
  revision: revision ?? 0,
})

export const keyAtToWire = ({ key, revision }: KeyAt): v1.KeyAt.$Properties => ({ key: keyBytes(key), revision })

const toEntry = (stored: StoredValue | undefined): VersionedValue | undefined =>
  stored && isPlain(stored) ? { ...FIRST_META, value: stored } : stored

export const readEntry = (pairs: Pick<RangeReader, 'getStored'>, key: Key): VersionedValue | undefined =>
  toEntry(pairs.getStored?.(key))

/** Like `readEntry`, for a caller that does not use the value. A large one may be left out. */
export const readMeta = (pairs: Pick<RangeReader, 'getStored'>, key: Key): VersionedValue | undefined =>
  toEntry(pairs.getStored?.(key, true))

export const toLifetime = ({ ttlMs, deadlineMs, renewedAt, lease }: v1.KeyLifetime.$Properties): Lifetime => ({
  ttlMs: ttlMs ?? 0,
  deadlineMs: deadlineMs ?? 0,
  renewedAt: renewedAt ?? 0,
  lease: lease ? toKeyAt(lease) : null,
})

export const lifetimeToWire = (lifetime: Lifetime): v1.KeyLifetime.$Properties => ({
  ...lifetime,
  lease: lifetime.lease && keyAtToWire(lifetime.lease),
})

export const lifetimeOf = ({ attributes }: PairMeta): Lifetime | null =>
  attributes ? toLifetime(v1.KeyLifetime.decode(attributes)) : null

export const toMeta = (revision: number, lifetime: Lifetime | null): PairMeta => ({
  revision,
  attributes: lifetime && v1.KeyLifetime.encode(lifetimeToWire(lifetime)).finish(),
})

/** The lifetime of a key that is written at `nowMs`. */
export function startLifetime(
  { ttlMs, lease }: { readonly ttlMs: number | null; readonly lease: KeyAt | null },
  nowMs: number,
): Lifetime | null {
  if (ttlMs) return { ttlMs, deadlineMs: nowMs + ttlMs, renewedAt: 0, lease: null }
  return lease && { ttlMs: 0, deadlineMs: 0, renewedAt: 0, lease }
}

/** Rises whenever the key's lifetime starts again: with each renewal, and each write that does not keep it. An expire command names it. */
export const expiryVersion = (revision: number, lifetime: Lifetime | null): number => lifetime?.renewedAt || revision

/**
 * The metadata fields of a GetReply or KeyValue.
 * @param leftMs the time until a TTL ends
 */
export function describeMeta(
  meta: PairMeta,
  leftMs: (lifetime: Lifetime) => number,
): Omit<v1.GetReply.$Properties, 'value'> {
  const { revision } = meta
  const lifetime = lifetimeOf(meta)
  if (!lifetime) return { revision }
  if (lifetime.lease) return { revision, lease: keyAtToWire(lifetime.lease) }
  return { revision, ttlMs: Math.max(0, Math.min(lifetime.ttlMs, Math.ceil(leftMs(lifetime)))) }
}
