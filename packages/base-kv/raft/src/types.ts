/**
 * Inputs and outputs of the Raft core. The core never reads a clock: inputs carry `nowMs`, the local monotonic time.
 * "The driver" is the caller that performs I/O.
 */
import type { LogIndex, ReplicaId, StoreId, Term } from '@base-kv/base'

/**
 * A member of a Raft group. A store holds at most one replica per range. `replica` derives from the index of the
 * configuration entry that added it, so a store that rejoins is a new member and old messages are rejected. Only a
 * committed configuration at or after that index can show that the member was removed.
 */
export interface Member {
  readonly store: StoreId
  readonly replica: ReplicaId
}

/**
 * Group membership. During joint consensus, `voters` and `learners` are the old configuration, `nextVoters` and
 * `nextLearners` the new one, and decisions need a majority of both. Otherwise the `next` lists are empty.
 * Invariants: only an uninitialised replica has no `voters`; a store appears at most once per configuration, with the
 * same replica ID in both; lists are sorted by store ID.
 */
export interface Config {
  readonly voters: readonly Member[]
  readonly learners: readonly Member[]
  readonly nextVoters: readonly Member[]
  readonly nextLearners: readonly Member[]
}

export const EntryType = { noop: 0, command: 1, config: 2 } as const
export type EntryType = (typeof EntryType)[keyof typeof EntryType]

/** A log entry. `data` is an encoded `Config` (config-codec.ts), an opaque command, or empty for a no-op. */
export interface Entry {
  readonly index: LogIndex
  readonly term: Term
  readonly type: EntryType
  readonly data: Uint8Array
}

/** Persistent state besides the log. The term never decreases, and within a term `vote` changes only from null. */
export interface HardState {
  readonly term: Term
  readonly vote: Member | null
  /** A commit index known when this was written: a hint for restarts, never required to be the newest. */
  readonly commit: LogIndex
}

/** The log's compaction point. Entries up to `index` are reflected in the applied state. */
export interface SnapshotMeta {
  readonly index: LogIndex
  readonly term: Term
  /** The configuration in force at `index`, not the newest. */
  readonly config: Config
  /**
   * The leader's driver adds it to an offer, and the core passes it on to the receiver's driver. Absent if only the leader may send.
   */
  readonly delegation?: SnapshotDelegation
}

/** Lets the receiver of an offer pull the snapshot from a replica other than the leader. */
export interface SnapshotDelegation {
  /** A snapshot from such a replica must be at this index or newer. */
  readonly indexMin: LogIndex
  /** The replicas that can send it, the best first. They include the leader. */
  readonly sources: readonly Member[]
}

export const MessageType = {
  preVote: 1,
  preVoteResponse: 2,
  vote: 3,
  voteResponse: 4,
  append: 5,
  appendResponse: 6,
  heartbeat: 7,
  heartbeatResponse: 8,
  /** The follower's next entry is compacted on the leader, so it must pull a snapshot at `snapshot` or later. */
  snapshotOffer: 9,
  /** Leadership transfer: the receiver campaigns immediately. */
  timeoutNow: 10,
  /** Reply to a message for a replica that was removed or is out of service. */
  gone: 11,
  /** Requests to enter and leave hibernation (hibernation.ts). */
  sleep: 12,
  wake: 13,
  /** A follower confirms that it is hibernating. */
  sleepResponse: 14,
} as const
export type MessageType = (typeof MessageType)[keyof typeof MessageType]

/**
 * One flat shape for all messages. The fields in use depend on `type`:
 *
 * | type                | fields                                                                             |
 * |---------------------|------------------------------------------------------------------------------------|
 * | preVote, vote       | term (of the candidacy), index/logTerm = last log position, force = by transfer, round |
 * | ...VoteResponse     | term, reject, round (echoed)                                                        |
 * | append              | index/logTerm = position before entries, entries, commit                            |
 * | appendResponse      | index = last matching index, or with reject: index = rejected index, hintIndex/hintTerm |
 * | heartbeat           | commit (never beyond the follower's known match), round (0: no response needed), index = first entry of the leader's log (with a round only) |
 * | heartbeatResponse   | round (echoed), hintIndex = the follower's sync time in ms, force = its snapshot is arriving |
 * | snapshotOffer       | snapshot                                                                            |
 * | sleep               | index/commit that the follower must have to sleep, round                             |
 * | sleepResponse       | index, round (echoed)                                                               |
 *
 * `round` identifies a heartbeat round and is unique within the leader's term. In a pre-vote it identifies the campaign.
 * 0 for none.
 */
export interface Message {
  readonly type: MessageType
  readonly from: Member
  readonly to: Member
  readonly term: Term
  readonly index: LogIndex
  readonly logTerm: Term
  readonly commit: LogIndex
  readonly entries: readonly Entry[]
  readonly reject: boolean
  readonly hintIndex: LogIndex
  readonly hintTerm: Term
  readonly round: number
  readonly force: boolean
  readonly snapshot: SnapshotMeta | null
}

/** One group's part of a heartbeat that the driver sends for many groups; see shared-heartbeats.ts. */
export interface SharedHeartbeat {
  readonly leader: Member
  readonly follower: Member
  readonly term: Term
  /** Never beyond the follower's known match. */
  readonly commit: LogIndex
  /** The first entry of the leader's log. */
  readonly logStart: LogIndex
}

/**
 * Synchronous access to the entries already returned by `ready`, whether or not they are durable yet. `entries` returns
 * at least one entry if any exists, then stops before `bytesMax`.
 */
export interface LogReader {
  /**
   * Contiguous entries with index in [from, to].
   * @throws KvError Corrupt
   */
  entries(from: LogIndex, to: LogIndex, bytesMax: number): readonly Entry[]
  /** Term of an entry after the snapshot index. For other readers; the core tracks terms itself. */
  term(index: LogIndex): Term
  /**
   * The entries needed at startup, in order: the first of each term, all configurations, and about `bytes` of the tail
   * (at least one entry). Avoids reading the entire log.
   */
  outline(bytes: number): Iterable<Entry>
}

/** The durable state from which a core starts. */
export interface RaftStart {
  readonly self: Member
  readonly hardState: HardState
  readonly snapshot: SnapshotMeta
  /** Last index in the log; equals `snapshot.index` when the log is empty. */
  readonly lastIndex: LogIndex
  /** How far the state machine has durably applied. Invariant: snapshot.index <= applied <= lastIndex. */
  readonly applied: LogIndex
}

export interface RaftOptions {
  /** Minimum election timeout; the real one is uniform in [min, 2 x min). Default 500 ms. */
  readonly electionTimeoutMs: number
  /**
   * The current factor, from 1, by which a follower waits longer for its leader, and a leader for its quorum. Leases and votes
   * keep to the plain election timeout, so it affects only liveness.
   */
  readonly silenceFactor?: () => number
  /**
   * Whether a member's store refuses entries and snapshots for lack of disk space. It affects only liveness.
   * Absent if the members have no disks, as in the simulation of the core.
   */
  readonly isLowOnSpace?: (member: Member) => boolean
  /** Default 100 ms. Invariant: 2 x heartbeat < election timeout. */
  readonly heartbeatIntervalMs: number
  /** Maximum entry bytes per append. A single entry may exceed it. */
  readonly appendBytesMax: number
  readonly inflightAppendsMax: number
  readonly inflightBytesMax: number
  /** Bytes of uncommitted proposals, above which the leader rejects new ones with `full`. */
  readonly uncommittedBytesMax: number
  /** Bytes of committed entries handed out by one `ready`. */
  readonly applyBytesMax: number
  /** Bytes of applied entries cached for lagging followers. Default 64 KiB, because there may be thousands of groups. */
  readonly cacheBytesMax?: number
  /**
   * If true, followers learn of a commit from the next append or heartbeat, unless the driver calls `announceUpTo`. By
   * default, the leader sends them a notice after each commit.
   */
  readonly lazyCommitNotices?: boolean
  /** Lease reads allowed. Off by default. */
  readonly lease: boolean
  /** Lease duration as a fraction of the election timeout. The remainder allows for clock drift. Default 0.8. */
  readonly leaseShare: number
  /** Whether an idle group may hibernate (default true). The driver must then call `wake` when a peer fails. */
  readonly hibernate: boolean
}

export type Role = 'follower' | 'preCandidate' | 'candidate' | 'leader'

/**
 * Why a leader stepped down.
 *
 * - transfer: the voter that it had asked to take over started an election.
 * - removed: a committed configuration no longer has it as a voter.
 * - requested: the driver called `stepDown`.
 * - noQuorum: no quorum responded within the CheckQuorum window.
 * - slowDisk: it gave way to voters with faster disks (slow-disk.ts).
 * - stuck: it made no progress, and let the others elect a successor (stuck-leader.ts).
 * - newerTerm: the others started an election of their own accord.
 */
export type StepDownReason = 'transfer' | 'removed' | 'requested' | 'noQuorum' | 'slowDisk' | 'stuck' | 'newerTerm'

export interface StepDown {
  readonly reason: StepDownReason
  /** The longest recent gap between two of the leader's ticks. Without a stall, that is the interval between ticks. */
  readonly stallMs: number
}

/** The work that the driver must perform for the inputs since the previous `ready` call. */
export interface Ready {
  /** Changed hard state; must be durable, with `entries`, before `persisted(persistId)`. */
  readonly hardState: HardState | null
  /** First index whose old entries must be deleted on disk in the same batch (a real term conflict), or null. */
  readonly truncateFrom: LogIndex | null
  /** Entries to append, contiguous. */
  readonly entries: readonly Entry[]
  /** Non-zero when hardState, truncateFrom or entries ask for a durable write; call `persisted` with it once durable, in order. */
  readonly persistId: number
  /** May be sent at once. */
  readonly messages: readonly Message[]
  /** May be sent only once `persistId` (or, with 0, the newest persistId before) is durable. */
  readonly messagesAfterPersist: readonly Message[]
  /** Committed, locally durable entries, in order, each handed out exactly once. Report with `applied`. */
  readonly committed: readonly Entry[]
  /** Read requests that may be served once the state machine has applied `index`. */
  readonly reads: readonly { readonly request: number; readonly index: LogIndex }[]
  /** Read requests aborted by loss of leadership. They can be retried on the new leader. */
  readonly readsAborted: readonly number[]
  /** A snapshot to pull from `from` (the leader); answer with `snapshotInstalled` or `snapshotFailed`. */
  readonly pullSnapshot: { readonly from: Member; readonly snapshot: SnapshotMeta } | null
  /** Leadership, configuration or hibernation changed; see `status`. */
  readonly statusChanged: boolean
}

export type ProposeResult =
  | { readonly ok: true; readonly index: LogIndex; readonly term: Term }
  | { readonly ok: false; readonly reason: 'notLeader' | 'transferring' | 'full' }

export type ChangeResult =
  | { readonly ok: true; readonly index: LogIndex; readonly term: Term }
  | {
      readonly ok: false
      /** `newVoter`: a store has to be a learner of a committed configuration before it becomes a voter. */
      readonly reason:
        'notLeader' | 'transferring' | 'full' | 'changeUnderWay' | 'termNotCommitted' | 'newVoter' | 'badConfig'
    }

export type TransferResult =
  | { readonly ok: true }
  | {
      readonly ok: false
      readonly reason: 'notLeader' | 'notVoter' | 'notCaughtUp' | 'notAlive' | 'joint' | 'self' | 'transferring'
    }

export type ReadResult =
  { readonly ok: true; readonly request: number } | { readonly ok: false; readonly reason: 'notLeader' | 'full' }

/** A follower's replication progress, as the leader sees it. */
export interface Progress {
  readonly member: Member
  readonly voter: boolean
  readonly match: LogIndex
  readonly next: LogIndex
  readonly state: 'probe' | 'replicate' | 'snapshot'
  readonly inflight: number
  /** Time since the follower's last response. */
  readonly silentMs: number
}

/** A read-only view of the core's state. */
export interface RaftStatus {
  readonly self: Member
  readonly role: Role
  readonly term: Term
  readonly vote: Member | null
  readonly leader: Member | null
  readonly commit: LogIndex
  readonly applied: LogIndex
  readonly lastIndex: LogIndex
  readonly lastTerm: Term
  readonly stableIndex: LogIndex
  readonly snapshotIndex: LogIndex
  readonly config: Config
  readonly configIndex: LogIndex
  readonly transferTarget: StoreId | null
  /** Whether the replica is hibernating. */
  readonly asleep: boolean
  /** Follower only: first index of the leader's log as last reported, or 0. */
  readonly leaderLogStart: LogIndex
  /** The index of this term's first entry. Absent unless it leads. */
  readonly termStart?: number | undefined
  /** Leader only; empty otherwise. */
  readonly progress: readonly Progress[]
}

/**
 * The synchronous Raft state machine. It drops malformed messages and throws `AssertionError` on a broken invariant.
 *
 * In each Ready cycle, the driver feeds inputs, calls `ready`, starts the log write, sends the messages and applies
 * committed entries. It calls `persisted` and `applied` as those complete. A write may span many cycles.
 */
export interface RaftMachine {
  /**
   * Call about every 50 ms. One call handles at most one missed timeout. If `mayCampaign` is false, a due election is
   * deferred to a later tick. `hasWork` says that the driver has commands that it has not proposed yet, such as while
   * the disk is busy.
   */
  tick(nowMs: number, mayCampaign?: boolean, hasWork?: boolean): void
  /** Whether the next tick will campaign, if it may. */
  isElectionDue(nowMs: number): boolean
  step(nowMs: number, message: Message): void
  /**
   * On a leader: the heartbeats that the driver must now deliver to the followers for which `canShare` is true. Calling
   * this once per heartbeat interval replaces the periodic heartbeat messages to them.
   */
  takeSharedHeartbeats(nowMs: number, canShare: (store: StoreId) => boolean): readonly SharedHeartbeat[]
  /**
   * On a follower.
   * @returns whether it accepted the heartbeat
   */
  stepSharedHeartbeat(nowMs: number, heartbeat: SharedHeartbeat): boolean
  /** On a leader: the answer to a shared heartbeat of `term`, with the follower's sync time, or null if it refused. */
  sharedHeartbeatAnswered(nowMs: number, follower: Member, term: Term, syncMs: number | null): void
  /** With `lazyCommitNotices`: followers are waiting for the entries up to `index`, so announce their commit at once. */
  announceUpTo(index: LogIndex): void
  propose(nowMs: number, data: Uint8Array): ProposeResult
  /**
   * Proposes a new membership. Existing members keep their replica IDs. New stores must join as learners, and are
   * contacted only once the entry commits. A change of voters enters joint consensus and leaves it automatically.
   */
  changeMembers(
    nowMs: number,
    target: { readonly voters: readonly StoreId[]; readonly learners: readonly StoreId[] },
  ): ChangeResult
  transferLeader(nowMs: number, target: StoreId): TransferResult
  /** Linearizable read: answered in `ready().reads` or `readsAborted`. */
  readIndex(nowMs: number): ReadResult
  /**
   * ReadIndex with a quorum check that the driver has made: each of `followers` followed this leader in `term` at some
   * time after the read began.
   * @returns the index to wait for, or null if that does not confirm the read
   */
  confirmedReadIndex(term: Term, followers: readonly Member[]): LogIndex | null
  /** Commit index that a lease read may use right now (wait for applied >= it), or null when there is no valid lease. */
  leaseReadIndex(nowMs: number): LogIndex | null
  /** Whether the quorum probably does not need this outgoing message, so that the driver may delay it for batching. */
  isForSpareVoter(message: Message): boolean
  ready(nowMs: number): Ready
  hasReady(): boolean
  /** Reports that write `id` (a `Ready.persistId`) and all earlier writes are durable. */
  persisted(nowMs: number, id: number): void
  /**
   * Reports when the fsync in flight began, or null, and how long the previous one took. If one takes an election
   * timeout, a leader gives way to a quorum of voters with much faster disks.
   * @param dataSinceMs when a stalled flush or read of the applied data began. It keeps the replica from leading, but not from voting.
   */
  diskBusySince(sinceMs: number | null, lastSyncMs?: number, dataSinceMs?: number | null): void
  /** The state machine has applied up to `index`. */
  applied(index: LogIndex): void
  /**
   * Discards the log up to `index`, which must be durably applied.
   * @returns the new compaction point
   */
  compact(index: LogIndex): SnapshotMeta
  /**
   * Reports that a snapshot is durable and the log was reset to its index, keeping term and vote. Discarding the log is
   * safe: a snapshot is requested only if the log lacks its index, and the log is frozen during the pull.
   */
  snapshotInstalled(nowMs: number, snapshot: SnapshotMeta): void
  /** Reports that data of the snapshot has arrived, or that a new sender has been asked for it. */
  snapshotProgressed(nowMs: number): void
  snapshotFailed(nowMs: number): void
  /** Reports that messages in flight to the store were lost. */
  peerUnreachable(store: StoreId): void
  /**
   * Reports that the connections to and from the store have closed. If it is the leader, this replica grants pre-votes, and its
   * election is due. Never call it for a store that may serve lease reads.
   */
  forgetLeader(nowMs: number, store: StoreId): void
  /** Reports that the store's process has restarted. */
  peerRestarted(store: StoreId): void
  /**
   * Advances the commit index on external proof that (`index`, `term`) is committed. Has no effect during a snapshot
   * pull.
   * @returns whether the log contains the entry
   */
  learnCommit(nowMs: number, index: LogIndex, term: Term): boolean
  /** Ends hibernation. Call it when a peer's node fails or returns. */
  wake(nowMs: number): void
  /** Campaigns now, as the new range of a split does. Ignored within an election timeout of leader contact. */
  campaign(nowMs: number): void
  /** Gives up leadership without transferring it. */
  stepDown(nowMs: number): void
  status(nowMs: number): RaftStatus
  readonly role: Role
  readonly term: Term
  readonly leader: Member | null
  /** The commit index, limited to entries that `ready` has returned. */
  readonly commit: LogIndex
  /** The latest configuration in the log, committed or not. The object is reused until it changes. */
  readonly config: Config
  readonly lastIndex: LogIndex
  /** How this replica's latest leadership ended; null if none has. */
  readonly lastStepDown: StepDown | null
}
