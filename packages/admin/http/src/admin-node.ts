/** The node's side of the admin API. While the node starts or stops, unavailable methods throw TryLater. */
import type { HostId, LatencyHistogram } from '@base-kv/base'
import type { SnapshotClient, KeyWriter } from '@base-kv/client/internal'
import type { ClusterHealth } from '@base-kv/health'
import type { History } from '@base-kv/history'
import type { Landscape } from '@base-kv/landscape'
import type { RpcChannel, WriteId } from '@base-kv/rpc'
import type { BalancerControl } from '@base-kv/control'
import type { CursorBases } from './keys/event-ids.ts'
import type { Lifecycle } from './lifecycle.ts'
import type { MqttOverview } from './mqtt-overview.ts'

/** Kinds of key requests that must not delay each other. */
export type KeyTraffic = 'small' | 'large' | 'watch'

export interface AdminNode {
  /** `cluster.name`. */
  readonly cluster: string
  /** This process. */
  readonly host: HostId
  /** The live members as this node sees them, including itself. */
  members(): readonly AdminMember[]
  /** The live stores of the whole cluster, by service. */
  landscapes(): ReadonlyMap<string, Landscape>
  /** The services that have been bootstrapped. */
  joined(): ReadonlySet<string>
  /** The health of all services, as seen from this node. */
  health(): ClusterHealth
  /** The replicas that this node has yet to receive or catch up on, in words. */
  missingReplicas(): readonly string[]
  /** On the first node of `node.processes`, the names of the machine's other nodes that are down. Otherwise empty. */
  missingSiblings(): readonly string[]
  /** Whether this node was removed from the cluster, and holds no replica any more. */
  isDecommissioned(): boolean
  lifecycle(): Lifecycle
  mqtt(): MqttOverview
  /** Null while the node starts or stops. */
  history(): History | null
  /** The balancers of the whole cluster. */
  balancerControl(): BalancerControl
  /** Durably enables a feature level in this node's stores. The other nodes follow through gossip. */
  enableLevel(level: number): Promise<void>
  /** A shared client for range management. Do not close it. */
  client(service: string): SnapshotClient
  /** A shared client for the key routes. Do not close it. */
  keys(traffic?: KeyTraffic): SnapshotClient
  /** Executes one write, unless its range has already applied one with this ID. */
  idempotentWriter(id: WriteId, traffic: KeyTraffic): KeyWriter
  readonly cursorBases: CursorBases
  /** Channels to all other reachable nodes. */
  others(): readonly RpcChannel[]
  /** The connection to the node of another store, if there is one. */
  channelOf(store: string): RpcChannel | undefined
  /** This node's current metrics. */
  figures(): readonly MetricFamily[]
  /** Time since the last message from any other member; 0 in a cluster of one, null while the node starts or stops. */
  pictureAgeMs(): number | null
}

export interface AdminMember {
  readonly host: HostId
  /** `host:port` that others dial. */
  readonly address: string
  /** Null until its stores have published a descriptor. */
  readonly pid: number | null
}

export interface MetricFamily {
  /** A Prometheus name: `base_kv_…` with the unit, ending in `_total` for a counter. */
  readonly name: string
  readonly about: string
  /** One for each store or state, never one for each range. Invariant: all have the same labels. */
  readonly readings: readonly Reading[]
}

export interface Reading {
  readonly labels: Readonly<Record<string, string>>
  /** For a histogram, the sum in seconds. */
  readonly value: number
  readonly histogram?: LatencyHistogram
}
