/**
 * The Ready cycle of one replica, as in etcd's Raft loop: pass queued commands and reads to the Raft core, then execute
 * the `Ready` batch that it returns. A cycle is synchronous; slow work completes by scheduling another one.
 *
 * Committed entries are applied in a second phase, so that the disk and the peers work in parallel with it.
 */
import { killPoint, KvError } from '@base-kv/base/internal'
import { EntryType, type Ready } from '@base-kv/raft/internal'
import type { Applier } from '../apply/applier.ts'
import { encodeCommands, isControlEntry } from '../log/command-batch.ts'
import type { Leadership } from './leadership.ts'
import type { ReadPath } from '../read/read-path.ts'
import type { SnapshotIn } from '../snapshot/snapshot-in.ts'
import type { ReplicaContext } from '../replica-context.ts'

interface CycleParts {
  readonly leadership: Leadership
  readonly reads: ReadPath
  readonly applier: Applier
  readonly snapshotIn: SnapshotIn
}

/** The replica's pending writes, as the scheduler sees them. */
export interface Writes {
  /** Number of unanswered commands. */
  readonly waiting: number
  /** Number of commands that the next cycle could propose. */
  readonly ready: number
  /**
   * A command is waiting that must not be delayed for batching, because keys are locked or a neighbour is frozen until it
   * commits.
   */
  readonly areUrgent: boolean
}

export class ReadyCycle implements Writes {
  readonly #context: ReplicaContext
  readonly #parts: CycleParts
  /** The last entry appended here that changes the range or its group, such as a split or a new leader's no-op. */
  lastControlIndex = 0

  constructor(context: ReplicaContext, parts: CycleParts) {
    this.#context = context
    this.#parts = parts
  }

  /**
   * Only one entry is in flight unless a large batch is waiting, because each entry costs every member a sync and two
   * messages, however few commands it holds.
   */
  get mayPropose(): boolean {
    const { raft, proposals, proposalHolds } = this.#context
    return proposals.hasCollected && proposalHolds === 0 && (raft.lastIndex === raft.commit || proposals.isBatchFull)
  }

  get waiting(): number {
    return this.#context.proposals.waiting
  }

  get ready(): number {
    return this.mayPropose ? this.#context.proposals.collected : 0
  }

  get areUrgent(): boolean {
    return this.#context.proposals.areUrgent
  }

  /** Runs the first phase. The scheduler clears `mayPropose` while commands should keep accumulating. */
  run(mayPropose: boolean): void {
    const { raft } = this.#context
    const { reads } = this.#parts
    const now = this.#context.nowMs()
    this.#catchCorruption(() => {
      // Handle received messages first: they may commit the entry that blocks the next proposal.
      if (raft.hasReady()) this.#handle(raft.ready(now))
      if (mayPropose) this.#proposeCollected(now)
      if (reads.hasCollected) reads.ask(now)
      if (raft.hasReady()) this.#handle(raft.ready(now))
    })
  }

  /** Applies committed entries and answers the writes and reads that wait for them. */
  apply(): void {
    const { raft, machine } = this.#context
    const { applier, reads, snapshotIn } = this.#parts
    this.#catchCorruption(() => {
      if (!snapshotIn.installing && applier.run()) {
        raft.applied(machine.applied)
        reads.serve()
      }
      if (raft.hasReady()) this.#context.schedule()
    })
  }

  #catchCorruption(work: () => void): void {
    try {
      work()
    } catch (thrown) {
      if (!(thrown instanceof KvError) || thrown.code !== 'Corrupt') throw thrown
      this.#context.markCorrupt(thrown.message)
    }
  }

  #proposeCollected(now: number): void {
    const { raft, proposals } = this.#context
    if (raft.role !== 'leader' || !this.mayPropose) return
    for (;;) {
      const taken = proposals.take()
      if (!taken) return
      const result = raft.propose(now, encodeCommands(taken.commands, taken.bytes))
      if (!result.ok) {
        proposals.putBack(taken)
        return
      }
      proposals.proposed(result, taken)
    }
  }

  #handle(ready: Ready): void {
    const { raft, storage } = this.#context
    const { applier, leadership, reads, snapshotIn } = this.#parts
    if (ready.statusChanged) {
      leadership.notice()
      this.#context.descriptorChanged()
    }
    if (ready.messages.length > 0) this.#context.host.send(this.#context.id, ready.messages)
    const { persistId, messagesAfterPersist, entries } = ready
    if (persistId !== 0 || messagesAfterPersist.length > 0) {
      for (const entry of entries) if (isControlEntry(entry)) this.lastControlIndex = entry.index
      const changesMembers = entries.some(({ type }) => type === EntryType.config)
      storage.log.append(
        this.#context.id,
        { hardState: ready.hardState, truncateFrom: ready.truncateFrom, entries },
        () => {
          if (this.#context.closed) return
          if (changesMembers) killPoint('members.logged')
          if (persistId !== 0) raft.persisted(this.#context.nowMs(), persistId)
          if (messagesAfterPersist.length > 0) this.#context.host.send(this.#context.id, messagesAfterPersist)
          if (raft.hasReady()) this.#context.schedule('atFlush')
        },
      )
    }
    applier.queue.push(ready.committed)
    if (ready.pullSnapshot) snapshotIn.begin(ready.pullSnapshot.from, ready.pullSnapshot.snapshot)
    reads.take(ready)
  }
}
