import { limits } from '@base-kv/base'

/**
 * Log budget shared by all ranges of a store, since start-up reads every log and LevelDB rewrites the live entries
 * after each memtable flush. Entries kept for a follower may exceed it, within the store's `LogRetention`.
 */
const STORE_BYTES = 16 * 1024 * 1024
const RANGE_BYTES_MIN = 1024 * 1024

/** One range's share of the store's log budget. */
export const logBytesSoftOf = (logBytesSoft: number, ranges: number): number =>
  Math.min(logBytesSoft, Math.max(RANGE_BYTES_MIN, STORE_BYTES / ranges))

/**
 * The most log that is kept for the lagging followers of a range with this much data. A large range needs more: the writes
 * made during a snapshot must still be in the log afterwards, or the follower would need one snapshot after another.
 */
export const logBytesMaxOf = (dataBytes: number): number => Math.max(limits.logBytesMax, dataBytes)
