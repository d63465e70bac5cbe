/** A scripted cluster whose stores keep real LevelDB files. It follows real time and does not replay, so use it sparingly. */
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { KvError } from '@base-kv/base'
import {
  currentSimulation,
  followRealTime,
  startStores,
  type StoreCluster,
  type StoreClusterOptions,
  type StoreNode,
} from '@base-kv/sim/stores'
import { openStorage, type Storage, type StorageDeps } from '@base-kv/storage'

export interface RealDisks {
  /** Its nodes must be stopped, not crashed: a crashed process would keep its files locked. */
  readonly c: StoreCluster
  /** A path in the data directory of a node. */
  readonly pathOf: (node: StoreNode, ...names: string[]) => string
}

export async function startOnRealDisks(count: number, options: StoreClusterOptions = {}): Promise<RealDisks> {
  followRealTime()
  const root = mkdtempSync(join(tmpdir(), 'base-kv-store-'))
  const pathOf: RealDisks['pathOf'] = (node, ...names) => join(root, node.name, ...names)
  const opened = new Set<StoreNode>()
  currentSimulation().defer(async () => {
    await Promise.all([...opened].map((node) => node.stop()))
    await rm(root, { recursive: true, force: true })
  })

  async function openFiles(node: StoreNode, deps: StorageDeps): Promise<Storage> {
    const onPoison = (error: KvError): void => node.machine.process?.poisoned(error)
    const open = (): Promise<Storage> =>
      openStorage(
        { directory: pathOf(node), cluster: 'sim', onPoison, ballastBytes: 0, diskFreeShareMin: 0, ...options.storage },
        deps,
      )
    const identity = pathOf(node, 'identity.json')
    if (!existsSync(identity)) {
      // A new directory gets a random store ID, but the simulated network routes by `node.id`.
      await (await open()).close()
      writeFileSync(identity, JSON.stringify({ ...JSON.parse(readFileSync(identity, 'utf8')), store: node.id }))
    }
    opened.add(node)
    return open()
  }

  return { c: await startStores(count, { ...options, openStorage: openFiles }), pathOf }
}
