/**
 * The time that holders get to renew after a change of leader, which may have followed an outage. Each leader waits
 * before it expires keys. So that frequent changes cannot postpone expiry without end, every replica also counts how
 * long the range has had a leader since each change: a key gets no more grace once that reaches `GRACE_MS` for a
 * change after the end of its TTL.
 */

const GRACE_MS = 3_000

export class RenewalGrace {
  #leader: string | null = null
  #leaderSinceMs = 0
  #observedMs = 0
  /** Total time with a leader. */
  #servedMs = 0
  /** Changes of leader that have not been followed by a full grace period yet, oldest first. */
  readonly #changes: { readonly atMs: number; readonly servedMs: number }[] = []
  /** The latest change that has. */
  #elapsedChangeMs = Number.NEGATIVE_INFINITY

  /** Call it about once a second, and before `leftMs`. Times are monotonic. */
  observe(leader: string | null, nowMs: number): void {
    if (leader !== null && this.#leader !== null) this.#servedMs += nowMs - this.#observedMs
    if (leader !== null && leader !== this.#leader) {
      this.#leaderSinceMs = nowMs
      if (this.#changes.at(-1)?.servedMs === this.#servedMs) this.#changes.pop()
      this.#changes.push({ atMs: nowMs, servedMs: this.#servedMs })
    }
    this.#leader = leader
    this.#observedMs = nowMs
    for (
      let [change] = this.#changes;
      change && this.#servedMs - change.servedMs >= GRACE_MS;
      [change] = this.#changes
    ) {
      this.#elapsedChangeMs = change.atMs
      this.#changes.shift()
    }
  }

  /** How much longer the leader must keep a key whose TTL ended at `endedMs`. */
  leftMs(endedMs: number, ttlMs: number): number {
    if (endedMs <= this.#elapsedChangeMs) return 0
    return this.#leaderSinceMs + Math.min(ttlMs, GRACE_MS) - this.#observedMs
  }
}
