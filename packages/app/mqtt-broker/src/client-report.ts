/** Describes a connection to a node that asks for an operator. */
import type { ConnectedClient } from './server/server-types.ts'

/** live.proto specifies it. */
const SUBSCRIPTION_BYTES_MAX = 256 * 1024
/** Protobuf's tags, lengths and the QoS. */
const FIELD_BYTES = 12

export interface Peer {
  readonly address: string | undefined
  readonly port: number | undefined
  /** The listener's protocol. */
  readonly transport: string
}

export function reportOf({ client, subscriptions, ...state }: ConnectedClient, peer: Peer | undefined, user = '') {
  const { address = '', port = 0, transport = '' } = peer ?? {}
  // A listener on all addresses sees IPv4 clients in their IPv6 form.
  const host = address.replace(/^::ffff:(?=[\d.]+$)/, '')
  let room = SUBSCRIPTION_BYTES_MAX
  return {
    ...state,
    address: `${host.includes(':') ? `[${host}]` : host}:${port}`,
    transport,
    user,
    protocolLevel: client.version,
    subscriptions: subscriptions.filter(({ filter }) => (room -= Buffer.byteLength(filter) + FIELD_BYTES) >= 0),
    subscriptionCount: subscriptions.length,
  }
}
