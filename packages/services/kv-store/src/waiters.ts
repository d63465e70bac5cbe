/** Queries that wait at a replica for a later entry. */
import { KvError, limits, type Timers, toKvError } from '@base-kv/base/internal'
import { idleAnswers } from '@base-kv/server/internal'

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

  wait(subject: T, timeoutMs: number, onTimeout: () => Answer): Answer {
    if (this.#waiting.size >= limits.pendingReadsMax) throw new KvError('TryLater', 'too many reads are waiting')
    const pending = new Promise<Uint8Array>((resolve, reject) => {
      const cancel = this.#timers.after(timeoutMs, () => waiter.settle(onTimeout))
      const waiter: Waiter<T> = {
        subject,
        settle: (answer) => {
          cancel()
          this.#waiting.delete(waiter)
          try {
            resolve(answer())
          } catch (thrown) {
            reject(toKvError(thrown))
          }
        },
      }
      this.#waiting.add(waiter)
    })
    idleAnswers.add(pending)
    return pending
  }

  some(matches: (subject: T) => boolean): boolean {
    for (const { subject } of this.#waiting) if (matches(subject)) return true
    return false
  }

  /** `answer` runs synchronously, so it sees the state that `isReady` saw. */
  wake(isReady: (subject: T) => boolean, answer: (subject: T) => Answer): void {
    for (const waiter of this.#waiting) if (isReady(waiter.subject)) waiter.settle(() => answer(waiter.subject))
  }

  fail(error: KvError): void {
    for (const waiter of this.#waiting) waiter.settle(() => Promise.reject(error))
  }
}
