/** Verifies all tables and value files of a store, pass after pass, at a bounded rate. */
import type { StorageDeps, StorageOptions } from '../ports.ts'
import { TaskTimer } from './task-timer.ts'
import type { TableVerifier } from './table-verifier.ts'

const BYTES_PER_SECOND = 8 * 1024 * 1024
/** Before each pass. It keeps a small store mostly idle. */
const PAUSE_MS = 30_000

type ScrubOptions = Pick<StorageOptions, 'scrubBytesPerSecond' | 'scrubPauseMs'>
type Verifiers = readonly Pick<TableVerifier, 'checkAll'>[]

export class Scrubber {
  readonly #timer: TaskTimer
  readonly #running: Promise<void>
  #isUrgent = false

  /** The verifiers report corruption themselves, through `onCorrupt`. */
  constructor(verifiers: Verifiers, options: ScrubOptions, deps: StorageDeps) {
    this.#timer = new TaskTimer(deps.timers)
    this.#running = this.#run(verifiers, options, deps)
  }

  /** Ends the pause before the next pass. */
  begin(): void {
    this.#timer.wake()
  }

  /** A read has met corruption: finishes the current pass and makes one more, both without the rate limit. */
  hurry(): void {
    this.#isUrgent = true
    this.#timer.wake()
  }

  stop(): Promise<void> {
    this.#timer.stop()
    return this.#running
  }

  async #run(verifiers: Verifiers, options: ScrubOptions, { log }: StorageDeps): Promise<void> {
    const { scrubBytesPerSecond = BYTES_PER_SECOND, scrubPauseMs = PAUSE_MS } = options
    const timer = this.#timer
    while (!timer.isStopped) {
      try {
        await timer.sleep(this.#isUrgent ? 0 : scrubPauseMs)
        const isUrgentPass = this.#isUrgent
        this.#isUrgent = false
        const pace = (bytes: number): Promise<void> =>
          timer.sleep(isUrgentPass || this.#isUrgent ? 0 : (1000 * bytes) / scrubBytesPerSecond)
        for (const verifier of verifiers) await verifier.checkAll(pace)
      } catch (thrown) {
        if (!timer.isStopped) log.warn('a scrub pass failed', { error: String(thrown) })
      }
    }
  }
}
