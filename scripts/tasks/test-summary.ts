/** The summary that test.mjs prints before its last line. */
import { stripVTControlCharacters } from 'node:util'

export interface Phase {
  readonly name: string
  readonly ok: boolean
  readonly durationMs: number
}

export interface SkippedTest {
  readonly file: string
  readonly name: string
}

export interface TimedFile {
  readonly file: string
  readonly durationMs: number
  /** With that of the child processes that it waited for. */
  readonly cpuMs: number
}

const FAILURES_MAX = 10
const FAILURE_LINES = 12
const FAILURE_LINE_LENGTH = 300
const SLOWEST_FILES = 20

export function formatDuration(ms: number): string {
  const seconds = Math.round(ms / 1000)
  return seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`
}

export function statusLine({ name, ok, durationMs }: Phase): string {
  return `${ok ? 'ok    ' : 'FAILED'} ${name} (${formatDuration(durationMs)})`
}

/** Phases can overlap, so `totalMs` is not their sum. */
export function phaseTable(phases: readonly Phase[], totalMs: number): string {
  const total: Phase = { name: 'total', ok: phases.every(({ ok }) => ok), durationMs: totalMs }
  const width = Math.max(...[...phases, total].map(({ name }) => name.length))
  const row = (name: string, time: string, result: string): string =>
    `${name.padEnd(width)}  ${time.padStart(11)}  ${result}`
  const rows = [...phases, total].map(({ name, ok, durationMs }) =>
    row(name, formatDuration(durationMs), ok ? 'ok' : 'FAILED'),
  )
  return [row('Phase', 'Time', 'Result'), ...rows].join('\n')
}

const slowestFirst = (files: readonly TimedFile[]): TimedFile[] =>
  files.toSorted((one, other) => other.durationMs - one.durationMs)

/** Every file, the slowest first, as tab-separated values. */
export function durationTable(files: readonly TimedFile[]): string {
  const rows = slowestFirst(files).map(({ file, durationMs, cpuMs }) => [
    Math.round(durationMs),
    Math.round(cpuMs),
    file,
  ])
  return [['durationMs', 'cpuMs', 'file'], ...rows].map((row) => `${row.join('\t')}\n`).join('')
}

export function slowestFiles(files: readonly TimedFile[]): string {
  const slowest = slowestFirst(files).slice(0, SLOWEST_FILES)
  return ['Slowest files (time, CPU time):', ...slowest.map(fileRow)].join('\n')
}

/** Times vary between machines, so this is advice and no failure. Empty if no unit test file exceeds `cpuMsMax`. */
export function overBudget(files: readonly TimedFile[], cpuMsMax: number): string {
  const over = files.filter(({ file, cpuMs }) => cpuMs > cpuMsMax && !file.startsWith('test/e2e/'))
  const advice = `Over ${formatDuration(cpuMsMax)} of CPU time; shrink these, or list them in scripts/tasks/test-tiers.ts:`
  return over.length === 0 ? '' : [advice, ...over.map(fileRow)].join('\n')
}

const fileRow = ({ file, durationMs, cpuMs }: TimedFile): string =>
  `${formatDuration(durationMs).padStart(12)}${formatDuration(cpuMs).padStart(12)}  ${file}`

/** Jest records no reason for a skip, so a test file writes `skipped, SUBJECT: REASON` to stderr. */
export function skipReasons(stderr: string): string[] {
  return [...stripVTControlCharacters(stderr).matchAll(/^\s*skipp(?:ed[,:]|ing) (.+)$/gm)].map(
    (match) => match[1] ?? '',
  )
}

export interface Failure {
  readonly file: string
  /** Empty if the file could not be run. */
  readonly name: string
  readonly message: string
}

/** Repeats the start of each failure, because a CI service may keep only the end of a long log. */
export function failureList(failures: readonly Failure[]): string {
  const describe = ({ file, name, message }: Failure): string[] => [
    `  ${file}${name && `: ${name}`}`,
    ...stripVTControlCharacters(message)
      .split('\n')
      .filter((line) => line.trim() !== '')
      .slice(0, FAILURE_LINES)
      .map((line) => `    ${line.slice(0, FAILURE_LINE_LENGTH)}`),
  ]
  return ['Failed tests:', ...failures.slice(0, FAILURES_MAX).flatMap(describe)].join('\n')
}

export function skipList(tests: readonly SkippedTest[], reasons: readonly string[]): string {
  const lines = ['Skipped tests:']
  for (const file of new Set(tests.map((test) => test.file))) {
    lines.push(`  ${file}`, ...tests.filter((test) => test.file === file).map(({ name }) => `    ${name}`))
  }
  if (reasons.length > 0) lines.push('Reasons:', ...[...new Set(reasons)].map((reason) => `  ${reason}`))
  return lines.join('\n')
}
