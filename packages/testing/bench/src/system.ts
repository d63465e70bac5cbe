/** One of the two systems under test: a cluster of processes on this machine. */
import type { Child } from './children.ts'
import type { Counters } from './metrics.ts'
import type { Side } from './options.ts'

export interface Leader {
  readonly node: Child
  /** `http://host:port` of its gRPC API. */
  readonly url: string
}

/** The address on which the nodes listen, and the one through which they reach each other. */
export interface PeerHosts {
  readonly bind: string
  readonly advertise: string
}

export const LOOPBACK: PeerHosts = { bind: '127.0.0.1', advertise: '127.0.0.1' }

export interface System {
  readonly side: Side
  readonly version: string
  readonly nodes: readonly Child[]
  /** `host:port` of each node's gRPC API. */
  readonly endpoints: readonly string[]
  /** base-kv only: the checkout that the nodes run from. */
  readonly clone?: string
  leader(): Promise<Leader>
  /** base-kv only: the nodes' counters since their start. */
  work?(): Promise<Counters>
  /** A counter of elections: expired election timeouts in base-kv, and Raft terms in etcd. NaN for a release without one. */
  elections(): Promise<number>
  /** Starts new processes on the same data, after the previous ones have exited. */
  startAgain(): System
  /** The evidence that acknowledged writes were synced. Call it after the load. */
  syncEvidence(): Promise<string>
  put(key: Buffer, value: Buffer): Promise<unknown>
  get(key: Buffer): Promise<Buffer | undefined>
  close(): Promise<void>
}
