/** Finds the expiring keys of one replica that the queue does not hold: after a start, a snapshot or an overflow. */
import { type Clock, sleep, type StoreId, type Timers } from '@base-kv/base'
import { keyBytes, type Pair } from '@base-kv/storage'
import type { Caller } from '../caller.ts'
import type { KvReplica } from '../kv-replica.ts'
import type { LedRange } from '../led-range.ts'
import { successor, toKey } from '../spans.ts'
import { expiryVersion, type Lifetime, lifetimeOf } from '../state/entry.ts'
import type { Expirer } from './expirer.ts'
import type { Timer } from './expiry-queue.ts'
import { MONOTONIC_TTL_MAX_MS } from './quorum-clock.ts'
import { VoterWait } from './voter-wait.ts'
import { type Checkpoint, decodeCheckpoints, WriteTimes } from './write-times.ts'

const SCAN_INTERVAL_MIN_MS = 5_000
/** The pause after a page, as a multiple of the time that reading it took. */
const PAUSE_FACTOR = 4
const PAUSE_MAX_MS = 200
/** Replicas record their counters at different moments of each second. */
const CHECKPOINT_GAP_MS = 1_000

export interface ExpiryScanDeps {
  readonly clock: Clock
  readonly timers: Timers
  readonly expirer: Expirer
  /** None until the node has started. */
  voters(): readonly StoreId[]
  /** Asks a voter for its checkpoints. Calls `answer` with null if the voter should be asked again. */
  ask(voter: StoreId, answer: (reply: Uint8Array | null) => void): void
}

export class ExpiryScan {
  readonly times: WriteTimes
  readonly #replica: KvReplica
  readonly #deps: ExpiryScanDeps
  readonly #openedMs: number
  /** The voters that have reported their checkpoints, or are being asked. */
  readonly #asked = new Set<StoreId>()
  readonly #wait: VoterWait
  #answers = 0
  #hasMajority = false
  #isInformed = false
  #dueMs: number
  #endedMs = Number.NEGATIVE_INFINITY

  constructor(replica: KvReplica, deps: ExpiryScanDeps) {
    this.#replica = replica
    this.#deps = deps
    this.#openedMs = deps.clock.monotonicMs()
    this.#dueMs = replica.state.mayExpire ? this.#openedMs : Number.POSITIVE_INFINITY
    this.#wait = new VoterWait(deps.timers, () => this.learn())
    this.times = new WriteTimes(replica.span)
    this.checkpoint()
  }

  /** Call it about once a second. */
  checkpoint(): void {
    const { counter, mayExpire } = this.#replica.state
    if (mayExpire) this.times.record(counter, this.#deps.clock.monotonicMs())
  }

  /** Whether other replicas may still know of writes that are older than this one does. */
  get #isLearning(): boolean {
    return (
      !this.#isInformed &&
      this.#replica.state.mayExpire &&
      this.#deps.clock.monotonicMs() - this.#openedMs < MONOTONIC_TTL_MAX_MS
    )
  }

  /** While the replica is learning, asks each voter for its checkpoints until it has answered. */
  learn(): void {
    if (!this.#isLearning || this.#replica.isClosed) return
    const voters = this.#deps.voters()
    const unasked = voters.filter((one) => !this.#asked.has(one))
    // All are added first, because a voter may answer synchronously.
    for (const voter of unasked) this.#asked.add(voter)
    for (const voter of unasked) {
      this.#deps.ask(voter, (reply) => {
        if (reply) {
          this.#isInformed = ++this.#answers >= voters.length
          this.#hasMajority = this.#answers > voters.length / 2
          this.#addCheckpoints(reply)
        } else this.#asked.delete(voter)
        if (this.#hasMajority && this.#asked.size === this.#answers) this.#wait.end()
      })
    }
  }

  /**
   * Resolves when a majority of the voters have answered and the others have failed to, or after a short time. Until then
   * `timerOf` dates every older write to the opening of the replica. null if there is nothing to wait for.
   */
  learned(isStale: boolean): Promise<void> | null {
    const isSettled = this.#hasMajority && (this.#asked.size === this.#answers || this.#wait.hasTimedOut)
    return isSettled || !this.#isLearning ? null : this.#wait.join(isStale)
  }

  #addCheckpoints(reply: Uint8Array): void {
    const nowMs = this.#deps.clock.monotonicMs()
    const checkpoints = decodeCheckpoints(reply, nowMs)
    const isEarlier = ({ start, counter, atMs }: Checkpoint): boolean =>
      atMs + CHECKPOINT_GAP_MS < Math.min(this.#openedMs, this.times.sinceMs(start, counter, nowMs))
    // Timers that were set since the replica opened may be too late.
    if (checkpoints.some(isEarlier)) this.#dueMs = this.#endedMs = Number.NEGATIVE_INFINITY
    this.times.add(checkpoints, nowMs)
  }

  /** The queued timer of a key, unless it is for another version or an earlier start is known by now. */
  timerOf(key: string, revision: number, lifetime: Lifetime, valueBytes = 0): Timer {
    const version = expiryVersion(revision, lifetime)
    const sinceMs = this.times.sinceMs(key, version, this.#deps.clock.monotonicMs())
    const queued = this.#deps.expirer.queue.get(key)
    return queued?.version === version && queued.sinceMs <= sinceMs
      ? queued
      : { ...lifetime, key, version, sinceMs, valueBytes }
  }

  /** Monotonic time of the next scan. */
  get dueMs(): number {
    return Math.max(this.#dueMs, this.#endedMs + SCAN_INTERVAL_MIN_MS)
  }

  /**
   * Queues a timer, or else schedules a scan for it.
   * @returns whether it was queued
   */
  track(timer: Timer): boolean {
    const { expirer } = this.#deps
    const checkMs = expirer.firstCheckMs(timer)
    if (expirer.schedule(timer, checkMs)) return true
    this.#dueMs = Math.min(this.#dueMs, checkMs)
    return false
  }

  /** @throws KvError Corrupt */
  async run(caller: Caller, range: LedRange): Promise<void> {
    const { clock, timers, expirer } = this.#deps
    this.#dueMs = Number.POSITIVE_INFINITY
    this.checkpoint()
    try {
      for (let { start } = this.#replica.span; !this.#replica.isClosed;) {
        const startedMs = clock.monotonicMs()
        const page = await this.#readPage(start)
        const last = page.at(-1)
        if (!last || this.#replica.isClosed) return
        const overflow = page.flatMap((pair) => this.#unknownTimer(pair) ?? []).filter((timer) => !this.track(timer))
        const pauseMs = Math.min(PAUSE_FACTOR * (clock.monotonicMs() - startedMs), PAUSE_MAX_MS)
        await Promise.all([expirer.expire(caller, range, overflow), sleep(timers, pauseMs)])
        start = successor(toKey(last[0]))
      }
    } catch (thrown) {
      this.#dueMs = clock.monotonicMs()
      // Storage may close while a page is being read.
      if (!this.#replica.isClosed) throw thrown
    } finally {
      this.#endedMs = clock.monotonicMs()
    }
  }

  async #readPage(start: string): Promise<readonly Pair[]> {
    await using view = this.#replica.reader.readView()
    await using iterator = view.scan('user', { start: keyBytes(start), end: null })
    return await iterator.next()
  }

  /** @returns null if the key does not expire, or the queue has as early a timer for it */
  #unknownTimer([bytes, value, meta]: Pair): Timer | null {
    const lifetime = meta && lifetimeOf(meta)
    if (!meta || !lifetime) return null
    const timer = this.timerOf(toKey(bytes), meta.revision, lifetime, value.length)
    const queued = this.#deps.expirer.queue.get(timer.key)
    return queued && (queued.version > timer.version || queued === timer) ? null : timer
  }
}
