/**
 * Keeps a transaction from holding locks in healthy ranges while it waits for a range without a quorum. A prepare that
 * is slow is accompanied by a linearizable read, which a range that is only busy or locked answers promptly. If the read
 * is slow too, the attempt is aborted, and later ones wait for that range before they lock anything.
 */
import { type Clock, KvError, type Timers } from '@base-kv/base'
import type { Caller } from '../caller.ts'
import { EMPTY, KvQuery } from '../kv-commands.ts'
import { END, type Span, spanId } from '../spans.ts'
import { extentOf, partOf, type Txn } from './txn.ts'

const SUSPECTED_MS = 10_000
const SUSPECTS_MAX = 64
/** For the prepare, and then again for the read. */
const SLOW_MIN_MS = 200
const SLOW_GROWTH = 4

/** A range that an attempt needs does not answer. */
export class Unavailable extends KvError {
  constructor() {
    super('TryLater', 'a range of the transaction has no leader that is reachable', {
      hint: 'a majority of its replicas must be up; see `base-kv status`',
    })
  }
}

export interface UnavailableRangesDeps {
  readonly clock: Clock
  readonly timers: Timers
  readonly caller: Caller
  /** Several times the usual duration of a log round. */
  slowMs(): number
}

export class UnavailableRanges {
  readonly #deps: UnavailableRangesDeps
  /** Least recently failed first. */
  readonly #suspects = new Map<string, Span & { readonly failedMs: number }>()

  constructor(deps: UnavailableRangesDeps) {
    this.#deps = deps
  }

  /**
   * Waits for the suspected ranges of `txn`, with the deadline of `caller`.
   * @throws KvError
   */
  async awaitSuspects(caller: Caller, txn: Txn): Promise<void> {
    const keys = this.#suspectedKeys(txn, this.#deps.clock.monotonicMs() - SUSPECTED_MS)
    await Promise.all(
      keys.map((key) =>
        caller.read(key, KvQuery.time, EMPTY).catch((thrown: unknown) => {
          this.#suspect(key)
          throw thrown
        }),
      ),
    )
  }

  /** Whether a range of `txn` has failed to answer after `sinceMs`. */
  hasFailed(txn: Txn, sinceMs: number): boolean {
    return this.#suspectedKeys(txn, sinceMs).length > 0
  }

  /**
   * Settles like `work`, or fails with `Unavailable` if the range of `key` stops answering.
   * @param failures how often that has happened to this transaction. The range answered afterwards, so it gets longer.
   */
  supervise<T>(key: string, work: Promise<T>, failures: number): Promise<T> {
    const { timers, caller } = this.#deps
    const slowMs = Math.max(SLOW_MIN_MS, this.#deps.slowMs()) * SLOW_GROWTH ** failures
    return new Promise((resolve, reject) => {
      let isEnded = false
      const end = (): void => {
        isEnded = true
        cancel()
      }
      const fail = (): void => {
        if (isEnded) return
        end()
        this.#suspect(key)
        reject(new Unavailable())
      }
      const probe = (): void => {
        cancel = timers.after(slowMs, fail)
        caller.read(key, KvQuery.time, EMPTY, slowMs).then(() => {
          cancel()
          if (!isEnded) cancel = timers.after(slowMs, probe)
        }, fail)
      }
      let cancel = timers.after(slowMs, probe)
      void work.then(resolve, reject).then(end)
    })
  }

  /** The smallest key of `txn` in each span that has failed after `sinceMs`. */
  #suspectedKeys(txn: Txn, sinceMs: number): string[] {
    if (this.#suspects.size === 0) return []
    const oldestMs = this.#deps.clock.monotonicMs() - SUSPECTED_MS
    const found = new Set<string>()
    for (const [id, suspect] of this.#suspects) {
      if (suspect.failedMs < oldestMs) this.#suspects.delete(id)
      const key = suspect.failedMs > sinceMs ? extentOf(partOf(txn, suspect))?.start : undefined
      if (key !== undefined) found.add(key)
    }
    return [...found]
  }

  /** The boundary of a range without a leader may be unknown. A span that is too wide only costs others a read. */
  #suspect(key: string): void {
    const span = this.#deps.caller.likelySpan(key) ?? { start: key, end: END }
    this.#suspects.delete(spanId(span))
    this.#suspects.set(spanId(span), { ...span, failedMs: this.#deps.clock.monotonicMs() })
    for (const id of this.#suspects.keys()) {
      if (this.#suspects.size <= SUSPECTS_MAX) return
      this.#suspects.delete(id)
    }
  }
}
