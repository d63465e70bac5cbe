/** Creates ECDSA P-256 keys and X.509 certificates. */
import { createPrivateKey, KeyObject, webcrypto, X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
// @peculiar/x509 needs this polyfill to be loaded first.
import 'reflect-metadata'
import * as x509 from '@peculiar/x509'
import { KvError } from '@base-kv/base'
import { canonicalHost } from '@base-kv/rpc'

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' }
export const DAY_MS = 24 * 3_600_000
/** Certificates are backdated, for hosts whose clocks are slow. */
const BACKDATE_MS = 3_600_000

/** PEM. */
export interface KeyPair {
  readonly cert: string
  readonly key: string
}

export interface CertificateRequest {
  /** The common name. */
  readonly name: string
  /** DNS names and IP addresses. A certificate without any is for clients only. */
  readonly hosts?: readonly string[]
  readonly days: number
  readonly nowMs: number
}

/**
 * Without an issuer, creates a self-signed CA.
 * @throws KvError BadConfig if the issuer cannot sign
 */
export async function issueCertificate(request: CertificateRequest, issuer?: KeyPair): Promise<KeyPair> {
  const { name, hosts = [], days, nowMs } = request
  const ca = issuer && (await openIssuer(issuer, nowMs))
  const { publicKey, privateKey } = await webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify'])
  const subject = new x509.Name([{ CN: [name] }])
  const { keyCertSign, cRLSign, digitalSignature } = x509.KeyUsageFlags
  const { serverAuth, clientAuth } = x509.ExtendedKeyUsage
  const extensions: x509.Extension[] = [
    new x509.BasicConstraintsExtension(!ca, undefined, true),
    new x509.KeyUsagesExtension(ca ? digitalSignature : keyCertSign | cRLSign, true),
    await x509.SubjectKeyIdentifierExtension.create(publicKey),
  ]
  const issuerKeyId = ca?.certificate.getExtension(x509.SubjectKeyIdentifierExtension)?.keyId
  if (issuerKeyId) extensions.push(new x509.AuthorityKeyIdentifierExtension(issuerKeyId))
  if (ca)
    extensions.push(new x509.ExtendedKeyUsageExtension(hosts.length > 0 ? [serverAuth, clientAuth] : [clientAuth]))
  if (hosts.length > 0) {
    // The library misreads an IPv6 address that has a dotted IPv4 part or a zone.
    const names = [...new Set(hosts.map(canonicalHost))]
    extensions.push(
      new x509.SubjectAlternativeNameExtension(names.map((value) => ({ type: isIP(value) ? 'ip' : 'dns', value }))),
    )
  }
  const certificate = await x509.X509CertificateGenerator.create({
    subject,
    issuer: ca?.certificate.subjectName ?? subject,
    notBefore: new Date(nowMs - BACKDATE_MS),
    notAfter: new Date(Math.min(nowMs + days * DAY_MS, ca?.certificate.notAfter.getTime() ?? Infinity)),
    publicKey,
    signingKey: ca?.key ?? privateKey,
    signingAlgorithm: ALGORITHM,
    extensions,
  })
  const key = KeyObject.from(privateKey).export({ type: 'pkcs8', format: 'pem' }).toString()
  return { cert: `${certificate.toString('pem').trimEnd()}\n`, key }
}

async function openIssuer(issuer: KeyPair, nowMs: number) {
  try {
    const certificate = new X509Certificate(issuer.cert)
    const key = createPrivateKey(issuer.key)
    if (!certificate.ca) throw new Error('the certificate is not a CA')
    if (!certificate.checkPrivateKey(key)) throw new Error('the key does not match the certificate')
    if (Date.parse(certificate.validTo) <= nowMs) throw new Error('it has expired')
    if (key.asymmetricKeyDetails?.namedCurve !== 'prime256v1') throw new Error('its key is not ECDSA P-256')
    const der = key.export({ type: 'pkcs8', format: 'der' })
    return {
      certificate: new x509.X509Certificate(certificate.toString()),
      key: await webcrypto.subtle.importKey('pkcs8', der, ALGORITHM, false, ['sign']),
    }
  } catch (cause) {
    throw new KvError('BadConfig', `the CA cannot sign: ${(cause as Error).message}`, {
      hint: 'use a CA from `base-kv cert ca`',
      cause,
    })
  }
}
