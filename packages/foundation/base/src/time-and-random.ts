/** Time and randomness. Deterministic code receives them as dependencies, so that the simulator can replace them. */

/** Timeouts use only `monotonicMs`, which never goes backwards. `wallMs` is for display and HLC timestamps. */
export interface Clock {
  /** Milliseconds, fractional, from an arbitrary start. */
  monotonicMs(): number
  /** Milliseconds since 1970. */
  wallMs(): number
}

export interface Random {
  /** A uniformly distributed integer in [0, bound), where `bound` is 1 to 2^32. */
  below(bound: number): number
}

export interface Timers {
  /**
   * Calls `run` once after `delayMs`.
   * @returns a function that cancels the call
   */
  after(delayMs: number, run: () => void): () => void
}
