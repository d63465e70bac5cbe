import { setFlagsFromString, getHeapStatistics } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { expect, test } from '@jest/globals'
import { PendingMap } from '../src/internal.ts'

test('a value is taken once, also during an iteration', () => {
  const map = new PendingMap<number, number[]>()
  for (const key of [1, 2, 3]) map.set(key, [key])
  expect([map.get(2), map.take(2), map.take(2), map.get(2), map.size]).toEqual([[2], [2], undefined, undefined, 2])
  expect(Array.from(map, ([key]) => map.take(key))).toEqual([[1], [3]])
  expect(map.size).toBe(0)
})

test('taken values do not survive a young-generation collection', () => {
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc') as (options?: { type: 'minor' }) => void
  const map = new PendingMap<number, number[]>()
  const value = Array.from({ length: 1_000 }, () => 0.5)
  collect()
  collect()
  const before = getHeapStatistics().used_heap_size
  // 16 MB of values, 16 of them at a time.
  for (let key = 0; key < 2_000; key++) {
    map.set(key, value.slice())
    map.take(key - 16)
  }
  collect({ type: 'minor' })
  expect(getHeapStatistics().used_heap_size - before).toBeLessThan(3e6)
})
