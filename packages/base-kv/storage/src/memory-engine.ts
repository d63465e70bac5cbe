/**
 * The engine in memory, for tests and simulations. `MemoryDisk` outlives an engine as a disk outlives a process; `crash`
 * takes it back to the newest synced write, as a power cut does.
 */
import { assert, KvError } from '@base-kv/base'
import type { Engine, EngineView, LogBatch, LogEngine, RequestedEntries } from './engine.ts'
import { type Change, entriesOf, type Pairs, PairsBatch, PairsView, sizeBetween, valueOf } from './memory-pairs.ts'

export class MemoryDisk {
  /** Newest content, read by engines. */
  current: Pairs = new Map()
  /** What a power cut leaves. */
  synced: Pairs = this.current
  /** A test hook called before each write. Returning false fails the write, as a full disk does. */
  beforeWrite: () => boolean = () => true

  crash(): void {
    this.current = this.synced
  }
}

export function memoryEngine(disk: MemoryDisk = new MemoryDisk()): Engine & LogEngine {
  return new MemoryEngine(disk)
}

class MemoryEngine implements Engine, LogEngine {
  readonly #disk: MemoryDisk
  #writing: Promise<void> | null = null

  constructor(disk: MemoryDisk) {
    this.#disk = disk
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return valueOf(this.#disk.current, key)
  }

  entries(logId: number, wanted: RequestedEntries): readonly Uint8Array[] {
    return entriesOf(this.#disk.current, logId, wanted)
  }

  batch(): LogBatch {
    return new PairsBatch((changes, sync) => this.#write(changes, sync))
  }

  readView(): EngineView {
    return new PairsView(this.#disk.current)
  }

  async compactRange(): Promise<void> {}

  async approximateSize(start: Uint8Array, end: Uint8Array): Promise<number> {
    return sizeBetween(this.#disk.current, start, end)
  }

  async checkFiles(): Promise<void> {}

  async close(): Promise<void> {
    await this.#writing?.catch(() => {})
  }

  async #write(changes: readonly Change[], sync: boolean): Promise<void> {
    assert(this.#writing === null, 'one write in flight at a time')
    const running = this.#commit(changes, sync)
    this.#writing = running
    try {
      await running
    } finally {
      this.#writing = null
    }
  }

  async #commit(changes: readonly Change[], sync: boolean): Promise<void> {
    await new Promise((resolve) => setImmediate(resolve))
    const disk = this.#disk
    if (!disk.beforeWrite()) throw new KvError('StorageFailed', 'a write failed')
    // Copy on write, because views and `synced` share the current map.
    const next = new Map(disk.current)
    for (const [key, value] of changes) {
      if (value === null) next.delete(key)
      else next.set(key, value)
    }
    disk.current = next
    if (sync) disk.synced = next
  }
}
