/** The health of the cluster, which the header and the overview share. */
import type { ClusterHealth } from '@base-kv/health'
import { type Polled, usePoll } from './api/hooks.ts'
import type { Cluster } from './cluster.ts'

export const verdicts = {
  healthy: { tone: 'good', label: 'Healthy' },
  degraded: { tone: 'warn', label: 'Degraded' },
  unavailable: { tone: 'bad', label: 'Unavailable' },
  unknown: { tone: 'muted', label: 'Unknown' },
} as const

export interface PolledHealth extends Polled<ClusterHealth> {
  /** Undefined before the first answer, and for a user who may not read the health. */
  readonly verdict: keyof typeof verdicts | undefined
}

/** A health check reads every range, so it is frequent only while the page shows its details. */
export function useHealth(cluster: Cluster | undefined, showsDetails: boolean): PolledHealth {
  // Keeps the verdict in step with the nodes and ranges that the page shows.
  const refreshOn = `${cluster?.nodes.filter(({ up }) => up).length} ${cluster?.ranges.every(({ available }) => available)}`
  const health = usePoll<ClusterHealth>('cluster/health', showsDetails ? 1_000 : 5_000, { refreshOn })
  if (health.error?.status === 403) return { ...health, verdict: undefined }
  // The last verdict says nothing about a cluster whose serving node has failed since.
  return { ...health, verdict: cluster?.isStale || health.error ? 'unknown' : health.data?.status }
}
