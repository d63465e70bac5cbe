/**
 * Elections with PreVote.
 *
 * A replica votes at most once per term, only for a log at least as up to date as its own, and responds only after the
 * vote is durable. A pre-vote changes no state. Both are rejected within the minimum election timeout of leader
 * contact, so a partitioned member cannot disrupt the group and leases are safe. Only a leadership transfer and the
 * loss of the leader's connections (lost-leader.ts) override this.
 *
 * On slow disks an election outlasts the election timeout, so no replica starts another while it waits for a sync.
 */
import type { StoreId } from '@base-kv/base'
import { isVoter, sameMember } from './config.ts'
import { type Core, syncTimeMs } from './core.ts'
import { mayHaveRival, outranks } from './lost-leader.ts'
import {
  becomeCandidate,
  becomeFollower,
  becomeLeader,
  becomePreCandidate,
  countVotes,
  electable,
  requestPreVotes,
} from './roles.ts'
import { isLogHung, timeForSyncsMs } from './slow-disk.ts'
import { type Message, MessageType } from './types.ts'

export function campaign(core: Core, force: boolean): void {
  if (core.role === 'leader' || !electable(core) || isLogHung(core)) return
  if (force) becomeCandidate(core, true)
  else becomePreCandidate(core)
}

/** Never changes the local term or vote. */
export function onPreVote(core: Core, message: Message): void {
  const { from, term } = message
  // The response would leave together with the vote, and start the next election just as this one is won.
  if (core.isSyncingVote || isLogHung(core)) return
  const canVote = term > core.term || (term === core.term && core.leader === null && mayVoteFor(core, message))
  const isRival = core.lostLeader !== null && core.role === 'preCandidate' && term === core.term + 1
  const prevails = isRival && outranks(core, message)
  const grant = canVote && !core.inLease && isUpToDate(core, message) && !prevails
  // The rival may have rejected this replica's pre-vote just before it lost the leader too.
  if (prevails) requestPreVotes(core)
  else if (grant && core.lostLeader !== null) becomeFollower(core, core.term, null)
  // Once per timeout only, or a candidate that receives nothing could keep all others from campaigning.
  if (grant && core.noCampaignUntilMs <= core.timerStartMs) {
    core.noCampaignUntilMs = core.nowMs + timeForSyncsMs(core, 3, syncTimeMs(core.logStalledMs, core.lastSyncMs))
  }
  // A grant carries the campaign's term, since an older one would be dropped as stale. A rejection carries the local
  // term, so that a candidate with a stale term catches up.
  core.send(
    core.message(MessageType.preVoteResponse, from, {
      term: grant ? term : core.term,
      reject: !grant,
      round: message.round,
    }),
  )
}

export function onVote(core: Core, message: Message): void {
  const { from, term, force } = message
  const isRepeat = term === core.term && core.vote !== null && sameMember(core.vote, from)
  const rejected = term < core.term || (!isRepeat && !force && core.inLease)
  if (!rejected && term > core.term) becomeFollower(core, term, null)
  const grant =
    !rejected && mayVoteFor(core, message) && (isRepeat || core.leader === null) && isUpToDate(core, message)
  if (grant && !isRepeat) {
    if (core.role !== 'follower' || core.lostLeader !== null) becomeFollower(core, term, null)
    core.vote = from
    core.out.hardState = true
    core.restartTimer()
  }
  core.sendAfterPersist(core.message(MessageType.voteResponse, from, { reject: !grant }))
}

export function onPreVoteResponse(core: Core, message: Message): void {
  const { from, term, reject, round } = message
  if (reject && term > core.term) {
    if (isVoter(core.config, from)) becomeFollower(core, term, null)
    return
  }
  if (core.role !== 'preCandidate' || round !== core.campaignCount) return
  if (!isVoter(core.config, from) || (!reject && term !== core.term + 1)) return
  core.preVotes.set(from.store, !reject)
  tallyPreVotes(core)
}

export function tallyPreVotes(core: Core): void {
  const result = countVotes(core, core.preVotes)
  if (core.lostLeader === null) {
    if (result === 'won') becomeCandidate(core, false)
    else if (result === 'lost') becomeFollower(core, core.term, null)
    return
  }
  // A rejection is not final here, because that voter may not have noticed the loss yet. The vote is forced, because the lost
  // leader may reconnect before it. The new term deposes that leader anyway, so the voters should not reject for its sake.
  if (result === 'won' && !mayHaveRival(core)) becomeCandidate(core, true)
}

/** The caller has checked that the message is of the current term. */
export function onVoteResponse(core: Core, message: Message): void {
  const { votes } = core
  if (votes === null || !isVoter(core.config, message.from)) return
  votes.set(message.from.store, !message.reject)
  tallyVotes(core, votes)
}

/** The current term and vote have become durable. A candidate now counts its own vote. */
export function onVotePersisted(core: Core): void {
  // The vote, or the requests for votes, are sent only now.
  core.restartTimer()
  const { votes } = core
  if (votes === null || !isVoter(core.config, core.self)) return
  votes.set(core.self.store, true)
  tallyVotes(core, votes)
}

function tallyVotes(core: Core, votes: ReadonlyMap<StoreId, boolean>): void {
  const result = countVotes(core, votes)
  if (result === 'won') becomeLeader(core)
  else if (result === 'lost') becomeFollower(core, core.term, null)
}

/** The newer last term wins, then the longer log. */
function isUpToDate(core: Core, { index, logTerm }: Message): boolean {
  const { last, lastTerm } = core.log
  return logTerm > lastTerm || (logTerm === lastTerm && index >= last)
}

function mayVoteFor(core: Core, { from }: Message): boolean {
  return core.vote === null || sameMember(core.vote, from)
}
