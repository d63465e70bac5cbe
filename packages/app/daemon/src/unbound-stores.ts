import type { Storage } from '@base-kv/storage'

/**
 * Returns stores that belong to no cluster to the serving level. A bootstrap that did not finish leaves such a store
 * at a higher one, which it would spread to the cluster that it joins. Call it while the node has no peers.
 * @param isBound must be true for a store that has ever held a replica
 * @throws KvError StorageFailed
 */
export async function resetUnboundStores(
  storages: ReadonlyMap<string, Storage>,
  isBound: (service: string) => boolean,
): Promise<void> {
  for (const [service, storage] of storages) if (!isBound(service)) await storage.resetLevel()
}
