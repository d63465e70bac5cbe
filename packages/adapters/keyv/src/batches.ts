/**
 * Runs the calls with many keys, a limited number of keys at a time. A write that has yet to start must neither let a later read
 * see the old value nor undo a later write. Such a read therefore misses, and such a write takes its place.
 * A call ends only when each of its writes, or the one in its place, has ended.
 */
import { inParallel } from '@base-kv/base'

/** Keeps a call with many keys below the client's limit on concurrent operations. */
export const CONCURRENT_KEYS_MAX = 256

/** The calls with a common key share its write until that starts. The first of them to reach the key sends the last one's value. */
interface SharedWrite {
  send(): Promise<unknown>
  /** The number of unfinished calls that share it. */
  calls: number
  /** Set when it starts, or when another write takes its place. */
  ended?: Promise<unknown>
}

export class Batches {
  /** The writes that have yet to start, by key. */
  readonly #unstarted = new Map<string, SharedWrite>()
  readonly #unfinished = new Set<Promise<void>>()

  hasUnstartedWrite(key: string): boolean {
    return this.#unstarted.has(String(key))
  }

  /** Lets a later write of the key take the place of one that has yet to start. */
  replaceUnstartedWrite(key: string, later: Promise<unknown>): void {
    const write = this.#unstarted.get(String(key))
    if (!write) return
    this.#unstarted.delete(String(key))
    write.ended = later
  }

  replaceAllUnstartedWrites(later: Promise<unknown>): void {
    for (const write of this.#unstarted.values()) write.ended = later
    this.#unstarted.clear()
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
    const writes = new Map<string, SharedWrite>()
    for (const item of items) {
      const key = String(keyOf(item))
      const send = (): Promise<unknown> => write(item)
      const shared = this.#unstarted.get(key) ?? { send, calls: 0 }
      shared.send = send
      if (!writes.has(key)) shared.calls++
      writes.set(key, shared)
      this.#unstarted.set(key, shared)
    }
    const done = inParallel(writes, Math.min(writes.size, concurrency), async ([key, shared]) => {
      if (this.#take(key, shared)) shared.ended = shared.send()
      await shared.ended
    })
    await this.#track(done).finally(() => {
      for (const [key, shared] of writes) if (--shared.calls === 0) this.#take(key, shared)
    })
  }

  /** @returns false if the write has started or has been replaced */
  #take(key: string, write: SharedWrite): boolean {
    return this.#unstarted.get(key) === write && this.#unstarted.delete(key)
  }

  #track(batch: Promise<void>): Promise<void> {
    this.#unfinished.add(batch)
    return batch.finally(() => this.#unfinished.delete(batch))
  }
}
