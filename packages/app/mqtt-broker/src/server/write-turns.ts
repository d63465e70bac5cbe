/** The kernel may take megabytes for each socket at once, and a broadcast would then block the event loop until it has all of them. */
const TURN_BYTES_MAX = 8 * 1024 * 1024

/** Bounds what the sockets of a broker write of their large payloads in one turn of the event loop. */
export class WriteTurns {
  #bytes = 0

  /** Counts the bytes that a socket is about to write. @returns false if it must wait for the next turn */
  admit(bytes: number): boolean {
    if (this.#bytes === 0) setImmediate(() => (this.#bytes = 0))
    return (this.#bytes += bytes) <= TURN_BYTES_MAX
  }
}
