/** Reads the public keys of a token issuer from a file or a JWKS server. */
import { createPublicKey, type JsonWebKey } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { resolve } from 'node:path'
import { KvError } from '@base-kv/base/internal'
import type { Issuer, KeySource } from './issuers.ts'

const FETCH_WITHIN_MS = 5_000
const BYTES_MAX = 1024 * 1024
const KEYS_MAX = 100
const RSA_BITS_MIN = 2048
const PEM_BLOCK = /-----BEGIN ([A-Z ]*PUBLIC KEY|CERTIFICATE)-----[^-]+-----END \1-----/g

/** @param directory where a relative path starts @returns the text for `parseKeys` */
export const readKeys = (source: KeySource, directory: string): Promise<string> =>
  'file' in source ? readFile(resolve(directory, source.file), 'utf8') : download(source.url)

/** Accepts a JWKS, one JWK, or PEM keys and certificates. Keys that cannot verify a signature are skipped. */
export function parseKeys(text: string): JsonWebKey[] {
  const given: readonly (string | JsonWebKey)[] = text.match(PEM_BLOCK) ?? jwksOf(text)
  const keys = given.map(publicJwkOf).filter((key) => key !== undefined)
  if (keys.length === 0) throw new Error(`it has no public key for signatures; RSA needs ${RSA_BITS_MIN} bits`)
  if (keys.length > KEYS_MAX) throw new Error(`it has more than ${KEYS_MAX} keys`)
  return keys
}

/** A JWKS server may be down for a while, but a file must be usable. @throws KvError BadConfig */
export async function checkKeyFiles(issuers: readonly Issuer[], directory: string): Promise<void> {
  for (const { name, keys } of issuers) {
    if (!('file' in keys)) continue
    try {
      parseKeys(await readKeys(keys, directory))
    } catch (cause) {
      throw new KvError('BadConfig', `cannot use issuers.${name}.keysFile "${keys.file}": ${failureOf(cause)}`, {
        hint: 'name a file with a JWKS, or with public keys in PEM format',
        cause,
      })
    }
  }
}

/** `fetch` reports the reason as the cause of its error. */
export function failureOf(thrown: unknown): string {
  const { message, cause } = thrown as Error
  const reason = cause as NodeJS.ErrnoException | undefined
  return reason?.message || reason?.code || message
}

async function download(url: string): Promise<string> {
  const headers = { accept: 'application/jwk-set+json, application/json' }
  // A redirect could lead from https to http.
  const { status, body } = await fetch(url, {
    headers,
    redirect: 'manual',
    signal: AbortSignal.timeout(FETCH_WITHIN_MS),
  })
  if (status !== 200 || !body) {
    await body?.cancel()
    throw new Error(`the server answered HTTP ${status}`)
  }
  const chunks: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of body as AsyncIterable<Uint8Array>) {
    bytes += chunk.length
    if (bytes > BYTES_MAX) throw new Error(`it is larger than ${BYTES_MAX} bytes`)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString()
}

function jwksOf(text: string): JsonWebKey[] {
  try {
    const parsed = JSON.parse(text.trim()) as JsonWebKey
    return Array.isArray(parsed.keys) ? (parsed.keys as JsonWebKey[]) : [parsed]
  } catch {
    throw new Error('it is neither a JWKS nor a public key in PEM format')
  }
}

function publicJwkOf(given: string | JsonWebKey): JsonWebKey | undefined {
  try {
    const key = createPublicKey(typeof given === 'string' ? given : { key: given, format: 'jwk' })
    const { kid, alg, use } = typeof given === 'string' ? ({} as JsonWebKey) : given
    if (use === 'enc' || (key.asymmetricKeyDetails?.modulusLength ?? RSA_BITS_MIN) < RSA_BITS_MIN) return undefined
    return { ...key.export({ format: 'jwk' }), kid, alg }
  } catch {
    return undefined
  }
}
