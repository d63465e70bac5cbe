import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { Pace } from '../src/pace.ts'
import { isRangeChange, planFaults } from '../src/schedule.ts'

const seconds = 120
const operationsMin = 2_400
const schedule = planFaults({ seed: 61_899, seconds, profile: 'mixed' })
const nodeFaults = schedule.filter(({ kind }) => !isRangeChange(kind))
const STEP_MS = 100

interface Machine {
  /** The cluster serves nothing during a node fault, and for this long after it. */
  readonly recoveryMs: number
  readonly operationsPerSecond: number
  /** By how much starvation allows the run to be extended. */
  readonly extensionMs: number
}

const fast: Machine = { recoveryMs: 2_000, operationsPerSecond: 400, extensionMs: 5_000 }
const slow: Machine = { recoveryMs: 8_000, operationsPerSecond: 60, extensionMs: 480_000 }

beforeEach(() => void jest.useFakeTimers({ now: 0 }))
afterEach(() => void jest.useRealTimers())

/** Runs the schedule against a model of a cluster, and records when each step began and ended. */
async function run({ recoveryMs, operationsPerSecond, extensionMs }: Machine) {
  let operations = 0
  let servesFromMs = 0
  const pace = new Pace(
    { schedule, seconds, operationsMin },
    { completed: () => operations, deadlineMs: () => seconds * 1_000 + extensionMs, nowMs: () => Date.now() },
  )
  const load = setInterval(() => {
    if (Date.now() > servesFromMs) operations += (operationsPerSecond * STEP_MS) / 1_000
  }, STEP_MS)
  const execution = Promise.all(
    schedule.map(async (fault) => {
      const lateMs = await pace.until(fault.beginMs)
      const beginMs = Date.now()
      if (!isRangeChange(fault.kind)) servesFromMs = Math.max(servesFromMs, beginMs + fault.lastsMs + recoveryMs)
      await pace.until(fault.beginMs + fault.lastsMs)
      return { fault, lateMs, shiftMs: beginMs - fault.beginMs, lastedMs: Date.now() - beginMs }
    }),
  ).finally(() => clearInterval(load))
  await jest.runAllTimersAsync()
  return { steps: await execution, operations, postponedMs: pace.postponedMs }
}

/** Fake timers add up to a millisecond to each wait. */
const TOLERANCE_MS = 20

test('a fast machine keeps to the schedule', async () => {
  const { steps, postponedMs } = await run(fast)
  expect(postponedMs).toBe(0)
  expect(steps.filter(({ shiftMs }) => Math.abs(shiftMs) > TOLERANCE_MS)).toEqual([])
})

test('a starved machine reaches the required operations, because its faults are postponed', async () => {
  expect((await run({ ...slow, extensionMs: 0 })).operations).toBeLessThan(operationsMin)
  expect((await run(slow)).operations).toBeGreaterThanOrEqual(operationsMin)
})

test('postponed faults keep their durations and overlaps, and no step counts as late', async () => {
  const { steps } = await run(slow)
  expect(steps.filter(({ lateMs }) => lateMs > TOLERANCE_MS)).toEqual([])
  expect(steps.filter(({ fault, lastedMs }) => Math.abs(lastedMs - fault.lastsMs) > TOLERANCE_MS)).toEqual([])
  const shifts = steps.filter(({ fault }) => !isRangeChange(fault.kind)).map(({ shiftMs }) => shiftMs)
  const separated = nodeFaults.filter(({ beginMs }, at) => {
    const previous = nodeFaults[at - 1]
    const isClose = previous !== undefined && beginMs < previous.beginMs + previous.lastsMs + 4_000
    return isClose && Math.abs(shifts[at]! - shifts[at - 1]!) > TOLERANCE_MS
  })
  expect(separated).toEqual([])
})

test.each([0, 24_000])('a cluster that serves nothing gains only the %i ms of starvation', async (extensionMs) => {
  expect((await run({ ...slow, operationsPerSecond: 0, extensionMs })).postponedMs).toBe(extensionMs)
})
