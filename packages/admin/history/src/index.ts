/** admin/history: current placement and recent history. Start with history.ts. */
export type { ClusterEvent } from './events.ts'
export type { HeatMap } from './heat.ts'
export { History, type HistoryDeps, type ReplicaLag, SAMPLE_INTERVAL_MS } from './history.ts'
export type { PlacedNode, PlacedRange, Placement, PlacementSource } from './placement.ts'
export type { RequestCounts, Traffic, TrafficReport } from './traffic.ts'
export type { NodeResources } from './node-resources.ts'
