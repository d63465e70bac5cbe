/**
 * Where an attempt of `transact` reads. Normally that is the current state. A function that only reads and keeps
 * conflicting gets the state of one instant instead, which needs no check.
 */
import { covers } from '@base-kv/base'
import type { Entry } from '../keys/entry.ts'
import type { Bytes, CallOptions } from '../options.ts'
import { intervalOf, type KeySpan, type KeyValue, type ScanRange } from '../keys/scan.ts'
import type { Snapshot, SnapshotOptions } from '../keys/snapshot.ts'
import {
  enclosingPrefix,
  extentOf,
  idOf,
  isOneKey,
  type ReadSpan,
  spanOfKey,
  toKeySpan,
  toReadSpan,
} from './tx-spans.ts'
import type { AnyTransaction, TxnResult } from './txn.ts'

export interface SourceClient {
  getEntry(key: Bytes, options?: CallOptions): Promise<Entry | undefined>
  scanPages(range?: ScanRange, options?: CallOptions): AsyncIterable<KeyValue[]>
  txn(transaction: AnyTransaction, options?: CallOptions): Promise<TxnResult>
  snapshot(span?: KeySpan, options?: SnapshotOptions): Promise<Snapshot>
}

/** A snapshot can depend on ranges and nodes that the function does not need, so their outage must not hold it up. */
const SNAPSHOT_TIMEOUT_MS = 1_000
/** The snapshots that one client's readers may hold. A node allows few, and most must remain for programs that ask for one. */
const SNAPSHOTS_MAX = 16

const snapshotHolders = new WeakMap<SourceClient, Set<TxSource>>()

export class TxSource {
  /** Every read so far has shown the state at the instant of `pin`. */
  isOneInstant = false
  readonly #client: SourceClient
  readonly #call: CallOptions
  #entries: ReadonlyMap<string, Entry | undefined> | undefined
  #pinned: { readonly snapshot: Snapshot; readonly span: ReadSpan } | undefined

  constructor(call: CallOptions, client: SourceClient) {
    this.#client = client
    this.#call = call
  }

  /**
   * Fixes the state of the keys that the function is expected to read. Call it before the first read.
   * @param isWide also fixes all other keys with their common prefix, for a function that reads other keys each time
   * @returns `busy` if the client's other readers hold all its snapshots
   */
  async pin(spans: readonly ReadSpan[], isWide: boolean): Promise<'pinned' | 'busy' | 'refused'> {
    if (isWide || !spans.every(isOneKey) || !(await this.#fetch(spans.map(({ start }) => start)))) {
      const holders = snapshotHolders.getOrInsertComputed(this.#client, () => new Set())
      if (holders.size >= SNAPSHOTS_MAX) return 'busy'
      holders.add(this)
      const extent = extentOf(spans)
      const span = isWide ? enclosingPrefix(extent) : extent
      try {
        this.#pinned = { span, snapshot: await this.#client.snapshot(toKeySpan(span), this.#snapshotCall) }
      } catch {
        holders.delete(this)
        return 'refused'
      }
    }
    this.isOneInstant = true
    return 'pinned'
  }

  /** @returns false if one transaction cannot read the keys, for example because their values are too large */
  async #fetch(gets: Uint8Array[]): Promise<boolean> {
    const result = await this.#client.txn({ gets }, this.#call).catch(() => null)
    if (result) this.#entries = new Map(gets.map((key, at) => [idOf(key), result.entries[at]]))
    return result !== null
  }

  async getEntry(key: Uint8Array): Promise<Entry | undefined> {
    if (this.isOneInstant && this.#entries?.has(idOf(key))) return this.#entries.get(idOf(key))
    const current = (): Promise<Entry | undefined> => {
      this.isOneInstant = false
      return this.#client.getEntry(key, this.#call)
    }
    return this.#snapshotOf(spanOfKey(key))?.getEntry(key, this.#snapshotCall).catch(current) ?? current()
  }

  /** If the snapshot is lost, the scan continues in the current state. */
  async *pages(range: ScanRange): AsyncGenerator<KeyValue[], void, undefined> {
    const span = toReadSpan(intervalOf(range))
    const snapshot = this.#snapshotOf(span)
    let rest = range
    try {
      for await (const page of snapshot?.scanPages({ ...range, ...toKeySpan(span) }, this.#snapshotCall) ?? []) {
        const last = spanOfKey((page.at(-1) as KeyValue).key)
        const bound = range.reverse ? { end: last.start } : { start: last.end as Uint8Array }
        rest = { ...rest, ...bound, ...(rest.limit && { limit: rest.limit - page.length }) }
        yield page
      }
      if (snapshot) return
    } catch {
      // The read below reports an outage or a cancellation.
    }
    this.isOneInstant = false
    yield* this.#client.scanPages(rest, this.#call)
  }

  async close(): Promise<void> {
    snapshotHolders.get(this.#client)?.delete(this)
    await this.#pinned?.snapshot.close()
  }

  get #snapshotCall(): CallOptions {
    return { ...this.#call, timeoutMs: SNAPSHOT_TIMEOUT_MS }
  }

  #snapshotOf(span: ReadSpan): Snapshot | undefined {
    return this.isOneInstant && this.#pinned && covers(this.#pinned.span, span) ? this.#pinned.snapshot : undefined
  }
}
