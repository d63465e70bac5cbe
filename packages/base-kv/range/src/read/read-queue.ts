/**
 * Pending reads. They wait first for a quorum to confirm the leader, in the store's leadership check or in the range's
 * own ReadIndex round, and then for the state machine to apply the confirmed index.
 */
import { KvError, limits, type LogIndex, PendingMap } from '@base-kv/base'
import { complete } from '../write/proposals.ts'

/** Called once: with an error, or with null when the state is fresh enough to answer. */
export type ReadCallback = (error: KvError | null) => void

/** This many consecutive single-read rounds indicate that reads are not concurrent. */
const LONE_ROUNDS = 4

const takeAll = <V extends object>(map: PendingMap<number, V>): V[] => Array.from(map, ([key]) => map.take(key) as V)

export class Reads {
  #collected: ReadCallback[] = []
  // Reads that wait for the store's leadership check: those not yet in a batch, and the batches in flight.
  #unbatched: ReadCallback[] = []
  readonly #batches = new PendingMap<number, readonly ReadCallback[]>()
  #lastBatch = 0
  readonly #asked = new PendingMap<number, readonly ReadCallback[]>()
  // Waiting for apply; few at a time, so order does not matter.
  #confirmed: { readonly index: LogIndex; readonly callbacks: readonly ReadCallback[] }[] = []
  #count = 0
  // Number of consecutive latest rounds that served a single read.
  #loneRounds = 0

  /** Whether one read is waiting and recent reads were not concurrent, so that batching would only add latency. */
  get isLone(): boolean {
    return this.#collected.length === 1 && this.#asked.size === 0 && this.#loneRounds >= LONE_ROUNDS
  }

  get hasCollected(): boolean {
    return this.#collected.length > 0
  }

  /** Queues a read for the next ReadIndex round. */
  collect(callback: ReadCallback): void {
    if (this.#hasRoom(callback)) this.#collected.push(callback)
  }

  /**
   * Queues a read for the store's next leadership check.
   * @returns false if it was rejected
   */
  collectForBatch(callback: ReadCallback): boolean {
    if (!this.#hasRoom(callback)) return false
    this.#unbatched.push(callback)
    return true
  }

  /** Returns the batch's number. Follow with `confirmBatch` or `requeueBatch`, which do nothing after `close`. */
  takeBatch(): number {
    this.#batches.set(++this.#lastBatch, this.#unbatched)
    this.#unbatched = []
    return this.#lastBatch
  }

  confirmBatch(batch: number, index: LogIndex): void {
    const callbacks = this.#batches.take(batch)
    if (callbacks) this.#confirmed.push({ index, callbacks })
  }

  /** Queues the reads for the next ReadIndex round. */
  requeueBatch(batch: number): void {
    const callbacks = this.#batches.take(batch)
    if (callbacks) this.#collected = this.#collected.concat(callbacks)
  }

  /** A read that a lease has confirmed already. */
  collectConfirmed(index: LogIndex, callback: ReadCallback): void {
    if (this.#hasRoom(callback)) this.#confirmed.push({ index, callbacks: [callback] })
  }

  take(): readonly ReadCallback[] {
    const callbacks = this.#collected
    this.#collected = []
    this.#loneRounds = callbacks.length === 1 ? this.#loneRounds + 1 : 0
    return callbacks
  }

  asked(request: number, callbacks: readonly ReadCallback[]): void {
    this.#asked.set(request, callbacks)
  }

  confirmed(request: number, index: LogIndex): void {
    const callbacks = this.#asked.take(request)
    if (callbacks) this.#confirmed.push({ index, callbacks })
  }

  /** Runs the reads whose index is at most `applied`, or fails them with `refusal`. */
  serve(applied: LogIndex, refusal: KvError | null): void {
    if (this.#confirmed.length === 0) return
    const ready = this.#confirmed.filter((entry) => entry.index <= applied)
    if (ready.length === 0) return
    this.#confirmed = this.#confirmed.filter((entry) => entry.index > applied)
    for (const { callbacks } of ready) this.#run(callbacks, refusal)
  }

  abort(request: number, error: KvError): void {
    const callbacks = this.#asked.take(request)
    if (callbacks) this.#run(callbacks, error)
  }

  refuse(callbacks: readonly ReadCallback[], error: KvError): void {
    this.#run(callbacks, error)
  }

  /** Fails all pending reads. They have no effects, so callers can retry on another node. */
  close(error: KvError): void {
    this.takeBatch()
    const all = [
      this.take(),
      ...takeAll(this.#batches),
      ...takeAll(this.#asked),
      ...this.#confirmed.map((entry) => entry.callbacks),
    ]
    this.#confirmed = []
    for (const callbacks of all) this.#run(callbacks, error)
  }

  #hasRoom(callback: ReadCallback): boolean {
    if (this.#count < limits.pendingReadsMax) {
      this.#count++
      return true
    }
    callback(
      new KvError('TryLater', `${this.#count} reads are already pending`, {
        hint: "retry with backoff: the range's queue is full",
      }),
    )
    return false
  }

  #run(callbacks: readonly ReadCallback[], error: KvError | null): void {
    this.#count -= callbacks.length
    for (const callback of callbacks) complete(callback, error, null)
  }
}
