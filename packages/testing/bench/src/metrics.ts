/** Counts of the nodes' work, from their Prometheus metrics. Unlike times, they hardly depend on the machine's speed. */
import { KvError } from '@base-kv/base'
import { until } from './until.ts'

const SCRAPE_WITHIN_MS = 30_000

const METRICS = {
  frames: 'base_kv_peer_frames_total',
  syncs: 'base_kv_log_syncs_total',
  entries: 'base_kv_log_entries_total',
  readyCycles: 'base_kv_ready_cycles_total',
} as const

export type WorkKind = keyof typeof METRICS
/** Summed over all nodes. A count is null if the nodes' release lacks its metric. */
export type Work = Readonly<Record<WorkKind, number | null>>

/** The nodes' counters since their start. */
export interface Counters extends Work {
  /** Times that a replica became leader. */
  readonly elections: number
}

export const workOf = (countOf: (kind: WorkKind) => number | null): Work => ({
  frames: countOf('frames'),
  syncs: countOf('syncs'),
  entries: countOf('entries'),
  readyCycles: countOf('readyCycles'),
})

/**
 * Sums all series of a metric in the Prometheus text format.
 * @returns null if there is none
 */
export function sumMetric(page: string, name: string): number | null {
  const samples = [...page.matchAll(new RegExp(`^${name}(?:\\{.*\\})? (\\S+)`, 'gm'))]
  return samples.length === 0 ? null : samples.reduce((sum, [, value]) => sum + Number(value), 0)
}

/** @param admins `host:port` of each node's admin API */
export async function scrapeWork(admins: readonly string[]): Promise<Counters> {
  const page = await scrapeAll(admins)
  const elections = sumMetric(page, 'base_kv_leader_changes_total') ?? Number.NaN
  return { ...workOf((kind) => sumMetric(page, METRICS[kind])), elections }
}

/** Elections that a follower began because it heard nothing from its leader. NaN for a release that does not count them. */
export const scrapeElectionTimeouts = async (admins: readonly string[]): Promise<number> =>
  sumMetric(await scrapeAll(admins), 'base_kv_election_timeouts_total') ?? Number.NaN

/** Commands that have purged expired MQTT data or that of ended sessions. */
export const scrapeSwept = async (admins: readonly string[]): Promise<number> =>
  sumMetric(await scrapeAll(admins), 'base_kv_swept_total') ?? 0

async function scrapeAll(admins: readonly string[]): Promise<string> {
  const pages = await Promise.all(admins.map((admin) => until('a scrape', SCRAPE_WITHIN_MS, () => scrape(admin))))
  return pages.join('\n')
}

async function scrape(admin: string): Promise<string> {
  const response = await fetch(`http://${admin}/metrics`, { signal: AbortSignal.timeout(SCRAPE_WITHIN_MS) })
  const page = await response.text()
  if (!response.ok) throw new KvError('TryLater', `${admin}/metrics returned ${response.status}`)
  return page
}

/** A series that is absent from `before` counts from zero: a labelled one may appear only on first use. */
export const workPerOperation = (before: Work, after: Work, operations: number): Work =>
  workOf((kind) => {
    const total = after[kind]
    return total === null ? null : (total - (before[kind] ?? 0)) / operations
  })
