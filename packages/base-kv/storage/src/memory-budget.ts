/**
 * Gives most of a node's memtable memory to its busiest store, where it saves the most compaction. LevelDB fixes a memtable's
 * limit at open but allocates it as it fills, so every store opens with the large limit, and all but the busiest are flushed early.
 */
import { DEFAULT_MEMORY_BYTES, type MemoryShares, memoryShares } from '@base-kv/base'
import { openTablesMax } from './level/open-tables.ts'

export interface BudgetedEngine {
  /** Memtables and block cache; 0 once closed. */
  readonly memoryBytes: number
  flushMemtable(): Promise<void>
}

export class MemoryBudget {
  readonly shares: MemoryShares
  /** For each store. Open tables take memory beside the shares, but only as the data grows. */
  readonly openTablesMax: number
  /** Bytes that each engine wrote recently. They decay as any engine writes. */
  readonly #activity = new Map<BudgetedEngine, number>()
  #isFlushing = false

  /**
   * @param memoryBytes `storage.memoryBytes`
   * @param nodeMemoryBytes all the memory that the node may use, if that is known
   */
  constructor(memoryBytes = DEFAULT_MEMORY_BYTES, nodeMemoryBytes = 0) {
    this.shares = memoryShares(memoryBytes)
    this.openTablesMax = openTablesMax(this.shares.blockCacheBytes, nodeMemoryBytes)
  }

  /** Records a write. If the less busy engines exceed their share, flushes the largest of their memtables. */
  async wrote(writer: BudgetedEngine, bytes: number): Promise<void> {
    const { blockCacheBytes, otherMemtablesBytes } = this.shares
    const decay = 0.5 ** (bytes / otherMemtablesBytes)
    for (const [engine, activity] of this.#activity) this.#activity.set(engine, activity * decay)
    this.#activity.set(writer, (this.#activity.get(writer) ?? 0) + bytes)
    if (this.#isFlushing) return

    const [, ...others] = [...this.#activity].sort(([, a], [, b]) => b - a)
    const memtables = others.map(([engine]) => ({ engine, size: Math.max(0, engine.memoryBytes - blockCacheBytes) }))
    if (memtables.reduce((sum, { size }) => sum + size, 0) <= otherMemtablesBytes) return
    this.#isFlushing = true
    try {
      await memtables.reduce((a, b) => (b.size > a.size ? b : a)).engine.flushMemtable()
    } finally {
      this.#isFlushing = false
    }
  }
}
