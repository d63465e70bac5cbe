import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

/** The root of the clone that this command runs from; null for an installed package, which contains no sources. */
export const cloneRoot: string | null = existsSync(new URL('../src/main.ts', import.meta.url))
  ? fileURLToPath(new URL('../../../../', import.meta.url))
  : null
