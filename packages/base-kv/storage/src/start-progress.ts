/** Logs what a store is doing while it takes long to open, so that a slow start does not look like a hung one. */
import type { StorageDeps } from './ports.ts'

const EVERY_MS = 3_000

export class StartProgress implements Disposable {
  #step = 'checking its files'
  #cancel: () => void

  constructor({ clock, timers, log }: StorageDeps) {
    const startMs = clock.monotonicMs()
    const report = (): void => {
      log.info('still opening the store', {
        step: this.#step,
        seconds: Math.round((clock.monotonicMs() - startMs) / 1_000),
      })
      this.#cancel = timers.after(EVERY_MS, report)
    }
    this.#cancel = timers.after(EVERY_MS, report)
  }

  /** @param step continues the sentence "The store is …" */
  readonly set = (step: string): void => {
    this.#step = step
  };

  [Symbol.dispose](): void {
    this.#cancel()
  }
}
