import type { Socket } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { KvError } from '@base-kv/base'
import { isLoopback } from '@base-kv/rpc'

/**
 * Over TLS other machines may read, so that browsers and watchers need nothing; who changes something from there shows a
 * certificate, as with gRPC. This machine needs none: who is on it reaches more than the cluster.
 */
export function refuseStranger(
  method: string,
  { remoteAddress = '', authorized }: Pick<Socket, 'remoteAddress'> & Partial<Pick<TLSSocket, 'authorized'>>,
): KvError | undefined {
  if (authorized || method === 'GET' || method === 'HEAD') return undefined
  if (isLoopback(remoteAddress)) return undefined
  return new KvError('Unauthenticated', 'a client certificate is required for changes from a remote host', {
    hint: 'present a certificate signed by the CA in tls.ca (curl: --cert and --key)',
  })
}
