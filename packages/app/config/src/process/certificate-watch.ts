/** Warns daily before the certificate expires. Open connections outlive it, so expiry would otherwise go unnoticed. */
import { X509Certificate } from 'node:crypto'
import type { Clock, Log, Timers } from '@base-kv/base/internal'

const DAY_MS = 24 * 3_600_000
const NEAR_MS = 14 * DAY_MS

/** @param certificate PEM @returns a function that stops the watch */
export function watchCertificate(
  certificate: Uint8Array,
  { clock, timers, log }: { readonly clock: Clock; readonly timers: Timers; readonly log: Log },
): () => void {
  const validTo = new Date(new X509Certificate(certificate).validTo)
  let cancel = (): void => {}
  const check = (): void => {
    const leftMs = validTo.getTime() - clock.wallMs()
    const until = validTo.toISOString()
    if (leftMs <= 0) log.error('the certificate has expired: replace tls.cert and tls.key', { until })
    else if (leftMs < NEAR_MS) log.warn('the certificate expires soon: replace tls.cert and tls.key', { until })
    cancel = timers.after(DAY_MS, check)
  }
  check()
  return () => cancel()
}
