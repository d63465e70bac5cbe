/**
 * What the API asks of the node that it is a part of. The node hands it in; nothing here knows where it comes from. While
 * the node starts or stops, what it cannot tell is refused with TryLater.
 */
import type { HostId, LatencyHistogram } from '@base-kv/base'
import type { Client, ClusterHealth, KvClient } from '@base-kv/client'
import type { History } from '@base-kv/history'
import type { Landscape } from '@base-kv/landscape'
import type { RpcChannel } from '@base-kv/rpc'
import type { Steering } from '@base-kv/steering'
import type { Lifecycle } from './lifecycle.ts'

export interface AdminNode {
  /** `cluster.name`. */
  readonly cluster: string
  /** This process. */
  readonly host: HostId
  /** Who lives, as this node sees it; this one among them. */
  members(): readonly AdminMember[]
  /** By service: the stores that live, of the whole cluster. */
  landscapes(): ReadonlyMap<string, Landscape>
  /** Services whose stores belong to a cluster that has begun. */
  joined(): ReadonlySet<string>
  /** The health of all services, as seen from this node. */
  health(): ClusterHealth
  /** The replicas that this node has yet to receive or catch up on, in words. */
  missingReplicas(): readonly string[]
  /** Whether this node was removed from the cluster, and holds no replica any more. */
  isDecommissioned?(): boolean
  lifecycle(): Lifecycle
  /** Null while the node starts or stops. */
  history?(): History | null
  /** The balancers of the whole cluster. */
  steering(): Steering
  /** Durably enables a feature level in this node's stores. The other nodes follow through gossip. */
  enableLevel?(level: number): Promise<void>
  /** For changes of ranges. Stays open. */
  client(service: string): KvClient
  /** For the key routes. Stays open. */
  keys?(): Client
  /** Ways to all other nodes that can be reached. */
  others(): readonly RpcChannel[]
  /** The connection to the node of another store, if there is one. */
  channelOf?(store: string): RpcChannel | undefined
  /** What is measured here, now. */
  figures(): readonly Figure[]
  /** For how long nothing was heard of any other member; 0 in a cluster of one, null while the node starts or stops. */
  pictureAgeMs(): number | null
}

export interface AdminMember {
  readonly host: HostId
  /** `host:port` that others dial. */
  readonly address: string
  /** Null until its stores have told. */
  readonly pid: number | null
}

export interface Figure {
  /** In Prometheus' way: `base_kv_…`, with the unit, `…_total` for what only grows. */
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
