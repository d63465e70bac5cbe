import { type Clock, KvError, type Log, type Random, type Timers, limits, silentLog } from '@base-kv/base'
import {
  type ChannelOptions,
  type RpcChannel,
  type ClientTlsOptions,
  formatAddress,
  openChannel,
  parseAddress,
} from '@base-kv/rpc'
import { checkSpelling } from './check-arguments.ts'

/**
 * Read consistency. `linearizable` sees every write acknowledged before the read began. `lease` does too, without a
 * quorum round trip, provided that clock drift is bounded. `stale` reads any replica and may go backwards.
 */
export type Consistency = 'linearizable' | 'lease' | 'stale'

/** Strings are encoded as UTF-8. */
export type Bytes = Uint8Array | string

export interface ClientOptions {
  /** `host:port` of one or more nodes. The others are discovered automatically. */
  readonly endpoints: readonly string[]
  /** Service name. Default "kv.store". */
  readonly storeName?: string
  /** Enables TLS. `cert` and `key` may be omitted when `token` is given. */
  readonly tls?: ClientTlsOptions
  /** Bearer token, for a cluster with access control. Sent only over TLS or to a loopback address. */
  readonly token?: string
  /** Deadline per call or scan page, including retries. Default 5,000. */
  readonly timeoutMs?: number
  /** Time without any reachable node before calls fail with `Unreachable`. Default 1,000. */
  readonly unreachablePatienceMs?: number
  /** Time allowed to establish a connection. Default 2,000. */
  readonly connectTimeoutMs?: number
  /** Time without any traffic, including ping replies, before a connection is dropped. Default 2,000. */
  readonly stuckMs?: number
  /**
   * Time without a response before a retry. Keep it above 3,000, the time a node waits for a leader, or definite
   * rejections become unknown outcomes. Default 4,000.
   */
  readonly attemptTimeoutMs?: number
  /** Maximum value size. Set it to the cluster's `limits.valueBytesMax`. Default 1 MiB. */
  readonly valueBytesMax?: number
  /** Maximum concurrent operations; further calls fail with `TryLater`. Default 16,384. */
  readonly inFlightMax?: number
  readonly log?: Log
}

export interface CallOptions {
  readonly timeoutMs?: number
  /** Ends a data call with `Cancelled`. A write may still be applied. */
  readonly signal?: AbortSignal | undefined
}

export interface ReadOptions extends CallOptions {
  /** Default "linearizable". */
  readonly consistency?: Consistency
}

/** Injected time, randomness and network, replaceable in tests. */
export interface ClientDeps {
  readonly clock: Clock
  readonly random: Random
  readonly timers: Timers
  openChannel(address: string, options: ChannelOptions): RpcChannel
}

export interface Settings {
  readonly endpoints: readonly string[]
  readonly storeName: string
  readonly tls: ClientTlsOptions | undefined
  readonly token: string | undefined
  readonly timeoutMs: number
  readonly unreachablePatienceMs: number
  readonly connectTimeoutMs: number
  readonly stuckMs: number
  readonly attemptTimeoutMs: number
  readonly valueBytesMax: number
  readonly inFlightMax: number
  readonly log: Log
}

/** @throws KvError BadConfig */
export function readSettings(options: ClientOptions): Settings {
  if (!Array.isArray(options?.endpoints) || options.endpoints.some((text) => typeof text !== 'string')) {
    throw new KvError('BadConfig', 'endpoints must be an array of strings', {
      hint: "for example { endpoints: ['127.0.0.1:7701'] }",
    })
  }
  const endpoints = [...new Set(options.endpoints.map((text) => formatAddress(parseAddress(text))))]
  if (endpoints.length === 0)
    throw new KvError('BadConfig', 'no endpoints given', { hint: 'specify at least one host:port' })
  const settings: Settings = {
    endpoints,
    storeName: options.storeName ?? 'kv.store',
    tls: options.tls,
    token: options.token,
    timeoutMs: options.timeoutMs ?? 5_000,
    unreachablePatienceMs: options.unreachablePatienceMs ?? 1_000,
    connectTimeoutMs: options.connectTimeoutMs ?? 2_000,
    stuckMs: options.stuckMs ?? 2_000,
    attemptTimeoutMs: options.attemptTimeoutMs ?? 4_000,
    valueBytesMax: options.valueBytesMax ?? limits.valueBytesMax,
    inFlightMax: options.inFlightMax ?? limits.pipelineInFlightMax,
    log: options.log ?? silentLog,
  }
  checkSpelling(options, Object.keys(settings), 'BadConfig')
  if (settings.token !== undefined && (typeof settings.token !== 'string' || !/^[!-~]+$/.test(settings.token))) {
    throw new KvError('BadConfig', 'token must be a string of printable ASCII', { hint: 'remove any trailing newline' })
  }
  checkRange('timeoutMs', settings.timeoutMs, 1, 24 * 3_600_000)
  checkRange('unreachablePatienceMs', settings.unreachablePatienceMs, 0, 24 * 3_600_000)
  checkRange('connectTimeoutMs', settings.connectTimeoutMs, 1, 600_000)
  checkRange('stuckMs', settings.stuckMs, 50, 600_000)
  checkRange('attemptTimeoutMs', settings.attemptTimeoutMs, 50, 600_000)
  checkRange('valueBytesMax', settings.valueBytesMax, 0, limits.valueBytesCeiling)
  checkRange('inFlightMax', settings.inFlightMax, 1, limits.pipelineInFlightMax)
  return settings
}

function checkRange(name: string, value: number, least: number, most: number): void {
  if (typeof value === 'number' && value >= least && value <= most) return
  throw new KvError('BadConfig', `${name} is ${typeof value === 'string' ? 'a string' : value}`, {
    hint: `give a number from ${least} to ${most}`,
  })
}

export const realDeps: ClientDeps = {
  clock: { monotonicMs: () => performance.now(), wallMs: () => Date.now() },
  random: { below: (bound) => Math.floor(Math.random() * bound) },
  timers: {
    after(delayMs, run) {
      const timer = setTimeout(run, delayMs)
      return () => clearTimeout(timer)
    },
  },
  openChannel,
}
