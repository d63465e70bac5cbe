import { X509Certificate } from 'node:crypto'
import type { MetricFamily } from '@base-kv/http/internal'
import { reading } from './builders.ts'

export interface Certificates {
  readonly ca: Uint8Array
  readonly cert: Uint8Array
}

/** Has no series without TLS. */
export const certificateMetric = (tls: Certificates | undefined): MetricFamily => ({
  name: 'base_kv_certificate_expiry_timestamp_seconds',
  about: 'Expiry of the loaded node certificate chain, and of the longest-lived trusted CA, in Unix time',
  readings: tls
    ? [
        reading({ certificate: 'node' }, Math.min(...expiries(tls.cert))),
        // During a rotation the bundle still holds the outgoing CA.
        reading({ certificate: 'ca' }, Math.max(...expiries(tls.ca))),
      ].filter(({ value }) => Number.isFinite(value))
    : [],
})

function expiries(pem: Uint8Array): number[] {
  const blocks =
    Buffer.from(pem)
      .toString()
      .match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []
  return blocks.map((block) => Date.parse(new X509Certificate(block).validTo) / 1_000)
}
