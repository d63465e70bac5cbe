import type { MetricFamily } from '@base-kv/http'
import { chainExpiries } from '@base-kv/rpc'
import { reading } from './builders.ts'

export interface Certificates {
  readonly ca: Uint8Array
  readonly cert: Uint8Array
  readonly clientCert?: Uint8Array | undefined
}

/** Has no series without TLS. */
export const certificateMetric = (tls: Certificates | undefined): MetricFamily => ({
  name: 'base_kv_certificate_expiry_timestamp_seconds',
  about:
    'First expiry in the chain in use, in Unix time: node for tls.cert, client for tls.clientCert, and ca for tls.ca',
  readings: tls
    ? chainExpiries({ node: tls.cert, client: tls.clientCert }, tls.ca).map(([certificate, expiryMs]) =>
        reading({ certificate }, expiryMs / 1_000),
      )
    : [],
})
