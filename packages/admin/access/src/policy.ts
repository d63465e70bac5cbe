/** The access file. Parsing is strict, because an ignored `prefix` or `store` would widen a grant. */
import { createHash } from 'node:crypto'
import type { CertificateNames } from '@base-kv/rpc'
import { Identities } from './identities.ts'
import { KV_STORE, STORES } from './rules.ts'
import { strictYaml } from './strict-yaml.ts'
import { type Grant, ROLES, User } from './user.ts'

const reader = strictYaml('docs/security.md')
const { invalid, parse, contents, mapping, section, list, text } = reader

export interface Policy {
  /** By the common name of a verified client certificate. */
  readonly byCertificate: ReadonlyMap<string, User>
  /** By `hashToken`. */
  readonly byToken: ReadonlyMap<string, User>
  /** All rules for certificates, and those for JSON Web Tokens. */
  readonly identities?: Identities<User>
}

/**
 * @param file for error messages
 * @throws KvError BadConfig
 */
export function parsePolicy(yaml: string, file: string): Policy {
  const root = mapping(contents(parse(yaml, file), file), file, ['users', 'issuers'])
  if (!root.has('users')) throw invalid(file, 'lacks the key "users"')
  const identities = new Identities<User>(root.get('issuers'), file, reader)
  const byToken = new Map<string, User>()
  for (const [name, entry] of section(root.get('users'), `${file}: users`)) {
    const at = `${file}: users.${name}`
    const given = section(entry, at, ['certificates', 'tokens', 'jwt', 'grants'])
    const user = new User(name, list(given.get('grants'), `${at}.grants`, readGrant))
    identities.add(name, user, given, at)
    for (const hash of list(given.get('tokens'), `${at}.tokens`, readHash)) {
      const other = byToken.get(hash) ?? user
      if (other !== user) throw invalid(at, `shares "${hash}" with the user ${other.name}`)
      byToken.set(hash, user)
    }
  }
  return { byCertificate: identities.exactNames.commonName, byToken, identities }
}

/** @returns the user and the name that matched, or why there is none */
export function certificateUser(policy: Policy, names: CertificateNames): { owner: User; name: string } | string {
  const owner = policy.byCertificate.get(names.commonName)
  if (owner) return { owner, name: names.commonName }
  return policy.identities?.ofCertificate(names) ?? `no user has the certificate "${names.commonName}"`
}

/** The same for valid files that differ only in comments, layout and order. */
export function policyDigest(yaml: string, file: string): string {
  const canonical = (value: unknown): string => {
    if (value instanceof Map) return `{${[...value].map((entry) => entry.map(canonical).join(':')).sort()}}`
    if (!Array.isArray(value)) return JSON.stringify(value)
    // A list of one item may be written without brackets.
    return value.length === 1 ? canonical(value[0]) : `[${value.map(canonical).sort()}]`
  }
  return createHash('sha256')
    .update(canonical(contents(parse(yaml, file), file)))
    .digest('hex')
    .slice(0, 16)
}

function readGrant(value: unknown, at: string): Grant {
  const given = Object.fromEntries(mapping(value, at, ['role', 'store', 'prefix']))
  const role = choice(given.role, `${at}.role`, ROLES)
  const store = given.store === undefined ? undefined : choice(given.store, `${at}.store`, STORES)
  const prefix = given.prefix === undefined ? Buffer.alloc(0) : readPrefix(given.prefix, `${at}.prefix`)
  if ((role === 'admin' || role === 'node') && (store !== undefined || prefix.length > 0)) {
    throw invalid(at, `limits the role ${role}; only read and write take a store or a prefix`)
  }
  if (prefix.length > 0 && store !== KV_STORE) throw invalid(at, `has a prefix, which requires "store: ${KV_STORE}"`)
  return { role, store, prefix }
}

function readPrefix(value: unknown, at: string): Buffer {
  const prefix = text(value, at)
  const [, encoding, digits = ''] = /^(hex|base64):(.*)$/s.exec(prefix) ?? []
  if (encoding !== 'hex' && encoding !== 'base64') return Buffer.from(prefix)
  const bytes = Buffer.from(digits, encoding)
  if (bytes.length > 0 && bytes.toString(encoding) === (encoding === 'hex' ? digits.toLowerCase() : digits))
    return bytes
  throw invalid(at, `is not valid ${encoding}`)
}

function readHash(value: unknown, at: string): string {
  // The value is not quoted: it may be a token pasted by mistake.
  if (typeof value === 'string' && /^sha256:[0-9a-f]{64}$/.test(value)) return value
  throw invalid(at, 'is not a token hash', 'use the sha256:… line that `base-kv token create FILE` prints')
}

function choice<T extends string>(value: unknown, at: string, allowed: readonly T[]): T {
  if (allowed.includes(value as T)) return value as T
  throw invalid(at, `must be one of ${allowed.join(', ')}`)
}
