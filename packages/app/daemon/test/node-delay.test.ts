import { expect, test } from '@jest/globals'
import { VirtualTime } from '@base-kv/test-kit'
import { NodeDelay, type NodeDelayDeps } from '../src/node-delay.ts'

/** @param firesAt when a timer that is due at a given time really fires */
function start(firesAt: (dueMs: number) => number, deps: (time: VirtualTime) => Partial<NodeDelayDeps> = () => ({})) {
  const time = new VirtualTime(0)
  const timers = {
    after: (ms: number, run: () => void) => time.after(firesAt(time.monotonicMs() + ms) - time.monotonicMs(), run),
  }
  const idle = { cpuMs: () => 0, processCpuMs: () => 0, limits: () => ({ own: Infinity, others: [] }) }
  const delay = new NodeDelay({ clock: time, timers, ...idle, syncSinceMs: () => Infinity, ...deps(time) })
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

test.each([
  ['as much as the others', [0.2, 0.2], false],
  ['as much as most others', [0.2, 0.2, Infinity], false],
  ['much less than the others', [1, Infinity], true],
])('a node that uses up a CPU limit of %s', (_name, others, isDelayed) => {
  const throttled = start(pausedMostly, (time) => ({
    cpuMs: () => 0.15 * time.monotonicMs(),
    processCpuMs: () => 0.2 * time.monotonicMs(),
    limits: () => ({ own: 0.2, others }),
  }))
  expect(throttled(10_000) > 50).toBe(isDelayed)
})
