/** How long a store's disk takes to sync. Everything that judges the disk takes its figures from here. */
import { impairmentLimits } from '@base-kv/landscape'
import { syncTimeMs } from '@base-kv/raft'
import type { ReadQueueStatus, Storage } from '@base-kv/storage'

export interface DiskUsers {
  readonly storage: Storage
  readonly poolReads: ReadQueueStatus
}

/**
 * When the oldest stalled flush or read of the applied data began; null if there is none. Commits wait for neither, but applying
 * waits for reads, and for a flush once the write buffer is full.
 */
export function dataStalledSinceMs({ storage, poolReads }: DiskUsers, nowMs: number): number | null {
  const flushMs = nowMs - (storage.data.busySinceMs ?? nowMs)
  const stalledMs = Math.max(flushMs < impairmentLimits.stalledMs ? 0 : flushMs, poolReads.stalledMs)
  return stalledMs === 0 ? null : nowMs - stalledMs
}

/** How long a sync of the log has lately taken, without any wait for a hung disk. */
export const usualSyncMs = ({ log }: Storage): number => log.recentSyncsMs[0]

/** How long the store has been waiting for its disk; 0 if it is not. */
export const diskStalledMs = (disk: DiskUsers, nowMs: number): number =>
  nowMs - Math.min(disk.storage.log.busySinceMs ?? nowMs, dataStalledSinceMs(disk, nowMs) ?? nowMs)

/** How long a sync takes at this moment. Raft compares this time between voters. */
export const currentSyncMs = (disk: DiskUsers, nowMs: number): number =>
  syncTimeMs(diskStalledMs(disk, nowMs), usualSyncMs(disk.storage))

/**
 * What syncs keep taking, or 0 if the disk is not slow. Operators and balancers see it, so one slow sync counts only if it is
 * very slow.
 * @param probedMs the age of the oldest probe in progress
 */
export function sustainedSyncMs(disk: DiskUsers, nowMs: number, probedMs: number): number {
  const [lastSyncMs, previousSyncMs] = disk.storage.log.recentSyncsMs
  // A probe may wait for two syncs, so its age shows only that the disk is stalled.
  const waitedMs = Math.max(diskStalledMs(disk, nowMs), probedMs >= impairmentLimits.stalledMs ? probedMs : 0)
  const worstMs = syncTimeMs(waitedMs, lastSyncMs)
  const syncMs = worstMs >= impairmentLimits.lagMs ? worstMs : Math.min(lastSyncMs, previousSyncMs)
  return syncMs < impairmentLimits.slowSyncMs ? 0 : Math.round(syncMs)
}

/** The last sync was slow and the one before it was not, so it may have been an exception. */
export function isSlowSyncUnconfirmed({ log }: Storage): boolean {
  const [lastSyncMs, previousSyncMs] = log.recentSyncsMs
  return lastSyncMs >= impairmentLimits.slowSyncMs && previousSyncMs < impairmentLimits.slowSyncMs
}
