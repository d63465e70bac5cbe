/**
 * Runs the writes of `setMany` and `deleteMany` a limited number at a time. A write that has yet to start keeps its place in the
 * order of its key, because a later call on that key starts it first.
 */
import { inParallel, withResolvers } from '@base-kv/base/internal'

interface Batch {
  /** Does nothing unless the key's write has yet to start. */
  start(key: string): void
  supersede(clear: Promise<void>): void
  readonly ended: Promise<unknown>
}

export class WriteBatches {
  /** The unfinished ones, oldest first. */
  readonly #batches = new Set<Batch>()
  #isStarting = false

  /** Call it before every call on a key. */
  startWritesOf(key: string, last?: Batch): void {
    if (this.#isStarting) return
    for (const batch of this.#batches) {
      batch.start(key)
      if (batch === last) return
    }
  }

  /** The writes that have yet to start would take effect after this clear, which deletes their keys anyway. */
  supersede(clear: Promise<void>): void {
    for (const batch of this.#batches) batch.supersede(clear)
  }

  async allEnded(): Promise<void> {
    await Promise.allSettled(Array.from(this.#batches, ({ ended }) => ended))
  }

  /**
   * Starts no further write after one has failed.
   * @param unstarted by key. It is emptied.
   * @returns the results by key, except those of superseded writes
   */
  async run<Item, Result>(
    unstarted: Map<string, Item>,
    concurrency: number,
    write: (item: Item) => Promise<Result>,
  ): Promise<Map<string, Result>> {
    const results = new Map<string, Result>()
    const running = new Set<Promise<unknown>>()
    const failures: unknown[] = []
    let latest: Promise<unknown> = Promise.resolve()
    const track = (call: Promise<unknown>): void => {
      const ended: Promise<unknown> = call
        .catch((thrown: unknown) => (failures.push(thrown), unstarted.clear()))
        .then(() => running.delete(ended))
      running.add((latest = ended))
    }
    const { promise: ended, resolve } = withResolvers()
    const batch: Batch = {
      ended,
      start: (key) => {
        const item = unstarted.get(key)
        if (item === undefined) return
        unstarted.delete(key)
        this.#isStarting = true
        // A subclass may throw instead of rejecting.
        track((async () => results.set(key, await write(item)))())
        this.#isStarting = false
      },
      supersede: (clear) => {
        if (unstarted.size > 0) track(clear)
        unstarted.clear()
      },
    }
    this.#batches.add(batch)
    await inParallel(unstarted.keys(), Math.min(concurrency, unstarted.size), (key) => {
      this.startWritesOf(key, batch)
      return latest
    })
    await Promise.all(running)
    this.#batches.delete(batch)
    resolve()
    if (failures.length > 0) throw failures[0]
    return results
  }
}
