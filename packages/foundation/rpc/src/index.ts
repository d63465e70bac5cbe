/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  type Address, type BidiEvents, type BidiHandler, type BidiStream, type CallContext, type CallOptions, canonicalHost,
  certificateProblem, type ChannelOpener, type ChannelOptions, type ClientBidi, type ClientTlsOptions, createTlsServer,
  formatAddress, isLoopback, isWildcard, kvErrorFromStatus, listenError, type MemoryServer, openChannel, parseAddress,
  parseCertificates, type PeerHandlers, type PeerLink, peerService, type PeerServiceOptions, type PeerTiming,
  type Permit, readTls, type ReplyStream, type RpcChannel, type RpcServer, type RpcServerLimits, type RpcServerOptions,
  type ServerStreamHandler, type ServiceTable, startRpcServer, statusTrailers, throttledWarn, tlsError, type TlsFiles,
  type TlsOptions, type Transport, transportOf, type UnaryHandler, type UnaryReply, type Way,
} from './internal.ts'
// prettier-ignore
export {
  memoryExchange, type MemoryExchange, memoryNetwork, type MemoryNetwork, openPeerLink, type PeerLinkOptions,
} from './released.ts'
