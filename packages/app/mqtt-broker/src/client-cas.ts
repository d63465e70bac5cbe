/** The CAs of the clients' certificates. TLS checks them only during the handshake, and a device stays connected for months. */
import type { X509Certificate } from 'node:crypto'
import type { Socket } from 'node:net'
import { TLSSocket } from 'node:tls'
import { issuerIn, parseCertificates } from '@base-kv/rpc'

/**
 * `unknown`: some CA was removed, and the certificate comes from an intermediate CA that the client sent. Node.js discards
 * those after the handshake, so only a new handshake shows where the chain leads.
 */
export type CaState = 'trusted' | 'removed' | 'unknown'

/** The CAs at one time. */
interface Bundle {
  readonly cas: readonly X509Certificate[]
  /** The subject and key of each, which stay the same when a CA's certificate is renewed. */
  readonly identities: readonly string[]
}

export class ClientCas {
  #current: Bundle = { cas: [], identities: [] }
  readonly #atHandshake = new WeakMap<Socket, Bundle>()

  /**
   * @param pem the contents of `mqtt.tls.ca`
   * @returns whether a CA was removed; handshakes in progress must then be aborted
   */
  update(pem: Buffer): boolean {
    const before = this.#current
    const cas = parseCertificates(pem)
    const identities = cas.map(
      ({ subject, publicKey }) => subject + String(publicKey.export({ type: 'spki', format: 'pem' })),
    )
    this.#current = { cas, identities }
    return !this.#includes(before)
  }

  /** Call it when a connection has completed its handshakes. */
  admit(socket: Socket): void {
    this.#atHandshake.set(socket, this.#current)
  }

  /** `trusted` also for a client without a certificate. */
  stateOf(socket: Socket | undefined): CaState {
    if (!(socket instanceof TLSSocket)) return 'trusted'
    const before = this.#atHandshake.get(socket) ?? this.#current
    const certificate = this.#includes(before) ? undefined : socket.getPeerX509Certificate()
    if (!certificate || issuerIn(this.#current.cas, certificate)) return 'trusted'
    return issuerIn(before.cas, certificate) ? 'removed' : 'unknown'
  }

  #includes(bundle: Bundle): boolean {
    return bundle === this.#current || bundle.identities.every((one) => this.#current.identities.includes(one))
  }
}
