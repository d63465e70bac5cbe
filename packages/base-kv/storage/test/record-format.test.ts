/** The bytes that released versions write and read. */
import { expect, test } from '@jest/globals'
import { rangeIdToBytes } from '@base-kv/base'
import { decodeRecord, encodeRecord } from '../src/byte-codec.ts'
import { decodeEntry, EntryEncoder } from '../src/log/log-records.ts'
import { bytes, entry, R1, R2, text } from './fixtures.ts'

test('a log entry keeps its format, and its checksum covers range and index', () => {
  const stored = Buffer.from('013f4278db00000000000000070176616c7565', 'hex')
  const one = entry(2 ** 32 + 5, 7, 'value')
  expect(new EntryEncoder().encode(rangeIdToBytes(R2), one)).toEqual(stored)
  expect(decodeEntry(rangeIdToBytes(R2), one.index, stored)).toEqual(one)
  expect(() => decodeEntry(rangeIdToBytes(R1), one.index, stored)).toThrow('fails its checksum')
  expect(() => decodeEntry(rangeIdToBytes(R2), 5, stored)).toThrow('fails its checksum')
})

test('a small record keeps its format, and its checksum covers the key', () => {
  const stored = Buffer.from('01d1a18cda626f6479', 'hex')
  expect(encodeRecord(1, bytes('key'), bytes('body'))).toEqual(stored)
  expect(text(decodeRecord('it', 1, bytes('key'), stored).raw(4))).toBe('body')
  expect(() => decodeRecord('it', 1, bytes('other'), stored)).toThrow('fails its checksum')
})
