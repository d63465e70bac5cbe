/**
 * The place of one `transact` call in the queues of the keys on which it has conflicted. The queues only order callers:
 * the checks of the commit are what isolates them. docs/internals/transactions.md describes them.
 */
import { isRetryableIfIdempotent, limits, sameBytes, type Timers } from '@base-kv/base/internal'
import { v1 } from '@base-kv/protocol/internal'
import { abortable, cancelled, onAbort } from './abort.ts'
import { reserveStream } from './long-streams.ts'
import type { CallOptions } from './options.ts'
import type { Router } from './router.ts'

export interface TurnDeps {
  readonly router: Router
  readonly timers: Timers
  readonly timeoutMs: number
}

/** Further keys replace the earliest. */
const KEYS_MAX = 8
/** A node answers every two seconds. */
const SILENCE_TIMEOUT_MS = 5_000

export class Turn {
  readonly #options: CallOptions
  readonly #deps: TurnDeps
  #keys: Uint8Array[] = []
  /** The same in all queues, so that the oldest caller comes first in each. */
  #ticket = 0
  /** The calls stay open during the attempt, so that the next caller is not notified yet. */
  #calls: AbortController | null = null
  /** A node has refused a queue, so this caller cannot take turns. */
  #isRefused = false

  constructor(options: CallOptions, deps: TurnDeps) {
    this.#options = options
    this.#deps = deps
  }

  toWire(): v1.TxnTurn.$Properties | undefined {
    return this.#isRefused ? undefined : { ticket: this.#ticket }
  }

  isHeldAt(key: Uint8Array): boolean {
    return this.#calls !== null && this.#keys.some((one) => sameBytes(one, key))
  }

  /**
   * Waits until the caller is first at `key`, and at the keys for which it has waited before.
   * @param attemptMs how long its last attempt took
   * @returns false if a queue has failed. The next attempt then reports any outage.
   * @throws KvError Cancelled
   */
  async await(key: Uint8Array, attemptMs: number): Promise<boolean> {
    const { signal } = this.#options
    // The turn would end before the attempt does, and only delay the others.
    if (attemptMs > limits.turnHoldMsMax) {
      this.giveUp()
      return false
    }
    this.#keys = [...this.#keys.filter((one) => !sameBytes(one, key)), key].slice(-KEYS_MAX)
    const [earlier, calls] = [this.#calls, new AbortController()]
    this.#calls = calls
    onAbort(
      calls.signal,
      onAbort(signal, () => calls.abort()),
    )
    const holdMs = Math.min(limits.turnHoldMsMax, Math.ceil(2 * attemptMs))
    try {
      await Promise.all(this.#keys.map((one) => this.#queue(one, holdMs, calls)))
      return true
    } catch (thrown) {
      const isSilent = calls.signal.aborted
      this.#leave()
      if (signal?.aborted) throw cancelled(signal)
      this.#isRefused = !isSilent && !isRetryableIfIdempotent(thrown)
      return false
    } finally {
      earlier?.abort()
    }
  }

  /** Leaves all queues. The next `await` joins at the end. */
  giveUp(): void {
    this.#leave()
    this.#keys = []
    this.#ticket = 0
  }

  [Symbol.dispose](): void {
    this.#leave()
  }

  #leave(): void {
    this.#calls?.abort()
    this.#calls = null
  }

  async #queue(key: Uint8Array, holdMs: number, calls: AbortController): Promise<void> {
    const { router, timers } = this.#deps
    const { signal } = calls
    onAbort(signal, reserveStream(router))
    const node = await abortable(router.reach(key, false, this.#options.timeoutMs ?? this.#deps.timeoutMs), signal)
    const body = v1.AwaitLockRequest.encode({ key, ticket: this.#ticket, holdMs }).finish()
    const stream = node.longStream('/basekv.v1.KV/AwaitTurn', body, signal)[Symbol.asyncIterator]()
    for (;;) {
      const next = await stream.next().finally(timers.after(SILENCE_TIMEOUT_MS, () => calls.abort()))
      if (next.done) return
      const { ticket, isNext } = v1.AwaitLockReply.decode(next.value)
      this.#ticket = ticket
      if (isNext) return
    }
  }
}
