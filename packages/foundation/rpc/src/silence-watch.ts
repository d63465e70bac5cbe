import { PauseDetector } from '@base-kv/base'

/** Measures how long a peer has been silent. A pause of this process restarts the measurement. */
export class SilenceWatch {
  readonly #silenceMs: number
  readonly #pauses: PauseDetector
  #receivedMs = 0

  /** @param silenceMs the timeout. Poll several times within it. */
  constructor(silenceMs: number) {
    this.#silenceMs = silenceMs
    this.#pauses = new PauseDetector(silenceMs / 2)
    this.restart()
  }

  /** Call it when polling begins again. */
  restart(): void {
    this.received()
    this.#pauses.restart(this.#receivedMs)
  }

  received(): void {
    this.#receivedMs = performance.now()
  }

  silentMs(): number {
    const nowMs = performance.now()
    if (this.#pauses.wasPaused(nowMs)) this.#receivedMs = nowMs
    return nowMs - this.#receivedMs
  }

  get silent(): boolean {
    return this.silentMs() >= this.#silenceMs
  }
}
