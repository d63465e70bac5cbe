/** Implements client-calls.ts. A call is validated and encoded in request.ts, routed by router.ts and batched by pipeline.ts. */
import { assert, type Boundary, type KvError, ownBytes } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import {
  coerceCallOptions,
  DELETE_OPTIONS,
  DELETE_RANGE_OPTIONS,
  GET_OPTIONS,
  INCREMENT_OPTIONS,
  PUT_OPTIONS,
  SCAN_OPTIONS,
} from './arguments/call-options.ts'
import { checkObject } from './arguments/check-arguments.ts'
import { rejectionWithCallers } from './caller-stack.ts'
import type { SnapshotClient } from './client-calls.ts'
import { coerceFlag, coerceTimeout, type FieldRules } from './arguments/coerce-arguments.ts'
import { deleteRange, type DeleteRangeOptions, type DeleteSpan } from './keys/delete-range.ts'
import { type Election, type ElectionOptions, openElection } from './locks/election.ts'
import { decodeEntry, type Entry, type KeyAt } from './keys/entry.ts'
import { encodeBatch, encodeCompareAndSet } from './keys/expiring-writes.ts'
import { decodeIncrement, type IncrementOptions, incrementRequest } from './keys/increment.ts'
import {
  grantLease,
  type Lease,
  type LeaseDeps,
  type LeaseOptions,
  type Lock,
  type LockOptions,
  renew,
  tryLock,
} from './locks/lease.ts'
import { lock, type WaitOptions } from './locks/lock-queue.ts'
import {
  type ChangeReplicasOptions,
  changeReplicas,
  type MergeOptions,
  mergeRanges,
  type SplitOptions,
  splitRange,
  type SplitResult,
  type Timed,
  type TransferOptions,
  transferLeadership,
} from './admin/management.ts'
import { checkNodeVersion } from './node-version.ts'
import {
  type Bytes,
  type CallOptions,
  type ClientDeps,
  type ClientOptions,
  readSettings,
  type ReadOptions,
  realDeps,
  type Settings,
} from './options.ts'
import { type ClusterDescription, describeCluster, type DescribeOptions } from './admin/describe-cluster.ts'
import {
  type BatchOp,
  callRequest,
  type Change,
  type CompareAndSetResult,
  decodeGet,
  deleteRequest,
  getRequest,
  type IncrementOp,
  putRequest,
  type Request,
  type ServiceCall,
} from './keys/request.ts'
import { decodeDelete, decodePut, decodeTxnPut, type DeleteResult, type PutResult } from './keys/write-results.ts'
import { type CompactOptions, compactStores, type NodeCompaction } from './admin/compact.ts'
import {
  type DiscardOptions,
  discardReplica,
  type RecoverOptions,
  recoverRange,
  recreateKeys,
  type RecreateOptions,
} from './admin/recover.ts'
import { Router } from './routing/router.ts'
import { checkScan, type KeySpan, type KeyValue, type ScanOptions, scanPages, type ScanRange } from './keys/scan.ts'
import { SnapshotCalls } from './keys/snapshot-calls.ts'
import { openSnapshot, scanSnapshot, type Snapshot, type SnapshotOptions } from './keys/snapshot.ts'
import { transact, type TransactOptions } from './transactions/transact.ts'
import type { SpanTx } from './transactions/tx.ts'
import {
  type AnyTransaction,
  encodeTxn,
  lifetimeIn,
  type PutOptions,
  type RenewOptions,
  type TxnEncoding,
  type TxnResult,
} from './transactions/txn.ts'
import { encodeJson, jsonOf, textOf } from './values.ts'
import { openWatch, type Watch, type WatchOptions, type WatchSpan } from './watch/watch.ts'

/**
 * Creates a client, which connects on first use.
 * @throws KvError BadConfig if an option is invalid, or if the client cannot work on this version of Node.js
 */
export function openClient(options: ClientOptions, deps: ClientDeps = realDeps): SnapshotClient {
  checkNodeVersion()
  return new ClusterClient(readSettings(options), deps)
}

export const snapshotCalls = (client: SnapshotClient): SnapshotCalls => ClusterClient.snapshotCalls(client)

class ClusterClient implements SnapshotClient {
  readonly #settings: Settings
  readonly #router: Router
  readonly #closing = new AbortController()
  readonly #deps: LeaseDeps

  constructor(settings: Settings, deps: ClientDeps) {
    this.#settings = settings
    this.#router = new Router(settings, deps)
    const { clock, timers, random } = deps
    this.#deps = {
      client: this,
      router: this.#router,
      timeoutMs: settings.timeoutMs,
      txn: (transaction, options, encoding) => this.#txn(transaction, options, encoding),
      send: (request, call) => this.#call(() => request, ownBytes, call),
      clock,
      timers,
      random,
      closed: this.#closing.signal,
    }
  }

  put(key: Bytes, value: Bytes, options?: PutOptions): Promise<PutResult> {
    const lifetime = lifetimeIn(options)
    const request = lifetime
      ? () => encodeTxn({ writes: [{ put: { key, value } }] }, this.#settings, { lifetime }).request
      : () => putRequest(key, value, this.#settings)
    return this.#call(request, lifetime ? decodeTxnPut : decodePut, options, PUT_OPTIONS)
  }

  get(key: Bytes, options?: ReadOptions): Promise<Uint8Array | undefined> {
    return this.#call(() => getRequest(key, options?.consistency), decodeGet, options, GET_OPTIONS)
  }

  async getText(key: Bytes, options?: ReadOptions): Promise<string | undefined> {
    const name = keyCopy(key)
    const value = await this.get(key, options)
    return value && textOf(value, name)
  }

  async getJson<T = unknown>(key: Bytes, options?: ReadOptions): Promise<T | undefined> {
    const name = keyCopy(key)
    const value = await this.get(key, options)
    return value && (jsonOf(value, name) as T)
  }

  async putJson(key: Bytes, value: unknown, options?: PutOptions): Promise<PutResult> {
    return this.put(key, encodeJson(value), options)
  }

  delete(key: Bytes, options?: CallOptions): Promise<DeleteResult> {
    return this.#call(() => deleteRequest(key), decodeDelete, options, DELETE_OPTIONS)
  }

  async compareAndSet(key: Bytes, change: Change, options?: PutOptions): Promise<CompareAndSetResult> {
    const { request, decode } = encodeCompareAndSet(key, change, options, this.#settings)
    return this.#call(() => request, decode, options, PUT_OPTIONS)
  }

  batch(ops: readonly (BatchOp | IncrementOp)[], options?: PutOptions): Promise<void> {
    if (Array.isArray(ops) && ops.length === 0) return Promise.resolve()
    return this.#call(() => encodeBatch(ops, options, this.#settings), nothing, options, PUT_OPTIONS)
  }

  increment(key: Bytes, delta = 1, options?: IncrementOptions): Promise<number> {
    const request = (): Request => incrementRequest(key, delta, options)
    return this.#call(request, decodeIncrement, options, INCREMENT_OPTIONS)
  }

  async getEntry(key: Bytes, options?: ReadOptions): Promise<Entry | undefined> {
    const request = getRequest(key, options?.consistency, true)
    return decodeEntry(
      request.key,
      await this.#call(
        () => request,
        (reply) => reply,
        options,
        GET_OPTIONS,
      ),
    )
  }

  txn(transaction: AnyTransaction, options?: PutOptions): Promise<TxnResult> {
    return this.#txn(transaction, options, { lifetime: lifetimeIn(options) })
  }

  transact<T>(work: (tx: SpanTx) => T | Promise<T>, options: TransactOptions = {}): Promise<T> {
    return transact(work, options, {
      ...this.#deps,
      client: this,
      limit: this.#settings,
    })
  }

  async count(span: KeySpan = {}, options?: ScanOptions): Promise<number> {
    checkObject(span, 'the span', "{ prefix: 'user/' }")
    let count = 0
    for await (const page of this.scanPages({ ...span, keysOnly: true }, options)) count += page.length
    return count
  }

  async deleteRange(span: DeleteSpan, options?: DeleteRangeOptions): Promise<number> {
    const { timeoutMs = this.#settings.timeoutMs, signal } = coerceCallOptions(options, DELETE_RANGE_OPTIONS)
    return deleteRange(span, {
      scan: (range) => this.scanPages(range, { timeoutMs, signal }),
      send: (request) => this.#call(() => request, ownBytes, { timeoutMs, signal }),
      onProgress: options?.onProgress,
    })
  }

  watch(span: WatchSpan, options: WatchOptions = {}): Watch {
    return openWatch(span, options, { ...this.#deps, router: this.#router, timeoutMs: this.#settings.timeoutMs })
  }

  renew(key: KeyAt, options?: RenewOptions): Promise<boolean> {
    return renew(key, options, this.#deps)
  }

  lease(options: LeaseOptions = {}): Promise<Lease> {
    return grantLease(options, this.#deps)
  }

  lock(key: Bytes, options: WaitOptions = {}): Promise<Lock> {
    return lock(key, options, this.#deps)
  }

  tryLock(key: Bytes, options: LockOptions = {}): Promise<Lock | undefined> {
    return tryLock(key, options, this.#deps)
  }

  elect(key: Bytes, options: ElectionOptions = {}): Election {
    return openElection(key, options, { client: this })
  }

  call(call: ServiceCall, options?: CallOptions): Promise<Uint8Array> {
    return this.#call(() => callRequest(call), ownBytes, options)
  }

  boundaryOf(key: Uint8Array): Boundary | null {
    return this.#router.routeOf(key)?.boundary ?? null
  }

  async *scan(range?: ScanRange, options?: ScanOptions): AsyncGenerator<KeyValue, void, undefined> {
    for await (const page of this.scanPages(range, options)) yield* page
  }

  async *scanPages(range: ScanRange = {}, options?: ScanOptions): AsyncGenerator<KeyValue[], void, undefined> {
    const { timeoutMs = this.#settings.timeoutMs, signal } = coerceCallOptions(options, SCAN_OPTIONS)
    const reading = { timeoutMs, consistency: options?.consistency ?? 'linearizable', signal }
    const scan = checkScan(range)
    yield* coerceFlag(options?.snapshot, 'snapshot')
      ? scanSnapshot(scan, reading, this.#deps)
      : scanPages(this.#router, scan, reading)
  }

  snapshot(span: KeySpan = {}, options: SnapshotOptions = {}): Promise<Snapshot> {
    return openSnapshot(span, options, this.#deps)
  }

  /** For the HTTP routes, whose callers hold only the ID of a snapshot. */
  static snapshotCalls(client: SnapshotClient): SnapshotCalls {
    assert(#deps in client, 'the client came from openClient')
    return new SnapshotCalls(client.#deps)
  }

  describe(options: DescribeOptions = {}): Promise<ClusterDescription> {
    return this.#manage(options, (router, { timeoutMs, rangeIds, keys, probeMs }) => {
      const choice = rangeIds || keys ? { rangeIds: rangeIds ?? [], keys: keys ?? [] } : undefined
      return describeCluster(router, timeoutMs, choice, probeMs)
    })
  }

  transfer(options: TransferOptions): Promise<v1.RangeDescriptor.$Properties> {
    return this.#manage(options, transferLeadership)
  }

  changeReplicas(options: ChangeReplicasOptions): Promise<v1.RangeDescriptor.$Properties> {
    return this.#manage(options, changeReplicas, options?.rangeId)
  }

  merge(options: MergeOptions): Promise<v1.RangeDescriptor.$Properties> {
    return this.#manage(options, mergeRanges, options?.rightId)
  }

  split(options: SplitOptions): Promise<SplitResult> {
    return this.#manage(options, splitRange)
  }

  compact(options: CompactOptions = {}): Promise<NodeCompaction[]> {
    return this.#manage({}, (router) => compactStores(router, options))
  }

  recover(options: RecoverOptions): Promise<v1.RangeDescriptor.$Properties> {
    return this.#manage(options, recoverRange, options?.rangeId)
  }

  recreate(options: RecreateOptions): Promise<string[]> {
    return this.#manage(options, recreateKeys)
  }

  discardReplica(options: DiscardOptions): Promise<boolean> {
    return this.#manage(options, discardReplica)
  }

  close(): void {
    this.#closing.abort()
    this.#router.close()
  }

  [Symbol.dispose](): void {
    this.close()
  }

  async #txn(transaction: AnyTransaction, options: PutOptions | undefined, encoding: TxnEncoding): Promise<TxnResult> {
    const { request, decode } = encodeTxn(transaction, this.#settings, encoding)
    return this.#call(() => request, decode, options, PUT_OPTIONS)
  }

  /**
   * Runs a management call when there is room, with the time that is left.
   * @param watchedRange the range that the call may copy or verify, whose progress extends the default timeout
   */
  async #manage<T extends { readonly timeoutMs?: number }, Result>(
    options: T,
    call: (router: Router, options: Timed<T>) => Promise<Result>,
    watchedRange?: string,
  ): Promise<Result> {
    const router = this.#router
    const given = coerceTimeout(options?.timeoutMs)
    const timeoutMs = given ?? this.#settings.timeoutMs
    const timed = { ...options, timeoutMs, isFixed: given !== undefined, watchedRange }
    const sinceMs = router.nowMs
    using _ = { [Symbol.dispose]: await router.queues.calls.enter('management', timeoutMs) }
    timed.timeoutMs = Math.max(1, timeoutMs - Math.floor(router.nowMs - sinceMs))
    return await call(router, timed)
  }

  #call<T>(
    request: () => Request,
    decode: (reply: Uint8Array) => T,
    options?: CallOptions,
    rules?: FieldRules,
  ): Promise<T> {
    return new Promise((resolve) => {
      // A request that is wrong throws, which rejects.
      const { timeoutMs = this.#settings.timeoutMs, signal } = coerceCallOptions(options, rules)
      const fail = (error: KvError): void => resolve(rejectionWithCallers(error))
      this.#router.begin(request(), timeoutMs, (reply) => resolve(decode(reply)), fail, signal)
    })
  }
}

const nothing = (): void => {}

/** For use after an `await`: the caller may reuse its buffer as soon as a call returns. */
const keyCopy = (key: Bytes): Bytes => (key instanceof Uint8Array ? ownBytes(key) : key)
