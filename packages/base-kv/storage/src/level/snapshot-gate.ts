/**
 * Keeps LevelDB 1.20 from compacting while a snapshot is older than the data in a table.
 *
 * Such a compaction keeps several versions of a key and may divide them between two tables of one level. A later
 * compaction can move the newer version down alone, and reads then find the older one (google/leveldb#320). If no snapshot
 * is older than its input, a compaction writes one version per key, and no key is divided.
 *
 * A write reaches a table only after LevelDB has switched to a new memtable, which it does only at the start of a later
 * write or of a manual compaction. A read is *stale* if its snapshot was open at any moment of a write.
 *
 * Invariant: no read is stale when a write starts, or at any time during a manual compaction, whose switch cannot be
 * observed. So reads do not wait for writes, except during a manual compaction.
 */
import { assert } from '@base-kv/base'

export class SnapshotGate {
  /** The reads that may have a snapshot open. */
  readonly #reads = new Set<object>()
  readonly #stale = new Set<object>()
  #write: 'none' | 'waiting' | 'running' = 'none'
  /** Manual compactions, including those that wait to start. */
  #compactions = 0
  /** Each tries to start its operation, and returns whether it did. */
  #waiting: (() => boolean)[] = []

  /** Whether a read would have to wait. */
  get isClosed(): boolean {
    return this.#compactions > 0 && this.#write !== 'none'
  }

  /** Runs a short read. `run` must release its snapshot before it settles, and must not wait for a write. */
  async read<T>(run: () => Promise<T>): Promise<T> {
    const read = {}
    await this.#enter(() => {
      if (this.isClosed) return false
      this.#reads.add(read)
      if (this.#write === 'running') this.#stale.add(read)
      return true
    })
    try {
      return await run()
    } finally {
      this.#reads.delete(read)
      this.#stale.delete(read)
      this.#admit()
    }
  }

  /** Runs one LevelDB write. One may be pending at a time. */
  async write(run: () => Promise<void>): Promise<void> {
    assert(this.#write === 'none', 'one LevelDB write at a time')
    this.#write = 'waiting'
    const waiting = this.#enter(() => {
      if ((this.#compactions > 0 ? this.#reads : this.#stale).size > 0) return false
      this.#write = 'running'
      for (const read of this.#reads) this.#stale.add(read)
      return true
    })
    try {
      if (waiting) await waiting
      await run()
    } finally {
      this.#write = 'none'
      this.#admit()
    }
  }

  /** Runs a manual compaction. It starts between two writes, so every write that overlaps it has ANCHOR_KEY. */
  async compact(run: () => Promise<void>): Promise<void> {
    this.#compactions++
    try {
      await this.#enter(() => this.#stale.size === 0 && this.#write !== 'running')
      await run()
      assert(this.#stale.size === 0, 'no snapshot spans a write during a manual compaction')
    } finally {
      this.#compactions--
      this.#admit()
    }
  }

  #enter(tryStart: () => boolean): Promise<void> | undefined {
    if (tryStart()) return undefined
    return new Promise((resolve) => {
      this.#waiting.push(() => {
        const hasStarted = tryStart()
        if (hasStarted) resolve()
        return hasStarted
      })
    })
  }

  /** Synchronous, so that the reads that waited for a write start before the next write can. */
  #admit(): void {
    if (this.#waiting.length > 0) this.#waiting = this.#waiting.filter((tryStart) => !tryStart())
  }
}
