import type { Clock, HostId, KvError, Log, Random, StoreId, Timers } from '@base-kv/base'
import type { ChannelOpener, TlsOptions } from '@base-kv/rpc'
import type { SwimTiming } from '@base-kv/swim'
import type { DatagramsOpener } from './datagrams.ts'
import type { FirstRangesOptions } from './first-ranges.ts'
import type { DurableFile } from './durable-file.ts'
import type { DescribedStore } from './landscape-entries.ts'
import type { LandscapeStore } from './landscape-builder.ts'

export interface OverlayOptions {
  readonly host: HostId
  readonly cluster: string
  /** How long a dead member's entries are kept; default 60,000. */
  readonly deadKeptMs?: number
  /** The advertised `host:port`. */
  readonly address: string
  /** Addresses or names of peers. They may include this node. */
  readonly seeds: readonly string[]
  /** Comma-separated encryption secrets. The first encrypts, and all decrypt. */
  readonly secret: string | null
  readonly tls?: TlsOptions
  readonly timing?: Partial<SwimTiming>
  /** Where operator overrides are stored; absent: in memory only. */
  readonly proposalsFile?: DurableFile
  /** Bootstrap of this node's services; absent: this node takes no part. */
  readonly bootstrap?: Omit<FirstRangesOptions, 'host'>
}

export interface OverlayDeps {
  readonly clock: Clock
  readonly timers: Timers
  readonly random: Random
  readonly log: Log
  /** The transports; by default the real network. */
  readonly openChannel?: ChannelOpener
  readonly openDatagrams?: DatagramsOpener
  /** The current descriptors of this node's stores. */
  describe(): readonly DescribedStore[]
  /** Supplies `retired` of the landscape that has these stores. */
  retired?(stores: readonly LandscapeStore[]): readonly StoreId[]
  /** Called when the membership or the landscape has changed. */
  onChange?(): void
  /** `faults` may have a new result. Nothing is called when a fault merely ends. */
  onFaults?(): void
  /** Called when an override has changed, on any node. */
  onChoices?(): void
  /** Called if the bootstrap state cannot be persisted. The process must exit. */
  onBroken?(error: KvError): void
}
