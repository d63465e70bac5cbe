/** The access file. Parsing is strict, because an ignored `prefix` or `store` would widen a grant. */
import { createHash } from 'node:crypto'
import { KV_STORE, STORES } from './rules.ts'
import { strictYaml } from './strict-yaml.ts'
import { type Grant, ROLES, User } from './user.ts'

const { invalid, parse, contents, mapping, section, list, text } = strictYaml('docs/security.md')

export interface Policy {
  /** By the common name of a verified client certificate. */
  readonly byCertificate: ReadonlyMap<string, User>
  /** By `hashToken`. */
  readonly byToken: ReadonlyMap<string, User>
}

/** Generated tokens have 256 random bits, so a fast hash without salt is enough. */
export const hashToken = (token: string): string => `sha256:${createHash('sha256').update(token).digest('hex')}`

/** @param file for error messages @throws KvError BadConfig */
export function parsePolicy(yaml: string, file: string): Policy {
  const root = mapping(contents(parse(yaml, file), file), file, ['users'])
  const policy = { byCertificate: new Map<string, User>(), byToken: new Map<string, User>() }
  if (!root.has('users')) throw invalid(file, 'lacks the key "users"')
  for (const [name, entry] of section(root.get('users'), `${file}: users`)) {
    const at = `${file}: users.${name}`
    const { certificates, tokens, grants } = Object.fromEntries(
      section(entry, at, ['certificates', 'tokens', 'grants']),
    )
    const user = new User(name, list(grants, `${at}.grants`, readGrant))
    const assign = (users: Map<string, User>, credential: string): void => {
      const other = users.get(credential) ?? user
      if (other !== user) throw invalid(at, `shares "${credential}" with the user ${other.name}`)
      users.set(credential, user)
    }
    for (const commonName of list(certificates, `${at}.certificates`, text)) assign(policy.byCertificate, commonName)
    for (const hash of list(tokens, `${at}.tokens`, readHash)) assign(policy.byToken, hash)
  }
  return policy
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
  throw invalid(at, 'is not a token hash', 'use the sha256:… line that `base-kv token create` prints')
}

function choice<T extends string>(value: unknown, at: string, allowed: readonly T[]): T {
  if (allowed.includes(value as T)) return value as T
  throw invalid(at, `must be one of ${allowed.join(', ')}`)
}
