import { expect, test } from '@jest/globals'
import { VirtualTime } from '@base-kv/test-kit/internal'
import { NodeDelay, type NodeDelayDeps } from '../src/node-delay.ts'

/** @param firesAt when a timer that is due at a given time really fires */
function start(firesAt: (dueMs: number) => number, deps: (time: VirtualTime) => Partial<NodeDelayDeps> = () => ({})) {
  const time = new VirtualTime(0)
  const timers = {
    after: (ms: number, run: () => void) => time.after(firesAt(time.monotonicMs() + ms) - time.monotonicMs(), run),
  }
  const delay = new NodeDelay({ clock: time, timers, cpuMs: () => 0, syncSinceMs: () => Infinity, ...deps(time) })
  return (ms: number) => {
    time.advance(ms)
    return delay.delayMs
  }
}
const pausedMostly = (ms: number) => ms + Math.max(0, 200 - (ms % 240))

test('repeated pauses raise the delay, and it stays raised for a while after they end', () => {
  const after = start((ms) => (ms < 10_000 ? pausedMostly(ms) : ms))
  expect(after(10_000)).toBeGreaterThan(80)
  expect(after(20_000)).toBeGreaterThan(80)
  expect(after(20_000)).toBe(0)
})

test('slow syncs raise it', () => {
  expect(
    start(
      (ms) => ms,
      (time) => ({ syncSinceMs: () => time.monotonicMs() - 90 }),
    )(10_000),
  ).toBe(90)
})

test('one long pause and the node’s own work do not', () => {
  expect(start((ms) => Math.max(ms, 5_000))(10_000)).toBe(0)
  expect(start(pausedMostly, (time) => ({ cpuMs: () => time.monotonicMs() }))(10_000)).toBe(0)
})
