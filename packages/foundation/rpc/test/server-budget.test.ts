import { afterEach, expect, jest, test } from '@jest/globals'
import { ServerBudget } from '../src/server-budget.ts'
import type { RpcServerLimits } from '../src/server-types.ts'

afterEach(() => void jest.useRealTimers())

test('slow compressed requests give up their slots, even while others end', () => {
  jest.useFakeTimers()
  const { decompressions } = new ServerBudget({} as RpcServerLimits)
  let started = 0
  const [release] = Array.from({ length: 16 }, () => decompressions.acquire(() => started++))
  jest.advanceTimersByTime(200)
  release!()
  jest.advanceTimersByTime(50)
  expect(started).toBe(16)
})
