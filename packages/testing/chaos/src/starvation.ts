/**
 * Records when the machine kept a node from running. A cluster cannot serve then, so a run must not blame it. Linux reports how long
 * each thread has waited for a CPU. On other systems, and if the whole machine stalls, only this process's own late timer shows it.
 */
import { readFileSync } from 'node:fs'
import { sharedClock } from './shared-clock.ts'
import type { Hindrance } from './silence.ts'

const SAMPLE_MS = 500
/** A node is starved if its main thread waits for a CPU for this share of the time. A run on two otherwise idle cores stays below it. */
const WAITING_SHARE = 2 / 3
/** A deadline is extended to at most this many times its length. */
const EXTENSION_FACTOR_MAX = 5

export interface StarvationDeps {
  nodes(): readonly { readonly name: string; readonly pid: number }[]
  nowMs?(): number
  /** How long the main thread has waited for a CPU since it started. Undefined if that is unknown. */
  waitedMs?(pid: number): number | undefined
}

export class StarvationWatch {
  /** A starved node is impaired like one that is paused, so one alone excuses no outage. */
  readonly hindrances: Hindrance[] = []
  /** For how long at least one node was starved. */
  totalMs = 0
  readonly #deps: Required<StarvationDeps>
  readonly #timer = setInterval(() => this.sample(), SAMPLE_MS).unref()
  #sampledMs: number
  #waitedMs = new Map<number, number>()

  constructor(deps: StarvationDeps) {
    this.#deps = { nowMs: () => sharedClock.monotonicMs(), waitedMs: runQueueMs, ...deps }
    this.#sampledMs = this.#deps.nowMs()
  }

  /** @returns a function that gives the deadline on `performance.now()`, postponed by the starvation since this call */
  deadlineIn(ms: number): () => number {
    const beganMs = performance.now()
    const starvedMs = this.totalMs
    return () => beganMs + Math.min(ms + this.totalMs - starvedMs, EXTENSION_FACTOR_MAX * ms)
  }

  sample(): void {
    const fromMs = this.#sampledMs
    const toMs = this.#deps.nowMs()
    const before = this.#waitedMs
    this.#sampledMs = toMs
    this.#waitedMs = new Map()
    const lateMs = toMs - fromMs - SAMPLE_MS
    const starved = this.#deps.nodes().filter(({ pid }) => {
      const waitedMs = this.#deps.waitedMs(pid)
      if (waitedMs !== undefined) this.#waitedMs.set(pid, waitedMs)
      const sinceMs = waitedMs === undefined ? 0 : waitedMs - (before.get(pid) ?? waitedMs)
      return Math.max(lateMs, sinceMs) >= WAITING_SHARE * (toMs - fromMs)
    })
    for (const { name } of starved) this.hindrances.push({ name, fromMs, toMs })
    if (starved.length > 0) this.totalMs += toMs - fromMs
  }

  stop(): void {
    clearInterval(this.#timer)
  }
}

/** The second field of `schedstat` is in nanoseconds. */
function runQueueMs(pid: number): number | undefined {
  try {
    return Number(readFileSync(`/proc/${pid}/schedstat`, 'utf8').split(' ')[1]) / 1e6
  } catch {
    return undefined
  }
}
