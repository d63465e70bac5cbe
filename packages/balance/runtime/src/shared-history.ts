/**
 * What each controller remembers and gossips, so that a node that has just started plans like one that saw everything:
 * restarts and deaths of stores, cool-downs, failed commands and recent moves.
 *
 * Times are on the sender's monotonic clock. A receiver converts them by assuming that the report was sent when it
 * arrived, so wall clocks need not agree. Senders repeat their report whenever a node joins.
 */
import type { RangeId, StoreId } from '@base-kv/base'
import type { Timestamps } from './balancer.ts'
import { aspects } from './move-effect.ts'
import type { MoveRecord } from './move-log.ts'
import type { Failure } from './range-guards.ts'
import {
  deathsOf,
  type Outage,
  recentDowntime,
  recentOutage,
  type StoreHistory,
  type StoreRecord,
} from './store-history.ts'

export interface HistoryReport {
  /** When the sender began to observe the cluster. */
  readonly startedMs: number
  /** May omit stores that have been live for long. */
  readonly stores: StoreHistory
  /** The sender is no witness (history-exchange.ts), so `stores` is empty and says nothing. */
  readonly omitsStores?: boolean | undefined
  /** By the balancer's class name. */
  readonly timestamps: ReadonlyMap<string, Timestamps>
  readonly failures: readonly Failure[]
  readonly failedNewcomers: ReadonlyMap<RangeId, readonly StoreId[]>
  /** Changes when the sender restarts. */
  readonly run: number
  readonly moves: readonly MoveRecord[]
  /** See waivers.ts. */
  readonly waivers: Timestamps
}

interface Encoded {
  readonly startedMs: number
  readonly stores: [StoreId, StoreRecord][]
  readonly omitsStores?: boolean | undefined
  readonly timestamps: [string, [string, number][]][]
  readonly failures: Failure[]
  readonly failedNewcomers: [RangeId, readonly StoreId[]][]
  readonly run: number
  readonly moves: readonly MoveRecord[]
  readonly waivers: [string, number][]
}

/** Together these keep a report within the size of one gossip entry. */
const TIMESTAMPS_MAX = 512
const FAILURES_MAX = 64

/** The text changes only when the content does. `withSendTime` adds the time of sending. */
export function encodeReport(report: HistoryReport): string {
  const encoded: Encoded = {
    startedMs: report.startedMs,
    stores: [...report.stores].filter(([, { sinceMs }]) => Number.isFinite(sinceMs)),
    omitsStores: report.omitsStores,
    timestamps: [...report.timestamps]
      .filter(([, { size }]) => size <= TIMESTAMPS_MAX)
      .map(([balancer, times]) => [balancer, [...times].map(([key, ms]) => [key, Math.round(ms)])]),
    failures: report.failures.slice(-FAILURES_MAX),
    failedNewcomers: [...report.failedNewcomers].slice(-FAILURES_MAX),
    run: report.run,
    moves: report.moves.map((record) => withTimes(record, Math.round)),
    waivers: [...report.waivers].map(([key, ms]) => [key, Math.round(ms)]),
  }
  return JSON.stringify(encoded)
}

export const withSendTime = (encoded: string, nowMs: number): string => `[${nowMs},${encoded}]`

/** @returns null for a malformed report */
export function decodeReport(text: string, nowMs: number): HistoryReport | null {
  try {
    const [sentMs, report] = JSON.parse(text) as [number, Encoded]
    const local = (ms: number): number => {
      if (!Number.isFinite(ms - sentMs)) throw new TypeError('invalid time')
      return ms - sentMs + nowMs
    }
    const localOutage = (outage: Outage | undefined): Outage | undefined =>
      outage && { fromMs: local(outage.fromMs), forMs: Number(outage.forMs) || 0 }
    return {
      startedMs: local(report.startedMs),
      stores: new Map(
        report.stores.map(([id, one]) => [
          id,
          {
            ...one,
            sinceMs: local(one.sinceMs),
            deathsMs: one.deathsMs.map(local),
            outage: localOutage(one.outage),
            downtime: localOutage(one.downtime),
          },
        ]),
      ),
      omitsStores: report.omitsStores,
      timestamps: new Map(
        report.timestamps.map(([balancer, times]) => [balancer, new Map(times.map(([key, ms]) => [key, local(ms)]))]),
      ),
      failures: report.failures.map((failure) => ({ ...failure, untilMs: local(failure.untilMs) })),
      failedNewcomers: new Map(report.failedNewcomers.map(([range, stores]) => [range, [...stores]])),
      run: report.run,
      moves: report.moves.filter(isUsable).map((record) => withTimes(record, local)),
      waivers: new Map(report.waivers.map(([key, ms]) => [key, local(ms)])),
    }
  } catch {
    return null
  }
}

/** A later release may record moves of other kinds. */
const isUsable = ({ aspect, changes, reversal }: MoveRecord): boolean =>
  aspects.includes(aspect) &&
  changes.every((change) => typeof change === 'string') &&
  (reversal === undefined || Number.isInteger(reversal.round))

const withTimes = ({ reversal, ...record }: MoveRecord, convert: (ms: number) => number): MoveRecord => ({
  ...record,
  atMs: convert(record.atMs),
  ...(reversal && { reversal: { ...reversal, untilMs: convert(reversal.untilMs) } }),
})

/**
 * Combines all observations into the history that every node uses. Whether a store is live comes from `own`.
 * @param reports by observer, in ID order, including the local store's
 * @param startedMs when this node began to observe
 */
export function agreedHistory(
  own: StoreHistory,
  reports: ReadonlyMap<StoreId, HistoryReport>,
  nowMs: number,
  startedMs = Number.POSITIVE_INFINITY,
): StoreHistory {
  const agreed = new Map<StoreId, StoreRecord>()
  const witnesses = [...reports].filter(([, { omitsStores }]) => !omitsStores)
  for (const [id, record] of own) {
    const observations: Observation[] = []
    for (const [observer, report] of witnesses) {
      if (observer !== id) observations.push({ startedMs: report.startedMs, record: report.stores.get(id) })
    }
    const deathsMs = agreedDeaths(observations, nowMs)
    // An observer that started after the store's death, such as one on the same machine, takes it to have always been live.
    const informed = observations.filter((one) => one.record || one.startedMs <= (deathsMs.at(-1) ?? Infinity))
    agreed.set(id, {
      ...record,
      sinceMs:
        arrivalOf(record, observations) ?? arrivalOf(record, [{ startedMs, record }]) ?? agreedSince(record, informed),
      deathsMs,
      outage: agreedOutage(observations, ({ outage }) => recentOutage(outage, nowMs)),
      downtime: agreedOutage(observations, (one) =>
        one.isLive === record.isLive ? recentDowntime(one, nowMs) : undefined,
      ),
      machine: record.machine ?? observations.find((one) => one.record?.machine)?.record?.machine,
    })
  }
  return agreed
}

interface Observation {
  readonly startedMs: number
  readonly record: StoreRecord | undefined
}

/** An observer that has just started discovers stores that have been live for long. */
const DISCOVERY_MS = 10_000

/** When a store joined, if an observer saw that. The others, such as nodes that joined after it, know no better. */
function arrivalOf(own: StoreRecord, observations: readonly Observation[]): number | undefined {
  const times = observations.flatMap(({ startedMs, record }) =>
    record?.isLive &&
    record.host === own.host &&
    record.deathsMs.length === 0 &&
    record.sinceMs > startedMs + DISCOVERY_MS
      ? record.sinceMs
      : [],
  )
  return own.isLive && times.length > 0 ? Math.min(...times) : undefined
}

function agreedSince(own: StoreRecord, observations: readonly Observation[]): number {
  if (own.isLive) {
    const times = observations
      .filter(({ record }) => record === undefined || (record.isLive && record.host === own.host))
      .map(({ record }) => record?.sinceMs ?? Number.NEGATIVE_INFINITY)
    return times.length > 0 ? Math.min(...times) : own.sinceMs
  }
  const absent = observations.flatMap(({ record }) => (record?.isLive === false ? record : []))
  // The store was live until the last observer lost it. Observers that never saw it give only a lower bound.
  const witnesses = absent.filter(({ host }) => host !== null)
  if (witnesses.length > 0) return Math.max(...witnesses.map(({ sinceMs }) => sinceMs))
  return Math.min(own.sinceMs, ...absent.map(({ sinceMs }) => sinceMs))
}

/** A death counts if most observers that were running saw it: a partitioned node sees all others die. */
function agreedDeaths(observations: readonly Observation[], nowMs: number): readonly number[] {
  let agreed: readonly number[] = []
  for (const { record } of observations) {
    const seen = deathsOf(record, nowMs)
    if (seen.length <= agreed.length) continue
    // Observers see a death at different times, so they confirm it by their count. The newest has the most observers.
    const deaths: number[] = []
    for (const atMs of seen.toReversed()) {
      const running = observations.filter(({ startedMs }) => startedMs <= atMs)
      const confirming = running.filter((other) => deathsOf(other.record, nowMs).length > deaths.length)
      if (2 * confirming.length > running.length) deaths.unshift(atMs)
    }
    if (deaths.length > agreed.length) agreed = deaths
  }
  return agreed
}

/** The longest outage that most observers that were running saw for at least half as long. */
function agreedOutage(
  observations: readonly Observation[],
  outageOf: (record: StoreRecord) => Outage | undefined,
): Outage | undefined {
  const outages = observations.flatMap(({ record }) => (record && outageOf(record)) ?? [])
  return outages
    .toSorted((a, b) => b.forMs - a.forMs)
    .find(({ fromMs, forMs }) => {
      const running = observations.filter(({ startedMs }) => startedMs <= fromMs)
      return 2 * outages.filter((other) => 2 * other.forMs >= forMs).length > running.length
    })
}
