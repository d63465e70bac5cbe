/**
 * Lets the finish and forget commands of cross-range transactions share the range's next log entry, unless a request is
 * waiting for them. It affects only when the leader proposes them.
 */
import type { Clock, Timers } from '@base-kv/base'
import { KvCommand } from '../kv-commands.ts'
import { decodeDecision, type TxnTable } from './txn-table.ts'
import { writtenKeys } from './txn.ts'

/** The longest wait for another command. Stale reads lag by this much more. */
const DEFER_MS = 50
/** No finish is deferred for this long after a request has met a lock. */
const CONTENDED_MS = 100

export interface DeferredCleanupDeps {
  readonly clock: Clock
  readonly timers: Timers
  readonly txns: TxnTable
  /** Whether a read or a command waits for a lock. */
  hasWaiters(): boolean
  /** Whether a watch or a lock queue waits for changes of `key`. */
  isObserved(key: string): boolean
}

export class DeferredCleanup {
  readonly #deps: DeferredCleanupDeps
  /** Set from a deferral until the next `flush`. */
  #propose: (() => void) | null = null
  #cancelTimer: (() => void) | null = null
  #contendedUntilMs = Number.NEGATIVE_INFINITY

  constructor(deps: DeferredCleanupDeps) {
    this.#deps = deps
  }

  /** See `Coprocessor.defer`. */
  defer(kind: number, body: Uint8Array, propose: () => void): boolean {
    if (kind !== KvCommand.forget && (kind !== KvCommand.finish || this.#isAwaited(body))) {
      this.#stopTimer()
      return false
    }
    this.#propose = propose
    this.#cancelTimer ??= this.#deps.timers.after(DEFER_MS, () => this.flush())
    return true
  }

  /** A request has to wait, possibly for a lock whose finish is deferred or has yet to arrive. */
  blocked(): void {
    this.#contendedUntilMs = this.#deps.clock.monotonicMs() + CONTENDED_MS
    this.flush()
  }

  flush(): void {
    const propose = this.#propose
    this.#propose = null
    this.#stopTimer()
    propose?.()
  }

  #stopTimer(): void {
    this.#cancelTimer?.()
    this.#cancelTimer = null
  }

  #isAwaited(finish: Uint8Array): boolean {
    const { clock, txns, hasWaiters, isObserved } = this.#deps
    const { id, revision } = decodeDecision(finish)
    // The next attempt of an aborted transaction needs the same keys.
    if (revision === 0 || hasWaiters() || clock.monotonicMs() < this.#contendedUntilMs) return true
    return txns.intentsOf(id).some(({ txn }) => writtenKeys(txn).some(isObserved))
  }
}
