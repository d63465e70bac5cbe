/** Reads the public keys of a token issuer from a file or a JWKS server. */
import { createPublicKey, type webcrypto } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { resolve } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { KvError } from '@base-kv/base'
import type { Issuer, KeySource } from './issuers.ts'

/** The type of Node.js lacks members of RFC 7517, such as `kid`. */
type JsonWebKey = Omit<webcrypto.JsonWebKey, 'alg'> & Readonly<Record<string, unknown>>

const FETCH_WITHIN_MS = 5_000
const BYTES_MAX = 1024 * 1024
const KEYS_MAX = 100
const RSA_BITS_MIN = 2048
const KEY_TYPES: ReadonlySet<string> = new Set(['RSA', 'EC', 'OKP'])
const PEM_BLOCK = /-----BEGIN ([A-Z ]*PUBLIC KEY|CERTIFICATE)-----[^-]+-----END \1-----/g

export const NO_KEYS = `has no public key for signatures, so all its tokens are refused; RSA needs ${RSA_BITS_MIN} bits, and key_ops must include "verify"`

/**
 * @param directory where a relative path starts
 * @returns the text for `parseKeys`
 */
export const readKeys = (source: KeySource, directory: string): Promise<string> =>
  'file' in source ? readFile(resolve(directory, source.file), 'utf8') : download(source.url)

/** Whether the text has only comments, as a PEM file does once its last key is removed. */
export const hasNoContent = (text: string): boolean => text.replaceAll(/#.*/g, '').trim() === ''

/**
 * Accepts a JWKS, one JWK, or PEM keys and certificates. Keys that may not or cannot verify a signature are skipped.
 * @returns no keys if the issuer has withdrawn them all
 * @throws if the text is not a set of keys, or if all the keys that might be usable are malformed
 */
export function parseKeys(text: string): JsonWebKey[] {
  if (hasNoContent(text)) return []
  const given: readonly (string | JsonWebKey)[] = text.match(PEM_BLOCK) ?? jwksOf(text)
  const results = given.map(publicJwkOf)
  const keys = results.filter((key) => typeof key !== 'string')
  // Beside a usable key, a malformed one must not hold up a rotation (RFC 7517, section 5).
  if (keys.length === 0 && results.includes('malformed')) throw new Error('it has a malformed key, and no usable one')
  if (keys.length > KEYS_MAX) throw new Error(`it has more than ${KEYS_MAX} keys`)
  return keys
}

/**
 * A JWKS server may be down for a while, but a file must be usable.
 * @param inUse issuers whose files are skipped, so that a fault in one of them does not hold up a revocation
 * @returns warnings
 * @throws KvError BadConfig
 */
export async function checkKeyFiles(
  issuers: readonly Issuer[],
  directory: string,
  inUse: readonly Issuer[] = [],
): Promise<string[]> {
  const warnings: string[] = []
  for (const { name, keys } of issuers) {
    if (!('file' in keys) || inUse.some((known) => isDeepStrictEqual(known.keys, keys))) continue
    try {
      if (parseKeys(await readKeys(keys, directory)).length === 0) warnings.push(`the issuer ${name} ${NO_KEYS}`)
    } catch (cause) {
      throw new KvError('BadConfig', `cannot use issuers.${name}.keysFile "${keys.file}": ${failureOf(cause)}`, {
        hint: 'name a file with a JWKS, or with public keys in PEM format',
        cause,
      })
    }
  }
  return warnings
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
  const text = Buffer.concat(chunks).toString()
  if (hasNoContent(text)) throw new Error('the server sent an empty response')
  return text
}

function jwksOf(text: string): JsonWebKey[] {
  try {
    const parsed = JSON.parse(text.trim()) as JsonWebKey
    if (Array.isArray(parsed.keys)) return parsed.keys as JsonWebKey[]
    // Servers written in Go encode an empty list as null.
    if (parsed.keys === null) return []
    if (parsed.kty !== undefined) return [parsed]
  } catch {
    // The error below also covers other JSON, such as a proxy's error message.
  }
  throw new Error('it is neither a JWKS nor a public key in PEM format')
}

function publicJwkOf(given: string | JsonWebKey): JsonWebKey | 'unsuitable' | 'malformed' {
  try {
    // .NET writes unset members as null, and an unset key_ops also as an empty list.
    const members = typeof given === 'string' ? [] : Object.entries(given)
    const jwk: JsonWebKey = Object.fromEntries(members.filter(([, value]) => value !== null))
    const { kty, kid, alg, use, key_ops: listed } = jwk
    const operations = [listed ?? []].flat()
    if (use === 'enc' || (operations.length > 0 && !operations.includes('verify'))) return 'unsuitable'
    if (kty && !KEY_TYPES.has(kty)) return 'unsuitable'
    const key = createPublicKey(typeof given === 'string' ? given : { key: jwk, format: 'jwk' })
    if ((key.asymmetricKeyDetails?.modulusLength ?? RSA_BITS_MIN) < RSA_BITS_MIN) return 'unsuitable'
    return { ...key.export({ format: 'jwk' }), kid, alg }
  } catch (thrown) {
    // Node.js can read some valid keys that it cannot export as a JWK, such as those on a brainpool curve.
    return (thrown as NodeJS.ErrnoException).code?.startsWith('ERR_CRYPTO_JWK_UNSUPPORTED') ? 'unsuitable' : 'malformed'
  }
}
