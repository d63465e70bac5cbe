/**
 * Keys of database `data`. The first byte gives the type.
 *
 *   m            meta: format version, next slot, batch number
 *   r <range>    range record: applied position, state, boundary, segments
 *   a <range>    absorbed by a merge or snapshot; its log is yet to be deleted
 *   b <range> <part>   a bucket or the header of the range's size sample
 *   i <zeros> <position>   an entry of the expiry index
 *   s <slot> <key>   one pair; the slot (8 bytes, never reused) belongs to one key space of one or more ranges
 *   v            the reverse index of value files (values/reverse-index.ts)
 */
import { rangeIdToBytes, type RangeId } from '@base-kv/base'
import { writeU64 } from '../byte-codec.ts'
import type { Key, KeySpace } from './data-port.ts'

/** In the order in which snapshots send them. The wire format names each by its index. */
export const keySpaces: readonly KeySpace[] = ['user', 'local', 'idempotency']

/** The letter and the slot in front of a key. */
export const SLOT_PREFIX_BYTES = 9

/** Stands for the expiry index wherever a slot is expected. */
export const INDEX_SLOT = -1

const SLOT = 's'.charCodeAt(0)
const INDEX = 'i'.charCodeAt(0)

export const dataKeys = {
  format: Buffer.from('mformat'),
  nextSlot: Buffer.from('mnext'),
  number: Buffer.from('mnumber'),
  range: (range: RangeId): Uint8Array => Buffer.concat([Buffer.from('r'), rangeIdToBytes(range)]),
  absorbed: (range: RangeId): Uint8Array => Buffer.concat([Buffer.from('a'), rangeIdToBytes(range)]),
  sample: (range: RangeId, part: number): Uint8Array =>
    Buffer.concat([Buffer.from('b'), rangeIdToBytes(range), Uint8Array.of(part)]),
  samples: { start: Buffer.from('b'), end: Buffer.from('c') },
  allAbsorbed: { start: Buffer.from('a'), end: Buffer.from('b') },
  ranges: { start: Buffer.from('r'), end: Buffer.from('s') },
  slots: { start: Buffer.from('s'), end: Buffer.from('t') },
} as const

export function slotKey(slot: number, key: Key): Buffer {
  const bytes = Buffer.allocUnsafe(SLOT_PREFIX_BYTES + key.length)
  writeSlotPrefix(bytes, slot, 0)
  if (typeof key === 'string') bytes.write(key, SLOT_PREFIX_BYTES, 'latin1')
  else bytes.set(key, SLOT_PREFIX_BYTES)
  return bytes
}

export function writeSlotPrefix(bytes: Buffer, slot: number, offset: number): void {
  bytes[offset] = slot === INDEX_SLOT ? INDEX : SLOT
  writeU64(bytes, Math.max(slot, 0), offset + 1)
}

/** The engine keys for [start, end) in a slot; null is unbounded. */
export function slotRange(slot: number, start: Uint8Array | null, end: Uint8Array | null) {
  return {
    start: slotKey(slot, start ?? new Uint8Array(0)),
    end: end === null ? slotKey(slot + 1, new Uint8Array(0)) : slotKey(slot, end),
  }
}
