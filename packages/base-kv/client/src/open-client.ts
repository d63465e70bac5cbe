/**
 * The public client interface. A call is validated and encoded in request.ts, routed by router.ts and batched by
 * pipeline.ts.
 */
import type { Boundary } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import { checkCallOptions } from './check-arguments.ts'
import {
  type ChangeReplicasOptions,
  changeReplicas,
  type MergeOptions,
  mergeRanges,
  type SplitOptions,
  splitRange,
  type SplitResult,
  type TransferOptions,
  transferLeadership,
} from './management.ts'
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
import { type ClusterPicture, describeCluster, type RangesChoice } from './picture.ts'
import {
  type BatchOp,
  batchRequest,
  callRequest,
  compareAndSetRequest,
  type CompareAndSetResult,
  decodeCompareAndSet,
  decodeGet,
  deleteRequest,
  getRequest,
  ownBytes,
  putRequest,
  type Request,
  type ServiceCall,
} from './request.ts'
import { type RecoverOptions, recoverRange } from './recover.ts'
import { Router } from './router.ts'
import { type KeyValue, scanPages, type ScanRange } from './scan.ts'

/**
 * A connection to one service of a cluster. Calls reject with a `KvError`, whose `applied` is "no" or "unknown". Writes
 * are retried until their deadline and applied at most once; one that is still unanswered fails with `OutcomeUnknown`.
 * Input buffers may be reused once a call returns, and returned buffers belong to the caller.
 */
export interface KvClient {
  put(key: Bytes, value: Bytes, options?: CallOptions): Promise<void>
  /** Returns the value, or undefined if the key does not exist. */
  get(key: Bytes, options?: ReadOptions): Promise<Uint8Array | undefined>
  /** Deletes a key. Succeeds even if it does not exist. */
  delete(key: Bytes, options?: CallOptions): Promise<void>
  /** Atomically writes `value` if the current value is `expect`. With `expect: null`, the key must not exist. */
  compareAndSet(
    key: Bytes,
    change: { readonly expect: Bytes | null; readonly value: Bytes },
    options?: CallOptions,
  ): Promise<CompareAndSetResult>
  /** Applies the operations atomically. Fails with `BadRequest` if their keys are in different ranges. */
  batch(ops: readonly BatchOp[], options?: CallOptions): Promise<void>
  /** Sends a service-specific command or query. @returns the encoded reply */
  call(call: ServiceCall, options?: CallOptions): Promise<Uint8Array>
  /** Returns the cached boundary of the key's range, or null if unknown. Useful for grouping keys into batches. */
  boundaryOf(key: Uint8Array): Boundary | null
  /** Iterates over keys in order. The scan is not a snapshot, and `timeoutMs` applies to each page. */
  scan(range?: ScanRange, options?: ReadOptions): AsyncIterable<KeyValue>
  /** Like `scan`, but yields non-empty pages. */
  scanPages(range?: ScanRange, options?: ReadOptions): AsyncIterable<KeyValue[]>
  /** Queries every node for the selected ranges (default: all). Rejects only if no node responds. */
  describe(options?: CallOptions & RangesChoice): Promise<ClusterPicture>
  transfer(options: TransferOptions): Promise<v1.RangeDescriptor.$Properties>
  changeReplicas(options: ChangeReplicasOptions): Promise<v1.RangeDescriptor.$Properties>
  /** Splits a range at a key without copying data. */
  split(options: SplitOptions): Promise<SplitResult>
  /** Merges two adjacent ranges. Data is copied only if they are on different stores. */
  merge(options: MergeOptions): Promise<v1.RangeDescriptor.$Properties>
  /** Recovers a range from one replica after permanent quorum loss. Writes missing from that replica are lost. */
  recover(options: RecoverOptions): Promise<v1.RangeDescriptor.$Properties>
  /** Closes the client. Writes already sent fail with `OutcomeUnknown`, and other calls with `Unreachable`. */
  close(): void
  [Symbol.dispose](): void
}

/** Creates a client, which connects on first use. @throws KvError BadConfig if an option is invalid */
export function openClient(options: ClientOptions, deps: ClientDeps = realDeps): KvClient {
  return new Client(readSettings(options), deps)
}

class Client implements KvClient {
  readonly #settings: Settings
  readonly #router: Router

  constructor(settings: Settings, deps: ClientDeps) {
    this.#settings = settings
    this.#router = new Router(settings, deps)
  }

  put(key: Bytes, value: Bytes, options?: CallOptions): Promise<void> {
    return this.#call(() => putRequest(key, value, this.#settings), nothing, options)
  }

  get(key: Bytes, options?: ReadOptions): Promise<Uint8Array | undefined> {
    return this.#call(() => getRequest(key, options?.consistency), decodeGet, options)
  }

  delete(key: Bytes, options?: CallOptions): Promise<void> {
    return this.#call(() => deleteRequest(key), nothing, options)
  }

  compareAndSet(
    key: Bytes,
    change: { readonly expect: Bytes | null; readonly value: Bytes },
    options?: CallOptions,
  ): Promise<CompareAndSetResult> {
    return this.#call(() => compareAndSetRequest(key, change, this.#settings), decodeCompareAndSet, options)
  }

  batch(ops: readonly BatchOp[], options?: CallOptions): Promise<void> {
    if (Array.isArray(ops) && ops.length === 0) return Promise.resolve()
    return this.#call(() => batchRequest(ops, this.#settings), nothing, options)
  }

  call(call: ServiceCall, options?: CallOptions): Promise<Uint8Array> {
    return this.#call(() => callRequest(call), ownBytes, options)
  }

  boundaryOf(key: Uint8Array): Boundary | null {
    return this.#router.routeOf(key)?.boundary ?? null
  }

  async *scan(range?: ScanRange, options?: ReadOptions): AsyncGenerator<KeyValue, void, undefined> {
    for await (const page of this.scanPages(range, options)) yield* page
  }

  async *scanPages(range: ScanRange = {}, options: ReadOptions = {}): AsyncGenerator<KeyValue[], void, undefined> {
    checkCallOptions(options)
    yield* scanPages(this.#router, range, {
      timeoutMs: options.timeoutMs ?? this.#settings.timeoutMs,
      consistency: options.consistency ?? 'linearizable',
    })
  }

  describe(options: CallOptions & RangesChoice = {}): Promise<ClusterPicture> {
    const { timeoutMs = this.#settings.timeoutMs, rangeIds, keys } = options
    const choice = rangeIds || keys ? { rangeIds: rangeIds ?? [], keys: keys ?? [] } : undefined
    return describeCluster(this.#router, timeoutMs, choice)
  }

  transfer(options: TransferOptions): Promise<v1.RangeDescriptor.$Properties> {
    return transferLeadership(this.#router, { timeoutMs: this.#settings.timeoutMs, ...options })
  }

  changeReplicas(options: ChangeReplicasOptions): Promise<v1.RangeDescriptor.$Properties> {
    return changeReplicas(this.#router, { timeoutMs: this.#settings.timeoutMs, ...options })
  }

  merge(options: MergeOptions): Promise<v1.RangeDescriptor.$Properties> {
    return mergeRanges(this.#router, { timeoutMs: this.#settings.timeoutMs, ...options })
  }

  split(options: SplitOptions): Promise<SplitResult> {
    return splitRange(this.#router, { timeoutMs: this.#settings.timeoutMs, ...options })
  }

  recover(options: RecoverOptions): Promise<v1.RangeDescriptor.$Properties> {
    return recoverRange(this.#router, { timeoutMs: this.#settings.timeoutMs, ...options })
  }

  close(): void {
    this.#router.close()
  }

  [Symbol.dispose](): void {
    this.close()
  }

  #call<T>(request: () => Request, decode: (reply: Uint8Array) => T, options?: CallOptions): Promise<T> {
    return new Promise((resolve, reject) => {
      // A request that is wrong throws, which rejects.
      checkCallOptions(options)
      const timeoutMs = options?.timeoutMs ?? this.#settings.timeoutMs
      this.#router.begin(request(), timeoutMs, (reply) => resolve(decode(reply)), reject)
    })
  }
}

const nothing = (): void => {}
