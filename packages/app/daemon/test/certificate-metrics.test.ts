import { X509Certificate } from 'node:crypto'
import { expect, test } from '@jest/globals'
import { authority } from '../../../foundation/rpc/test/certificates.ts'
import { certificateMetric } from '../src/metrics/certificate-metrics.ts'

test('certificate expiry is exported in Unix seconds, and only with TLS', () => {
  const tls = authority('test').issue()
  const expiry = (pem: Uint8Array) => new X509Certificate(pem).validToDate.getTime() / 1_000
  expect(certificateMetric(tls).readings).toEqual([
    { labels: { certificate: 'node' }, value: expiry(tls.cert) },
    { labels: { certificate: 'ca' }, value: expiry(tls.ca) },
  ])
  expect(certificateMetric(undefined).readings).toEqual([])
})
