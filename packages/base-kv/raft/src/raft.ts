/**
 * Implements `RaftMachine` (types.ts). core.ts holds the state, step.ts handles messages, and ready.ts builds `Ready`
 * batches.
 */
import { assert, limits, type LogIndex, type Random, type StoreId, type Term } from '@base-kv/base'
import { Core } from './core.ts'
import { campaign, onVotePersisted, tallyPreVotes } from './election.ts'
import { installSnapshot } from './follower.ts'
import { isAskingToHibernate, proposeHibernation, wakeUp } from './hibernation.ts'
import { forgetLeader } from './lost-leader.ts'
import { changeMembers, quorumIndex } from './membership.ts'
import { quorumValue } from './quorum.ts'
import { confirmedReadIndex, joinRound, leaseReadIndex, needsRounds } from './reads.ts'
import { isShared, onRestarted, onUnreachable, sendHeartbeats, sendUnsharedHeartbeats } from './replication.ts'
import { appendAsLeader, becomeFollower, electable } from './roles.ts'
import { hasReady, takeReady } from './ready.ts'
import { onSharedHeartbeat, onSharedHeartbeatReply, takeSharedHeartbeats } from './shared-heartbeats.ts'
import { isFasterVoter, shouldGiveWay } from './slow-disk.ts'
import { isForSpareVoter } from './spare-voters.ts'
import { publicCommit, statusOf } from './status.ts'
import { step } from './step.ts'
import { noteStall } from './step-down.ts'
import { giveWayIfStuck } from './stuck-leader.ts'
import { abortLateTransfer, handOver, transferLeader } from './transfer.ts'
import {
  type ChangeResult,
  type Config,
  EntryType,
  type LogReader,
  type Member,
  type Message,
  type ProposeResult,
  type RaftMachine,
  type RaftOptions,
  type RaftStart,
  type RaftStatus,
  type ReadResult,
  type Ready,
  type Role,
  type SharedHeartbeat,
  type SnapshotMeta,
  type StepDown,
  type TransferResult,
} from './types.ts'

export function createRaft(
  start: RaftStart,
  options: RaftOptions,
  deps: { readonly log: LogReader; readonly random: Random },
): RaftMachine {
  return new Raft(new Core(start, options, deps))
}

class Raft implements RaftMachine {
  private readonly core: Core

  constructor(core: Core) {
    this.core = core
  }

  get role(): Role {
    return this.core.role
  }

  get term(): Term {
    return this.core.term as Term
  }

  get leader(): Member | null {
    return this.core.leader
  }

  get commit(): LogIndex {
    return publicCommit(this.core)
  }

  get config(): Config {
    return this.core.config
  }

  get lastIndex(): LogIndex {
    return this.core.log.last as LogIndex
  }

  get lastStepDown(): StepDown | null {
    return this.core.lastStepDown
  }

  tick(nowMs: number, mayCampaign = true, hasWork = false): void {
    const { core } = this
    core.begin(nowMs)
    if (hasWork) wakeUp(core, true)
    if (core.leading) noteStall(core, core.leading)
    const paused = core.pauses.wasPaused(core.nowMs)
    if (core.hibernating) return
    // After a process pause, the sync in flight may have completed unobserved. Do not treat it as a disk stall.
    if (paused) core.diskBusySinceMs = core.dataStalledSinceMs = null
    if (core.leading) {
      // Responses may be unread after a pause, so restart the CheckQuorum window. Leases still expire by the clock.
      if (paused) core.leading.checkQuorumFromMs = core.nowMs
      this.tickLeader(hasWork)
    } else if (paused) core.restartTimer()
    else if (mayCampaign && this.isElectionDue(nowMs)) campaign(core, false)
    else if (core.lostLeader !== null && core.role === 'preCandidate') tallyPreVotes(core)
  }

  isElectionDue(nowMs: number): boolean {
    const { leading, hibernating, timerStartMs, timeoutMs, noCampaignUntilMs } = this.core
    if (leading || hibernating || nowMs < noCampaignUntilMs) return false
    const isFirstAfterLoss = this.core.lostLeader !== null && this.core.role === 'follower' && !this.core.inLease
    return (isFirstAfterLoss || nowMs - timerStartMs >= this.core.stretched(timeoutMs)) && electable(this.core)
  }

  step(nowMs: number, message: Message): void {
    this.core.begin(nowMs)
    step(this.core, message)
  }

  takeSharedHeartbeats(nowMs: number, canShare: (store: StoreId) => boolean): readonly SharedHeartbeat[] {
    const { core } = this
    core.begin(nowMs)
    return core.leading ? takeSharedHeartbeats(core, core.leading, canShare) : []
  }

  stepSharedHeartbeat(nowMs: number, heartbeat: SharedHeartbeat): boolean {
    this.core.begin(nowMs)
    return onSharedHeartbeat(this.core, heartbeat)
  }

  sharedHeartbeatAnswered(nowMs: number, follower: Member, term: Term, syncMs: number | null): void {
    const { core } = this
    core.begin(nowMs)
    if (core.leading && core.term === term) onSharedHeartbeatReply(core, core.leading, follower, syncMs)
  }

  announceUpTo(index: LogIndex): void {
    const { core } = this
    if (index <= core.noticeUpTo) return
    core.noticeUpTo = index
    if (core.leading && index <= core.commit) core.leading.dirty = true
  }

  propose(nowMs: number, data: Uint8Array): ProposeResult {
    const { core } = this
    core.begin(nowMs)
    wakeUp(core, true)
    const { leading } = core
    if (!leading) return { ok: false, reason: 'notLeader' }
    // A leader that has logged its own removal would never learn the outcome, and its successor needs the whole log.
    if (leading.transfer || !leading.peers.get(core.self.store)?.voter) return { ok: false, reason: 'transferring' }
    const bytes = leading.uncommittedBytes + data.length
    if (leading.uncommittedBytes > 0 && bytes > core.options.uncommittedBytesMax) return { ok: false, reason: 'full' }
    return { ok: true, index: appendAsLeader(core, leading, EntryType.command, data), term: core.term as Term }
  }

  changeMembers(
    nowMs: number,
    target: { readonly voters: readonly StoreId[]; readonly learners: readonly StoreId[] },
  ): ChangeResult {
    this.core.begin(nowMs)
    wakeUp(this.core, true)
    return changeMembers(this.core, target)
  }

  transferLeader(nowMs: number, target: StoreId): TransferResult {
    this.core.begin(nowMs)
    wakeUp(this.core, true)
    return transferLeader(this.core, target)
  }

  readIndex(nowMs: number): ReadResult {
    const { core } = this
    core.begin(nowMs)
    wakeUp(core, true)
    const { leading } = core
    if (!leading) return { ok: false, reason: 'notLeader' }
    if (leading.readsWaiting.length + leading.readsInRound.length >= limits.pendingReadsMax) {
      return { ok: false, reason: 'full' }
    }
    const request = ++core.requestCount
    leading.readsWaiting.push(request)
    leading.dirty = true
    return { ok: true, request }
  }

  confirmedReadIndex(term: Term, followers: readonly Member[]): LogIndex | null {
    const { core } = this
    return core.leading && core.term === term ? confirmedReadIndex(core, core.leading, followers) : null
  }

  leaseReadIndex(nowMs: number): LogIndex | null {
    this.core.begin(nowMs)
    return this.core.leading ? leaseReadIndex(this.core, this.core.leading) : null
  }

  isForSpareVoter(message: Message): boolean {
    return this.core.leading !== null && isForSpareVoter(this.core.leading, message)
  }

  ready(nowMs: number): Ready {
    this.core.begin(nowMs)
    return takeReady(this.core)
  }

  hasReady(): boolean {
    return hasReady(this.core)
  }

  persisted(nowMs: number, id: number): void {
    const { core } = this
    core.begin(nowMs)
    const wasSyncingVote = core.isSyncingVote
    if (!core.disk.done(id)) return
    const self = core.leading?.peers.get(core.self.store)
    if (core.leading && self?.self) {
      self.match = core.disk.stable
      // The local write rarely completes a quorum: the followers are usually still writing, and a response commits.
      if (quorumIndex(core.leading) > core.commit) core.leading.dirty = true
    }
    if (wasSyncingVote && !core.isSyncingVote) onVotePersisted(core)
  }

  diskBusySince(sinceMs: number | null, lastSyncMs = 0, dataSinceMs: number | null = null): void {
    this.core.diskBusySinceMs = sinceMs
    this.core.dataStalledSinceMs = dataSinceMs
    this.core.lastSyncMs = lastSyncMs
  }

  applied(index: LogIndex): void {
    const { core } = this
    assert(index <= core.applying, () => `applied ${index}, applying ${core.applying}`)
    core.applied = Math.max(core.applied, index)
  }

  compact(index: LogIndex): SnapshotMeta {
    const { core } = this
    assert(index <= core.applied, () => `compaction at ${index}, applied ${core.applied}`)
    return core.log.compact(index)
  }

  snapshotInstalled(nowMs: number, snapshot: SnapshotMeta): void {
    this.core.begin(nowMs)
    installSnapshot(this.core, snapshot)
  }

  snapshotProgressed(nowMs: number): void {
    this.core.begin(nowMs)
    this.core.pullProgressMs = this.core.nowMs
  }

  snapshotFailed(nowMs: number): void {
    this.core.begin(nowMs)
    this.core.pull = null
  }

  peerUnreachable(store: StoreId): void {
    const peer = this.core.leading?.peers.get(store)
    if (this.core.leading && peer && !peer.self) onUnreachable(this.core.leading, peer)
  }

  forgetLeader(nowMs: number, store: StoreId): void {
    this.core.begin(nowMs)
    forgetLeader(this.core, store)
  }

  peerRestarted(store: StoreId): void {
    const peer = this.core.leading?.peers.get(store)
    if (this.core.leading && peer && !peer.self) onRestarted(this.core.leading, peer)
  }

  learnCommit(nowMs: number, index: LogIndex, term: Term): boolean {
    const { core } = this
    core.begin(nowMs)
    if (core.pull !== null) return core.log.matches(index, term)
    if (index <= core.commit) return true
    if (!core.log.matches(index, term)) return false
    // The current-term rule does not apply, because a leader of this group already committed the entry.
    core.commit = index
    return true
  }

  wake(nowMs: number): void {
    this.core.begin(nowMs)
    wakeUp(this.core, true)
  }

  campaign(nowMs: number): void {
    const { core } = this
    core.begin(nowMs)
    wakeUp(core, false)
    // Never campaign while a leader's lease may depend on this replica not voting.
    if (!core.inLease) campaign(core, false)
  }

  stepDown(nowMs: number): void {
    const { core } = this
    core.begin(nowMs)
    if (core.leading) becomeFollower(core, core.term, null, 'requested')
  }

  status(nowMs: number): RaftStatus {
    this.core.begin(nowMs)
    return statusOf(this.core)
  }

  private tickLeader(hasWork: boolean): void {
    const { core } = this
    const { leading, nowMs } = core
    assert(leading, 'a leader leads')
    // A write can wake a hibernating range during a slow sync. The followers report their sync times only after their
    // next tick, so until then they may seem faster than they are.
    const hasStaleReports = hasWork && nowMs - leading.leaseFromMs < 3 * core.options.heartbeatIntervalMs
    if (!hasStaleReports && shouldGiveWay(core, leading)) {
      handOver(core, leading, 'slowDisk', (peer) => isFasterVoter(core, peer))
      return
    }
    const quorumContactMs = quorumValue(leading, (peer) => (peer.self ? nowMs : peer.respondedMs))
    const silentMs = nowMs - Math.max(quorumContactMs, leading.checkQuorumFromMs)
    if (silentMs >= core.checkQuorumMs) {
      becomeFollower(core, core.term, null, 'noQuorum')
      return
    }
    abortLateTransfer(core, leading)
    giveWayIfStuck(core, leading, hasWork)
    if (nowMs < leading.heartbeatDueMs) return
    // A follower that has agreed to hibernate refuses shared heartbeats, which the leader learns only a round trip later.
    const isSharing = !isAskingToHibernate(core, leading) && leading.voters.some((peer) => isShared(core, peer))
    if (needsRounds(core, leading) || !isSharing) {
      sendHeartbeats(core, leading)
      joinRound(core, leading)
      leading.dirty = true
    } else sendUnsharedHeartbeats(core, leading)
    if (nowMs >= leading.silentUntilMs) proposeHibernation(core, leading)
  }
}
