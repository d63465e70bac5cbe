import { expect, test } from '@jest/globals'
import { type Findings, judge } from '../src/verdict.ts'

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
  expect(little({ operations: 999 })).toBe('verdict: FAIL (inconclusive: 999 operations, expected at least 1000)')
  expect(little({ undecided: 2 })).toBe(
    'verdict: FAIL (inconclusive: on 2 keys the history was too concurrent to check)',
  )
  expect(judge({ ...fine, leaderChanges: 0 }).passed).toBe(false)
})

test('a violation takes precedence over an inconclusive run', () => {
  const { passed, line } = judge({ ...fine, leaderChanges: 0, broken: ['n2 ended by itself', 'key "b/0": …'] })
  expect({ passed, line }).toEqual({ passed: false, line: 'verdict: FAIL (n2 ended by itself; and 1 more)' })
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
