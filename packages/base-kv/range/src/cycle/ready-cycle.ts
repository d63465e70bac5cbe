/**
 * The Ready cycle of one replica, as in etcd's Raft loop: pass queued commands and reads to the Raft core, then execute
 * the `Ready` batch that it returns. A cycle is synchronous; slow work completes by scheduling another one.
 *
 * Committed entries are applied in a second phase, so that the disk and the peers work in parallel with it.
 */
import { killPoint, type StoreId } from '@base-kv/base'
import { EntryType, type Message, type Ready } from '@base-kv/raft'
import type { EntryTest } from '@base-kv/storage'
import type { Applier } from '../apply/applier.ts'
import { encodeCommands, isControlEntry } from '../log/command-batch.ts'
import { largeValueTest } from '../log/large-values.ts'
import type { Leadership } from './leadership.ts'
import type { ReadPath } from '../read/read-path.ts'
import type { SnapshotIn } from '../snapshot/snapshot-in.ts'
import type { SnapshotOffers } from '../snapshot/snapshot-offers.ts'
import type { ReplicaContext } from '../replica-context.ts'
import { extraEntries } from '../write/pipeline-depth.ts'

interface CycleParts {
  readonly leadership: Leadership
  readonly reads: ReadPath
  readonly applier: Applier
  readonly offers: SnapshotOffers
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
  readonly #hasLargeValues: EntryTest
  #extraEntries = 0

  constructor(context: ReplicaContext, parts: CycleParts) {
    this.#context = context
    this.#parts = parts
    this.#hasLargeValues = largeValueTest(context.host.coprocessor)
  }

  /** Only one entry is in flight, unless a large batch is waiting or the quorum is far away (pipeline-depth.ts). */
  get mayPropose(): boolean {
    const { raft, proposals, proposalHolds } = this.#context
    if (!proposals.hasCollected || proposalHolds > 0) return false
    return raft.lastIndex === raft.commit || proposals.isBatchFull || proposals.fillsEntry(this.#extraEntries)
  }

  /** Call it on each tick of a leader. */
  updatePipelineDepth(): void {
    const { raft, proposals, host, self } = this.#context
    if (proposals.waiting === 0) return
    const roundTripMs = (store: StoreId): number | null => (store === self.store ? 0 : host.roundTripMs(store))
    this.#extraEntries = extraEntries(raft.config.voters, roundTripMs)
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
    try {
      // Handle received messages first: they may commit the entry that blocks the next proposal.
      if (raft.hasReady()) this.#handle(raft.ready(now))
      if (mayPropose) this.#proposeCollected(now)
      if (reads.hasCollected) reads.ask(now)
      if (raft.hasReady()) this.#handle(raft.ready(now))
    } catch (thrown) {
      this.#context.failed(thrown)
    }
  }

  /** Applies committed entries and answers the writes and reads that wait for them. */
  apply(): void {
    const { raft, machine } = this.#context
    const { applier, reads, snapshotIn } = this.#parts
    try {
      if (!snapshotIn.installing && applier.run()) {
        raft.applied(machine.applied)
        reads.serve()
      }
      if (raft.hasReady()) this.#context.schedule()
    } catch (thrown) {
      this.#context.failed(thrown)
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
    const { applier, leadership, reads, offers, snapshotIn } = this.#parts
    if (ready.statusChanged) {
      leadership.notice()
      this.#context.descriptorChanged()
    }
    if (ready.messages.length > 0) this.#context.host.send(this.#context.id, offers.complete(ready.messages))
    if (ready.persistId !== 0 || ready.messagesAfterPersist.length > 0) this.#persist(ready)
    if (ready.committed.length > 0) applier.queue.push(ready.committed)
    if (ready.pullSnapshot) snapshotIn.begin(ready.pullSnapshot.from, ready.pullSnapshot.snapshot)
    reads.take(ready)
  }

  #persist(ready: Ready): void {
    const { id, raft, storage } = this.#context
    const { persistId, messagesAfterPersist } = ready
    let changesMembers = false
    for (const entry of ready.entries) {
      // Followers act on a split, a merge or a new leader's no-op, so they must not wait for the next heartbeat.
      if (isControlEntry(entry)) raft.announceUpTo(entry.index)
      if (entry.type === EntryType.config) changesMembers = true
    }
    const onDurable = (): void => {
      if (changesMembers && !this.#context.closed) killPoint('members.logged')
      this.#persisted(persistId, messagesAfterPersist)
    }
    storage.log.append(id, ready, onDurable, this.#hasLargeValues)
  }

  #persisted(persistId: number, messages: readonly Message[]): void {
    const context = this.#context
    if (context.closed) return
    if (persistId !== 0) context.raft.persisted(context.nowMs(), persistId)
    if (messages.length > 0) context.host.send(context.id, messages)
    if (context.raft.hasReady()) context.schedule('atFlush')
  }
}
