/**
 * What one replica does in one turn: hands its core what was collected, and carries out what the core asks for. A turn is
 * synchronous and ends quickly; everything that takes time calls back and asks for another one.
 *
 * Applying what is committed is the second half of a turn: messages and writes of the first half are on their way by then,
 * so that peers and the disk work meanwhile.
 */
import { killPoint, KvError } from '@base-kv/base'
import { EntryType, type Ready } from '@base-kv/raft'
import type { Applier } from '../apply/applier.ts'
import { encodeCommands } from '../log/command-batch.ts'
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

/** What waits here to be written. */
export interface Writes {
  /** Commands without an answer, and those of them that a turn would propose, if it may. */
  readonly waiting: number
  readonly ready: number
  /** A command of the range's own is among them: a neighbour may be frozen until it is committed. */
  readonly areUrgent: boolean
}

export class ReadyCycle implements Writes {
  readonly #context: ReplicaContext
  readonly #parts: CycleParts

  constructor(context: ReplicaContext, parts: CycleParts) {
    this.#context = context
    this.#parts = parts
  }

  /**
   * One entry after the other, unless much has been collected: an entry costs every member a sync and two messages,
   * however few commands ride in it.
   */
  get mayPropose(): boolean {
    const { raft, proposals } = this.#context
    return proposals.hasCollected && (raft.lastIndex === raft.commit || proposals.isMuch)
  }

  get waiting(): number {
    return this.#context.proposals.waiting
  }

  get ready(): number {
    return this.mayPropose ? this.#context.proposals.collected : 0
  }

  get areUrgent(): boolean {
    return this.#context.proposals.hasOwn
  }

  /** `mayPropose`: as the store decides, so that what is proposed now is not kept waiting. */
  run(mayPropose: boolean): void {
    const { raft } = this.#context
    const { reads } = this.#parts
    const now = this.#context.nowMs()
    this.#catchCorruption(() => {
      // What arrived comes first: it may commit the entry that the next one waits for.
      if (raft.hasReady()) this.#handle(raft.ready(now))
      if (mayPropose) this.#proposeCollected(now)
      if (reads.hasCollected) reads.ask(now)
      if (raft.hasReady()) this.#handle(raft.ready(now))
    })
  }

  /** Applies what is committed and answers whoever waits for it. */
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
      const changesMembers = entries.some(({ type }) => type === EntryType.config)
      storage.log.append(
        this.#context.id,
        { hardState: ready.hardState, truncateFrom: ready.truncateFrom, entries },
        () => {
          if (this.#context.closed) return
          if (changesMembers) killPoint('members.logged')
          if (persistId !== 0) raft.persisted(this.#context.nowMs(), persistId)
          if (messagesAfterPersist.length > 0) this.#context.host.send(this.#context.id, messagesAfterPersist)
          this.#context.schedule('atFlush')
        },
      )
    }
    applier.queue.push(ready.committed)
    if (ready.pullSnapshot) snapshotIn.begin(ready.pullSnapshot.from, ready.pullSnapshot.snapshot)
    reads.take(ready)
  }
}
