/** What the store asks of the two local replicas in a merge, whether or not they lead. */
import { type LogIndex, logIndex, type StoreId } from '@base-kv/base'
import type { Pair } from '@base-kv/storage'
import type { CoprocessorHost } from '../apply/coprocessor-host.ts'
import type { ReplicaContext } from '../replica-context.ts'
import { frozenFor, type MergeName } from './frozen-for.ts'
import { undecided } from './merge-apply.ts'
import type { MergeCoordinator } from './merge-coordinator.ts'
import type { MergeMessage } from './merge-message.ts'
import type { Place } from './merge-task.ts'

export class MergeParticipant {
  readonly #context: ReplicaContext
  readonly #coordinator: MergeCoordinator

  constructor(context: ReplicaContext, coordinator: MergeCoordinator) {
    this.#context = context
    this.#coordinator = coordinator
  }

  /** Handles a message from the other range, whose leader is on store `sender`. */
  receive(message: MergeMessage, sender: StoreId): void {
    if (!this.#context.closed) this.#coordinator.receive(message, sender)
  }

  /** The merge for which this mergee is frozen, or will be once it has applied its log. */
  get frozenFor(): MergeName | null {
    const { id, state, machine, storage } = this.#context
    // While a snapshot is being installed, the log may begin after the applied index.
    const applied = logIndex(Math.max(machine.applied, storage.log.snapshot(id).index))
    return state && frozenFor(state, storage.log.reader(id), { applied, last: storage.log.lastIndex(id) })
  }

  /** Whether this merger has applied the outcome of the merge that it prepared at index `task`. */
  hasDecided(task: LogIndex): boolean {
    const { state, machine, isLeader, hasAppliedOwnTerm } = this.#context
    if (state !== null && undecided(state, task) !== null) return false
    // A recovery may have lost the prepare entry. A leader that has applied an entry of its own term has missed nothing.
    return machine.applied >= task || (isLeader && hasAppliedOwnTerm)
  }

  /**
   * Commits the mergee's log up to `place`, which the merger's log proves.
   * @returns false if the entry is missing
   */
  learnCommit(place: Place): boolean {
    const { raft } = this.#context
    const before = raft.commit
    const hasEntry = raft.learnCommit(this.#context.nowMs(), place.index, place.term)
    // The merger runs again whenever the mergee does, so scheduling unconditionally would loop forever.
    if (raft.commit > before) this.#context.schedule()
    return hasEntry
  }

  get service(): CoprocessorHost {
    return this.#context.machine.service
  }

  /**
   * The records of the mergee's deduplication table.
   * @throws KvError Corrupt
   */
  requestRecords(): Iterable<Pair> {
    return this.#context.machine.requests?.records() ?? []
  }
}
