/** Verifies one JSON Web Token with `jose`, and explains a refusal. No message quotes the token. */
import { KvError } from '@base-kv/base'
import type { JWTPayload, ProtectedHeaderParameters } from 'jose'
import type { Issuer } from './issuers.ts'
import type { KeySet } from './key-set.ts'

const TOKEN_CHARS_MAX = 16 * 1024
/** Beyond the year 30000. Such a token would never expire, which its issuer cannot have meant. */
const EXPIRY_SECONDS_MAX = 1e12
const QUOTED_CHARS_MAX = 200
/** How far the issuer's clock may be ahead. A token's expiry has no such tolerance. */
const CLOCK_SKEW_SECONDS = 60

export interface TrustedIssuer {
  readonly issuer: Issuer
  readonly keySet: KeySet
}

export interface VerifiedToken extends TrustedIssuer {
  /** The value of the issuer's `nameClaim`. */
  readonly name: string
  readonly claims: Readonly<Record<string, unknown>>
  readonly expiresMs: number
  /** The key that signed it, as `KeySet.keys` names it. */
  readonly key: string
}

export interface CheckDeps {
  readonly issuers: readonly TrustedIssuer[]
  nowMs(): number
  /** Limits how many signatures are checked at a time. */
  inTurn<T>(check: () => Promise<T>): Promise<T>
}

const refusal = (problem: string): KvError => new KvError('Unauthenticated', `the token ${problem}`)
const quoted = (value: unknown): string => (JSON.stringify(value) ?? 'none').slice(0, QUOTED_CHARS_MAX)

/** @param name of the holder, if the token was verified */
export function expiredError(expiresMs: number, name?: string): KvError {
  const holder = name === undefined ? '' : ` (issued to ${quoted(name)})`
  const message = `the token expired at ${new Date(Math.max(expiresMs, 0)).toISOString()}${holder}`
  return new KvError('Unauthenticated', message, { hint: 'get a new token from its issuer', reason: 'tokenExpired' })
}

/** @throws KvError Unauthenticated, or TryLater if the issuer's keys are not available */
export async function checkToken(token: string, deps: CheckDeps): Promise<VerifiedToken> {
  if (token.length > TOKEN_CHARS_MAX) throw refusal(`is longer than ${TOKEN_CHARS_MAX} characters`)
  const { header, claims } = await decode(token)
  const trusted = deps.issuers.find(({ issuer }) => issuer.issuer === claims.iss)
  if (!trusted) throw refusal(`has the issuer ${quoted(claims.iss)}, which is not listed under "issuers"`)
  const { issuer, keySet } = trusted
  if (!issuer.algorithms.includes(header.alg as string))
    throw refusal(`has the algorithm ${quoted(header.alg)}, which is not allowed for its issuer`)
  if (typeof claims.exp !== 'number') throw refusal('has no expiry time (the claim exp)')
  if (claims.exp > EXPIRY_SECONDS_MAX)
    throw refusal('has an expiry time in milliseconds; the claim exp must be in seconds')
  const expiresMs = claims.exp * 1_000
  if (expiresMs <= deps.nowMs()) throw expiredError(expiresMs)
  const name = claims[issuer.nameClaim]
  if (typeof name !== 'string' || name === '') throw refusal(`has no name (the claim ${issuer.nameClaim} must be text)`)

  await keySet.restored
  let { keys } = keySet
  const attempt = (): Promise<string | undefined> => signingKey(token, { header, claims }, { issuer, keys }, deps)
  const hasItsKey = (): boolean => [...keys.values()].some(({ id }) => id !== undefined && id === header.kid)
  let key = await attempt()
  // The issuer may have a new key. A source that fails is being retried anyway.
  if (key === undefined && !hasItsKey() && keySet.keys === keys && !keySet.failure) await keySet.reload()
  if (key === undefined && keySet.keys !== keys) {
    keys = keySet.keys
    key = await attempt()
  }
  if (key !== undefined) return { ...trusted, name, claims, expiresMs, key }
  if (hasItsKey()) throw refusal('has a wrong signature')
  const problem = `is not signed by a known key of its issuer${header.kid ? ` (key ID ${quoted(header.kid)})` : ''}`
  if (!keySet.failure) throw refusal(problem)
  throw new KvError('TryLater', `the token ${problem}, whose keys cannot be loaded now`, {
    hint: `the server's log says why it cannot load the keys of the issuer ${issuer.name}`,
    reason: 'issuerUnavailable',
  })
}

interface Decoded {
  readonly header: ProtectedHeaderParameters
  readonly claims: JWTPayload
}

async function decode(token: string): Promise<Decoded> {
  const { decodeJwt, decodeProtectedHeader } = await import('jose')
  try {
    return { header: decodeProtectedHeader(token), claims: decodeJwt(token) }
  } catch {
    throw refusal('is not a well-formed JSON Web Token')
  }
}

/**
 * @returns undefined if no key verifies the signature
 * @throws KvError if one does, but a claim is wrong
 */
async function signingKey(
  token: string,
  { header, claims }: Decoded,
  { issuer, keys }: { readonly issuer: Issuer; readonly keys: KeySet['keys'] },
  { nowMs, inTurn }: CheckDeps,
): Promise<string | undefined> {
  const { errors, jwtVerify } = await import('jose')
  const options = {
    algorithms: [...issuer.algorithms],
    issuer: issuer.issuer,
    audience: [...issuer.audiences],
    clockTolerance: CLOCK_SKEW_SECONDS,
    currentDate: new Date(nowMs()),
  }
  for (const [key, { id, select }] of keys) {
    if (id !== undefined && header.kid !== undefined && id !== header.kid) continue
    try {
      await inTurn(() => jwtVerify(token, select, options))
      return key
    } catch (thrown) {
      if (thrown instanceof KvError) throw thrown
      if (thrown instanceof errors.JWKSNoMatchingKey || thrown instanceof errors.JWSSignatureVerificationFailed)
        continue
      const claim = thrown instanceof errors.JWTClaimValidationFailed ? thrown.claim : undefined
      if (claim === 'aud') throw refusal(`is meant for another audience: ${quoted(claims.aud)}`)
      if (claim === 'nbf') throw refusal('is not valid yet; check the clocks')
      throw refusal(`is not valid: ${(thrown as Error).message.slice(0, QUOTED_CHARS_MAX)}`)
    }
  }
  return undefined
}
