/** What a soak's workloads have in common, and the loop that runs and times one. */
import { AssertionError } from 'node:assert'
import { setTimeout as sleep } from 'node:timers/promises'
import { percentile } from '../statistics.ts'

/** A workload throws an AssertionError for a broken guarantee. After any other error, its step is tried again. */
export interface Workload {
  readonly name: string
  /** From the start of one step to the start of the next, unless the step takes longer. */
  readonly intervalMs: number
  step(): Promise<void>
  /** Checks what is stored, after the last step has succeeded. */
  verify?(): Promise<void>
}

/** A workload's steps between two samples. The latencies are null if no step succeeded. */
export interface Progress {
  readonly steps: number
  readonly errors: number
  readonly p50Ms: number | null
  readonly p99Ms: number | null
  /** Of the slowest step, even if it failed. */
  readonly slowestMs: number
}

export const STALL_MS = 60_000

export class WorkloadRunner {
  readonly name: string
  isFinished = false
  #isStopping = false
  #violation: string | null = null
  #lastError = 'none'
  #succeededMs = performance.now()
  #latenciesMs: number[] = []
  #errors = 0
  #slowestMs = 0

  /** Starts at once. `signal` ends the loop without the final check. */
  constructor(workload: Workload, signal: AbortSignal) {
    this.name = workload.name
    void this.#run(workload, signal)
  }

  /** A broken guarantee or a stall, if there is one. */
  failure(nowMs: number = performance.now()): string | null {
    if (this.#violation !== null) return `${this.name}: ${this.#violation}`
    if (this.isFinished || nowMs - this.#succeededMs < STALL_MS) return null
    return `${this.name}: no progress for ${STALL_MS / 1_000} s; last error: ${this.#lastError}`
  }

  /** Returns the progress since the previous call. */
  takeProgress(): Progress {
    const latenciesMs = this.#latenciesMs
    const errors = this.#errors
    const slowestMs = Math.round(this.#slowestMs)
    this.#latenciesMs = []
    this.#errors = 0
    this.#slowestMs = 0
    const at = (share: number): number | null =>
      latenciesMs.length === 0 ? null : Number(percentile(latenciesMs, share).toFixed(2))
    return { steps: latenciesMs.length, errors, p50Ms: at(0.5), p99Ms: at(0.99), slowestMs }
  }

  /** The runner finishes after its next successful step and the final check. */
  stop(): void {
    this.#isStopping = true
  }

  async #run(workload: Workload, signal: AbortSignal): Promise<void> {
    while (!signal.aborted && !this.isFinished && this.#violation === null) {
      const startMs = performance.now()
      try {
        await workload.step()
        this.#latenciesMs.push(performance.now() - startMs)
        if (this.#isStopping) {
          await workload.verify?.()
          this.isFinished = true
        }
        this.#succeededMs = performance.now()
      } catch (thrown) {
        if (thrown instanceof AssertionError) this.#violation = thrown.message
        this.#lastError = String(thrown)
        this.#errors++
      }
      if (!this.#isStopping) this.#slowestMs = Math.max(this.#slowestMs, performance.now() - startMs)
      await sleep(Math.max(1, startMs + workload.intervalMs - performance.now()))
    }
  }
}

/** Unlike `Promise.all`, this leaves nothing running that could overlap with the next step. */
export async function finishAll(tasks: readonly Promise<unknown>[]): Promise<void> {
  const errors = (await Promise.allSettled(tasks)).flatMap((result): unknown[] =>
    result.status === 'rejected' ? [result.reason] : [],
  )
  if (errors.length > 0) throw errors.find((error) => error instanceof AssertionError) ?? errors[0]
}
