import { type Clock, KvError, type Log, type Random, type Timers, limits, silentLog } from '@base-kv/base'
import {
  type ChannelOptions,
  type RpcChannel,
  type ClientTlsOptions,
  formatAddress,
  openChannel,
  parseAddress,
  type TokenFunction,
} from '@base-kv/rpc'
import { coerceNumber, reportUnknownFields, type UnknownField } from './arguments/coerce-arguments.ts'
import { warnOnce } from './arguments/warn-once.ts'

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
  /**
   * Bearer token, for a cluster with access control. Sent only over TLS or to a loopback address. For a token that
   * expires, give a function that returns the current one.
   */
  readonly token?: string | TokenFunction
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
  /** Maximum operations in progress; further calls wait, until their deadline. Default 16,384. */
  readonly inFlightMax?: number
  readonly log?: Log
}

export interface CallOptions {
  readonly timeoutMs?: number
  /** Ends a data call with `Cancelled`. A write may still be applied, unless the error's `applied` is `no`. */
  readonly signal?: AbortSignal | undefined
}

export interface Lifetime {
  /** Deletes the key after this time, which is at least 1,000. */
  readonly ttlMs?: number | undefined
  /** Deletes the key after this lease ends. */
  readonly lease?: { readonly key: Bytes; readonly revision: number } | undefined
  /** Keeps the key's TTL or lease, without restarting it. An absent key gets neither. Needs feature level 6. */
  readonly keepTtl?: boolean | undefined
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
  readonly token: string | TokenFunction | undefined
  readonly timeoutMs: number
  readonly unreachablePatienceMs: number
  readonly connectTimeoutMs: number
  readonly stuckMs: number
  readonly attemptTimeoutMs: number
  readonly valueBytesMax: number
  readonly inFlightMax: number
  readonly log: Log
}

type NumericOption = { [Name in keyof Settings]: Settings[Name] extends number ? Name : never }[keyof Settings]

const DEFAULT_STORE = 'kv.store'

/** Strips `http://`. It leaves `https://`, since accepting that would suggest TLS even without the `tls` option. */
const withoutScheme = (endpoint: string): string => endpoint.replace(/^http:\/\/([^/]+)\/?$/i, '$1')

/** @throws KvError BadConfig */
export function readSettings(options: ClientOptions): Settings {
  if (!Array.isArray(options?.endpoints) || options.endpoints.some((text) => typeof text !== 'string')) {
    throw new KvError('BadConfig', 'endpoints must be an array of strings', {
      hint: "for example { endpoints: ['127.0.0.1:7701'] }",
    })
  }
  const endpoints = [...new Set(options.endpoints.map((text) => formatAddress(parseAddress(withoutScheme(text)))))]
  if (endpoints.length === 0)
    throw new KvError('BadConfig', 'no endpoints given', { hint: 'specify at least one host:port' })
  const number = (name: NumericOption, fallback: number, least: number, most: number): number =>
    checkedRange(name, coerceNumber(options[name] ?? fallback, `the client option ${name}`), least, most)
  const settings: Settings = {
    endpoints,
    storeName: options.storeName ?? DEFAULT_STORE,
    tls: options.tls,
    token: checkedToken(options.token),
    timeoutMs: number('timeoutMs', 5_000, 1, 24 * 3_600_000),
    unreachablePatienceMs: number('unreachablePatienceMs', 1_000, 0, 24 * 3_600_000),
    connectTimeoutMs: number('connectTimeoutMs', 2_000, 1, 600_000),
    stuckMs: number('stuckMs', 2_000, 50, 600_000),
    attemptTimeoutMs: number('attemptTimeoutMs', 4_000, 50, 600_000),
    valueBytesMax: number('valueBytesMax', limits.valueBytesMax, 0, limits.valueBytesCeiling),
    inFlightMax: number('inFlightMax', limits.pipelineInFlightMax, 1, limits.pipelineInFlightMax),
    log: options.log ?? silentLog,
  }
  const isUnsafe = (field: UnknownField): boolean => namesService(field) || (!options.tls && asksForTls(field))
  reportUnknownFields(options, { noun: 'client option', known: Object.keys(settings), isUnsafe, code: 'BadConfig' })
  return settings
}

/** Ignoring a misspelt `storeName` would use the wrong service. The value distinguishes it from an unrelated field with a similar name. */
const namesService = ({ meant, value }: UnknownField): boolean =>
  meant === 'storeName' && typeof value === 'string' && /^\w+\.\w+$/.test(value) && value !== DEFAULT_STORE

/** Matches the names under which other clients turn on TLS or take its certificates, once their words are separated. */
const TLS_NAME =
  /(^|_)((use)?(m?tls|ssl)[a-z]*|https|secure|encrypt(ed|ion)?|(ca|(ca)?cert(ificate)?s?)(file|path)?)(_|$)/i

const isTlsField = ([name, value]: [string, unknown]): boolean =>
  Boolean(value) && TLS_NAME.test(name.replaceAll(/(?<=[a-z])(?=[A-Z])/g, '_'))

/** Ignoring such a field would connect in plain text. A misspelt `token` only gets the client rejected. */
function asksForTls({ name, meant, value }: UnknownField): boolean {
  const inner = typeof value === 'object' && value !== null ? Object.entries(value) : []
  return (
    [[name, value] as [string, unknown], ...inner].some(isTlsField) ||
    (meant === 'tls' && (value === true || 'key' in Object(value)))
  )
}

function checkedToken(token: Settings['token']): Settings['token'] {
  if (typeof token === 'function') return token
  if (token === '') warnOnce('the client option token is empty; connecting without a token')
  if (!token) return undefined
  if (typeof token === 'string' && /^[!-~]+$/.test(token)) return token
  throw new KvError('BadConfig', 'token must be a string of printable ASCII', { hint: 'remove any trailing newline' })
}

function checkedRange(name: string, value: number, least: number, most: number): number {
  if (typeof value === 'number' && value >= least && value <= most) return value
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
