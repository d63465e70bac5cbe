/**
 * Pending reads. They wait first for a quorum to confirm the leader, in the store's leadership check or in the range's
 * own ReadIndex round, and then for the state machine to apply the confirmed index.
 */
import { KvError, limits, type LogIndex } from '@base-kv/base'
import { tell } from '../write/proposals.ts'

/** Called once: with an error, or with null when the state is fresh enough to answer. */
export type ReadTurn = (error: KvError | null) => void

/** This many consecutive single-read rounds indicate that reads are not concurrent. */
const LONE_ROUNDS = 4

export class Reads {
  #collected: ReadTurn[] = []
  // For the store's leadership check: not taken yet, and taken.
  #unbatched: ReadTurn[] = []
  readonly #batches = new Set<readonly ReadTurn[]>()
  readonly #asked = new Map<number, readonly ReadTurn[]>()
  // Waiting for apply; few at a time, so order does not matter.
  #confirmed: { readonly index: LogIndex; readonly turns: readonly ReadTurn[] }[] = []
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
  collect(turn: ReadTurn): void {
    if (this.#hasRoom(turn)) this.#collected.push(turn)
  }

  /** Queues a read for the store's next leadership check. @returns false if it was rejected */
  collectForBatch(turn: ReadTurn): boolean {
    if (!this.#hasRoom(turn)) return false
    this.#unbatched.push(turn)
    return true
  }

  /** Follow with `confirmBatch` or `requeueBatch`, which do nothing after `close`. */
  takeBatch(): readonly ReadTurn[] {
    const turns = this.#unbatched
    this.#unbatched = []
    this.#batches.add(turns)
    return turns
  }

  confirmBatch(turns: readonly ReadTurn[], index: LogIndex): void {
    if (this.#batches.delete(turns)) this.#confirmed.push({ index, turns })
  }

  /** Queues the reads for the next ReadIndex round. */
  requeueBatch(turns: readonly ReadTurn[]): void {
    if (this.#batches.delete(turns)) this.#collected = this.#collected.concat(turns)
  }

  /** A read that a lease has confirmed already. */
  collectConfirmed(index: LogIndex, turn: ReadTurn): void {
    if (this.#hasRoom(turn)) this.#confirmed.push({ index, turns: [turn] })
  }

  take(): readonly ReadTurn[] {
    const turns = this.#collected
    this.#collected = []
    this.#loneRounds = turns.length === 1 ? this.#loneRounds + 1 : 0
    return turns
  }

  asked(request: number, turns: readonly ReadTurn[]): void {
    this.#asked.set(request, turns)
  }

  confirmed(request: number, index: LogIndex): void {
    const turns = this.#asked.get(request)
    if (!turns) return
    this.#asked.delete(request)
    this.#confirmed.push({ index, turns })
  }

  /** Runs the reads whose index is at most `applied`, or fails them with `refusal`. */
  serve(applied: LogIndex, refusal: KvError | null): void {
    if (this.#confirmed.length === 0) return
    const ready = this.#confirmed.filter((entry) => entry.index <= applied)
    if (ready.length === 0) return
    this.#confirmed = this.#confirmed.filter((entry) => entry.index > applied)
    for (const { turns } of ready) this.#run(turns, refusal)
  }

  abort(request: number, error: KvError): void {
    const turns = this.#asked.get(request)
    if (!turns) return
    this.#asked.delete(request)
    this.#run(turns, error)
  }

  refuse(turns: readonly ReadTurn[], error: KvError): void {
    this.#run(turns, error)
  }

  /** Fails all pending reads. They have no effects, so callers can retry on another node. */
  close(error: KvError): void {
    this.takeBatch()
    const all = [this.take(), ...this.#batches, ...this.#asked.values(), ...this.#confirmed.map((entry) => entry.turns)]
    this.#batches.clear()
    this.#asked.clear()
    this.#confirmed = []
    for (const turns of all) this.#run(turns, error)
  }

  #hasRoom(turn: ReadTurn): boolean {
    if (this.#count < limits.pendingReadsMax) {
      this.#count++
      return true
    }
    turn(
      new KvError('TryLater', `${this.#count} reads are already pending`, {
        hint: "retry with backoff: the range's queue is full",
      }),
    )
    return false
  }

  #run(turns: readonly ReadTurn[], error: KvError | null): void {
    this.#count -= turns.length
    for (const turn of turns) tell(turn, error, null)
  }
}
