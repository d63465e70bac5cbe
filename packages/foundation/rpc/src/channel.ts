/** A client's channel to one address. It connects on first use, and again after the connection is lost. */
import { KvError } from '@base-kv/base'
import { isLoopback, parseAddress } from './address.ts'
import type { BidiEvents, CallOptions, ChannelOptions, ClientBidi, RpcChannel } from './channel-types.ts'
import { ClientCall } from './client-call.ts'
import { ClientConnection } from './client-connection.ts'
import { StreamChannel } from './stream-channel.ts'
import { askForToken, retryableWithNewToken } from './token-function.ts'
import { RENEWAL_METADATA, RENEWAL_PATH, TokenRenewal } from './token-renewal.ts'

const BACKOFF_MIN_MS = 20
const BACKOFF_MAX_MS = 500
const RENEW_WITHIN_MS = 5_000

export function openChannel(address: string, options: ChannelOptions = {}): RpcChannel {
  return new GrpcChannel(address, options)
}

class GrpcChannel extends StreamChannel {
  override readonly address: string
  readonly #options: ChannelOptions
  /** The current connection, and older ones that still have calls. */
  readonly #connections = new Set<ClientConnection>()
  readonly #renewal: TokenRenewal | undefined
  #current: ClientConnection | undefined
  #isClosed = false
  /** After a failed connection attempt, calls fail at once with its error until `#redialAt`. */
  #dialError: KvError | undefined
  #redialAt = 0
  #backoffMs = BACKOFF_MIN_MS

  constructor(address: string, options: ChannelOptions) {
    super()
    this.address = address
    this.#options = options
    const { currentToken } = options
    this.#renewal =
      currentToken &&
      new TokenRenewal({
        currentToken,
        hasOpenCalls: () => this.#current?.hasOpenCalls ?? false,
        present: (token) => this.#present(token),
      })
  }

  override bidi(path: string, events: BidiEvents, options: CallOptions = {}): ClientBidi {
    const { token, currentToken } = this.#options
    const asking = currentToken && askForToken(currentToken, options.deadlineMs)
    const call = new ClientCall(
      { ...options, address: this.address, path },
      asking ? retryableWithNewToken(events, currentToken, asking) : events,
    )
    const start = (given: string | KvError | undefined): void => {
      if (given instanceof KvError) return call.start(given)
      if (given !== undefined) this.#renewal?.sent(given)
      call.start(this.#connection(), given)
    }
    // No event may fire before the caller holds the call.
    if (asking) void asking.then(start)
    else queueMicrotask(() => start(token))
    return call
  }

  override close(): void {
    this.#isClosed = true
    this.#renewal?.stop()
    for (const connection of this.#connections) connection.destroy('the channel was closed')
  }

  /** @returns whether the server has moved the open streams to this token */
  #present(token: string): Promise<boolean> {
    const options = { path: RENEWAL_PATH, metadata: { [RENEWAL_METADATA]: '1' }, deadlineMs: RENEW_WITHIN_MS }
    return new Promise((resolve) => {
      const call = new ClientCall(
        { ...options, address: this.address },
        { onMessage() {}, onEnd: (error) => resolve(!error) },
      )
      call.write(new Uint8Array(0))
      call.end()
      call.start(this.#connection(), token)
    })
  }

  #connection(): ClientConnection | KvError {
    if (this.#isClosed) return new KvError('Unreachable', `the channel to ${this.address} is closed`)
    if (this.#current?.takesCalls) return this.#current
    if (this.#dialError !== undefined && performance.now() < this.#redialAt) return this.#dialError
    try {
      const { token, currentToken, tls } = this.#options
      if ((token ?? currentToken) === undefined || tls !== undefined || isLoopback(parseAddress(this.address).host))
        return this.#connect()
      return new KvError('Unauthenticated', `a token is not sent to ${this.address} without TLS`, {
        hint: 'give the CA certificate of the cluster',
      })
    } catch (cause) {
      // Addresses also come from other nodes, so a malformed one must not stop this process.
      return new KvError('Unreachable', `"${this.address}" is not a valid address`, {
        hint: 'correct rpc.advertise on that node, or --endpoints',
        cause,
      })
    }
  }

  #connect(): ClientConnection {
    const connection: ClientConnection = new ClientConnection(this.address, this.#options, {
      onConnected: () => {
        this.#dialError = undefined
        this.#backoffMs = BACKOFF_MIN_MS
      },
      onDialFailed: (error) => {
        this.#dialError = error
        this.#redialAt = performance.now() + this.#backoffMs
        this.#backoffMs = Math.min(2 * this.#backoffMs, BACKOFF_MAX_MS)
      },
      onClosed: () => this.#connections.delete(connection),
    })
    this.#connections.add(connection)
    this.#current = connection
    return connection
  }
}
