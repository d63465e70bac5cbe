/**
 * Slows writes to the rate that compaction can sustain on a range's replicas, before LevelDB blocks on any of them.
 *
 * A store in debt tells its leaders its write limit in its replies to heartbeats, and how many stores share that limit.
 * A leader admits writes at the lowest share among a range's members. It leaves out a member that has all but stopped, if
 * the others are a quorum; that member then lags, and the balancers treat it as degraded.
 *
 * Whatever the debt, a large write also waits while its range has a full window of unanswered writes.
 */
import { type KvError, type StoreId, withResolvers } from '@base-kv/base/internal'
import { impairmentLimits } from '@base-kv/landscape/internal'
import type { Config, Entry } from '@base-kv/raft/internal'
import type { Range } from '@base-kv/range/internal'
import type { StoreContext } from '../store-context.ts'
import { type QueuedWrite, WINDOW_BYTES, WriteQueue } from './write-queue.ts'

/** How often the storage is asked for its limit. */
const REFRESH_MS = 100
/** A peer's limit counts for this many election timeouts. */
const REPORT_KEPT_FOR = 4
/** The stores that write to this one are counted over this period. One counts from this share of the busiest one's bytes. */
const WINDOW_MS = 1_000
const WRITER_SHARE_MIN = 1 / 8
/** A member is left out below this limit, if the limit of the quorum is also this many times higher. */
const LEFT_OUT_BELOW = 2 * 1024 * 1024
const LEFT_OUT_FACTOR = 4

/** Writes up to this size ignore the window. Admission control bounds their number. */
const SMALL_BYTES = 1024

export interface WriteLimit {
  /** For all writers together. Infinity if there is no limit. */
  readonly bytesPerSecond: number
  readonly writers: number
}

const NO_LIMIT: WriteLimit = { bytesPerSecond: Infinity, writers: 1 }

/** The rate at which one leader may write to a range. */
export function rangeWriteLimit(config: Config, leader: StoreId, limitOf: (store: StoreId) => WriteLimit): number {
  const quorumLimit = (voters: Config['voters']): number =>
    voters.map(({ store }) => limitOf(store).bytesPerSecond).sort((a, b) => (a < b ? 1 : -1))[voters.length >> 1] ??
    Infinity
  const needed = Math.min(limitOf(leader).bytesPerSecond, quorumLimit(config.voters), quorumLimit(config.nextVoters))
  const leftOutBelow = Math.min(LEFT_OUT_BELOW, needed / LEFT_OUT_FACTOR)
  let rate = Infinity
  for (const { store } of [...config.voters, ...config.nextVoters, ...config.learners]) {
    const { bytesPerSecond, writers } = limitOf(store)
    if (bytesPerSecond >= leftOutBelow) rate = Math.min(rate, bytesPerSecond / writers)
  }
  return rate
}

export class WritePacer {
  readonly #context: StoreContext
  readonly #queue: WriteQueue
  #own = NO_LIMIT
  #refreshedMs = Number.NEGATIVE_INFINITY
  /** The peers that are in debt. */
  readonly #reports = new Map<StoreId, WriteLimit & { readonly atMs: number }>()
  /** The rates of the ranges that were written to since the last refresh. */
  readonly #rates = new Map<Range, number>()
  /** Bytes by writer in the current window, counted only while this store is in debt. */
  readonly #written = new Map<StoreId, number>()
  #windowMs = Number.NEGATIVE_INFINITY

  constructor(context: StoreContext) {
    this.#context = context
    this.#queue = new WriteQueue(context.deps)
  }

  /** This store's limit, as of the last tick. */
  get limit(): WriteLimit {
    return this.#own
  }

  /** Whether this store or a peer is in debt. */
  get isActive(): boolean {
    return this.#own !== NO_LIMIT || this.#reports.size > 0
  }

  /** False if `delay` need not be called, which is the usual case. */
  mayDelay(range: Range, bytes: number): boolean {
    return (
      this.isActive || (bytes > SMALL_BYTES && (range.driver.unanswered.bytes >= WINDOW_BYTES || !this.#queue.isEmpty))
    )
  }

  /** Number of writes that have had to wait. */
  get delayed(): number {
    return this.#queue.delayed
  }

  tick(nowMs: number): void {
    if (nowMs - this.#refreshedMs < REFRESH_MS) return
    this.#refreshedMs = nowMs
    this.#rates.clear()
    const { storage, electionTimeoutMs } = this.#context
    for (const [store, { atMs }] of this.#reports)
      if (nowMs - atMs > REPORT_KEPT_FOR * electionTimeoutMs) this.#reports.delete(store)
    const bytesPerSecond = storage.writeLimit?.() ?? Infinity
    this.#own = bytesPerSecond === Infinity ? NO_LIMIT : { bytesPerSecond, writers: this.#countWriters(nowMs) }
  }

  /** The fields of a heartbeat reply. 0 is no limit, which is also what earlier releases send. */
  report(nowMs: number): { readonly writeLimit: number; readonly writers: number } {
    // The replicas of this store may have been hibernating, and it then rarely ticks.
    this.tick(nowMs)
    // A hung disk leaves the debt as it is, and its leaders must not wait for it at that rate.
    const isHung = nowMs - (this.#context.storage.data.busySinceMs ?? nowMs) >= impairmentLimits.stalledMs
    const { bytesPerSecond, writers } = this.#own
    if (bytesPerSecond === Infinity || isHung) return { writeLimit: 0, writers: 0 }
    return { writeLimit: Math.ceil(bytesPerSecond), writers }
  }

  onReport(from: StoreId, { writeLimit, writers }: ReturnType<WritePacer['report']>, nowMs: number): void {
    if (writeLimit === 0) this.#reports.delete(from)
    else this.#reports.set(from, { bytesPerSecond: writeLimit, writers: Math.max(1, writers), atMs: nowMs })
  }

  /** Call it with the entries that a leader has sent. */
  appended(from: StoreId, entries: readonly Entry[]): void {
    if (this.#own !== NO_LIMIT) for (const { data } of entries) this.#count(from, data.length)
  }

  /** For a write to a range that this store leads. @returns false, without calling `proceed`, if it need not wait */
  delay(range: Range, write: Omit<QueuedWrite, 'bytesPerSecond' | 'range'>): boolean {
    const { id } = this.#context
    const limitOf = (store: StoreId): WriteLimit => (store === id ? this.#own : (this.#reports.get(store) ?? NO_LIMIT))
    const bytesPerSecond = this.#rates.get(range) ?? rangeWriteLimit(range.driver.config, id, limitOf)
    this.#rates.set(range, bytesPerSecond)
    return this.#add({
      ...write,
      bytesPerSecond,
      range: write.bytes > SMALL_BYTES ? range.driver.unanswered : undefined,
    })
  }

  /** Resolves when this much of an incoming snapshot may be written. @throws KvError TryLater */
  async admitSnapshot(bytes: number): Promise<void> {
    const { promise, resolve } = withResolvers<KvError | null>()
    const bytesPerSecond = this.#own.bytesPerSecond / this.#own.writers
    const refusal = this.#add({ bytes, bytesPerSecond, timeoutMs: Infinity, proceed: resolve }) ? await promise : null
    if (refusal) throw refusal
  }

  close(why: KvError): void {
    this.#queue.close(why)
  }

  #add(write: QueuedWrite): boolean {
    if ((write.bytesPerSecond === Infinity && !write.range) || this.#context.closed) return false
    this.#count(this.#context.id, write.bytes)
    return this.#queue.add(write)
  }

  #count(writer: StoreId, bytes: number): void {
    if (this.#own !== NO_LIMIT) this.#written.set(writer, (this.#written.get(writer) ?? 0) + bytes)
  }

  #countWriters(nowMs: number): number {
    if (nowMs - this.#windowMs < WINDOW_MS) return this.#own.writers
    const bytes = [...this.#written.values()]
    const least = WRITER_SHARE_MIN * Math.max(...bytes)
    this.#written.clear()
    this.#windowMs = nowMs
    return Math.max(1, bytes.filter((one) => one >= least).length)
  }
}
