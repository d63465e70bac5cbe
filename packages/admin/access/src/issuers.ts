/** The section `issuers` of an access file or MQTT users file: whose JSON Web Tokens are accepted. */
import { isLoopback } from '@base-kv/rpc'
import type { StrictYaml } from './strict-yaml.ts'

/** Only public-key algorithms, so that nothing in a node's files can create a token. */
const ALGORITHMS = ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512', 'EdDSA', 'Ed25519']

export type KeySource = { readonly url: string } | { readonly file: string }

export interface Issuer {
  /** Its key in the file. */
  readonly name: string
  /** The claim `iss`. */
  readonly issuer: string
  readonly audiences: readonly string[]
  readonly algorithms: readonly string[]
  readonly keys: KeySource
  /** The claim that names the holder of a token. */
  readonly nameClaim: string
}

/** @throws KvError BadConfig */
export function readIssuers(value: unknown, at: string, yaml: StrictYaml): Issuer[] {
  const issuers = [...yaml.section(value, at)].map(([name, entry]) => readIssuer(name, entry, `${at}.${name}`, yaml))
  for (const { name, issuer } of issuers) {
    const first = issuers.find((other) => other.issuer === issuer)?.name
    if (first !== name) throw yaml.invalid(`${at}.${name}`, `has the same issuer as ${first}`)
  }
  return issuers
}

function readIssuer(name: string, entry: unknown, at: string, yaml: StrictYaml): Issuer {
  const { invalid, mapping, list, text } = yaml
  const given = mapping(entry, at, ['issuer', 'audience', 'jwksUrl', 'keysFile', 'algorithms', 'nameClaim'])
  const field = (key: string): string => text(given.get(key), `${at}.${key}`)
  const algorithm = (value: unknown, itemAt: string): string => {
    if (ALGORITHMS.includes(value as string)) return value as string
    throw invalid(itemAt, `must be one of ${ALGORITHMS.join(', ')}`, 'tokens with a shared secret are not supported')
  }
  const audiences = list(given.get('audience'), `${at}.audience`, text)
  const algorithms = given.has('algorithms') ? list(given.get('algorithms'), `${at}.algorithms`, algorithm) : ALGORITHMS
  if (audiences.length === 0) throw invalid(at, 'lacks "audience"', 'give the claim aud of the tokens for this cluster')
  if (algorithms.length === 0) throw invalid(`${at}.algorithms`, 'is empty', 'omit it to allow all algorithms')
  if (given.has('jwksUrl') === given.has('keysFile')) throw invalid(at, 'needs either "jwksUrl" or "keysFile"')
  const keys = given.has('jwksUrl') ? { url: field('jwksUrl') } : { file: field('keysFile') }
  if (keys.url !== undefined && !isSafeUrl(keys.url))
    throw invalid(`${at}.jwksUrl`, 'must be an https URL without a password', 'http is accepted only for loopback')
  const nameClaim = given.has('nameClaim') ? field('nameClaim') : 'sub'
  return { name, issuer: field('issuer'), audiences, algorithms, keys, nameClaim }
}

function isSafeUrl(text: string): boolean {
  if (!URL.canParse(text)) return false
  const { protocol, hostname, username, password } = new URL(text)
  if (username || password) return false
  return protocol === 'https:' || (protocol === 'http:' && isLoopback(hostname.replaceAll(/^\[|\]$/g, '')))
}
