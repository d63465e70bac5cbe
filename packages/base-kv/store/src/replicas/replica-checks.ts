/**
 * The background check of a store: has each range that is led here compare its replicas when it is due, one after the other,
 * and sees to it that reading them disturbs nobody. range/src/check/replica-check.ts tells what a check is.
 */
import { limits, logIndex, rangeIdFromBytes, replicaId, type StoreId, storeIdFromBytes } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import type { BackgroundReading, Range, ReplicaReport } from '@base-kv/range'
import { wireRange, wireStore } from '../transport/raft-wire.ts'
import type { StoreContext } from '../store-context.ts'

/** Beside the Raft core's own numbers, on the same streams. */
const REPLICA_REPORT = 120
const LOOK_MS = 1_000
const DIGEST_BYTES = 32

export class ReplicaChecks implements BackgroundReading {
  readonly #context: StoreContext
  #current: Range | null = null
  #readers = 0
  /** Since the start. */
  begun = 0
  #nextLookMs = Number.NEGATIVE_INFINITY

  constructor(context: StoreContext) {
    this.#context = context
  }

  tick(nowMs: number, ranges: Iterable<Range>): void {
    if (nowMs < this.#nextLookMs) return
    this.#nextLookMs = nowMs + LOOK_MS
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

  /** When `tick` has something to do, as long as no range does anything. */
  dueMs(ranges: Iterable<Range>): number {
    let dueMs = Number.POSITIVE_INFINITY
    for (const { driver } of ranges) dueMs = Math.min(dueMs, driver.check.dueMs)
    return Math.max(dueMs, this.#nextLookMs)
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
      // Empty: it has begun to read.
      body: Buffer.from(digest === '' ? '' : digest + log, 'hex'),
    })
  }

  /** @returns false: some other message */
  receive({ type, range, fromStore, fromReplica, index, body }: v1.RaftMessage): boolean {
    if (type !== REPLICA_REPORT) return false
    const isWhole = range.length === 16 && fromStore.length === 16
    if (!isWhole || !Number.isSafeInteger(fromReplica) || !Number.isSafeInteger(index)) return true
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
