/** The descriptors that stores publish for routing, balancing and display. */
import type { Boundary, HostId, LogIndex, RangeId, StoreId, Term } from '@base-kv/base'
import type { SplitHint } from './split-hint.ts'

/**
 * Version of a range. `high` counts changes of the boundary, `low` changes of configuration or state since then. Data
 * traffic needs the high half to match, management both.
 */
export interface RangeVersion {
  readonly high: number
  readonly low: number
}

export const sameVersion = (a: RangeVersion, b: RangeVersion): boolean => a.high === b.high && a.low === b.low
export const isNewerVersion = (a: RangeVersion, b: RangeVersion): boolean =>
  a.high > b.high || (a.high === b.high && a.low > b.low)
export const formatVersion = (ver: RangeVersion): string => `${ver.high}-${ver.low}`
/** Both halves in one number, as JSON has it. Exact up to a `high` of two million. */
export const versionNumber = (ver: RangeVersion): number => ver.high * 2 ** 32 + ver.low

/** Replicated state of a range. */
export type RangeState = 'Normal' | 'ConfigChanging' | 'PreparedMerging' | 'WaitingForMerge' | 'Removed' | 'ToBePurged'

export type RangeRole = 'Leader' | 'Follower' | 'Candidate'

export interface ClusterConfig {
  readonly voters: readonly StoreId[]
  readonly learners: readonly StoreId[]
  readonly nextVoters: readonly StoreId[]
  readonly nextLearners: readonly StoreId[]
}

/** The leader's view of another member's replication progress. */
export interface MemberProgress {
  readonly store: StoreId
  readonly match: LogIndex
  readonly state: 'probe' | 'replicate' | 'snapshot'
  readonly silentMs: number
}

/** How far a member lags behind its leader. Both values are rounded down. */
export interface MemberLag {
  readonly store: StoreId
  /** Age of the oldest entry that the member has not acknowledged. */
  readonly ms: number
  /** Size of the committed entries that it lacks. */
  readonly bytes: number
}

/** How long a replica waited for a leader until it was elected itself. */
export interface Failover {
  /** Counted from the last message of a leader, unless `wasIdle` is set. */
  readonly ms: number
  /** The range was hibernating, so the time is counted from when it woke. Its leader may have failed earlier. */
  readonly wasIdle: boolean
}

/** One replica's view of its range. */
export interface ReplicaDescriptor {
  readonly id: RangeId
  readonly ver: RangeVersion
  readonly boundary: Boundary
  readonly state: RangeState
  readonly role: RangeRole
  readonly config: ClusterConfig
  /** On the leader, the members that its change in progress will end with. */
  readonly target?: Pick<ClusterConfig, 'voters' | 'learners'>
  readonly term: Term
  readonly leader: StoreId | null
  readonly commit: LogIndex
  readonly applied: LogIndex
  /** The applied index that a crash now would leave. */
  readonly flushed: LogIndex
  readonly lastIndex: LogIndex
  readonly lastTerm: Term
  readonly snapshotIndex: LogIndex
  /** This replica's deduplication position, which clients send with their writes. */
  readonly requestPosition: number
  /** Empty on all but the leader. */
  readonly progress: readonly MemberProgress[]
  /** On the leader, the members that lag. */
  readonly lags?: readonly MemberLag[]
  /** How long committed entries have waited to be applied here; 0 below two seconds. */
  readonly applyLagMs?: number
  /** Whether the replica leads and commits none of its work, or has lost its leader other than by a planned change. */
  readonly stalled?: boolean
  /** Only on the leader. Absent after a transfer, if the replica had known no leader since it was opened. */
  readonly failover?: Failover
  /** Data that the service publishes with the range; may be empty. */
  readonly fact: Uint8Array
  /** From the last complete window. The leader's hints are authoritative. */
  readonly hints: readonly SplitHint[]
  /** A consistency check found that the replicas have diverged. */
  readonly replicasDiffer: boolean
  /** Feature level of the range, as applied by this replica. Read it with `levelOf`. */
  readonly level?: number
  /** Why this replica is out of service; empty if it is healthy. */
  readonly damage: string
}

/** A replica's descriptor as its store publishes it. */
export interface RangeDescriptor extends ReplicaDescriptor {
  readonly statistics: RangeStatistics
  /** The key that halves the range's bytes, if one is known. */
  readonly middleKey?: Uint8Array
  /** When it was published. Comparable only between reports of the same store. */
  readonly hlc: bigint
}

/** Approximate and slightly stale: expensive values are measured periodically, and only for ranges that changed. */
export interface RangeStatistics {
  /** Bytes of data and of the log; absent until first measured. */
  readonly dataSize?: number
  readonly walSize?: number
  /** The number of keys: exact if small, otherwise estimated from the size and the first keys. */
  readonly keys?: number
  /** 1 while `dataSize` is only a rough estimate, because the range has not been scanned yet. */
  readonly sizeEstimated?: number
  /** While the replica receives a snapshot: the key and value bytes that have arrived, and their recent rate. */
  readonly copiedBytes?: number
  readonly copyBytesPerSecond?: number
  /** While a recovery verifies the replica's tables: the bytes read so far. */
  readonly verifiedBytes?: number
  /** Mean load over a time scale. Only gossiped; read it with `loadHistoryOf`. */
  readonly [mean: `${'reads' | 'writes'}.${number}s`]: number
}

/** What one call adds to `calls.load`, in units of load. docs/internals/performance.md says how to measure it. */
export const CALL_LOAD = { grpc: 6, http: 10 } as const

export interface StoreStatistics {
  /** Utilization of the main thread or of the CPU limit, whichever is higher, from 0 to 1. At 1 the node is saturated. */
  readonly 'cpu.usage': number
  /** Bytes on the file system that holds the data. */
  readonly 'disk.free': number
  readonly 'disk.total': number
  /** How long a synced write or a stalled read has been waiting for the disk; 0 if none is. */
  readonly 'disk.stalledMs': number
  /** How long a sync takes; 0 unless the disk is slow. */
  readonly 'disk.syncMs'?: number
  /** How long a sync of the Raft log has been waiting; present only while a flush or read of the applied data is stalled. */
  readonly 'disk.logStalledMs'?: number
  /** The bytes per second that compaction allows; present only while the store is in deep debt. */
  readonly 'disk.writeLimit'?: number
  /** The size of the tables that a requested compaction has rewritten; present only while it runs. */
  readonly 'disk.compactedBytes'?: number
  /** Free bytes below which the store refuses writes. This and the following fields are only gossiped. */
  readonly 'disk.freeMin'?: number
  /** Percentage of the disk below which the store refuses writes; absent if it is 5. */
  readonly 'disk.freePercentMin'?: number
  readonly 'cpu.cores'?: number
  /** The CPU limit of the node's container, in cores; absent if there is none. */
  readonly 'cpu.limit'?: number
  /** How fast the processor runs a fixed piece of code. Only ratios between nodes have a meaning. */
  readonly 'cpu.speed'?: number
  /** How long work on the node typically waits for the CPU or for a disk sync. */
  readonly 'node.delayMs'?: number
  /**
   * The units of load per second that this node spends on receiving the service's gRPC calls and HTTP requests, whichever node
   * leads their ranges. Absent if there are none.
   */
  readonly 'calls.load'?: number
  /** The messages per second with which this store confirms its leadership for reads. Absent if there are none. */
  readonly 'reads.checks'?: number
  /** One of the capabilities that only nodes of 0.8.0 read. */
  readonly 'placement.version'?: number
}

/**
 * `pauses`: the node is stopping temporarily, so the store gets no new replicas and no leadership. `forGood`: the store
 * is being removed permanently, so its replicas must move first.
 */
export type Leaving = 'no' | 'pauses' | 'forGood'

/** One store as its node describes it. */
export interface StoreDescriptor {
  readonly id: StoreId
  readonly host: HostId
  /** Service name, such as kv.store. */
  readonly name: string
  readonly node: string
  readonly address: string
  /** From the configuration; placement reads `zone` and `node.machine`. */
  readonly attributes: Readonly<Record<string, string>>
  readonly leaving: Leaving
  /** The store rejects writes because it is low on disk space. */
  readonly lowSpace: boolean
  /** The service's other stores whose link does not carry large messages within an election timeout. */
  readonly slowLinks?: readonly StoreId[]
  /** Highest feature level that the node's release supports; absent means 1. */
  readonly supportedLevel?: number
  /** Highest feature level that the store has durably enabled. Read it with `levelOf`. */
  readonly level?: number
  readonly statistics: StoreStatistics
  /** When this was published. */
  readonly hlc: bigint
  readonly ranges: readonly RangeDescriptor[]
}
