/** Runs operations at a fixed rate, with a bounded number in flight. */
import { createHistogram } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { type KvError, toKvError } from '@base-kv/base'

const TICK_MS = 10
/** Operations that are overdue by more than this are skipped, so a stall is not followed by a burst. */
const BACKLOG_MAX_MS = 250

export interface WorkloadOptions {
  /** Operations per second. */
  readonly rate: number
  readonly durationMs: number
  readonly concurrency: number
}

/** Rejects if it fails. */
type Operation = (elapsedMs: number) => Promise<void>

export class Workload {
  succeeded = 0
  errors = 0
  lastError: KvError | null = null
  /** When the first and the last error, and the last success, occurred, by `performance.now()`. */
  firstErrorMs = 0
  lastErrorMs = 0
  lastSuccessMs = 0
  readonly errorsByCode = new Map<KvError['code'], number>()
  readonly #latencyMicros = createHistogram()
  readonly #options: WorkloadOptions
  readonly #operation: Operation

  constructor(options: WorkloadOptions, operation: Operation) {
    this.#options = options
    this.#operation = operation
  }

  /** A latency percentile of the successful operations so far. */
  latencyMs(percentile: number): number {
    return Math.round(this.#latencyMicros.percentile(percentile) / 100) / 10
  }

  /** Resolves when the duration is over or `signal` aborts, and all operations have ended. */
  async run(signal: AbortSignal): Promise<void> {
    const { rate, durationMs, concurrency } = this.#options
    const startMs = performance.now()
    const inFlight = new Set<Promise<void>>()
    let sent = 0
    for (let elapsedMs = 0; elapsedMs < durationMs && !signal.aborted; elapsedMs = performance.now() - startMs) {
      sent = Math.max(sent, Math.floor((rate * (elapsedMs - BACKLOG_MAX_MS)) / 1_000))
      for (; sent <= (rate * elapsedMs) / 1_000 && inFlight.size < concurrency; sent++) {
        const operation: Promise<void> = this.#send(elapsedMs).finally(() => inFlight.delete(operation))
        inFlight.add(operation)
      }
      await (inFlight.size < concurrency ? sleep(TICK_MS) : Promise.race(inFlight))
    }
    await Promise.all(inFlight)
  }

  async #send(elapsedMs: number): Promise<void> {
    const startMs = performance.now()
    try {
      await this.#operation(elapsedMs)
      this.#latencyMicros.record(Math.max(1, Math.round(1_000 * (performance.now() - startMs))))
      this.succeeded++
      this.lastSuccessMs = performance.now()
    } catch (thrown) {
      this.lastErrorMs = performance.now()
      if (this.errors++ === 0) this.firstErrorMs = this.lastErrorMs
      this.lastError = toKvError(thrown)
      const { code } = this.lastError
      this.errorsByCode.set(code, (this.errorsByCode.get(code) ?? 0) + 1)
    }
  }
}
