import { SlidingList } from './sliding-list.ts'
import type { Timers } from './time-and-random.ts'

export interface SemaphoreOptions {
  /** A further call starts while the running ones weigh less. Call `grant` when the result of a function has grown. */
  readonly limit: number | (() => number)
  /**
   * The running calls stop counting once they have filled the semaphore for this long without one of them ending, so that
   * calls that hang do not block the others. Calls that are only slow renew each other's lease, so overload raises no limit.
   * With `isPerCall`, each call instead stops counting this long after its start, so that a few slow ones keep no room.
   */
  readonly lease?: { readonly durationMs: number; readonly timers: Timers; readonly isPerCall?: boolean }
}

interface Waiter {
  /** Null once the call has left the queue. */
  start: (() => void) | null
}

/** Limits concurrent calls, and starts them in the order of their arrival. */
export class Semaphore {
  readonly #limit: () => number
  readonly #lease: SemaphoreOptions['lease']
  readonly #waiting = new SlidingList<Waiter>()
  /** The weight of the running calls. Replaced when their lease expires. */
  #held = { weight: 0 }
  #cancelLease: (() => void) | null = null

  constructor({ limit, lease }: SemaphoreOptions) {
    this.#limit = typeof limit === 'number' ? () => limit : limit
    this.#lease = lease
  }

  /** Whether a further call would wait. */
  get isFull(): boolean {
    return this.#held.weight >= this.#limit()
  }

  /** The length of the queue. A call that has left counts until it is the first. */
  get waiting(): number {
    return this.#waiting.length
  }

  /** Settles as the call does. It starts synchronously if there is room. */
  run<Result>(call: () => Promise<Result>, weight = 1): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.acquire((release) => void Promise.try(call).finally(release).then(resolve, reject), weight)
    })
  }

  /**
   * Calls `start` when there is room, synchronously if there is already.
   * @returns the function that `start` gets too. It frees the room or leaves the queue, and may be called repeatedly.
   */
  acquire(start: (release: () => void) => void, weight = 1): () => void {
    let held: { weight: number } | null = null
    let cancelOwnLease: (() => void) | undefined
    const release = (): void => {
      if (held) {
        cancelOwnLease?.()
        held.weight -= weight
        this.#endLease()
      }
      held = waiter.start = null
      this.grant()
    }
    const waiter: Waiter = {
      start: () => {
        held = this.#held
        held.weight += weight
        if (this.#lease?.isPerCall) cancelOwnLease = this.#lease.timers.after(this.#lease.durationMs, release)
        start(release)
      },
    }
    this.#waiting.push(waiter)
    this.grant()
    return release
  }

  /** Starts the waiting calls for which there is room. */
  grant(): void {
    for (let next; (next = this.#waiting.at(0)) && !(next.start && this.isFull);) this.#waiting.shift()?.start?.()
    if (!this.#lease || this.#lease.isPerCall || this.#held.weight === 0 || !this.isFull) return this.#endLease()
    this.#cancelLease ??= this.#lease.timers.after(this.#lease.durationMs, () => {
      this.#cancelLease = null
      this.#held = { weight: 0 }
      this.grant()
    })
  }

  #endLease(): void {
    this.#cancelLease?.()
    this.#cancelLease = null
  }
}
