import type { Socket } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { KvError } from '@base-kv/base/internal'
import { isLoopback } from '@base-kv/rpc/internal'

/**
 * Over TLS, remote hosts may read without a certificate, which suits browsers and monitoring. Changes require one, as
 * with gRPC. Loopback callers need none: a local user has access to more than the cluster.
 */
export function requireRemoteCertificate(
  method: string,
  { remoteAddress = '', authorized }: Pick<Socket, 'remoteAddress'> & Partial<Pick<TLSSocket, 'authorized'>>,
): KvError | undefined {
  if (authorized || method === 'GET' || method === 'HEAD') return undefined
  if (isLoopback(remoteAddress)) return undefined
  return new KvError('Unauthenticated', 'a client certificate is required for changes from a remote host', {
    hint: 'present a certificate signed by the CA in tls.ca (curl: --cert and --key)',
  })
}
