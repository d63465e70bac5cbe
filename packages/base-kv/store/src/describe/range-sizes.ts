/**
 * Tracks the logical size (key and value bytes) of each range of a store.
 *
 * A write does not know the size of the value it replaces, so a range is first measured by a background scan. A large range is then
 * tracked by its `SizeSample`. One too small for that is scanned again when the writes since its last scan could have changed its
 * size by a fifth; in between, its size is extrapolated from the bytes written. Scans share a CPU budget.
 */
import {
  type Boundary,
  type Clock,
  KvError,
  type RangeId,
  sameBoundary,
  sleep,
  type Timers,
  withTimeout,
} from '@base-kv/base'
import type { RangeStatistics } from '@base-kv/landscape'
import type { RangeData, SizeSample, Storage, WriteCounts } from '@base-kv/storage'
import { scanSize, type SizeScan } from './size-scan.ts'

const SCAN_INTERVAL_MIN_MS = 2_000
const RETRY_AFTER_ERROR_MS = 60_000
/** A sample of this many pairs has a standard error of 25%. */
const ROUGH_PAIRS_MIN = 16
/**
 * How long a range with a rough sample waits for its scan. Further splits may need that sample, and a scan discards it
 * and can take minutes.
 */
const ROUGH_FOR_MS = 10_000
const DRIFT_MAX = 0.2
/** Ranges up to this size are counted after their changes. They have a budget of their own, split evenly. */
const SMALL_KEYS = 1_000
const SMALL_BYTES = 128 * 1024
/** The share of one core that scans may use, and the most CPU time that they may save up. */
const BUDGET_SHARE = 0.02
const BUDGET_MAX_MS = 1_000
/** A range that is no longer written to may overdraw the budget by this much, because one more scan settles it. */
const OVERDRAFT_MS = 4_000
/** Assumed CPU cost of a scan. Elapsed time would mostly measure other work. */
const costMs = (keys: number, bytes: number): number => keys / 200 + bytes / 100_000
/**
 * While the range is written to or the node is busy, a running scan pauses to stay within this share of a core. It may read as
 * many bytes again as are written, so that it ends even if the range grows faster than that.
 */
const BUSY_SHARE = 0.03
const BUSY_CPU = 0.5
/** Work on an idle node is charged to the budget at this rate. */
const IDLE_CHARGE = 0.1
/** If a scan confirms the extrapolated size, as under steady overwrites or inserts, it is trusted for this long. */
const TRUST_MS = 120_000

interface RangeSizesDeps {
  readonly storage: Storage
  readonly clock: Clock
  readonly timers: Timers
  readonly cpuUsage: () => number
}

interface Measured extends SizeScan {
  readonly boundary: Boundary
  /** The range's live counters, and their values when the scan began. */
  readonly counters: WriteCounts
  readonly counted: WriteCounts
  /** Growth per byte written between the last two scans: 1 for inserts, 0 for overwrites. */
  readonly growth: number
}

interface Tracked {
  measured: Measured | null
  nextScanMs: number
  trustedUntilMs: number
  /** The write count at the previous pass. */
  operations: number
}

export class RangeSizes {
  readonly #deps: RangeSizesDeps
  readonly #tracked = new Map<RangeId, Tracked>()
  #running: Promise<void> | null = null
  #budgetMs = BUDGET_MAX_MS
  #refilledMs = Number.NEGATIVE_INFINITY
  #closed = false

  constructor(deps: RangeSizesDeps) {
    this.#deps = deps
  }

  /** Empty if the range has not been measured with its current boundary. */
  of(range: RangeId): RangeStatistics {
    const sample = this.#preciseSample(range)
    if (sample) return { dataSize: sample.bytes, keys: sample.keys }
    const measured = this.#current(range)
    if (measured === null) {
      const rough = this.#roughSample(range)
      return rough ? { dataSize: rough.bytes, keys: rough.keys, sizeEstimated: 1 } : {}
    }
    const { bytes, keys, counters, counted, growth, isComplete } = measured
    const dataSize = Math.round(bytes + growth * (counters.bytes - counted.bytes))
    return {
      dataSize,
      keys: bytes > 0 ? Math.round((keys * dataSize) / bytes) : 0,
      ...(!isComplete && { sizeEstimated: 1 }),
    }
  }

  /** The descriptor field with the key that halves the range's bytes, if one is known. */
  middleOf(range: RangeId): { readonly middleKey?: Uint8Array } {
    const middleKey = (this.#preciseSample(range) ?? this.#current(range) ?? this.#roughSample(range))?.middleKey
    return middleKey ? { middleKey } : {}
  }

  /** Resolves when the scans that are due have ended, or after `timeoutMs`; they then continue in the background. */
  measure(ranges: readonly RangeId[], timeoutMs: number): Promise<void> {
    const running = (this.#running ??= this.#run(ranges).finally(() => {
      this.#running = null
    }))
    return withTimeout(this.#deps.timers, timeoutMs, running)
  }

  /** Resolves when the storage is no longer in use. */
  async close(): Promise<void> {
    this.#closed = true
    await this.#running
  }

  #data(range: RangeId): RangeData | null {
    const { data } = this.#deps.storage
    return !this.#closed && data.has(range) ? data.range(range) : null
  }

  #preciseSample(range: RangeId): SizeSample | null {
    const sample = this.#data(range)?.sample
    return sample?.isPrecise ? sample : null
  }

  /** What is left of a large range's sample after a few splits. */
  #roughSample(range: RangeId): SizeSample | null {
    const sample = this.#data(range)?.sample
    return sample?.isComplete && sample.isImprovable && sample.bytes >= ROUGH_PAIRS_MIN * sample.thresholdBytes
      ? sample
      : null
  }

  /** The last measurement, unless a split, merge or snapshot has invalidated it. */
  #current(range: RangeId): Measured | null {
    const measured = this.#tracked.get(range)?.measured
    const data = this.#data(range)
    if (!measured || data?.written !== measured.counters) return null
    return sameBoundary(data.record.boundary, measured.boundary) ? measured : null
  }

  async #run(ranges: readonly RangeId[]): Promise<void> {
    const nowMs = this.#deps.clock.monotonicMs()
    this.#budgetMs = Math.min(BUDGET_MAX_MS, this.#budgetMs + BUDGET_SHARE * (nowMs - this.#refilledMs))
    this.#refilledMs = nowMs
    const hosted = new Set(ranges)
    for (const id of this.#tracked.keys()) if (!hosted.has(id)) this.#tracked.delete(id)
    const due: { id: RangeId; tracked: Tracked; urgency: number; mayOverdraw: boolean }[] = []
    for (const id of ranges) {
      if (this.#preciseSample(id)) {
        this.#tracked.delete(id)
        continue
      }
      const tracked = this.#tracked.get(id) ?? {
        measured: null,
        nextScanMs: nowMs + (this.#roughSample(id) ? ROUGH_FOR_MS : 0),
        trustedUntilMs: nowMs,
        operations: 0,
      }
      this.#tracked.set(id, tracked)
      if (nowMs < tracked.nextScanMs) continue
      const before = this.#current(id)
      if (before === null || needsRecount(before, tracked, nowMs)) await this.#scan(id, tracked, 'sample')
      const measured = this.#current(id)
      if (measured === null) continue
      const { isComplete, counters, keys, bytes } = measured
      const mayOverdraw = !isComplete || counters.operations === tracked.operations
      tracked.operations = counters.operations
      if (isComplete && (isSmall(keys, bytes) || drift(measured) < DRIFT_MAX)) continue
      if (!mayOverdraw && nowMs < tracked.trustedUntilMs) continue
      due.push({ id, tracked, urgency: isComplete ? drift(measured) : Number.MAX_VALUE, mayOverdraw })
    }
    for (const { id, tracked, mayOverdraw } of due.sort((a, b) => b.urgency - a.urgency)) {
      if (this.#budgetMs > (mayOverdraw ? -OVERDRAFT_MS : 0)) await this.#scan(id, tracked, 'all')
    }
  }

  /** Paces a full scan and charges the budget. Stops the scan if the range is split, merged or removed. */
  #pacer(id: RangeId, data: RangeData): (keys: number, bytes: number) => Promise<boolean> {
    let chargedMs = 0
    let scannedBytes = 0
    let { operations, bytes: matchedBytes } = data.written
    let writtenMs = Number.NEGATIVE_INFINITY
    return async (keys, bytes) => {
      const { clock, timers, cpuUsage } = this.#deps
      if (data.written.operations !== operations) writtenMs = clock.monotonicMs()
      operations = data.written.operations
      const isBusy = clock.monotonicMs() - writtenMs < 100 || cpuUsage() > BUSY_CPU
      const chunkMs = costMs(keys, bytes) - chargedMs
      chargedMs += chunkMs
      this.#budgetMs = Math.max(-OVERDRAFT_MS - BUDGET_MAX_MS, this.#budgetMs - chunkMs * (isBusy ? 1 : IDLE_CHARGE))
      const chunkBytes = bytes - scannedBytes
      scannedBytes = bytes
      if (data.written.bytes - matchedBytes >= chunkBytes) matchedBytes += chunkBytes
      else if (isBusy) await sleep(timers, chunkMs / BUSY_SHARE)
      return this.#current(id) === null
    }
  }

  async #scan(id: RangeId, tracked: Tracked, extent: 'sample' | 'all'): Promise<void> {
    const data = this.#data(id)
    if (data === null || data.sample.isPrecise) return
    const { clock } = this.#deps
    const before = this.#current(id)
    const start = { boundary: data.record.boundary, counters: data.written, counted: { ...data.written } }
    const expected = this.of(id).dataSize ?? 0
    // The scan may replace the sample. After a split it has few pairs, but is still far closer than the engine's estimate.
    const sampledBytes = data.sample.isComplete ? data.sample.bytes : null
    try {
      const scan = await scanSize(
        data,
        extent === 'all' ? this.#pacer(id, data) : (keys, bytes) => !isSmall(keys, bytes),
      )
      if (this.#closed || (extent === 'all' && !scan.isComplete)) return
      tracked.nextScanMs = clock.monotonicMs() + SCAN_INTERVAL_MIN_MS
      if (!scan.isComplete) {
        const bytes = Math.max(scan.bytes, sampledBytes ?? (await data.approximateBytes()))
        tracked.measured = {
          ...scan,
          ...start,
          bytes,
          keys: (scan.keys * bytes) / scan.bytes,
          middleKey: null,
          growth: 0,
        }
        return
      }
      const isConfirmed = extent === 'all' && before?.isComplete && Math.abs(scan.bytes - expected) < 0.05 * expected
      const recountMs = (this.#tracked.size * costMs(scan.keys, scan.bytes)) / BUDGET_SHARE
      const trustMs = isSmall(scan.keys, scan.bytes) ? recountMs : isConfirmed ? TRUST_MS : 0
      tracked.trustedUntilMs = clock.monotonicMs() + trustMs
      const growth =
        before?.isComplete && extent === 'all'
          ? (scan.bytes - before.bytes) / Math.max(1, start.counted.bytes - before.counted.bytes)
          : 0
      tracked.measured = { ...scan, ...start, growth: Math.min(1, Math.max(0, growth)) }
    } catch (thrown) {
      // Corruption is reported by the reads and checks that need the data.
      if (!(thrown instanceof KvError)) throw thrown
      tracked.nextScanMs = clock.monotonicMs() + RETRY_AFTER_ERROR_MS
    }
  }
}

const isSmall = (keys: number, bytes: number): boolean => keys < SMALL_KEYS && bytes < SMALL_BYTES

/** While a small range is being written to, it waits for its share of the budget, unless it may no longer be small. */
function needsRecount(measured: Measured, { trustedUntilMs, operations }: Tracked, nowMs: number): boolean {
  const { isComplete, keys, bytes, counters, counted } = measured
  if (!isComplete || !isSmall(keys, bytes) || drift(measured) === 0) return false
  return nowMs >= trustedUntilMs || counters.operations === operations || counters.bytes - counted.bytes >= SMALL_BYTES
}

/** An upper bound on the relative change in size since the scan: each write may have replaced the largest pair. */
function drift({ counters, counted, largestPairBytes, bytes }: Measured): number {
  const removedMax = (counters.operations - counted.operations) * largestPairBytes
  return Math.max(counters.bytes - counted.bytes, removedMax) / Math.max(1, bytes)
}
