/**
 * Samples how near the node is to saturation. Everything except disk I/O runs on the main thread, so a node is saturated when
 * that thread is, regardless of its number of cores, or when all its threads together reach a CPU limit.
 */
import type { Clock, Timers } from '@base-kv/base'

const SAMPLE_MS = 5_000
/** The followers of a saturated leader use at least this share of their limit. */
const BUSY_SHARE = 0.25
const SILENCE_MAX_MS = 2_000

export interface CpuUsageDeps {
  readonly clock: Clock
  readonly timers: Timers
  /** Time for which the event loop has not been idle. */
  loopBusyMs(): number
  /** CPU time of all threads. */
  processCpuMs(): number
  limitCores(): number
}

export class CpuUsage {
  readonly #deps: CpuUsageDeps
  #cancel: () => void
  /** 0 to 1, over the last five seconds, rounded. */
  share = 0
  /** Infinity without a limit. A limit can change while the node runs. */
  limitCores: number

  constructor(deps: CpuUsageDeps) {
    this.#deps = deps
    this.limitCores = deps.limitCores()
    this.#cancel = this.#scheduleSample()
  }

  close(): void {
    this.#cancel()
  }

  #scheduleSample(): () => void {
    const deps = this.#deps
    const startMs = deps.clock.monotonicMs()
    const busyMs = deps.loopBusyMs()
    const cpuMs = deps.processCpuMs()
    return deps.timers.after(SAMPLE_MS, () => {
      this.limitCores = deps.limitCores()
      const usedMs = Math.max(deps.loopBusyMs() - busyMs, (deps.processCpuMs() - cpuMs) / this.limitCores)
      this.share = Math.min(1, Math.round((100 * usedMs) / (deps.clock.monotonicMs() - startMs)) / 100)
      this.#cancel = this.#scheduleSample()
    })
  }
}

/**
 * How much longer than the election timeout peers may be silent. A CPU limit below one core stretches every pause of a busy
 * node, and an election would only add to its work. The other nodes are assumed to have the same limit.
 */
export const silenceFactor = (
  { share, limitCores }: Pick<CpuUsage, 'share' | 'limitCores'>,
  electionTimeoutMs: number,
): number => (share < BUSY_SHARE ? 1 : Math.max(1, Math.min(1 / limitCores, SILENCE_MAX_MS / electionTimeoutMs)))
