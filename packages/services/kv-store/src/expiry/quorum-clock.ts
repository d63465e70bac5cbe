/** Wall-clock time as a majority of a range's voters see it, so that one wrong clock cannot end a TTL early. */
import { type Clock, limits, type StoreId, type Timers } from '@base-kv/base'
import { VoterWait } from './voter-wait.ts'

/** TTLs up to this length are measured only by monotonic clocks, and start again if all replicas restart together. */
export const MONOTONIC_TTL_MAX_MS: number = limits.monotonicTtlMaxMs

export const SAMPLE_VALID_MS = 5_000
const SAMPLE_TIMEOUT_MS = 300

export interface QuorumTime {
  /** A majority of the clocks have passed this time. */
  readonly passedMs: number
  /** A majority of the clocks have not passed this time. */
  readonly notPassedMs: number
}

export interface QuorumClockDeps {
  readonly clock: Clock
  readonly timers: Timers
  voters(): readonly StoreId[]
  /** Calls `answer` with the voter's wall-clock time, or with null on failure. */
  ask(voter: StoreId, answer: (wallMs: number | null) => void): void
  onSample(): void
}

export class QuorumClock {
  readonly #deps: QuorumClockDeps
  /** Offsets from the monotonic clock. */
  #offsets: QuorumTime | null = null
  #sampledMs = Number.NEGATIVE_INFINITY
  #askedMs = Number.NEGATIVE_INFINITY
  readonly #wait: VoterWait

  constructor(deps: QuorumClockDeps) {
    this.#deps = deps
    this.#wait = new VoterWait(deps.timers, () => void this.now())
  }

  /** null while there is no recent sample; one is then requested. */
  now(): QuorumTime | null {
    const nowMs = this.#deps.clock.monotonicMs()
    if (nowMs - this.#sampledMs > SAMPLE_VALID_MS / 2 && nowMs - this.#askedMs > SAMPLE_TIMEOUT_MS) this.#sample(nowMs)
    return nowMs - this.#sampledMs > SAMPLE_VALID_MS ? null : this.extrapolate()
  }

  /** null if there is a recent sample. Otherwise resolves with the next one, or after a short time without. */
  sampled(isStale = false): Promise<void> | null {
    return this.now() ? null : this.#wait.join(isStale)
  }

  /** Extrapolates the quorum time from the last sample, however old. */
  extrapolate(): QuorumTime | null {
    const nowMs = this.#deps.clock.monotonicMs()
    const offsets = this.#offsets
    return offsets && { passedMs: nowMs + offsets.passedMs, notPassedMs: nowMs + offsets.notPassedMs }
  }

  #sample(askedMs: number): void {
    const { clock, timers } = this.#deps
    this.#askedMs = askedMs
    const voters = this.#deps.voters()
    const lower: number[] = []
    const upper: number[] = []
    let pending = voters.length
    const conclude = (): void => {
      const majorityAt = voters.length >> 1
      const passedMs = lower.sort((a, b) => b - a)[majorityAt]
      const notPassedMs = upper.sort((a, b) => a - b)[majorityAt]
      if (pending > 0 || passedMs === undefined || notPassedMs === undefined || askedMs < this.#sampledMs) return
      cancel()
      this.#offsets = { passedMs, notPassedMs }
      this.#sampledMs = askedMs
      this.#wait.end()
      this.#deps.onSample()
    }
    // A bare majority is safe, but one wrong clock in it delays expiry. So the other voters get some time to answer.
    const cancel = timers.after(SAMPLE_TIMEOUT_MS, () => {
      pending = 0
      conclude()
    })
    for (const voter of voters) {
      this.#deps.ask(voter, (wallMs) => {
        if (wallMs !== null) {
          lower.push(wallMs - clock.monotonicMs())
          upper.push(wallMs + 1 - askedMs)
        }
        pending--
        conclude()
      })
    }
  }
}
