/** The health model shared by `base-kv status`, `GET /cluster/health`, readiness and metrics. */
import type { v1 } from '@base-kv/protocol'

/** Severity by problem code. `critical` makes a cluster unavailable, `warning` degraded; `info` changes nothing. */
export const healthSeverities = {
  NotBootstrapped: 'critical',
  RangeUnavailable: 'critical',
  KeysUnserved: 'critical',
  ReplicasDiffer: 'critical',
  IdentityConflict: 'warning',
  CannotConnect: 'warning',
  NodeDown: 'warning',
  LinkDown: 'warning',
  NodeDegraded: 'warning',
  LowDisk: 'warning',
  ReplicaCorrupt: 'warning',
  UnderReplicated: 'warning',
  ClockSkew: 'warning',
  BrokerDown: 'warning',
  CertificateExpiring: 'warning',
  AccessFilesDiffer: 'warning',
  CannotReload: 'warning',
  BootstrapsAlone: 'info',
  SharedMachine: 'info',
  BalancerConflict: 'info',
  NoPreferredZone: 'info',
} as const

/** Tells apart the problems of one code that need different remedies. */
export type ProblemCause =
  /** The range lacks voters because the service's bootstrap has not finished. */
  | 'bootstrap'
  /** The range is between two leaders in a planned change. */
  | 'changing'
  /** Every reachable replica of the range is corrupt. */
  | 'corrupt'
  /** The range has a quorum, but no leader yet. */
  | 'election'
  /** The range waits for a merge that does not finish. */
  | 'frozen'
  /** The voters of the range run, but cannot reach each other. */
  | 'partitioned'
  /** The node is being decommissioned. */
  | 'removed'
  /** The nodes of the range's missing voters run with new stores. */
  | 'replaced'
  /** The range has a leader, but commits nothing. */
  | 'stalled'
  /** The node has just started. */
  | 'starting'
  /** The range's service has enough nodes, but lacks machines. */
  | 'tooFewMachines'
  /** The range's service lacks nodes. */
  | 'tooFewNodes'

export interface HealthProblem {
  readonly code: keyof typeof healthSeverities
  readonly severity: 'critical' | 'warning' | 'info'
  readonly message: string
  readonly hint: string
  /** Absent in the usual case of the code. */
  readonly cause?: ProblemCause
  readonly service?: string
  readonly node?: string
  readonly range?: string
  /** The start and end keys, formatted as the CLI prints them. Null is unbounded. */
  readonly startKey?: string | null
  readonly endKey?: string | null
}

/** Whether the problem is of a range that has a leader, but commits nothing. */
export const isWriteOutage = ({ cause }: HealthProblem): boolean => cause === 'stalled' || cause === 'frozen'

export interface ServiceHealth {
  readonly name: string
  readonly epoch: string
  /** Null if the replica-count balancer is disabled. */
  readonly votersPerRange: number | null
  readonly ranges: number
  /** Ranges that lack a leader or a quorum, or that commit nothing. */
  readonly unavailableRanges: number
  readonly underReplicatedRanges: number
  /** Key spans of which no replica is reachable, so that even their ranges are unknown. */
  readonly unservedSpans: number
  /** Present if it has fewer nodes than it had and than `votersPerRange`, and no operator has accepted that. */
  readonly lacksNodes?: boolean
  /** The same for machines, if it does not lack nodes. */
  readonly lacksMachines?: boolean
}

/** What a service can have too few of. */
export type Shortage = 'nodes' | 'machines'

export type NodeLifecycle = 'active' | 'drained' | 'decommissioning' | 'decommissioned'

export const isRemoved = (lifecycle: NodeLifecycle | undefined): boolean =>
  lifecycle === 'decommissioning' || lifecycle === 'decommissioned'

export interface NodeHealth {
  readonly name: string
  readonly address: string
  /** Its `node.machine`; null if it has none, or no node remembers it. */
  readonly machine?: string | null
  readonly state: 'up' | 'down'
  readonly lifecycle: NodeLifecycle
  /** Present if a recovery has declared its data lost. It may return only with an empty data directory. */
  readonly isLost?: boolean
  readonly lowDisk: boolean
  /** Ranges, in all services, that have one of its stores as a member. */
  readonly replicas: number
  readonly leaders: number
  /** Includes a store that the node had before its disk was replaced, until no range refers to it. */
  readonly stores: readonly { readonly id: string; readonly service: string }[]
}

/** A replica that has been receiving its range's data for at least a second. */
export interface CopyProgress {
  readonly service: string
  readonly range: string
  /** The receiver. */
  readonly node: string
  readonly copiedBytes: number
  /** The estimated size of the range; null if it is unknown. */
  readonly totalBytes: number | null
  readonly bytesPerSecond: number
  /** At that rate; null if the size is unknown or nothing arrives. */
  readonly leftMs: number | null
}

export interface ClusterHealth {
  readonly status: 'healthy' | 'degraded' | 'unavailable'
  readonly summary: string
  /** How many more nodes can fail, whichever they are, before a range loses its quorum or has to reject writes. */
  readonly faultTolerance: number
  /** The same for whole machines. Absent unless a reachable node sets `node.machine`. */
  readonly machineFaultTolerance?: number
  /** Most severe first; at most 20 for each code and service. */
  readonly problems: readonly HealthProblem[]
  readonly services: readonly ServiceHealth[]
  readonly nodes: readonly NodeHealth[]
  /** Absent if there are none. */
  readonly copies?: readonly CopyProgress[]
}

/** A store that belongs to the cluster, reachable or not. */
export interface ClusterMember {
  readonly id: string
  readonly service: string
  readonly node: string
  readonly address: string
  /** The `node.machine` of its node. Absent if it is unknown. */
  readonly machine?: string | undefined
}

/** Everything that health is computed from. A node collects it from gossip, the CLI by asking every node. */
export interface ClusterObservation {
  /** The reachable stores of all services, with their ranges. */
  readonly stores: readonly v1.StoreDescriptor.$Properties[]
  /** Supplies the names of unreachable stores. */
  readonly members: readonly ClusterMember[]
  /** By node name; the default is `active`. */
  readonly lifecycles?: ReadonlyMap<string, NodeLifecycle>
  /** The nodes whose present stores a recovery has declared lost. */
  readonly lostNodes?: ReadonlySet<string>
  /** By service: the most nodes that it has had, or the lower number that an operator has accepted. Only nodes remember this. */
  readonly expectedNodes?: ReadonlyMap<string, number>
  /** The services that lack nodes according to a node's report, which the CLI uses in place of `expectedNodes`. */
  readonly shrunkServices?: ReadonlySet<string>
  /** As `expectedNodes`, for machines. The CLI uses Infinity for a service that lacks machines according to a node's report. */
  readonly expectedMachines?: ReadonlyMap<string, number>
  /** By node name. Supplies the machines of unreachable nodes. */
  readonly machines?: ReadonlyMap<string, string>
  /** By service. */
  readonly votersPerRange?: ReadonlyMap<string, number | null>
  /** By service, for those whose bootstrap is over. A node remembers an epoch even if it reaches no replica. */
  readonly epochs?: ReadonlyMap<string, string>
  /** The stores whose nodes announced their shutdown. They hand over their ranges first, but the reports of that can come later. */
  readonly leftStores?: ReadonlySet<string>
  /** The nodes that have just started, to which the others may still be connecting. Reachable ones need not be listed. */
  readonly startingNodes?: ReadonlySet<string>
  /** Problems that descriptors do not show. */
  readonly reported?: readonly HealthProblem[]
}
