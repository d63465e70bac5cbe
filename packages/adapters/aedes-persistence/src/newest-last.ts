/**
 * Writes of one key, one after the other: two that are under way may overtake one another when a node dies, and the older one
 * would stay. Of those that wait for their turn only the newest is written, since it would replace the others.
 */
import { withResolvers } from '@base-kv/base'

interface Waiting {
  write: () => Promise<void>
  readonly written: Promise<void>
  readonly go: () => void
}

export class NewestLast {
  // While something is written; null: nothing waits behind it.
  readonly #waiting = new Map<string, Waiting | null>()

  /** Resolves once this is written, or what came later. */
  async write(key: string, write: () => Promise<void>): Promise<void> {
    const waiting = this.#waiting.get(key)
    if (waiting) {
      waiting.write = write
      return waiting.written
    }
    if (waiting === null) {
      const { promise, resolve } = withResolvers()
      const next: Waiting = { write, written: promise.then(() => this.#run(key, next.write)), go: resolve }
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
      if (next) next.go()
      else this.#waiting.delete(key)
    }
  }
}
