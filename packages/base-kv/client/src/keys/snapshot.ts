/** Snapshots: gets and scans of one instant, across ranges. */
import { type Boundary, covers, keyAfter, KvError, limits, ownBytes, type Timers } from '@base-kv/base'
import { onAbort } from '../abort.ts'
import { checkCallOptions, checkFields, checkObject } from '../arguments/check-arguments.ts'
import { type Entry, revisionOf } from './entry.ts'
import type { Bytes, CallOptions, ReadOptions } from '../options.ts'
import { badRequest, checkedKey } from './request.ts'
import { checkScan, intervalOf, isEmptySpan, type KeySpan, type KeyValue, type Scan, type ScanRange } from './scan.ts'
import { SnapshotCalls, type SnapshotCallsDeps } from './snapshot-calls.ts'
import { jsonOf, textOf } from '../values.ts'

/** `timeoutMs` and `signal` apply only to opening the snapshot. */
export interface SnapshotOptions extends CallOptions {
  /** The snapshot ends at this age. Default five minutes; at most 24 hours. */
  readonly maxAgeMs?: number | undefined
}

/**
 * The keys of a span at one instant. Its calls are like the client's. They fail with `BadRequest` for keys outside the
 * span, and with `HistoryLost` once the snapshot has ended.
 */
export interface Snapshot {
  get(key: Bytes, options?: CallOptions): Promise<Uint8Array | undefined>
  /** A TTL is the time that was left at the snapshot's instant. */
  getEntry(key: Bytes, options?: CallOptions): Promise<Entry | undefined>
  getText(key: Bytes, options?: CallOptions): Promise<string | undefined>
  getJson<T = unknown>(key: Bytes, options?: CallOptions): Promise<T | undefined>
  /** A bound that is omitted is that of the snapshot. */
  scan(range?: ScanRange, options?: CallOptions): AsyncIterable<KeyValue>
  scanPages(range?: ScanRange, options?: CallOptions): AsyncIterable<KeyValue[]>
  /** Frees what the nodes keep for it. Never fails: a node that cannot be reached does so by itself. */
  close(): Promise<void>
  [Symbol.asyncDispose](): Promise<void>
}

export interface SnapshotDeps extends SnapshotCallsDeps {
  readonly timers: Timers
  /** Aborts when the client is closed. */
  readonly closed: AbortSignal
}

const RENEWAL_INTERVAL_MS = limits.snapshotIdleMsMax / 4
const CLOSE_TIMEOUT_MS = 1_000

export async function openSnapshot(span: KeySpan, options: SnapshotOptions, deps: SnapshotDeps): Promise<Snapshot> {
  checkObject(span, 'the span', "{ prefix: 'user/' }")
  checkFields(span, 'the span', ['prefix', 'start', 'end'])
  checkCallOptions(options)
  checkFields(options, 'the options object', ['maxAgeMs', 'timeoutMs', 'signal'])
  const { maxAgeMs = limits.snapshotAgeMaxMs } = options
  if (!(Number.isInteger(maxAgeMs) && maxAgeMs >= 1 && maxAgeMs <= limits.snapshotAgeCeilingMs))
    throw badRequest(`invalid maxAgeMs ${String(maxAgeMs)}`, 'use whole milliseconds, up to 24 hours')
  return OpenSnapshot.open(intervalOf(span), maxAgeMs, options, deps)
}

/** Scans a snapshot of its own, which lasts as long as the iteration. */
export async function* scanSnapshot(
  scan: Scan,
  { consistency, ...options }: Required<ReadOptions>,
  deps: SnapshotDeps,
): AsyncGenerator<KeyValue[], void, undefined> {
  if (consistency !== 'linearizable')
    throw badRequest(`a snapshot cannot have the consistency ${String(consistency)}`, 'remove one of the two')
  if (isEmptySpan(scan.span)) return
  const snapshot = await OpenSnapshot.open(scan.span, limits.snapshotAgeCeilingMs, options, deps)
  try {
    yield* snapshot.pages(scan, options)
  } finally {
    await snapshot.close()
  }
}

class OpenSnapshot implements Snapshot {
  readonly #id: string
  readonly #span: Boundary
  readonly #calls: SnapshotCalls
  readonly #unsubscribe: () => void
  #cancelRenewal = (): void => {}
  #closing: Promise<void> | null = null

  static async open(span: Boundary, maxAgeMs: number, options: CallOptions, deps: SnapshotDeps): Promise<OpenSnapshot> {
    return new OpenSnapshot(await new SnapshotCalls(deps).open(span, maxAgeMs, options), span, deps)
  }

  constructor(id: string, span: Boundary, deps: SnapshotDeps) {
    this.#id = id
    this.#span = span
    this.#calls = new SnapshotCalls(deps)
    const renewLater = (): void => {
      if (this.#closing || deps.closed.aborted) return
      this.#cancelRenewal = deps.timers.after(RENEWAL_INTERVAL_MS, () => {
        // The next read reports a snapshot that has ended.
        this.#calls.renew(id).then(renewLater, (error: KvError) => error.code !== 'HistoryLost' && renewLater())
      })
    }
    renewLater()
    this.#unsubscribe = onAbort(deps.closed, () => this.#cancelRenewal())
  }

  async get(key: Bytes, options?: CallOptions): Promise<Uint8Array | undefined> {
    return (await this.#item(key, false, options))?.value
  }

  async getEntry(key: Bytes, options?: CallOptions): Promise<Entry | undefined> {
    const item = await this.#item(key, true, options)
    return item && { ...item, revision: revisionOf(item) }
  }

  async getText(key: Bytes, options?: CallOptions): Promise<string | undefined> {
    const item = await this.#item(key, false, options)
    return item && textOf(item.value, item.key)
  }

  async getJson<T = unknown>(key: Bytes, options?: CallOptions): Promise<T | undefined> {
    const item = await this.#item(key, false, options)
    return item && (jsonOf(item.value, item.key) as T)
  }

  async *scan(range?: ScanRange, options?: CallOptions): AsyncGenerator<KeyValue, void, undefined> {
    for await (const page of this.scanPages(range, options)) yield* page
  }

  async *scanPages(range: ScanRange = {}, options: CallOptions = {}): AsyncGenerator<KeyValue[], void, undefined> {
    const scan = checkScan(range, this.#span)
    this.#check(scan.span, options)
    yield* this.pages(scan, options)
  }

  pages(scan: Scan, options: CallOptions): AsyncGenerator<KeyValue[], void, undefined> {
    return this.#calls.pages(this.#id, scan, options)
  }

  close(): Promise<void> {
    this.#cancelRenewal()
    this.#unsubscribe()
    return (this.#closing ??= this.#calls.close(this.#id, { timeoutMs: CLOSE_TIMEOUT_MS }).catch(() => {}))
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #item(name: Bytes, metadata: boolean, options: CallOptions = {}): Promise<KeyValue | undefined> {
    const key = ownBytes(checkedKey(name))
    this.#check({ start: key, end: keyAfter(key) }, options)
    return this.#calls.get(this.#id, key, metadata, options)
  }

  #check(span: Boundary, options: CallOptions): void {
    // `keys.map(snapshot.get, snapshot)` passes an index.
    if (typeof options === 'object') {
      checkCallOptions(options)
      checkFields(options, 'the options object', ['timeoutMs', 'signal'])
    }
    if (this.#closing)
      throw new KvError('HistoryLost', 'the snapshot has ended: it was closed', { hint: 'open a new one' })
    if (!isEmptySpan(span) && !covers(this.#span, span))
      throw badRequest(
        'the keys are outside the span of the snapshot',
        'read within the prefix or span that it was opened with',
      )
  }
}
