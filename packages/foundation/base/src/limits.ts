/**
 * Limits shared between packages, with assertions on how they relate. A configurable limit appears as its default and
 * its ceiling. docs/limits.md lists the limits that users can reach.
 */
import { assert } from './assert.ts'

const KIB = 1024
const MIB = 1024 * KIB

export const limits = {
  /** A user key. */
  keyBytesMax: 16 * KIB,
  /** A user value, default and ceiling: gRPC clients refuse replies over 4 MiB. */
  valueBytesMax: 1 * MIB,
  valueBytesCeiling: 3 * MIB,
  /** Operations in one atomic batch request. */
  batchOpsMax: 4096,
  /** Checks and gets in one transaction, and the size of its request or reply. */
  txnReadsMax: 256,
  txnBytesMax: 3.5 * MIB,
  /** The keys in all span checks of one transaction, and their size with their values. */
  txnSpanKeysMax: 10_000,
  txnSpanBytesMax: 16 * MIB,
  /** A transaction's turn at a key lasts one second, and its caller may extend it by up to this much. */
  turnHoldMsMax: 4_000,
  /** Keys in one Remove request. */
  removeKeysMax: 256,
  /** A TTL is between one second and ten years. */
  ttlMinMs: 1_000,
  /** TTLs up to this length are measured only by monotonic clocks. The expiry index stores them apart from longer ones. */
  monotonicTtlMaxMs: 60_000,
  ttlMaxMs: 3_650 * 86_400_000,
  leaseKeyBytesMax: 256,
  /** Watch streams that one node serves. */
  watchesMax: 10_000,
  /** Watches and other long-lived streams that one client has open. */
  clientStreamsMax: 10_000,
  /** Scans and unary calls of one client that await their first reply, in total and for one range. */
  clientCallsMax: 2_048,
  clientRangeCallsMax: 256,
  /** Calls that wait in one queue of a client, and the size of their requests. */
  clientWaitingMax: 500_000,
  clientWaitingBytesMax: 1024 * MIB,
  /** A whole client request or reply. */
  requestBytesMax: 4 * MIB,
  /** Operations in one pipeline frame. */
  pipelineFrameOpsMax: 1024,
  /** Operations in flight on one pipeline stream. */
  pipelineInFlightMax: 16 * KIB,
  /**
   * In-flight operations across all client streams before a node applies backpressure. Sized so that the backlog drains
   * in a fraction of an election timeout.
   */
  clientOperationsMax: 4 * KIB,
  /** Unconsumed response bytes on one stream; further reads are rejected. */
  unreadBytesMax: 64 * MIB,
  /** One page of a scan. */
  scanPageBytes: 256 * KIB,
  scanPageKeysMax: 4096,
  /** Scans that a node serves at once: each holds a page until its caller has read it. */
  scansMax: 128,
  /** Read snapshots of which one node holds views, and the old values that it keeps for them. */
  snapshotsMax: 256,
  snapshotUndoBytesMax: 1024 * MIB,
  /** A read snapshot's age, default and ceiling, and the time for which it lasts without a read or renewal. */
  snapshotAgeMaxMs: 5 * 60_000,
  snapshotAgeCeilingMs: 24 * 3_600_000,
  snapshotIdleMsMax: 60_000,
  /** Commands batched into one log entry. */
  entryBytesMax: 4 * MIB,
  entryCommandsMax: 4096,
  /** Additional bytes that applying one entry may write. A single command may exceed this. */
  entryWeightMax: 16 * MIB,
  /** At either threshold, a batch is proposed without waiting for the previous entry to commit. */
  entryBytesSoft: 256 * KIB,
  entryCommandsSoft: 256,
  /** Commands of one range that are not yet applied. Further ones fail with TryLater. */
  pendingCommandsMax: 16 * KIB,
  pendingBytesMax: 64 * MIB,
  /**
   * Size of a range's deduplication table. The table is replicated state, so all nodes must agree on these four values.
   */
  requestTableMax: 100_000,
  requestTableBytesMax: 16 * MIB,
  /** After merges, a range holds at most this many full tables. */
  mergedRequestTablesMax: 4,
  /** Page size of the deduplication table, and the largest response it stores. */
  requestPageBytes: 4 * KIB,
  requestAnswerBytesMax: 4 * KIB,
  /** A write with an idempotency key is remembered for at least this long. */
  idempotencyWindowMs: 3_600_000,
  /** Reads of one range waiting for a ReadIndex round. */
  pendingReadsMax: 16 * KIB,
  /**
   * Unacknowledged appends per follower. A leader sends the whole window at once to a returning follower, so a larger
   * one delays heartbeats to the others enough to cause an election.
   */
  inflightAppendsMax: 64,
  inflightAppendBytesMax: 4 * MIB,
  /** Entries sent or applied in one batch. A single entry may exceed this. */
  appendBytesMax: 1 * MIB,
  /** Maximum size of a frame between nodes, and the threshold at which it is sent. */
  raftFrameBytesMax: 16 * MIB,
  raftFrameBytesSoft: 1 * MIB,
  /** Frames queued for one peer. Overflow is dropped, and Raft retransmits. */
  peerQueueBytesMax: 64 * MIB,
  /** One snapshot chunk. */
  snapshotChunkBytes: 256 * KIB,
  /** Read views open at one store, and how long one may make no progress if its range is small (`rangeReadTimeMaxMs`). */
  readViewsMax: 4,
  readViewAgeMaxMs: 10 * 60_000,
  /** A smaller range takes only part of a store's slot for copies, because its copy ends soon after gossip has reported it. */
  copySlotBytes: 128 * MIB,
  /**
   * Flush triggers of the write buffer. Each flush writes the metadata of every changed range, so infrequent flushes
   * are cheaper but leave more log to replay after a crash.
   */
  flushAgeMaxMs: 1_000,
  flushBytesSoft: 8 * MIB,
  flushBytesMax: 16 * MIB,
  /** Applied log entries that a store retains for lagging followers, unless one of its ranges is larger. */
  logBytesMax: 256 * MIB,
  /** Service metadata in a range descriptor, and the key prefix kept in a split hint. */
  factBytesMax: 1 * KIB,
  hintKeyBytesMax: 1 * KIB,
  /** Concurrent balancer commands per store, and the length of the decision log. */
  balancingCommandsMax: 4,
  balancingDecisionsMax: 1_000,
  /** Writes are rejected below this much free disk space. */
  diskFreeBytesMin: 256 * MIB,
  /** Writes are rejected while less than this percentage of the disk is free. */
  diskFreePercentMin: 5,
} as const

/** Times from which other packages derive their own. */
export const sharedTimes = {
  /** The interval at which a node reports its descriptors to gossip if no change was signalled. */
  idleReportIntervalMs: 5_000,
  /**
   * How long retain.store keeps the tombstone of a retained message. Until then, the topic's versions only rise, even under
   * a leader whose clock is behind. This time decides stored bytes, so it is part of the log format.
   */
  retainedTombstoneMs: 120_000,
} as const

/**
 * How long it may take to copy or check a range of this size. A busy store may read only 8 MiB/s for all its long reads together,
 * and has up to four.
 */
export const rangeReadTimeMaxMs = (bytes: number): number => Math.max(limits.readViewAgeMaxMs, (1_000 * bytes) / MIB)

assert(limits.valueBytesCeiling + limits.keyBytesMax < limits.requestBytesMax, 'a largest put fits in a request')
assert(limits.valueBytesCeiling < limits.unreadBytesMax, 'a largest value can be read')
assert(limits.requestBytesMax <= limits.entryBytesMax, 'a largest request fits in an entry')
assert(limits.requestAnswerBytesMax < 0xffff, 'the length of an answer fits in 16 bits')
assert(4 * limits.pendingCommandsMax < limits.requestTableMax, 'a request is deduplicated long after it is applied')
assert(limits.requestPageBytes * 1024 <= limits.requestTableBytesMax, 'a page is a small part of the table')
assert(
  limits.raftFrameBytesSoft + limits.appendBytesMax + limits.entryBytesMax < limits.raftFrameBytesMax,
  'a largest append fits in a frame that is nearly full',
)
assert(limits.raftFrameBytesMax <= limits.peerQueueBytesMax, 'a largest frame fits in a queue')
assert(limits.valueBytesCeiling + limits.keyBytesMax < limits.entryBytesMax, 'a page holds a largest value')
