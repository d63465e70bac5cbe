/**
 * Paces the entries that a busy leader sends to a lagging voter. Replaying a backlog at full speed takes CPU and disk time
 * from the writes in progress.
 *
 * The voter earns credit faster than the group commits, so it always catches up. Pacing ends as soon as commits stop: either
 * the group is idle, or its quorum now needs that voter.
 */

/** Bytes of backlog sent per byte committed. Catching up therefore takes at most twice as long as the outage, at a steady load. */
const CREDIT_PER_BYTE = 1.5
/** Credit earned with time alone, so that a large backlog also drains under a light load. */
const CREDIT_BYTES_PER_MS = 512
/** A backlog up to this size is sent at once. */
export const BURST_BYTES = 2 * 1024 * 1024
/** A group is busy while it commits at least BUSY_BYTES every BUSY_MS. */
const BUSY_BYTES = 16 * 1024
const BUSY_MS = 200

export class CatchUpPace {
  /** Bytes committed since `#creditedMs`. */
  #bytes = 0
  #creditedMs = Number.NEGATIVE_INFINITY
  #busyUntilMs = Number.NEGATIVE_INFINITY

  committed(bytes: number, nowMs: number, peers: ReadonlyMap<unknown, { catchUpCredit: number }>): void {
    this.#bytes += bytes
    if (this.#bytes < BUSY_BYTES) return
    const elapsedMs = nowMs - this.#creditedMs
    if (elapsedMs <= BUSY_MS) this.#busyUntilMs = nowMs + BUSY_MS
    const earned = CREDIT_PER_BYTE * this.#bytes + CREDIT_BYTES_PER_MS * Math.min(elapsedMs, BUSY_MS)
    for (const peer of peers.values()) peer.catchUpCredit = Math.min(peer.catchUpCredit, BURST_BYTES) + earned
    this.#bytes = 0
    this.#creditedMs = nowMs
  }

  isBusy(nowMs: number): boolean {
    return nowMs < this.#busyUntilMs
  }
}
