import { expect, test } from '@jest/globals'
import type { Sample } from '../src/soak/sample.ts'
import { judge, type Observations } from '../src/soak/verdict.ts'

type Series = (minute: number) => number
const STEADY = {
  live: 2,
  memory: 300,
  killedMemory: 300,
  brokerMemory: 100,
  files: 110,
  log: 200,
  p50: 10,
  p99: 50,
  slowest: 900,
  reference: 5,
}
type Shapes = Partial<Record<keyof typeof STEADY, Series>>

/** A run in which each given series is added to its steady value. Sizes are in MB. */
function runWith(shapes: Shapes, minutes = 120): Observations {
  const samples = Array.from({ length: 2 * minutes }, (_, index): Sample => {
    const minute = (index + 1) / 2
    const at = (name: keyof Shapes): number => STEADY[name] + (shapes[name]?.(minute) ?? 0)
    return {
      second: 60 * minute,
      liveBytes: 1e6 * at('live'),
      referenceMs: at('reference'),
      processes: {
        n1: { memoryBytes: 1e6 * at('memory'), openFiles: at('files'), diskBytes: 0, logBytes: 0 },
        n2: { memoryBytes: 1e6 * at('killedMemory'), openFiles: 0, diskBytes: 1e7 * minute, logBytes: 1e6 * at('log') },
        broker: { memoryBytes: 1e6 * at('brokerMemory'), openFiles: 0, diskBytes: null, logBytes: null },
      },
      workloads: { keys: { steps: 1, errors: 0, p50Ms: at('p50'), p99Ms: at('p99'), slowestMs: at('slowest') } },
    }
  })
  return {
    seconds: 60 * minutes,
    samples,
    kills: [{ second: 180, name: 'n2' }],
    replacements: [],
    failures: [],
    compacted: { first: {}, last: {} },
  }
}

const sawtooth: Series = (minute) => 9 * (minute % 7)

test.each<[string, Shapes]>([
  ['steady values, and old values that accumulate on the disk', {}],
  ['a cache that fills for an hour', { memory: (minute) => 4 * Math.min(minute, 60) }],
  ['cycles of compaction', { memory: sawtooth, log: sawtooth }],
  [
    'compactions that come ever later but free as much',
    { log: (minute) => 15 * (minute % (5 * Math.ceil(minute / 30))) },
  ],
  ['a single rise', { memory: (minute) => (minute > 90 ? 60 : 0) }],
  ['latency spikes at kills', { p99: (minute) => (minute % 3 === 0 ? 50 * minute : 0) }],
  ['latency that drifts by a small share', { p99: (minute) => minute / 5 }],
  ['a machine that slows down while the latencies hold', { reference: (minute) => minute }],
  ['any memory in a node that is killed', { killedMemory: (minute) => minute }],
])('a soak passes with %s', (_, shapes) => {
  expect(judge(runWith(shapes))).toEqual({ passed: true, line: expect.stringContaining('nothing keeps growing') })
})

test.each<[string, Shapes]>([
  ['n1 memory, MB', { memory: (minute) => sawtooth(minute) + minute }],
  ['broker memory, MB', { brokerMemory: (minute) => minute / 2 }],
  ['n1 open files', { files: (minute) => Math.floor(minute / 3) }],
  ['n2 lowest size of the Raft logs, MB', { log: (minute) => sawtooth(minute) + minute }],
  ['keys p50, ms', { p50: (minute) => minute / 3 }],
  ['keys p99, ms', { p99: (minute) => 2 * minute }],
  ['slowest step, ms', { slowest: (minute) => (minute % 3 === 0 ? 50 * minute : 0) }],
  ['live data, MB', { live: (minute) => minute / 100 }],
])('a soak fails if "%s" keeps growing', (name, shapes) => {
  expect(judge(runWith(shapes))).toEqual({
    passed: false,
    line: `verdict: FAIL after 7200 s ("${name}" keeps growing)`,
  })
})

test('a series that was not measured does not pass', () => {
  const run = runWith({})
  const samples = run.samples.map((sample) => (sample.second < 5_000 ? sample : { ...sample, liveBytes: null }))
  expect(judge({ ...run, samples })).toEqual({ passed: false, line: expect.stringContaining('not measured') })
})

test('a node that left is not judged', () => {
  const run = runWith({})
  const samples = run.samples.map(({ processes: { n1, ...others }, ...sample }) => ({
    ...sample,
    processes: sample.second < 300 ? { n1: n1!, ...others } : others,
  }))
  expect(judge({ ...run, samples }).passed).toBe(false)
  expect(judge({ ...run, samples, replacements: [{ second: 200, name: 'n1', tookSeconds: 100 }] }).passed).toBe(true)
})

test('a soak of any length fails unless each node returns to its first size after a compaction', () => {
  const verdictFor = (last: Record<string, number>) =>
    judge({
      ...runWith({}, 10),
      replacements: [{ second: 200, name: 'n3', tookSeconds: 100 }],
      compacted: { first: { n1: 2_200e6, n2: 2_100e6, n3: 2_000e6 }, last },
    }).line
  expect(verdictFor({ n1: 2_220e6, n2: 2_000e6, n4: 2_019e6 })).toContain('PASS')
  expect(verdictFor({ n1: 2_200e6, n2: 2_125e6, n4: 2_025e6 })).toBe(
    'verdict: FAIL after 600 s (n2 has 2125 MB after a compaction, and had 2100 MB; n4 has 2025 MB after a compaction, and had 2000 MB)',
  )
})

test.each([
  [5, 12, 'PASS'],
  [5, 14, 'FAIL'],
  [60, 45, 'PASS'],
  [60, 47, 'FAIL'],
  [90, 63, 'PASS'],
  [110, 65, 'FAIL'],
  [120, 45, 'PASS'],
  [120, 47, 'FAIL'],
])('sessions that wait for a sweep are no leak: %i minutes that add %i MB give %s', (minutes, addedMb, verdict) => {
  const compacted = { first: { n1: 1e6 }, last: { n1: 1e6 * (1 + addedMb) } }
  expect(judge({ ...runWith({}, minutes), compacted }).line).toContain(verdict)
})

test('a short soak does not judge growth, but still fails for a loss', () => {
  const run = runWith({ memory: (minute) => 20 * minute }, 10)
  expect(judge(run)).toEqual({ passed: true, line: expect.stringContaining('growth is not judged') })
  expect(judge({ ...run, failures: ['lost'] })).toEqual({ passed: false, line: 'verdict: FAIL after 600 s (lost)' })
})
