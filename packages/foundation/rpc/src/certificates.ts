/** Reads certificates: their names, their chains, and which of them end a chain. */
import { X509Certificate } from 'node:crypto'

const PEM_BLOCK = /-----BEGIN [A-Z0-9 ]*CERTIFICATE-----[^-]+-----END [A-Z0-9 ]*CERTIFICATE-----/g
/** OpenSSL's trust settings for the purposes serverAuth and clientAuth, in DER. */
const TRUSTED_FOR_TLS = Buffer.from('3016301406082b0601050507030106082b06010505070302', 'hex')

/** Empty if any block is malformed. */
export function parseCertificates(pem: Buffer): X509Certificate[] {
  try {
    return (pem.toString().match(PEM_BLOCK) ?? []).map((block) => new X509Certificate(block))
  } catch {
    return []
  }
}

export const expiryMsOf = ({ validTo }: X509Certificate): number => Date.parse(validTo)

/** The certificate that expires first. If several expire together, it is the first of them in the list. */
export const firstToExpire = (certificates: readonly X509Certificate[]): X509Certificate | undefined =>
  certificates.toSorted((a, b) => expiryMsOf(a) - expiryMsOf(b))[0]

/** The subject or, if that is empty, the alternative names, on one line. */
export const describeCertificate = ({ subject, subjectAltName }: X509Certificate): string =>
  (subject || subjectAltName || 'without a name').replaceAll('\n', ', ')

export interface CertificateNames {
  /** Empty unless the certificate has exactly one common name. */
  readonly commonName: string
  readonly dnsNames: readonly string[]
  readonly uris: readonly string[]
}

export function namesOf(certificate: X509Certificate): CertificateNames {
  const commonName: unknown = certificate.toLegacyObject().subject?.CN
  // Node.js writes a name with a comma or a quote as a JSON string, in which it also escapes the comma.
  const entries = certificate.subjectAltName?.split(', ') ?? []
  const named = (kind: string): string[] =>
    entries
      .filter((entry) => entry.startsWith(kind))
      .map((entry) => entry.slice(kind.length))
      .map((name) => (name.startsWith('"') ? (JSON.parse(name) as string) : name))
  return { commonName: typeof commonName === 'string' ? commonName : '', dnsNames: named('DNS:'), uris: named('URI:') }
}

export interface Chain {
  /** From the leaf upwards, as far as the issuers are known. */
  readonly links: readonly X509Certificate[]
  /** The links that come from the trusted file. Empty if the chain does not reach it. */
  readonly trusted: readonly X509Certificate[]
}

/** The chain that a peer would build. Of several certificates for one issuer, it takes the one that lasts longest. */
export function chainOf(pem: Buffer, ca: Buffer): Chain {
  const [leaf, ...sent] = parseCertificates(pem)
  const bundle = parseCertificates(ca)
  const links: X509Certificate[] = []
  for (let next = leaf; next && !links.includes(next);) {
    links.push(next)
    next = issuerIn(bundle, next) ?? (bundle.includes(next) ? undefined : issuerIn(sent, next))
  }
  return { links, trusted: links.filter((link) => bundle.includes(link)) }
}

/**
 * The first expiry, in Unix milliseconds, in the part of each chain that comes from its own file, and as `ca` in the parts that
 * come from the trusted file. A CA that no chain uses does not count, such as the outgoing one after a rotation.
 * @param files PEM, by label
 */
export function chainExpiries(
  files: Readonly<Record<string, Uint8Array | undefined>>,
  ca: Uint8Array,
): [string, number][] {
  const chains = Object.entries(files).flatMap(([label, pem]) =>
    pem ? { label, ...chainOf(Buffer.from(pem), Buffer.from(ca)) } : [],
  )
  const first = (links: readonly X509Certificate[]): number => Math.min(...links.map(expiryMsOf))
  const expiries: [string, number][] = [
    ...chains.map(({ label, links, trusted }): [string, number] => [
      label,
      first(links.filter((one) => !trusted.includes(one))),
    ]),
    ['ca', first(chains.flatMap(({ trusted }) => trusted))],
  ]
  return expiries.filter(([, expiryMs]) => Number.isFinite(expiryMs))
}

/** The candidate that signed the certificate. Of several, the one that lasts longest. */
export function issuerIn(candidates: readonly X509Certificate[], issued: X509Certificate): X509Certificate | undefined {
  const issuers = candidates.filter((one) => one.subject === issued.issuer && issued.verify(one.publicKey))
  return issuers.sort((a, b) => expiryMsOf(b) - expiryMsOf(a))[0]
}

const trustStores = new WeakMap<Buffer, { readonly pem: Buffer; readonly untilMs: number }>()

/**
 * The `ca` option for Node.js, in which an intermediate CA without its issuer also ends a chain. OpenSSL accepts only
 * self-signed certificates there, unless one has trust settings; `allowPartialTrustChain` does not reach TLS servers.
 * OpenSSL does not check the dates of such a certificate, so it loses the settings when it expires.
 * @returns the same object for as long as the result stays the same
 */
export function trustStoreOf(ca: Buffer): Buffer {
  // JavaScript callers can pass any other form of `ca` that Node.js accepts.
  if (!Buffer.isBuffer(ca)) return typeof ca === 'string' ? trustStoreOf(Buffer.from(ca)) : ca
  const known = trustStores.get(ca)
  if (known && Date.now() < known.untilMs) return known.pem
  const bundle = parseCertificates(ca)
  const anchors = bundle.filter((one) => one.ca && Date.now() < expiryMsOf(one) && !issuerIn(bundle, one))
  const blocks = ca.toString().match(PEM_BLOCK) ?? []
  const marked = bundle.map((one, at) =>
    anchors.includes(one) && !blocks[at]?.includes('BEGIN TRUSTED') ? withTrustSettings(one) : blocks[at],
  )
  const pem = anchors.length === 0 ? ca : Buffer.from(marked.join('\n'))
  trustStores.set(ca, { pem, untilMs: Math.min(...anchors.map(expiryMsOf)) })
  return pem
}

function withTrustSettings({ raw }: X509Certificate): string {
  const lines = Buffer.concat([raw, TRUSTED_FOR_TLS])
    .toString('base64')
    .match(/.{1,64}/g)
  return ['-----BEGIN TRUSTED CERTIFICATE-----', ...(lines ?? []), '-----END TRUSTED CERTIFICATE-----'].join('\n')
}
