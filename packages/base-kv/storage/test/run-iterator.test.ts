import { expect, test } from '@jest/globals'
import type { RunRequest } from '../src/level/level-database.ts'
import { RunIterator } from '../src/level/run-iterator.ts'

// The addon keeps the pairs of a first run until V8 collects its iterator.
test.each([
  [false, 1],
  [true, 100],
])('a scan that seeks 100 times with jumps: %s makes %i first runs', async (jumps, expected) => {
  let firstRuns = 0
  const readRun = async ({ start, isFirst }: RunRequest) => {
    firstRuns += Number(isFirst)
    return { pairs: [[start, Buffer.alloc(4_000)] as const], rest: null }
  }
  const slice = { start: Buffer.of(0), end: Buffer.of(255) }
  await using pages = new RunIterator({ ...slice, jumps }, { estimate: { pairBytes: 100 }, readRun, onClose() {} })
  for (let key = 0; key < 100; key++) await pages.next({ from: Buffer.of(key), pairs: 1 })
  expect(firstRuns).toBe(expected)
})
