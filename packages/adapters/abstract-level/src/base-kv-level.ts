/**
 * An `abstract-level` database stored in a base-kv cluster. Batches are atomic across ranges, and iterators read
 * page by page, from an explicit snapshot if they are given one.
 */
import {
  type AbstractBatchOperation,
  type AbstractBatchOptions,
  type AbstractChainedBatch,
  type AbstractDatabaseOptions,
  AbstractLevel,
} from 'abstract-level'
import { assert, KvError, toKvError } from '@base-kv/base'
import { type BatchOp, type ClientOptions, type SnapshotClient, openClient } from '@base-kv/client/internal'
import { type KeyLimits, KeyPrefix, scanRange } from './key-prefix.ts'
import { LevelSnapshot, type Reader } from './level-snapshot.ts'
import { type IteratorOptions, PageIterator } from './page-iterator.ts'
import { CHUNK_OPS, writeEach } from './write-each.ts'

export interface BatchOptions<K, V> extends AbstractBatchOptions<K, V> {
  /** If false, operations are applied independently, in any order, without the size limit of a batch. Default true. */
  atomic?: boolean | undefined
}

/** A batch operation as encoded by abstract-level. */
type EncodedOperation =
  | { readonly type: 'put'; readonly key: Uint8Array; readonly value: Uint8Array }
  | { readonly type: 'del'; readonly key: Uint8Array }

interface SnapshotOption {
  readonly snapshot?: LevelSnapshot | null | undefined
}

/** Each is a scan to the node that serves it, and a node limits those. */
const SNAPSHOT_GETS_MAX = 32

export class BaseKvLevel<KDefault = string, VDefault = string> extends AbstractLevel<Uint8Array, KDefault, VDefault> {
  readonly #prefix: KeyPrefix
  readonly #cluster: ClientOptions | SnapshotClient
  // Set while the database is open. abstract-level checks that before it calls the underscore methods.
  #opened: SnapshotClient | undefined
  /** Writes wait for the snapshots that were requested before them, because `snapshot()` cannot wait itself. */
  #opening: Promise<unknown> | null = null

  /** The standard `batch`, with the additional `atomic` option. */
  declare batch: ((operations: AbstractBatchOperation<this, KDefault, VDefault>[]) => Promise<void>) &
    (<K = KDefault, V = VDefault>(
      operations: AbstractBatchOperation<this, K, V>[],
      options: BatchOptions<K, V>,
    ) => Promise<void>) &
    (() => AbstractChainedBatch<this, KDefault, VDefault>)

  /**
   * Stores all keys under `prefix`, which no other writer should use. Takes client options, or an open client that
   * stays open when the database closes.
   */
  constructor(
    prefix: string | Uint8Array,
    cluster: ClientOptions | SnapshotClient,
    options?: AbstractDatabaseOptions<KDefault, VDefault>,
  ) {
    const explicitSnapshots = 'endpoints' in cluster || 'snapshot' in cluster
    super({ encodings: { view: true }, has: true, implicitSnapshots: false, explicitSnapshots }, options)
    this.#prefix = new KeyPrefix(prefix)
    this.#cluster = cluster
  }

  /** Does not connect. If the cluster is unreachable, the first operation fails. */
  async _open(): Promise<void> {
    this.#opened = 'endpoints' in this.#cluster ? openClient(this.#cluster) : this.#cluster
  }

  async _close(): Promise<void> {
    if ('endpoints' in this.#cluster) this.#client.close()
    this.#opened = undefined
  }

  _snapshot(options: object): LevelSnapshot {
    const opened = this.#client.snapshot(scanRange(this.#prefix.boundary({})))
    const opening = Promise.allSettled([this.#opening, opened]).then(() => {
      if (this.#opening === opening) this.#opening = null
    })
    this.#opening = opening
    return new LevelSnapshot(options, opened)
  }

  _get(key: Uint8Array, options?: SnapshotOption): Promise<Uint8Array | undefined> {
    return this.#reader(options).get(this.#prefix.add(key))
  }

  /** Reads in groups to stay within the client's in-flight limit. */
  async _getMany(keys: readonly Uint8Array[], options?: SnapshotOption): Promise<(Uint8Array | undefined)[]> {
    const values: (Uint8Array | undefined)[] = []
    const size = options?.snapshot ? SNAPSHOT_GETS_MAX : CHUNK_OPS
    for (let at = 0; at < keys.length; at += size)
      values.push(...(await Promise.all(keys.slice(at, at + size).map((key) => this._get(key, options)))))
    return values
  }

  async _has(key: Uint8Array, options?: SnapshotOption): Promise<boolean> {
    return (await this._get(key, options)) !== undefined
  }

  async _hasMany(keys: readonly Uint8Array[], options?: SnapshotOption): Promise<boolean[]> {
    return (await this._getMany(keys, options)).map((value) => value !== undefined)
  }

  async _put(key: Uint8Array, value: Uint8Array): Promise<void> {
    if (this.#opening) await this.#opening
    await this.#client.put(this.#prefix.add(key), value)
  }

  async _del(key: Uint8Array): Promise<void> {
    if (this.#opening) await this.#opening
    await this.#client.delete(this.#prefix.add(key))
  }

  async _batch(operations: readonly EncodedOperation[], { atomic = true }: { atomic?: boolean }): Promise<void> {
    const ops = operations.map((operation): BatchOp => {
      const key = this.#prefix.add(operation.key)
      return operation.type === 'put' ? { put: { key, value: operation.value } } : { delete: { key } }
    })
    if (this.#opening) await this.#opening
    if (!atomic) return writeEach(this.#client, ops)
    try {
      await this.#client.batch(ops)
    } catch (thrown) {
      const error = toKvError(thrown)
      throw error.reason === 'batchTooLarge' ? withNonAtomicHint(error) : error
    }
  }

  /** Deletes page by page. Keys written concurrently may remain. */
  async _clear({ limit, ...range }: KeyLimits & SnapshotOption & { reverse: boolean; limit: number }): Promise<void> {
    if (this.#opening) await this.#opening
    const pages = this.#reader(range).scanPages({
      ...scanRange(this.#prefix.boundary(range)),
      ...(limit > 0 && { limit }),
      reverse: range.reverse,
      keysOnly: true,
    })
    for await (const page of pages) {
      await writeEach(
        this.#client,
        page.map(({ key }) => ({ delete: { key } })),
      )
    }
  }

  _iterator(options: IteratorOptions & SnapshotOption): PageIterator<this, KDefault, VDefault> {
    return new PageIterator(this, options, { client: this.#reader(options), prefix: this.#prefix })
  }

  #reader(options: SnapshotOption | undefined): Reader {
    return options?.snapshot ?? this.#client
  }

  get #client(): SnapshotClient {
    assert(this.#opened, 'the database is open')
    return this.#opened
  }
}

/** For a batch that is too large for one request, or spans ranges before `cluster upgrade`. */
function withNonAtomicHint(error: KvError): KvError {
  const hint = `${error.hint}; or pass { atomic: false } if atomicity is not required`
  return new KvError(error.code, error.message, { hint, cause: error, reason: error.reason })
}
