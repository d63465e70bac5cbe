/**
 * Returns the space of deleted data to the file system. LevelDB compacts by the volume of new writes, and tombstones are
 * small, so by itself it would keep deleted values indefinitely.
 */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { KvError, WorkThrottle } from '@base-kv/base'
import { readIfThere } from '../durable-file.ts'
import type { EngineSlice } from '../engine.ts'
import type { LevelEngine } from '../level-engine.ts'
import type { Compacted, DiskSpace, StorageDeps } from '../ports.ts'
import { overlaps } from '../raw/manifest.ts'
import { type DeletedSpan, DeletedSpans, sliceOf } from './deleted-spans.ts'
import { TaskTimer } from './task-timer.ts'

const MIB = 1024 * 1024
const CHECK_MS = 5_000
/** Tables per compaction step. A step needs temporary space and occupies the process's only compaction thread. */
const STEP_BYTES = 32 * MIB
/** A span is compacted once its deleted bytes reach both thresholds; the share is of its size on disk. */
const NORMAL = { bytes: MIB, share: 0.25 }
/**
 * While deletes continue, as they do in the request table of every busy range. Each compaction flushes the memtable and
 * rewrites whole tables, which a few megabytes are not worth.
 */
const BUSY = { bytes: 32 * MIB, share: 0.25 }
const NEVER = { bytes: Infinity, share: 1 }
const LOW_DISK = { bytes: 64 * 1024, share: 0.01 }
/** With enough free space, automatic compaction pauses for this multiple of the time that it worked. */
const REST_FACTOR = 4
const REQUESTS_MAX = 16

export interface ReclaimOptions {
  /** Deletes are tracked per key prefix of this length. */
  readonly prefixBytes: number
  /** Whether some of the deleted values are read to learn their size. */
  readonly readsDeleted: boolean
  /** Unless the disk is low, a span waits for this many checks without a delete, but at most `checksMax` in all. */
  readonly idleChecks: number
  readonly checksMax: number
  readonly checkMs: number | undefined
}

export interface ReclaimDeps extends StorageDeps {
  readonly engine: LevelEngine
  readonly space: { readonly newest: DiskSpace; check(): Promise<DiskSpace> }
}

/** What a span's deleted bytes must reach for it to be compacted now. */
export function thresholdsOf(
  { idle, age }: Pick<DeletedSpan, 'idle' | 'age'>,
  { idleChecks, checksMax }: Pick<ReclaimOptions, 'idleChecks' | 'checksMax'>,
  isDiskLow: boolean,
): { readonly bytes: number; readonly share: number } {
  if (isDiskLow) return LOW_DISK
  if (idle > idleChecks) return NORMAL
  return age >= checksMax ? BUSY : NEVER
}

export class SpaceReclaimer {
  readonly #options: ReclaimOptions
  readonly #deps: ReclaimDeps
  readonly #spans: DeletedSpans
  /** Carries the estimates over a restart. It is only a hint, so it is not synced. */
  readonly #file: string
  #saved = '[]'
  readonly #throttle = new WorkThrottle({ factor: REST_FACTOR })
  readonly #automatic: TaskTimer
  readonly #requested: TaskTimer
  readonly #running: Promise<void>
  #requests: Promise<unknown> = Promise.resolve()
  #requestCount = 0

  constructor(options: ReclaimOptions, deps: ReclaimDeps) {
    const { engine, timers } = deps
    this.#options = options
    this.#deps = deps
    this.#file = join(engine.directory, 'deleted.json')
    this.#automatic = new TaskTimer(timers)
    this.#requested = new TaskTimer(timers)
    this.#spans = new DeletedSpans(options.prefixBytes, options.readsDeleted ? engine : null)
    engine.deletes = this.#spans
    this.#running = this.#run()
  }

  /**
   * Compacts these slices at full speed, after earlier requests.
   * @param onStep gets the size of the tables that each step has rewritten
   * @throws KvError NoSpace, Corrupt, TryLater
   */
  compact(slices: readonly EngineSlice[], onStep?: (bytes: number) => void): Promise<Compacted> {
    if (this.#requestCount >= REQUESTS_MAX)
      return Promise.reject(new KvError('TryLater', 'too many pending compactions'))
    this.#requestCount++
    const done = this.#requests.then(async () => {
      await this.#prepare(this.#requested)
      const bytesBefore = await this.#sizeOf(slices)
      for (const slice of slices) await this.#compact(slice, this.#requested, { onStep })
      await this.#deps.engine.throwIfCompactionFailed()
      return { bytesBefore, bytesAfter: await this.#sizeOf(slices) }
    })
    this.#requests = done.catch(() => {}).finally(() => this.#requestCount--)
    return done
  }

  /** Waits for the step in progress. */
  async stop(): Promise<void> {
    this.#automatic.stop()
    this.#requested.stop()
    await Promise.all([this.#running, this.#requests])
    await this.#save()
  }

  async #run(): Promise<void> {
    const { log } = this.#deps
    try {
      this.#saved = (await readIfThere(this.#file)) ?? this.#saved
      this.#spans.restore(this.#saved)
    } catch (thrown) {
      log.debug('ignoring unreadable estimates of deleted data', { file: this.#file, error: String(thrown) })
    }
    let isFailing = false
    while (!this.#automatic.isStopped) {
      try {
        await this.#automatic.sleep(this.#options.checkMs ?? CHECK_MS)
        await this.#save()
        await this.#reclaimDueSpans()
        isFailing = false
      } catch (thrown) {
        if (!this.#automatic.isStopped && !isFailing) log.warn('cannot reclaim disk space', { error: String(thrown) })
        isFailing = true
      }
    }
  }

  async #reclaimDueSpans(): Promise<void> {
    // A copy, because deletes during a compaction add their span again.
    for (const [prefix, span] of Array.from(this.#spans.byPrefix)) {
      span.age++
      span.idle++
      if (!(await this.#isDue(span))) continue
      this.#spans.byPrefix.delete(prefix)
      try {
        await this.#prepare(this.#automatic)
        await this.#compact(sliceOf(span), this.#automatic, { throttle: this.#throttle })
        await this.#deps.engine.throwIfCompactionFailed()
      } catch (thrown) {
        this.#spans.add(span.first, span.last, span.bytes)
        throw thrown
      }
    }
  }

  async #isDue(span: DeletedSpan): Promise<boolean> {
    const { bytes, share } = thresholdsOf(span, this.#options, this.#deps.space.newest.low)
    return span.bytes >= bytes && span.bytes >= share * (await this.#sizeOf([sliceOf(span)]))
  }

  /** Moves all writes so far into tables. */
  async #prepare(timer: TaskTimer): Promise<void> {
    const { engine } = this.#deps
    timer.throwIfStopped()
    await this.#requireSpace(engine.memoryBytes)
    await engine.flushMemtable()
  }

  async #compact(
    slice: EngineSlice,
    timer: TaskTimer,
    { throttle, onStep }: { readonly throttle?: WorkThrottle; readonly onStep?: ((bytes: number) => void) | undefined },
  ): Promise<void> {
    const { engine, clock, space } = this.#deps
    for (const { start, end, bytes } of await compactionSteps(engine, slice)) {
      timer.throwIfStopped()
      await this.#requireSpace(bytes)
      const startMs = clock.monotonicMs()
      await engine.rewriteRange(start, end)
      onStep?.(bytes)
      const { low } = await space.check()
      await timer.sleep(low || !throttle ? 0 : throttle.pauseAfter(clock.monotonicMs() - startMs))
    }
  }

  /** A compaction that runs out of space fails the database permanently, which stops the process. */
  async #requireSpace(bytes: number): Promise<void> {
    const { freeBytes } = await this.#deps.space.check()
    if (freeBytes >= bytes) return
    throw new KvError('NoSpace', `compaction needs ${Math.ceil(bytes / MIB)} MiB of free disk space`, {
      hint: "delete the file `ballast` in the node's first store directory, then retry",
    })
  }

  async #sizeOf(slices: readonly EngineSlice[]): Promise<number> {
    let bytes = 0
    for (const { start, end } of slices) bytes += await this.#deps.engine.approximateSize(start, end)
    return bytes
  }

  async #save(): Promise<void> {
    const text = this.#spans.serialize(LOW_DISK.bytes)
    if (text === this.#saved) return
    try {
      await writeFile(this.#file, text)
      this.#saved = text
    } catch (thrown) {
      this.#deps.log.debug('cannot save estimates of deleted data', { file: this.#file, error: String(thrown) })
    }
  }
}

interface CompactionStep extends EngineSlice {
  readonly bytes: number
}

/** Divides a slice at table boundaries into steps of about STEP_BYTES. There are none if no table overlaps it. */
async function compactionSteps(engine: LevelEngine, slice: EngineSlice): Promise<CompactionStep[]> {
  const tables = [...(await engine.tables.manifest.tables()).values()].filter((table) => overlaps(table, slice))
  const steps: CompactionStep[] = []
  let { start } = slice
  let bytes = 0
  for (const { last, size } of tables.sort((a, b) => Buffer.compare(a.last, b.last))) {
    bytes += size
    if (bytes < STEP_BYTES || Buffer.compare(last, slice.end) >= 0) continue
    steps.push({ start, end: last, bytes })
    start = last
    bytes = 0
  }
  if (bytes > 0) steps.push({ start, end: slice.end, bytes })
  return steps
}
