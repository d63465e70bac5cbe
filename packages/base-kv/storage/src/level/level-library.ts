/** The LevelDB of this process or thread. The first call of `loadLevelDb` or `loadLevelDbForTemporaryData` decides which it is. */
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import type { ClassicLevel } from 'classic-level'
import { classicLevelMain, findBinary } from './patched/binary.ts'
import { type OnCompile, provideBinary, requireBuildable } from './patched/install.ts'
import type { ReadFiles } from './patched/read-files.ts'

export interface LevelLibrary {
  readonly Level: typeof ClassicLevel
  readonly binary: 'patched' | 'stock'
  /** Absent from the stock binary. */
  readonly readFiles?: ReadFiles
}

let library: Promise<LevelLibrary> | undefined

const printProgress: OnCompile = (text) => process.stderr.write(`base-kv: ${text}\n`)

/**
 * Loads the patched LevelDB, and first compiles it if necessary.
 * @throws KvError BadConfig
 */
export function loadLevelDb(onCompile = printProgress): Promise<LevelLibrary> {
  return (library ??= provideBinary(onCompile).then(
    ({ binding }) => patchedLibrary(binding),
    (thrown: unknown) => {
      library = undefined
      throw thrown
    },
  ))
}

/** Only for a process or thread that deletes all its data when it ends. It takes the stock binary rather than wait for a compiler. */
export function loadLevelDbForTemporaryData(): Promise<LevelLibrary> {
  const load = async (): Promise<LevelLibrary> => {
    const patched = findBinary()
    if (patched) return patchedLibrary(patched.binding)
    return { Level: (await import('level')).Level as unknown as typeof ClassicLevel, binary: 'stock' }
  }
  return (library ??= load())
}

/**
 * Compiles and writes nothing.
 * @returns `unbuilt` if `loadLevelDb` would compile
 * @throws KvError BadConfig if it could not
 */
export function checkLevelDb(): 'patched' | 'unbuilt' {
  if (findBinary()) return 'patched'
  requireBuildable()
  return 'unbuilt'
}

/**
 * classic-level has no option for another addon, except for the whole process. So its modules are evaluated once more with
 * this one, and other users of the package keep theirs.
 */
function patchedLibrary(binding: unknown): LevelLibrary {
  const require = createRequire(classicLevelMain())
  const load = (id: string): unknown => {
    if (id === './binding') return binding
    if (!id.startsWith('./')) return require(id)
    const path = require.resolve(id)
    const module = { exports: {} }
    // oxlint-disable-next-line typescript/no-implied-eval
    const evaluate = new Function(
      'exports',
      'require',
      'module',
      `${readFileSync(path, 'utf8')}\n//# sourceURL=${path}`,
    )
    evaluate(module.exports, load, module)
    return module.exports
  }
  const { ClassicLevel: Level } = load('./index') as { ClassicLevel: typeof ClassicLevel }
  return { Level, binary: 'patched', readFiles: (binding as { read_files: ReadFiles }).read_files }
}
