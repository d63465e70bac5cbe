/**
 * Keeps the load history of the ranges that one store leads, for the store to publish with its descriptors.
 *
 * A history belongs to keys, not to a replica. The recorder remembers every history in the landscape, so a new leader
 * continues its predecessor's, even if it has just restarted or received the range. The halves of a split share the
 * history of the whole, and a merged range gets the sum.
 */
import { type Boundary, covers, intersect, type RangeId } from '@base-kv/base'
import {
  HINT_WINDOW_MS,
  type Landscape,
  LOAD_SCALES_MS,
  type LoadHistory,
  loadStatistics,
  type RangeStatistics,
  scaledHistory,
  type SplitLoad,
  summedHistory,
} from '@base-kv/landscape'
import { rangeUsage, windowWorkOf } from './range-usage.ts'

/** A local replica, as it is now. */
export interface RecordedReplica {
  readonly id: RangeId
  /** The boundary version. */
  readonly high: number
  readonly boundary: Boundary
  readonly isLeader: boolean
  readonly hints: readonly { readonly type: string; readonly load: Partial<SplitLoad> }[]
}

interface Known {
  readonly high: number
  readonly boundary: Boundary
  history: LoadHistory
  /** The load in the latest window. */
  current: number
  atMs: number
  /** False for the current load of a range that an older release leads. */
  readonly isRecorded: boolean
}

interface Led extends Known {
  /** Until then, the load windows may cover other keys, or a time when another replica served the reads. The first window after that stands in for them. */
  readonly measuredFromMs: number
  /** The time up to which `history` is complete. */
  recordedMs: number
  /** The current load of the range that was split, until this half has measured its own share. */
  wholeLoad: number
  /** Null if there is nothing to report. */
  published: { readonly history: LoadHistory; readonly statistics: RangeStatistics } | null
}

/** How long a history is remembered after it has left the landscape. This covers an election. */
const REMEMBER_MS = 60_000
/** A former leader keeps publishing for this long, until its successor's report has spread. */
const HAND_OVER_MS = 15_000

export class LoadRecorder {
  /** By range ID and boundary version. */
  readonly #known = new Map<string, Known>()
  /** The keys of `#known` that the latest landscape confirmed. */
  readonly #present = new Set<string>()
  #led = new Map<RangeId, Led>()
  #handedOver = new Map<RangeId, Led>()

  /** Call whenever the service's landscape changes. */
  observe(landscape: Landscape, nowMs: number): void {
    for (const [key, known] of this.#known) {
      // A landscape holds until the next one, however long that takes.
      if (this.#present.has(key)) known.atMs = nowMs
      else if (nowMs - known.atMs > REMEMBER_MS) this.#known.delete(key)
    }
    this.#present.clear()
    for (const { range, work } of rangeUsage(landscape).values()) {
      if (work === undefined) continue
      const { id, ver, boundary } = range
      const { history, isRecorded, reads, writes } = work
      const key = keyOf(id, ver.high)
      if (!isRecorded && this.#known.get(key)?.isRecorded) continue
      this.#present.add(key)
      this.#known.set(key, { high: ver.high, boundary, history, current: reads + writes, atMs: nowMs, isRecorded })
    }
  }

  /**
   * Advances the histories. Call about once per load window, or more often.
   * @returns the statistics to add to each range's descriptor; none for an idle range
   */
  record(replicas: Iterable<RecordedReplica>, nowMs: number): Map<RangeId, RangeStatistics> {
    const statistics = new Map<RangeId, RangeStatistics>()
    const [led, handedOver] = [new Map<RangeId, Led>(), new Map<RangeId, Led>()]
    for (const replica of replicas) {
      const { id, high, isLeader } = replica
      let record = this.#led.get(id) ?? (isLeader ? undefined : this.#handedOver.get(id))
      if (record?.high !== high) record = undefined
      if (isLeader) {
        record ??= this.#takeOver(replica, nowMs)
        advance(record, replica, nowMs)
        led.set(id, record)
      } else if (record && nowMs - record.atMs < HAND_OVER_MS) handedOver.set(id, record)
      else continue
      if (record.published) statistics.set(id, record.published.statistics)
    }
    this.#led = led
    this.#handedOver = handedOver
    return statistics
  }

  #takeOver({ id, high, boundary }: RecordedReplica, nowMs: number): Led {
    const same = this.#known.get(keyOf(id, high))
    const sources = same?.isRecorded ? [same] : this.#predecessors(high, boundary)
    if (sources.length === 0 && same) sources.push(same)
    const shareOf = (source: Known): number => (covers(boundary, source.boundary) ? 1 : 0.5)
    const [whole] = sources.length === 1 ? sources.filter((source) => shareOf(source) < 1) : []
    return {
      high,
      boundary,
      history: summedHistory(sources.map((source) => scaledHistory(source.history, shareOf(source)))),
      current: 0,
      atMs: nowMs,
      isRecorded: true,
      measuredFromMs: sources.length > 0 ? nowMs + 2 * HINT_WINDOW_MS : nowMs,
      recordedMs: nowMs,
      wholeLoad: whole?.current ?? 0,
      published: null,
    }
  }

  /** The newest earlier ranges that held these keys. */
  #predecessors(high: number, boundary: Boundary): Known[] {
    const earlier = [...this.#known.values()].filter((one) => one.high < high && overlap(one.boundary, boundary))
    const newest: Known[] = []
    for (const one of earlier.sort((a, b) => b.high - a.high))
      if (!newest.some((other) => overlap(one.boundary, other.boundary))) newest.push(one)
    return newest
  }
}

function advance(record: Led, { hints }: RecordedReplica, nowMs: number): void {
  const elapsedMs = nowMs - record.recordedMs
  record.atMs = nowMs
  if (nowMs >= record.measuredFromMs) record.recordedMs = nowMs
  const isIdle = hints.length === 0
  if (isIdle && record.published === null && highest(record.history) === 0) return
  if (nowMs >= record.measuredFromMs) {
    const [reads, writes] = [windowLoad(hints, 'kv_io_query'), windowLoad(hints, 'kv_io_mutation')]
    if (record.wholeLoad > 0) {
      record.history = scaledHistory(record.history, 2 * Math.min(1, (reads + writes) / record.wholeLoad))
      record.wholeLoad = 0
    }
    const towards = (load: number) => (mean: number, scale: number) =>
      load + (mean - load) * Math.exp(-elapsedMs / (LOAD_SCALES_MS[scale] as number))
    record.history = {
      reads: record.history.reads.map(towards(reads)),
      writes: record.history.writes.map(towards(writes)),
    }
  }
  const { history, published } = record
  if (isIdle && highest(history) < 1) record.published = null
  else if (!isIdle || published === null || hasFaded(published.history, history))
    record.published = { history, statistics: loadStatistics(history) }
}

/** The means of an idle range decay for hours. Publishing them only when they have halved keeps gossip quiet. */
function hasFaded(before: LoadHistory, now: LoadHistory): boolean {
  return (['reads', 'writes'] as const).some((kind) =>
    before[kind].some((mean, scale) => mean >= 1 && (now[kind][scale] as number) < (scale === 0 ? 0.9 : 0.5) * mean),
  )
}

/** The unsmoothed load of the latest window. */
function windowLoad(hints: RecordedReplica['hints'], type: string): number {
  const load = hints.find((hint) => hint.type === type)?.load
  return load ? windowWorkOf(load) : 0
}

const highest = ({ reads, writes }: LoadHistory): number => Math.max(...reads, ...writes)
const keyOf = (id: RangeId, high: number): string => `${id} ${high}`

const overlap = (a: Boundary, b: Boundary): boolean => intersect(a, b) !== undefined
