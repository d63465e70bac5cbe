/** Connects snapshot transfers in both directions to the replica's state machine and Raft core. */
import { type Boundary, KvError, type Log, type LogIndex, shortRangeId, type StoreId } from '@base-kv/base'
import { addedAt, type Member, type RaftStatus, type SnapshotMeta } from '@base-kv/raft'
import type { Storage } from '@base-kv/storage'
import type { Applier } from '../apply/applier.ts'
import { commitReshapes } from '../change/logged-reshapes.ts'
import { logBytesMaxOf } from '../log/log-budget.ts'
import type { ReplicatedState } from '../range-state.ts'
import type { ReadPath } from '../read/read-path.ts'
import type { ReplicaContext } from '../replica-context.ts'
import type { Install } from '../replica-host.ts'
import { RemoteSends, type SendAdvice, type SendReport } from './remote-sends.ts'
import { SnapshotIn, type SnapshotInHost } from './snapshot-in.ts'
import type { LoadedSnapshot, SnapshotPart, SnapshotRequest, SnapshotStream } from './snapshot-transfer.ts'
import { type SendProgress, SnapshotsOut } from './snapshots-out.ts'

const NO_ADVICE: SendAdvice = { isUrgent: false, mayBeResumed: true }

export class ReplicaSnapshots {
  readonly incoming: SnapshotIn
  readonly outgoing: SnapshotsOut
  readonly #context: ReplicaContext
  readonly #reads: ReadPath
  readonly #remote = new RemoteSends()
  /** What the leader last said about this replica's snapshots, or what this replica knew when it led. */
  #advice: SendAdvice = NO_ADVICE
  /** When the next report to the leader is due; null if the last one said that nothing is being sent. */
  #reportDueMs: number | null = null

  constructor(context: ReplicaContext, { applier, reads }: { readonly applier: Applier; readonly reads: ReadPath }) {
    this.#context = context
    this.#reads = reads
    this.incoming = new SnapshotIn(context.id, new SnapshotInstaller(context, applier))
    const { host } = context
    this.outgoing = new SnapshotsOut({
      host: host.host,
      nowMs: () => context.nowMs(),
      opened: () => this.#report(),
    })
  }

  /**
   * Streams the state applied when the stream is first read, or resumes an earlier stream.
   * @throws KvError
   */
  async *send(request: SnapshotRequest): AsyncGenerator<SnapshotPart> {
    const context = this.#context
    // The request often overtakes the entry that added its receiver. A refusal would delay the copy until the next offer.
    if (!context.isLeader && !request.resume && context.state)
      await new Promise((resolve) => this.#reads.whenApplied(request.indexMin, resolve))
    yield* this.outgoing.send(request, () => {
      const { data, state, applied, hasUnflushedReshape } = context.machine
      // A new member must start at or after the entry that added it: it has no mergee for an earlier merge, and is no
      // member of the right half of an earlier split. A leader that is still replaying its log may not be that far.
      const { commit, configIndex } = context.status()
      const indexMin = Math.max(request.indexMin, Math.min(commit, configIndex))
      if (context.closed) throw context.closed
      if (!data || !state || applied < indexMin || this.incoming.installing) {
        throw new KvError(
          'TryLater',
          `range ${shortRangeId(context.id)} has applied log entry ${applied} here, but entry ${indexMin} is needed`,
        )
      }
      if (hasUnflushedReshape) {
        throw new KvError('TryLater', `range ${shortRangeId(context.id)} has not flushed its last split or merge here`)
      }
      context.host.counters.snapshotsSent++
      return {
        view: data.readView(),
        state,
        provenance: data.provenance,
        bytes: context.dataBytes,
        failed: (thrown) => this.#reads.failed(thrown),
      }
    })
  }

  /**
   * Whether the outgoing snapshots get the rate of repair: the range lacks a working voter, or its writes outrun the copy.
   */
  get isUrgent(): boolean {
    const { id, closed, host } = this.#context
    return !closed && (this.#currentAdvice().isUrgent || host.isLogNearLimit(id))
  }

  /**
   * The lowest index of a snapshot that is being sent, here or as reported to this leader. The log after it must be kept.
   */
  get pulledIndex(): LogIndex | null {
    return this.#remote.oldest('oldestIndex', this.outgoing.oldestIndex, this.#context.nowMs())
  }

  /** The same for the snapshots that their receivers may still be installing. */
  get sentIndex(): LogIndex | null {
    return this.#remote.oldest('oldestSentIndex', this.outgoing.oldestSentIndex, this.#context.nowMs())
  }

  get sendProgress(): SendProgress {
    const [own, remote] = [this.outgoing.progress, this.#remote.progress]
    return { begun: own.begun + remote.begun, atMs: Math.max(own.atMs, remote.atMs) }
  }

  /** @returns null if this replica does not lead */
  onReport(from: StoreId, report: SendReport): SendAdvice | null {
    if (!this.#context.isLeader) return null
    this.#remote.add(from, report, this.#context.nowMs())
    return this.#currentAdvice()
  }

  onAdvice(from: StoreId, advice: SendAdvice): void {
    if (from === this.#context.leader && this.#reportDueMs !== null) this.#advice = advice
  }

  /** Whether a snapshot is being received or installed. */
  get isPulling(): boolean {
    return this.incoming.underWay
  }

  /** Aborts the incoming snapshot, unless its installation has begun. */
  abortPull(why: string): void {
    this.incoming.discard(new KvError('TryLater', why))
  }

  /**
   * Ends stalled transfers. An idle outgoing one blocks log compaction and hibernation, so it ends at once if the log is
   * too long or no member can resume it.
   */
  expire(nowMs: number): void {
    if (this.outgoing.count > 0)
      this.outgoing.expire(this.#mayBeResumed() ? this.#context.options.compaction.patienceMs : 0)
    if (this.#reportDueMs !== null && nowMs >= this.#reportDueMs) this.#report()
    this.incoming.abortIfStalled(nowMs, this.#context.leader)
  }

  #mayBeResumed(): boolean {
    const { id, storage, dataBytes, leader } = this.#context
    if (storage.log.bytes(id) >= logBytesMaxOf(dataBytes)) return false
    // Without a leader, this replica may be elected again.
    if (leader === null) return true
    return this.#currentAdvice().mayBeResumed
  }

  #currentAdvice(): SendAdvice {
    const { id, isLeader, host } = this.#context
    if (!isLeader) return this.#advice
    const status = this.#context.status()
    return (this.#advice = {
      isUrgent: isShortOfVoters(this.#context, status) || host.isLogNearLimit(id),
      // Members pull only while the leader's log cannot serve them.
      mayBeResumed: status.progress.some(({ state, match }) => state === 'snapshot' || match < status.snapshotIndex),
    })
  }

  /** Tells the leader what this replica is sending. The last report says that it has finished. */
  #report(): void {
    const { id, isLeader, leader, state, host, options } = this.#context
    const { oldestIndex, oldestSentIndex, progress } = this.outgoing
    const nowMs = this.#context.nowMs()
    const isOver = oldestIndex === null && oldestSentIndex === null
    this.#reportDueMs = isOver ? null : nowMs + options.raft.electionTimeoutMs
    if (isOver) this.#advice = NO_ADVICE
    if (isLeader || leader === null || !state) return
    const stalledMs = Math.min(nowMs - progress.atMs, Number.MAX_SAFE_INTEGER)
    host.reportSends(id, leader, { oldestIndex, oldestSentIndex, begun: progress.begun, stalledMs })
  }
}

/** On the leader: whether the range is gaining a voter, or has one that does not work. */
function isShortOfVoters({ target, host, aliveMs }: ReplicaContext, { config, progress }: RaftStatus): boolean {
  if ((target?.voters.length ?? 0) > config.voters.length) return true
  if (config.voters.some((voter) => host.stalledVoter([voter]) ?? host.voterLowOnSpace([voter]))) return true
  return progress.some(({ voter, state, silentMs }) => voter && (state !== 'replicate' || silentMs > aliveMs))
}

class SnapshotInstaller implements SnapshotInHost {
  readonly storage: Storage
  readonly log: Log
  readonly #context: ReplicaContext
  readonly #applier: Applier

  constructor(context: ReplicaContext, applier: Applier) {
    this.storage = context.storage
    this.log = context.logger
    this.#context = context
    this.#applier = applier
  }

  nowMs(): number {
    return this.#context.nowMs()
  }

  addedAt(): number {
    return addedAt(this.#context.self.replica)
  }

  pull(from: Member, request: SnapshotRequest): SnapshotStream {
    return this.#context.host.pullSnapshot(this.#context.id, from, request)
  }

  mayInstall(arriving: Boundary): boolean {
    return this.#context.host.mayInstall(this.#context.handle, arriving)
  }

  freesSpace(arriving: ReplicatedState): boolean {
    return this.#context.state === null && this.#context.host.hasOutdatedCopy(arriving)
  }

  takeOver(arriving: ReplicatedState, install: Install): Promise<void> {
    return this.#context.host.takeOver(this.#context.handle, arriving, install)
  }

  progressed(): void {
    this.#context.raft.snapshotProgressed(this.nowMs())
  }

  installed({ snapshot, state }: LoadedSnapshot): void {
    const { id, machine, proposals, raft, host, handle } = this.#context
    try {
      machine.replace(this.storage.data.range(id), state, snapshot.index)
    } catch (thrown) {
      if (!(thrown instanceof KvError)) throw thrown
      this.#context.markCorrupt(thrown.message)
      return
    }
    this.#applier.skipTo(snapshot.index)
    proposals.skippedTo(snapshot.index)
    raft.snapshotInstalled(this.nowMs(), snapshot)
    host.moved(handle)
    this.#context.host.counters.snapshotsInstalled++
    this.#context.descriptorChanged()
  }

  failed(): void {
    this.#context.host.counters.snapshotsFailed++
    this.#context.raft.snapshotFailed(this.nowMs())
  }

  postponed(offered: SnapshotMeta): void {
    this.#context.raft.snapshotFailed(this.nowMs())
    commitReshapes(this.#context, offered)
  }

  ended(): void {
    this.#context.schedule()
  }
}
