import { installPatchedLevelDb } from '@base-kv/storage'

/**
 * `node build-leveldb`: puts the patched LevelDB into this installation before a node needs it.
 * @throws KvError BadConfig
 */
export async function buildLevelDb(): Promise<void> {
  const path = await installPatchedLevelDb((text) => process.stderr.write(`base-kv: ${text}\n`))
  process.stdout.write(`The patched LevelDB is installed: ${path}\n`)
}
