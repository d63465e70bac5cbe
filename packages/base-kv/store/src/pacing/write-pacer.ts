/**
 * Slows writes to the rate that compaction can sustain on a range's voters, before LevelDB blocks on any of them.
 *
 * A leader keeps one queue for each set of voters, so a store's debt delays only the ranges in which it votes. Each such
 * queue is one writer to those stores. A store in debt tells its leaders its write limit in its replies to heartbeats, and
 * how many writers share that limit. range-limit.ts derives the rate of a queue from the shares of its voters.
 *
 * Whatever the debt, a large write also waits while its range has a full window of unanswered writes.
 */
import { KvError, type StoreId } from '@base-kv/base'
import { impairmentLimits, storeLabel } from '@base-kv/landscape'
import { type Config, configVoters, type Entry } from '@base-kv/raft'
import type { Range } from '@base-kv/range'
import { NO_WRITE_LIMIT, type WriteLimit } from '../health/peer-status.ts'
import type { StoreContext } from '../store-context.ts'
import { isOutlier, rangeLimit } from './range-limit.ts'
import { type Pace, type QueuedWrite, SMALL_BYTES, TOO_FAST, WINDOW_BYTES, WriteQueue } from './write-queue.ts'

/** How often the storage is asked for its limit. */
const REFRESH_MS = 100
/** A peer's limit counts for this many election timeouts after its last reply. */
const REPORT_KEPT_FOR = 4
/** A store counts its writers over this period. */
const WINDOW_MS = 1_000
/** A writer counts if it has sent at least this share of the bytes that the busiest writer has sent. */
const WRITER_SHARE_MIN = 1 / 8
/** The name under which a store's incoming snapshots are queued and counted as one writer. */
const SNAPSHOTS = 'snapshots'

/** Cached, because every paced write needs it. */
const voterSets = new WeakMap<Config, string>()

function voterSetOf(config: Config): string {
  let name = voterSets.get(config)
  if (name === undefined) {
    name = configVoters(config)
      .map(({ store }) => store)
      .join()
    voterSets.set(config, name)
  }
  return name
}

export class WritePacer {
  readonly #context: StoreContext
  /** One queue for each set of voters, with the configuration of a range that has those voters. */
  readonly #queues = new Map<string, { readonly queue: WriteQueue; readonly config: Config | null }>()
  /** One cached error for each store, because an overloaded node cannot afford a stack trace per rejection. */
  readonly #refusals = new Map<StoreId, KvError>()
  #own = NO_WRITE_LIMIT
  #isPeerInDebt = false
  /** Number of queues in which writes wait for compaction, as of the last refresh. */
  #pacedQueues = 0
  /** When this store fell into deep debt. Infinity while it is not in deep debt. */
  #deepSinceMs = Number.POSITIVE_INFINITY
  #refreshedMs = Number.NEGATIVE_INFINITY
  /** Bytes by writer in the current window, counted only while this store is in debt. */
  readonly #written = new Map<string, number>()
  #windowMs = Number.NEGATIVE_INFINITY
  /** Number of writes that have had to wait. */
  delayed = 0

  constructor(context: StoreContext) {
    this.#context = context
  }

  /** This store's limit, as of the last tick. */
  get limit(): WriteLimit {
    return this.#own
  }

  /** Whether this store has been in deep debt for longer than a compaction usually takes to end that. */
  get isInDeepDebt(): boolean {
    return this.#refreshedMs - this.#deepSinceMs >= impairmentLimits.lagMs
  }

  /** Whether this store or a peer is in debt. */
  get isActive(): boolean {
    return this.#own !== NO_WRITE_LIMIT || this.#isPeerInDebt
  }

  /** False if `delay` need not be called, which is the usual case. */
  mayDelay(range: Range, bytes: number): boolean {
    return (
      this.isActive || (bytes > SMALL_BYTES && (range.driver.unanswered.bytes >= WINDOW_BYTES || this.#queues.size > 0))
    )
  }

  tick(nowMs: number): void {
    if (nowMs - this.#refreshedMs < REFRESH_MS) return
    this.#refreshedMs = nowMs
    const { storage, peers } = this.#context
    const bytesPerSecond = storage.writeLimit()
    this.#own = bytesPerSecond === Infinity ? NO_WRITE_LIMIT : { bytesPerSecond, writers: this.#countWriters(nowMs) }
    const isDeep = bytesPerSecond < impairmentLimits.writeLimitBytesPerSecond
    this.#deepSinceMs = isDeep ? Math.min(this.#deepSinceMs, nowMs) : Number.POSITIVE_INFINITY
    this.#isPeerInDebt &&= peers.stores().some((store) => (this.limitOf(store) ?? NO_WRITE_LIMIT) !== NO_WRITE_LIMIT)
    this.#pacedQueues = 0
    for (const [name, { queue, config }] of this.#queues) {
      // An empty queue is kept while there is debt, because a new one would allow another burst.
      if (queue.isEmpty && !this.isActive) this.#queues.delete(name)
      else queue.pace = this.#paceOf(config)
      if (!queue.isEmpty && queue.pace.bytesPerSecond < Infinity) this.#pacedQueues++
    }
    if (this.isInDeepDebt) this.#giveUpLeaderships(nowMs)
  }

  /** The fields of a heartbeat reply. 0 is no limit. */
  report(nowMs: number): { readonly writeLimit: number; readonly writers: number } {
    // The replicas of this store may have been hibernating, and it then rarely ticks.
    this.tick(nowMs)
    // A store whose disk hangs reports no limit. Its debt cannot fall, so the limit would slow its leaders
    // indefinitely.
    const isHung = nowMs - (this.#context.storage.data.busySinceMs ?? nowMs) >= impairmentLimits.stalledMs
    const { bytesPerSecond, writers } = this.#own
    if (bytesPerSecond === Infinity || isHung) return { writeLimit: 0, writers: 0 }
    return { writeLimit: Math.ceil(bytesPerSecond), writers }
  }

  onReport(from: StoreId, { writeLimit, writers }: ReturnType<WritePacer['report']>): void {
    this.#context.peers.of(from).writeLimit =
      writeLimit === 0 ? NO_WRITE_LIMIT : { bytesPerSecond: writeLimit, writers: Math.max(1, writers) }
    this.#isPeerInDebt ||= writeLimit > 0
  }

  /** Call it with the entries that a leader has sent. */
  appended(from: StoreId, range: Range, entries: readonly Entry[]): void {
    if (this.#own === NO_WRITE_LIMIT) return
    for (const { data } of entries) this.#count(`${from} ${voterSetOf(range.driver.config)}`, data.length)
  }

  /**
   * For a write to a range that this store leads. The queues that wait for compaction share its `queueBytesMax` equally.
   * @returns false, without calling `proceed`, if it need not wait
   */
  delay(range: Range, write: Omit<QueuedWrite, 'range'>): boolean {
    const { config } = range.driver
    const queueBytesMax = (write.queueBytesMax ?? Infinity) / Math.max(1, this.#pacedQueues)
    return this.#add(voterSetOf(config), config, { ...write, range, queueBytesMax })
  }

  /**
   * Resolves when this much of an incoming snapshot may be written.
   * @throws KvError TryLater
   */
  async admitSnapshot(bytes: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<KvError | null>()
    const refusal = this.#add(SNAPSHOTS, null, { bytes, timeoutMs: Infinity, proceed: resolve }) ? await promise : null
    if (refusal) throw refusal
  }

  close(why: KvError): void {
    for (const { queue } of this.#queues.values()) queue.close(why)
  }

  #add(writer: string, config: Config | null, write: QueuedWrite): boolean {
    if (this.#context.closed) return false
    let queue = this.#queues.get(writer)?.queue
    if (!queue) {
      queue = new WriteQueue(this.#paceOf(config), this.#context.deps)
      this.#queues.set(writer, { queue, config })
    }
    if (this.#own !== NO_WRITE_LIMIT) this.#count(writer, write.bytes)
    const isDelayed = queue.add(write)
    if (isDelayed) this.delayed++
    return isDelayed
  }

  /** @param config null for incoming snapshots, which only this store writes */
  #paceOf(config: Config | null): Pace {
    const { id } = this.#context
    const { bytesPerSecond, store, isOptional } = config
      ? rangeLimit(config, id, this.limitOf)
      : { bytesPerSecond: this.#own.bytesPerSecond / this.#own.writers, store: id, isOptional: false }
    return { bytesPerSecond, refusal: isOptional || store === null ? null : this.#refusalFor(store) }
  }

  #refusalFor(store: StoreId): KvError {
    let refusal = this.#refusals.get(store)
    if (!refusal) {
      const message = `${TOO_FAST.message}: ${storeLabel(store, this.#context.nodeOf(store))} has a compaction backlog`
      this.#refusals.set(store, (refusal = new KvError('TryLater', message, { hint: TOO_FAST.hint })))
    }
    return refusal
  }

  /** Null for a peer that has not replied to a recent heartbeat. */
  readonly limitOf = (store: StoreId): WriteLimit | null => {
    const { id, peers, electionTimeoutMs } = this.#context
    if (store === id) return this.#own
    const { writeLimit, repliedMs } = peers.of(store)
    return this.#refreshedMs - repliedMs > REPORT_KEPT_FOR * electionTimeoutMs ? null : writeLimit
  }

  /**
   * Transfers each range in which this store is an outlier to a voter that is fitter to lead. The new leader
   * ignores this store's limit, even while another voter is down. A hibernating range takes no writes, and is left to
   * the balancers.
   */
  #giveUpLeaderships(nowMs: number): void {
    const { id, hibernation } = this.#context
    for (const { isLeader, driver } of hibernation.awake) {
      if (!isLeader || !isOutlier(driver.config, id, (store) => this.limitOf(store) ?? NO_WRITE_LIMIT)) continue
      driver.moveLeadershipAway(nowMs, 'compaction')
    }
  }

  #count(writer: string, bytes: number): void {
    this.#written.set(writer, (this.#written.get(writer) ?? 0) + bytes)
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
