import { expect, test } from '@jest/globals'
import {
  durationTable,
  failureList,
  overBudget,
  phaseTable,
  skipList,
  skipReasons,
  slowestFiles,
} from '../../scripts/tasks/test-summary.ts'

test('the table has a row for each phase and a total', () => {
  const phases = [
    { name: 'build', ok: true, durationMs: 4_400 },
    { name: 'e2e-serial', ok: false, durationMs: 119_600 },
  ]
  expect(phaseTable(phases, 124_000).split('\n')).toEqual([
    'Phase              Time  Result',
    'build               4 s  ok',
    'e2e-serial    2 min 0 s  FAILED',
    'total         2 min 4 s  FAILED',
  ])
})

test('failures are repeated with the start of their messages', () => {
  const lines = failureList([
    { file: 'a.test.ts', name: 'puts', message: `\x1b[31mError: lost\x1b[39m\n\n${'at frame\n'.repeat(50)}` },
    { file: 'b.test.ts', name: '', message: 'cannot find module' },
  ]).split('\n')
  expect(lines.slice(0, 4)).toEqual(['Failed tests:', '  a.test.ts: puts', '    Error: lost', '    at frame'])
  expect(lines.slice(14)).toEqual(['  b.test.ts', '    cannot find module'])
})

test('the 20 slowest files are listed, the slowest first', () => {
  const files = Array.from({ length: 30 }, (_, at) => ({ file: `${at}.test.ts`, durationMs: at * 1_000, cpuMs: 2_000 }))
  const lines = slowestFiles(files).split('\n')
  expect(lines.slice(0, 2)).toEqual(['Slowest files (time, CPU time):', '        29 s         2 s  29.test.ts'])
  expect(lines.slice(20)).toEqual(['        10 s         2 s  10.test.ts'])
})

test('the saved table has every file, the slowest first', () => {
  const files = Array.from({ length: 30 }, (_, at) => ({ file: `${at}.test.ts`, durationMs: at, cpuMs: 2.4 }))
  const lines = durationTable(files).split('\n')
  expect(lines.slice(0, 2)).toEqual(['durationMs\tcpuMs\tfile', '29\t2\t29.test.ts'])
  expect(lines.slice(30)).toEqual(['0\t2\t0.test.ts', ''])
})

test('only unit test files are held to the budget of CPU time', () => {
  const files = ['a.test.ts', 'test/e2e/b.test.ts'].map((file) => ({ file, durationMs: 1_000, cpuMs: 6_000 }))
  expect(overBudget(files, 5_000).split('\n').slice(1)).toEqual(['         1 s         6 s  a.test.ts'])
  expect(overBudget(files, 6_000)).toBe('')
})

test('skipped tests are listed by file, followed by the reasons that their files printed', () => {
  const stderr = [
    'skipped, dashboard: no chromium',
    '  ✓ a block with a port in use is skipped',
    '  ○ skipped draws the ranges',
    '\x1b[33m    skipping the guides: no curl\x1b[39m',
    'skipped, dashboard: no chromium',
  ].join('\n')
  const tests = [
    { file: 'a.test.ts', name: 'one' },
    { file: 'b.test.ts', name: 'two' },
    { file: 'a.test.ts', name: 'three' },
  ]
  expect(skipList(tests, skipReasons(stderr)).split('\n')).toEqual([
    'Skipped tests:',
    '  a.test.ts',
    '    one',
    '    three',
    '  b.test.ts',
    '    two',
    'Reasons:',
    '  dashboard: no chromium',
    '  the guides: no curl',
  ])
})
