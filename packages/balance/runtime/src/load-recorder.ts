/**
 * Keeps the load history of the ranges that one store leads, for the store to publish with its descriptors.
 *
 * A history belongs to keys, not to a replica. The recorder remembers every history in the landscape, so a new leader
 * continues its predecessor's, even if it has just restarted or received the range. The halves of a split share the
 * history of the whole in proportion to their load, and a merged range gets the sum.
 *
 * The current load is handed over in the same way, because a new leader has not measured the reads that others served.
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
  type SplitHint,
  type SplitLoad,
  summedHistory,
} from '@base-kv/landscape'
import {
  hasCaughtUp,
  HINT_TYPES,
  type LoadKind,
  loadOf,
  type Rates,
  ratesOf,
  reportedRates,
  summedRates,
} from './inherited-load.ts'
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

type Load = Readonly<Record<keyof LoadHistory, number>>

interface Known {
  readonly high: number
  readonly boundary: Boundary
  readonly history: LoadHistory
  /** The load that is likely to continue. */
  readonly expected: Load
  /** The current load, and until when a new leader may inherit it. */
  readonly rates: Readonly<Record<LoadKind, Rates>>
  ratesUntilMs: number
  /** When it was last in the landscape. */
  atMs: number
  /** False if no history has been published yet, so that the current load stands in for it. */
  readonly isRecorded: boolean
}

interface Led {
  readonly high: number
  /** Complete up to `recordedMs`. */
  history: LoadHistory
  recordedMs: number
  /** When this store last led the range. */
  atMs: number
  /**
   * Until then, the load windows may cover other keys, or a time when another replica served the reads. Meanwhile the
   * published history assumes `expected`; afterwards, the first reliable window counts for that time too.
   */
  readonly measuredFromMs: number
  readonly expected: Load
  /** The predecessors' current load, until this replica has measured as much or `inheritedUntilMs` has passed. */
  readonly inherited: Map<LoadKind, Rates>
  readonly inheritedUntilMs: number
  /** Whether this is half of a split range, and has not measured its share of the load yet. */
  isHalf: boolean
  /** Null if there is nothing to report. */
  published: { readonly history: LoadHistory; readonly statistics: RangeStatistics } | null
}

/** How long a history is remembered after it has left the landscape. This covers an election. */
const REMEMBER_MS = 60_000
/** A former leader keeps publishing for this long, until its successor's report has spread. */
const HAND_OVER_MS = 15_000
/** A sustained rate needs two load windows, which may follow a partial one. */
const INHERIT_MS = 3 * HINT_WINDOW_MS
const KINDS = ['reads', 'writes'] as const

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
      known.ratesUntilMs = Math.min(known.ratesUntilMs, nowMs + INHERIT_MS)
      // A landscape holds until the next one, however long that takes.
      if (this.#present.has(key)) known.atMs = nowMs
      else if (nowMs - known.atMs > REMEMBER_MS) this.#known.delete(key)
    }
    this.#present.clear()
    for (const usage of rangeUsage(landscape).values()) {
      const { range, leader, work } = usage
      if (work === undefined) continue
      const { id, ver, boundary } = range
      const { history, isRecorded, latestReads, latestWrites } = work
      const key = keyOf(id, ver.high)
      const before = this.#known.get(key)
      if (!isRecorded && before?.isRecorded) continue
      const reported = { rates: reportedRates(usage), ratesUntilMs: Number.POSITIVE_INFINITY }
      // The report of a leader that has failed or was removed can disappear before it has a successor.
      const isLost = leader === null && before && before.rates.reads.keys > reported.rates.reads.keys
      const { rates, ratesUntilMs } = isLost && nowMs < before.ratesUntilMs ? before : reported
      // The latest window is empty or partial just after a transfer or split.
      const expected = {
        reads: Math.max(latestReads, history.reads[0] ?? 0),
        writes: Math.max(latestWrites, history.writes[0] ?? 0),
      }
      this.#present.add(key)
      this.#known.set(key, {
        high: ver.high,
        boundary,
        history,
        expected,
        rates,
        ratesUntilMs,
        atMs: nowMs,
        isRecorded,
      })
    }
  }

  /**
   * Advances the histories. Call about once per load window, or more often.
   * @returns the statistics to add to each range's descriptor; none for an idle range
   */
  record(replicas: Iterable<RecordedReplica>, nowMs: number): Map<RangeId, RangeStatistics> {
    const statistics = new Map<RangeId, RangeStatistics>()
    const led = new Map<RangeId, Led>()
    const handedOver = new Map<RangeId, Led>()
    const local = [...replicas]
    for (const replica of local) {
      const { id, high, isLeader } = replica
      let record = this.#led.get(id) ?? (isLeader ? undefined : this.#handedOver.get(id))
      if (record?.high !== high) record = undefined
      if (isLeader) {
        record ??= this.#takeOver(replica, local, nowMs)
        expireInherited(record, replica, nowMs)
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

  /** The hints that replace this store's own of the same type, for a range that it has just begun to lead. Call after `record`. */
  inheritedHints(id: RangeId): SplitHint[] {
    const inherited = this.#led.get(id)?.inherited ?? []
    return Array.from(inherited, ([kind, rates]) => ({
      type: HINT_TYPES[kind],
      load: loadOf(kind, rates),
      splitKey: null,
    }))
  }

  #takeOver(replica: RecordedReplica, local: readonly RecordedReplica[], nowMs: number): Led {
    const { id, high, boundary } = replica
    const same = this.#known.get(keyOf(id, high))
    const sources = same?.isRecorded ? [same] : this.#predecessors(high, boundary)
    if (sources.length === 0 && same) sources.push(same)
    const parts = sources.map((source) => ({ source, share: shareOf(source, replica, local) }))
    const expect = (kind: LoadKind): number =>
      parts.reduce((sum, { source, share }) => sum + share[kind] * source.expected[kind], 0)
    const recent = parts.filter(({ source }) => nowMs < source.ratesUntilMs)
    const inherit = (kind: LoadKind): Rates =>
      summedRates(recent.map(({ source, share }) => [source.rates[kind], share[kind]]))
    return {
      high,
      history: summedHistory(
        parts.map(({ source, share }) => ({
          reads: scaledHistory(source.history, share.reads).reads,
          writes: scaledHistory(source.history, share.writes).writes,
        })),
      ),
      inherited: new Map(KINDS.map((kind) => [kind, inherit(kind)])),
      inheritedUntilMs: nowMs + INHERIT_MS,
      expected: { reads: expect('reads'), writes: expect('writes') },
      atMs: nowMs,
      measuredFromMs: sources.length > 0 ? nowMs + 2 * HINT_WINDOW_MS : nowMs,
      recordedMs: nowMs,
      isHalf: sources.length === 1 && sources.every((source) => !covers(boundary, source.boundary)),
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

/** The share of an earlier range's load that `replica` has. The local halves of a split have divided it by their keys. */
function shareOf(source: Known, replica: RecordedReplica, local: readonly RecordedReplica[]): Load {
  if (covers(replica.boundary, source.boundary)) return { reads: 1, writes: 1 }
  const halves = local.filter(({ high, boundary }) => high > source.high && overlap(boundary, source.boundary))
  const [reads, writes] = KINDS.map((kind) => {
    const workOf = ({ hints }: RecordedReplica): number => ratesOf(hintLoad(hints, kind)).work
    const total = halves.reduce((sum, half) => sum + workOf(half), 0)
    return halves.length > 1 && total > 0 ? workOf(replica) / total : undefined
  })
  return { reads: reads ?? writes ?? 0.5, writes: writes ?? reads ?? 0.5 }
}

function expireInherited({ inherited, inheritedUntilMs }: Led, { hints }: RecordedReplica, nowMs: number): void {
  for (const [kind, rates] of inherited)
    if (nowMs >= inheritedUntilMs || !(rates.keys > 0) || hasCaughtUp(ratesOf(hintLoad(hints, kind)), rates))
      inherited.delete(kind)
}

function advance(record: Led, { hints }: RecordedReplica, nowMs: number): void {
  const elapsedMs = nowMs - record.recordedMs
  const isMeasured = nowMs >= record.measuredFromMs
  const isIdle = hints.length === 0
  record.atMs = nowMs
  if (isMeasured) record.recordedMs = nowMs
  if (isIdle && record.published === null && highest(record.history) === 0) return
  if (isMeasured) {
    const load = { reads: windowLoad(hints, 'reads'), writes: windowLoad(hints, 'writes') }
    const expected = record.expected.reads + record.expected.writes
    if (record.isHalf && expected > 0)
      record.history = scaledHistory(record.history, Math.min(2, (load.reads + load.writes) / expected))
    record.isHalf = false
    record.history = after(record.history, load, elapsedMs)
  }
  const history = isMeasured ? record.history : after(record.history, record.expected, elapsedMs)
  const { published } = record
  if (isIdle && highest(history) < 1) record.published = null
  else if (!isIdle || !isMeasured || published === null || hasFaded(published.history, history))
    record.published = { history, statistics: loadStatistics(history) }
}

function after(history: LoadHistory, load: Load, elapsedMs: number): LoadHistory {
  const meansOf = (kind: keyof Load): number[] =>
    history[kind].map(
      (mean, scale) => load[kind] + (mean - load[kind]) * Math.exp(-elapsedMs / (LOAD_SCALES_MS[scale] as number)),
    )
  return { reads: meansOf('reads'), writes: meansOf('writes') }
}

/** The means of an idle range decay for hours. Publishing them only when they have halved keeps gossip quiet. */
function hasFaded(before: LoadHistory, now: LoadHistory): boolean {
  return KINDS.some((kind) =>
    before[kind].some((mean, scale) => mean >= 1 && (now[kind][scale] as number) < (scale === 0 ? 0.9 : 0.5) * mean),
  )
}

/** The unsmoothed load of the latest window. */
const windowLoad = (hints: RecordedReplica['hints'], kind: LoadKind): number =>
  windowWorkOf(hintLoad(hints, kind) ?? {})

const hintLoad = (hints: RecordedReplica['hints'], kind: LoadKind): Partial<SplitLoad> | undefined =>
  hints.find(({ type }) => type === HINT_TYPES[kind])?.load

const highest = ({ reads, writes }: LoadHistory): number => Math.max(...reads, ...writes)
const keyOf = (id: RangeId, high: number): string => `${id} ${high}`

const overlap = (a: Boundary, b: Boundary): boolean => intersect(a, b) !== undefined
