/** Queries that wait at a replica for a later entry. */
import { KvError, limits, type Timers, toKvError } from '@base-kv/base'
import { IdleAnswer } from '@base-kv/server'

export type Answer = Uint8Array | Promise<Uint8Array>

interface Waiter<T> {
  readonly subject: T
  settle(answer: () => Answer): void
}

export class Waiters<T> {
  readonly #timers: Timers
  readonly #waiting = new Set<Waiter<T>>()

  constructor(timers: Timers) {
    this.#timers = timers
  }

  /** @param onEnd runs when the query stops waiting or is refused, which can be long before its answer is complete */
  wait(subject: T, timeoutMs: number, onTimeout: () => Answer, onEnd?: () => void): Answer {
    if (this.#waiting.size >= limits.pendingReadsMax) {
      onEnd?.()
      throw new KvError('TryLater', 'too many reads are waiting')
    }
    return new IdleAnswer<Uint8Array>((resolve, reject) => {
      const cancel = this.#timers.after(timeoutMs, () => waiter.settle(onTimeout))
      const waiter: Waiter<T> = {
        subject,
        settle: (answer) => {
          cancel()
          this.#waiting.delete(waiter)
          onEnd?.()
          try {
            resolve(answer())
          } catch (thrown) {
            reject(toKvError(thrown))
          }
        },
      }
      this.#waiting.add(waiter)
    })
  }

  get size(): number {
    return this.#waiting.size
  }

  /** `answer` runs synchronously, so it sees the state that `isReady` saw. */
  wake(isReady: (subject: T) => boolean, answer: (subject: T) => Answer): void {
    for (const waiter of this.#waiting) if (isReady(waiter.subject)) waiter.settle(() => answer(waiter.subject))
  }

  fail(error: KvError): void {
    for (const waiter of this.#waiting) waiter.settle(() => Promise.reject(error))
  }
}
