/** Creates a grpc-js channel whose socket can be destroyed at any stage, and explains why a connection attempt failed. */
import { dialReason, KvError } from '@base-kv/base'
import grpc from '@grpc/grpc-js'
import { once } from 'node:events'
import { isIP, type Socket } from 'node:net'
import { checkServerIdentity, connect as connectTls, type PeerCertificate } from 'node:tls'
import { type Address, canonicalHost, formatAddress, parseAddress } from './address.ts'
import { trustStoreOf } from './certificates.ts'
import { bypassRetryLayer } from './grpc-internals.ts'
import { certificateProblem, describeTlsFailure } from './tls-diagnosis.ts'
import { clientKeyPair, type ClientTlsOptions } from './tls-options.ts'

export interface DialOptions {
  readonly tls: ClientTlsOptions | undefined
  readonly resolvedFrom: string | undefined
  readonly windowBytes: number
  readonly replyBytesMax: number
  /** Destroys the socket, whether it is connecting or connected. */
  readonly signal: AbortSignal
  /** grpc-js reports only the text of such an error. */
  onSocketError(error: Error): void
}

const SCHEME = 'base-kv'
const TARGET_OPTION = 'base-kv.target'

/** @throws if the address is malformed */
export function dial(address: string, options: DialOptions): grpc.Channel {
  const { host, port } = parseAddress(address)
  // Only the socket needs the zone of an IPv6 address. A URL or a certificate cannot contain it.
  const name = canonicalHost(host)
  const authority = formatAddress({ host: name, port })
  if (!URL.canParse(`http://${authority}`)) throw new Error('invalid host')
  grpc.experimental.registerResolver(SCHEME, PassThroughResolver)
  const channel = new grpc.Channel(`${SCHEME}:${authority}`, new SocketCredentials(name, options), {
    [TARGET_OPTION]: { host, port, signal: options.signal },
    // A retry could apply a write twice.
    'grpc.enable_retries': 0,
    'grpc.use_local_subchannel_pool': 1,
    'grpc.enable_channelz': 0,
    'grpc.enable_http_proxy': 0,
    'grpc.max_receive_message_length': options.replyBytesMax,
    'grpc-node.flow_control_window': options.windowBytes,
  })
  return bypassRetryLayer(channel)
}

/**
 * Hands the host name and the abort signal to `net.connect`. With the default resolver, a connection attempt to a host
 * that drops packets would outlive its channel by minutes and keep the process from exiting.
 */
class PassThroughResolver implements grpc.experimental.Resolver {
  readonly #listener: grpc.experimental.ResolverListener
  #target: Address | undefined

  constructor(_uri: unknown, listener: grpc.experimental.ResolverListener, options: grpc.ChannelOptions) {
    this.#listener = listener
    this.#target = options[TARGET_OPTION] as Address
  }

  static getDefaultAuthority(uri: grpc.experimental.GrpcUri): string {
    return uri.path
  }

  updateResolution(): void {
    process.nextTick(() => {
      const target = this.#target
      this.#target = undefined
      if (target) this.#listener(grpc.experimental.statusOrFromValue([{ addresses: [target] }]), {}, null, '')
    })
  }

  destroy(): void {
    this.#target = undefined
  }
}

/** Plain TCP or TLS, with the certificates that are current when the connection is made. */
class SocketCredentials extends grpc.ChannelCredentials {
  readonly #host: string
  readonly #options: DialOptions

  constructor(host: string, options: DialOptions) {
    super()
    this.#host = host
    this.#options = options
  }

  override _isSecure(): boolean {
    return this.#options.tls !== undefined
  }

  override _equals(other: grpc.ChannelCredentials): boolean {
    return other === this
  }

  override _createSecureConnector(): grpc.experimental.SecureConnector {
    return {
      connect: async (socket) => ({ socket: await this.#handshake(socket), secure: this._isSecure() }),
      // grpc-js repeats a failed attempt even after its channel has closed, and `net.connect` ignores a signal that is already aborted.
      waitForReady: async () => this.#options.signal.throwIfAborted(),
      getCallCredentials: () => grpc.CallCredentials.createEmpty(),
      destroy() {},
    }
  }

  async #handshake(socket: Socket): Promise<Socket> {
    const { tls, signal, resolvedFrom } = this.#options
    const report = (error: Error): void => this.#options.onSocketError(error)
    socket.on('error', report)
    // The signal may have been aborted between `waitForReady` and `net.connect`. grpc-js then destroys the socket.
    signal.throwIfAborted()
    if (tls === undefined) return socket
    const host = this.#host
    const name = isIP(host) === 0 ? { servername: host } : {}
    const secure = connectTls({
      socket,
      host,
      ...name,
      ca: trustStoreOf(tls.ca),
      ...clientKeyPair(tls),
      passphrase: tls.passphrase,
      ALPNProtocols: ['h2'],
      minVersion: 'TLSv1.2',
      checkServerIdentity: (dialled: string, peer: PeerCertificate) =>
        checkServerIdentity(dialled, peer) && checkServerIdentity(resolvedFrom ?? dialled, peer),
    })
    secure.on('error', report)
    await once(secure, 'secureConnect', { signal })
    return secure
  }
}

const CERTIFICATE_HINT = 'both sides need a valid certificate signed by a CA in tls.ca; see docs/security.md#set-up-tls'

/** Something listens at the address, but does not accept this side's connection or credentials. */
export const isRefusal = ({ code, reason }: KvError): boolean =>
  code === 'Unauthenticated' ||
  code === 'PermissionDenied' ||
  reason === 'handshakeFailed' ||
  reason === 'connectionClosed' ||
  reason === 'notGrpc'

/**
 * @param details the status text from grpc-js
 * @param cause the socket's error, if the TCP connection was made
 */
export function dialError(address: string, tls: ClientTlsOptions | undefined, details: string, cause?: Error): KvError {
  const reason =
    cause?.message ?? /Last error: (?:Error: )?(.*?)(?: \(\d{4}-.*|\. Resolution note.*)?$/s.exec(details)?.[1]
  const unreachable = (hint: string, why = reason ?? details, otherwise?: 'handshakeFailed'): KvError =>
    new KvError('Unreachable', `cannot reach ${address}: ${why.trim()}`, {
      hint,
      cause,
      reason: dialReason(why) ?? otherwise,
    })
  const handshakeFailed = (hint: string, why?: string): KvError => unreachable(hint, why, 'handshakeFailed')
  const rejected = (message: string): KvError =>
    new KvError('Unauthenticated', message, { hint: CERTIFICATE_HINT, cause })

  if (details.includes('getaddrinfo')) return unreachable('check that the name resolves on this machine')
  if (details.includes('AggregateError')) return unreachable('is the node running?', 'no address of the host accepts')
  if (/\bconnect E/.test(details)) return unreachable('is the node running?')
  if (tls === undefined) return handshakeFailed('does that node require TLS, or does something else listen there?')

  const code = (cause as NodeJS.ErrnoException | undefined)?.code ?? ''
  const theirs = describeTlsFailure(code, cause?.message)
  if (theirs !== undefined) return rejected(`the certificate of ${address} ${theirs}`)
  if (/WRONG_VERSION|PACKET_LENGTH/.test(code))
    return handshakeFailed('is TLS enabled on that node?', 'it does not speak TLS')
  if (/NO_APPLICATION_PROTOCOL/.test(code))
    return handshakeFailed('use the gRPC port of the node, not its admin port', 'it does not speak gRPC')
  // A server that rejects a client certificate only closes the connection, so look for the reason on this side.
  const { cert } = clientKeyPair(tls)
  const ours = cert && certificateProblem(cert, { ca: tls.ca, usages: ['clientAuth'], nowMs: Date.now() })
  if (ours) return rejected(`${address} closed the connection: the client certificate ${ours}`)
  return handshakeFailed(
    cert
      ? 'if the node is running, its log says why the TLS handshake failed'
      : 'the node may require a TLS client certificate',
  )
}
