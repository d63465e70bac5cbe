/** Limits how many credentials are checked at a time, because the checks share the thread pool with disk operations. */
export class CheckQueue {
  readonly #runningMax: number
  readonly #waitingMax: number
  readonly #waiting: (() => void)[] = []
  #running = 0

  constructor(runningMax: number, waitingMax: number) {
    this.#runningMax = runningMax
    this.#waitingMax = waitingMax
  }

  /** The caller should then refuse the credential instead of calling `run`. */
  get isFull(): boolean {
    return this.#waiting.length >= this.#waitingMax
  }

  async run<T>(check: () => Promise<T>): Promise<T> {
    if (this.#running < this.#runningMax) this.#running++
    else await new Promise<void>((resolve) => this.#waiting.push(resolve))
    try {
      return await check()
    } finally {
      const next = this.#waiting.shift()
      if (next) next()
      else this.#running--
    }
  }
}
