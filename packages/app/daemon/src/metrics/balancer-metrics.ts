import type { MetricFamily } from '@base-kv/http'
import type { Command } from '@base-kv/landscape'
import { reading } from './builders.ts'

type Counts = Record<Command['kind'], { done: number; failed: number }>

/** Counts the balancer commands that this node executes. */
export class BalancerMetrics {
  readonly #counts = new Map<string, Counts>()

  constructor(stores: Iterable<string>) {
    const zero = () => ({ done: 0, failed: 0 })
    for (const store of stores) {
      this.#counts.set(store, { changeReplicas: zero(), transferLeader: zero(), split: zero(), merge: zero() })
    }
  }

  record(store: string, kind: Command['kind'], result: 'done' | 'failed'): void {
    const counts = this.#counts.get(store)
    if (counts) counts[kind][result]++
  }

  metric(): MetricFamily {
    const readings = [...this.#counts].flatMap(([store, counts]) =>
      Object.entries(counts).flatMap(([kind, results]) =>
        Object.entries(results).map(([result, count]) => reading({ store, kind, result }, count)),
      ),
    )
    return { name: 'base_kv_balancer_moves_total', about: 'Balancer commands executed by this node', readings }
  }
}
