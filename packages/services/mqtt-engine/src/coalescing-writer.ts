/**
 * Serializes the writes of each key, because a node failure can reorder concurrent writes and leave the older value. Of
 * the writes that are waiting, only the newest runs, since it would overwrite the others.
 */
import { withResolvers } from '@base-kv/base/internal'

interface Waiting {
  write: () => Promise<void>
  readonly written: Promise<void>
  readonly start: () => void
}

export class CoalescingWriter {
  // Has an entry for each key with a write in flight: the write that follows, or null.
  readonly #waiting = new Map<string, Waiting | null>()

  /** Resolves when this write, or a newer one that replaced it, has completed. */
  async write(key: string, write: () => Promise<void>): Promise<void> {
    const waiting = this.#waiting.get(key)
    if (waiting) {
      waiting.write = write
      return waiting.written
    }
    if (waiting === null) {
      const { promise, resolve } = withResolvers()
      const next: Waiting = { write, written: promise.then(() => this.#run(key, next.write)), start: resolve }
      this.#waiting.set(key, next)
      return next.written
    }
    return this.#run(key, write)
  }

  async #run(key: string, write: () => Promise<void>): Promise<void> {
    this.#waiting.set(key, null)
    try {
      await write()
    } finally {
      const next = this.#waiting.get(key)
      if (next) next.start()
      else this.#waiting.delete(key)
    }
  }
}
