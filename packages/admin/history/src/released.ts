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

  /** @deprecated The available ranges whose voters are all running. The health model no longer needs them. */
  completeRanges(service: string): ReadonlySet<string> {
    const { nodes, ranges } = this.placement(service)
    const up = new Set(nodes.flatMap((node) => (node.up ? node.name : [])))
    return new Set(
      ranges.flatMap(({ id, available, voters }) => (available && voters.every((one) => up.has(one)) ? id : [])),
    )
  }
}
