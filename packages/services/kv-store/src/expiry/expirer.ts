/** Decides when keys have expired, and has the ranges that this node leads delete them through the log. */
import type { Clock } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { byRange, type Caller, retryLater } from '../caller.ts'
import { KvCommand } from '../kv-commands.ts'
import type { LedRange } from '../led-range.ts'
import { keyAtToWire } from '../state/entry.ts'
import { ExpiryQueue, SLOT_MS, type Timer } from './expiry-queue.ts'
import { endedLeases, leaseName } from './leases.ts'
import { MONOTONIC_TTL_MAX_MS, type QuorumClock } from './quorum-clock.ts'

/** How often leases are polled, and overdue keys are examined again. */
const RECHECK_MS = 1_000
const TIMERS_PER_TICK = 8192
const KEYS_PER_COMMAND = 128
/** Every replica reads the values that a command deletes, while the range's other writes wait. */
const BYTES_PER_COMMAND = 4 * 1024 * 1024
/** Overdue keys that wait for their locks at once. Further ones are examined again. */
const AWAITED_MAX = 256

export interface ExpirerDeps {
  readonly clock: Clock
  /** Estimates the voters' time without asking them. It never decides that a key has expired. */
  readonly clusterClock: Clock
  /** null if this node follows the key's range; undefined if it has no replica of it. */
  rangeOf(key: string): LedRange | null | undefined
}

export class Expirer {
  readonly queue: ExpiryQueue
  readonly #deps: ExpirerDeps
  readonly #inFlight = new Set<Timer>()
  readonly #awaited = new Set<string>()
  /** The largest lag in each of the last two periods. An overdue key is examined in every period. */
  #lags: { readonly untilMs: number; lagMs: number }[] = []

  constructor(timersPerClassMax: number, deps: ExpirerDeps) {
    this.#deps = deps
    this.queue = new ExpiryQueue(timersPerClassMax, deps.clock.monotonicMs())
  }

  /** When to examine a timer first, in monotonic time. Wall clocks are only hints here, so the later one counts. */
  firstCheckMs({ lease, sinceMs, ttlMs, deadlineMs }: Timer): number {
    const { clock, clusterClock } = this.#deps
    if (lease) return nextRecheckMs(clock.monotonicMs())
    if (ttlMs <= MONOTONIC_TTL_MAX_MS) return sinceMs + ttlMs
    return Math.min(sinceMs + ttlMs, clock.monotonicMs() + deadlineMs - Math.max(clock.wallMs(), clusterClock.wallMs()))
  }

  /**
   * Queues a timer. A distant `checkMs` is computed again every minute, because clocks change.
   * @returns false if there is no room
   */
  schedule(timer: Timer, checkMs: number): boolean {
    return this.queue.set(timer, Math.min(checkMs, this.#deps.clock.monotonicMs() + MONOTONIC_TTL_MAX_MS))
  }

  /**
   * The time until a TTL ends, by the clocks that will end it.
   * @param voters the clock of the key's range
   */
  remainingMs({ sinceMs, ttlMs, deadlineMs }: Timer, voters: QuorumClock | undefined): number {
    const { clock, clusterClock } = this.#deps
    const leftMs = sinceMs + ttlMs - clock.monotonicMs()
    if (ttlMs <= MONOTONIC_TTL_MAX_MS) return leftMs
    const sample = voters?.now() ?? voters?.extrapolate()
    return Math.min(leftMs, deadlineMs - (sample?.passedMs ?? clusterClock.wallMs()))
  }

  tick(caller: Caller): void {
    const nowMs = this.#deps.clock.monotonicMs()
    const due = new Map<LedRange, Timer[]>()
    for (const timer of this.queue.due(nowMs, TIMERS_PER_TICK)) {
      const range = this.#deps.rangeOf(timer.key)
      if (range === undefined) {
        this.queue.delete(timer.key)
        continue
      }
      const earlyMs = timer.lease ? 0 : this.firstCheckMs(timer) - nowMs
      const leftMs = earlyMs > SLOT_MS ? earlyMs : range ? this.#leftMs(range, timer) : 0
      this.schedule(timer, leftMs > 0 ? nowMs + leftMs : nextRecheckMs(nowMs))
      if (!range || leftMs > 0 || this.#inFlight.has(timer)) continue
      if (!due.get(range)?.push(timer)) due.set(range, [timer])
    }
    for (const [range, timers] of due) void this.expire(caller, range, timers)
  }

  /** Deletes those of one range's keys whose TTL or lease has ended. An unreachable lease counts as alive. */
  async expire(caller: Caller, range: LedRange, timers: readonly Timer[]): Promise<void> {
    const timedOut = timers.filter((timer) => !timer.lease && this.#leftMs(range, timer) <= 0)
    const leased = timers.filter(({ lease }) => lease)
    await Promise.all([
      this.#whileInFlight(timedOut, () => this.#propose(caller, [...timedOut])),
      ...byRange(caller, leased, ({ lease }) => lease?.key ?? '').map((group) =>
        this.#whileInFlight(group, () => this.#expireLeased(caller, group)),
      ),
    ])
  }

  /** How long the most overdue key of the ranges that this node leads has outlived its TTL. */
  get lagMs(): number {
    const nowMs = this.#deps.clock.monotonicMs()
    return Math.max(0, ...this.#lags.map(({ untilMs, lagMs }) => (untilMs + RECHECK_MS > nowMs ? lagMs : 0)))
  }

  async #whileInFlight(timers: readonly Timer[], work: () => Promise<void>): Promise<void> {
    for (const timer of timers) this.#inFlight.add(timer)
    await work().catch(retryLater)
    for (const timer of timers) this.#inFlight.delete(timer)
  }

  async #expireLeased(caller: Caller, timers: readonly Timer[]): Promise<void> {
    const leases = timers.flatMap(({ lease }) => lease ?? [])
    const ended = new Set((await endedLeases(caller, leases, true)).map(leaseName))
    await this.#propose(
      caller,
      timers.filter(({ lease }) => lease && ended.has(leaseName(lease))),
    )
  }

  #leftMs(range: LedRange, { lease, sinceMs, ttlMs, deadlineMs }: Timer): number {
    if (lease) return 0
    const nowMs = this.#deps.clock.monotonicMs()
    let leftMs = sinceMs + ttlMs - nowMs
    if (leftMs > 0 && ttlMs > MONOTONIC_TTL_MAX_MS) {
      const time = range.clock.now()
      leftMs = Math.min(leftMs, time ? deadlineMs - time.passedMs : RECHECK_MS)
    }
    if (leftMs > 0) return leftMs
    this.#recordLag(-leftMs, nowMs)
    return Math.min(range.grace.leftMs(nowMs + leftMs, ttlMs), RECHECK_MS)
  }

  #recordLag(lagMs: number, nowMs: number): void {
    const last = this.#lags.at(-1)
    if (last && last.untilMs > nowMs) last.lagMs = Math.max(last.lagMs, lagMs)
    else this.#lags = [...this.#lags.slice(-1), { untilMs: nowMs + RECHECK_MS, lagMs }]
  }

  async #propose(caller: Caller, timers: Timer[]): Promise<void> {
    for (let first = timers[0]; first; first = timers[0]) {
      const batch = timers.splice(0, commandLength(timers))
      const keys = batch.map(({ key, version }) => keyAtToWire({ key, revision: version }))
      const reply = await caller.write(first.key, KvCommand.expire, v1.RemoveRequest.encode({ keys }).finish())
      const { handled } = v1.RemoveReply.decode(reply)
      for (const [index, timer] of batch.entries()) {
        const isQueued = this.queue.get(timer.key) === timer
        if (index < handled && isQueued) this.queue.delete(timer.key)
        // The command skipped the key at `handled`, and each later one that still has its timer.
        else if (batch.length > 1 && (index === handled || isQueued)) void this.#expireLocked(caller, timer)
      }
    }
  }

  /** An expire command with one key waits for its locks like any write, so that transactions cannot starve it. */
  async #expireLocked(caller: Caller, timer: Timer): Promise<void> {
    if (this.#awaited.size >= AWAITED_MAX || this.#awaited.has(timer.key)) return
    this.#awaited.add(timer.key)
    await this.#propose(caller, [timer]).catch(retryLater)
    this.#awaited.delete(timer.key)
  }
}

/** How many of the first timers one command takes. */
function commandLength(timers: readonly Timer[]): number {
  let length = 0
  for (let bytes = 0; length < KEYS_PER_COMMAND && bytes < BYTES_PER_COMMAND; length++)
    bytes += timers[length]?.valueBytes ?? 0
  return length
}

/** Aligned, so that the keys of one lease are examined together. */
const nextRecheckMs = (nowMs: number): number => (Math.floor(nowMs / RECHECK_MS) + 1) * RECHECK_MS
