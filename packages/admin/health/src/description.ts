/** What this package needs from the client library, which satisfies these types. */
import type { Boundary, KvError } from '@base-kv/base'
import type { Route } from '@base-kv/landscape'
import type { v1 } from '@base-kv/protocol'

/** The answers of all nodes that host one service. */
export interface ClusterDescription {
  readonly nodes: readonly {
    readonly address: string
    /** Absent when the node did not answer; then `error` says why. */
    readonly store?: v1.StoreDescriptor.$Properties
    readonly peers?: readonly v1.KnownPeer.$Properties[]
    readonly error?: KvError
  }[]
  readonly ranges: readonly Route[]
}

export interface RecoverOptions {
  readonly rangeId: string
  readonly store: string
  readonly lost: readonly string[]
  readonly ver?: { readonly high: number; readonly low: number }
  readonly timeoutMs?: number
}

export interface RecoveryClient {
  describe(options?: {
    readonly rangeIds?: readonly string[]
    readonly timeoutMs?: number
  }): Promise<ClusterDescription>
  recover(options: RecoverOptions): Promise<v1.RangeDescriptor.$Properties>
  recreate(options: {
    readonly address: string
    readonly epoch: string
    readonly spans: readonly Boundary[]
    readonly lost: readonly string[]
    readonly live: readonly string[]
    readonly timeoutMs?: number
  }): Promise<string[]>
  discardReplica(options: { readonly address: string; readonly rangeId: string }): Promise<boolean>
}
