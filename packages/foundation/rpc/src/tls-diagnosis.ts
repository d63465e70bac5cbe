/** Explains certificate faults. Every text completes a sentence that starts with "the certificate". */
import { isIP } from 'node:net'
import { canonicalHost } from './address.ts'
import { chainOf } from './certificates.ts'

const UNTRUSTED =
  'is not signed by a trusted CA: the root certificate is missing from tls.ca, or the chain is incomplete'
const usageOids = { serverAuth: '1.3.6.1.5.5.7.3.1', clientAuth: '1.3.6.1.5.5.7.3.2' } as const

/**
 * @param code from OpenSSL or Node.js
 * @returns undefined if the failure is not about the peer's certificate
 */
export function describeTlsFailure(code: string, message = ''): string | undefined {
  if (code === 'CERT_HAS_EXPIRED') return 'has expired, or its CA has'
  if (code === 'CERT_NOT_YET_VALID') return 'is not valid yet; check the clocks'
  if (code === 'INVALID_PURPOSE') {
    return 'has the wrong key usage: a node needs serverAuth and clientAuth, a client needs clientAuth'
  }
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return `has the wrong name (${message.replace(/^.*?altnames: /, '')})`
  if (/SELF_SIGNED|^UNABLE_TO_|^CERT_SIGNATURE|^CERT_UNTRUSTED/.test(code)) return UNTRUSTED
  return /^(?:CERT_|INVALID_CA|PATH_LENGTH)/.test(code) ? `is invalid (${code})` : undefined
}

export interface CertificateRequirements {
  readonly ca: Buffer
  readonly usages: readonly (keyof typeof usageOids)[]
  readonly nowMs: number
  /** The name or IP address that peers connect to. */
  readonly host?: string
}

/** Predicts why a peer would reject a certificate chain. For diagnosis only: OpenSSL makes the actual decision. */
export function certificateProblem(pem: Buffer, required: CertificateRequirements): string | undefined {
  const { links, trusted } = chainOf(pem, required.ca)
  const [leaf] = links
  if (leaf === undefined) return 'is not a PEM certificate'
  for (const link of links) {
    const subject = link === leaf ? '' : 'has a CA that '
    const from = new Date(link.validFrom)
    const to = new Date(link.validTo)
    if (required.nowMs > to.getTime()) return `${subject}expired at ${to.toISOString()}`
    if (required.nowMs < from.getTime()) return `${subject}is not valid before ${from.toISOString()}`
  }
  if (!trusted.some((link) => link.ca || link.subject === link.issuer)) return UNTRUSTED
  // A certificate without the extension may be used for anything.
  const usages = leaf.keyUsage as readonly string[] | undefined
  const missing = required.usages.filter((usage) => usages && !usages.includes(usageOids[usage]))
  if (missing.length > 0) return `has the wrong key usage: it lacks ${missing.join(' and ')}`
  const { host } = required
  if (
    host !== undefined &&
    (isIP(host) === 0 ? leaf.checkHost(host) : leaf.checkIP(canonicalHost(host))) === undefined
  ) {
    return `has the wrong name: it is valid for ${leaf.subjectAltName ?? leaf.subject}, not for ${host}`
  }
  return undefined
}
