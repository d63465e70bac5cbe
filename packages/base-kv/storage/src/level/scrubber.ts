/** Verifies all tables of a store's databases, pass after pass, at a bounded rate. */
import type { StorageDeps, StorageOptions } from '../ports.ts'
import { Sleeper } from './sleeper.ts'
import type { TableVerifier } from './table-verifier.ts'

const BYTES_PER_SECOND = 8 * 1024 * 1024
/** Before each pass. It keeps a small store mostly idle. */
const PAUSE_MS = 30_000

type ScrubOptions = Pick<StorageOptions, 'scrubBytesPerSecond' | 'scrubPauseMs'>
type Verifiers = readonly Pick<TableVerifier, 'checkAll'>[]

export class Scrubber {
  readonly #sleeper: Sleeper
  readonly #running: Promise<void>
  #isUrgent = false

  /** The verifiers report corruption themselves, through `onCorrupt`. */
  constructor(verifiers: Verifiers, options: ScrubOptions, deps: StorageDeps) {
    this.#sleeper = new Sleeper(deps.timers)
    this.#running = this.#run(verifiers, options, deps)
  }

  /** A read has met corruption: finishes the current pass and makes one more, both without the rate limit. */
  hurry(): void {
    this.#isUrgent = true
    this.#sleeper.wake()
  }

  stop(): Promise<void> {
    this.#sleeper.stop()
    return this.#running
  }

  async #run(verifiers: Verifiers, options: ScrubOptions, { log }: StorageDeps): Promise<void> {
    const { scrubBytesPerSecond = BYTES_PER_SECOND, scrubPauseMs = PAUSE_MS } = options
    const sleeper = this.#sleeper
    while (!sleeper.isStopped) {
      try {
        await sleeper.sleep(this.#isUrgent ? 0 : scrubPauseMs)
        const isUrgentPass = this.#isUrgent
        this.#isUrgent = false
        const pace = (bytes: number): Promise<void> =>
          sleeper.sleep(isUrgentPass || this.#isUrgent ? 0 : (1000 * bytes) / scrubBytesPerSecond)
        for (const verifier of verifiers) await verifier.checkAll(pace)
      } catch (thrown) {
        if (!sleeper.isStopped) log.warn('a scrub pass failed', { error: String(thrown) })
      }
    }
  }
}
