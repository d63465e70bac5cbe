/**
 * A store's fail-stop latch. After a failed append, LevelDB still acknowledges writes but loses them at the next start.
 * The first write error in either database therefore stops all acknowledgements from both, and so does a failed read.
 */
import { KvError, systemRemedy } from '@base-kv/base'

export class Poison {
  readonly #onPoison: (error: KvError) => void
  readonly #waiting = new Set<(error: KvError) => void>()
  #error: KvError | null = null

  constructor(onPoison: (error: KvError) => void) {
    this.#onPoison = onPoison
  }

  get error(): KvError | null {
    return this.#error
  }

  /** Fails the store after an I/O error. Only the first error is reported. */
  trip(where: 'log' | 'data', thrown: unknown, doing: 'writing to' | 'reading' = 'writing to'): void {
    const message = thrown instanceof Error ? thrown.message : String(thrown)
    this.fail(
      new KvError('StorageFailed', `${doing} database ${where}: ${message}`, {
        cause: thrown,
        hint: `the process stops; ${systemRemedy(message) ?? 'check the disk'}, then start the node again: nothing acknowledged is lost`,
      }),
    )
  }

  /** Stops the store with this error, unless it has failed already. */
  fail(error: KvError): void {
    if (this.#error !== null) return
    this.#error = error
    for (const reject of this.#waiting) reject(this.#error)
    this.#waiting.clear()
    this.#onPoison(this.#error)
  }

  /** A promise that `start` resolves by its callback, and that the first write error rejects. */
  promise(start: (resolve: () => void) => void): Promise<void> {
    if (this.#error !== null) return Promise.reject(this.#error)
    return new Promise((resolve, reject) => {
      this.#waiting.add(reject)
      start(() => {
        this.#waiting.delete(reject)
        resolve()
      })
    })
  }

  /** @throws the first error, when there was one */
  check(): void {
    if (this.#error !== null) throw this.#error
  }
}
