/**
 * One leader's part in a backup or a read snapshot: pin a view of the applied state, then prove that it is still current.
 * Pausing proposals only lets that proof succeed under load. Correctness does not depend on the pause.
 */
import { KvError, type LogIndex, shortRangeId, type Term } from '@base-kv/base'
import type { RangeView } from '@base-kv/storage'
import type { Coprocessor } from '../apply/coprocessor.ts'
import type { ReplicatedState } from '../range-state.ts'
import * as refuse from '../refusals.ts'
import type { ReplicaContext } from '../replica-context.ts'
import type { ReplicaParts } from '../replica-parts.ts'

/** Stays readable when the replica is split, merged or removed. Its owner must close `view`. */
export interface PinnedRange {
  readonly view: RangeView
  readonly state: ReplicatedState
  /** Its state matches the view only while the hold lasts. */
  readonly coprocessor: Coprocessor
}

export class BackupHold {
  readonly #context: ReplicaContext
  readonly #parts: ReplicaParts
  #pinned: { readonly index: LogIndex; readonly term: Term } | null = null
  #isHolding = true

  constructor(context: ReplicaContext, parts: ReplicaParts) {
    this.#context = context
    this.#parts = parts
    context.proposalHolds++
  }

  /**
   * Waits until the entries in flight are applied, then pins a view.
   * @throws KvError TryLater
   */
  async pin(): Promise<PinnedRange> {
    const context = this.#context
    const { id, raft, machine } = context
    while (this.#isHolding && context.isLeader && machine.applied < raft.lastIndex) await this.#parts.waiters.next()
    const { data, state } = machine
    if (!context.isLeader || !data || !state) throw refuse.notLeader(context)
    if (!this.#isHolding)
      throw new KvError('TryLater', `range ${shortRangeId(id)} did not commit its pending writes in time`)
    this.#pinned = { index: machine.applied, term: raft.term }
    return { view: data.readView(), state, coprocessor: context.host.coprocessor }
  }

  /**
   * Resolves if the range committed nothing between `pin` and this call: the log has not grown, and a quorum read shows
   * that no later leader existed. A frozen range fails that read. Releases the hold at once.
   * @throws KvError TryLater
   */
  confirm(): Promise<void> {
    const { id, raft } = this.#context
    const isUnchanged = raft.lastIndex === this.#pinned?.index
    return new Promise((resolve, reject) => {
      this.#parts.reads.read('linearizable', (error) => {
        if (!error && isUnchanged && this.#context.raft.term === this.#pinned?.term) resolve()
        else reject(error ?? new KvError('TryLater', `range ${shortRangeId(id)} changed before its view was confirmed`))
      })
      this.release()
    })
  }

  /** Resumes proposals. Idempotent. */
  release(): void {
    if (!this.#isHolding) return
    this.#isHolding = false
    this.#context.proposalHolds--
    this.#context.schedule()
  }
}
