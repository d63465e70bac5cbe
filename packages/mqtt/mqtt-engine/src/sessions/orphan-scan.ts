/**
 * Decides when to scan for the wills and sessions that no connection owns. A scan reads every session, so it runs soon
 * if a failure may have left some, and otherwise only as a precaution that takes a small share of the time.
 */
import type { FailureDetector } from './failure-detector.ts'
import type { Host } from '../host.ts'

/** Heartbeat intervals between scans, unless a broker has died. */
const HEARTBEATS = 4
/** The pause before a precautionary scan, as a multiple of the last scan's duration and the number of brokers. */
const PAUSE_FACTOR = 100
const PAUSE_MAX_MS = 600_000

export interface OrphanScanDeps {
  readonly broker: Host
  readonly detector: FailureDetector
  /** Rejects if a range was unavailable or an orphan remains. */
  scan(): Promise<void>
  /** This broker was silent for so long that others may have taken its clients for disconnected. */
  recovered(): void
}

export class OrphanScan {
  readonly #deps: OrphanScanDeps
  readonly #timer: NodeJS.Timeout
  /** The other brokers that may have clients: those alive at the last scan, and those discovered since. */
  #owners = new Set<string>()
  /** `FailureDetector.steadySinceMs` at the last scan. */
  #steadySinceMs: number | null = null
  #isRequested = false
  #isRunning = false
  #dueMs = 0

  constructor(deps: OrphanScanDeps) {
    this.#deps = deps
    const { broker, detector } = deps
    const tick = (): void => void this.#tick().catch((thrown: unknown) => broker.failed(thrown))
    detector.onHeard = (name, hasStopped) => {
      this.#owners.add(name)
      if (hasStopped) tick()
    }
    broker.mq.onGap?.(() => this.request())
    let beats = 0
    this.#timer = setInterval(() => (++beats % HEARTBEATS === 0 || this.#hasDeath) && tick(), broker.heartbeatMs)
    this.#timer.unref()
  }

  /** Makes the next opportunity a scan. Call it when a failure may have left a will or a session behind. */
  request(): void {
    this.#isRequested = true
  }

  close(): void {
    clearInterval(this.#timer)
    this.#deps.detector.onHeard = () => {}
  }

  get #hasDeath(): boolean {
    return [...this.#owners].some((name) => this.#deps.detector.isDead(name))
  }

  async #tick(): Promise<void> {
    const { detector, scan, recovered } = this.#deps
    if (this.#isRunning) return
    const { liveBrokers, steadySinceMs } = detector
    // After a gap in its own heartbeats, this broker may have missed a death or been declared dead.
    const hasHadGap = steadySinceMs === null || steadySinceMs !== this.#steadySinceMs
    const startMs = performance.now()
    if (!this.#isRequested && !hasHadGap && !this.#hasDeath && startMs < this.#dueMs) return
    if (hasHadGap && steadySinceMs !== null) recovered()
    this.#owners = new Set(liveBrokers)
    this.#steadySinceMs = steadySinceMs
    this.#isRequested = false
    this.#isRunning = true
    try {
      await scan()
    } catch (thrown) {
      this.request()
      throw thrown
    } finally {
      this.#isRunning = false
    }
    const endMs = performance.now()
    this.#dueMs = endMs + Math.min((endMs - startMs) * PAUSE_FACTOR * (liveBrokers.length + 1), PAUSE_MAX_MS)
  }
}
