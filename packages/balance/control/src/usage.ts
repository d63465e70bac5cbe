/** Placement, size and load by node and by range, as the balancers see them. */
import { leaderProblems, rebalanceProblem } from '@base-kv/balancers'
import type { StoreId } from '@base-kv/base'
import { MACHINE_ATTRIBUTE } from '@base-kv/landscape'
import { leaderWorkOf, type RangeUsage, rangeUsage, type View } from '@base-kv/runtime/internal'

export interface NodeUsage {
  readonly node: string
  readonly store: StoreId
  readonly zone: string | null
  readonly machine: string | null
  /** Why the node gets no leaders or no new replicas. */
  readonly problem: string | null
  readonly delayMs: number | null
  readonly cpu: number
  leaders: number
  replicas: number
  bytes: number
  /** Keys per second of the ranges that it leads. */
  load: number
  /** The same, weighed by the cost per key. */
  weightedLoad?: number
}

export interface Usage {
  /** By name. */
  readonly nodes: readonly NodeUsage[]
  /** In key order. */
  readonly ranges: readonly RangeUsage[]
}

export function usageOf(view: Pick<View, 'landscape' | 'health' | 'nodes'>): Usage {
  const problems = leaderProblems(view)
  const nodes = new Map<StoreId, NodeUsage>()
  for (const store of view.landscape.stores) {
    const { id, node, attributes, statistics } = store
    const problem = (problems.get(id) ?? rebalanceProblem(store, view))?.reason ?? null
    nodes.set(id, {
      node,
      store: id,
      zone: attributes.zone ?? null,
      machine: attributes[MACHINE_ATTRIBUTE] ?? null,
      problem,
      delayMs: statistics['node.delayMs'] ?? null,
      cpu: statistics['cpu.usage'],
      leaders: 0,
      replicas: 0,
      bytes: 0,
      load: 0,
      weightedLoad: 0,
    })
  }
  const ranges = [...rangeUsage(view.landscape).values()]
  for (const usage of ranges) {
    const { range, leader, reads, writes } = usage
    for (const id of [...range.config.voters, ...range.config.learners]) {
      const node = nodes.get(id)
      if (node === undefined) continue
      node.replicas++
      node.bytes += range.statistics.dataSize ?? 0
      if (id !== leader) continue
      node.leaders++
      node.load += reads + writes
      node.weightedLoad = (node.weightedLoad ?? 0) + leaderWorkOf(usage, 'current')
    }
  }
  return { nodes: [...nodes.values()].sort((a, b) => (a.node < b.node ? -1 : 1)), ranges }
}
