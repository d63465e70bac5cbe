/** The UDP socket, on the same port as gRPC. Packets that cannot be sent are dropped. */
import { createSocket, type Socket } from 'node:dgram'
import { isIPv6 } from 'node:net'
import { KvError } from '@base-kv/base'
import { type HostNames, splitAddress } from './host-names.ts'

export interface Datagrams {
  send(to: string, bytes: Uint8Array): void
  close(): Promise<void>
}

/** @throws (rejects) KvError BadConfig when the port is taken or the address is not this machine's */
export type DatagramsOpener = (
  bind: string,
  deps: { readonly names: HostNames; onDatagram(bytes: Uint8Array): void },
) => Promise<Datagrams>

export const openDatagrams: DatagramsOpener = (bind, deps) => {
  const { host, port } = splitAddress(bind)
  const family = familyOf(host)
  const socket = openSocket(family)
  // A socket sends only within its IP version. The second one never receives: peers reply to the advertised address.
  let otherSocket: Socket | undefined
  const socketFor = (ip: string): Socket =>
    familyOf(ip) === family ? socket : (otherSocket ??= openSocket(familyOf(ip)).on('error', () => {}))
  return new Promise((resolve, reject) => {
    const failed = (error: Error): void => {
      socket.close()
      reject(
        new KvError('BadConfig', `cannot listen for gossip on UDP ${bind}: ${error.message}`, {
          hint: 'gossip uses the port of rpc.bind, TCP and UDP: give this node another one',
          cause: error,
        }),
      )
    }
    socket.once('error', failed)
    socket.bind(port, host, () => {
      socket.off('error', failed)
      // Send errors arrive here. They are ignored, since the affected probe times out.
      socket.on('error', () => {})
      socket.on('message', (bytes) => deps.onDatagram(bytes))
      resolve({
        send(to, bytes) {
          for (const target of deps.names.now(to)) {
            if (target.port > 0 && target.port < 65_536) socketFor(target.ip).send(bytes, target.port, target.ip)
          }
        },
        close() {
          otherSocket?.close()
          return new Promise((closed) => socket.close(() => closed()))
        },
      })
    })
  })
}

const familyOf = (ip: string): 4 | 6 => (isIPv6(ip) ? 6 : 4)

/** Skips the DNS lookup: host-names.ts has already resolved every name. */
const openSocket = (family: 4 | 6): Socket =>
  createSocket({ type: `udp${family}`, lookup: (ip, _options, found) => found(null, ip, family) })
