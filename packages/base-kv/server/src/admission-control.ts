/**
 * Admission control for client streams. At the in-flight limit, the node stops reading all of them. This backpressure
 * keeps an overloaded node responsive enough to its peers to stay leader.
 *
 * Streams from other nodes are never paused, because two nodes could deadlock.
 */

/** A client stream that can be paused. */
export interface PausableStream {
  hold(): void
  /** Resumes the stream, which may deliver operations synchronously. */
  release(): void
}

export class AdmissionControl {
  readonly #max: number
  // Streams in resume order, least recently served first.
  readonly #streams = new Set<PausableStream>()
  // Streams that have delivered operations since the last resume.
  readonly #served = new Set<PausableStream>()
  #open = 0
  // Invariant: all streams are paused while it is true.
  #isFull = false
  #isReleaseScheduled = false

  constructor(max: number) {
    this.#max = max
  }

  join(stream: PausableStream): void {
    this.#streams.add(stream)
    if (this.#isFull) stream.hold()
  }

  leave(stream: PausableStream): void {
    this.#streams.delete(stream)
    this.#served.delete(stream)
  }

  began(stream: PausableStream): void {
    this.#open++
    this.#served.add(stream)
    if (this.#isFull || this.#open < this.#max) return
    this.#isFull = true
    for (const stream of this.#streams) stream.hold()
  }

  answered(): void {
    this.#open--
    // Resume only at half the limit, because each pause and resume touches every stream.
    if (!this.#isFull || this.#isReleaseScheduled || this.#open > this.#max / 2) return
    this.#isReleaseScheduled = true
    // Let pending peer messages be processed first.
    setImmediate(() => this.#release())
  }

  #release(): void {
    this.#isReleaseScheduled = false
    this.#isFull = false
    for (const stream of this.#served) if (this.#streams.delete(stream)) this.#streams.add(stream)
    this.#served.clear()
    // Earlier streams may reach the limit again before later ones are resumed.
    for (const stream of [...this.#streams]) {
      if (this.#isFull) return
      stream.release()
    }
  }
}
