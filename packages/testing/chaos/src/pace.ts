/**
 * Decides when the steps of a schedule are due. A schedule assumes that nodes start within a few seconds. On a slow machine they
 * compete for the CPU and take longer, so each fault would hit a cluster that is still starting, and the clients would complete
 * too little. The schedule therefore stops before a burst of faults until the clients have caught up.
 */
import { CALM_MS, isRangeChange, type PlannedFault } from './schedule.ts'

const POLL_MS = 100

export interface PaceOptions {
  readonly schedule: readonly PlannedFault[]
  readonly seconds: number
  /** The operations that the whole run must complete. */
  readonly operationsMin: number
}

export interface PaceDeps {
  /** The operations that have completed since the first fault. */
  completed(): number
  /**
   * The time on `nowMs` beyond which the schedule's end may not be postponed. Only starvation may extend it, so that a cluster
   * that is slow for another reason still fails.
   */
  deadlineMs(): number
  nowMs?(): number
}

/** A part of the schedule that runs without a stop. */
interface Burst {
  readonly beginMs: number
  /** Resolves when the burst begins, to the sum of all stops so far. */
  readonly postponedMs: Promise<number>
}

/** A pace that starts now and never stops. */
export const steadyPace = (): Pace =>
  new Pace({ schedule: [], seconds: 0, operationsMin: 0 }, { completed: () => 0, deadlineMs: () => 0 })

/** The schedule starts when this is constructed. */
export class Pace {
  /** The sum of all stops so far. */
  postponedMs = 0
  readonly #deps: Required<PaceDeps>
  readonly #originMs: number
  readonly #lengthMs: number
  readonly #bursts: Burst[] = []

  constructor({ schedule, seconds, operationsMin }: PaceOptions, deps: PaceDeps) {
    this.#deps = { nowMs: () => performance.now(), ...deps }
    this.#originMs = this.#deps.nowMs()
    this.#lengthMs = seconds * 1_000
    const stops = stopsOf(schedule)
    for (const [at, beginMs] of stops.entries()) {
      // A burst may serve nothing, so its own share is due in advance.
      const operations = (operationsMin * (stops[at + 1] ?? this.#lengthMs)) / this.#lengthMs
      this.#bursts.push({ beginMs, postponedMs: this.until(beginMs).then(() => this.#awaitOperations(operations)) })
    }
  }

  /**
   * Waits until the schedule reaches `ms`.
   * @returns how long ago that was
   */
  async until(ms: number): Promise<number> {
    const postponedMs = await this.#bursts.findLast(({ beginMs }) => beginMs <= ms)?.postponedMs
    const dueMs = this.#originMs + (postponedMs ?? 0) + ms
    await sleep(dueMs - this.#deps.nowMs())
    return this.#deps.nowMs() - dueMs
  }

  async #awaitOperations(operations: number): Promise<number> {
    const deps = this.#deps
    const mayWait = (): boolean => this.#originMs + this.#lengthMs + this.postponedMs + POLL_MS <= deps.deadlineMs()
    while (deps.completed() < operations && mayWait()) {
      const fromMs = deps.nowMs()
      await sleep(POLL_MS)
      this.postponedMs += deps.nowMs() - fromMs
    }
    return this.postponedMs
  }
}

/**
 * The starts of the node faults before which the schedule leaves the cluster time to recover. A stop there prolongs no fault,
 * and separates none that overlap or follow each other closely.
 */
function stopsOf(schedule: readonly PlannedFault[]): number[] {
  const stops: number[] = []
  let endMs: number | undefined
  for (const { kind, beginMs, lastsMs } of schedule) {
    if (isRangeChange(kind)) continue
    if (endMs !== undefined && beginMs >= endMs + CALM_MS) stops.push(beginMs)
    endMs = Math.max(endMs ?? 0, beginMs + lastsMs)
  }
  return stops
}

/** Uses the global timer, which a test can replace. */
const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, Math.max(0, ms)))
