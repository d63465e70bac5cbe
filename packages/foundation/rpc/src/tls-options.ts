import { KvError } from '@base-kv/base'
import { createPrivateKey } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { createSecureContext } from 'node:tls'
import { parseCertificates } from './certificates.ts'

/** PEM data for mutual TLS. It is read for each new connection, so getters can supply renewed certificates. */
export interface TlsOptions {
  readonly ca: Buffer
  readonly cert: Buffer
  readonly key: Buffer
  /** For the connections that a node opens. Default: `cert` and `key`. */
  readonly clientCert?: Buffer | undefined
  readonly clientKey?: Buffer | undefined
}

/** A client that authenticates with a token needs only the CA. */
export type ClientTlsOptions = Pick<TlsOptions, 'ca'> &
  Partial<TlsOptions> & {
    /** The passphrase of an encrypted `key`. */
    readonly passphrase?: string | undefined
  }

/** What this side presents as a client. */
export const clientKeyPair = (tls: ClientTlsOptions): { cert: Buffer | undefined; key: Buffer | undefined } =>
  tls.clientCert ? { cert: tls.clientCert, key: tls.clientKey } : { cert: tls.cert, key: tls.key }

export const tlsError = (cause: unknown): KvError =>
  new KvError('BadConfig', `the TLS files cannot be used: ${(cause as Error).message}`, {
    hint: 'tls.ca, tls.cert and tls.key must be PEM files, and the key must match the certificate',
    cause,
  })

export interface TlsFiles {
  readonly ca: string
  readonly cert: string
  readonly key: string
  readonly clientCert?: string | undefined
  readonly clientKey?: string | undefined
  /** Holds the passphrase of the encrypted keys. */
  readonly passphraseFile?: string | undefined
}

/**
 * Reads the PEM files and checks that they can be used together.
 * @throws KvError BadConfig
 */
export function readTls(files: TlsFiles): Promise<TlsOptions>
export function readTls(files: Pick<TlsFiles, 'ca'> & Partial<TlsFiles>): Promise<ClientTlsOptions>
export function readTls(files: Partial<TlsFiles>): Promise<Partial<TlsOptions>> {
  return readTlsSection('tls', files)
}

/**
 * @param section the prefix of the settings that name the files
 * @throws KvError BadConfig
 */
export async function readTlsSection(section: string, files: Partial<TlsFiles>): Promise<Partial<TlsOptions>> {
  const hint = 'name a readable PEM file'
  const read = (name: keyof TlsFiles, path: string): Promise<Buffer> =>
    readFile(path).catch((cause: unknown) => {
      const advice = name === 'passphraseFile' ? 'name a readable file' : hint
      throw new KvError('BadConfig', `cannot read ${section}.${name} "${path}"`, { hint: advice, cause })
    })
  const passphrase = files.passphraseFile && String(await read('passphraseFile', files.passphraseFile))
  const tls: { -readonly [Name in keyof TlsOptions]?: Buffer } = {}
  for (const name of ['ca', 'cert', 'key', 'clientCert', 'clientKey'] as const) {
    const path = files[name]
    if (path === undefined) continue
    const pem = await read(name, path)
    const setting = `${section}.${name} "${path}"`
    const isKey = name === 'key' || name === 'clientKey'
    if (isKey ? pem.length === 0 : parseCertificates(pem).length === 0)
      throw new KvError('BadConfig', `${setting} is empty or is not valid PEM`, { hint })
    tls[name] = isKey ? decrypted(pem, passphrase, { setting, section, name }) : pem
  }
  try {
    requireOwnKey(`${section}.key`, tls.cert, tls.key)
    requireOwnKey(`${section}.clientKey`, tls.clientCert, tls.clientKey)
    createSecureContext(tls)
    if (tls.clientCert) createSecureContext({ cert: tls.clientCert, key: tls.clientKey })
  } catch (cause) {
    throw new KvError('BadConfig', `the TLS files cannot be used: ${(cause as Error).message}`, {
      hint: `the ${section} settings must name PEM files, and each key must match its certificate`,
      cause,
    })
  }
  return tls
}

/** OpenSSL names no setting in its error, and compares a key with its certificate only if their types are the same. */
function requireOwnKey(setting: string, cert: Buffer | undefined, key: Buffer | undefined): void {
  if (!cert || !key) return
  const privateKey = createPrivateKey(key)
  const at = parseCertificates(cert).findIndex((one) => one.checkPrivateKey(privateKey))
  if (at < 0) throw new Error(`${setting} does not match its certificate`)
  if (at > 0)
    throw new Error(`${setting} matches certificate ${at + 1} of the chain; put that certificate first, before its CAs`)
}

interface Decryption {
  readonly pem: Buffer
  readonly passphrase: string
  readonly key?: Buffer
  /** Why there is no key. */
  readonly cause?: unknown
}

/** The last attempt for each setting. Decryption blocks the thread, and a reload that fails is retried every second. */
const decryptions = new Map<string, Decryption>()

function decrypted(
  pem: Buffer,
  passphrase: string | undefined,
  { setting, section, name }: Readonly<Record<'setting' | 'section' | 'name', string>>,
): Buffer {
  if (!/BEGIN ENCRYPTED PRIVATE KEY|Proc-Type: 4,ENCRYPTED/.test(pem.toString())) return pem
  const hint = `put its passphrase on the first line of a file, and name that file in ${section}.passphraseFile${section === 'tls' ? ' or --tls-passphrase-file' : ''}`
  if (passphrase === undefined) throw new KvError('BadConfig', `${setting} is encrypted`, { hint })
  const last = decryptions.get(`${section}.${name}`)
  const result = last?.pem.equals(pem) && last.passphrase === passphrase ? last : decrypt(pem, passphrase)
  decryptions.set(`${section}.${name}`, result)
  if (result.key) return result.key
  throw new KvError('BadConfig', `the passphrase does not decrypt ${setting}`, { hint, cause: result.cause })
}

function decrypt(pem: Buffer, passphrase: string): Decryption {
  try {
    const key = createPrivateKey({ key: pem, passphrase: passphrase.split(/\r?\n/)[0] })
    return { pem, passphrase, key: Buffer.from(key.export({ type: 'pkcs8', format: 'pem' })) }
  } catch (cause) {
    return { pem, passphrase, cause }
  }
}
