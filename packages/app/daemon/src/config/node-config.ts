import type { GivenBalancer, GivenPlugin } from '@base-kv/config'
import type { DistDefaults } from '@base-kv/dist-worker'
import type { InboxDefaults } from '@base-kv/inbox-store'
import type { TopicLimits } from '@base-kv/topics'

/** A validated, frozen configuration, with defaults applied and absolute paths. */
export interface NodeConfig {
  readonly node: {
    readonly name: string
    readonly zone?: string | null
    readonly machine?: string | null
    /** How many nodes the machine runs from this configuration. */
    readonly processes?: number
  }
  /** The machine's further nodes. Absent except on the first node, whose readiness covers them. */
  readonly siblings?: readonly { readonly name: string; readonly address: string }[]
  readonly cluster: {
    readonly name: string
    /** Addresses used to discover the cluster; may include this node's. Empty for a single-node cluster. */
    readonly seeds: readonly string[]
    readonly secret: string | null
    readonly deadKeptMs: number
  }
  /** The number of empty nodes that bootstrap the first range. */
  readonly bootstrap: { readonly expect: number }
  readonly stores: readonly string[]
  readonly plugins: readonly GivenPlugin[]
  readonly dataDir: string
  readonly rpc: {
    readonly bind: string
    /** The address that peers and clients connect to. Null means `bind`. */
    readonly advertise: string | null
  }
  readonly admin: { readonly bind: string; readonly keys?: boolean | null; readonly hostNames?: readonly string[] }
  readonly tls: TlsPaths | null
  /** Access control is off without `file`. */
  readonly auth?: { readonly file: string | null; readonly nodeToken: string | null }
  readonly insecure: boolean
  readonly raft: {
    readonly tickMs: number
    readonly electionTimeoutMs: number
    readonly heartbeatIntervalMs: number
    readonly lease: boolean
  }
  readonly storage: {
    readonly memoryBytes?: number
    readonly flushAgeMs: number
    readonly replicaCheckMs: number
    readonly flushBytes: number
    readonly diskFreeBytesMin: number
    readonly diskFreePercentMin: number
    readonly copyBytesPerSecond: number
    /** The rate of backups and consistency checks on a busy node. It has no setting of its own. */
    readonly scanBytesPerSecond: number
    readonly repairBytesPerSecond: number
    readonly ballastBytes: number
    readonly scrubBytesPerSecond?: number
    readonly verifyAtStartBytesMax?: number
  }
  readonly kvStoreConfig: ServiceConfig
  readonly distWorkerConfig: ServiceConfig & DistDefaults
  readonly inboxStoreConfig: ServiceConfig & InboxDefaults
  readonly retainStoreConfig: ServiceConfig
  readonly limits: {
    readonly valueBytesMax: number
    readonly liveFiltersMax: number
    readonly memoryBytes?: number | null
  }
  readonly topics: TopicLimits
  readonly log: { readonly level: 'debug' | 'info' | 'warn' | 'error' | 'silent' }
}

export interface ServiceConfig {
  readonly attributes: Readonly<Record<string, string>>
  readonly balanceConfig: {
    /** Null selects the default balancers. */
    readonly balancers: readonly GivenBalancer[] | null
    readonly bootstrapDelayMs: number
    readonly retryDelayMs: number
    readonly zombieProbeDelayMs: number
  }
}

export interface TlsPaths {
  readonly ca: string
  readonly cert: string
  readonly key: string
  readonly clientCert?: string | undefined
  readonly clientKey?: string | undefined
  readonly passphraseFile?: string | undefined
}
