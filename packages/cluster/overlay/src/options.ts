/** What an overlay is made with, and what it needs of the node around it. */
import type { Clock, HostId, KvError, Log, Random, StoreId, Timers } from '@base-kv/base'
import type { ChannelOpener, TlsOptions } from '@base-kv/rpc'
import type { SwimTiming } from '@base-kv/swim'
import type { DatagramsOpener } from './datagrams.ts'
import type { FirstRangesOptions } from './first-ranges.ts'
import type { KeptFile } from './kept-file.ts'
import type { DescribedStore } from './landscape-entries.ts'
import type { PicturedStore } from './landscape-picture.ts'

export interface OverlayOptions {
  readonly host: HostId
  readonly cluster: string
  /** For how long what the dead have told is kept; default 60,000. */
  readonly deadKeptMs?: number
  /** What others dial, `host:port`. */
  readonly address: string
  /** Addresses or names of others; the own one among them does no harm. */
  readonly seeds: readonly string[]
  /** Seals what is sent; several separated by commas, the first seals. */
  readonly secret: string | null
  readonly tls?: TlsOptions
  readonly timing?: Partial<SwimTiming>
  /** Where the operators' proposals are kept; absent: in memory only. */
  readonly proposalsFile?: KeptFile
  /** How the services of this node get their first ranges; absent: others see to that. */
  readonly founding?: Omit<FirstRangesOptions, 'host'>
}

export interface OverlayDeps {
  readonly clock: Clock
  readonly timers: Timers
  readonly random: Random
  readonly log: Log
  /** The way to others; absent: the machine's network. */
  readonly openChannel?: ChannelOpener
  readonly openDatagrams?: DatagramsOpener
  /** What this node's stores say of themselves, now. */
  describe(): readonly DescribedStore[]
  /** Supplies `retired` of the landscape that has these stores. */
  retired?(stores: readonly PicturedStore[]): readonly StoreId[]
  /** Members, or the picture, or both changed. */
  onChange?(): void
  /** Operators chose something, here or elsewhere. */
  onChoices?(): void
  /** What was promised cannot be kept on the disk: the process must end. */
  onBroken?(error: KvError): void
}
