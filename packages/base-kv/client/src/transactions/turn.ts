/**
 * Decides when and where a `transact` call queues for a turn. The queues only order callers: the checks of the commit are
 * what isolates them. docs/internals/transactions.md describes them.
 */
import { contains, intersect, isRetryableIfIdempotent, limits, sameBytes } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import { cancelled } from '../abort.ts'
import type { CallOptions } from '../options.ts'
import { type Place, TurnCalls, type TurnDeps } from './turn-calls.ts'
import { joinSpans, type ReadSpan } from './tx-spans.ts'

/** No ticket is earlier, so the commit yields to no caller. Its reply still names the key of a conflict. */
export const OUT_OF_TURN: v1.TxnTurn.$Properties = { ticket: 1 }

/**
 * A turn costs one call for each read that it covers, so at first it covers only the reads that have conflicted. It covers all of
 * them once the caller has had this many turns that covered too little, or has spent this long per read in them.
 */
const WASTED_MAX = { turns: 8, msPerRead: 10 } as const
/** A stray put, a new leader or an earlier caller that was queued elsewhere can make a caller lose a turn. */
const FREE_LOSSES = 3
/** Each loss beyond `FREE_LOSSES` is followed by this many attempts without a turn. */
const ATTEMPTS_WITHOUT_TURN = 16

export interface Conflict {
  readonly key: Uint8Array
  /** The commit has yielded to an earlier caller. Otherwise a check has failed. */
  readonly hasWaiters: boolean
  /** Everything that the attempt has read. */
  readonly reads: readonly ReadSpan[]
  readonly attemptMs: number
}

export class Turn {
  readonly #options: CallOptions
  readonly #deps: TurnDeps
  /** The reads that the latest turn has covered. */
  #covered: readonly ReadSpan[] = []
  /** The same in all queues, so that the oldest caller comes first in each. */
  #ticket = 0
  /** The calls stay open during the attempt, so that the next caller is not notified yet. */
  #calls: TurnCalls | null = null
  /** The turns that failed on a read which they did not cover, and their total time. */
  readonly #wasted = { turns: 0, ms: 0 }
  #losses = 0
  #skipsLeft = 0
  /** A node has refused a queue, so this caller cannot take turns. */
  #isRefused = false

  constructor(options: CallOptions, deps: TurnDeps) {
    this.#options = options
    this.#deps = deps
  }

  toWire(hasReads: boolean): v1.TxnTurn.$Properties {
    if (this.#isRefused) return OUT_OF_TURN
    return hasReads ? { ticket: this.#ticket } : { writeOnlyTicket: this.#ticket }
  }

  /**
   * Waits until the caller is first at the key of the conflict, and at the reads that its turn covers.
   * @returns false if the caller has no turn, and should `leave` and back off instead
   * @throws KvError Cancelled
   */
  async await({ key, hasWaiters, reads, attemptMs }: Conflict): Promise<boolean> {
    // The turn would end before the attempt does, and only delay the others.
    if (attemptMs > limits.turnHoldMsMax) return false
    if (this.#skipsLeft > 0) {
      this.#skipsLeft--
      return false
    }
    const wasCovered = (read: ReadSpan): boolean => this.#covered.some((span) => intersect(span, read))
    const coversAll = (): boolean =>
      this.#wasted.turns >= WASTED_MAX.turns || this.#wasted.ms >= WASTED_MAX.msPerRead * reads.length
    if (this.#calls && !hasWaiters) {
      // The write that changed the keys did not wait for the turn, so holding up the other callers would not help.
      if (coversAll() || reads.filter((read) => contains(read, key)).every(wasCovered)) {
        if (++this.#losses > FREE_LOSSES) this.#skipsLeft = ATTEMPTS_WITHOUT_TURN
        return false
      }
      this.#wasted.turns++
      this.#wasted.ms += attemptMs
    }
    this.#covered = joinSpans(reads.filter((read) => coversAll() || contains(read, key) || wasCovered(read)))
    return this.#queue(placesOf(key, this.#covered), Math.min(limits.turnHoldMsMax, Math.ceil(2 * attemptMs)))
  }

  /** Leaves all queues, and keeps the ticket. */
  leave(): void {
    this.#calls?.end()
    this.#calls = null
  }

  [Symbol.dispose](): void {
    this.leave()
  }

  async #queue(places: readonly Place[], holdMs: number): Promise<boolean> {
    const { signal } = this.#options
    const earlier = this.#calls
    const calls = (this.#calls = new TurnCalls({ ...this.#options, ticket: this.#ticket, holdMs }, this.#deps))
    try {
      await calls.untilFirst(places)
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

/** The key of the conflict comes first. It has a place even inside a span, because a node may queue a span only at its start. */
function placesOf(key: Uint8Array, spans: readonly ReadSpan[]): Place[] {
  const own = spans.find(({ start }) => sameBytes(start, key)) ?? null
  const others = spans.filter((span) => span !== own).map((span) => ({ key: span.start, span }))
  return [{ key, span: own, onlyWrites: !spans.some((span) => contains(span, key)) }, ...others]
}
