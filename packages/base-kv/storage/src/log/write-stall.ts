/**
 * Distinguishes a LevelDB write stall from a hung disk.
 *
 * All LevelDB databases of a process share one compaction thread. Under overload, the log's full memtable waits for
 * seconds for a compaction of the data, and LevelDB blocks the next write. A leader steps down when its disk hangs
 * for an election timeout, but that does not help here: the other replicas take the same writes. So time in a write stall
 * does not count. Proposals queue up meanwhile, which applies backpressure to clients.
 */
import type { Clock } from '@base-kv/base/internal'
import type { LogEngine } from '../engine.ts'

/** Asking takes LevelDB's mutex, so a write of ordinary duration is never asked about. */
const PROBE_MS = 50
/** The compaction itself may be waiting for a hung disk, so a longer stall does count. */
const STALL_MS_MAX = 30_000

export class WriteStall {
  readonly #engine: Pick<LogEngine, 'isStalled'>
  readonly #clock: Clock
  #probedMs = Number.NEGATIVE_INFINITY
  #stalledMs = Number.NEGATIVE_INFINITY

  constructor(engine: Pick<LogEngine, 'isStalled'>, clock: Clock) {
    this.#engine = engine
    this.#clock = clock
  }

  /** Since when the write that began at `startMs` has been waiting for the disk; null if no write is in flight. */
  busySinceMs(startMs: number | null): number | null {
    if (startMs === null || this.#engine.isStalled === undefined) return startMs
    const nowMs = this.#clock.monotonicMs()
    if (nowMs - Math.max(startMs, this.#probedMs) >= PROBE_MS && nowMs - startMs <= STALL_MS_MAX) {
      this.#probedMs = nowMs
      if (this.#engine.isStalled()) this.#stalledMs = nowMs
    }
    return Math.max(startMs, this.#stalledMs)
  }
}
