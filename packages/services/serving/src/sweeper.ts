/**
 * Clears away what has had its time: messages that expired, sessions whose client never came back, and what their end left
 * behind. Each range is gone through by the node that leads it, in steps of a bounded size with pauses between them; the
 * service says what there is to do (a query), and it is done by commands like any other, which look again before they act.
 * Routes to what has gone go with it: nobody else knows them, and only a message would find them.
 * So nothing has to be remembered: a new leader begins anew, after a while.
 *
 * A range in which nothing was found is left alone for longer each time.
 */
import { type Boundary, type Clock, type Log, type RangeId, type Timers, toKvError } from '@base-kv/base'
import { Routes, SWEEP } from '@base-kv/broker-state'
import { v1 } from '@base-kv/protocol'
import type { Range } from '@base-kv/range'
import type { Gateway } from '@base-kv/server'
import { CLOCKS_DIFFER_MS } from './callers-clock.ts'
import { gatewayCaller } from './gateway-caller.ts'

/** Between two looks for ranges whose time has come. */
const LOOK_MS = 5_000
const STEP_PAUSE_MS = 50
/** Behind a step that found nothing, of what it took: there may be millions of things, and nobody waits for that. */
const IDLE_PAUSE_TIMES = 19
const IDLE_PAUSE_MAX_MS = 1_000
const PASS_PAUSE_MIN_MS = 30_000
const PASS_PAUSE_MAX_MS = 1_800_000
const FROM_START = new Uint8Array(0)

export interface SweeperOptions {
  readonly store: string
  /** Searches know more once all keys were gone through (seen-in-passing.ts): the first time does not dawdle. */
  readonly isAwaited: boolean
  /** Followers answer searches too, so they also read all keys. Only the leader removes anything. */
  readonly scansFollowers?: boolean
  /** All ranges held here. */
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
  /** Of the range. With another one it has other keys, of which nobody knows anything (seen-in-passing.ts). */
  readonly boundary: Boundary | null
  readonly isLeader: boolean
  /** All its keys were gone through at least once. */
  readonly isSeen: boolean
}

interface Pass {
  /** Commands that it carried out. */
  readonly found: number
  /** Else it was cut off. */
  readonly isWhole: boolean
}

export class Sweeper {
  readonly #options: SweeperOptions
  readonly #deps: SweeperDeps
  // Of the ranges swept here.
  #pauses = new Map<RangeId, Pause>()
  #cancel: (() => void) | null = null
  #isStopped = false
  /** Commands that were carried out. */
  swept = 0
  /** Times that all keys of a range were gone through. */
  passes = 0

  constructor(options: SweeperOptions, deps: SweeperDeps) {
    this.#options = options
    this.#deps = deps
    this.#later()
  }

  stop(): void {
    this.#isStopped = true
    this.#cancel?.()
  }

  #later(): void {
    if (this.#isStopped) return
    this.#cancel = this.#deps.timers.after(LOOK_MS, () => void this.#look().finally(() => this.#later()))
  }

  async #look(): Promise<void> {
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
      const { found, isWhole } = await this.#pass(boundary?.start ?? FROM_START, isAwaited, isLeader)
      if (this.#isStopped) return
      const longer = Math.min(2 * pause.lengthMs, PASS_PAUSE_MAX_MS)
      const isDueSoon = found > 0 || !isWhole
      this.#pauses.set(range.id, pauseOf(isDueSoon ? PASS_PAUSE_MIN_MS : longer, pause.isSeen || isWhole))
    }
  }

  async #pass(start: Uint8Array, isAwaited: boolean, isLeader: boolean): Promise<Pass> {
    const { gateway, clock, log } = this.#deps
    const { store } = this.#options
    const caller = gatewayCaller(gateway, { store, clock, deadline: null, isInternal: true })
    let found = 0
    try {
      for (let from = start, pauseMs = STEP_PAUSE_MS; ; await this.#pause(pauseMs)) {
        // Over for so long: no caller's clock has a say here, and this node's may be ahead. Nobody sees anything of it meanwhile.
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
        if (next.length === 0 || this.#isStopped) return { found, isWhole: next.length === 0 }
        from = next
      }
    } catch (thrown) {
      // A range that moved away, or has no leader just now. The next pass finds what this one left.
      log.debug('garbage collection was interrupted', { store, error: toKvError(thrown).message })
      return { found, isWhole: false }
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
      // A cluster without that store has no routes. Nor may one that is refused keep all others from being cleared away.
      if (error.code !== 'NotFound' && error.code !== 'BadRequest') return false
      this.#deps.log.debug('could not remove stale routes; they remain until a message matches them', {
        error: error.message,
      })
    }
    return true
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.#deps.timers.after(ms, resolve))
  }
}
