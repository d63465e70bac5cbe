/**
 * TCP's slow start on a link that loses nothing. A connection sends one window per round trip, and the window grows to twice
 * what a round trip has used. An unused window halves with each retransmission timeout (RFC 2861).
 */

/** Ten segments, as on Linux. */
const INITIAL_BYTES = 14_600
/** Linux adds this to the round trip for its retransmission timeout. */
const TIMEOUT_MIN_MS = 200

export class CongestionWindow {
  #windowBytes = INITIAL_BYTES
  #roundStartMs = Number.NEGATIVE_INFINITY
  /** Invariant: at most `#windowBytes`. */
  #roundBytes = 0

  /** @returns the time at which the last byte of this message is sent */
  send(bytes: number, nowMs: number, roundTripMs: number): number {
    const elapsedMs = nowMs - this.#roundStartMs
    if (elapsedMs >= roundTripMs) {
      const keptBytes = this.#windowBytes / 2 ** (elapsedMs / (roundTripMs + TIMEOUT_MIN_MS))
      const usedBytes = elapsedMs < roundTripMs + TIMEOUT_MIN_MS ? this.#roundBytes : 0
      this.#windowBytes = Math.max(INITIAL_BYTES, keptBytes, 2 * usedBytes)
      this.#roundStartMs = nowMs
      this.#roundBytes = 0
    }
    for (this.#roundBytes += bytes; this.#roundBytes > this.#windowBytes; this.#windowBytes *= 2) {
      this.#roundBytes -= this.#windowBytes
      this.#roundStartMs += roundTripMs
    }
    return Math.max(nowMs, this.#roundStartMs)
  }
}
