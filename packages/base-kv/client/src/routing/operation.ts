/**
 * One client call across all its attempts.
 *
 * An attempt is retried if it was never sent, was rejected with a retryable error, or has an unknown outcome. After an
 * unknown outcome, a write is marked as a retry and keeps its sequence number so that the range can deduplicate it. It
 * can then no longer be reported as not applied.
 */
import { isRetryableIfIdempotent, KvError, toKvError } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import { readBackHint } from '../hints.ts'
import type { Request } from '../keys/request.ts'
import type { WaitingCall } from './call-queue.ts'
import { Alarm } from './wheel.ts'

export interface OperationOwner {
  /** Set by the first operation that succeeds. */
  wasServed: boolean
  /** The operation has got room. */
  start(operation: Operation): void
  /** The operation's timer fired before it settled. */
  expired(operation: Operation): void
  settled(operation: Operation): void
}

export interface OperationOptions {
  readonly request: Request
  /** For writes: unique within this client. */
  readonly sequence: number
  readonly timeoutMs: number
  readonly nowMs: number
  /** A write that ended in doubt. This one takes over its request ID, and counts as a retry of it. */
  readonly resumes?: Operation | undefined
}

/**
 * Where an operation is until it settles.
 * - `waiting`: in a `CallQueue`, because the client has too many operations in progress.
 * - `unconnected`: in `PendingRequests`, because no node is connected.
 * - `queued`: in the send queue of a node's pipeline.
 * - `written`: sent to a node, and not answered.
 * - `backingOff`: waiting for its next attempt, or for its deadline if too little time is left for one.
 */
export type OperationState = 'waiting' | 'unconnected' | 'queued' | 'written' | 'backingOff'

/** Upper bound on how long a node waits for a leader. Only shorter timeouts need to be sent. */
const NODE_TIMEOUT_MS = 4_000

/** Extends `Alarm` so that attempt timeouts and the deadline need no separate timer object. */
export class Operation extends Alarm implements WaitingCall {
  readonly request: Request
  readonly timeoutMs: number
  /** When it got room in its `CallQueue`, or until then when it began to wait. */
  sinceMs: number
  hasRoom = false
  readonly deadlineMs: number
  /** Reused for every attempt. The pipeline assigns `id`. */
  readonly wire: v1.RawPipelineOp.$Properties
  /** Invariant: set exactly while it is written to that pipeline and not answered. */
  pipeline: { forget(operation: Operation): void; timedOut(operation: Operation): void } | undefined = undefined
  /** Send queue of the latest pipeline. The operation stays in it until sent or settled. */
  queue: Set<Operation> | undefined = undefined
  /** The address of the node that got the latest attempt. Undefined while no node is connected to take it. */
  address: string | undefined = undefined
  /** The address of the follower that has the current attempt, if the read was spread to one. */
  follower: string | undefined = undefined
  /** When the newest attempt began. */
  attemptStartMs: number
  /** Deduplication position from the latest rejection, used while the key has no route. */
  rejectedPosition = 0
  /** Number of failed attempts. */
  attempts = 0
  /** The newest reason for a retry. */
  lastError: KvError | undefined = undefined
  isSettled = false
  /** The write failed but may have been applied, and an operation that resumes it can still find out. */
  isInDoubt = false
  /** The range cannot match the write's `seen` to its request table, so no retry can learn the outcome. */
  isOutsideWindow = false
  /** Whether an earlier attempt may have been applied. Never resets. */
  #isTainted = false
  #onSettled: (() => void)[] | undefined = undefined
  readonly #owner: OperationOwner
  readonly #resolve: (reply: Uint8Array) => void
  readonly #reject: (error: KvError) => void

  constructor(
    options: OperationOptions,
    owner: OperationOwner,
    /** Throws if the reply cannot be decoded. */
    resolve: (reply: Uint8Array) => void,
    reject: (error: KvError) => void,
  ) {
    super()
    const { request, resumes } = options
    this.request = request
    this.timeoutMs = options.timeoutMs
    this.sinceMs = options.nowMs
    this.attemptStartMs = options.nowMs
    this.deadlineMs = options.nowMs + options.timeoutMs
    this.wire = { id: 0, [request.kind]: request.body }
    if (request.isWrite) this.wire.sequence = options.sequence
    if (resumes) {
      this.wire.sequence = resumes.wire.sequence ?? 0
      this.wire.seen = resumes.wire.seen ?? 0
      this.#taint()
    }
    this.#owner = owner
    this.#resolve = resolve
    this.#reject = reject
  }

  get key(): Uint8Array {
    return this.request.key
  }

  get isStale(): boolean {
    return this.request.isStale
  }

  get bytes(): number {
    return this.request.body.length
  }

  /** It keeps a lock or lease alive, so it must not wait for the other operations. */
  get isRenewal(): boolean {
    return this.request.kind === 'renew'
  }

  /** Whether a node may have applied it. */
  get mayBeApplied(): boolean {
    return this.request.isWrite && (this.#isTainted || this.state === 'written')
  }

  /** It is derived, because only timeouts and failovers read it, whereas every request would have to write it. */
  get state(): OperationState {
    if (this.pipeline !== undefined) return 'written'
    if (this.queue?.has(this)) return 'queued'
    if (!this.hasRoom) return 'waiting'
    return this.address === undefined ? 'unconnected' : 'backingOff'
  }

  get isTainted(): boolean {
    return this.#isTainted
  }

  /**
   * Prepares an attempt with the range's latest known `position`. A write that may have been applied keeps its original
   * `seen`, from which the range determines whether its record could have been evicted.
   */
  startAttempt(position: number, nowMs: number): void {
    this.attemptStartMs = nowMs
    if (this.request.isWrite && !this.#isTainted) this.wire.seen = position
    const leftMs = this.deadlineMs - nowMs
    if (leftMs < NODE_TIMEOUT_MS) this.wire.timeoutMs = Math.max(1, Math.floor(leftMs))
  }

  whenSettled(run: () => void): void {
    ;(this.#onSettled ??= []).push(run)
  }

  start(): void {
    this.#owner.start(this)
  }

  override ring(): void {
    this.#owner.expired(this)
  }

  answer(reply: Uint8Array): void {
    if (!this.#settle()) return
    this.#owner.wasServed = true
    try {
      this.#resolve(reply)
    } catch (thrown) {
      // The operation succeeded, but its reply is malformed.
      this.#reject(new KvError('InternalError', `unreadable reply: ${toKvError(thrown).message}`, { cause: thrown }))
    }
  }

  /** Handles a failed attempt. Returns true to retry; otherwise the operation is settled. */
  retriesAfter(error: KvError): boolean {
    if (this.isSettled) return false
    if (error.applied === 'unknown' && this.request.isWrite) this.#taint()
    if (!isRetryableIfIdempotent(error)) {
      this.fail(error)
      return false
    }
    this.attempts++
    this.lastError = error
    return true
  }

  /** Fails the operation, with `OutcomeUnknown` if an earlier attempt may have been applied. */
  fail(error: KvError): void {
    const { mayBeApplied } = this
    if (!this.#settle()) return
    this.isInDoubt =
      mayBeApplied && !this.isOutsideWindow && (isRetryableIfIdempotent(error) || error.code === 'Cancelled')
    if (this.#isTainted && error.applied === 'no') {
      const message = `an earlier attempt may have been applied; the last one failed: ${error.message}`
      this.#reject(new KvError('OutcomeUnknown', message, { hint: readBackHint, cause: error }))
    } else {
      this.#reject(error)
    }
  }

  #taint(): void {
    this.#isTainted = true
    this.wire.retry = true
  }

  #settle(): boolean {
    if (this.isSettled) return false
    this.isSettled = true
    this.pipeline?.forget(this)
    this.queue?.delete(this)
    if (this.#onSettled) for (const run of this.#onSettled) run()
    this.#owner.settled(this)
    return true
  }
}
