/**
 * Raft log compaction. Only entries whose effects are flushed can be dropped. Within time and size limits, the leader
 * also keeps the entries that a lagging follower needs, since replaying them is cheaper than a snapshot. Followers keep
 * what the leader keeps, because any of them may lead next.
 */
import { type LogIndex, logIndex, type RangeId } from '@base-kv/base'
import type { RaftMachine, RaftStatus } from '@base-kv/raft'
import type { Storage } from '@base-kv/storage'
import { logBytesMaxOf, logBytesSoftOf } from './log-budget.ts'

export interface CompactionOptions {
  /** Log size at which about half of it is dropped. Default 8 MiB; lower in a store with many ranges. */
  readonly logBytesSoft: number
  /** Number of entries at which the log is compacted regardless of its size. Default 50,000. */
  readonly logEntriesSoft: number
  /** How long entries are kept for an unresponsive follower. Default 10 min. */
  readonly patienceMs: number
}

export const defaultCompactionOptions: CompactionOptions = {
  logBytesSoft: 8 * 1024 * 1024,
  logEntriesSoft: 50_000,
  patienceMs: 10 * 60_000,
}

export interface LogShape {
  readonly status: RaftStatus
  readonly bytes: number
  /** The size of the range's data. */
  readonly dataBytes?: number
  /** The applied index that is on disk. Later entries must be kept. */
  readonly flushed: LogIndex
  /** The index of the oldest snapshot being pulled from here, or null. */
  readonly pulledIndex: LogIndex | null
  /** The index of the oldest recently sent snapshot, which its receiver may still be installing, or null. */
  readonly sentIndex: LogIndex | null
}

/** The last index that can be dropped now, or null if no compaction is due. */
export function compactionIndex(options: CompactionOptions, shape: LogShape): LogIndex | null {
  const { status, bytes, flushed, sentIndex } = shape
  const first = status.snapshotIndex
  const entries = status.lastIndex - first
  if (entries === 0 || (bytes < options.logBytesSoft && entries < options.logEntriesSoft)) return null

  // Keep the newer half, so that a follower which was away for a moment finds what it missed.
  let cut = Math.min(flushed, first + Math.ceil(entries / 2))
  if (shape.pulledIndex !== null) cut = Math.min(cut, shape.pulledIndex)
  const isPlacing = status.progress.some(({ state }) => state === 'snapshot')
  if (sentIndex !== null && isPlacing) cut = Math.min(cut, sentIndex)
  if (bytes < logBytesMaxOf(shape.dataBytes ?? 0)) {
    if (status.role !== 'leader') cut = Math.min(cut, status.leaderLogStart - 1)
    for (const peer of status.progress) {
      if (peer.silentMs < options.patienceMs && peer.state !== 'snapshot') cut = Math.min(cut, peer.match)
    }
  }
  return cut > first ? logIndex(cut) : null
}

/** Compacts the log if it exceeds its limits. */
export function compactLog(
  range: RangeId,
  options: CompactionOptions,
  of: {
    readonly raft: Pick<RaftMachine, 'lastIndex' | 'status' | 'compact'>
    readonly storage: Storage
    readonly nowMs: number
    readonly dataBytes?: number
    readonly pulledIndex: LogIndex | null
    readonly sentIndex: LogIndex | null
  },
): void {
  const { raft, pulledIndex, sentIndex, nowMs } = of
  const { log, data } = of.storage
  const bytes = log.bytes(range)
  const entries = raft.lastIndex - log.snapshot(range).index
  const logBytesSoft = logBytesSoftOf(options.logBytesSoft, log.count)
  if (bytes < logBytesSoft && entries < options.logEntriesSoft) return
  const status = raft.status(nowMs)
  const shape = {
    status,
    bytes,
    dataBytes: of.dataBytes ?? 0,
    flushed: data.flushedApplied(range),
    pulledIndex,
    sentIndex,
  }
  const index = compactionIndex({ ...options, logBytesSoft }, shape)
  if (index !== null) log.compact(range, raft.compact(index))
}
