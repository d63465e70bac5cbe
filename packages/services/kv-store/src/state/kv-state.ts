/**
 * What a range replicates beside its pairs: the counter, transactions in progress, feeds and history.
 * It is loaded from the service records and writes every change through to them.
 *
 * Invariant: the counter of the range that holds a key never falls, and is at least the key's revision.
 */
import { v1 } from '@base-kv/protocol'
import type { RangeWriter, ServiceRecords } from '@base-kv/range'
import type { StoredValue } from '@base-kv/storage'
import { EMPTY } from '../kv-commands.ts'
import { END, type Span, successor } from '../spans.ts'
import { TxnTable } from '../txn/txn-table.ts'
import { Feeds } from '../watch/feeds.ts'
import { History, type HistoryEvent } from '../watch/history.ts'
import { FIRST_META, type Lifetime, readMeta, toMeta } from './entry.ts'
import { RecordName } from './records.ts'

export interface KvStateDeps {
  /** The range's boundary. */
  readonly span: Span
  /** The range's revision floor. */
  floor(): number
  /** The range's feature level. */
  level(): number
  /** A key with a TTL was written or renewed. */
  ttlStarted(): void
  /** Keys of this span were deleted without leaving the expiry index. */
  deletedUnread(span: Span): void
  recorded(event: HistoryEvent): void
  /** A key was put or deleted. */
  written(key: string, exists: boolean): void
}

const DETACHED: KvStateDeps = {
  span: { start: '', end: END },
  floor: () => 0,
  level: () => 2,
  ttlStarted() {},
  deletedUnread() {},
  recorded() {},
  written() {},
}

export type PairWriter = Pick<RangeWriter, 'getStored' | 'put' | 'delete' | 'unindex'>

export class KvState {
  readonly txns: TxnTable
  readonly feeds: Feeds
  readonly history: History
  readonly #records: ServiceRecords
  readonly #deps: KvStateDeps
  #counter: number
  #mayExpire: boolean
  readonly #head = {
    bytes: 16,
    encode: () => v1.KvHead.encode({ counter: this.#counter, mayExpire: this.#mayExpire }).finish(),
  }

  /** @throws KvError Corrupt */
  constructor(records: ServiceRecords, deps = DETACHED) {
    this.#records = records
    this.#deps = deps
    const head = v1.KvHead.decode(records.get(RecordName.head) ?? EMPTY)
    this.#counter = Math.max(head.counter, FIRST_META.revision)
    this.#mayExpire = head.mayExpire
    this.txns = new TxnTable(records)
    this.feeds = new Feeds(records, () => this.level)
    this.history = new History(records, (span, events) => this.feeds.forget(span, events))
  }

  get counter(): number {
    return Math.max(this.#counter, this.#deps.floor())
  }

  get level(): number {
    return this.#deps.level()
  }

  /** Whether the range has ever held a key with a TTL or lease. */
  get mayExpire(): boolean {
    return this.#mayExpire
  }

  /** Raises the counter. A command calls this once, before it writes. */
  advance(atLeast = 0): number {
    this.#counter = Math.max(this.counter + 1, atLeast)
    this.#records.putLate(RecordName.head, this.#head)
    return this.#counter
  }

  put(pairs: PairWriter, key: string, value: Uint8Array, revision: number, lifetime: Lifetime | null): void {
    this.store(pairs, key, value, revision, lifetime)
    this.#deps.written(key, true)
    if (this.feeds.watches(key)) this.#record(key, Buffer.from(value), revision, false)
  }

  /**
   * Writes a pair without an event. Only one with a lifetime reads the pair that it replaces.
   * @param old that pair, if the caller has read it
   */
  store(
    pairs: PairWriter,
    key: string,
    value: Uint8Array,
    revision: number,
    lifetime: Lifetime | null,
    old?: StoredValue,
  ): void {
    if (lifetime && this.#mayExpire) pairs.unindex(key, old)
    pairs.put(key, value, toMeta(revision, lifetime))
    if (lifetime) this.#mayExpire = true
    if (lifetime?.ttlMs) this.#deps.ttlStarted()
  }

  /** @param old the key's pair, if the caller has read it */
  delete(pairs: PairWriter, key: string, revision: number, expired = false, old?: StoredValue): void {
    if (this.#mayExpire) pairs.unindex(key, old)
    this.#delete(pairs, key, revision, expired)
  }

  /** Deletes keys, which are in ascending order, and reads only those that are watched. */
  deleteUnread(pairs: PairWriter, keys: readonly string[], revision: number): void {
    for (const key of keys) this.#delete(pairs, key, revision, false)
    const [start, last] = [keys[0], keys.at(-1)]
    if (this.#mayExpire && start && last) this.#deps.deletedUnread({ start, end: successor(last) })
  }

  /** Continues from the counter of a range whose keys this one receives. */
  inherit(other: KvState): void {
    this.#mayExpire ||= other.mayExpire
    this.advance(other.counter)
  }

  divide(key: string, right: KvState): void {
    right.inherit(this)
    this.txns.divide(key, right.txns)
    this.feeds.divide(key, right.feeds)
    this.history.divide(key, right.history)
    this.dropUnwatchedHistory()
    right.dropUnwatchedHistory()
  }

  absorb(right: KvState): void {
    this.inherit(right)
    this.txns.absorb(right.txns)
    this.feeds.absorb(right.feeds)
    this.history.absorb(right.history)
  }

  dropUnwatchedHistory(): void {
    if (this.feeds.size === 0) this.history.clear()
  }

  #delete(pairs: PairWriter, key: string, revision: number, expired: boolean): void {
    if (this.feeds.watches(key) && readMeta(pairs, key)) this.#record(key, null, revision, expired)
    pairs.delete(key)
    this.#deps.written(key, false)
  }

  #record(key: string, value: Uint8Array | null, revision: number, expired: boolean): void {
    // `position` is not the revision: a cross-range transaction may finish after later writes to other keys.
    const event = { key, value, revision, expired, position: this.#counter }
    this.history.append(event, this.#deps.span)
    this.#deps.recorded(event)
  }
}
