/** Decides which value files to rewrite or remove, so that the space of overwritten and deleted values comes back. */
import { contains, KvError } from '@base-kv/base'
import { keyBytes } from '../data/key-text.ts'
import type { EngineSlice } from '../engine.ts'
import { TaskTimer } from '../level/task-timer.ts'
import type { Compacted, DiskSpace, StorageDeps } from '../ports.ts'
import { compressedShare } from './compression.ts'
import { bytesOf, leaveFile, liveSteps, type RewriteDeps } from './file-rewrite.ts'
import { LiveSamples } from './live-samples.ts'
import type { IndexEntry } from './reverse-index.ts'
import type { LiveValue, SeparatedDatabase } from './separated-database.ts'
import type { Pin, ValueFile, ValueFiles } from './value-files.ts'

const MIB = 1024 * 1024
/** The size of the files to that of their live values after compression, above which the emptiest ones are rewritten. */
const AMPLIFICATION_MAX = 1.35
/** No file is rewritten for less garbage than this share, which the commands around its values can take by themselves. */
const GARBAGE_SHARE_MIN = 0.05
/** The pause between two passes for each key that a pass looks up. It keeps them to about 1% of a core. */
const PAUSE_MS_PER_LOOKUP = 1
/** On a low disk, the pauses are this many times shorter. */
const LOW_DISK_HASTE = 10
/** A pass yields to the event loop after this many files. */
const FILES_AT_ONCE = 8
/** An active file is left alone until it has not been used for this many checks, since it would otherwise be replaced all the time. */
const ACTIVE_CHECKS = 10
/** How often a requested compaction checks whether the reads that keep its files have ended. */
const READS_POLL_MS = 20
/** A disk has room for copies of the files that long reads keep while it has this many times the free space of a low one. */
const ROOMY_FACTOR = 2
/** Room that a step leaves for the writes of the databases. */
const SPARE_BYTES = 4 * MIB

export interface ValueReclaimerOptions {
  readonly checkMs: number
}

export interface ValueReclaimerDeps extends StorageDeps {
  readonly files: ValueFiles
  readonly databases: { readonly log: SeparatedDatabase; readonly data: SeparatedDatabase }
  readonly space: { readonly newest: DiskSpace; check(): Promise<DiskSpace> }
}

interface Surveyed {
  readonly file: ValueFile
  /** What a rewrite would write. */
  readonly liveBytes: number
  readonly compresses: boolean
}

export class ValueReclaimer {
  readonly #options: ValueReclaimerOptions
  readonly #deps: ValueReclaimerDeps
  readonly #samples: { readonly log: LiveSamples; readonly data: LiveSamples }
  readonly #automatic: TaskTimer
  readonly #requested: TaskTimer
  #running: Promise<void> | null = null
  #requests: Promise<unknown> = Promise.resolve()
  /** Files are rewritten one at a time. Never rejects. */
  #rewriting: Promise<unknown> = Promise.resolve()

  constructor(options: ValueReclaimerOptions, deps: ValueReclaimerDeps) {
    const { databases, files } = deps
    this.#options = options
    this.#deps = deps
    this.#samples = {
      log: new LiveSamples(databases.log, files.disk),
      data: new LiveSamples(databases.data, files.disk),
    }
    this.#automatic = new TaskTimer(deps.timers)
    this.#requested = new TaskTimer(deps.timers)
  }

  /** A store without value files runs no timer. */
  start(): void {
    const { files } = this.#deps
    files.onCreated = () => void (this.#running ??= this.#run())
    if (!files.isEmpty) files.onCreated()
  }

  /**
   * Rewrites every file that has garbage and has held a value of these slices, after earlier requests.
   * The files are gone when this resolves, unless a long read keeps them.
   * @returns the size of the files that have held such a value
   * @throws KvError NoSpace, Corrupt, TryLater
   */
  compact(slices: readonly EngineSlice[], onStep: (bytes: number) => void): Promise<Compacted> {
    const done = this.#requests.then(() => this.#compact(slices, onStep))
    this.#requests = done.catch(() => {})
    return done
  }

  /** Waits for the step in progress. */
  async stop(): Promise<void> {
    this.#automatic.stop()
    this.#requested.stop()
    await Promise.all([this.#running, this.#requests])
  }

  async #run(): Promise<void> {
    const { databases, space, clock, log } = this.#deps
    const timer = this.#automatic
    const lookups = (): number => this.#samples.log.lookups + this.#samples.data.lookups
    let settledAt = ''
    // The first pass samples every file, which would delay the elections and log replays after a start.
    let last = { endMs: clock.monotonicMs(), pauseMs: ACTIVE_CHECKS * this.#options.checkMs }
    let isFailing = false
    while (!timer.isStopped) {
      try {
        await timer.sleep(this.#options.checkMs)
        await this.#removeRetired()
        const { low } = space.newest
        const state = `${databases.log.batches} ${databases.data.batches} ${low}`
        if (state === settledAt || clock.monotonicMs() - last.endMs < last.pauseMs / (low ? LOW_DISK_HASTE : 1))
          continue
        const before = lookups()
        const passing = this.#pass().finally(() => {
          last = { endMs: clock.monotonicMs(), pauseMs: (lookups() - before) * PAUSE_MS_PER_LOOKUP }
        })
        if (await passing) settledAt = state
        isFailing = false
      } catch (thrown) {
        if (!(thrown instanceof KvError)) throw thrown
        if (!timer.isStopped && !isFailing) log.warn('cannot reclaim disk space', { error: String(thrown) })
        isFailing = true
      }
    }
  }

  /** @returns whether it has considered all files, so that only another write can leave more to do */
  async #pass(): Promise<boolean> {
    const { files, space } = this.#deps
    const { all } = files
    const ready = all.filter((file) => this.#isReady(file))
    const surveyed = await this.#survey(ready)
    const liveBytes = surveyed.reduce((sum, one) => sum + one.liveBytes, 0)
    const allowedBytes = (space.newest.low ? 1 : AMPLIFICATION_MAX) * liveBytes
    let excessBytes = surveyed.reduce((sum, { file }) => sum + file.bytes, -allowedBytes)
    let isComplete = ready.length === all.length
    for (const one of surveyed.sort((a, b) => garbageShare(b) - garbageShare(a))) {
      if (one.liveBytes > 0 && (excessBytes <= 0 || garbageShare(one) < GARBAGE_SHARE_MIN)) break
      if (this.#mustWait(one)) isComplete = false
      else await this.#rewrite(one, this.#automatic)
      excessBytes -= one.file.bytes - one.liveBytes
    }
    return isComplete
  }

  /** While a long read keeps a file, its copy only takes more space. On a low disk, the read would then lose values that never changed. */
  #mustWait({ file, liveBytes }: Surveyed): boolean {
    const { files, space } = this.#deps
    const { freeBytes, lowBelowBytes = 0 } = space.newest
    return (
      liveBytes > 0 && freeBytes < ROOMY_FACTOR * lowBelowBytes && files.pinsOf(file).some((pin) => !this.#isShort(pin))
    )
  }

  #isReady(file: ValueFile): boolean {
    const { clock, space } = this.#deps
    const checks = file.isActive && !space.newest.low ? ACTIVE_CHECKS : 1
    return clock.monotonicMs() - file.usedMs >= checks * this.#options.checkMs
  }

  #isShort({ sinceMs }: Pin): boolean {
    return this.#deps.clock.monotonicMs() - sinceMs < ACTIVE_CHECKS * this.#options.checkMs
  }

  async #survey(files: readonly ValueFile[]): Promise<Surveyed[]> {
    const surveyed: Surveyed[] = []
    for (const [at, file] of files.entries()) {
      if (at % FILES_AT_ONCE === 0) await this.#automatic.sleep(0)
      const log = await this.#samples.log.estimate(file)
      const data = await this.#samples.data.estimate(file)
      // Otherwise the log would keep the reverse index of every entry whose values still exist.
      if (log.hasIndex && log.liveBytes === 0) {
        await this.#inTurn(() => leaveFile(this.#deps.databases.log, file, this.#steps(this.#automatic)))
        this.#samples.log.forget(file)
      }
      surveyed.push(surveyOf(file, log.liveBytes, data.liveBytes, data.compressedShare))
    }
    return surveyed
  }

  async #compact(slices: readonly EngineSlice[], onStep: (bytes: number) => void): Promise<Compacted> {
    const { files, databases } = this.#deps
    const timer = this.#requested
    const isInside = ({ key }: IndexEntry): boolean => slices.some((slice) => contains(slice, keyBytes(key)))
    const liveAmong = async (database: SeparatedDatabase, entries: readonly IndexEntry[]): Promise<LiveValue[]> =>
      (await Array.fromAsync(liveSteps(database, entries, () => timer.sleep(0)))).flat()
    const sizes = { bytesBefore: 0, bytesAfter: 0 }
    const examined: ValueFile[] = []
    for (const file of files.all) {
      timer.throwIfStopped()
      const { entries } = await databases.data.index.read(file.id)
      if (!entries.some(isInside)) continue
      const log = await liveAmong(databases.log, (await databases.log.index.read(file.id)).entries)
      const data = await liveAmong(databases.data, entries)
      const surveyed = surveyOf(file, bytesOf(log), bytesOf(data), await compressedShare(files.disk, data))
      const { bytes } = file
      sizes.bytesBefore += bytes
      sizes.bytesAfter += garbageShare(surveyed) < GARBAGE_SHARE_MIN ? bytes : await this.#rewrite(surveyed, timer)
      examined.push(file)
      onStep(bytes)
    }
    // Even an idle store has reads of its own, such as those that measure a range after a delete.
    const pins = examined.flatMap((file) => files.keptBy(file))
    while (pins.some((pin) => files.isOpen(pin) && this.#isShort(pin))) await timer.sleep(READS_POLL_MS)
    await this.#removeRetired()
    for (const file of examined) if (files.keptBy(file).length > 0) sizes.bytesAfter += file.bytes
    return sizes
  }

  /** @returns the bytes that were copied */
  #rewrite({ file, compresses }: Surveyed, timer: TaskTimer): Promise<number> {
    const { files, databases } = this.#deps
    return this.#inTurn(async () => {
      if (!files.find(file.id)) return 0
      const logBytes = await leaveFile(databases.log, file, this.#steps(timer))
      const dataBytes = await leaveFile(databases.data, file, { ...this.#steps(timer), compresses })
      files.retire(file)
      await this.#removeRetired()
      return logBytes + dataBytes
    })
  }

  #steps(timer: TaskTimer): RewriteDeps {
    const { files, space } = this.#deps
    const beforeStep = async (bytes: number): Promise<void> => {
      await timer.sleep(0)
      if (bytes === 0 || (await space.check()).freeBytes >= bytes + SPARE_BYTES) return
      throw new KvError(
        'NoSpace',
        `compaction needs ${Math.ceil((bytes + SPARE_BYTES) / MIB)} MiB of free disk space`,
        {
          hint: "delete the file `ballast` in the node's first store directory, then retry",
        },
      )
    }
    return { files, beforeStep, compresses: false }
  }

  #inTurn<T>(rewrite: () => Promise<T>): Promise<T> {
    const done = this.#rewriting.then(rewrite)
    this.#rewriting = done.catch(() => {})
    return done
  }

  /** A low disk refuses writes, so only short reads then keep a file that has been retired. */
  #removeRetired(): Promise<void> {
    return this.#deps.files.removeRetired((pin) => !this.#deps.space.newest.low || this.#isShort(pin))
  }
}

/** Bytes that both databases refer to count twice, since a rewrite would copy them twice. */
const surveyOf = (file: ValueFile, logBytes: number, dataBytes: number, share: number): Surveyed => ({
  file,
  liveBytes: Math.min(file.bytes, logBytes + share * dataBytes),
  compresses: share < 1,
})

const garbageShare = ({ file, liveBytes }: Surveyed): number => 1 - liveBytes / Math.max(1, file.bytes)
