/** The interruptible pauses of one background task. */
import { KvError, type Timers } from '@base-kv/base'

export class TaskTimer {
  readonly #timers: Timers
  #wake: (() => void) | null = null
  isStopped = false

  constructor(timers: Timers) {
    this.#timers = timers
  }

  /**
   * One call at a time.
   * @throws KvError TryLater once stopped, which unwinds the task
   */
  async sleep(ms: number): Promise<void> {
    this.throwIfStopped()
    await new Promise<void>((resolve) => {
      const cancel = this.#timers.after(ms, resolve)
      this.#wake = () => {
        cancel()
        resolve()
      }
    })
    this.#wake = null
    this.throwIfStopped()
  }

  throwIfStopped(): void {
    if (this.isStopped) throw new KvError('TryLater', 'the store is shutting down')
  }

  wake(): void {
    this.#wake?.()
  }

  stop(): void {
    this.isStopped = true
    this.wake()
  }
}
