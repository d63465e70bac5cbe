/**
 * Role transitions. A pre-candidate polls the voters without raising its term. A candidate requests votes in a new
 * term, and counts its own only once it is durable.
 */
import { type LogIndex, type StoreId, type Term } from '@base-kv/base'
import { CatchUpPace } from './catch-up-pace.ts'
import { configMembers, configVoters, hasMember, isVoter, sameMember } from './config.ts'
import type { Core, LeaderState } from './core.ts'
import { newPeer, type PeerProgress } from './progress.ts'
import { jointVoteResult, type VoteResult } from './quorum.ts'
import { RecentStalls } from './recent-stalls.ts'
import { describeStepDown } from './step-down.ts'
import { EntryType, type Member, MessageType, type StepDownReason } from './types.ts'

/**
 * Becomes a follower, aborts pending reads and adopts `term` if it is newer. `leader` is its leader, if known.
 * @param reason why a leader steps down within its term
 */
export function becomeFollower(core: Core, term: number, leader: Member | null, reason?: StepDownReason): void {
  if (core.leading) {
    core.lastStepDown = describeStepDown(core, core.leading, reason)
    for (const read of core.leading.readsInRound) core.out.aborted.push(read.request)
    core.out.aborted.push(...core.leading.readsWaiting)
    core.leading = null
  }
  if (term > core.term) {
    core.term = term
    core.vote = null
    core.out.hardState = true
  }
  core.role = 'follower'
  core.leader = leader
  core.votes = null
  core.lostLeader = null
  core.hibernating = false
  core.out.status = true
  core.restartTimer()
}

/**
 * Whether this replica may campaign: an initialised voter that is neither syncing a vote nor pulling a snapshot.
 *
 * A voter whose removal is not known to be committed also campaigns. It may hold the only copy of that entry, and a
 * replica with a shorter log could not win its vote. It leads, without counting itself, until the entry commits (Raft
 * thesis, section 4.2.2).
 */
export function electable(core: Core): boolean {
  if (core.pull !== null || core.isSyncingVote || core.log.snapshotIndex === 0) return false
  return (
    isVoter(core.config, core.self) ||
    core.log.configsSince(core.commit).some(({ config }) => isVoter(config, core.self))
  )
}

export function becomePreCandidate(core: Core): void {
  if (core.role !== 'follower') core.lostLeader = null
  core.role = 'preCandidate'
  core.leader = null
  startCampaign(core)
  core.preVotes.clear()
  if (isVoter(core.config, core.self)) core.preVotes.set(core.self.store, true)
  requestPreVotes(core)
  if (countVotes(core, core.preVotes) === 'won') becomeCandidate(core, false)
}

/** Asks the voters that have not granted the current pre-vote. */
export function requestPreVotes(core: Core): void {
  const { term, log, campaignCount: round, timeoutMs } = core
  const fields = { term: term + 1, index: log.last, logTerm: log.lastTerm, round, hintIndex: Math.ceil(timeoutMs) }
  for (const member of configVoters(core.config)) {
    if (sameMember(member, core.self) || core.preVotes.get(member.store)) continue
    core.send(core.message(MessageType.preVote, member, fields))
  }
}

/** With `force`, voters ignore their contact with the current leader. That leader must hold no lease. */
export function becomeCandidate(core: Core, force: boolean): void {
  core.role = 'candidate'
  core.leader = null
  core.lostLeader = null
  core.term++
  core.vote = core.self
  core.votes = new Map()
  core.out.hardState = true
  startCampaign(core)
  const { last, lastTerm } = core.log
  for (const member of configVoters(core.config)) {
    if (sameMember(member, core.self)) continue
    // Persist first. Otherwise a crash could repeat this term's campaign with a shorter log and count the old grants.
    core.sendAfterPersist(core.message(MessageType.vote, member, { index: last, logTerm: lastTerm, force }))
  }
}

function startCampaign(core: Core): void {
  core.campaignCount++
  core.hibernating = false
  core.out.status = true
  core.restartTimer()
}

export function countVotes(core: Core, votes: ReadonlyMap<StoreId, boolean>): VoteResult {
  const of = (list: readonly Member[]): (boolean | undefined)[] => list.map(({ store }) => votes.get(store))
  return jointVoteResult(of(core.config.voters), of(core.config.nextVoters))
}

export function becomeLeader(core: Core): void {
  const { nowMs } = core
  core.role = 'leader'
  core.leader = core.self
  core.votes = null
  core.out.status = true
  const leading: LeaderState = {
    peers: new Map<StoreId, PeerProgress>(),
    voters: [],
    nextVoters: [],
    termStart: core.log.last + 1,
    heartbeatDueMs: nowMs + core.options.heartbeatIntervalMs,
    checkQuorumFromMs: nowMs,
    stalls: new RecentStalls(core.checkQuorumMs),
    doneIndex: 0,
    progressMs: nowMs,
    silentUntilMs: Number.NEGATIVE_INFINITY,
    round: core.roundCount,
    sentRounds: [],
    leaseFromMs: nowMs,
    leaseReadMs: Number.NEGATIVE_INFINITY,
    leaseRevoked: false,
    readsWaiting: [],
    readsInRound: [],
    transfer: null,
    uncommittedBytes: 0,
    pace: new CatchUpPace(),
    // An election is not activity, so thousands of groups can hibernate promptly after a restart.
    lastActivityMs: Number.NEGATIVE_INFINITY,
    sleepSentMs: Number.NEGATIVE_INFINITY,
    dirty: true,
  }
  core.leading = leading
  // The range of a split can be elected before its first tick, and must notice a pause that follows at once.
  core.pauses.restart(nowMs)
  updatePeers(core, leading)
  appendAsLeader(core, leading, EntryType.noop, new Uint8Array(0))
}

/**
 * Appends an entry in the current term. The next `ready` writes and replicates it.
 * @returns its index
 */
export function appendAsLeader(core: Core, leading: LeaderState, type: EntryType, data: Uint8Array): LogIndex {
  const index = (core.log.last + 1) as LogIndex
  const configChanged = core.log.append({ index, term: core.term as Term, type, data })
  leading.uncommittedBytes += data.length
  if (type !== EntryType.noop) leading.lastActivityMs = core.nowMs
  leading.dirty = true
  if (configChanged) {
    core.out.status = true
    updatePeers(core, leading)
  }
  return index
}

/** Updates the tracked peers to match the latest configuration. */
function updatePeers(core: Core, leading: LeaderState): void {
  const { config } = core
  const members = configMembers(config)
  for (const peer of leading.peers.values()) {
    if (!hasMember(members, peer.member)) leading.peers.delete(peer.member.store)
  }
  for (const member of members) {
    const self = sameMember(member, core.self)
    let peer = leading.peers.get(member.store)
    if (!peer) {
      peer = newPeer(member, core.options, { self, next: core.log.last + 1, nowMs: core.nowMs })
      if (self) peer.match = core.disk.stable
      leading.peers.set(member.store, peer)
    }
    peer.voter = isVoter(config, member)
  }
  const of = (list: readonly Member[]): PeerProgress[] =>
    list.map(({ store }) => leading.peers.get(store) as PeerProgress)
  leading.voters = of(config.voters)
  leading.nextVoters = of(config.nextVoters)
}
