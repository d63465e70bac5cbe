/** Records why a leader steps down, and how long its process had stalled before, so that the driver can report both. */
import type { Core, LeaderState } from './core.ts'
import type { StepDown, StepDownReason } from './types.ts'

/** The longest gap between a leader's ticks in the current period and in the previous one. */
export class RecentStalls {
  readonly #periodMs: number
  #period = 0
  #currentMs = 0
  #previousMs = 0

  constructor(periodMs: number) {
    this.#periodMs = periodMs
  }

  get longestMs(): number {
    return Math.max(this.#currentMs, this.#previousMs)
  }

  add(nowMs: number, gapMs: number): void {
    const period = Math.floor(nowMs / this.#periodMs)
    if (period !== this.#period) {
      this.#previousMs = period === this.#period + 1 ? this.#currentMs : 0
      this.#currentMs = 0
      this.#period = period
    }
    this.#currentMs = Math.max(this.#currentMs, gapMs)
  }
}

/** Notes the time since the last tick. Call it before the pause detector learns of a new tick. */
export function noteStall({ nowMs, hibernating, pauses }: Core, { stalls }: LeaderState): void {
  stalls.add(nowMs, hibernating ? 0 : pauses.sinceCallMs(nowMs))
}

/** @param reason absent if the leader has learned of a newer term */
export function describeStepDown(core: Core, leading: LeaderState, reason?: StepDownReason): StepDown {
  // After a stall, the message with the newer term can arrive before the next tick.
  noteStall(core, leading)
  return { reason: reason ?? causeOfNewerTerm(core, leading), stallMs: leading.stalls.longestMs }
}

function causeOfNewerTerm(core: Core, { leaseRevoked, silentUntilMs }: LeaderState): StepDownReason {
  if (core.nowMs < silentUntilMs + core.checkQuorumMs) return 'stuck'
  // The target of a transfer may campaign after the transfer's deadline, so `transfer` may be null already.
  return leaseRevoked ? 'transfer' : 'newerTerm'
}
