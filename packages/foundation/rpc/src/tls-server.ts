/** The server side of TLS, shared by gRPC and the admin API. */
import type { Log } from '@base-kv/base'
import { constants } from 'node:crypto'
import type { Socket } from 'node:net'
import { type Server, type TlsOptions as NodeTlsOptions, TLSSocket } from 'node:tls'
import { isLoopback } from './address.ts'
import { describeCertificate, namesOf, trustStoreOf } from './certificates.ts'
import type { Transport } from './service-table.ts'
import { throttledWarn } from './throttled-warn.ts'
import { describeTlsFailure } from './tls-diagnosis.ts'
import { tlsError, type TlsOptions } from './tls-options.ts'

const HANDSHAKE_TIMEOUT_MS = 5000

/**
 * OpenSSL does not verify the client's chain again in a resumed session, so an expired certificate would still be admitted.
 * Without tickets no session is resumed, because Node.js keeps no session cache.
 */
const contextOptions = ({ ca, cert, key }: TlsOptions, requestCert: boolean) =>
  ({
    ca: trustStoreOf(ca),
    cert,
    key,
    minVersion: 'TLSv1.2',
    secureOptions: requestCert ? constants.SSL_OP_NO_TICKET : 0,
  }) as const

/**
 * Creates a server that follows changes to `tls` and logs why handshakes fail.
 * @param clientCertificate closes connections with an invalid certificate, and if `required` those without one. By default, all are
 * accepted, and the caller decides with `transportOf`. With `none`, the server asks for no certificate.
 * @throws KvError BadConfig
 */
export function createTlsServer<T extends Server>(
  tls: TlsOptions,
  log: Log,
  create: (options: NodeTlsOptions) => T,
  clientCertificate?: 'required' | 'optional' | 'none',
): T {
  const requestCert = clientCertificate !== 'none'
  let applied = contextOptions(tls, requestCert)
  let server: T
  try {
    server = create({
      ...applied,
      requestCert,
      rejectUnauthorized: false,
      handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
    })
  } catch (cause) {
    throw tlsError(cause)
  }
  server.prependListener('connection', () => {
    if (applied.ca === trustStoreOf(tls.ca) && applied.cert === tls.cert && applied.key === tls.key) return
    applied = contextOptions(tls, requestCert)
    server.setSecureContext(applied)
  })
  const warn = throttledWarn(log)
  server.prependListener('tlsClientError', (error: NodeJS.ErrnoException & { reason?: string }, socket: TLSSocket) => {
    // A TCP health check connects and closes, which is not worth a warning.
    if (error.code !== 'ECONNRESET') {
      const isPlain = /WRONG_VERSION|HTTP_REQUEST/.test(error.code ?? '')
      const reason = isPlain ? 'the client does not use TLS' : (error.reason ?? error.message)
      warn('TLS handshake failed', { peer: socket.remoteAddress ?? 'unknown', reason })
    }
    socket.destroy()
  })
  server.prependListener('secureConnection', (socket: TLSSocket) => {
    // The identity of a connection is read once.
    socket.disableRenegotiation()
    const certificate = socket.getPeerX509Certificate()
    const peer = socket.remoteAddress ?? 'unknown'
    if (certificate === undefined) {
      if (clientCertificate !== 'required') return
      warn('rejected a client without a certificate', { peer })
      return void socket.destroy()
    }
    if (socket.authorized) return
    const code = String(socket.authorizationError)
    warn('rejected a client certificate', {
      peer,
      subject: describeCertificate(certificate),
      reason: `the certificate ${describeTlsFailure(code) ?? `is invalid (${code})`}`,
    })
    if (clientCertificate) socket.destroy()
  })
  return server
}

/** What a connection proves about its client. */
export function transportOf(socket: Socket): Transport {
  if (!(socket instanceof TLSSocket)) {
    return { isConfidential: isLoopback(socket.remoteAddress ?? '') }
  }
  // A resumed TLS 1.3 session counts as authorized even if it never had a certificate.
  const certificate = socket.authorized ? socket.getPeerX509Certificate() : undefined
  return { isConfidential: true, ...(certificate && namesOf(certificate)) }
}
