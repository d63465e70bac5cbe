import { AssertionError } from '@base-kv/base'
import { Violation } from './checkers/violation.ts'
import type { SeedOutcome } from './seed-report.ts'

/** Converts whatever ended a run to its violation. */
export function explain(thrown: unknown, atMs: number): NonNullable<SeedOutcome['violation']> {
  if (thrown instanceof Violation) return { checker: thrown.checker, message: thrown.message, atMs }
  if (thrown instanceof AssertionError)
    return { checker: 'assertion', message: `${thrown.message}${where(thrown)}`, atMs }
  if (thrown instanceof Error) return { checker: 'exception', message: `${thrown.message}${where(thrown)}`, atMs }
  return { checker: 'exception', message: String(thrown), atMs }
}

/** The innermost places that are not the assertion itself, without folders, so that traces of two machines are alike. */
function where(error: Error): string {
  const places = (error.stack ?? '').split('\n').filter((line) => line.includes('.ts:') && !line.includes('/assert.ts'))
  const short = places
    .slice(0, 4)
    .map((line) => line.replace(/^\s*at\s+/, '').replace(/\(?(?:file:\/\/)?\/.*\/([^/]+\.ts:\d+):\d+\)?/, '$1'))
  return short.length > 0 ? ` [${short.join(' < ')}]` : ''
}
