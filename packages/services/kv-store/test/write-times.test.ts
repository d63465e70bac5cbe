import { expect, test } from '@jest/globals'
import { decodeCheckpoints, WriteTimes } from '../src/expiry/write-times.ts'
import { END } from '../src/spans.ts'

const ALL = { start: '', end: END }
const PERIOD_MS = 5_000
const WRITES = 20_000
const NOW_MS = WRITES * PERIOD_MS

/** Write number `counter` happened at `counter * PERIOD_MS`, so they cover more than a day. */
function busyTimes() {
  const times = new WriteTimes(ALL)
  for (let counter = 1; counter <= WRITES; counter++) times.record(counter, counter * PERIOD_MS)
  return times
}

test('few checkpoints date every write, never too early and at most a sixteenth of its age too late', () => {
  const times = busyTimes()
  expect(times.checkpoints.length).toBeLessThan(250)
  const wrong = Array.from({ length: WRITES }, (_, at) => at + 1).filter((counter) => {
    const ageMs = NOW_MS - counter * PERIOD_MS
    const errorMs = times.sinceMs('key', counter, NOW_MS) - counter * PERIOD_MS
    return errorMs < 0 || errorMs > (ageMs <= 60_000 ? 0 : ageMs / 16)
  })
  expect(wrong).toEqual([])
})

test('another replica receives only the checkpoints of the last two minutes', () => {
  const shared = decodeCheckpoints(busyTimes().encode(NOW_MS), NOW_MS)
  expect(shared.length).toBeLessThanOrEqual(120_000 / PERIOD_MS + 1)
  expect(shared.filter(({ counter, atMs }) => atMs < counter * PERIOD_MS)).toEqual([])
})

test('the checkpoints from before a merge are dropped once no short TTL can depend on them', () => {
  const times = new WriteTimes(ALL)
  times.record(1, 0)
  times.add([{ start: 'm', end: END, counter: 5, atMs: 0 }], 0)
  times.record(6, 30_000)
  expect(times.sinceMs('z', 5, 30_000)).toBe(0)
  times.record(7, 100_000)
  expect(times.checkpoints.map(({ start }) => start)).not.toContain('m')
})
