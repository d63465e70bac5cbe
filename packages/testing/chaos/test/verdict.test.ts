import { expect, jest, test } from '@jest/globals'
import { countDuringFaults } from '../src/run-context.ts'
import { type Findings, judge, summarize } from '../src/verdict.ts'

const fine: Findings = {
  broken: [],
  operations: 5_000,
  operationsMin: 1_000,
  leaderChanges: 3,
  undecided: 0,
  faults: new Map([
    ['kill one', 2],
    ['split', 5],
  ]),
  replicas: 6,
  leftOut: [],
}

test('a thorough run without violations passes', () => {
  expect(judge(fine)).toEqual({
    passed: true,
    line: 'verdict: PASS 5000 operations linearizable through 7 faults and 3 leader changes, 6 replicas equal key by key',
  })
})

test('unsupported faults are not reported as passed', () => {
  const { passed, line } = judge({ ...fine, leftOut: ['full disk (only root may mount a disk)'] })
  expect(passed).toBe(true)
  expect(line).toMatch(/equal key by key; SKIPPED: full disk \(only root may mount a disk\)$/)
})

test('an inconclusive run fails with a different message than a violation', () => {
  const little = (change: Partial<Findings>) => judge({ ...fine, ...change }).line
  expect(little({ leaderChanges: 0 })).toBe('verdict: FAIL (inconclusive: no leader change)')
  expect(little({ operations: 999 })).toBe(
    'verdict: FAIL (inconclusive: 999 operations during the faults, expected at least 1000)',
  )
  expect(little({ undecided: 2 })).toBe(
    'verdict: FAIL (inconclusive: on 2 keys the history was too concurrent to check)',
  )
  expect(judge({ ...fine, leaderChanges: 0 }).passed).toBe(false)
})

test('a violation takes precedence over an inconclusive run', () => {
  const { passed, line } = judge({ ...fine, leaderChanges: 0, broken: ['n2 ended by itself', 'key "b/0": …'] })
  expect({ passed, line }).toEqual({ passed: false, line: 'verdict: FAIL (n2 ended by itself; and 1 more)' })
})

test('the summary leads with safety, and reports availability separately', () => {
  expect(summarize({ ...fine, availability: 'the longest outage was 1 s', starvedMs: 1_000 })).toEqual([
    'safety: no acknowledged write was lost; 5000 operations were linearizable',
    'availability: the longest outage was 1 s',
  ])
  expect(summarize({ ...fine, undecided: 12 })[0]).toContain('except on 12 keys')
  const down = { ...fine, replicas: 0, unavailable: ['not recovered after 30 s'] }
  expect(summarize(down)).toEqual([
    'safety: the data could not be read back; 5000 operations were linearizable',
    'availability: VIOLATED: not recovered after 30 s',
  ])
  const line = 'verdict: FAIL (5000 operations were linearizable, but not recovered after 30 s)'
  expect(judge(down)).toEqual({ passed: false, line })
})

test('a machine that starved the nodes is named', () => {
  const starved = { ...fine, starvedMs: 42_000 }
  expect(judge(starved).passed).toBe(true)
  expect(summarize(starved).at(-1)).toContain('the machine starved the nodes of CPU time for 42 s')
  expect(judge({ ...starved, operations: 9 }).line).toMatch(/inconclusive: 9 operations.*; the machine starved/)
})

test('a profile can name the property that it checked and what it failed to exercise', () => {
  expect(judge({ ...fine, property: 'consistent with the model', gaps: [] }).line).toMatch(
    /^verdict: PASS 5000 operations consistent with the model through/,
  )
  expect(judge({ ...fine, gaps: ['no backup completed'] })).toEqual({
    passed: false,
    line: 'verdict: FAIL (inconclusive: no backup completed)',
  })
})

test('operations before the first fault and after the last do not count', async () => {
  jest.useFakeTimers({ now: 0 })
  try {
    const execution = new Promise<void>((resolve) => setTimeout(resolve, 2_012))
    // One operation completes in each millisecond.
    const count = countDuringFaults(
      [{ kind: 'kill one', beginMs: 2_000, lastsMs: 12, dice: 0 }],
      () => execution,
      Date.now,
    )
    await jest.advanceTimersByTimeAsync(10_000)
    expect(await count).toBe(12)
  } finally {
    jest.useRealTimers()
  }
})

test('one leader change is in the singular', () => {
  expect(judge({ ...fine, leaderChanges: 1 }).line).toContain(' 1 leader change, ')
})

test('the summary says by how much faults were postponed', () => {
  expect(summarize({ ...fine, postponedMs: 12_340 }).at(-1)).toMatch(/^note: faults were postponed by 12\.3 s /)
  expect(summarize({ ...fine, postponedMs: 0 })).toEqual(summarize(fine))
})
