/** How long a store's disk takes to sync. Everything that judges the disk takes its figures from here. */
import { impairmentLimits } from '@base-kv/landscape/internal'
import { syncTimeMs } from '@base-kv/raft/internal'
import type { Storage } from '@base-kv/storage/internal'

/**
 * When a flush of the applied data began, if it has stalled; otherwise null. Commits do not wait for a flush, but a stalled one
 * will block applying when the write buffer is full.
 */
export function flushStalledSinceMs({ data }: Storage, nowMs: number): number | null {
  const sinceMs = data.busySinceMs ?? nowMs
  return nowMs - sinceMs < impairmentLimits.stalledMs ? null : sinceMs
}

/** How long a sync of the log has lately taken, without any wait for a hung disk. */
export const usualSyncMs = ({ log }: Storage): number => log.recentSyncsMs?.[0] ?? 0

/** How long the store has been waiting for its disk; 0 if it is not. */
export const diskStalledMs = (storage: Storage, nowMs: number): number =>
  nowMs - Math.min(storage.log.busySinceMs ?? nowMs, flushStalledSinceMs(storage, nowMs) ?? nowMs)

/** How long a sync takes at this moment. Raft compares this time between voters. */
export const currentSyncMs = (storage: Storage, nowMs: number): number =>
  syncTimeMs(diskStalledMs(storage, nowMs), usualSyncMs(storage))

/**
 * What syncs keep taking, or 0 if the disk is not slow. Operators and balancers see it, so one slow sync counts only if it is
 * very slow.
 * @param probedMs the age of the oldest probe in progress
 */
export function sustainedSyncMs(storage: Storage, nowMs: number, probedMs: number): number {
  const [lastSyncMs = 0, previousSyncMs = 0] = storage.log.recentSyncsMs ?? []
  // A probe may wait for two syncs, so its age shows only that the disk is stalled.
  const waitedMs = Math.max(diskStalledMs(storage, nowMs), probedMs >= impairmentLimits.stalledMs ? probedMs : 0)
  const worstMs = syncTimeMs(waitedMs, lastSyncMs)
  const syncMs = worstMs >= impairmentLimits.lagMs ? worstMs : Math.min(lastSyncMs, previousSyncMs)
  return syncMs < impairmentLimits.slowSyncMs ? 0 : Math.round(syncMs)
}

/** The last sync was slow and the one before it was not, so it may have been an exception. */
export function isSlowSyncUnconfirmed({ log }: Storage): boolean {
  const [lastSyncMs = 0, previousSyncMs = 0] = log.recentSyncsMs ?? []
  return lastSyncMs >= impairmentLimits.slowSyncMs && previousSyncMs < impairmentLimits.slowSyncMs
}
