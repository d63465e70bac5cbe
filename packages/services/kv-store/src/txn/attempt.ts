/**
 * The prepare phase of one attempt at a cross-range transaction: first the home, then the other ranges in parallel.
 *
 * A prepare waits for a lock at length only if the attempt neither holds nor has requested a later key. Such waits cannot
 * form a cycle, so every deadlock includes a short wait, whose expiry fails the attempt with `Conflict`.
 */
import { KvError, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { keyBytes } from '@base-kv/storage'
import type { Caller } from '../caller.ts'
import { KvCommand, KvQuery } from '../kv-commands.ts'
import { END, holds, type Span, successor, toSpan } from '../spans.ts'
import { checkReplySize } from './check-txn.ts'
import type { Contention } from './contention.ts'
import { divideTxn, type Part, partIndex } from './parts.ts'
import { failedSpanCheck } from './span-checks.ts'
import { type Decision, encodeIntent, type TxnId } from './txn-table.ts'
import { hasSpanOrIncrement, keepsAnyTtl, NO_TXN, partOf, type RoutedTxn, type Txn } from './txn.ts'

/** Bounds the replies in flight: each of them can be as large as the limit for the whole transaction. */
const READING_PARTS_MAX = 32

export interface AttemptOptions extends RoutedTxn {
  /** Treats every key as contended, and so prepares one range at a time. */
  readonly isSequential: boolean
}

export interface AttemptDeps {
  readonly caller: Caller
  readonly contention: Contention
  /** Where the range of `key` is believed to end. */
  rangeEnd(key: string): string
  /** Settles like `reply`, or fails with `Unavailable` if the range of `key` does not answer. */
  supervised<T>(key: string, reply: Promise<T>): Promise<T>
  /** Throws `Unavailable` if a range of `txn` has failed to answer since the attempt began. */
  checkAvailable(txn: Txn): void
  /** The pending decision exists. */
  started(id: TxnId): void
  /** Discards the intents of an abandoned attempt. */
  release(id: TxnId, spans: readonly Span[]): void
}

/** The decision to commit, and the values read. */
export interface Prepared extends Decision {
  readonly gets: v1.GetReply.$Properties[]
  readonly conflict: v1.TxnConflict.$Properties | null
}

/** A prepare was refused after a short wait. A new attempt will wait for its keys in key order. */
export class Conflict extends KvError {
  constructor(cause: KvError) {
    super(cause.code, cause.message, { hint: cause.hint })
  }
}

/** A leader of an earlier release would ignore the fields that it lacks, but refuses the kind. */
function prepareKindOf(part: Txn): number {
  if (keepsAnyTtl(part)) return KvCommand.prepareLevel6
  return hasSpanOrIncrement(part) ? KvCommand.prepareLevel4 : KvCommand.prepare
}

export class Attempt {
  /** Its `attempt` is 0 until the home has prepared. */
  id: TxnId
  readonly #options: AttemptOptions
  readonly #deps: AttemptDeps
  /** Where it may hold intents. */
  readonly #spans: Span[] = []
  /** Every key that it has locked is smaller. */
  #lockedEnd = ''
  readonly #found = new Map<string, v1.GetReply.$Properties>()
  #succeeded = true
  #conflict: v1.TxnConflict.$Properties | null = null
  #revision = 0
  #isAbandoned = false

  constructor(options: AttemptOptions, deps: AttemptDeps) {
    this.id = { home: options.home, attempt: 0 }
    this.#options = options
    this.#deps = deps
  }

  /**
   * Locks all keys, and evaluates the checks. Fails with the first prepare that does, while others may be in flight.
   * @throws KvError
   */
  async prepare(): Promise<Prepared> {
    const parts = await this.#prepareHome(this.#divide(this.#options.txn))
    while (parts.length > 0) {
      const round = parts.splice(0, this.#roundLength(parts))
      for (const part of round) this.#deps.checkAvailable(part)
      const rests = await Promise.all(
        round.map((part) => {
          const isInKeyOrder = part === round.at(-1) && part.start >= this.#lockedEnd
          return this.#deps.supervised(part.start, this.#preparePart(part.start, part, isInKeyOrder))
        }),
      )
      parts.unshift(...rests.flat())
    }
    if (this.#succeeded && this.#options.txn.spans.length > 0) await this.#checkSpans()
    return {
      id: this.id,
      spans: this.#spans,
      succeeded: this.#succeeded,
      revision: this.#revision,
      gets: this.#gets(),
      conflict: this.#conflict,
    }
  }

  /** Releases its locks now, and those of prepares in flight when they return. */
  abandon(): void {
    this.#isAbandoned = true
    if (this.id.attempt > 0) this.#deps.release(this.id, this.#spans)
  }

  /**
   * Creates the pending decision, which must exist before any intent does.
   * @returns the parts that remain
   */
  async #prepareHome(parts: Part[]): Promise<Part[]> {
    const { home } = this.id
    const at = partIndex(parts, home)
    // The home's keys are left for later if the attempt expects to wait for an earlier key.
    const [own = NO_TXN] = parts.slice(0, at).some((part) => this.#isContended(part)) ? [] : parts.splice(at, 1)
    return parts.toSpliced(at, 0, ...(await this.#preparePart(home, own, true)))
  }

  async #checkSpans(): Promise<void> {
    const { caller, supervised } = this.#deps
    const failed = await failedSpanCheck(this.#options.txn.spans, this.#spans, (key, body) =>
      supervised(key, caller.read(key, KvQuery.spanKeys, body)),
    )
    this.#succeeded = !failed
    if (failed && this.#options.turn) this.#conflict = { key: keyBytes(failed.start) }
  }

  /** A round ends with a contended part, so that this part can wait in key order. */
  #roundLength(parts: readonly Part[]): number {
    let reading = 0
    const last = parts.findIndex(
      (part) => this.#isContended(part) || (part.gets.length > 0 && ++reading === READING_PARTS_MAX),
    )
    return last < 0 ? parts.length : last + 1
  }

  /** @returns what the range of `key` did not prepare, because it is smaller than this node believed */
  async #preparePart(key: string, part: Txn, isInKeyOrder: boolean): Promise<Part[]> {
    const { caller, contention } = this.#deps
    const body = encodeIntent({ id: this.id, txn: part, nowMs: 0, turn: this.#options.turn })
    const kind = prepareKindOf(part)
    let reply: v1.TxnPrepared
    try {
      const maxWaitMs = isInKeyOrder ? 0 : contention.shortWaitMs
      reply = v1.TxnPrepared.decode(await caller.write(key, kind, body, maxWaitMs))
    } catch (thrown) {
      const error = toKvError(thrown)
      if (error.applied !== 'no') this.#hold({ start: key, end: successor(key) })
      if (isInKeyOrder || !error.retry) throw error
      contention.recordConflict(part)
      throw new Conflict(error)
    }
    return this.#accept(part, reply)
  }

  #accept(part: Txn, reply: v1.TxnPrepared): Part[] {
    if (this.id.attempt === 0) {
      this.id = { home: this.id.home, attempt: reply.counter }
      this.#deps.started(this.id)
    }
    this.#succeeded &&= reply.succeeded
    if (reply.conflict && !this.#conflict?.hasWaiters) this.#conflict = reply.conflict
    this.#revision = Math.max(this.#revision, reply.counter)
    if (!reply.span) return this.#divide(part)
    const span = toSpan(reply.span)
    this.#hold(span)
    if (this.#isAbandoned) return []
    if (part.gets.length > 0) {
      const read = part.gets.filter((key) => holds(span, key))
      read.forEach((key, index) => this.#found.set(key, reply.gets[index] ?? {}))
      const tooLarge = checkReplySize(this.#gets().reduce((sum, { value }) => sum + (value?.length ?? 0), 0))
      if (tooLarge) throw tooLarge
    }
    return this.#divide(partOf(part, { start: span.end, end: END }))
  }

  #hold(span: Span): void {
    if (this.#isAbandoned) return this.#deps.release(this.id, [span])
    this.#spans.push(span)
    if (span.end > this.#lockedEnd) this.#lockedEnd = span.end
  }

  #divide(txn: Txn): Part[] {
    return divideTxn(txn, (key) => this.#deps.rangeEnd(key))
  }

  #isContended(part: Part): boolean {
    return this.#options.isSequential || this.#deps.contention.isContended(part)
  }

  #gets(): v1.GetReply.$Properties[] {
    return this.#options.txn.gets.map((key) => this.#found.get(key) ?? {})
  }
}
