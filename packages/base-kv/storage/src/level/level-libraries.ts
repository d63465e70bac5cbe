/**
 * LevelDB has one compaction thread per loaded copy of its library. A compaction of the data takes seconds, and a Raft log
 * on the same thread could not flush its memtable meanwhile. So the package is installed twice, the second time under an alias
 * (docs/adr/0015-two-log-engines.md).
 */
import { statSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname } from 'node:path'
import type { ClassicLevel } from 'classic-level'
import { ClassicLevel as DataLevel } from 'classic-level-data'
import { Level } from 'level'

/** `data` runs the long compactions. `log` serves the Raft logs and other small databases. */
export type CompactionThread = 'log' | 'data'

export const levelClasses: Record<CompactionThread, typeof ClassicLevel> = {
  // On Node.js `Level` is ClassicLevel, but its type lists only the methods that also exist in browsers.
  log: Level as unknown as typeof ClassicLevel,
  data: DataLevel as unknown as typeof ClassicLevel,
}

/** The files of the two native libraries. */
export function libraryPaths(): string[] {
  const require = createRequire(import.meta.url)
  const { resolve } = require('node-gyp-build') as { resolve: (packageFolder: string) => string }
  const manifests = [require.resolve('classic-level/package.json'), require.resolve('classic-level-data/package.json')]
  return manifests.map((manifest) => resolve(dirname(manifest)))
}

/** A package manager that links identical files instead of copying them leaves one library, and so one thread. */
export function sharesCompactionThread(): boolean {
  const [log, data] = libraryPaths().map((path) => statSync(path, { bigint: true }))
  return log?.dev === data?.dev && log?.ino === data?.ino
}
