import { expect, test } from '@jest/globals'
import { StallTimer } from '../src/cluster/stall-timer.ts'

/** Polls once a second. @returns the second at which the timer expired, or null */
function wait(seconds: number, at: (second: number, stall: StallTimer) => number | void): number | null {
  let nowMs = 0
  const stall = new StallTimer(
    () => {},
    () => nowMs,
  )
  for (let second = 1; second <= seconds; second++) {
    nowMs += 1_000 + (at(second, stall) ?? 0)
    if (stall.isOver()) return second
  }
  return null
}

test('expires after 30 s without progress, and never while there is progress', () => {
  expect(wait(100, () => {})).toBe(31)
  expect(wait(100, (second, stall) => stall.reached(Math.floor(second / 20), ''))).toBeNull()
})

test('does not expire because this process was suspended', () => {
  expect(wait(10, (second) => (second === 5 ? 3_600_000 : 0))).toBeNull()
})

test('does not repeat an unchanged line', () => {
  const lines: string[] = []
  let nowMs = 0
  const stall = new StallTimer(
    (line) => lines.push(line),
    () => nowMs,
  )
  for (; nowMs < 20_000; nowMs += 1_000) stall.reached(0, nowMs < 10_000 ? 'one' : 'two')
  expect(lines).toEqual(['one …\n', 'two …\n'])
})
