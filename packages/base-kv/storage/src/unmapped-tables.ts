/**
 * Stops LevelDB from memory-mapping tables. Random reads would otherwise add up to 2 GB to the resident size, which
 * cannot be bounded and looks like a leak. LevelDB has no option for this, so this calls a function from its test
 * helpers (docs/adr/0016-tables-are-not-mapped.md).
 */
import { libraryPaths } from './level/level-libraries.ts'

const SET_LIMIT = '_ZN7leveldb18EnvPosixTestHelper20SetReadOnlyMMapLimitEi'

/**
 * Call it once per process, before opening any engine; LevelDB aborts if it is called later.
 * @returns why it failed, in which case tables stay mapped; undefined on success
 */
export async function keepTablesUnmapped(): Promise<string | undefined> {
  try {
    const { default: koffi } = await import('koffi')
    // These are the libraries that are loaded already, so the dynamic linker returns the same instances.
    for (const path of libraryPaths) koffi.load(path).func(SET_LIMIT, 'void', ['int'])(0)
    return undefined
  } catch (thrown) {
    return thrown instanceof Error ? thrown.message : String(thrown)
  }
}
