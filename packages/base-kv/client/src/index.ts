/** The documented API of the client library. */
export { type Applied, KvError, type KvErrorCode } from '@base-kv/base'
export type { RangeReport, Route } from '@base-kv/landscape'
export type {
  ChangeReplicasOptions,
  ExpectedVersion,
  MergeOptions,
  SplitOptions,
  SplitResult,
  TransferOptions,
} from './admin/management.ts'
export type { SnapshotClient } from './client-calls.ts'
export { openClient } from './open-client.ts'
export type { Bytes, CallOptions, ClientDeps, ClientOptions, Consistency, Lifetime, ReadOptions } from './options.ts'
export type { ClusterDescription, NodeDescription, RangeSelection } from './admin/describe-cluster.ts'
export type { CompactOptions, NodeCompaction } from './admin/compact.ts'
export type { DiscardOptions, RecoverOptions, RecreateOptions } from './admin/recover.ts'
export type { BatchOp, Change, CompareAndSetResult, IncrementOp, ServiceCall } from './keys/request.ts'
export type { KeySpan, KeyValue, ScanOptions, ScanRange } from './keys/scan.ts'
export type { Snapshot, SnapshotOptions } from './keys/snapshot.ts'
export type { DeleteRangeOptions, DeleteSpan } from './keys/delete-range.ts'
export type { Entry, KeyAt, KeyMetadata } from './keys/entry.ts'
export type { DeleteResult, PutResult } from './keys/write-results.ts'
export type { Lease, LeaseOptions, Lock, LockOptions } from './locks/lease.ts'
export type { WaitOptions } from './locks/lock-queue.ts'
export type { Election, ElectionOptions, Leader } from './locks/election.ts'
export type { IncrementOptions } from './keys/increment.ts'
export { type Mirror, mirror, type MirrorChange, type MirrorOptions } from './watch/mirror.ts'
export type { TransactOptions } from './transactions/transact.ts'
export type { SpanTx } from './transactions/tx.ts'
export type {
  AnyTransaction,
  PutOptions,
  RenewOptions,
  SpanCheck,
  TxnCheck,
  TxnResult,
  TxnWrite,
} from './transactions/txn.ts'
export { decodeJson, decodeText, encodeJson } from './values.ts'
export type { Watch, WatchBoundary, WatchEvent, WatchOptions, WatchPage, WatchSpan } from './watch/watch.ts'
export type { WatchStatus } from './watch/watch-status.ts'
export type { TokenFunction } from '@base-kv/rpc'
