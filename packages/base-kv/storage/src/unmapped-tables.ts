/**
 * Stops LevelDB from memory-mapping tables. Random reads would otherwise add up to 2 GB to the resident size, which
 * cannot be bounded and looks like a leak. LevelDB has no option for this, so this calls a function from its test
 * helpers (docs/adr/0016-tables-are-not-mapped.md).
 */
import { createRequire } from 'node:module'
import { dirname } from 'node:path'

const SET_LIMIT = '_ZN7leveldb18EnvPosixTestHelper20SetReadOnlyMMapLimitEi'

/**
 * Call it once per process, before opening any engine; LevelDB aborts if it is called later.
 * @returns why it failed, in which case tables stay mapped; undefined on success
 */
export async function keepTablesUnmapped(): Promise<string | undefined> {
  const require = createRequire(import.meta.url)
  try {
    const { default: koffi } = await import('koffi')
    const { resolve } = require('node-gyp-build') as { resolve: (packageFolder: string) => string }
    // This is the library that classic-level loads, so the dynamic linker returns the same instance.
    const library = koffi.load(resolve(dirname(require.resolve('classic-level/package.json'))))
    library.func(SET_LIMIT, 'void', ['int'])(0)
    return undefined
  } catch (thrown) {
    return thrown instanceof Error ? thrown.message : String(thrown)
  }
}
