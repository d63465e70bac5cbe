/** Connects snapshot transfers in both directions to the replica's state machine and Raft core. */
import { type Boundary, KvError, type Log, shortRangeId } from '@base-kv/base/internal'
import type { Member, SnapshotMeta } from '@base-kv/raft/internal'
import type { Storage } from '@base-kv/storage/internal'
import type { Applier } from '../apply/applier.ts'
import { commitReshapes } from '../change/logged-reshapes.ts'
import { logBytesMaxOf } from '../log/log-budget.ts'
import type { ReplicatedState } from '../range-state.ts'
import type { ReadPath } from '../read/read-path.ts'
import type { ReplicaContext } from '../replica-context.ts'
import type { Install } from '../replica-host.ts'
import { SnapshotIn, type SnapshotInHost } from './snapshot-in.ts'
import type { LoadedSnapshot, SnapshotPart, SnapshotRequest, SnapshotStream } from './snapshot-transfer.ts'
import { SnapshotsOut } from './snapshots-out.ts'

export class ReplicaSnapshots {
  readonly incoming: SnapshotIn
  readonly outgoing: SnapshotsOut
  readonly #context: ReplicaContext
  readonly #reads: ReadPath
  #wasShortOfVoters = false

  constructor(context: ReplicaContext, { applier, reads }: { readonly applier: Applier; readonly reads: ReadPath }) {
    this.#context = context
    this.#reads = reads
    this.incoming = new SnapshotIn(context.id, new SnapshotInstaller(context, applier))
    const { host, reading } = context.host
    this.outgoing = new SnapshotsOut({
      host,
      nowMs: () => context.nowMs(),
      pace: (bytes) => reading.pace(bytes, this.isUrgent),
    })
  }

  /**
   * Streams the state applied when the stream is first read, or resumes an earlier stream.
   * @throws KvError
   */
  send(request: SnapshotRequest): AsyncGenerator<SnapshotPart> {
    const context = this.#context
    return this.outgoing.send(request, () => {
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
        checkFiles: (pace) => data.checkFiles(pace),
        failed: (thrown) => this.#reads.failed(thrown),
      }
    })
  }

  /**
   * Whether the outgoing snapshots get the rate of repair: the range lacks a working voter, or its writes outrun the copy.
   * @internal
   */
  get isUrgent(): boolean {
    const { id, closed, isLeader, host } = this.#context
    if (closed) return false
    // A former leader finishes its snapshots, but no longer knows the state of the voters.
    if (isLeader) this.#wasShortOfVoters = this.#isShortOfVoters()
    return this.#wasShortOfVoters || host.isLogNearLimit?.(id) === true
  }

  #isShortOfVoters(): boolean {
    const { config, progress } = this.#context.status()
    const { target, host, aliveMs } = this.#context
    if ((target?.voters.length ?? 0) > config.voters.length) return true
    if (config.voters.some((voter) => host.stalledVoter?.([voter]) ?? host.voterLowOnSpace([voter]))) return true
    return progress.some(({ voter, state, silentMs }) => voter && (state !== 'replicate' || silentMs > aliveMs))
  }

  /** Whether a snapshot is being received or installed. */
  get isPulling(): boolean {
    return this.incoming.underWay
  }

  /** Aborts the incoming snapshot, unless its installation has begun. */
  abortPull(why: string): void {
    this.incoming.giveUpThis(new KvError('TryLater', why))
  }

  /**
   * Ends stalled transfers. An idle outgoing one blocks log compaction and hibernation, so it ends at once if the log is
   * too long or no member can resume it.
   */
  expire(nowMs: number): void {
    const { id, storage, options } = this.#context
    if (this.outgoing.count > 0) {
      const keepsIdle = storage.log.bytes(id) < logBytesMaxOf(this.#context.dataBytes) && this.#mayBeResumed()
      this.outgoing.expire(keepsIdle ? options.compaction.patienceMs : 0)
    }
    this.incoming.giveUpWhenStalled(nowMs, this.#context.leader)
  }

  /** Members pull only from the leader, and only while its log cannot serve them. */
  #mayBeResumed(): boolean {
    const { isLeader, leader } = this.#context
    // Without a leader, this replica may be elected again.
    if (!isLeader) return leader === null
    const { progress, snapshotIndex } = this.#context.status()
    return progress.some(({ state, match }) => state === 'snapshot' || match < snapshotIndex)
  }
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
