/** Makes certificates for tests: the few pieces of DER that X.509 needs, signed with a P-256 key. */
import { generateKeyPairSync, type KeyObject, randomBytes, sign } from 'node:crypto'
import type { TlsOptions } from '../src/index.ts'

const der = (tag: number, ...parts: Uint8Array[]): Buffer => {
  const content = Buffer.concat(parts)
  const length = content.length
  const head = length < 128 ? [length] : length < 256 ? [0x81, length] : [0x82, length >> 8, length & 255]
  return Buffer.concat([Buffer.from([tag, ...head]), content])
}
const sequence = (...parts: Uint8Array[]): Buffer => der(0x30, ...parts)
const oid = (hex: string): Buffer => der(0x06, Buffer.from(hex, 'hex'))
const name = (common: string): Buffer =>
  common === '' ? sequence() : sequence(der(0x31, sequence(oid('550403'), der(0x0c, Buffer.from(common)))))
const time = (date: Date): Buffer => der(0x18, Buffer.from(date.toISOString().replace(/[-:T]|\.\d+/g, '')))
const ecdsaSha256 = sequence(oid('2a8648ce3d040302'))
const extension = (id: string, value: Buffer): Buffer => sequence(oid(id), der(0x04, value))

interface Made {
  readonly common: string
  readonly pem: Buffer
  readonly key: KeyObject
}

export interface CertificateOptions {
  /** Default "node". Empty: no subject. */
  readonly commonName?: string
  readonly withIp?: boolean
  readonly dnsNames?: readonly string[]
  readonly uris?: readonly string[]
  /** Until it expires. Default 1. */
  readonly days?: number
  readonly usage?: 'serverAuth' | 'clientAuth'
}

function make(common: string, issuer: Made | undefined, options: CertificateOptions & { isCa?: boolean }): Made {
  const { withIp = true, dnsNames = ['localhost'], uris = [], days = 1, usage, isCa } = options
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const day = 86_400_000
  const names = [
    ...dnsNames.map((one) => der(0x82, Buffer.from(one))),
    ...uris.map((one) => der(0x86, Buffer.from(one))),
    ...(withIp ? [der(0x87, Buffer.from([127, 0, 0, 1]))] : []),
  ]
  const extensions = [
    isCa ? extension('551d13', sequence(der(0x01, Buffer.from([0xff])))) : extension('551d11', sequence(...names)),
    ...(usage ? [extension('551d25', sequence(oid(`2b060105050703${usage === 'serverAuth' ? '01' : '02'}`)))] : []),
  ]
  const body = sequence(
    der(0xa0, der(0x02, Buffer.from([2]))),
    der(0x02, Buffer.concat([Buffer.from([1]), randomBytes(8)])),
    ecdsaSha256,
    name(issuer?.common ?? common),
    sequence(time(new Date(Date.now() - day)), time(new Date(Date.now() + days * day))),
    name(common),
    publicKey.export({ type: 'spki', format: 'der' }),
    der(0xa3, sequence(...extensions)),
  )
  const signature = sign('sha256', body, issuer?.key ?? privateKey)
  const certificate = sequence(body, ecdsaSha256, der(0x03, Buffer.from([0]), signature))
  const text = certificate.toString('base64').replace(/.{64}(?!$)/g, '$&\n')
  const pem = Buffer.from(`-----BEGIN CERTIFICATE-----\n${text}\n-----END CERTIFICATE-----\n`)
  return { common, pem, key: privateKey }
}

export interface Authority {
  readonly pem: Buffer
  /** For 127.0.0.1 and localhost, by default. `ca` is this CA alone. */
  issue(options?: CertificateOptions): TlsOptions
  intermediate(common: string, days?: number): Authority
}

export function authority(common: string, days = 1, parent?: Made): Authority {
  const ca = make(common, parent, { days, isCa: true })
  return {
    pem: ca.pem,
    issue(options = {}) {
      const made = make(options.commonName ?? 'node', ca, options)
      return { ca: ca.pem, cert: made.pem, key: Buffer.from(made.key.export({ type: 'pkcs8', format: 'pem' })) }
    },
    intermediate: (name, ownDays) => authority(name, ownDays, ca),
  }
}
