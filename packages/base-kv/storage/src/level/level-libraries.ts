/**
 * LevelDB has one compaction thread per loaded copy of its library. A compaction of the data takes seconds, and a Raft log
 * on the same thread could not flush its memtable meanwhile. So the package is installed twice, the second time under an alias
 * (docs/adr/0015-two-log-engines.md).
 */
import { statSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import type { ClassicLevel } from 'classic-level'
import { ClassicLevel as DataLevel } from 'classic-level-data'
import { Level } from 'level'
import { PATCH_MARK, PATCH_VERSION } from './patched/patch.ts'

/** `data` runs the long compactions. `log` serves the Raft logs and other small databases. */
export type CompactionThread = 'log' | 'data'

export const levelClasses: Record<CompactionThread, typeof ClassicLevel> = {
  // On Node.js `Level` is ClassicLevel, but its type lists only the methods that also exist in browsers.
  log: Level as unknown as typeof ClassicLevel,
  data: DataLevel as unknown as typeof ClassicLevel,
}

const require = createRequire(import.meta.url)

/** The two installations of classic-level. */
export const libraryFolders: Readonly<Record<CompactionThread, string>> = {
  log: dirname(createRequire(require.resolve('level')).resolve('classic-level/package.json')),
  data: dirname(require.resolve('classic-level-data/package.json')),
}

const { resolve } = require('node-gyp-build') as { resolve: (packageFolder: string) => string }

/** The files of the two native libraries. They are looked up at load, because the patched binary may be added or removed later. */
export const libraryPaths: readonly string[] = Object.values(libraryFolders).map((folder) => resolve(folder))
const [logFile, dataFile] = libraryPaths.map((path) => statSync(path, { bigint: true }))

/** A package manager that links identical files instead of copying them leaves one library, and so one thread. */
export function sharesCompactionThread(): boolean {
  return logFile?.dev === dataFile?.dev && logFile?.ino === dataFile?.ino
}

/**
 * Asks the loaded libraries which binary they are. They are `mixed` if the two copies of classic-level differ, and `outdated`
 * if they have the patch of another release.
 */
export function levelDbBinary(): 'stock' | 'patched' | 'outdated' | 'mixed' {
  const [log, data] = Object.values(libraryFolders).map(
    (folder) => (require(join(folder, 'binding.js')) as Record<string, unknown>)[PATCH_MARK],
  )
  if (log !== data) return 'mixed'
  if (data === undefined) return 'stock'
  return data === PATCH_VERSION ? 'patched' : 'outdated'
}
