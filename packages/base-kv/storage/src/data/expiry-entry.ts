/**
 * An entry of the expiry index. Its position sorts the keys with a TTL by deadline, and the leased keys by lease.
 *
 *   position   lane, deadline f64, TTL f64, expiry version f64, key; big-endian
 *   lane       `s` for a short TTL, `l` for a long one, or `k`, the lease key's length u16, that key and its revision f64
 *   value      the base 2 logarithm of the size of the key's value, u8
 */
import { limits } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { ExpiryEntry } from './expiry-port.ts'
import { keyBytes, keyText } from './key-text.ts'
import { valueBytes, type VersionedValue } from './pair-meta.ts'

export const Lane = { shortTtl: 's', longTtl: 'l', leases: 'k' } as const

const NUMBERS_BYTES = 3 * 8
const LEASE_HEAD_BYTES = 3
const scratch = Buffer.alloc(LEASE_HEAD_BYTES + 2 ** 16 + 8 + NUMBERS_BYTES)
const SIZES = Array.from({ length: 33 }, (_, bits) => Uint8Array.of(bits))

/** The entry of a stored pair; null if it does not expire. */
export function entryOf(key: string, stored: VersionedValue): ExpiryEntry | null {
  const { revision, attributes } = stored
  if (!attributes) return null
  const { ttlMs, deadlineMs, renewedAt, lease: wire } = v1.KeyLifetime.decode(attributes)
  const lease = wire ? { key: keyText(wire.key ?? ''), revision: wire.revision ?? 0 } : null
  const lane = lease ? leaseLane(lease) : ttlMs > limits.monotonicTtlMaxMs ? Lane.longTtl : Lane.shortTtl
  const version = renewedAt || revision
  scratch.writeDoubleBE(deadlineMs, 0)
  scratch.writeDoubleBE(ttlMs, 8)
  scratch.writeDoubleBE(version, 16)
  const position = lane + scratch.toString('latin1', 0, NUMBERS_BYTES) + key
  return { position, lane, key, version, ttlMs, deadlineMs, lease, valueBytes: valueBytes(stored) }
}

export const storedSize = (entry: ExpiryEntry): Uint8Array => SIZES[32 - Math.clz32(entry.valueBytes)] as Uint8Array

export function decodeEntry(stored: Uint8Array, [sizeBits = 0]: Uint8Array): ExpiryEntry {
  const position = keyText(stored)
  const bytes = new DataView(stored.buffer, stored.byteOffset, stored.length)
  const leaseEnd = position.startsWith(Lane.leases) ? LEASE_HEAD_BYTES + bytes.getUint16(1) : 0
  const at = leaseEnd ? leaseEnd + 8 : 1
  return {
    position,
    lane: position.slice(0, at),
    key: position.slice(at + NUMBERS_BYTES),
    deadlineMs: bytes.getFloat64(at),
    ttlMs: bytes.getFloat64(at + 8),
    version: bytes.getFloat64(at + 16),
    lease: leaseEnd ? { key: position.slice(LEASE_HEAD_BYTES, leaseEnd), revision: bytes.getFloat64(leaseEnd) } : null,
    valueBytes: 2 ** sizeBits - 1,
  }
}

export function leaseLane({ key, revision }: NonNullable<ExpiryEntry['lease']>): string {
  scratch.write(Lane.leases)
  scratch.writeUInt16BE(key.length, 1)
  scratch.set(keyBytes(key), LEASE_HEAD_BYTES)
  return scratch.toString('latin1', 0, scratch.writeDoubleBE(revision, LEASE_HEAD_BYTES + key.length))
}

/** The position before all entries of a lane that have this deadline or a later one. */
export const positionAt = (lane: string, deadlineMs: number): string =>
  lane + scratch.toString('latin1', 0, scratch.writeDoubleBE(deadlineMs))

/** The position after all entries of a lane, and with `Lane.leases` after those of all leases. */
export const laneEnd = (lane: string): string => `${lane}\xff`
