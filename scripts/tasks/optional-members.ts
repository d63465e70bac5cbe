/**
 * A lint step. A member that is both `@internal` and optional compiles when it is forgotten, and silently turns a feature off.
 * It must be required, or its comment must say when it is absent.
 */
import { globSync, readFileSync } from 'node:fs'

/** A documentation comment, and the name of the optional member that follows it. */
const OPTIONAL_MEMBER = /\/\*\*((?:(?!\*\/)[^])*)\*\/\s*(?:readonly )?([\w$]+|'[^']*')\?[:(<]/g

export interface Finding {
  readonly line: number
  readonly name: string
}

export const unexplainedMembers = (source: string): Finding[] =>
  [...source.matchAll(OPTIONAL_MEMBER)].flatMap(({ 0: text, 1: comment = '', 2: name = '', index }) =>
    comment.includes('@internal') && !/\bAbsent\b/.test(comment)
      ? { line: source.slice(0, index + text.length).split('\n').length, name }
      : [],
  )

if (import.meta.main) {
  for (const file of globSync('packages/*/*/src/**/*.ts')) {
    for (const { line, name } of unexplainedMembers(readFileSync(file, 'utf8'))) {
      console.error(
        `${file}:${line}: make ${name} required and give it a default in released.ts, or add a sentence ` +
          '"Absent if …" to its comment (docs/internals/contributing.md).',
      )
      process.exitCode = 1
    }
  }
}
