/**
 * The store's side of a replica: it delivers messages and ticks, runs Ready cycles and closes the replica.
 * No call waits for the disk, the network or another range; slow work completes by scheduling another cycle.
 */
import type { LogIndex, StoreId, Term } from '@base-kv/base'
import { type Config, type Entry, EntryType, type Member, type Message, MessageType, sameMember } from '@base-kv/raft'
import type { ReplicaCheck } from './check/replica-check.ts'
import { Heartbeats } from './cycle/heartbeats.ts'
import type { Writes } from './cycle/ready-cycle.ts'
import { hasReserve } from './disk-reserve.ts'
import { dataStalledSinceMs, usualSyncMs } from './sync-time.ts'
import { decodeCommands, firstKind, isControlEntry, needsOwnEntry } from './log/command-batch.ts'
import { compactLog } from './log/compaction.ts'
import { logBytesSoftOf } from './log/log-budget.ts'
import type { MoveAwayCause } from './membership/membership.ts'
import { MergeParticipant } from './merge/merge-participant.ts'
import type { ReadBatch } from './read/read-batch.ts'
import type { ReadCallback } from './read/read-queue.ts'
import * as refuse from './refusals.ts'
import type { ReplicaContext } from './replica-context.ts'
import type { ReplicaParts } from './replica-parts.ts'
import type { ReplicaSnapshots } from './snapshot/replica-snapshots.ts'

export class RangeDriver {
  readonly writes: Writes
  readonly snapshots: ReplicaSnapshots
  readonly check: ReplicaCheck
  readonly merge: MergeParticipant
  readonly heartbeats: Heartbeats
  readonly #context: ReplicaContext
  readonly #parts: ReplicaParts

  constructor(context: ReplicaContext, parts: ReplicaParts) {
    this.#context = context
    this.#parts = parts
    this.writes = parts.cycle
    this.snapshots = parts.snapshots
    this.check = parts.check
    this.merge = new MergeParticipant(context, parts.merge)
    this.heartbeats = new Heartbeats(context, parts.leadership)
  }

  /** Passes a peer's message to the Raft core. The caller schedules the Ready cycle. */
  step(message: Message): void {
    const now = this.#context.nowMs()
    this.#parts.leadership.received(message.type, now)
    this.#parts.lag.received(message)
    // The responses to these depend on the disk's speed, which a hibernating replica has not followed.
    if (message.round !== 0 && message.type !== MessageType.heartbeatResponse) this.#reportDisk(now)
    if (message.type === MessageType.gone) this.#parts.membership.markGone(message.from)
    try {
      this.#context.raft.step(now, message)
    } catch (thrown) {
      this.#context.failed(thrown)
    }
  }

  /** Whether a Ready cycle would have anything to do after a message. Many responses change nothing. */
  get needsCycle(): boolean {
    const { merge, waiters } = this.#parts
    return this.#context.raft.hasReady() || waiters.any || merge.underWay
  }

  /** First phase of a Ready cycle: propose (if `mayPropose`), send messages and append to the log. */
  handleReady(mayPropose: boolean): void {
    if (!this.#context.closed) this.#parts.cycle.run(mayPropose)
  }

  /** Second phase of a Ready cycle: apply committed entries and answer their callers. */
  apply(): void {
    if (this.#context.closed) return
    this.#parts.cycle.apply()
    this.#parts.merge.step()
    this.#parts.waiters.notify()
  }

  /** Advances all timeouts. With `mayCampaign` false, a due election is postponed to a later tick. */
  tick(mayCampaign = true): void {
    const context = this.#context
    const { raft, storage } = context
    const { merge, membership, leadership, waiters } = this.#parts
    const now = context.nowMs()
    this.#reportDisk(now)
    if (mayCampaign && raft.isElectionDue(now)) context.host.counters.electionTimeouts++
    this.#parts.stall.tick(now)
    raft.tick(now, mayCampaign, this.hasCommands || merge.isOutcomeOverdue(now))
    this.#parts.lag.tick(now)
    context.proposals.expire(now, context.options.raft.electionTimeoutMs)
    this.snapshots.expire(now)
    this.#parts.offers.tick()
    this.#compactLog(now)
    if (context.isLeader) {
      this.#parts.cycle.updatePipelineDepth()
      // Merges, membership changes and the upgrade to the serving level need ticks, so the range must not hibernate.
      if (leadership.hibernating && (merge.underWay || context.isChanging || context.isBelowServingLevel))
        context.wake()
      if (context.state?.confirmed) membership.repair(now)
      if (storage.space.low) membership.moveAway(now, 'space')
    }
    merge.step()
    this.check.step()
    if (raft.hasReady() || this.hasWork || waiters.any) context.schedule()
  }

  /** Whether a Ready cycle that is allowed to propose would do so. */
  get hasCommands(): boolean {
    return this.#parts.cycle.mayPropose
  }

  /** Whether commands or reads are waiting for a Ready cycle. */
  get hasWork(): boolean {
    return this.hasCommands || this.#parts.reads.hasCollected
  }

  /**
   * Whether the store may delay this outgoing message briefly, because the quorum probably does not need it. Splits and
   * merges are never delayed: a voter that applies a split late is offered a snapshot of the new range.
   */
  isForSpareVoter(message: Message): boolean {
    if (!this.#context.raft.isForSpareVoter(message)) return false
    return !message.entries.some(({ type, data }) => type === EntryType.command && needsOwnEntry(firstKind(data) ?? 0))
  }

  /** Bytes of these entries that need disk space. Control entries need none, nor do deletes while a reserve remains. */
  growthOf(entries: readonly Entry[]): number {
    const { machine, raft, storage } = this.#context
    const added = entries.filter((entry) => entry.index > raft.commit && !isControlEntry(entry))
    if (added.length > 0 && !hasReserve(storage.space)) return Number.POSITIVE_INFINITY
    let bytes = 0
    try {
      for (const { data } of added) {
        decodeCommands(data, (kind, body) => {
          if (!machine.service.freesSpace(kind, body)) bytes += body.length
        })
      }
    } catch {
      // Applying the entry reports what is wrong with it.
      return added.reduce((sum, { data }) => sum + data.length, 0)
    }
    return bytes
  }

  /** Bytes of log beyond this range's share of the store's budget. Followers and snapshots in transit may need them. */
  get retainedBytes(): number {
    const { id, options, storage } = this.#context
    return Math.max(0, storage.log.bytes(id) - logBytesSoftOf(options.compaction.logBytesSoft, storage.log.count))
  }

  /** Compacts the log although followers need its entries, or with `all`, although snapshots in transit do. */
  dropRetained(which: 'forFollowers' | 'all'): void {
    const { id, raft, storage, machine } = this.#context
    const { outgoing, isPulling } = this.snapshots
    if (!machine.data || isPulling) return
    outgoing.expire(0)
    const pins = which === 'all' ? [] : [this.snapshots.pulledIndex, this.snapshots.sentIndex]
    const first = storage.log.snapshot(id).index
    // The range's own share stays, for followers that are only a moment behind.
    const retainedUpTo = first + Math.ceil(((raft.lastIndex - first) * this.retainedBytes) / storage.log.bytes(id))
    const index = Math.min(retainedUpTo, storage.data.flushedApplied(id), ...pins.filter((pin) => pin !== null))
    if (index > first) storage.log.compact(id, raft.compact(index as LogIndex))
  }

  /** The linearizable reads that have arrived since the last call; null if there is nothing to confirm. */
  takeReads(): ReadBatch | null {
    return this.#parts.reads.takeBatch()
  }

  /** On the leader: the read index for a follower's reads, or null if this replica does not lead in `term`. */
  readIndexFor(follower: Member, term: Term, done: (index: LogIndex | null) => void): void {
    this.#parts.reads.indexFor(follower, term, done)
  }

  /** On a follower: calls `onReady` once `index` is applied, or with an error if the range cannot serve reads then. */
  whenApplied(index: LogIndex, onReady: ReadCallback): void {
    this.#parts.reads.whenApplied(index, onReady)
  }

  /** The writes that have no answer yet. The object stays the same. */
  get unanswered(): { readonly bytes: number } {
    return this.#context.proposals
  }

  /** Whether the store is a voter, or has been removed only by an entry that may not commit. */
  mayBeVoter(store: StoreId): boolean {
    const configs = [this.config, this.#context.state?.config ?? this.config]
    return configs.some(({ voters, nextVoters }) => [...voters, ...nextVoters].some((one) => one.store === store))
  }

  /** The latest configuration in the log. */
  get config(): Config {
    return this.#context.raft.config
  }

  get term(): Term {
    return this.#context.raft.term
  }

  /** The leader in `term`; null if it is unknown or the replica is closed. */
  get leader(): Member | null {
    return this.#context.closed ? null : this.#context.raft.leader
  }

  /** Whether `term` is this replica's current term, and `leader` its leader. */
  follows(leader: Member, term: Term): boolean {
    const { raft, closed } = this.#context
    return !closed && raft.term === term && raft.leader !== null && sameMember(raft.leader, leader)
  }

  /** On the leader: transfers leadership to a fitter voter, unless that was tried a moment ago. */
  moveLeadershipAway(nowMs: number, cause: MoveAwayCause): void {
    if (!this.#parts.merge.underWay) this.#parts.membership.moveAway(nowMs, cause)
  }

  /** Call it for a replica that was found on disk. It does not know what it has missed, or whether it has a leader. */
  restarted(): void {
    this.#parts.lag.restarted()
    this.#parts.stall.lostLeader(this.#context.nowMs())
  }

  /** Starts an election without waiting for the election timeout. */
  campaign(): void {
    this.#context.raft.campaign(this.#context.nowMs())
    this.#context.schedule()
  }

  /** Lets a first range serve, once it is at the serving level. */
  confirmBootstrap(): void {
    this.#parts.leadership.confirmBootstrap()
  }

  get isElectionDue(): boolean {
    return this.#context.raft.isElectionDue(this.#context.nowMs())
  }

  /** Whether this replica is a candidate, or a leader with uncommitted entries. */
  get isElecting(): boolean {
    const { role, lastIndex, commit } = this.#context.raft
    return role === 'leader' ? lastIndex > commit : role !== 'follower'
  }

  /** Time since the last message from a leader; 0 on the leader and during hibernation. */
  get leaderlessMs(): number {
    return this.#parts.leadership.leaderlessMs
  }

  /** On the leader, calls `onConfirmed` once a quorum read proves that `member` has been removed permanently. */
  confirmRemoved(member: Member, onConfirmed: () => void): void {
    if (this.#context.isLeader) this.#parts.membership.confirmRemoved(member, onConfirmed)
  }

  peerUnreachable(store: StoreId): void {
    this.#context.raft.peerUnreachable(store)
  }

  /** See `RaftMachine.forgetLeader`. */
  forgetLeader(store: StoreId): void {
    this.#context.raft.forgetLeader(this.#context.nowMs(), store)
    this.#context.schedule()
  }

  /** The process of `store` restarted and lost its volatile state. */
  peerRestarted(store: StoreId): void {
    this.#context.raft.peerRestarted(store)
    this.#context.wake()
  }

  /** Whether the replica needs no ticks until the next request or message. */
  get isHibernating(): boolean {
    const { leadership, waiters, membership, merge } = this.#parts
    return (
      leadership.hibernating &&
      !this.hasWork &&
      this.#context.proposals.waiting === 0 &&
      !waiters.any &&
      membership.idle &&
      !this.#context.state?.repair &&
      !this.#context.isBelowServingLevel &&
      !merge.underWay &&
      !this.check.underWay &&
      !this.snapshots.isPulling &&
      this.snapshots.outgoing.count === 0
    )
  }

  /** Wakes a hibernating replica if its leader is unreachable or a reachable member lags. No message reports either. */
  wakeIfNeeded(reachable: ReadonlySet<StoreId>): void {
    const { machine, isLeader, leader } = this.#context
    // Reading the hints frees the samples of expired load windows.
    machine.service.hints()
    const { lastIndex, progress } = this.#context.status()
    const isLeaderLost = !isLeader && leader !== null && !reachable.has(leader)
    const hasLaggard = progress.some(({ member, match }) => match < lastIndex && reachable.has(member.store))
    if (isLeaderLost || hasLaggard) this.#context.wake()
  }

  /** Call after a split, with the local replica that it created. The halves share the load until they have measured it. */
  divideLoad(right: RangeDriver | null): void {
    const { machine, state } = this.#context
    if (state?.boundary.end) machine.service.divideLoad(state.boundary.end, right && right.#context.machine.service)
  }

  wake(): void {
    this.#context.wake()
  }

  /** Fails all pending requests immediately. Resolves when the replica no longer uses the storage. */
  close(why: string): Promise<void> {
    return this.#close(why, () => this.#context.proposals.close(why))
  }

  /** Closes a mergee. Its pending writes can never be applied, so they fail as not applied instead of unknown. */
  closeAbsorbed(why: string): Promise<void> {
    return this.#close(why, () => this.#context.proposals.absorbed(why))
  }

  async #close(why: string, failWrites: () => void): Promise<void> {
    if (this.#context.closed) return
    const error = refuse.isClosed(why)
    this.#context.closed = error
    failWrites()
    this.#parts.reads.close(error)
    this.#parts.merge.end(error)
    this.#parts.waiters.close(error)
    this.#context.machine.service.close()
    await Promise.all([this.snapshots.incoming.close(error), this.snapshots.outgoing.close(why), this.check.close()])
  }

  #reportDisk(nowMs: number): void {
    const { raft, storage, host } = this.#context
    raft.diskBusySince(storage.log.busySinceMs, usualSyncMs(storage), dataStalledSinceMs(host, nowMs))
  }

  #compactLog(nowMs: number): void {
    const { id, options, raft, storage, machine, dataBytes } = this.#context
    if (!machine.data || this.snapshots.isPulling) return
    const { pulledIndex, sentIndex } = this.snapshots
    compactLog(id, options.compaction, { raft, storage, nowMs, dataBytes, pulledIndex, sentIndex })
  }
}
