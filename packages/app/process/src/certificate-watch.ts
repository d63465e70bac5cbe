/** Warns daily before a certificate expires. Open connections outlive it, so expiry would otherwise go unnoticed. */
import type { Clock, Log, Timers } from '@base-kv/base'
import { describeCertificate, expiryMsOf, firstToExpire, parseCertificates } from '@base-kv/rpc'

const DAY_MS = 24 * 3_600_000
export const EXPIRY_NEAR_MS = 14 * DAY_MS

/**
 * @param chain PEM; the certificate in it that expires first counts
 * @param setting names the file, for the log
 * @returns a function that stops the watch
 */
export function watchCertificate(
  chain: Uint8Array,
  { clock, timers, log }: { readonly clock: Clock; readonly timers: Timers; readonly log: Log },
  setting = 'tls.cert',
): () => void {
  const first = firstToExpire(parseCertificates(Buffer.from(chain)))
  if (!first) return () => {}
  const expiryMs = expiryMsOf(first)
  const fields = { setting, subject: describeCertificate(first), until: new Date(expiryMs).toISOString() }
  const [what, advice] = first.ca ? ['a CA', 'renew it, or replace the CA'] : ['the', 'replace it and its key']
  let cancel = (): void => {}
  const check = (): void => {
    const leftMs = expiryMs - clock.wallMs()
    if (leftMs <= 0) log.error(`${what} certificate has expired: ${advice}`, fields)
    else if (leftMs < EXPIRY_NEAR_MS) log.warn(`${what} certificate expires soon: ${advice}`, fields)
    cancel = timers.after(leftMs > 0 ? Math.min(leftMs, DAY_MS) : DAY_MS, check)
  }
  check()
  return () => cancel()
}
