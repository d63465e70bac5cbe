/** How `storage.memoryBytes` is divided: half for LevelDB memtables, and 3/40 for each store's other buffers and caches. */

export const DEFAULT_MEMORY_BYTES = 320 * 1024 * 1024

export interface MemoryShares {
  /** Per store. It counts twice, since one buffer fills while another is flushed. */
  readonly flushBytes: number
  readonly blockCacheBytes: number
  /** For the busiest store. It also counts twice. */
  readonly memtableBytes: number
  /** For all other stores together. */
  readonly otherMemtablesBytes: number
}

export function memoryShares(memoryBytes: number): MemoryShares {
  const unit = Math.floor(memoryBytes / 40)
  return {
    flushBytes: unit,
    blockCacheBytes: unit,
    memtableBytes: 8 * unit,
    otherMemtablesBytes: 4 * unit,
  }
}
