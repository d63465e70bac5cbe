/** Lets large calls to the stores run in the order of their arrival, a bounded number of bytes at a time. */
import { SlidingList } from '@base-kv/base'
import { LARGE_MESSAGE_BYTES } from '../packets/message-limits.ts'

/** A call that takes longer stops counting, so that an unavailable range does not block the others. */
const STALL_MS = 2_000

export class Reservations {
  readonly #roomBytes: () => number
  readonly #waiting = new SlidingList<{ readonly bytes: number; start(): void }>()
  #bytes = 0

  /** @param roomBytes a further call starts while the running ones have reserved less */
  constructor(roomBytes: () => number) {
    this.#roomBytes = roomBytes
  }

  /** Runs a call that reads or writes this many bytes. A small one never waits. */
  async run<Result>(bytes: number, call: () => Promise<Result>): Promise<Result> {
    if (bytes <= LARGE_MESSAGE_BYTES) return call()
    await new Promise<void>((start) => {
      this.#waiting.push({ bytes, start })
      this.grant()
    })
    let reservedBytes = bytes
    const release = (): void => {
      this.#bytes -= reservedBytes
      reservedBytes = 0
      this.grant()
    }
    const timer = setTimeout(release, STALL_MS).unref()
    try {
      return await call()
    } finally {
      clearTimeout(timer)
      release()
    }
  }

  /** Call it when the room has grown. */
  grant(): void {
    for (let next; this.#bytes < this.#roomBytes() && (next = this.#waiting.shift());) {
      this.#bytes += next.bytes
      next.start()
    }
  }
}
