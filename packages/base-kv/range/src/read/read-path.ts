/**
 * The read path: admits stale, lease and linearizable (ReadIndex) reads, and runs them when the state is fresh enough.
 */
import { KvError, type LogIndex, type Term } from '@base-kv/base'
import type { Member, Ready } from '@base-kv/raft'
import type { Leadership } from '../cycle/leadership.ts'
import type { ReadBatch } from './read-batch.ts'
import { Reads, type ReadCallback } from './read-queue.ts'
import * as refuse from '../refusals.ts'
import { othersDecide } from '../membership/repair.ts'
import type { ReplicaContext } from '../replica-context.ts'

export type ReadConsistency = 'linearizable' | 'lease' | 'stale'

export class ReadPath {
  readonly #context: ReplicaContext
  readonly #leadership: Leadership
  readonly #reads = new Reads()

  constructor(context: ReplicaContext, leadership: Leadership) {
    this.#context = context
    this.#leadership = leadership
  }

  get hasCollected(): boolean {
    return this.#reads.hasCollected
  }

  read(consistency: ReadConsistency, callback: ReadCallback): void {
    const { raft, machine } = this.#context
    const refusal = this.#refusal(consistency)
    if (refusal) {
      callback(refusal)
      return
    }
    if (consistency === 'stale') {
      callback(null)
      return
    }
    if (consistency === 'lease') {
      const index = raft.leaseReadIndex(this.#context.nowMs())
      if (index !== null) {
        if (machine.applied >= index) callback(null)
        else this.#reads.collectConfirmed(index, callback)
        return
      }
    }
    const { host, handle, options } = this.#context
    // Only a heartbeat round renews a lease.
    if (consistency !== 'lease' || !options.raft.lease) {
      if (this.#reads.collectForBatch(callback)) host.checkLeader(handle)
      return
    }
    this.#reads.collect(callback)
    this.#context.schedule(this.#reads.isLone ? 'atOnce' : 'soon')
  }

  query(kind: number, body: Uint8Array): Uint8Array | Promise<Uint8Array> {
    const { service } = this.#context.machine
    try {
      const answer = service.query(kind, body)
      return answer instanceof Promise ? answer.catch((thrown: unknown) => this.failed(thrown)) : answer
    } catch (thrown) {
      return this.failed(thrown)
    }
  }

  /** Takes the reads that wait for the store's leadership check; null if this replica no longer leads. */
  takeBatch(): ReadBatch | null {
    const { id, self, raft, closed } = this.#context
    if (closed) return null
    const batch = this.#reads.takeBatch()
    const fallBack = (): void => {
      this.#reads.requeueBatch(batch)
      if (!this.#context.closed) this.#context.schedule()
    }
    if (raft.role !== 'leader') {
      fallBack()
      return null
    }
    // The check would work on a hibernating range too, but only an awake one replaces a silent leader quickly.
    raft.wake(this.#context.nowMs())
    if (raft.hasReady()) this.#context.schedule()
    const { term } = raft
    const confirm = (followers: readonly Member[]): boolean => {
      const index = raft.confirmedReadIndex(term, followers)
      if (index === null) return false
      this.#reads.confirmBatch(batch, index)
      this.serve()
      return true
    }
    return { range: id, leader: self, term, voters: raft.config.voters, confirm, fallBack }
  }

  /**
   * The read index for reads that arrived at `follower` before it confirmed that it follows this replica in `term`.
   * @param done receives null if this replica does not lead in that term
   */
  indexFor(follower: Member, term: Term, done: (index: LogIndex | null) => void): void {
    const { raft, machine } = this.#context
    if (raft.term !== term || this.#refusal('linearizable')) return done(null)
    const reply = (index: LogIndex): void => {
      // The follower's reads wait until it has applied the index.
      raft.announceUpTo(index)
      if (raft.hasReady()) this.#context.schedule()
      done(index)
    }
    const index = raft.confirmedReadIndex(term, [follower])
    if (index === null) return this.read('linearizable', (error) => (error ? done(null) : reply(machine.applied)))
    raft.wake(this.#context.nowMs())
    reply(index)
  }

  /** Calls `onReady` once the leader's read index is applied here, or with an error. */
  whenApplied(index: LogIndex, onReady: ReadCallback): void {
    this.#reads.collectConfirmed(index, onReady)
    this.serve()
  }

  /** Sends one ReadIndex request for all reads collected since the last one. */
  ask(nowMs: number): void {
    const callbacks = this.#reads.take()
    const result = this.#context.raft.readIndex(nowMs)
    if (result.ok) this.#reads.asked(result.request, callbacks)
    else this.#reads.refuse(callbacks, result.reason === 'notLeader' ? this.#notLeader() : refuse.readsFull())
  }

  take({ reads, readsAborted }: Ready): void {
    for (const { request, index } of reads) this.#reads.confirmed(request, index)
    if (readsAborted.length > 0) {
      const error = refuse.readAborted()
      for (const request of readsAborted) this.#reads.abort(request, error)
    }
    this.serve()
  }

  /** Runs the reads whose read index has been applied. */
  serve(): void {
    this.#reads.serve(this.#context.machine.applied, this.#frozen)
  }

  close(error: KvError): void {
    this.#reads.close(error)
  }

  /** Rethrows a query's error, after reporting it if it is corruption. */
  failed(thrown: unknown): never {
    if (thrown instanceof KvError && thrown.code === 'Corrupt' && !this.#context.closed) this.givesWay(thrown)
    throw thrown
  }

  /**
   * Takes this corrupt replica out of service if the other members have a quorum without it.
   * @returns whether it did
   */
  givesWay({ message }: KvError): boolean {
    const { raft, logger } = this.#context
    const othersGoOn =
      raft.role === 'leader'
        ? othersDecide(raft.status(this.#context.nowMs()), this.#context.aliveMs)
        : raft.leader !== null && this.#leadership.leaderlessMs < this.#context.aliveMs
    if (othersGoOn) this.#context.markCorrupt(message)
    else logger.error('stored data is corrupt', { range: this.#context.id, error: message })
    return othersGoOn
  }

  #refusal(consistency: ReadConsistency): KvError | null {
    const { raft, machine } = this.#context
    const ended = this.#context.closed
    if (ended) return ended
    if (!machine.state) return refuse.noData(this.#context.id)
    if (consistency !== 'stale' && raft.role !== 'leader') return this.#notLeader()
    if (!machine.state.confirmed) return refuse.notConfirmed()
    if (this.#context.isBelowServingLevel) return refuse.belowServingLevel(this.#context.id)
    return consistency === 'stale' ? null : this.#frozen
  }

  /** A frozen mergee refuses reads, because the merger may already be serving its keys. */
  get #frozen(): KvError | null {
    return this.#context.machine.state?.state === 'WaitingForMerge' ? refuse.frozen(this.#context.id) : null
  }

  #notLeader(): KvError {
    return refuse.notLeader(this.#context)
  }
}
