import { deflateSync } from 'node:zlib'
import { expect, test } from '@jest/globals'
import { seededRandom } from '@base-kv/test-kit'
import { decodeValue, encodeValue } from '../src/compaction/values.ts'
import { allKeys, hotKeys, type PlannedWrite, planWrites } from '../src/compaction/write-plan.ts'

function groupsOf(seed: number): (readonly PlannedWrite[])[] {
  const plan = planWrites(seededRandom(seed))
  return Array.from({ length: 200 }, () => plan.next().value)
}

test('the seed decides the writes', () => {
  expect(groupsOf(1)).toEqual(groupsOf(1))
  expect(groupsOf(2)).not.toEqual(groupsOf(1))
})

test('the plan has deletes and phases without hot keys, and no group writes a key twice', () => {
  const groups = groupsOf(1)
  expect(groups.flat().some(({ kind }) => kind === 'delete')).toBe(true)
  expect(groups.flat().filter(({ key }) => !allKeys.includes(key))).toEqual([])
  expect(groups.some((group) => group.every(({ key }) => !hotKeys.includes(key)))).toBe(true)
  for (const group of groups) expect(new Set(group.map(({ key }) => key)).size).toBe(group.length)
})

test('a value is incompressible and identifies its version, unless a byte changes', () => {
  const value = encodeValue(123_456)
  expect(deflateSync(value).length).toBeGreaterThanOrEqual(value.length)
  expect(decodeValue(value)).toBe(123_456)
  expect(decodeValue(undefined)).toBeNull()
  expect(decodeValue(value.subarray(1))).toBe('corrupt')
  value.writeUInt8(value.readUInt8(value.length - 1) ^ 1, value.length - 1)
  expect(decodeValue(value)).toBe('corrupt')
})
