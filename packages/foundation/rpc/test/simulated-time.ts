/** Simulated time for tests on real sockets. It passes only on request, so a busy machine cannot trigger a timeout. */
import { setTimeout as sleep } from 'node:timers/promises'
import { afterEach, jest } from '@jest/globals'

const STEP_MS = 5
const WAIT_MS_MAX = 30_000

afterEach(() => void jest.useRealTimers())

/** Call before opening a connection. Applies until the end of the test. */
export function useSimulatedTime(): void {
  jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate', 'clearImmediate'] })
}

/** Advances in small steps, and lets the sockets deliver data between them. Returns the simulated milliseconds. */
export async function advanceUntil(condition: () => boolean): Promise<number> {
  for (let elapsedMs = 0; elapsedMs < WAIT_MS_MAX; elapsedMs += STEP_MS) {
    await sleep(1)
    if (condition()) return elapsedMs
    jest.advanceTimersByTime(STEP_MS)
  }
  throw new Error(`timed out after ${WAIT_MS_MAX} simulated ms waiting for: ${String(condition)}`)
}

export function advanceUntilSettled(promise: Promise<unknown>): Promise<number> {
  let isSettled = false
  void Promise.allSettled([promise]).then(() => (isSettled = true))
  return advanceUntil(() => isSettled)
}

export async function advance(ms: number): Promise<void> {
  const endMs = performance.now() + ms
  await advanceUntil(() => performance.now() >= endMs)
}
