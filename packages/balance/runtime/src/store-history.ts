/**
 * One node's observations of when stores appeared, restarted and disappeared. Stores in the first landscape count as
 * having always been live. shared-history.ts combines the observations of all nodes.
 */
import type { HostId, StoreId } from '@base-kv/base'
import { type Landscape, MACHINE_ATTRIBUTE } from '@base-kv/landscape'

export interface StoreHealth {
  readonly isLive: boolean
  /** Milliseconds since the store started or, if absent, disappeared. Infinity: since before any observation. */
  readonly forMs: number
  /** The store restarted recently or repeatedly, so it gets new replicas only if no other store can repair a range. */
  readonly isFlapping: boolean
  /** Restarts and outages in the last ten minutes. */
  readonly restarts?: number
  /** Time until the store stops flapping if it keeps running. Null if it is absent or is not flapping. */
  readonly settlesInMs: number | null
  /** The longest outage of up to ten minutes from which the store returned in the last day. Absent if there was none. */
  readonly outageMs?: number
  /** How long the store was down in the outages that closely preceded its present state. Absent if there were none. */
  readonly downtimeMs?: number
  /** The machine on which an absent store ran, if the store named one and this node saw it. */
  readonly machine?: string
}

export interface StoreRecord {
  /** Null when it was never seen. */
  readonly host: HostId | null
  readonly isLive: boolean
  readonly sinceMs: number
  readonly deathsMs: readonly number[]
  readonly outage?: Outage | undefined
  /** The sum of a series of outages up to `sinceMs`, less a part of the uptime between them. */
  readonly downtime?: Outage | undefined
  readonly machine?: string | undefined
}

export interface Outage {
  readonly fromMs: number
  readonly forMs: number
}

export type StoreHistory = ReadonlyMap<StoreId, StoreRecord>

/** Older deaths are forgotten. */
const DEATHS_COUNT_FOR_MS = 600_000
const DEATHS_MAX = 1
/** A restarted store counts as flapping for this long. */
const SETTLES_AFTER_MS = 60_000
/** Leaders keep their log for an absent follower this long. A store that returns later needs a copy of its data anyway. */
export const OUTAGE_MAX_MS = 600_000
/** Uptime offsets this share of itself, so downtime accumulates only if a store is down for over a quarter of the time. */
const UPTIME_CREDIT = 1 / 3
/** An outage is forgotten after this time. So is an absent store, unless it is still a member of a range. */
const FORGOTTEN_AFTER_MS = 86_400_000

/**
 * Adds a landscape to the history.
 * @param history null for the first landscape
 */
export function observeStores(history: StoreHistory | null, landscape: Landscape, nowMs: number): StoreHistory {
  const next = new Map<StoreId, StoreRecord>()
  for (const { id, host, attributes } of landscape.stores) {
    const known = history?.get(id)
    const live = { host, isLive: true, machine: attributes[MACHINE_ATTRIBUTE] }
    if (history === null) {
      next.set(id, { ...live, sinceMs: Number.NEGATIVE_INFINITY, deathsMs: [] })
    } else if (known === undefined) {
      // A new store can take replicas at once.
      next.set(id, { ...live, sinceMs: nowMs, deathsMs: [] })
    } else if (known.isLive && known.host === host) {
      next.set(id, known)
    } else {
      // A new host ID means a restart, even if the store never left the landscape.
      const deathsMs = known.isLive ? recentDeaths([...known.deathsMs, nowMs], nowMs) : deathsOf(known, nowMs)
      next.set(id, {
        ...live,
        sinceMs: nowMs,
        deathsMs,
        outage: longestOutage(known, nowMs),
        downtime: downtimeUntil(known, nowMs),
      })
    }
  }
  for (const [id, known] of history ?? []) {
    if (next.has(id)) continue
    if (!known.isLive) {
      if (nowMs - known.sinceMs < FORGOTTEN_AFTER_MS || isMember(id, landscape)) next.set(id, known)
    } else {
      next.set(id, {
        ...known,
        isLive: false,
        sinceMs: nowMs,
        deathsMs: recentDeaths([...known.deathsMs, nowMs], nowMs),
        downtime: downtimeUntil(known, nowMs),
      })
    }
  }
  for (const id of membersOf(landscape)) {
    // This node may have just started, so the absence counts only from now.
    if (!next.has(id)) next.set(id, { host: null, isLive: false, sinceMs: nowMs, deathsMs: [] })
  }
  return next
}

/** Including the one that has just ended. */
function longestOutage({ isLive, host, sinceMs, outage }: StoreRecord, nowMs: number): Outage | undefined {
  const before = recentOutage(outage, nowMs)
  const forMs = Math.round(nowMs - sinceMs)
  const counts = !isLive && host !== null && forMs <= OUTAGE_MAX_MS && forMs >= (before?.forMs ?? 0)
  return counts ? { fromMs: sinceMs, forMs } : before
}

/** Including the outage or the uptime that has just ended. One long outage is no series, so it counts only in part. */
function downtimeUntil(record: StoreRecord, nowMs: number): Outage | undefined {
  const { isLive, host, sinceMs } = record
  const before = recentDowntime(record, nowMs)
  const lastedMs = nowMs - sinceMs
  if (host === null) return undefined
  const forMs = Math.round(
    (before?.forMs ?? 0) + (isLive ? -UPTIME_CREDIT * lastedMs : Math.min(lastedMs, OUTAGE_MAX_MS / 2)),
  )
  return forMs > 0 ? { fromMs: before?.fromMs ?? sinceMs, forMs } : undefined
}

/** A series of outages is over when its deaths are forgotten. */
export const recentDowntime = ({ isLive, sinceMs, downtime }: StoreRecord, nowMs: number): Outage | undefined =>
  isLive && nowMs - sinceMs >= DEATHS_COUNT_FOR_MS ? undefined : downtime

export const recentOutage = (outage: Outage | undefined, nowMs: number): Outage | undefined =>
  outage && nowMs - outage.fromMs < FORGOTTEN_AFTER_MS ? outage : undefined

/** Leaves out the stores that have been live for long, except the one that joined last. */
export function notableRecords(history: StoreHistory, nowMs: number): StoreHistory {
  let joinedMs = Number.NEGATIVE_INFINITY
  for (const { isLive, sinceMs, deathsMs } of history.values())
    if (isLive && deathsMs.length === 0) joinedMs = Math.max(joinedMs, sinceMs)
  const isNotable = ({ isLive, sinceMs, outage }: StoreRecord): boolean =>
    !isLive ||
    sinceMs === joinedMs ||
    nowMs - sinceMs < DEATHS_COUNT_FOR_MS ||
    recentOutage(outage, nowMs) !== undefined
  return new Map([...history].filter(([, record]) => isNotable(record)))
}

/** Followers count too: during an election no leader reports the range. */
const isMember = (store: StoreId, { stores }: Landscape): boolean =>
  stores.some(({ ranges }) =>
    ranges.some(({ config: { voters, learners } }) => voters.includes(store) || learners.includes(store)),
  )

/** The stores that are members of any range. */
function membersOf(landscape: Landscape): Set<StoreId> {
  const members = new Set<StoreId>()
  for (const { ranges } of landscape.stores) {
    for (const { role, config } of ranges) {
      if (role !== 'Leader') continue
      for (const id of config.voters) members.add(id)
      for (const id of config.learners) members.add(id)
    }
  }
  return members
}

export function healthOf(history: StoreHistory, nowMs: number): ReadonlyMap<StoreId, StoreHealth> {
  const health = new Map<StoreId, StoreHealth>()
  for (const [id, record] of history) {
    const { isLive, sinceMs, deathsMs, outage, machine } = record
    const downtimeMs = recentDowntime(record, nowMs)?.forMs ?? 0
    // A store that would lose its replicas at its next outage gets none.
    const isUnreliable = downtimeMs >= OUTAGE_MAX_MS
    const deaths = recentDeaths(deathsMs, nowMs)
    const forMs = nowMs - sinceMs
    const forgottenInMs = (index: number): number => (deaths.at(index) ?? -Infinity) + DEATHS_COUNT_FOR_MS - nowMs
    const flapsForMs = Math.max(
      isUnreliable ? DEATHS_COUNT_FOR_MS - forMs : 0,
      forgottenInMs(-1 - DEATHS_MAX),
      Math.min(forgottenInMs(-1), SETTLES_AFTER_MS - forMs),
    )
    const isFlapping = isUnreliable || flapsForMs > 0
    const settlesInMs = isLive && isFlapping ? flapsForMs : null
    health.set(id, {
      isLive,
      forMs,
      isFlapping,
      restarts: deaths.length,
      settlesInMs,
      ...(outage && { outageMs: outage.forMs }),
      ...(downtimeMs > 0 && { downtimeMs }),
      ...(!isLive && machine !== undefined && { machine }),
    })
  }
  return health
}

export const recentDeaths = (deathsMs: readonly number[], nowMs: number): readonly number[] =>
  deathsMs.filter((atMs) => nowMs - atMs < DEATHS_COUNT_FOR_MS).slice(-8)

/** The recent deaths. A store that has been absent for long has one too, so that it must settle when it returns. */
export function deathsOf(record: StoreRecord | undefined, nowMs: number): readonly number[] {
  const recent = recentDeaths(record?.deathsMs ?? [], nowMs)
  return recent.length === 0 && record?.isLive === false && record.host !== null ? [nowMs - SETTLES_AFTER_MS] : recent
}
