/**
 * One node's observations of when stores appeared, restarted and disappeared. Stores in the first landscape count as
 * having always been live. shared-history.ts combines the observations of all nodes.
 */
import type { HostId, StoreId } from '@base-kv/base/internal'
import type { Landscape } from '@base-kv/landscape/internal'

export interface StoreHealth {
  readonly isLive: boolean
  /** Milliseconds since the store started or, if absent, disappeared. Infinity: since before any observation. */
  readonly forMs: number
  /** The store restarted recently or repeatedly, so it gets no new replicas. */
  readonly isFlapping: boolean
  /** Restarts and outages in the last ten minutes. */
  readonly restarts?: number
  /** Time until `isFlapping` may change by itself; null if it will not. */
  readonly settlesInMs: number | null
}

export interface StoreRecord {
  /** Null when it was never seen. */
  readonly host: HostId | null
  readonly isLive: boolean
  readonly sinceMs: number
  readonly deathsMs: readonly number[]
}

export type StoreHistory = ReadonlyMap<StoreId, StoreRecord>

/** Older deaths are forgotten. */
const DEATHS_COUNT_FOR_MS = 600_000
const DEATHS_MAX = 1
/** A restarted store counts as flapping for this long. */
const SETTLES_AFTER_MS = 60_000
/** An absent store is forgotten after this time, unless it is still a member of a range. */
const FORGOTTEN_AFTER_MS = 86_400_000

/** Adds a landscape to the history. @param history null for the first landscape */
export function observeStores(history: StoreHistory | null, landscape: Landscape, nowMs: number): StoreHistory {
  const next = new Map<StoreId, StoreRecord>()
  for (const { id, host } of landscape.stores) {
    const known = history?.get(id)
    if (history === null) {
      next.set(id, { host, isLive: true, sinceMs: Number.NEGATIVE_INFINITY, deathsMs: [] })
    } else if (known === undefined) {
      // A new store can take replicas at once.
      next.set(id, { host, isLive: true, sinceMs: nowMs, deathsMs: [] })
    } else if (known.isLive && known.host === host) {
      next.set(id, known)
    } else {
      // A new host ID means a restart, even if the store never left the landscape.
      const deathsMs = known.isLive ? [...known.deathsMs, nowMs] : known.deathsMs
      next.set(id, { host, isLive: true, sinceMs: nowMs, deathsMs: recentDeaths(deathsMs, nowMs) })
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
      })
    }
  }
  for (const id of membersOf(landscape)) {
    // This node may have just started, so the absence counts only from now.
    if (!next.has(id)) next.set(id, { host: null, isLive: false, sinceMs: nowMs, deathsMs: [] })
  }
  return next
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
  for (const [id, { isLive, sinceMs, deathsMs }] of history) {
    const deaths = recentDeaths(deathsMs, nowMs)
    const forMs = nowMs - sinceMs
    const isFlapping = deaths.length > DEATHS_MAX || (deaths.length > 0 && forMs < SETTLES_AFTER_MS)
    const changesInMs = [SETTLES_AFTER_MS - forMs, ...deaths.map((atMs) => atMs + DEATHS_COUNT_FOR_MS - nowMs)]
    const settlesInMs = isLive && isFlapping ? Math.min(...changesInMs.filter((ms) => ms > 0)) : null
    health.set(id, { isLive, forMs, isFlapping, restarts: deaths.length, settlesInMs })
  }
  return health
}

export const recentDeaths = (deathsMs: readonly number[], nowMs: number): readonly number[] =>
  deathsMs.filter((atMs) => nowMs - atMs < DEATHS_COUNT_FOR_MS).slice(-8)
