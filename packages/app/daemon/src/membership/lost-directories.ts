/** Finds the data directories that must not be started after a recovery. It reads only files, so no node needs to be running. */
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { mergedOverrides } from '@base-kv/overlay/internal'
import { readStoreId } from '@base-kv/storage/internal'
import { lostStores } from './gossip-records.ts'

/**
 * @param overrides the contents of every node's `proposals.json`
 * @returns those of `dataDirs` that hold a store which was declared lost
 */
export async function withLostStores(dataDirs: readonly string[], overrides: readonly string[]): Promise<Set<string>> {
  const lost = lostStores(mergedOverrides(overrides))
  const found = new Set<string>()
  for (const dataDir of dataDirs) {
    const stores = join(dataDir, 'stores')
    // A store that cannot be read cannot run either.
    for (const service of await readdir(stores).catch(() => [])) {
      const id = await readStoreId(join(stores, service)).catch(() => undefined)
      if (id && lost.has(id)) found.add(dataDir)
    }
  }
  return found
}
