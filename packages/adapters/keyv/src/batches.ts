/**
 * Runs the calls with many keys, a limited number of keys at a time. A write that has yet to start must neither let a later read
 * see the old value nor undo a later write. Such a read therefore misses, and such a write takes its place.
 */
import { inParallel } from '@base-kv/base/internal'

/** Keeps a call with many keys below the client's limit on concurrent operations. */
export const CONCURRENT_KEYS_MAX = 256

export class Batches {
  /** For each large batch, the writes that have yet to start, by key. A key is in at most one of them. */
  readonly #unstarted = new Set<Map<string, unknown>>()
  readonly #unfinished = new Set<Promise<void>>()

  hasUnstartedWrite(key: string): boolean {
    for (const writes of this.#unstarted) if (writes.has(String(key))) return true
    return false
  }

  dropUnstartedWrite(key: string): void {
    for (const writes of this.#unstarted) writes.delete(String(key))
  }

  dropAllUnstartedWrites(): void {
    for (const writes of this.#unstarted) writes.clear()
  }

  async allEnded(): Promise<void> {
    await Promise.allSettled(this.#unfinished)
  }

  async read<Result>(keys: readonly string[], read: (key: string) => Promise<Result>): Promise<Result[]> {
    const results: Result[] = []
    const concurrency = Math.min(keys.length, CONCURRENT_KEYS_MAX)
    await this.#track(inParallel(keys.entries(), concurrency, async ([at, key]) => (results[at] = await read(key))))
    return results
  }

  /** Writes only the last item of each key. Starts no further write after one has failed. */
  async write<Item>(
    items: readonly Item[],
    { keyOf, concurrency }: { readonly keyOf: (item: Item) => string; readonly concurrency: number },
    write: (item: Item) => Promise<unknown>,
  ): Promise<void> {
    const writes = new Map<string, Item>()
    for (const item of items) writes.set(String(keyOf(item)), item)
    const done = inParallel(writes, Math.min(writes.size, concurrency), async ([key, item]) => {
      writes.delete(key)
      await write(item)
    })
    // The first writes have started by now.
    if (writes.size > 0) {
      for (const key of writes.keys()) this.dropUnstartedWrite(key)
      this.#unstarted.add(writes)
    }
    await this.#track(done).finally(() => this.#unstarted.delete(writes))
  }

  #track(batch: Promise<void>): Promise<void> {
    this.#unfinished.add(batch)
    return batch.finally(() => this.#unfinished.delete(batch))
  }
}
