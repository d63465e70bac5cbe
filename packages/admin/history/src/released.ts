import { History as WorkingHistory, type HistoryDeps as WorkingDeps } from './history.ts'
import type { ProcessUsage } from './node-resources.ts'

type Added = 'stores' | 'usage'
export interface HistoryDeps extends Omit<WorkingDeps, Added> {
  stores?: WorkingDeps['stores']
  usage?(): ProcessUsage
}

/** Without `stores`, `resources` reports the stores of `source`; without `usage`, no uptime and memory. */
export class History extends WorkingHistory {
  constructor(options: { readonly host: string }, deps: HistoryDeps) {
    super(options, {
      clock: deps.clock,
      source: () => deps.source(),
      requests: (service) => deps.requests(service),
      replicas: (service) => deps.replicas(service),
      stores: () => deps.stores?.() ?? deps.source().stores,
      usage: () => deps.usage?.() ?? {},
    })
  }
}
