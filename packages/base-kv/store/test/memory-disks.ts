/** Stores in memory, on disks that outlive a node's process and can fail. */
import { type Engine, MemoryDisk, memoryEngine, openStorageOver, type StoreIdentity } from '@base-kv/storage'
import { until } from '@base-kv/test-kit'
import { type ClusterOptions, type TestNode } from './cluster.ts'

interface Disks {
  readonly log: MemoryDisk
  readonly data: MemoryDisk
  identity?: StoreIdentity
}

export class MemoryDisks {
  readonly #disks = new Map<TestNode, Disks>()
  readonly #stalls = new Map<TestNode, PromiseWithResolvers<void>>()

  /** For `startServing`. */
  readonly openStorage: NonNullable<ClusterOptions['openStorage']> = async (node, onPoison) => {
    const disks = this.#disks.get(node) ?? { log: new MemoryDisk(), data: new MemoryDisk() }
    this.#disks.set(node, disks)
    const identity = disks.identity ? { identity: disks.identity } : {}
    const engines = { log: memoryEngine(disks.log), data: this.#stallable(node, memoryEngine(disks.data)) }
    const saveIdentity = async (saved: StoreIdentity) => void (disks.identity = saved)
    const options = { cluster: 'test', onPoison, saveIdentity, ...identity, ...node.cluster.options.storage }
    const storage = await openStorageOver(engines, options, node.doors)
    disks.identity = storage.identity
    return storage
  }

  /** The node's disks take so many more writes. */
  failAfter(node: TestNode, writes: number): void {
    let spare = writes
    for (const disk of this.#of(node)) disk.beforeWrite = () => spare-- > 0
  }

  /** Writes of the node's applied data hang until the result is disposed. Those of its log continue. */
  stallData(node: TestNode): Disposable {
    const stall = Promise.withResolvers<void>()
    this.#stalls.set(node, stall)
    return {
      [Symbol.dispose]: () => {
        this.#stalls.delete(node)
        stall.resolve()
      },
    }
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

  #stallable(node: TestNode, engine: Engine): Engine {
    const newBatch = engine.batch.bind(engine)
    engine.batch = () => {
      const batch = newBatch()
      const write = batch.write.bind(batch)
      batch.write = (options) => this.#stalls.get(node)?.promise.then(() => write(options)) ?? write(options)
      return batch
    }
    return engine
  }

  #of(node: TestNode): readonly MemoryDisk[] {
    const disks = this.#disks.get(node)
    return disks ? [disks.log, disks.data] : []
  }
}
