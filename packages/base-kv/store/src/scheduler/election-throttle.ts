/**
 * Limits concurrent elections. Thousands can be due at once after a restart or a node failure. If all started together,
 * they would time out before finishing, and terms would rise without producing leaders.
 *
 * Due elections wait in a FIFO queue. One that cannot win, for lack of a quorum, loses its slot after a timeout and
 * queues again. Each range has a preferred store, the same on all nodes, so that stores rarely compete. Ranges that
 * prefer another store, which may be down, use a second queue with fewer slots.
 */
import type { StoreId } from '@base-kv/base'
import type { Range } from '@base-kv/range'

/** Concurrent elections per queue. */
const PREFERRED_MAX = 64
const OTHERS_MAX = 32
/** How long an election may hold its slot: about ten times its duration on an idle machine. */
const SLOT_TIMEOUT_MS = 200

export class ElectionThrottle {
  readonly #store: StoreId
  readonly #preferred = new ElectionQueue(PREFERRED_MAX)
  readonly #others = new ElectionQueue(OTHERS_MAX)

  constructor(store: StoreId) {
    this.#store = store
  }

  /** Ticks the replica. A due election is queued instead of started. */
  tick(range: Range): void {
    this.addIfDue(range)
    range.driver.tick(false)
  }

  addIfDue(range: Range): void {
    if (range.driver.isElectionDue) (this.#isPreferred(range) ? this.#preferred : this.#others).add(range)
  }

  get hasWaiting(): boolean {
    return this.#preferred.hasWaiting || this.#others.hasWaiting
  }

  /** Starts the queued elections that are still due. Call it after each round of ticks that leaves some waiting. */
  endRound(nowMs: number): void {
    this.#preferred.advance(nowMs)
    this.#others.advance(nowMs)
  }

  remove(range: Range): void {
    this.#preferred.remove(range)
    this.#others.remove(range)
  }

  /** Whether this is the range's preferred store, chosen by a hash of the range ID. */
  #isPreferred({ id, members }: Range): boolean {
    let sum = 0
    for (let at = Math.max(0, id.length - 6); at < id.length; at++) sum += id.charCodeAt(at)
    return members[sum % members.length]?.store === this.#store
  }
}

class ElectionQueue {
  readonly #size: number
  readonly #waiting = new Set<Range>()
  // Running elections and their start times.
  readonly #running = new Map<Range, number>()

  constructor(size: number) {
    this.#size = size
  }

  get hasWaiting(): boolean {
    return this.#waiting.size > 0
  }

  add(range: Range): void {
    this.#waiting.add(range)
  }

  remove(range: Range): void {
    this.#waiting.delete(range)
    this.#running.delete(range)
  }

  advance(nowMs: number): void {
    for (const [range, sinceMs] of this.#running) {
      if (!range.driver.isElecting || nowMs - sinceMs >= SLOT_TIMEOUT_MS) this.#running.delete(range)
    }
    for (const range of this.#waiting) {
      if (this.#running.size >= this.#size) return
      this.#waiting.delete(range)
      // The leader may have been heard, or another replica elected, meanwhile.
      if (!range.driver.isElectionDue) continue
      range.driver.tick()
      this.#running.set(range, nowMs)
    }
  }
}
