/** The public client interface, which open-client.ts implements. */
import type { Boundary } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import type { DeleteRangeOptions, DeleteSpan } from './keys/delete-range.ts'
import type { Election, ElectionOptions } from './locks/election.ts'
import type { Entry, KeyAt } from './keys/entry.ts'
import type { IncrementOptions } from './keys/increment.ts'
import type { Lease, LeaseOptions, Lock, LockOptions } from './locks/lease.ts'
import type { WaitOptions } from './locks/lock-queue.ts'
import type {
  ChangeReplicasOptions,
  MergeOptions,
  SplitOptions,
  SplitResult,
  TransferOptions,
} from './admin/management.ts'
import type { Bytes, CallOptions, ReadOptions } from './options.ts'
import type { ClusterDescription, DescribeOptions } from './admin/describe-cluster.ts'
import type { BatchOp, Change, CompareAndSetResult, IncrementOp, ServiceCall } from './keys/request.ts'
import type { CompactOptions, NodeCompaction } from './admin/compact.ts'
import type { DiscardOptions, RecoverOptions, RecreateOptions } from './admin/recover.ts'
import type { KeySpan, KeyValue, ScanOptions, ScanRange } from './keys/scan.ts'
import type { Snapshot, SnapshotOptions } from './keys/snapshot.ts'
import type { DeleteResult, PutResult } from './keys/write-results.ts'
import type { TransactOptions } from './transactions/transact.ts'
import type { SpanTx } from './transactions/tx.ts'
import type { AnyTransaction, PutOptions, RenewOptions, TxnResult } from './transactions/txn.ts'
import type { Watch, WatchOptions, WatchSpan } from './watch/watch.ts'

/**
 * A connection to one service of a cluster. Calls reject with a `KvError`, whose `applied` is "no" or "unknown". Writes
 * are retried until their deadline and applied at most once; one that is still unanswered fails with `OutcomeUnknown`.
 * Input buffers may be reused once a call returns, and returned buffers belong to the caller.
 *
 * This is what `openClient` returns. Later releases add calls to it, so a wrapper or mock should implement a `Pick` of it.
 */
export interface SnapshotClient {
  /** Replaces the key's value, and without `keepTtl` also its TTL or lease. */
  put(key: Bytes, value: Bytes, options?: PutOptions): Promise<PutResult>
  /** Like `get`, with the key's revision, TTL and lease. */
  getEntry(key: Bytes, options?: ReadOptions): Promise<Entry | undefined>
  /** Returns the value, or undefined if the key does not exist. */
  get(key: Bytes, options?: ReadOptions): Promise<Uint8Array | undefined>
  /**
   * Like `get`, decoded as UTF-8.
   * @throws KvError BadRequest if the value is not valid UTF-8
   */
  getText(key: Bytes, options?: ReadOptions): Promise<string | undefined>
  /**
   * Like `get`, parsed as JSON. The result is not checked against `T`.
   * @throws KvError BadRequest if it is not JSON
   */
  getJson<T = unknown>(key: Bytes, options?: ReadOptions): Promise<T | undefined>
  /**
   * Like `put`, serialized with `JSON.stringify`.
   * @throws KvError BadRequest if the value has no JSON form
   */
  putJson(key: Bytes, value: unknown, options?: PutOptions): Promise<PutResult>
  /** Deletes a key. Succeeds even if it does not exist. */
  delete(key: Bytes, options?: CallOptions): Promise<DeleteResult>
  /** Atomically writes `value` if the current value is `expect`. With `expect: null`, the key must not exist. */
  compareAndSet(key: Bytes, change: Change, options?: PutOptions): Promise<CompareAndSetResult>
  /**
   * Atomically adds `delta` (default 1) to the decimal integer in a key; an absent key counts as 0. The key keeps its TTL
   * or lease.
   * @returns the new value
   * @throws KvError BadRequest if the value is not an integer or would overflow
   */
  increment(key: Bytes, delta?: number, options?: IncrementOptions): Promise<number>
  /** Applies the operations atomically, across ranges. A TTL, lease or `keepTtl` in `options` is for the puts that have none. */
  batch(ops: readonly (BatchOp | IncrementOp)[], options?: PutOptions): Promise<void>
  /** A conditional transaction: atomic and strictly serializable, across ranges. `options` are as for `batch`. */
  txn(transaction: AnyTransaction, options?: PutOptions): Promise<TxnResult>
  /**
   * Runs `work` and commits its writes atomically, provided that nothing it read has changed. Otherwise it runs `work`
   * again after a pause, so `work` must have no other effects.
   * @returns the result of the run that committed
   */
  transact<T>(work: (tx: SpanTx) => T | Promise<T>, options?: TransactOptions): Promise<T>
  /** Counts keys page by page; `timeoutMs` applies to each page. */
  count(span?: KeySpan, options?: ScanOptions): Promise<number>
  /**
   * Deletes the keys that existed at the start. A key that is written during the call may be deleted too. Not atomic.
   * @returns their number
   */
  deleteRange(span: DeleteSpan, options?: DeleteRangeOptions): Promise<number>
  /**
   * Starts watching immediately, and reconnects until it is closed.
   * @throws KvError BadRequest
   */
  watch(span: WatchSpan, options?: WatchOptions): Watch
  /**
   * Restarts or changes the TTL of a key.
   * @returns false if the key no longer has this revision, or has no TTL
   */
  renew(key: KeyAt, options?: RenewOptions): Promise<boolean>
  /** Creates a lease, and renews it in the background until it is released. */
  lease(options?: LeaseOptions): Promise<Lease>
  /** Waits in order of arrival, until `waitMs` has passed or `signal` aborts; `timeoutMs` applies to each request. */
  lock(key: Bytes, options?: WaitOptions): Promise<Lock>
  /**
   * Does not queue, so it can overtake waiters.
   * @returns undefined if the lock is held
   */
  tryLock(key: Bytes, options?: LockOptions): Promise<Lock | undefined>
  /**
   * One candidate or observer in the election at `key`. Sends nothing by itself.
   * @throws KvError BadRequest
   */
  elect(key: Bytes, options?: ElectionOptions): Election
  /**
   * Sends a service-specific command or query.
   * @returns the encoded reply
   */
  call(call: ServiceCall, options?: CallOptions): Promise<Uint8Array>
  /** Returns the cached boundary of the key's range, or null if unknown. Useful for grouping keys into batches. */
  boundaryOf(key: Uint8Array): Boundary | null
  /** Iterates over keys in order. Without `snapshot`, each page is a separate read. `timeoutMs` applies to each. */
  scan(range?: ScanRange, options?: ScanOptions): AsyncIterable<KeyValue>
  /** Like `scan`, but yields non-empty pages. */
  scanPages(range?: ScanRange, options?: ScanOptions): AsyncIterable<KeyValue[]>
  /** Opens the keys of a span as they are at one instant during this call, across any number of ranges. Close it. */
  snapshot(span?: KeySpan, options?: SnapshotOptions): Promise<Snapshot>
  /** Queries every node for the selected ranges (default: all). Rejects only if no node responds. */
  describe(options?: DescribeOptions): Promise<ClusterDescription>
  transfer(options: TransferOptions): Promise<v1.RangeDescriptor.$Properties>
  changeReplicas(options: ChangeReplicasOptions): Promise<v1.RangeDescriptor.$Properties>
  /** Splits a range at a key without copying data. */
  split(options: SplitOptions): Promise<SplitResult>
  /** Merges two adjacent ranges. Data is copied only if they are on different stores. */
  merge(options: MergeOptions): Promise<v1.RangeDescriptor.$Properties>
  /** Frees the disk space of deleted and overwritten values now. Check `error` in each node's result. */
  compact(options?: CompactOptions): Promise<NodeCompaction[]>
  /** Recovers a range from one replica after permanent quorum loss. Writes missing from that replica are lost. */
  recover(options: RecoverOptions): Promise<v1.RangeDescriptor.$Properties>
  /** Creates empty ranges for keys of which every replica is lost. A step of `recoverCluster`, which finds those keys. */
  recreate(options: RecreateOptions): Promise<string[]>
  /** Deletes a corrupt or empty replica of a range that no longer exists. A step of `recoverCluster`. */
  discardReplica(options: DiscardOptions): Promise<boolean>
  /** Closes the client. Writes already sent fail with `OutcomeUnknown`, and other calls with `Unreachable`. */
  close(): void
  [Symbol.dispose](): void
}
