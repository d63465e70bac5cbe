/**
 * The only uses of private grpc-js fields. grpc-js has no options for a server's flow-control windows or stream-reset
 * limit, and its keepalive cannot distinguish a slow link from a dead one. The version is pinned, and
 * docs/adr/0004-grpc-on-grpc-js.md lists everything else that this package assumes about it.
 */
import { assert } from '@base-kv/base'
import grpc from '@grpc/grpc-js'
import type { ClientHttp2Session, Http2Server, ServerOptions } from 'node:http2'

interface ServerInternals {
  readonly commonServerOptions: ServerOptions
  readonly http2Servers: ReadonlyMap<Http2Server, unknown>
}

interface ChannelInternals {
  readonly internalChannel?: {
    createRetryingCall: unknown
    readonly createLoadBalancingCall: unknown
    readonly currentPicker?: {
      readonly subchannel?: { getRealSubchannel(): { readonly transport?: { readonly session: ClientHttp2Session } } }
    }
  }
}

/** Creates the server's connection injector with extra HTTP/2 options, and exposes the HTTP/2 server that it feeds. */
export function createInjector(
  server: grpc.Server,
  options: ServerOptions,
): { readonly injector: grpc.ConnectionInjector; readonly http2Server: Http2Server } {
  const internals = server as unknown as ServerInternals
  Object.assign(internals.commonServerOptions, options)
  const injector = server.createConnectionInjector(grpc.ServerCredentials.createInsecure())
  const [http2Server] = internals.http2Servers.keys()
  assert(http2Server !== undefined, 'grpc-js creates an HTTP/2 server for an injector')
  return { injector, http2Server }
}

/** The HTTP/2 session of a channel in the READY state. */
export function sessionOf(channel: grpc.Channel): ClientHttp2Session | undefined {
  return (channel as unknown as ChannelInternals).internalChannel?.currentPicker?.subchannel?.getRealSubchannel()
    .transport?.session
}

/**
 * Even with retries disabled, the retry layer holds each message until the previous one is written, which limits a
 * stream to one message per event-loop tick. On a busy node, Raft heartbeats would queue up after other frames.
 */
export function bypassRetryLayer(channel: grpc.Channel): grpc.Channel {
  const { internalChannel } = channel as unknown as ChannelInternals
  if (internalChannel?.createLoadBalancingCall)
    internalChannel.createRetryingCall = internalChannel.createLoadBalancingCall
  return channel
}
