/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  type ClusterEvent, type HeatMap, type NodeResources, type PlacedNode, type PlacedRange, type Placement,
  type PlacementSource, type ReplicaLag, type RequestCounts, SAMPLE_INTERVAL_MS, type Traffic, type TrafficReport,
} from './internal.ts'
export { History, type HistoryDeps } from './released.ts'
