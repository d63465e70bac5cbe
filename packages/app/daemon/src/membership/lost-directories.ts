/** Finds the data directories that must not be started after a recovery. It reads only files, so no node needs to be running. */
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { mergedOverrides } from '@base-kv/overlay'
import { readStoreId } from '@base-kv/storage'
import { lostStores } from './gossip-records.ts'

/**
 * @param overrides the contents of every node's `proposals.json`
 * @returns those of `dataDirs` that hold a store which was declared lost, and whether all their stores were. A recovery keeps
 * the stores of a service that it could not recover completely.
 */
export async function withLostStores(
  dataDirs: readonly string[],
  overrides: readonly string[],
): Promise<Map<string, 'all' | 'some'>> {
  const lost = lostStores(mergedOverrides(overrides))
  const found = new Map<string, 'all' | 'some'>()
  for (const dataDir of dataDirs) {
    const ids = await storeIds(join(dataDir, 'stores'))
    if (ids.some((id) => lost.has(id))) found.set(dataDir, ids.every((id) => lost.has(id)) ? 'all' : 'some')
  }
  return found
}

/** A store that cannot be read is left out, because it cannot run either. */
async function storeIds(directory: string): Promise<string[]> {
  const services = await readdir(directory).catch(() => [])
  const ids = await Promise.all(services.map((service) => readStoreId(join(directory, service)).catch(() => undefined)))
  return ids.flatMap((id) => id ?? [])
}
