import { expect, test } from '@jest/globals'
import { ProgressTimer, type ProgressTimerOptions } from '../src/progress-timer.ts'

/** Reports one byte count of a copy per second. @returns the seconds at which the timeout started again */
function advances(counts: readonly number[], options?: Partial<ProgressTimerOptions>): number[] {
  let nowMs = 0
  const timer = new ProgressTimer({ timeoutMs: 60_000, ...options }, () => nowMs)
  return counts.flatMap((bytes) => {
    nowMs += 1_000
    timer.observe([{ id: 'copy', bytes }])
    return timer.sinceMs === nowMs ? nowMs / 1_000 : []
  })
}

test('a copy advances when its byte count changes', () => {
  expect(advances([1, 1, 2, 2])).toEqual([1, 3])
})

test('after three restarts, a copy advances only beyond its last attempt', () => {
  expect(advances([9, 1, 9, 1, 9, 1, 5, 1, 5, 6])).toEqual([1, 2, 3, 4, 5, 6, 7, 10])
})

test('progress does not extend a fixed timeout', () => {
  expect(advances([1, 2], { isFixed: true })).toEqual([])
})
