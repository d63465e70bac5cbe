/**
 * Garbage-collects expired messages, expired sessions and their leftover data. A range's leader scans it in bounded steps,
 * with pauses between them. Each step is a query that returns ordinary commands, and each command rechecks its condition when
 * applied, so a stale scan is safe. The routes of a deleted session are removed with it: nothing else records them, and only a
 * matching message would reveal them. No progress is persisted: a new leader restarts the scan after a delay.
 *
 * The interval between passes doubles while a range has no garbage.
 */
import {
  type Boundary,
  type Clock,
  compareKeys,
  type Log,
  prefixEnd,
  type RangeId,
  sleep,
  type Timers,
  toKvError,
} from '@base-kv/base'
import { Routes, SWEEP } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import type { Range } from '@base-kv/range'
import type { Gateway } from '@base-kv/server'
import { CLOCKS_DIFFER_MS } from './callers-clock.ts'
import { gatewayCaller } from './gateway-caller.ts'

/** The interval between checks for ranges that are due. */
const CHECK_INTERVAL_MS = 5_000
const STEP_PAUSE_MS = 50
/**
 * After an empty step, pause for this multiple of its duration: a range may have millions of keys, and the scan is not urgent.
 */
const IDLE_PAUSE_TIMES = 19
const IDLE_PAUSE_MAX_MS = 1_000
const PASS_PAUSE_MIN_MS = 30_000
const PASS_PAUSE_MAX_MS = 1_800_000
const FROM_START = new Uint8Array(0)

export interface SweeperOptions {
  readonly store: string
  /** Queries benefit from the first complete pass (sweep-index.ts), so it runs without idle pauses. */
  readonly isAwaited: boolean
  /** Followers serve queries too, so they also scan. Only the leader removes anything. */
  readonly scansFollowers?: boolean
  /** All ranges of this store. */
  ranges(): Iterable<Pick<Range, 'id' | 'isLeader' | 'boundary'>>
}

export interface SweeperDeps {
  readonly gateway: Gateway
  readonly clock: Clock
  readonly timers: Timers
  readonly log: Log
}

interface Pause {
  readonly untilMs: number
  readonly lengthMs: number
  /** A new boundary resets the schedule, because the range's index must be rebuilt (sweep-index.ts). */
  readonly boundary: Boundary | null
  readonly isLeader: boolean
  /** At least one pass was complete. */
  readonly isSeen: boolean
}

interface Pass {
  /** The number of commands that the pass found. */
  readonly found: number
  /** False if the pass was interrupted. */
  readonly isComplete: boolean
}

export class Sweeper {
  readonly #options: SweeperOptions
  readonly #deps: SweeperDeps
  #pauses = new Map<RangeId, Pause>()
  #cancel: (() => void) | null = null
  #isStopped = false
  /** Commands executed. */
  swept = 0
  /** Complete passes over a range. */
  passes = 0

  constructor(options: SweeperOptions, deps: SweeperDeps) {
    this.#options = options
    this.#deps = deps
    this.#scheduleCheck()
  }

  stop(): void {
    this.#isStopped = true
    this.#cancel?.()
  }

  #scheduleCheck(): void {
    if (this.#isStopped) return
    this.#cancel = this.#deps.timers.after(
      CHECK_INTERVAL_MS,
      () => void this.#sweepDueRanges().finally(() => this.#scheduleCheck()),
    )
  }

  async #sweepDueRanges(): Promise<void> {
    const { clock } = this.#deps
    const before = this.#pauses
    this.#pauses = new Map()
    for (const range of this.#options.ranges()) {
      const { boundary, isLeader } = range
      if (!isLeader && !(this.#options.scansFollowers && boundary)) continue
      const pauseOf = (lengthMs: number, isSeen: boolean): Pause => {
        return { untilMs: clock.monotonicMs() + lengthMs, lengthMs, boundary, isLeader, isSeen }
      }
      const known = before.get(range.id)
      const pause =
        known?.boundary === boundary && known.isLeader === isLeader ? known : pauseOf(PASS_PAUSE_MIN_MS, false)
      if (clock.monotonicMs() < pause.untilMs) {
        this.#pauses.set(range.id, pause)
        continue
      }
      const isAwaited = this.#options.isAwaited && !pause.isSeen
      const { found, isComplete } = await this.#pass(boundary?.start ?? FROM_START, isAwaited, isLeader)
      if (this.#isStopped) return
      const longer = Math.min(2 * pause.lengthMs, PASS_PAUSE_MAX_MS)
      const isDueSoon = found > 0 || !isComplete
      this.#pauses.set(range.id, pauseOf(isDueSoon ? PASS_PAUSE_MIN_MS : longer, pause.isSeen || isComplete))
    }
  }

  async #pass(start: Uint8Array, isAwaited: boolean, isLeader: boolean): Promise<Pass> {
    const { gateway, clock, log } = this.#deps
    const { store } = this.#options
    const caller = gatewayCaller(gateway, { store, clock, deadline: null, isInternal: true })
    let found = 0
    try {
      for (let from = start, pauseMs = STEP_PAUSE_MS; ; await sleep(this.#deps.timers, pauseMs)) {
        // Collect only what expired more than the tolerated clock error ago: no caller's clock can be consulted, and this
        // node's may be ahead. Reads already hide expired data.
        const body = v1.SweepRequest.encode({ from, nowMs: Math.max(0, clock.wallMs() - CLOCKS_DIFFER_MS) }).finish()
        const sinceMs = clock.monotonicMs()
        const step = await caller.call({ key: from, kind: SWEEP, write: false, consistency: 'stale', body })
        const idleMs = Math.min(IDLE_PAUSE_TIMES * (clock.monotonicMs() - sinceMs), IDLE_PAUSE_MAX_MS)
        const reply = v1.SweepReply.decode(step)
        const { next } = reply
        const { commands, routes } = isLeader ? reply : { commands: [], routes: [] }
        found += commands.length
        pauseMs = isAwaited || commands.length > 0 ? STEP_PAUSE_MS : Math.max(STEP_PAUSE_MS, idleMs)
        // Routes go first, because nothing else records them. A lost range of dist.worker holds back only this step.
        const isUnrouted = (await Promise.all(routes.map((request) => this.#removeRoutes(request)))).every(Boolean)
        const due = isUnrouted ? commands : []
        await Promise.all(
          due.map(({ key, kind, body: command }) =>
            caller.call({ key: key ?? FROM_START, kind: kind ?? 0, write: true, body: command ?? FROM_START }),
          ),
        )
        this.swept += due.length
        if (next.length === 0) this.passes++
        if (next.length === 0 || this.#isStopped) return { found, isComplete: next.length === 0 }
        // A step can return to an entity with more garbage, which would never end if its commands are skipped.
        const skippedEnd = isUnrouted ? null : prefixEnd(commands.at(-1)?.key ?? FROM_START)
        from = skippedEnd && compareKeys(skippedEnd, next) > 0 ? skippedEnd : next
      }
    } catch (thrown) {
      // The range has moved or has no leader. The next pass finds the rest.
      log.debug('garbage collection was interrupted', { store, error: toKvError(thrown).message })
      return { found, isComplete: false }
    }
  }

  /** @returns false if the removal should be tried again in a later pass */
  async #removeRoutes(request: v1.ChangeRoutesRequest.$Properties): Promise<boolean> {
    const { gateway, clock } = this.#deps
    try {
      await new Routes(
        gatewayCaller(gateway, { store: 'dist.worker', clock, deadline: null, isInternal: true }),
      ).remove(request)
    } catch (thrown) {
      const error = toKvError(thrown)
      // A cluster without dist.worker has no routes, and one rejected route must not block all garbage collection.
      if (error.code !== 'NotFound' && error.code !== 'BadRequest') return false
      this.#deps.log.debug('could not remove stale routes; they remain until a message matches them', {
        error: error.message,
      })
    }
    return true
  }
}
