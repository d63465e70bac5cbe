import { expect, test } from '@jest/globals'
import { PauseDetector } from '../src/index.ts'

test('a gap of the given length is a pause, and is reported once', () => {
  const pauses = new PauseDetector(100)
  expect([5_000, 5_099, 5_199, 5_200].map((nowMs) => pauses.elapsedMs(nowMs))).toEqual([0, 99, null, 1])
})

test('an intended break is no pause', () => {
  const pauses = new PauseDetector(100)
  pauses.wasPaused(0)
  pauses.restart(1_000)
  expect(pauses.sinceCallMs(1_090)).toBe(90)
  expect([1_050, 1_150].map((nowMs) => pauses.wasPaused(nowMs))).toEqual([false, true])
})
