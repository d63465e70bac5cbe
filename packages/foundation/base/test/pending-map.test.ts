import { expect, test } from '@jest/globals'
import { retainedBytes } from '@base-kv/test-kit'
import { PendingMap } from '../src/index.ts'

test('a value is taken once, also during an iteration', () => {
  const map = new PendingMap<number, number[]>()
  for (const key of [1, 2, 3]) map.set(key, [key])
  expect([map.get(2), map.take(2), map.take(2), map.get(2), map.size]).toEqual([[2], [2], undefined, undefined, 2])
  expect(Array.from(map, ([key]) => map.take(key))).toEqual([[1], [3]])
  expect(map.size).toBe(0)
})

test('taken values do not survive a young-generation collection', () => {
  const map = new PendingMap<number, number[]>()
  const bytes = retainedBytes((value, key) => {
    map.set(key, value)
    map.take(key - 16)
  })
  expect(bytes).toBeLessThan(3e6)
})
