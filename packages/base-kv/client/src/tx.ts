/** One attempt of `transact`: it buffers writes, and records reads so that the commit can check them. */
import { type KvError, limits } from '@base-kv/base/internal'
import { checkFields, checkObject } from './check-arguments.ts'
import type { Entry } from './entry.ts'
import type { IncrementOptions } from './increment.ts'
import type { Omissible } from './omissible.ts'
import type { Bytes, CallOptions, Lifetime } from './options.ts'
import { badRequest, checkedKey, checkedValue, type IncrementOp, ownBytes, type ValueLimit } from './request.ts'
import { checkScan, type KeySpan, type KeyValue, type ScanRange } from './scan.ts'
import { TxScan } from './tx-scan.ts'
import { TxWrites } from './tx-writes.ts'
import { incrementToWire, type SpanCheck, tooManySpanKeys, type TxnCheck, type TxnWrite } from './txn.ts'

interface FirstTxCalls {
  /** Sees this attempt's own writes, and returns the same value each time. */
  get(key: Bytes): Promise<Uint8Array | undefined>
  put(key: Bytes, value: Bytes, lifetime?: Lifetime): void
  delete(key: Bytes): void
}

/** A namespace for the same reason as `laterCalls` in client-calls.ts. */
declare namespace laterTxCalls {
  /**
   * Like the client's, and sees the writes that this attempt has made so far. The commit fails if a key was added, changed
   * or removed in the part that was read: up to the last key returned, or the whole span if the scan reached its end.
   */
  function scan(range?: ScanRange): AsyncIterable<KeyValue>
  /** Counts the keys that `scan` would return, and conflicts as it does. */
  function count(span?: KeySpan): Promise<number>
  /** Like the client's. It conflicts with no other write, unless this attempt also reads the key. */
  function increment(key: Bytes, delta?: number, options?: Pick<IncrementOptions, 'ttlMs'>): void
}

type LaterTxCalls = typeof laterTxCalls

/** One attempt, as `transact` passes it to its function. Writes are buffered until the function returns. */
export interface SpanTx extends FirstTxCalls, LaterTxCalls {}

/** The calls that an implementation for release 0.2.0 has. */
export interface Tx extends FirstTxCalls, Omissible<LaterTxCalls> {}

export interface AttemptDeps {
  readonly client: {
    getEntry(key: Bytes, options?: CallOptions): Promise<Entry | undefined>
    scanPages(range?: ScanRange, options?: CallOptions): AsyncIterable<KeyValue[]>
  }
  readonly limit: ValueLimit
}

export class Attempt implements SpanTx {
  readonly #call: CallOptions
  readonly #readsMax: number
  readonly #deps: AttemptDeps
  readonly #reads = new Map<string, { readonly key: Uint8Array; readonly entry: Promise<Entry | undefined> }>()
  readonly #scans: TxScan[] = []
  readonly #writes = new TxWrites()
  readonly #scanned = { keys: 0, bytes: 0 }
  #limitError: KvError | undefined
  #isEnded = false

  constructor(call: CallOptions, otherChecks: number, deps: AttemptDeps) {
    this.#call = call
    this.#readsMax = limits.txnReadsMax - otherChecks
    this.#deps = deps
  }

  readonly get = async (name: Bytes, options?: object): Promise<Uint8Array | undefined> => {
    const key = this.#key(name, options, [])
    const written = this.#writes.find(key)
    if (written && !written.needsStored) return written.valueAfter(undefined)
    const id = Buffer.from(key).toString('latin1')
    let read = this.#reads.get(id)
    if (!read) {
      this.#checkRoom()
      read = { key, entry: this.#deps.client.getEntry(key, this.#call) }
      this.#reads.set(id, read)
    }
    const entry = await read.entry
    return written ? written.valueAfter(entry?.value) : entry && ownBytes(entry.value)
  }

  readonly scan = (range: ScanRange = {}, options?: object): AsyncIterable<KeyValue> => {
    if (typeof options === 'object' && Object.keys(options ?? {}).length > 0)
      throw badRequest('a scan in a transaction takes no options', 'pass the limit and direction in its first argument')
    this.#checkCall(undefined, [])
    const request = checkScan(range)
    this.#checkRoom()
    const scan = new TxScan(request, this.#writes.within(request.span), {
      pages: (page) => this.#deps.client.scanPages(page, this.#call),
      checkOpen: () => this.#checkCall(undefined, []),
      count: (item) => this.#count(item),
    })
    this.#scans.push(scan)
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
    const key = this.#key(name, lifetime, ['ttlMs', 'lease'])
    this.#writes.put(key, ownBytes(checkedValue(value, this.#deps.limit)), lifetime)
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

  /** Whether `error` says that the attempt has read too much. Running it again would not help. */
  isOverLimit(error: unknown): boolean {
    return error !== undefined && error === this.#limitError
  }

  /** A read that failed has shown the function nothing, so it needs no check. */
  async end(): Promise<{ checks: (TxnCheck | SpanCheck)[]; writes: (TxnWrite | IncrementOp)[] }> {
    this.#isEnded = true
    const checks = await Promise.all(
      Array.from(this.#reads.values(), ({ key, entry }) =>
        entry.then(
          (found) => [{ key, revision: found?.revision ?? 0 }],
          () => [],
        ),
      ),
    )
    return {
      checks: [...checks.flat(), ...this.#scans.flatMap((scan) => scan.check() ?? [])],
      writes: this.#writes.all(),
    }
  }

  #count({ key, value }: KeyValue): void {
    if (++this.#scanned.keys > limits.txnSpanKeysMax) throw (this.#limitError = tooManySpanKeys())
    if ((this.#scanned.bytes += key.length + value.length) <= limits.txnSpanBytesMax) return
    const message = `a transaction can scan at most ${limits.txnSpanBytesMax} bytes`
    throw (this.#limitError = badRequest(message, 'give a limit, or a narrower span'))
  }

  #checkRoom(): void {
    if (this.#reads.size + this.#scans.length < this.#readsMax) return
    const message = `a transaction can read at most ${this.#readsMax} keys or spans`
    throw (this.#limitError = badRequest(message, 'split the transaction, or scan the keys'))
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
