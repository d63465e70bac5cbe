import { Loaded } from '../components/basics.tsx'
import type { Route } from '../route.ts'
import type { PolledHealth } from '../verdict.ts'
import { Brokers } from './brokers.tsx'
import { Copies } from './copies.tsx'
import { Health, UnknownHealth } from './health.tsx'
import { Nodes } from './nodes.tsx'
import { Timeline } from './timeline.tsx'
import { TrafficCharts } from './traffic-charts.tsx'

export function Overview({ params, health }: Pick<Route, 'params'> & { health: PolledHealth }) {
  return (
    <>
      {health.error?.status === 403 ? (
        <p class="note muted">Cluster health requires read access to every service.</p>
      ) : health.verdict === 'unknown' ? (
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
