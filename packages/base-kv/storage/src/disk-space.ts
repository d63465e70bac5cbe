/**
 * Monitors free space. LevelDB cannot open on a full disk, so writes are rejected while there is still room for reads,
 * compaction and a restart. As a last resort, the operator can delete the ballast file.
 */
import { open, rm, stat, statfs } from 'node:fs/promises'
import { join } from 'node:path'
import { diskSize, limits, type Log, type Timers } from '@base-kv/base'
import type { DiskSpace } from './ports.ts'

const BALLAST_BYTES = 64 * 1024 * 1024
const CHECK_MS = 250
/** Space is critical below this share of the low-space threshold. */
const CRITICAL_SHARE = 0.75
const CHECK_MS_MAX = 10_000
/** An upper bound on the write rate of any expected disk. */
const FILL_BYTES_PER_MS = 2 * 1024 * 1024

export interface DiskSpaceOptions {
  readonly directory: string
  readonly diskFreeBytesMin?: number
  readonly diskFreeShareMin?: number
  readonly ballastBytes?: number
}

export class DiskSpaceWatch {
  readonly #options: DiskSpaceOptions
  readonly #timers: Timers
  readonly #log: Log
  #cancel: (() => void) | null = null
  #stopped = false
  newest: DiskSpace = { freeBytes: Infinity, totalBytes: Infinity, low: false }

  constructor(options: DiskSpaceOptions, deps: { readonly timers: Timers; readonly log: Log }) {
    this.#options = options
    this.#timers = deps.timers
    this.#log = deps.log
  }

  async start(): Promise<void> {
    await this.check()
    await this.#makeBallast()
    this.#schedule()
  }

  stop(): void {
    this.#stopped = true
    this.#cancel?.()
  }

  async check(): Promise<DiskSpace> {
    const { freeBytes, totalBytes } = diskSize(await statfs(this.#options.directory))
    const lowBelowBytes = this.#lowBelow(totalBytes)
    const low = freeBytes < lowBelowBytes
    if (low !== this.newest.low) this.#logChange(low, freeBytes, lowBelowBytes)
    const critical = freeBytes < CRITICAL_SHARE * lowBelowBytes
    this.newest = { freeBytes, totalBytes, lowBelowBytes, low, critical }
    return this.newest
  }

  #lowBelow(totalBytes: number): number {
    const { diskFreeBytesMin = limits.diskFreeBytesMin, diskFreeShareMin = limits.diskFreePercentMin / 100 } =
      this.#options
    return Math.max(diskFreeBytesMin, diskFreeShareMin * totalBytes)
  }

  /** The shortest time in which the disk could become low, so that a node with ample space checks rarely. */
  get #msUntilLow(): number {
    const { freeBytes, totalBytes } = this.newest
    const fillMs = (freeBytes - this.#lowBelow(totalBytes)) / FILL_BYTES_PER_MS
    return Math.max(CHECK_MS, Math.min(fillMs, CHECK_MS_MAX))
  }

  #logChange(low: boolean, freeBytes: number, neededBytes: number): void {
    const { directory } = this.#options
    if (low)
      this.#log.warn('disk space is low; rejecting writes except deletes', {
        directory,
        freeBytes,
        neededBytes,
        ballast: ballastIn(directory),
      })
    else this.#log.info('disk space has recovered', { directory, freeBytes })
  }

  #schedule(): void {
    if (this.#stopped) return
    this.#cancel = this.#timers.after(this.#msUntilLow, () => {
      this.check()
        .catch((thrown: unknown) => this.#log.warn('cannot measure disk space', { error: String(thrown) }))
        .finally(() => this.#schedule())
    })
  }

  /** Creates the ballast if space is ample. An incomplete one is rewritten, or removed if it does not fit. */
  async #makeBallast(): Promise<void> {
    const { directory, ballastBytes = BALLAST_BYTES } = this.#options
    const path = ballastIn(directory)
    const size = await stat(path).then(
      (found) => found.size,
      () => 0,
    )
    if (ballastBytes === 0 || size >= ballastBytes || this.newest.low || this.newest.freeBytes < 8 * ballastBytes)
      return
    const file = await open(path, 'w')
    try {
      const zeros = Buffer.alloc(1024 * 1024)
      for (let written = 0; written < ballastBytes; written += zeros.length) {
        await file.write(zeros, 0, Math.min(zeros.length, ballastBytes - written))
      }
    } catch (thrown) {
      this.#log.warn('no room for the ballast file', { path, error: String(thrown) })
      await rm(path, { force: true })
    } finally {
      await file.close()
    }
  }
}

export function ballastIn(directory: string): string {
  return join(directory, 'ballast')
}
