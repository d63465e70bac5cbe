/** The options and injected dependencies of a store. */
import type { Clock, HostId, Log, Random, StoreId, Timers } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import type { Coprocessor, RangeOptions } from '@base-kv/range'
import type { ReadQueueStatus, Storage } from '@base-kv/storage'
import type { PeerStatuses } from './health/peer-status.ts'
import type { CopyRates, SnapshotPaceOptions } from './snapshot/snapshot-pace.ts'

export interface StoreOptions {
  /** Service name, such as kv.store. */
  readonly name: string
  readonly node: string
  readonly host: HostId
  /** The advertised gRPC address. */
  readonly address: string
  /** Configured labels, such as `zone`, published in the landscape. */
  readonly attributes: Readonly<Record<string, string>>
  readonly tickMs: number
  readonly range: RangeOptions
  /** Throttling of snapshots in both directions. Default: `defaultSnapshotPace`. */
  readonly snapshotPace?: SnapshotPaceOptions
  /** The highest feature level that the store may enable. Default: `LATEST_LEVEL`. Only tests lower it. */
  readonly supportedLevel?: number | undefined
}

/** The transport to other stores. Messages that cannot be sent are dropped. */
export interface StoreTransport {
  /**
   * @param frame packed messages
   * @param isControl whether the frame holds only heartbeats and elections, which should not wait for earlier appends
   * @returns false if the frame was dropped
   */
  send(to: StoreId, frame: Buffer, isControl: boolean): boolean
  pullSnapshot(from: StoreId, request: v1.PullSnapshotRequest.$Properties): AsyncIterable<v1.SnapshotChunk>
  /** Stores of that service on other nodes that are connected now. */
  reachable(service: string): readonly StoreId[]
  /** The records that the transport shares with the node's stores. */
  readonly statuses: PeerStatuses
  /** The connected stores of that service whose link does not carry appends in time. */
  slowLinks(service: string): readonly StoreId[]
  /** Resolves when `slowLinks` is up to date. */
  probeLinks(): Promise<void>
  /** The name of another store's node. Null if it is unknown. */
  nodeOf(store: StoreId): string | null
}

export interface StoreDeps {
  readonly storage: Storage
  /** The queue of reads, which the stores of a process share. */
  readonly poolReads: ReadQueueStatus
  readonly copyRates: CopyRates
  readonly clock: Clock
  readonly timers: Timers
  readonly random: Random
  readonly log: Log
  readonly transport: StoreTransport
  /** Runs after the events of this poll of the event loop: setImmediate. */
  soon(run: () => void): void
  makeCoprocessor(): Coprocessor
  /** The epoch of the cluster that this node has joined. The store accepts no replica of another one. */
  knownEpoch(): string | null
  /** The live stores of this service, as gossip describes them. */
  gossipedStores(): readonly v1.StoreDescriptor.$Properties[]
  /** Recent utilisation of the main thread or of the CPU limit, from 0 to 1. */
  cpuUsage(): number
  /** Cumulative time that the event loop has been busy. */
  loopBusyMs(): number
  /** Milliseconds of CPU time that the loop's thread has used. */
  loopCpuMs(): number
  /** Called when the descriptor of the store or of a replica has changed. */
  changed(): void
}

/** The epoch (the identity of one bootstrap) that a store belongs to. It never changes. */
export interface HeldEpoch {
  readonly epoch: string
  readonly confirmed: boolean
}
