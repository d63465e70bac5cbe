import { expect, test } from '@jest/globals'
import { replicaId, storeId, wholeKeySpace } from '@base-kv/base'
import { decodeRecord, encodeRecord } from '../src/byte-codec.ts'
import { dataKeys } from '../src/data/data-keys.ts'
import { decodeProvenance, joinProvenance } from '../src/data/provenance.ts'
import { decodeRange, encodeRange, type StoredRange } from '../src/data/range-record.ts'
import { OTHER, R1, record, SELF } from './fixtures.ts'

test('a range record begins as in earlier releases, and one of theirs has an unknown provenance', () => {
  const key = dataKeys.range(R1)
  const stored: StoredRange = {
    replica: replicaId(1),
    record: { ...record(1, 1), state: Uint8Array.of(7) },
    segments: [{ slot: 2, boundary: wholeKeySpace }],
    localSlot: 3,
    idempotencySegments: [],
    provenance: [SELF.store, OTHER.store],
  }
  const u64 = (value: number): string => value.toString(16).padStart(16, '0')
  const released = Buffer.from(`${u64(1).repeat(3)}0000${u64(3)}00000001${u64(2)}00000000000107`, 'hex')
  const written = encodeRange(key, stored)
  expect(Buffer.from(decodeRecord('it', 1, key, written).raw(released.length))).toEqual(released)
  expect(decodeRange(R1, written).provenance).toEqual(stored.provenance)
  expect(decodeRange(R1, encodeRecord(1, key, released))).toMatchObject({ localSlot: 3, provenance: [] })
})

test('a provenance becomes unknown if a part is unknown, if it grows too long, or if it is malformed', () => {
  const many = Array.from({ length: 32 }, (_, i) => storeId(`00000000-0000-4000-8000-0000000001${10 + i}`))
  expect(joinProvenance([SELF.store], [OTHER.store, SELF.store])).toEqual([SELF.store, OTHER.store])
  expect([joinProvenance([SELF.store], []), joinProvenance([], [SELF.store])]).toEqual([[], []])
  expect(joinProvenance([SELF.store], many)).toEqual([])
  expect(decodeProvenance(new Uint8Array(17))).toEqual([])
})
