import { usePoll } from '../api/hooks.ts'
import { storePath } from '../api/request.ts'
import type { Balancer } from '../api/types.ts'
import { useCluster } from '../cluster.ts'
import { Empty, Loaded, Panel } from '../components/basics.tsx'
import type { Route } from '../route.ts'
import { BalancerSettings } from './balancer-settings.tsx'
import { DecisionLog, Plan } from './decisions.tsx'
import { LossScenario } from './loss-scenario.tsx'

/** For balancers that are always on, which the API does not list. */
const shorten = (className: string): string =>
  className
    .replace(/^.*\.|(?:Removal)?BalancerFactory$/g, '')
    .replace(/\B[A-Z]/g, '-$&')
    .toLowerCase()

export function Balancers({ params }: Pick<Route, 'params'>) {
  const balancers = usePoll<Balancer[]>(storePath(useCluster().service, 'balancers'), 30_000)
  const nameOf = (name: string) =>
    balancers.data?.find(({ className }) => className === name)?.shortName ?? shorten(name)
  return (
    <div class="halves">
      <div class="stack">
        <Panel title="Balancers" aside={<small>Changes are previewed before they apply</small>}>
          <Loaded polled={balancers}>
            {(all) => (
              <div>
                {all.length === 0 && <Empty>This service has no balancers.</Empty>}
                {all.map((one) => (
                  <BalancerSettings key={one.className} balancer={one} isOpen={one.shortName === params.balancer} />
                ))}
              </div>
            )}
          </Loaded>
        </Panel>
        <LossScenario lose={params.lose ?? ''} />
      </div>
      <div class="stack">
        <Plan nameOf={nameOf} />
        <DecisionLog nameOf={nameOf} show={params.log ?? ''} />
      </div>
    </div>
  )
}
