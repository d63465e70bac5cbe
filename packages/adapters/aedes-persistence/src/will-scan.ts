/**
 * Decides when to scan for abandoned wills. aedes asks every fourth heartbeat, but a scan reads every session. It runs
 * at once if a will may have been abandoned, and otherwise only as a precaution that takes a small share of the time.
 */
import type { HostBroker } from './aedes-internals.ts'
import type { Packet } from './aedes-types.ts'
import type { FailureDetector } from './failure-detector.ts'

/** The pause before a precautionary scan, as a multiple of the last scan's duration and the number of brokers. */
const PAUSE_FACTOR = 100
const PAUSE_MAX_MS = 600_000

export interface WillScanDeps {
  readonly broker: HostBroker
  readonly detector: FailureDetector
  /** Rejects if a range was unavailable or a will remains. */
  scan(): Promise<void>
}

export class WillScan {
  readonly #deps: WillScanDeps
  /** The other brokers that may own wills: those alive at the last scan, and those discovered since. */
  #owners = new Set<string>()
  /** `FailureDetector.steadySinceMs` at the last scan. */
  #steadySinceMs: number | null = null
  #isRequested = false
  #isRunning = false
  #dueMs = 0

  constructor(deps: WillScanDeps) {
    this.#deps = deps
    const { broker } = deps
    const onHeartbeat = ({ payload }: Packet, done: () => void): void => {
      const name = String(payload)
      // aedes records only heartbeats, so a new broker would count as dead until its first.
      Object.assign(broker.brokers, { [name]: Date.now() })
      if (name !== broker.id) this.#owners.add(name)
      done()
    }
    for (const topic of ['$SYS/+/birth', '$SYS/+/heartbeat']) broker.mq.on(topic, onHeartbeat, () => {})
    broker.mq.onGap?.(() => this.request())
  }

  /** Makes the next tick scan. Call it when a failure may have left a will behind. */
  request(): void {
    this.#isRequested = true
  }

  async tick(): Promise<void> {
    const { detector, scan } = this.#deps
    if (this.#isRunning) return
    const { liveBrokers, steadySinceMs } = detector
    // After a gap in its own heartbeats, this broker may have missed a death or been declared dead.
    const hasReason =
      this.#isRequested ||
      steadySinceMs === null ||
      steadySinceMs !== this.#steadySinceMs ||
      [...this.#owners].some((name) => detector.isDead(name))
    const startMs = performance.now()
    if (!hasReason && startMs < this.#dueMs) return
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
