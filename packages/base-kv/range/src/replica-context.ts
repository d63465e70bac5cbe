/** The state that all parts of one replica share: its Raft core, state machine, proposal queue and host. */
import { KvError, type Log, type RangeId, type StoreId } from '@base-kv/base'
import { SERVING_LEVEL } from '@base-kv/landscape'
import {
  createRaft,
  type LogReader,
  type Member,
  type RaftMachine,
  type RaftOptions,
  type RaftStatus,
} from '@base-kv/raft'
import type { FoundRange, Storage } from '@base-kv/storage'
import { StateMachine } from './apply/state-machine.ts'
import type { CompactionOptions } from './log/compaction.ts'
import type { ReplicatedState } from './range-state.ts'
import { hasReserve } from './disk-reserve.ts'
import * as refuse from './refusals.ts'
import type { ReplicaTarget } from './membership/replica-change.ts'
import type { ReplicaHost, CycleTime } from './replica-host.ts'
import { type Done, Proposals } from './write/proposals.ts'

export interface RangeOptions {
  readonly raft: RaftOptions
  readonly compaction: CompactionOptions
  /** Interval between consistency checks of the replicas. Absent: no checks. */
  readonly replicaCheckMs?: number
}

/** The object by which the host knows this replica. */
interface ReplicaHandle {
  readonly id: RangeId
}

export class ReplicaContext {
  readonly id: RangeId
  readonly self: Member
  readonly options: RangeOptions
  readonly host: ReplicaHost<ReplicaHandle>
  readonly handle: ReplicaHandle
  readonly storage: Storage
  readonly logger: Log
  readonly raftLog: LogReader
  readonly raft: RaftMachine
  readonly machine: StateMachine
  readonly proposals = new Proposals()
  /** A member that responded within this time counts as alive. */
  readonly aliveMs: number
  /** The error for all requests once the replica is closed; null while it is open. */
  closed: KvError | null = null
  /** Whether this leader is running a split, upgrade or membership change. At most one runs at a time. */
  isChanging = false
  /**
   * The target of the membership change in progress. The descriptor publishes it, so that the balancers know where the
   * range is going.
   */
  target: ReplicaTarget | undefined
  /** Number of backups and read snapshots that are pausing proposals. Commands queue up meanwhile. */
  proposalHolds = 0

  /** @throws KvError Corrupt if the stored log or state cannot be read */
  constructor(found: FoundRange, options: RangeOptions, host: ReplicaHost<ReplicaHandle>, handle: ReplicaHandle) {
    const { storage, clock, random, coprocessor } = host
    this.id = found.range
    this.self = { store: storage.identity.store, replica: found.replica }
    this.options = options
    this.host = host
    this.handle = handle
    this.storage = storage
    this.logger = host.log
    this.aliveMs = options.raft.electionTimeoutMs
    this.machine = new StateMachine(found, {
      storage,
      clock,
      random,
      coprocessor,
      changed: () => this.descriptorChanged(),
      mergee: (right) => host.mergee(right),
    })
    this.raftLog = storage.log.reader(found.range)
    const { hardState, snapshot, lastIndex } = found
    const stored = { self: this.self, hardState, snapshot, lastIndex, applied: this.machine.applied }
    const isLowOnSpace = (member: Member): boolean => host.voterLowOnSpace([member]) !== null
    // Few followers need an applied entry again, and one that outlives its replication is costly for the garbage collector.
    const raftOptions = { ...options.raft, cacheBytesMax: 0, lazyCommitNotices: true, isLowOnSpace }
    this.raft = createRaft(stored, raftOptions, { log: this.raftLog, random })
  }

  /** The applied state; null until a new replica has installed its first snapshot. */
  get state(): ReplicatedState | null {
    return this.machine.state
  }

  get isLeader(): boolean {
    return this.raft.role === 'leader' && !this.closed
  }

  get leader(): StoreId | null {
    return this.raft.leader?.store ?? null
  }

  /** On a leader, whether it has applied everything that earlier leaders committed. */
  get hasAppliedOwnTerm(): boolean {
    return this.machine.data?.record.applied.term === this.raft.term
  }

  /**
   * Whether the range must be raised before it serves. `openStorage` gives every store the serving level. Only the simulator
   * opens a store below it, to write the logs that stored data can hold.
   */
  get isBelowServingLevel(): boolean {
    const level = this.state?.level ?? SERVING_LEVEL
    return level < SERVING_LEVEL && level < this.storage.level
  }

  get isFrozen(): boolean {
    return this.state?.state === 'WaitingForMerge'
  }

  /** The estimated size of the range's keys and values; too low until a range that had no saved sample is scanned. */
  get dataBytes(): number {
    return this.machine.data?.sample.bytes ?? 0
  }

  nowMs(): number {
    return this.host.clock.monotonicMs()
  }

  status(): RaftStatus {
    return this.raft.status(this.nowMs())
  }

  /** Requests a Ready cycle. */
  schedule(when?: CycleTime): void {
    this.host.schedule(this.handle, when)
  }

  /** Ends hibernation. */
  wake(): void {
    this.raft.wake(this.nowMs())
    this.schedule()
  }

  descriptorChanged(): void {
    this.host.changed(this.handle)
  }

  /** Permanently takes this replica out of service. */
  markCorrupt(reason: string): void {
    this.host.corrupted(this.handle, reason)
  }

  /** Takes this replica out of service if `thrown` reports corruption, and rethrows anything else. */
  failed(thrown: unknown): void {
    if (!(thrown instanceof KvError) || thrown.code !== 'Corrupt') throw thrown
    this.markCorrupt(thrown.message)
  }

  /** Replicates a `RangeCommand`, which the range applies itself instead of passing it to the coprocessor. */
  proposeRangeCommand(kind: number, body: Uint8Array, done: Done = () => {}): void {
    this.proposals.collect({ kind, body, requestId: null }, done)
    this.schedule()
  }

  /** @throws KvError if the transfer cannot start */
  transferLeader(target: StoreId): void {
    const result = this.raft.transferLeader(this.nowMs(), target)
    this.schedule()
    const refusal = refuse.transferRefusal(result, this, target)
    if (refusal) throw refusal
  }

  /** Why this replica cannot accept a write now, or null if it can. Some writes may use a low disk's reserve. */
  refuseWrite(mayUseReserve = false): KvError | null {
    if (this.closed) return this.closed
    if (this.raft.role !== 'leader') return refuse.notLeader(this)
    if (!this.state?.confirmed) return refuse.notConfirmed()
    if (this.isBelowServingLevel) return refuse.belowServingLevel(this.id)
    // The log may hold an upgrade that is not applied yet, and a command rejected for its level is not retried.
    if (this.state.level < this.storage.level && !this.hasAppliedOwnTerm) return refuse.replaying(this.id)
    if (this.isFrozen) return refuse.frozen(this.id)
    const { space } = this.storage
    if (!space.low || (mayUseReserve && hasReserve(space))) return null
    return refuse.noSpace(this.self.store, this.host.nodeOf(this.self.store))
  }
}
