/** Stores in memory, on disks that outlive a node's process and can fail. */
import { MemoryDisk, openMemoryStorage, type StoreIdentity } from '@base-kv/storage'
import { until } from '@base-kv/test-kit'
import { type ClusterOptions, type TestNode } from './cluster.ts'

interface Disks {
  readonly log: MemoryDisk
  readonly data: MemoryDisk
  identity?: StoreIdentity
}

export class MemoryDisks {
  readonly #disks = new Map<TestNode, Disks>()

  /** For `startServing`. */
  readonly openStorage: NonNullable<ClusterOptions['openStorage']> = async (node, onPoison) => {
    const disks = this.#disks.get(node) ?? { log: new MemoryDisk(), data: new MemoryDisk() }
    this.#disks.set(node, disks)
    const identity = disks.identity ? { identity: disks.identity } : {}
    const storage = await openMemoryStorage(disks, { cluster: 'test', onPoison, ...identity }, node.doors)
    disks.identity = storage.identity
    return storage
  }

  /** The node's disks take so many more writes. */
  failAfter(node: TestNode, writes: number): void {
    let spare = writes
    for (const disk of this.#of(node)) disk.beforeWrite = () => spare-- > 0
  }

  /** The node crashes, at the latest after three seconds, and starts again. @returns whether it was for its disks */
  async crash(node: TestNode): Promise<boolean> {
    const failed = await until('the disk fails', () => node.poisoned !== null, 3_000).then(
      () => true,
      () => false,
    )
    node.up = false
    await node.store.close()
    for (const disk of this.#of(node)) {
      disk.crash()
      disk.beforeWrite = () => true
    }
    node.poisoned = null
    await node.start()
    return failed
  }

  #of(node: TestNode): readonly MemoryDisk[] {
    const disks = this.#disks.get(node)
    return disks ? [disks.log, disks.data] : []
  }
}
