/**
 * Decides when and where a `transact` call queues for a turn. The queues only order callers: the checks of the commit are
 * what isolates them. docs/internals/transactions.md describes them.
 */
import { contains, covers, isRetryableIfIdempotent, limits } from '@base-kv/base/internal'
import type { v1 } from '@base-kv/protocol/internal'
import { cancelled } from './abort.ts'
import type { CallOptions } from './options.ts'
import { type Place, TurnCalls, type TurnDeps } from './turn-calls.ts'
import { coverSpans, idOf, isOneKey, type ReadSpan } from './tx-spans.ts'

/** No ticket is earlier, so the commit yields to no caller. Its reply still names the key of a conflict. */
export const OUT_OF_TURN: v1.TxnTurn.$Properties = { ticket: 1 }

/** A caller that queues for all its reads covers them with this many spans. */
const READ_SPANS_MAX = 8
/** Further places replace the earliest. */
const PLACES_MAX = 2 * READ_SPANS_MAX
/** A caller can lose a turn to earlier callers that queue elsewhere. It queues again at once until its lost turns add up to this. */
const FREE_LOSS_MS = 500
/** A turn for single keys holds up few others, so this many losses do not count. A stray put or a new leader can cause one. */
const FREE_KEY_LOSSES = 3
/** After a further loss, it makes this many attempts without a turn. The number doubles with each loss. */
const SKIPPED_MIN = 4
const SKIPPED_MAX = 16

export interface Conflict {
  readonly key: Uint8Array
  /** The commit has yielded to an earlier caller. Otherwise a check has failed. */
  readonly hasWaiters: boolean
  /** Everything that the attempt has read. */
  readonly reads: readonly ReadSpan[]
  /** Also has the parts of spans that its scans did not reach, which the next attempt may. */
  readonly requested: readonly ReadSpan[]
  readonly attemptMs: number
}

export class Turn {
  readonly #options: CallOptions
  readonly #deps: TurnDeps
  /** By key, the earliest first. */
  readonly #places = new Map<string, Place>()
  /** The same in all queues, so that the oldest caller comes first in each. */
  #ticket = 0
  /** The calls stay open during the attempt, so that the next caller is not notified yet. */
  #calls: TurnCalls | null = null
  /** The current turn has been extended to everything that an attempt has read. */
  #isExtended = false
  /** How long this caller has held up others in vain. */
  #lostMs = 0
  #keyLosses = 0
  #skipsLeft = 0
  #nextSkips = SKIPPED_MIN
  /** A node has refused a queue, so this caller cannot take turns. */
  #isRefused = false

  constructor(options: CallOptions, deps: TurnDeps) {
    this.#options = options
    this.#deps = deps
  }

  toWire(hasReads: boolean): v1.TxnTurn.$Properties {
    if (this.#isRefused) return OUT_OF_TURN
    return hasReads ? { ticket: this.#ticket } : { ...OUT_OF_TURN, writeOnlyTicket: this.#ticket }
  }

  /**
   * Waits until the caller is first at the place of the conflict, and at those of its earlier conflicts.
   * @returns false if the caller has no turn, and should `leave` and back off instead
   * @throws KvError Cancelled
   */
  async await({ key, hasWaiters, reads, requested, attemptMs }: Conflict): Promise<boolean> {
    // The turn would end before the attempt does, and only delay the others.
    if (attemptMs > limits.turnHoldMsMax) return false
    if (this.#skipsLeft > 0) {
      this.#skipsLeft--
      return false
    }
    let spans = reads.filter((span) => contains(span, key))
    if (this.#calls && !hasWaiters) {
      // A write that did not wait for the turn has changed the keys. Holding up the other callers would not help.
      if (this.#isExtended || spans.every((span) => this.#hasPlaceFor(span))) return this.#lose(attemptMs)
      this.#isExtended = true
      spans = coverSpans(requested, READ_SPANS_MAX)
    }
    for (const span of spans) this.#add(span.start, span)
    this.#add(key, null, spans.length === 0)
    return this.#queue(Math.min(limits.turnHoldMsMax, Math.ceil(2 * attemptMs)))
  }

  /** Leaves all queues, and keeps the ticket. */
  leave(): void {
    this.#calls?.end()
    this.#calls = null
    this.#isExtended = false
  }

  [Symbol.dispose](): void {
    this.leave()
  }

  #lose(attemptMs: number): false {
    const isNarrow = [...this.#places.values()].every(({ span }) => !span || isOneKey(span))
    if (isNarrow && ++this.#keyLosses <= FREE_KEY_LOSSES) {
      // A new ticket lets the waiting callers go first.
      if (attemptMs > FREE_LOSS_MS) this.#ticket = 0
      return false
    }
    this.#lostMs += attemptMs
    if (this.#lostMs <= FREE_LOSS_MS) return false
    this.#skipsLeft = this.#nextSkips
    this.#nextSkips = Math.min(2 * this.#nextSkips, SKIPPED_MAX)
    return false
  }

  #hasPlaceFor(read: ReadSpan): boolean {
    return [...this.#places.values()].some(({ span }) => span && covers(span, read))
  }

  #add(key: Uint8Array, span: ReadSpan | null, onlyWrites = false): void {
    const id = idOf(key)
    const known = this.#places.get(id)?.span
    this.#places.delete(id)
    this.#places.set(id, { key, onlyWrites, span: known && (!span || covers(known, span)) ? known : span })
    for (const earliest of this.#places.keys()) if (this.#places.size > PLACES_MAX) this.#places.delete(earliest)
  }

  async #queue(holdMs: number): Promise<boolean> {
    const { signal } = this.#options
    const earlier = this.#calls
    const calls = (this.#calls = new TurnCalls({ ...this.#options, ticket: this.#ticket, holdMs }, this.#deps))
    try {
      await calls.untilFirst([...this.#places.values()].reverse())
      return true
    } catch (thrown) {
      this.#isRefused = !calls.isEnded && !isRetryableIfIdempotent(thrown)
      this.leave()
      if (signal?.aborted) throw cancelled(signal)
      return false
    } finally {
      this.#ticket = calls.ticket
      earlier?.end()
    }
  }
}
