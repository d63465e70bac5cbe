/** Supervises an isolated balancer: starts it on demand, keeps its last outcome, and suspends it when it fails. */
import type { Clock } from '@base-kv/base'
import type { Balancer, IsolatedBalancer, Outcome, View } from './balancer.ts'
import { checkedOutcome } from './checked-outcome.ts'

/** The first suspension. Each further one is twice as long. */
const SUSPENSION_MS = 60_000
const SUSPENSION_MAX_MS = 3_600_000
const REASON_LENGTH_MAX = 500
const NOT_EVALUATED: Outcome<unknown> = { state: null, moves: [], waitMs: null, reason: 'not evaluated yet' }

export interface Suspension {
  readonly reason: string
  readonly untilMs: number
}

export class PluginRunner implements Balancer<unknown> {
  readonly initial = null
  suspension: Suspension | null = null
  readonly #start: () => IsolatedBalancer
  readonly #clock: Clock
  #running: IsolatedBalancer | null = null
  #outcome = NOT_EVALUATED
  #failures = 0

  constructor(start: () => IsolatedBalancer, clock: Clock) {
    this.#start = start
    this.#clock = clock
  }

  /** Returns the outcome of the last `refresh`. */
  balance(): Outcome<unknown> {
    return this.#outcome
  }

  /** Evaluates the balancer unless it is suspended. Never rejects. */
  async refresh(view: View): Promise<void> {
    if (this.suspension !== null && this.#clock.monotonicMs() < this.suspension.untilMs) return
    let running = this.#running
    try {
      running = this.#running ??= this.#start()
      const outcome = checkedOutcome(await running.evaluate({ ...view, explain: true }))
      if (running !== this.#running) return
      this.#outcome = outcome
      this.suspension = null
    } catch (thrown) {
      if (running !== this.#running) return
      const failures = this.#failures
      this.reset()
      this.#failures = failures + 1
      const untilMs = this.#clock.monotonicMs() + Math.min(SUSPENSION_MAX_MS, SUSPENSION_MS * 2 ** failures)
      this.suspension = {
        reason: (thrown instanceof Error ? thrown.message : String(thrown)).slice(0, REASON_LENGTH_MAX),
        untilMs,
      }
    }
  }

  /** Stops the balancer, discards its state and lifts any suspension. */
  reset(): void {
    this.#running?.close()
    this.#running = null
    this.#outcome = NOT_EVALUATED
    this.#failures = 0
    this.suspension = null
  }
}
