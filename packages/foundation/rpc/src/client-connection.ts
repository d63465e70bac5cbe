/**
 * One grpc-js channel, used for a single connection, and its watchdog.
 *
 * A peer that is paused or partitioned leaves a connection that neither works nor breaks. While calls are open and no
 * byte arrives, the watchdog pings; after `stuckMs` of silence it drops the connection. Unlike the keepalive of grpc-js,
 * it counts any byte as a sign of life and discounts time for which this process was paused.
 */
import { KvError, limits } from '@base-kv/base'
import grpc from '@grpc/grpc-js'
import type { ClientHttp2Session } from 'node:http2'
import { isDeepStrictEqual } from 'node:util'
import type { ChannelOptions } from './channel-types.ts'
import { dial, dialError } from './dial.ts'
import { sessionOf } from './grpc-internals.ts'
import { SilenceWatch } from './silence-watch.ts'
import { clientKeyPair } from './tls-options.ts'
import { WriteBacklog } from './write-backlog.ts'

const STUCK_MS = 2000
const WINDOW_BYTES = 1024 * 1024
/** A connection cannot be pinged after GOAWAY, so its remaining calls get this many times `stuckMs`. */
const DRAINING_FACTOR = 3
/** A connection has 2^30 stream IDs and is replaced well before they run out. */
const CALLS_MAX = 500_000_000

interface OpenCall {
  abandon(reason: string): void
}

export interface ClientConnectionDeps {
  onConnected(): void
  onDialFailed(error: KvError): void
  onClosed(): void
}

export class ClientConnection {
  readonly channel: grpc.Channel
  /** The server sent GOAWAY with an error code, which Node.js copies to streams that the server may have processed. */
  wasAborted = false
  readonly backlog = new WriteBacklog()
  readonly #address: string
  readonly #options: ChannelOptions
  readonly #deps: ClientConnectionDeps
  readonly #stuckMs: number
  readonly #silence: SilenceWatch
  readonly #abort = new AbortController()
  readonly #calls = new Set<OpenCall>()
  readonly #dialledWith: Buffer | undefined
  #callCount = 0
  #isConnected = false
  #isRetired = false
  #isDestroyed = false
  #session: ClientHttp2Session | undefined
  #socketError: Error | undefined
  #dialError: KvError | undefined
  #timer: NodeJS.Timeout | undefined
  #bytesRead = 0
  #isPinging = false

  /** @throws if the address is malformed */
  constructor(address: string, options: ChannelOptions, deps: ClientConnectionDeps) {
    this.#address = address
    this.#options = options
    this.#deps = deps
    this.#dialledWith = this.#certificate
    this.#stuckMs = options.stuckMs ?? STUCK_MS
    this.#silence = new SilenceWatch(this.#stuckMs)
    this.channel = dial(address, {
      tls: options.tls,
      resolvedFrom: options.resolvedFrom,
      windowBytes: options.windowBytes ?? WINDOW_BYTES,
      replyBytesMax: options.replyBytesMax ?? limits.raftFrameBytesMax,
      signal: this.#abort.signal,
      onSocketError: (error) => void (this.#socketError ??= error),
    })
    this.#followState()
  }

  get takesCalls(): boolean {
    return !this.#isRetired
  }

  get hasOpenCalls(): boolean {
    return this.#calls.size > 0
  }

  add(call: OpenCall): void {
    this.#calls.add(call)
    if (++this.#callCount >= CALLS_MAX) this.#retire()
    if (this.#timer !== undefined) return
    this.#silence.restart()
    this.#timer = setInterval(() => this.#check(), Math.min(this.#stuckMs, this.#connectTimeoutMs) / 8).unref()
  }

  /** A replaced certificate stays in use until the server refuses it, because the new one may be faulty. */
  remove(call: OpenCall, error?: KvError | null): void {
    this.#calls.delete(call)
    const isRefused = error?.code === 'Unauthenticated' || (error?.code === 'PermissionDenied' && this.#options.isNode)
    const isOutdated = isRefused && !isDeepStrictEqual(this.#dialledWith, this.#certificate)
    if (this.#isRetired || isOutdated) this.#retire()
  }

  /** The error for a call that grpc-js failed before it had a connection. */
  notConnected(details: string): KvError {
    if (this.#isConnected) return new KvError('Unreachable', `the connection to ${this.#address} has closed`)
    if (this.#dialError === undefined) {
      this.#isRetired = true
      this.#dialError = dialError(this.#address, this.#options.tls, details, this.#socketError)
      this.#deps.onDialFailed(this.#dialError)
    }
    return this.#dialError
  }

  /** Fails the open calls and releases the socket. */
  destroy(reason: string): void {
    if (this.#isDestroyed) return
    this.#isDestroyed = true
    this.#isRetired = true
    clearInterval(this.#timer)
    const session = this.#session
    if (session === undefined) this.#abort.abort()
    else {
      // The caller may be running inside the HTTP/2 parser. Node.js would then free streams that the parser still uses.
      setImmediate(() => {
        session.destroy()
        this.#abort.abort()
      })
    }
    for (const call of this.#calls) call.abandon(reason)
    this.channel.close()
    this.#deps.onClosed()
  }

  /** The certificate that identifies this side. A token takes precedence over it. */
  get #certificate(): Buffer | undefined {
    const { tls, token, currentToken } = this.#options
    if (!tls || token || currentToken) return undefined
    try {
      return clientKeyPair(tls).cert
    } catch {
      // The caller's getter may fail while a file is replaced. A handshake reports that.
      return this.#dialledWith
    }
  }

  get #connectTimeoutMs(): number {
    return this.#options.connectTimeoutMs ?? this.#stuckMs
  }

  #followState(): void {
    const { READY, TRANSIENT_FAILURE, SHUTDOWN } = grpc.connectivityState
    const state = this.channel.getConnectivityState(false)
    if (this.#isConnected || state === TRANSIENT_FAILURE || state === SHUTDOWN) {
      this.#isRetired = true
      // grpc-js is in the middle of a state change.
      queueMicrotask(() => this.#retire())
      return
    }
    if (state === READY) {
      this.#isConnected = true
      // grpc-js stores the session just after it reports the state.
      queueMicrotask(() => {
        this.#session = sessionOf(this.channel)
        this.#session?.on('goaway', (code) => (this.wasAborted ||= code !== 0))
      })
      this.#deps.onConnected()
    }
    this.channel.watchConnectivityState(state, Infinity, () => this.#followState())
  }

  #retire(): void {
    this.#isRetired = true
    if (this.#calls.size === 0) this.destroy('the connection was closed')
  }

  #check(): void {
    const session = this.#session
    const bytesRead = session?.destroyed === false ? (session.socket?.bytesRead ?? 0) : 0
    const hasDrained = session?.destroyed === false && this.backlog.hasDrained(session)
    if (bytesRead !== this.#bytesRead || hasDrained) this.#silence.received()
    this.#bytesRead = bytesRead
    const silentMs = this.#silence.silentMs()

    if (!this.#isConnected) {
      if (silentMs < this.#connectTimeoutMs) return
      const reason = `did not answer within ${this.#connectTimeoutMs} ms`
      this.#deps.onDialFailed(new KvError('Unreachable', `${this.#address} ${reason}`))
      this.destroy(`the node ${reason}`)
    } else if (this.#calls.size === 0 || session === undefined) {
      clearInterval(this.#timer)
      this.#timer = undefined
    } else if (silentMs >= this.#stuckMs * (session.closed ? DRAINING_FACTOR : 1)) {
      const reason = `nothing was received for ${Math.round(silentMs)} ms`
      this.#options.log?.debug('dropping a stuck connection', { address: this.#address, reason })
      this.destroy(reason)
    } else if (silentMs >= this.#stuckMs / 2 && !this.#isPinging && !session.destroyed) {
      this.#isPinging = session.ping(() => (this.#isPinging = false))
    }
  }
}
