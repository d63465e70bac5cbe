/** Messages from `base-kv lock` to its watchdog, one JSON line each. */
import type { TreeRoot } from './process-tree.ts'

export interface WatchdogMessage {
  readonly root: TreeRoot
  /** When the command gets SIGTERM and SIGKILL unless another message comes first, on the clock of `systemMs`. */
  readonly terminateAtMs: number
  readonly killAtMs: number
}

/** Between SIGTERM and SIGKILL, if the lock lasts that long. */
export const KILL_AFTER_MS = 2_000

/** Monotonic, and the same in every process of the machine. */
export const systemMs = (): number => Number(process.hrtime.bigint() / 1_000_000n)
