/** Finds the expiring keys of one replica that the queue does not hold: after a start, a snapshot or an overflow. */
import type { Clock, Timers } from '@base-kv/base'
import { keyBytes, type Pair } from '@base-kv/storage'
import { type Caller, sleep } from '../caller.ts'
import type { KvReplica } from '../kv-replica.ts'
import type { LedRange } from '../led-range.ts'
import { successor, toKey } from '../spans.ts'
import { expiryVersion, lifetimeOf } from '../state/entry.ts'
import type { Expirer } from './expirer.ts'
import type { Timer } from './expiry-queue.ts'

const SCAN_INTERVAL_MIN_MS = 5_000
/** The pause after a page, as a multiple of the time that reading it took. */
const PAUSE_FACTOR = 4
const PAUSE_MAX_MS = 200
/** With one per scan, enough to reach back further than a short TTL. */
const CHECKPOINTS_MAX = 16

export interface ExpiryScanDeps {
  readonly clock: Clock
  readonly timers: Timers
  readonly expirer: Expirer
}

export class ExpiryScan {
  readonly #replica: KvReplica
  readonly #deps: ExpiryScanDeps
  /** Every write and renewal up to `counter` was requested before `atMs`. Oldest first. */
  readonly #checkpoints: { readonly counter: number; readonly atMs: number }[] = []
  #dueMs: number
  #endedMs = Number.NEGATIVE_INFINITY

  constructor(replica: KvReplica, deps: ExpiryScanDeps) {
    this.#replica = replica
    this.#deps = deps
    this.#dueMs = replica.state.mayExpire ? deps.clock.monotonicMs() : Number.POSITIVE_INFINITY
    this.#checkpoint()
  }

  /** Monotonic time of the next scan. */
  get dueMs(): number {
    return Math.max(this.#dueMs, this.#endedMs + SCAN_INTERVAL_MIN_MS)
  }

  /** Queues a timer, or else schedules a scan for it. @returns whether it was queued */
  track(timer: Timer): boolean {
    const { expirer } = this.#deps
    const checkMs = expirer.firstCheckMs(timer)
    if (expirer.queue.set(timer, checkMs)) return true
    this.#dueMs = Math.min(this.#dueMs, checkMs)
    return false
  }

  /** @throws KvError Corrupt */
  async run(caller: Caller, range: LedRange): Promise<void> {
    const { clock, timers, expirer } = this.#deps
    this.#dueMs = Number.POSITIVE_INFINITY
    this.#checkpoint()
    try {
      for (let { start } = this.#replica.span; !this.#replica.isClosed;) {
        const startedMs = clock.monotonicMs()
        const page = await this.#readPage(start)
        const last = page.at(-1)
        if (!last || this.#replica.isClosed) return
        const overflow = page.flatMap((pair) => this.#unknownTimer(pair) ?? []).filter((timer) => !this.track(timer))
        const pauseMs = Math.min(PAUSE_FACTOR * (clock.monotonicMs() - startedMs), PAUSE_MAX_MS)
        await Promise.all([expirer.expire(caller, range, overflow), sleep(timers, pauseMs)])
        start = successor(toKey(last[0]))
      }
    } catch (thrown) {
      this.#dueMs = clock.monotonicMs()
      // Storage may close while a page is being read.
      if (!this.#replica.isClosed) throw thrown
    } finally {
      this.#endedMs = clock.monotonicMs()
    }
  }

  async #readPage(start: string): Promise<readonly Pair[]> {
    await using view = this.#replica.reader.readView()
    await using iterator = view.scan('user', { start: keyBytes(start), end: null })
    return await iterator.next()
  }

  #unknownTimer([bytes, , meta]: Pair): Timer | null {
    const lifetime = meta && lifetimeOf(meta)
    if (!meta || !lifetime) return null
    const key = toKey(bytes)
    const version = expiryVersion(meta.revision, lifetime)
    if ((this.#deps.expirer.queue.get(key)?.version ?? 0) >= version) return null
    const sinceMs = this.#checkpoints.find(({ counter }) => counter >= version)?.atMs ?? this.#deps.clock.monotonicMs()
    return { ...lifetime, key, version, sinceMs }
  }

  #checkpoint(): void {
    this.#checkpoints.push({ counter: this.#replica.state.counter, atMs: this.#deps.clock.monotonicMs() })
    if (this.#checkpoints.length > CHECKPOINTS_MAX) this.#checkpoints.shift()
  }
}
