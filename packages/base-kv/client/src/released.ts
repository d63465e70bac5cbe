import type { RangeSelector } from './admin/chosen-range.ts'
import type { ClusterDescription, NodeDescription, RangeSelection } from './admin/describe-cluster.ts'

/** @deprecated Use `ClusterDescription`. */
export type ClusterPicture = ClusterDescription
/** @deprecated Use `NodeDescription`. */
export type NodePicture = NodeDescription
/** @deprecated Use `RangeSelection`. */
export type RangesChoice = RangeSelection
/** @deprecated Use `RangeSelector`. */
export type WantedRange = RangeSelector
