/** One attempt of `transact`: it buffers writes, and records reads so that the commit can check them. */
import { type KvError, limits, ownBytes } from '@base-kv/base'
import { checkFields, checkObject } from '../arguments/check-arguments.ts'
import type { Entry } from '../keys/entry.ts'
import type { IncrementOptions } from '../keys/increment.ts'
import type { Bytes, Lifetime } from '../options.ts'
import { badRequest, checkedKey, checkedValue, type IncrementOp, type ValueLimit } from '../keys/request.ts'
import { checkScan, isEmptySpan, type KeySpan, type KeyValue, type ScanRange } from '../keys/scan.ts'
import { TxScan } from './tx-scan.ts'
import type { TxSource } from './tx-source.ts'
import { joinScans } from './tx-span-checks.ts'
import { idOf, type ReadSpan, spanOfKey, toKeySpan, toReadSpan } from './tx-spans.ts'
import { creatorOf, lifetimeOf, TxWrites } from './tx-writes.ts'
import { incrementToWire, type SpanCheck, tooManySpanKeys, type TxnCheck, type TxnWrite } from './txn.ts'
import { encodeJson, jsonOf } from '../values.ts'

/** One attempt, as `transact` passes it to its function. Writes are buffered until the function returns. */
export interface SpanTx {
  /** Sees this attempt's own writes, and returns the same value each time. */
  get(key: Bytes): Promise<Uint8Array | undefined>
  /**
   * Like `get`, with the key's revision, TTL and lease. A key that this attempt has written has revision 0. A renewal is no
   * conflict, so write with `keepTtl` instead of the `ttlMs` that this returns.
   */
  getEntry(key: Bytes): Promise<Entry | undefined>
  /** Replaces the key's value, and without `keepTtl` also its TTL or lease. */
  put(key: Bytes, value: Bytes, lifetime?: Lifetime): void
  delete(key: Bytes): void
  /**
   * Like the client's, and sees the writes that this attempt has made so far. The commit fails if a key was added, changed
   * or removed in the part that was read: up to the last key returned, or the whole span if the scan reached its end.
   */
  scan(range?: ScanRange): AsyncIterable<KeyValue>
  /** Counts the keys that `scan` would return, and conflicts as it does. */
  count(span?: KeySpan): Promise<number>
  /** Like the client's. It conflicts with no other write, unless this attempt also reads the key. */
  increment(key: Bytes, delta?: number, options?: Pick<IncrementOptions, 'ttlMs'>): void
  /**
   * Like `get`, parsed as JSON. The result is not checked against `T`.
   * @throws KvError BadRequest if it is not JSON
   */
  getJson<T = unknown>(key: Bytes): Promise<T | undefined>
  /**
   * Like `put`, serialized with `JSON.stringify`.
   * @throws KvError BadRequest if the value has no JSON form
   */
  putJson(key: Bytes, value: unknown, lifetime?: Lifetime): void
}

export interface AttemptDeps {
  readonly source: TxSource
  readonly limit: ValueLimit
}

/** What an attempt has read and written. */
export interface Footprint {
  readonly checks: readonly (TxnCheck | SpanCheck)[]
  /** The keys that each of `checks` covers. */
  readonly reads: readonly ReadSpan[]
  /** The keys that the function has asked for, including the parts of spans that its scans did not reach. */
  readonly requested: readonly ReadSpan[]
  readonly writes: readonly (TxnWrite | IncrementOp)[]
  /** Set if there are too many checks for one commit. `checks` then has only those that fit. */
  readonly refusal: KvError | undefined
}

export class Attempt implements SpanTx {
  readonly #readsMax: number
  readonly #deps: AttemptDeps
  readonly #reads = new Map<string, { readonly key: Uint8Array; readonly entry: Promise<Entry | undefined> }>()
  readonly #scans: TxScan[] = []
  readonly #writes = new TxWrites()
  /** By span and direction. */
  readonly #latestScans = new Map<string, { readonly span: ReadSpan; readonly scan: TxScan }>()
  readonly #scannedKeys = new Set<string>()
  #scannedBytes = 0
  #isEnded = false

  constructor(otherChecks: number, deps: AttemptDeps) {
    this.#readsMax = limits.txnReadsMax - otherChecks
    this.#deps = deps
  }

  readonly get = async (name: Bytes, options?: object): Promise<Uint8Array | undefined> => {
    const key = this.#key(name, options, [])
    const written = this.#writes.find(key)
    if (written && !written.needsStored) return written.valueAfter(undefined)
    const entry = await this.#read(key)
    return written ? written.valueAfter(entry?.value) : entry && ownBytes(entry.value)
  }

  readonly getEntry = async (name: Bytes, options?: object): Promise<Entry | undefined> => {
    const key = this.#key(name, options, [])
    const written = this.#writes.find(key)
    const lifetime = written ? lifetimeOf(written) : { keepTtl: true }
    const stored = lifetime.keepTtl ? await this.#read(key) : undefined
    const value = written ? written.valueAfter(stored?.value) : stored && ownBytes(stored.value)
    if (!value) return undefined
    const { ttlMs, lease }: Lifetime = stored ?? (written && creatorOf(written)?.increment) ?? lifetime
    return {
      key: ownBytes(key),
      value,
      revision: written ? 0 : (stored?.revision ?? 0),
      ...(ttlMs != null && { ttlMs }),
      ...(lease && { lease: { key: ownBytes(checkedKey(lease.key)), revision: lease.revision } }),
    }
  }

  readonly getJson = async <T = unknown>(name: Bytes, options?: object): Promise<T | undefined> => {
    const key = this.#key(name, options, [])
    const value = await this.get(key)
    return value && (jsonOf(value, key) as T)
  }

  readonly scan = (range: ScanRange = {}, options?: object): AsyncIterable<KeyValue> => {
    if (typeof options === 'object' && Object.keys(options ?? {}).length > 0)
      throw badRequest('a scan in a transaction takes no options', 'pass the limit and direction in its first argument')
    this.#checkCall(undefined, [])
    const request = checkScan(range)
    if (this.#scans.length > limits.txnSpanKeysMax) throw tooManySpanKeys()
    const span = toReadSpan(request.span)
    const id = JSON.stringify([idOf(span.start), span.end && idOf(span.end), request.flags.reverse])
    const scan = new TxScan(request, this.#writes, this.#latestScans.get(id)?.scan, {
      pages: (page) => this.#deps.source.pages(page),
      checkOpen: () => this.#checkCall(undefined, []),
      count: (item) => this.#count(item),
    })
    this.#scans.push(scan)
    if (!isEmptySpan(span)) this.#latestScans.set(id, { span, scan })
    return scan.items()
  }

  readonly count = async (span: KeySpan = {}, options?: object): Promise<number> => {
    checkObject(span, 'the span', "{ prefix: 'user/' }")
    let count = 0
    const items = this.scan({ ...span, keysOnly: true }, options)[Symbol.asyncIterator]()
    while (!(await items.next()).done) count++
    return count
  }

  readonly put = (name: Bytes, value: Bytes, lifetime?: Lifetime): void => {
    if (lifetime !== undefined) checkObject(lifetime, 'the lifetime', '{ ttlMs: 30_000 }')
    const key = this.#key(name, lifetime, ['ttlMs', 'lease', 'keepTtl'])
    this.#writes.put(key, ownBytes(checkedValue(value, this.#deps.limit)), lifetime)
  }

  readonly putJson = (name: Bytes, value: unknown, lifetime?: Lifetime): void => {
    this.put(name, encodeJson(value), lifetime)
  }

  readonly delete = (name: Bytes, options?: object): void => {
    this.#writes.delete(this.#key(name, options, []))
  }

  readonly increment = (name: Bytes, delta = 1, options?: Pick<IncrementOptions, 'ttlMs'>): void => {
    if (options !== undefined) checkObject(options, 'the options', '{ ttlMs: 30_000 }')
    const key = this.#key(name, options, ['ttlMs'])
    const { ttlMs } = incrementToWire({ key, delta, ttlMs: options?.ttlMs })
    this.#writes.increment(key, delta, ttlMs ?? undefined)
  }

  /** A read that failed has shown the function nothing, so it needs no check. */
  async end(): Promise<Footprint> {
    this.#isEnded = true
    const settled = await Promise.all(
      Array.from(this.#reads.values(), ({ key, entry }) =>
        entry.then(
          (found) => [{ key, revision: found?.revision ?? 0 }],
          () => [],
        ),
      ),
    )
    const gets = settled.flat()
    const scans = joinScans(this.#scans.flatMap((scan) => scan.seen() ?? []))
    const excess = scans.splice(this.#readsMax - gets.length)
    const keys = gets.map(({ key }) => spanOfKey(key))
    return {
      checks: [...gets, ...scans.map((scan) => ({ ...toKeySpan(scan), keys: scan.keys }))],
      reads: [...keys, ...scans.map(toReadSpan)],
      requested: [...keys, ...Array.from(this.#latestScans.values(), ({ span }) => span)],
      writes: this.#writes.all(),
      refusal: excess.length > 0 ? this.#tooManyReads() : undefined,
    }
  }

  /** The stored entry, which the commit will check. */
  #read(key: Uint8Array): Promise<Entry | undefined> {
    return this.#reads.getOrInsertComputed(idOf(key), () => {
      if (this.#reads.size >= this.#readsMax) throw this.#tooManyReads()
      return { key, entry: this.#deps.source.getEntry(key) }
    }).entry
  }

  #count({ key, value }: KeyValue): void {
    const id = idOf(key)
    if (this.#scannedKeys.has(id)) return
    if (this.#scannedKeys.size >= limits.txnSpanKeysMax) throw tooManySpanKeys()
    if ((this.#scannedBytes += key.length + value.length) > limits.txnSpanBytesMax)
      throw badRequest(
        `a transaction can scan at most ${limits.txnSpanBytesMax} bytes`,
        'give a limit, or a narrower span',
      )
    this.#scannedKeys.add(id)
  }

  #tooManyReads(): KvError {
    const message = `a transaction can read at most ${this.#readsMax} keys or spans`
    return badRequest(message, 'split the transaction, or scan the keys')
  }

  #checkCall(options: object | undefined, known: readonly string[]): void {
    if (this.#isEnded) throw badRequest('the transaction has ended', 'await every read before the function returns')
    // `keys.map(tx.get)` passes an index.
    if (options && typeof options === 'object') checkFields(options, 'the options object', known)
  }

  #key(name: Bytes, options: object | undefined, known: readonly string[]): Uint8Array {
    this.#checkCall(options, known)
    return ownBytes(checkedKey(name))
  }
}
