/**
 * Schedules the consistency checks (range/src/check/replica-check.ts) of the ranges that this store leads, one at a
 * time. Also throttles the checks' scans and carries their reports.
 */
import { limits, logIndex, rangeIdFromBytes, replicaId, type StoreId, storeIdFromBytes } from '@base-kv/base/internal'
import type { v1 } from '@base-kv/protocol/internal'
import type { BackgroundReading, Range, ReplicaReport } from '@base-kv/range/internal'
import { wireRange, wireStore } from '../transport/raft-wire.ts'
import type { StoreContext } from '../store-context.ts'

/** Message type on the Raft streams, outside the range that the Raft core uses. */
const REPLICA_REPORT = 120
const POLL_MS = 1_000
const DIGEST_BYTES = 32

export class ReplicaChecks implements BackgroundReading {
  readonly #context: StoreContext
  #current: Range | null = null
  #readers = 0
  /** Number of checks started by this process. */
  begun = 0
  #nextPollMs = Number.NEGATIVE_INFINITY

  constructor(context: StoreContext) {
    this.#context = context
  }

  tick(nowMs: number, ranges: Iterable<Range>): void {
    if (nowMs < this.#nextPollMs) return
    this.#nextPollMs = nowMs + POLL_MS
    if (this.#current?.driver.check.underWay) return
    this.#current = null
    for (const range of ranges) {
      if (nowMs < range.driver.check.dueMs) continue
      this.#current = range
      this.begun++
      range.driver.check.begin()
      return
    }
  }

  /** When the next check is due, assuming that the replicas stay idle. */
  dueMs(ranges: Iterable<Range>): number {
    let dueMs = Number.POSITIVE_INFINITY
    for (const { driver } of ranges) dueMs = Math.min(dueMs, driver.check.dueMs)
    return Math.max(dueMs, this.#nextPollMs)
  }

  // ---- reading -------------------------------------------------------------------------------------------------------------

  begin(): boolean {
    if (this.#readers >= limits.readViewsMax) return false
    this.#readers++
    return true
  }

  end(): void {
    this.#readers--
  }

  pace(bytes: number): Promise<void> {
    return this.#context.snapshotPace.take(bytes)
  }

  // ---- reports -------------------------------------------------------------------------------------------------------------

  report(range: Range, to: StoreId, { store, replica, index, digest, log }: ReplicaReport): void {
    this.#context.send(to, {
      range: wireRange(range.id),
      type: REPLICA_REPORT,
      fromStore: wireStore(store),
      fromReplica: replica,
      toStore: wireStore(to),
      index,
      // An empty body reports that the replica has started its scan.
      body: Buffer.from(digest === '' ? '' : digest + log, 'hex'),
    })
  }

  /** @returns false if the message is of another protocol */
  receive({ type, range, fromStore, fromReplica, index, body }: v1.RaftMessage): boolean {
    if (type !== REPLICA_REPORT) return false
    const hasValidIds = range.length === 16 && fromStore.length === 16
    if (!hasValidIds || !Number.isSafeInteger(fromReplica) || !Number.isSafeInteger(index)) return true
    const text = (from: number): string => Buffer.from(body.subarray(from, from + DIGEST_BYTES)).toString('hex')
    this.#context.ranges.get(rangeIdFromBytes(range))?.driver.check.hear({
      store: storeIdFromBytes(fromStore),
      replica: replicaId(fromReplica),
      index: logIndex(index),
      digest: text(0),
      log: text(DIGEST_BYTES),
    })
    return true
  }
}
