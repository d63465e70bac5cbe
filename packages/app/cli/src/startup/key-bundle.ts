/**
 * The commands that scripts call many times, and whose cost is mostly start-up. An installed package runs them from one
 * file, which scripts/package/key-commands.mjs builds from the same modules as the full program.
 */
import { createRequire, enableCompileCache } from 'node:module'
import { isAbsolute, join } from 'node:path'

const NAMES = new Set(['put', 'get', 'del', 'scan', 'cas', 'increment', 'incr', 'txn', 'renew'])
/** Every option that may precede a command has a value. This matches those whose value is the next argument. */
const TAKES_NEXT = /^(?:-o|--[^=]+)$/

export function isBundledCommand(args: readonly string[]): boolean {
  let at = 0
  while (args[at]?.startsWith('-')) at += TAKES_NEXT.test(args[at] ?? '') ? 2 : 1
  return NAMES.has(args[at] ?? '')
}

/** Runs the command in `process.argv`, and ends the process. */
export function runBundle(): void {
  const { XDG_CACHE_HOME = '', HOME = '' } = process.env
  // The default directory of Node.js is shared by all users, and the cached code is executed.
  const caches = [XDG_CACHE_HOME, join(HOME, '.cache')].find((path) => isAbsolute(path))
  if (caches) enableCompileCache(join(caches, 'base-kv-cli'))
  createRequire(import.meta.url)('../key-commands.cjs')
}
