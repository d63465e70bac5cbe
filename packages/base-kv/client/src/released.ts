import * as health from '@base-kv/health/internal'
import * as landscape from '@base-kv/landscape/internal'
import type { DescribingClient, RangeSelector } from './admin/chosen-range.ts'
import type { ClusterDescription, NodeDescription, RangeSelection } from './admin/describe-cluster.ts'
import type { KvClient } from './client-calls.ts'

/** @deprecated Use `ClusterDescription`. */
export type ClusterPicture = ClusterDescription
/** @deprecated Use `NodeDescription`. */
export type NodePicture = NodeDescription
/** @deprecated Use `RangeSelection`. */
export type RangesChoice = RangeSelection
/** @deprecated Use `RangeSelector`. */
export type WantedRange = RangeSelector

// These were released with the client library's own types, which have more members than they need.
export const findStore: (description: Pick<ClusterDescription, 'nodes'>, target: string) => string = landscape.findStore
export const prepareRecovery: (client: DescribingClient, rangeId: string, store: string) => Promise<health.Recovery> =
  health.prepareRecovery
export const runRecovery: (
  client: KvClient,
  first: health.RecoveryRound,
  planner: health.RecoveryPlanner,
) => Promise<void> = health.runRecovery
export const recoverCluster: (
  request: health.RecoveryRequest,
  deps: Omit<health.RecoveryDeps, 'clients'> & { readonly clients: readonly KvClient[] },
) => Promise<health.RecoveryReport> = health.recoverCluster

type Nodes = string | readonly string[]

export const stopObstacles = (observation: health.ClusterObservation, nodes: Nodes): string[] =>
  health.stopObstacles(observation, nodes).map(({ text }) => text)

export const repairHint = (observation: health.ClusterObservation, nodes: Nodes): string | null =>
  health.repairStep(observation, nodes)?.hint ?? null

/** @param reasons results of `stopObstacles` */
export function stopHint(
  observation: health.ClusterObservation,
  nodes: Nodes,
  reasons: readonly string[],
  isCertain = true,
): string {
  const known = new Map(health.stopObstacles(observation, nodes).map((obstacle) => [obstacle.text, obstacle]))
  const obstacles = reasons.map(
    (text): health.StopObstacle => known.get(text) ?? { cause: 'quorum', isAfterMove: false, text },
  )
  return health.stopStep(observation, nodes, obstacles, isCertain).hint
}
