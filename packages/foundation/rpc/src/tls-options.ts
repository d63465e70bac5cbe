import { KvError } from '@base-kv/base/internal'
import { readFile } from 'node:fs/promises'
import { createSecureContext } from 'node:tls'
import { parseCertificates } from './tls-diagnosis.ts'

/** PEM data for mutual TLS. It is read for each new connection, so getters can supply renewed certificates. */
export interface TlsOptions {
  readonly ca: Buffer
  readonly cert: Buffer
  readonly key: Buffer
}

/** A client that authenticates with a token needs only the CA. */
export type ClientTlsOptions = Pick<TlsOptions, 'ca'> & Partial<TlsOptions>

export const tlsError = (cause: unknown): KvError =>
  new KvError('BadConfig', `the TLS files cannot be used: ${(cause as Error).message}`, {
    hint: 'tls.ca, tls.cert and tls.key must be PEM files, and the key must match the certificate',
    cause,
  })

export interface TlsFiles {
  readonly ca: string
  readonly cert: string
  readonly key: string
}

/** Reads the PEM files and checks that they can be used together. @throws KvError BadConfig */
export function readTls(files: TlsFiles): Promise<TlsOptions>
export function readTls(files: Pick<TlsFiles, 'ca'> & Partial<TlsFiles>): Promise<ClientTlsOptions>
export async function readTls(files: Partial<TlsFiles>): Promise<Partial<TlsOptions>> {
  const tls: { -readonly [Name in keyof TlsOptions]?: Buffer } = {}
  for (const name of ['ca', 'cert', 'key'] as const) {
    const path = files[name]
    if (path === undefined) continue
    const hint = 'name a readable PEM file'
    const pem = await readFile(path).catch((cause: unknown) => {
      throw new KvError('BadConfig', `cannot read tls.${name} "${path}"`, { hint, cause })
    })
    if (name === 'key' ? pem.length === 0 : parseCertificates(pem).length === 0) {
      throw new KvError('BadConfig', `tls.${name} "${path}" is empty or is not valid PEM`, { hint })
    }
    tls[name] = pem
  }
  try {
    createSecureContext(tls)
  } catch (cause) {
    throw tlsError(cause)
  }
  return tls
}
