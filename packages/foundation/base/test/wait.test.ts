import { expect, jest, test } from '@jest/globals'
import { pollUntil, withTimeout } from '../src/index.ts'

jest.useFakeTimers()
const deps = {
  clock: { monotonicMs: () => performance.now(), wallMs: () => Date.now() },
  timers: {
    after(delayMs: number, run: () => void) {
      const timer = setTimeout(run, delayMs)
      return () => clearTimeout(timer)
    },
  },
}

test('pollUntil returns the first result, also a zero', async () => {
  const results = [undefined, null, false, 0, 1]
  const polled = pollUntil(() => results.shift(), { intervalMs: 10 }, deps)
  await jest.advanceTimersByTimeAsync(30)
  expect(await polled).toBe(0)
})

test('pollUntil probes once more at the deadline, and then gives up', async () => {
  const probe = jest.fn(() => false)
  const polled = pollUntil(probe, { intervalMs: 10, timeoutMs: 30 }, deps)
  await jest.advanceTimersByTimeAsync(100)
  expect(await polled).toBeUndefined()
  expect(probe).toHaveBeenCalledTimes(4)
})

test('an error of the probe ends pollUntil', async () => {
  await expect(pollUntil(() => Promise.reject(new Error('no')), { intervalMs: 10 }, deps)).rejects.toThrow('no')
})

test('withTimeout settles as the work does, and leaves no timer', async () => {
  expect(await withTimeout(deps.timers, 10, Promise.resolve(1))).toBe(1)
  await expect(withTimeout(deps.timers, 10, Promise.reject(new Error('no')))).rejects.toThrow('no')
  await jest.advanceTimersByTimeAsync(0)
  expect(jest.getTimerCount()).toBe(0)
})

test('withTimeout gives up on slow work, and ignores its later rejection', async () => {
  const waited = withTimeout(deps.timers, 10, new Promise((_, reject) => setTimeout(reject, 20, new Error('late'))))
  await jest.advanceTimersByTimeAsync(30)
  expect(await waited).toBeUndefined()
})
