/** Follows the time for which a watch is not served: whether it may keep trying, and when the process must be warned. */
import type { KvError } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import type { Router } from '../routing/router.ts'

/** Long enough to correct an access file on every node. */
const REFUSED_MAX_MS = 60_000
/** Longer than an election or a node's restart takes. */
const WARN_AFTER_MS = 10_000
/** All watches of a client usually fail together. */
const WARNING_INTERVAL_MS = 60_000

const warnedMs = new WeakMap<Router, number>()

export interface OutageOptions {
  /** No callback of the application reports the status. */
  readonly isUnobserved: boolean
  /** From when errors that would end a plain watch are retried for a while. Default: never. */
  readonly outlastsRefusals?: 'fromStart' | 'onceServed'
}

export function warnOfStaleData(message: string): void {
  process.emitWarning(message, { type: 'BaseKvWarning', code: 'BASE_KV_STALE' })
}

export class WatchOutage {
  readonly #options: OutageOptions
  readonly #router: Router
  #wasServed = false
  #sinceMs: number | undefined
  #refusedSinceMs: number | undefined

  constructor(options: OutageOptions, router: Router) {
    this.#options = options
    this.#router = router
  }

  /** A page shows that the watch is accepted, even if a range is unavailable. */
  received({ interruption, connecting }: v1.WatchPage): void {
    this.#wasServed = true
    this.#refusedSinceMs = undefined
    if (interruption) this.#continues(interruption)
    else if (!connecting) this.#sinceMs = undefined
  }

  /** @returns whether the watch may try again */
  failed(error: KvError, isPermanent: boolean): boolean {
    const { nowMs } = this.#router
    if (isPermanent) {
      const { outlastsRefusals } = this.#options
      if (outlastsRefusals !== 'fromStart' && !(outlastsRefusals && this.#wasServed)) return false
      if (error.code === 'BadRequest' || error.code === 'HistoryLost') return false
      if (nowMs - (this.#refusedSinceMs ??= nowMs) >= REFUSED_MAX_MS) return false
    }
    this.#continues(error.message)
    return true
  }

  #continues(reason: string): void {
    const { nowMs } = this.#router
    const forMs = nowMs - (this.#sinceMs ??= nowMs)
    if (!this.#options.isUnobserved || forMs < WARN_AFTER_MS) return
    if (nowMs - (warnedMs.get(this.#router) ?? -Infinity) < WARNING_INTERVAL_MS) return
    warnedMs.set(this.#router, nowMs)
    const seconds = Math.round(forMs / 1_000)
    warnOfStaleData(
      `a watch, mirror or observer has been disconnected for ${seconds} s: ${reason}; use onStatus to handle this`,
    )
  }
}
