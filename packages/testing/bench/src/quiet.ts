/** Waits for a cluster's background work, such as compaction and lagging followers, to end. */
import { setTimeout as sleep } from 'node:timers/promises'
import { cpuSeconds } from './process-stat.ts'
import type { System } from './system.ts'

/** /proc counts in steps of 10 ms, so a shorter window could not resolve the threshold. */
const WINDOW_MS = 300
/** Of one core, per node. An idle node uses about 0.02. */
const QUIET_SHARE = 0.07
const QUIET_WITHIN_MS = 15_000
/** A node flushes its last writes up to a second after the load, and that flush can start a compaction. */
const LAST_FLUSH_MS = 1_000
const SETTLE_ATTEMPTS_MAX = 40

/** @returns false if the nodes are still busy at the deadline */
export async function untilQuiet({ nodes }: Pick<System, 'nodes'>, hasWritten: boolean): Promise<boolean> {
  if (hasWritten) await sleep(LAST_FLUSH_MS)
  const usedMs = (): number => nodes.reduce((sum, { pid }) => sum + cpuSeconds(pid) * 1_000, 0)
  for (let waitedMs = 0; waitedMs < QUIET_WITHIN_MS; waitedMs += WINDOW_MS) {
    const beforeMs = usedMs()
    await sleep(WINDOW_MS)
    if (usedMs() - beforeMs < QUIET_SHARE * WINDOW_MS * nodes.length) return true
  }
  return false
}

/** Waits longer than `untilQuiet`, because compaction can go on for minutes after a large load. */
export async function untilSettled(system: Pick<System, 'nodes'>): Promise<void> {
  for (let attempt = 0; attempt < SETTLE_ATTEMPTS_MAX; attempt++) if (await untilQuiet(system, true)) return
}
