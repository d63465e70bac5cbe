import { expect, test } from '@jest/globals'
import { ReadBacklog } from '../src/connections/read-backlog.ts'

const attempt = (attemptStartMs: number, isWrite = false) => ({ attemptStartMs, request: { isWrite } })

test('only large replies to earlier requests postpone the retry of a read', () => {
  const backlog = new ReadBacklog(() => 3000)
  backlog.answered(attempt(10), 100)
  expect(backlog.waitingSinceMs(attempt(20))).toBe(20)
  backlog.answered(attempt(10), 1_000_000)
  expect([attempt(20), attempt(5), attempt(20, true)].map((one) => backlog.waitingSinceMs(one))).toEqual([3000, 5, 20])
})
