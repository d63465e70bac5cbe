/**
 * Which elections may begin, when thousands are due at once: after all nodes were restarted, or when a node that led much is
 * gone. If all began together, none would end before its candidates' patience does: terms would rise, and nobody lead.
 *
 * So those whose election is due stand in line, and only as many are under way at a time as a store gets done soon: the next
 * one begins when one has ended. Some cannot win (their majority is lost), so that none keeps its place for long; it may
 * stand in line again, behind all others.
 *
 * There is a line for those that are the store's own, by a rule that all stores share, so that they do not compete, and a
 * shorter one for the others, whose own store may be gone.
 */
import type { StoreId } from '@base-kv/base'
import type { Range } from '@base-kv/range'

/** Under way at once. Groups as few as these are never held back. */
const OWN_MAX = 64
const OTHERS_MAX = 32
/** An election that takes longer does not keep the next one waiting: some ten times what one takes on an idle machine. */
const PLACE_MS = 200

export class ElectionThrottle {
  readonly #store: StoreId
  readonly #own = new Line(OWN_MAX)
  readonly #others = new Line(OTHERS_MAX)

  constructor(store: StoreId) {
    this.#store = store
  }

  /** Ticks it; an election that is due begins only when it is its turn. */
  tick(range: Range): void {
    const isDue = range.driver.isElectionDue
    range.driver.tick(false)
    if (isDue) (this.#isOwn(range) ? this.#own : this.#others).join(range)
  }

  /** All were ticked that are to be ticked now. */
  endRound(nowMs: number): void {
    this.#own.move(nowMs)
    this.#others.move(nowMs)
  }

  gone(range: Range): void {
    this.#own.leave(range)
    this.#others.leave(range)
  }

  /** One of the members, by the range's id: the same one on every store. */
  #isOwn({ id, members }: Range): boolean {
    let sum = 0
    for (let at = Math.max(0, id.length - 6); at < id.length; at++) sum += id.charCodeAt(at)
    return members[sum % members.length]?.store === this.#store
  }
}

class Line {
  readonly #size: number
  // First come, first served.
  readonly #waiting = new Set<Range>()
  // And since when.
  readonly #underWay = new Map<Range, number>()

  constructor(size: number) {
    this.#size = size
  }

  join(range: Range): void {
    this.#waiting.add(range)
  }

  leave(range: Range): void {
    this.#waiting.delete(range)
    this.#underWay.delete(range)
  }

  move(nowMs: number): void {
    for (const [range, sinceMs] of this.#underWay) {
      if (!range.driver.isElecting || nowMs - sinceMs >= PLACE_MS) this.#underWay.delete(range)
    }
    for (const range of this.#waiting) {
      if (this.#underWay.size >= this.#size) return
      this.#waiting.delete(range)
      // Somebody else may lead by now.
      if (!range.driver.isElectionDue) continue
      range.driver.tick()
      this.#underWay.set(range, nowMs)
    }
  }
}
