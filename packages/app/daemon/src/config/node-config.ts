import type { DistDefaults } from '@base-kv/dist-worker'
import type { InboxDefaults } from '@base-kv/inbox-store'
import type { TopicLimits } from '@base-kv/topics'
import type { Origin } from './origin.ts'

/** What a node is started with: every value checked, defaults filled in, paths absolute. Frozen. */
export interface NodeConfig {
  readonly node: { readonly name: string; readonly zone?: string | null; readonly machine?: string | null }
  readonly cluster: {
    readonly name: string
    /** `host:port` of nodes to meet, this one may be among them; empty for a cluster of one. */
    readonly seeds: readonly string[]
    readonly secret: string | null
    readonly deadKeptMs: number
  }
  /** How many empty nodes form the first range. */
  readonly bootstrap: { readonly expect: number }
  readonly stores: readonly string[]
  readonly plugins: readonly GivenPlugin[]
  readonly dataDir: string
  readonly rpc: {
    readonly bind: string
    /** What peers and clients dial; null: `bind`. */
    readonly advertise: string | null
  }
  readonly admin: { readonly bind: string; readonly keys?: boolean | null }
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
    readonly ballastBytes: number
    readonly logEngine?: 'leveldb' | 'journal'
    readonly scrubBytesPerSecond?: number
    readonly logCacheBytes: number
  }
  readonly kvStoreConfig: ServiceConfig
  readonly distWorkerConfig: ServiceConfig & DistDefaults
  readonly inboxStoreConfig: ServiceConfig & InboxDefaults
  readonly retainStoreConfig: ServiceConfig
  readonly limits: { readonly valueBytesMax: number; readonly liveFiltersMax: number }
  readonly topics: TopicLimits
  readonly log: { readonly level: 'debug' | 'info' | 'warn' | 'error' | 'silent' }
}

export interface GivenPlugin {
  /** `npm:<package>#<export>` */
  readonly name: string
  /** Where the package is looked for, and upwards. */
  readonly folder: string
  readonly origin: Origin
}

/** Of the stores of one service. */
export interface ServiceConfig {
  readonly attributes: Readonly<Record<string, string>>
  readonly balanceConfig: {
    /** Null: those that are on by default. */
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
}

export interface GivenBalancer {
  readonly name: string
  readonly origin: Origin
  /** None: its default rules. */
  readonly rules: readonly GivenRule[]
}

export interface GivenRule {
  readonly key: string
  readonly value: unknown
  readonly origin: Origin
}
