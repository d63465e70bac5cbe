import type { ClusterHealth } from '@base-kv/health/internal'
import { usePoll } from '../api/hooks.ts'
import { useCluster } from '../cluster.ts'
import { Loaded } from '../components/basics.tsx'
import type { Route } from '../route.ts'
import { Brokers } from './brokers.tsx'
import { Copies } from './copies.tsx'
import { Health, UnknownHealth } from './health.tsx'
import { Nodes } from './nodes.tsx'
import { Timeline } from './timeline.tsx'
import { TrafficCharts } from './traffic-charts.tsx'

export function Overview({ params }: Pick<Route, 'params'>) {
  const { nodes, ranges, isStale } = useCluster()
  // Keeps the verdict in step with the node table.
  const refreshOn = `${nodes.filter(({ up }) => up).length} ${ranges.every(({ available }) => available)}`
  const health = usePoll<ClusterHealth>('cluster/health', 1_000, { refreshOn })
  return (
    <>
      {health.error?.status === 403 ? (
        <p class="note muted">Cluster health requires read access to every service.</p>
      ) : isStale || health.error ? (
        <UnknownHealth error={health.error} />
      ) : (
        <Loaded polled={health}>
          {(data) => (
            <>
              <Health health={data} />
              <Copies health={data} />
            </>
          )}
        </Loaded>
      )}
      <TrafficCharts />
      <Nodes health={health.data} />
      <Brokers refreshOn={String(health.data?.problems.filter(({ code }) => code === 'BrokerDown').length)} />
      <Timeline kind={params.events ?? ''} />
    </>
  )
}
