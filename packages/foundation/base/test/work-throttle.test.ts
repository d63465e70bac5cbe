import { expect, test } from '@jest/globals'
import { WorkThrottle } from '../src/index.ts'

function pausesAfter(...durationsMs: number[]) {
  const throttle = new WorkThrottle({ factor: 50, minMs: 200 })
  return durationsMs.map((workMs) => throttle.pauseAfter(workMs))
}

test('the pause is a multiple of the duration, and at least the minimum', () => {
  expect(pausesAfter(0, 10, 100, 1)).toEqual([200, 500, 5_000, 200])
})

test('a run during which the process was suspended causes one short pause', () => {
  expect(pausesAfter(1, 3_600_000, 1, 3_600_000)).toEqual([200, 5_000, 200, 5_000])
})

test('a task that stays slow reaches its full pause', () => {
  expect(pausesAfter(500, 500, 500, 500, 500)).toEqual([5_000, 10_000, 20_000, 25_000, 25_000])
})
