const CLEAR_LINE = '\r\x1b[K'

/** On standard error: one updating line on a terminal, otherwise a line every few seconds. */
export class Progress {
  count = 0
  total: number | null = null
  readonly #verb: string
  #shownMs = performance.now()

  constructor(verb: string) {
    this.#verb = verb
  }

  get text(): string {
    const ofTotal = this.total === null || this.total === this.count ? '' : ` of ${this.total}`
    return `${this.#verb} ${this.count}${ofTotal} ${(this.total ?? this.count) === 1 ? 'key' : 'keys'}`
  }

  add(count: number): void {
    const { isTTY } = process.stderr
    this.count += count
    if (performance.now() - this.#shownMs < (isTTY ? 200 : 2_000)) return
    this.#shownMs = performance.now()
    this.clear()
    process.stderr.write(isTTY ? this.text : `${this.text}\n`)
  }

  clear(): void {
    if (process.stderr.isTTY) process.stderr.write(CLEAR_LINE)
  }
}

/**
 * Shows a count of keys on a terminal, from the first second on, and nothing in a pipe. The elapsed time keeps running
 * while the work is stalled.
 */
export async function showCount<T>(verb: string, work: (report: (count: number) => void) => Promise<T>): Promise<T> {
  const progress = new Progress(verb)
  const report = (count: number): void => void (progress.count = count)
  if (!process.stderr.isTTY) return work(report)
  let seconds = 0
  const timer = setInterval(() => process.stderr.write(`${CLEAR_LINE}${progress.text}, ${++seconds}s`), 1_000)
  try {
    return await work(report)
  } finally {
    clearInterval(timer)
    if (seconds > 0) progress.clear()
  }
}
