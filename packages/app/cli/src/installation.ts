import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

/** The root of the clone that this command runs from; null for an installed package, which contains no sources. */
export const cloneRoot: string | null = existsSync(new URL('../src/main.ts', import.meta.url))
  ? fileURLToPath(new URL('../../../../', import.meta.url))
  : null

/** What the user types to run this program. A global installation needs no `npx`. */
export const programName: string = cloneRoot !== null || process.env.npm_command === 'exec' ? 'npx base-kv' : 'base-kv'
