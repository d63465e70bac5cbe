/**
 * The commands that scripts call many times, and whose cost is mostly start-up. An installed package runs them from one
 * file, which scripts/package/key-commands.mjs builds from the same modules as the full program.
 */
import { createRequire } from 'node:module'
import { dirname } from 'node:path'
import { loadScript } from './code-cache.ts'

const NAMES = new Set(['put', 'get', 'del', 'scan', 'cas', 'increment', 'incr', 'txn', 'renew'])
/** Every option that may precede a command has a value. This matches those whose value is the next argument. */
const TAKES_NEXT = /^(?:-o|--[^=]+)$/
/** The exit codes for success, and for "not found" or "not matched". */
const ANSWERED = new Set([0, 3])

export function isBundledCommand(args: readonly string[]): boolean {
  let at = 0
  while (args[at]?.startsWith('-')) at += TAKES_NEXT.test(args[at] ?? '') ? 2 : 1
  return NAMES.has(args[at] ?? '')
}

/** Runs the command in `process.argv`, and ends the process. */
export function runBundle(): void {
  const require = createRequire(import.meta.url)
  const path = require.resolve('../key-commands.js')
  const script = loadScript(path)
  // V8 compiles a function when it is first called, so only a run that reached the cluster has the code that later ones need.
  if (!process.argv.some((word) => /^(?:-h|--help|-V|--version)$/.test(word)))
    process.once('exit', (exitCode) => ANSWERED.has(exitCode) && script.save())
  const main = script.run() as (require: NodeJS.Require, directory: string) => void
  main(require, dirname(path))
}
