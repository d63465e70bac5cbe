/**
 * The state of one Raft replica. Leader-only state lives in `leading`, which exists exactly while the role is leader,
 * so nothing carries over from one leadership to the next. Inputs only update fields; ready.ts derives the output.
 */
import { assert, PauseDetector, type LogIndex, type Random, type StoreId, type Term } from '@base-kv/base'
import type { CatchUpPace } from './catch-up-pace.ts'
import { isVoter } from './config.ts'
import { LogView } from './log-view.ts'
import { checkOptions, defaultRaftOptions } from './options.ts'
import { Persistence } from './persistence.ts'
import type { PeerProgress } from './progress.ts'
import type { RecentStalls } from './recent-stalls.ts'
import {
  type Config,
  type LogReader,
  type Member,
  type Message,
  MessageType,
  type RaftOptions,
  type RaftStart,
  type Role,
  type SnapshotMeta,
  type StepDown,
} from './types.ts'

export interface Transfer {
  readonly target: StoreId
  readonly deadlineMs: number
  /** Whether timeoutNow has been sent to the target. */
  sent: boolean
}

export interface PendingRead {
  readonly request: number
  /** The commit index when the read joined its round. */
  readonly index: number
  /** A quorum of responses to this or any later heartbeat round confirms the read. */
  readonly round: number
}

export interface LeaderState {
  /** Progress of every member, including the leader if it is one. */
  readonly peers: Map<StoreId, PeerProgress>
  /** The outgoing and incoming voters of the latest configuration in the log. `nextVoters` is empty unless joint. */
  voters: PeerProgress[]
  nextVoters: PeerProgress[]
  /** Index of this term's first entry. Earlier entries are never committed by counting replicas. */
  readonly termStart: number
  heartbeatDueMs: number
  /** Start of the CheckQuorum window. Reset on election, after a process pause or a silence, and on waking from hibernation. */
  checkQuorumFromMs: number
  readonly stalls: RecentStalls
  /** The index up to which the leader had finished its entries at `progressMs`; see stuck-leader.ts. */
  doneIndex: number
  progressMs: number
  /** Until this time, a stuck leader sends nothing to the voters that could take over. */
  silentUntilMs: number
  /** The latest heartbeat round. Never reused while the core runs. */
  round: number
  /** Send times of the latest round that a quorum acknowledged, and of all later rounds. */
  sentRounds: { readonly round: number; readonly sentMs: number }[]
  /** Rounds sent before this time do not establish a lease. */
  leaseFromMs: number
  /** When a lease read was last attempted. */
  leaseReadMs: number
  /** Set for the rest of the term once timeoutNow is sent: its receiver may override the lease at any later time. */
  leaseRevoked: boolean
  /** ReadIndex requests not yet assigned to a heartbeat round. */
  readonly readsWaiting: number[]
  /** ReadIndex requests whose round is in flight, in round order. */
  readonly readsInRound: PendingRead[]
  transfer: Transfer | null
  /** Payload bytes of this term's uncommitted entries. */
  uncommittedBytes: number
  readonly pace: CatchUpPace
  /** When the group was last active (see `wakeUp`), and when the leader last proposed hibernation. */
  lastActivityMs: number
  sleepSentMs: number
  /** Whether the next `ready` must run `updateLeader`. */
  dirty: boolean
}

/** Output accumulated for the next `Ready` batch. */
export interface Outbox {
  messages: Message[]
  afterPersist: Message[]
  reads: { readonly request: number; readonly index: LogIndex }[]
  aborted: number[]
  pull: { readonly from: Member; readonly snapshot: SnapshotMeta } | null
  hardState: boolean
  status: boolean
}

export class Core {
  readonly self: Member
  readonly options: RaftOptions
  readonly random: Random
  readonly log: LogView
  readonly disk: Persistence
  readonly out: Outbox = {
    messages: [],
    afterPersist: [],
    reads: [],
    aborted: [],
    pull: null,
    hardState: false,
    status: false,
  }

  role: Role = 'follower'
  /** Never decreases. */
  term: number
  /** Invariant: within a term it changes only from null. */
  vote: Member | null
  leader: Member | null = null
  /** First index of the most recent leader's log, as of its last heartbeat, or 0. */
  leaderLogStart = 0
  /**
   * `applying` is the last index returned in `Ready.committed`. Invariant: applied <= applying <= min(commit, stable)
   * and commit <= last. None decreases while the core runs, but a restart can reset all three to older values, so an
   * entry above `commit` may already be committed.
   */
  commit: number
  applying: number
  applied: number
  /** The commit index in the last hard state returned by `ready`. */
  commitWritten: number
  /** A leader sends a commit notice for entries up to this index; see `RaftOptions.lazyCommitNotices`. */
  noticeUpTo: number

  leading: LeaderState | null = null
  lastStepDown: StepDown | null = null
  /**
   * Votes for this replica in the current term; null unless it is a candidate, or was one and has only started a pre-vote
   * since. Votes from slow disks may arrive that late.
   */
  votes: Map<StoreId, boolean> | null = null
  /** Responses to the latest pre-vote. */
  readonly preVotes = new Map<StoreId, boolean>()
  /** Numbers campaigns, so that a response to an earlier pre-vote is not counted in a later one. */
  campaignCount = 0
  roundCount = 0
  requestCount = 0

  /** The latest time passed to any input. Never decreases. */
  nowMs = Number.NEGATIVE_INFINITY
  /** Detects a pause of the process from the gap between two ticks. */
  readonly pauses: PauseDetector
  timerStartMs = 0
  timeoutMs = 0
  /** Time of the last message from a leader. Votes are rejected for the minimum election timeout after it. */
  leaderContactMs = Number.NEGATIVE_INFINITY
  /**
   * The leader that the driver has reported as lost; see lost-leader.ts. The first pre-vote after that needs no timeout. Cleared by
   * a message from a leader, by the end of that pre-vote, and by granting another replica's.
   */
  lostLeader: StoreId | null = null
  /** A restarted voter may have acknowledged a lease before it crashed, so it rejects votes until this time. */
  noVoteUntilMs = Number.NEGATIVE_INFINITY
  /** No campaign starts before this time, which leaves another candidate the time to sync its vote. */
  noCampaignUntilMs = Number.NEGATIVE_INFINITY
  /** When the sync of the log that is in flight began. */
  diskBusySinceMs: number | null = null
  /** When a flush or read of the applied data began, if the driver considers it stalled. */
  dataStalledSinceMs: number | null = null
  lastSyncMs = 0
  /** The snapshot being pulled. The log is frozen until it is installed or fails. */
  pull: { readonly from: Member; readonly snapshot: SnapshotMeta } | null = null
  /** When this replica last received data of a snapshot, or began to pull one. Null once it accepts entries again. */
  pullProgressMs: number | null = null
  hibernating = false
  private readonly restarted: boolean

  constructor(start: RaftStart, options: RaftOptions, deps: { readonly log: LogReader; readonly random: Random }) {
    checkOptions(options)
    const { snapshot, hardState, lastIndex, applied } = start
    assert(snapshot.index <= applied && applied <= lastIndex, () => `applied ${applied} outside of the log`)
    assert(hardState.commit <= lastIndex, () => `the log ends at ${lastIndex}, commit was ${hardState.commit}`)
    assert((snapshot.index === 0) === (snapshot.config.voters.length === 0), 'a snapshot point has a configuration')
    this.self = start.self
    this.options = options
    this.pauses = new PauseDetector(options.electionTimeoutMs)
    this.random = deps.random
    this.log = new LogView(start, deps.log, options.cacheBytesMax ?? defaultRaftOptions.cacheBytesMax)
    // A crash between installing a snapshot and writing the hard state leaves an older term on disk. No vote was cast
    // in the newer term.
    const term = Math.max(hardState.term, this.log.lastTerm)
    this.term = term
    this.vote = term === hardState.term ? hardState.vote : null
    this.disk = new Persistence(lastIndex, hardState.term, hardState.vote)
    this.commit = Math.max(hardState.commit, applied)
    this.commitWritten = this.commit
    this.noticeUpTo = options.lazyCommitNotices ? 0 : Number.POSITIVE_INFINITY
    this.applied = applied
    this.applying = applied
    this.restarted = hardState.term > 1
    this.out.hardState = term !== hardState.term
    this.out.status = true
  }

  get config(): Config {
    return this.log.config
  }

  /** Advances the clock; every input that carries a time calls it first. The first call starts the election timer. */
  begin(nowMs: number): void {
    if (this.nowMs === Number.NEGATIVE_INFINITY) {
      this.nowMs = nowMs
      this.restartTimer()
      // A sole voter campaigns immediately once that configuration is committed. Until then, the leader that proposed it
      // may hold a lease.
      const { config } = this
      const isSoleVoter = config.voters.length === 1 && config.nextVoters.length === 0 && isVoter(config, this.self)
      if (isSoleVoter && this.log.configIndex <= this.commit) {
        this.timeoutMs = 0
      } else if (this.restarted) {
        this.noVoteUntilMs = nowMs + this.options.electionTimeoutMs
      }
    }
    if (nowMs > this.nowMs) this.nowMs = nowMs
  }

  /** Draws a new timeout each time, because equal timeouts would keep splitting the vote. */
  restartTimer(): void {
    const min = this.options.electionTimeoutMs
    this.timerStartMs = this.nowMs
    this.timeoutMs = min + this.random.below(min)
  }

  /** How long a silence of peers may last now, if `timeoutMs` is the usual time. */
  stretched(timeoutMs: number): number {
    return timeoutMs * (this.options.silenceFactor?.() ?? 1)
  }

  /**
   * The CheckQuorum window: how long a leader continues without responses from a quorum. It equals the longest election timeout
   * of a follower, because the silence includes short stalls of both sides. It affects only liveness: a lease ends much earlier.
   */
  get checkQuorumMs(): number {
    return this.stretched(2 * this.options.electionTimeoutMs)
  }

  /** Age of the log's sync in flight; 0 if there is none. Votes and acknowledgements wait only for this. */
  get logStalledMs(): number {
    return this.nowMs - (this.diskBusySinceMs ?? this.nowMs)
  }

  /**
   * The age of the log's sync in flight or of a stalled flush or read, whichever is higher. Either holds up a leader, because
   * it must apply a write before it answers.
   */
  get stalledMs(): number {
    return Math.max(this.logStalledMs, this.nowMs - (this.dataStalledSinceMs ?? this.nowMs))
  }

  get syncMs(): number {
    return syncTimeMs(this.stalledMs, this.lastSyncMs)
  }

  /** Whether a new term or vote is still being written. The election that caused it is then waiting for this disk. */
  get isSyncingVote(): boolean {
    return this.disk.term !== this.term || (this.disk.vote === null && this.vote !== null)
  }

  /** Leader stickiness: while true, votes and pre-votes are rejected, because a leader is alive or may hold a lease. */
  get inLease(): boolean {
    const min = this.options.electionTimeoutMs
    return this.leading !== null || this.nowMs < this.leaderContactMs + min || this.nowMs < this.noVoteUntilMs
  }

  /** Sends a message that does not depend on durable state. */
  send(message: Message): void {
    this.out.messages.push(message)
  }

  /** Sends a message, such as a vote or an acknowledgement, only after pending writes are durable. */
  sendAfterPersist(message: Message): void {
    this.out.afterPersist.push(message)
  }

  /** Sends a response that depends only on the current term being durable. */
  sendInTerm(message: Message): void {
    if (this.disk.term === this.term) this.send(message)
    else this.sendAfterPersist(message)
  }

  /** Drops queued acknowledgements of entries at or after `from`, which were truncated before they became durable. */
  withdrawAcks(from: number): void {
    const isValid = ({ type, index, reject }: Message): boolean =>
      type !== MessageType.appendResponse || reject || index < from
    this.out.afterPersist = this.out.afterPersist.filter(isValid)
  }

  message(type: MessageType, to: Member, fields: MessageFields = none): Message {
    return {
      type,
      from: this.self,
      to,
      term: (fields.term ?? this.term) as Term,
      index: (fields.index ?? 0) as LogIndex,
      logTerm: (fields.logTerm ?? 0) as Term,
      commit: (fields.commit ?? 0) as LogIndex,
      entries: fields.entries ?? noEntries,
      reject: fields.reject ?? false,
      hintIndex: (fields.hintIndex ?? 0) as LogIndex,
      hintTerm: (fields.hintTerm ?? 0) as Term,
      round: fields.round ?? 0,
      force: fields.force ?? false,
      snapshot: fields.snapshot ?? null,
    }
  }
}

/** Optional message fields. `term` defaults to the current term. */
export interface MessageFields {
  readonly term?: number
  readonly index?: number
  readonly logTerm?: number
  readonly commit?: number
  readonly entries?: Message['entries']
  readonly reject?: boolean
  readonly hintIndex?: number
  readonly hintTerm?: number
  readonly round?: number
  readonly force?: boolean
  readonly snapshot?: SnapshotMeta
}

const none: MessageFields = {}
const noEntries: Message['entries'] = []

/** How long a sync currently takes: as long as the last one did, unless the one in flight is already older. */
export const syncTimeMs = (stalledMs: number, lastSyncMs: number): number => Math.max(stalledMs, lastSyncMs)
