/**
 * Clock faults through libfaketime (Debian package `faketime`). A node's wall clock can jump while its monotonic clock is
 * unaffected, or both clocks and all timers can run fast or slow for the life of a process.
 */
import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const LIBRARIES = '/usr/lib'

function library(): string | undefined {
  const folders = readdirSync(LIBRARIES, { withFileTypes: true }).filter((entry) => entry.isDirectory())
  for (const { name } of folders) {
    const folder = join(LIBRARIES, name, 'faketime')
    try {
      const found = readdirSync(folder).find((file) => file.startsWith('libfaketimeMT.so'))
      if (found) return join(folder, found)
    } catch {
      // Try the next folder.
    }
  }
  return undefined
}

/** Why this machine cannot fake clocks, or null if it can. */
export const whyNoFalseClocks = (): string | null =>
  library() === undefined ? 'libfaketime is not installed (Debian package faketime)' : null

export class FalseClocks {
  readonly #library = library() ?? ''
  readonly #files = new Map<number, string>()
  /** Clock rates of the nodes that are about to start. */
  readonly #rates = new Map<number, number>()

  /** The prefix for a node's command. */
  within(number: number, folder: string): readonly string[] {
    const file = join(folder, 'clock')
    if (!this.#files.has(number)) {
      this.#files.set(number, file)
      this.set(number, 0)
    }
    const rate = this.#rates.get(number)
    this.#rates.delete(number)
    if (rate !== undefined) return ['env', `LD_PRELOAD=${this.#library}`, `FAKETIME=+0 x${rate.toFixed(3)}`]
    return [
      'env',
      `LD_PRELOAD=${this.#library}`,
      `FAKETIME_TIMESTAMP_FILE=${file}`,
      'FAKETIME_CACHE_DURATION=1',
      'FAKETIME_DONT_FAKE_MONOTONIC=1',
    ]
  }

  /** Sets the clock rate of the node's next process. */
  drift(number: number, rate: number): void {
    this.#rates.set(number, rate)
  }

  /** Offsets the node's wall clock, with effect within a second. */
  set(number: number, seconds: number): void {
    const file = this.#files.get(number)
    if (file !== undefined) writeFileSync(file, `${seconds < 0 ? '-' : '+'}${Math.abs(seconds)}s\n`)
  }
}
