import { impairmentLimits } from '@base-kv/landscape/internal'
import type { Storage } from '@base-kv/storage/internal'

/**
 * Since when the store has been waiting for its disk, or null. Commits do not wait for a flush of the applied data, so a
 * flush counts only once it has stalled: it will block applying when the write buffer is full.
 */
export function diskBusySinceMs({ log, data }: Storage, nowMs: number): number | null {
  const flushSinceMs = data.busySinceMs ?? nowMs
  if (nowMs - flushSinceMs < impairmentLimits.stalledMs) return log.busySinceMs
  return Math.min(flushSinceMs, log.busySinceMs ?? nowMs)
}

/**
 * How long a sync of the log has lately taken, without any wait for a hung disk. Time in a LevelDB write stall counts
 * here, so that a leader allows for it.
 */
export const usualSyncMs = ({ log }: Storage): number => Math.max(log.recentSyncsMs?.[0] ?? 0, log.writeStallMs ?? 0)
