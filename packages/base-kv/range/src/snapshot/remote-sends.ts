/**
 * The leader's record of the snapshots that other replicas are sending. It treats them like its own: it keeps the log after
 * them, and a membership change waits while they advance.
 */
import type { LogIndex, StoreId } from '@base-kv/base'
import { lowest, type SendProgress } from './snapshots-out.ts'

/** A report that is not repeated for this long no longer holds the log. A receiver waits as long for a silent sender. */
const REPORT_VALID_MS = 30_000

/** What a replica that does not lead tells its leader about its outgoing snapshots. */
export interface SendReport {
  /** See `SnapshotsOut.oldestIndex`. */
  readonly oldestIndex: LogIndex | null
  /** See `SnapshotsOut.oldestSentIndex`. */
  readonly oldestSentIndex: LogIndex | null
  /** How many snapshots have started from their beginning. */
  readonly begun: number
  /** The time since any of them made progress. */
  readonly stalledMs: number
}

/** The leader's answer, with what only it knows. */
export interface SendAdvice {
  readonly isUrgent: boolean
  /** Whether a member may still resume an interrupted snapshot. */
  readonly mayBeResumed: boolean
}

export class RemoteSends {
  readonly #reports = new Map<StoreId, SendReport & { readonly atMs: number }>()
  progress: SendProgress = { begun: 0, atMs: Number.NEGATIVE_INFINITY }

  add(from: StoreId, report: SendReport, nowMs: number): void {
    const hasBegun = this.#reports.get(from)?.begun !== report.begun
    const { begun, atMs } = this.progress
    this.progress = { begun: begun + Number(hasBegun), atMs: Math.max(atMs, nowMs - report.stalledMs) }
    this.#reports.set(from, { ...report, atMs: nowMs })
  }

  /** The lowest of the reported indexes of that kind and of `own`. */
  oldest(kind: 'oldestIndex' | 'oldestSentIndex', own: LogIndex | null, nowMs: number): LogIndex | null {
    if (this.#reports.size === 0) return own
    for (const [store, { atMs }] of this.#reports) if (nowMs - atMs >= REPORT_VALID_MS) this.#reports.delete(store)
    return lowest([own, ...[...this.#reports.values()].map((report) => report[kind])].filter((index) => index !== null))
  }
}
