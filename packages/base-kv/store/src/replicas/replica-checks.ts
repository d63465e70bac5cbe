/**
 * Schedules the consistency checks (range/src/check/replica-check.ts) of the ranges that this store leads, one at a
 * time. Also throttles the checks' scans and carries their reports.
 */
import { limits, type StoreId } from '@base-kv/base'
import { capabilities } from '@base-kv/protocol'
import type { BackgroundReading, Range, ReplicaReport } from '@base-kv/range'
import { decodeProvenance, encodeProvenance, unknownProvenance } from '@base-kv/storage'
import type { PeerMessage } from '../transport/peer-messages.ts'
import type { StoreContext } from '../store-context.ts'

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
    // Choose the most overdue range. In list order, the last ranges would never be checked if a round took longer than
    // the interval.
    let earliestMs = Number.POSITIVE_INFINITY
    for (const range of ranges) {
      const { dueMs } = range.driver.check
      if (dueMs <= nowMs && dueMs < earliestMs) [this.#current, earliestMs] = [range, dueMs]
    }
    if (!this.#current) return
    this.begun++
    this.#current.driver.check.begin()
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
    return this.#context.snapshotPace.takeForScan(bytes)
  }

  // ---- reports -------------------------------------------------------------------------------------------------------------

  /** The provenance follows the digest. */
  report(range: Range, to: StoreId, { replica, index, digest, provenance = unknownProvenance }: ReplicaReport): void {
    const { hasProvenance } = capabilities.checkReport
    const digests = Buffer.concat(digest === '' ? [] : [Buffer.from(digest, 'hex'), encodeProvenance(provenance)])
    this.#context.send(to, 'checkReport', { range: range.id, fromReplica: replica, index, digests, hasProvenance })
  }

  onReport(store: StoreId, { range, fromReplica, index, digests }: PeerMessage<'checkReport'>): void {
    const digest = digests.subarray(0, DIGEST_BYTES).toHex()
    const provenance = decodeProvenance(digests.subarray(DIGEST_BYTES))
    this.#context.ranges.get(range)?.driver.check.hear({ store, replica: fromReplica, index, digest, provenance })
  }
}
