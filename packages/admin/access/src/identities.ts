/** Maps verified certificates and JSON Web Tokens to the users of an access file or MQTT users file. */
import type { CertificateNames } from '@base-kv/rpc'
import { type Issuer, readIssuers } from './issuers.ts'
import type { StrictYaml } from './strict-yaml.ts'

/** In order of precedence. `*` stands for one label of a DNS name, and never for a `/` in a URI. */
const NAME_KINDS = {
  commonName: { place: 'end', excluded: undefined },
  uri: { place: 'end', excluded: '/' },
  dns: { place: 'start', excluded: '.' },
} as const
type NameKind = keyof typeof NAME_KINDS
const kinds = Object.keys(NAME_KINDS) as NameKind[]

/** Claims that hold a list as one text, separated by spaces. */
const SCOPE_CLAIMS = ['scope', 'scp']

/** The claim at `path` must have one of the values. */
interface ClaimRule {
  readonly path: readonly string[]
  readonly values: readonly string[]
}

export interface TokenClaims {
  readonly issuer: Pick<Issuer, 'name'>
  readonly claims: Readonly<Record<string, unknown>>
}

export interface CertificateOwner<Owner> {
  readonly owner: Owner
  readonly kind: NameKind
  /** The name in the certificate that matched. */
  readonly name: string
}

/** Its fields are plain data, so that two versions of a file can be compared. */
export class Identities<Owner> {
  readonly issuers: readonly Issuer[]
  readonly exactNames: Readonly<Record<NameKind, Map<string, Owner>>> = {
    commonName: new Map(),
    uri: new Map(),
    dns: new Map(),
  }
  readonly patterns: { readonly kind: NameKind; readonly pattern: string; readonly owner: Owner }[] = []
  readonly tokenRules: { readonly issuer: string; readonly claims: readonly ClaimRule[]; readonly owner: Owner }[] = []
  /** Describes the rules that are valid, but probably not meant. */
  readonly warnings: string[] = []
  readonly #yaml: StrictYaml
  /** The user's name, by kind and certificate name. */
  readonly #claimedBy = new Map<string, string>()

  /**
   * @param issuers the section of that name
   * @throws KvError BadConfig
   */
  constructor(issuers: unknown, file: string, yaml: StrictYaml) {
    this.#yaml = yaml
    this.issuers = readIssuers(issuers, `${file}: issuers`, yaml)
  }

  /**
   * Reads the keys `certificates` and `jwt` of a user.
   * @throws KvError BadConfig
   */
  add(user: string, owner: Owner, entry: ReadonlyMap<string, unknown>, at: string): void {
    const { invalid, list } = this.#yaml
    const names = list(entry.get('certificates'), `${at}.certificates`, (item, itemAt) => this.#readName(item, itemAt))
    for (const { kind, name, isPattern } of names) {
      const key = `${kind} ${isPattern} ${name}`
      const other = this.#claimedBy.get(key) ?? user
      if (other !== user) throw invalid(at, `shares "${name}" with the user ${other}`)
      this.#claimedBy.set(key, user)
      if (isPattern) this.patterns.push({ kind, pattern: name, owner })
      else this.exactNames[kind].set(name, owner)
    }
    for (const rule of list(entry.get('jwt'), `${at}.jwt`, (item, itemAt) => this.#readTokenRule(item, itemAt)))
      this.tokenRules.push({ ...rule, owner })
  }

  /**
   * An exact name goes before a pattern, and a longer pattern before a shorter one.
   * @returns the owner, or why there is none
   */
  ofCertificate({ commonName, uris, dnsNames }: CertificateNames): CertificateOwner<Owner> | string {
    const names = { commonName: commonName ? [commonName] : [], uri: uris, dns: dnsNames.map(lowerCase) }
    const exact = kinds.map((kind) =>
      names[kind].flatMap((name) => {
        const owner = this.exactNames[kind].get(name)
        return owner ? { owner, kind, name } : []
      }),
    )
    const best = exact.find((matches) => matches.length > 0) ?? this.#byLongestPattern(names)
    const [first] = best
    const quoted = (texts: readonly string[]): string => texts.map((text) => `"${text}"`).join(', ')
    if (!first) return `no user has the certificate ${quoted(Object.values(names).flat()) || 'without a name'}`
    if (best.every(({ owner }) => owner === first.owner)) return first
    return `the certificate's names ${quoted([...new Set(best.map(({ name }) => name))])} belong to different users`
  }

  /** Every user whose rule the token meets. */
  ofToken({ issuer, claims }: TokenClaims): Owner[] {
    const met = this.tokenRules.filter(
      (rule) => rule.issuer === issuer.name && rule.claims.every((one) => meets(claims, one)),
    )
    return [...new Set(met.map(({ owner }) => owner))]
  }

  #byLongestPattern(names: Readonly<Record<NameKind, readonly string[]>>): CertificateOwner<Owner>[] {
    const matches = this.patterns.flatMap(({ kind, pattern, owner }) =>
      names[kind].flatMap((name) => (fits(kind, pattern, name) ? { owner, kind, name, length: pattern.length } : [])),
    )
    const longest = Math.max(...matches.map(({ length }) => length))
    return matches.filter(({ length }) => length === longest).map(({ owner, kind, name }) => ({ owner, kind, name }))
  }

  #readName(item: unknown, at: string): { kind: NameKind; name: string; isPattern: boolean } {
    const { invalid, mapping, text } = this.#yaml
    if (!(item instanceof Map)) return { kind: 'commonName', name: text(item, at), isPattern: false }
    const [entry, ...more] = mapping(item, at, kinds)
    if (!entry || more.length > 0) throw invalid(at, `must have exactly one of ${kinds.join(', ')}`)
    const kind = entry[0] as NameKind
    const name = text(entry[1], `${at}.${kind}`)
    const { place } = NAME_KINDS[kind]
    if (!(place === 'end' ? /^[^*]*\*?$/ : /^(\*\.)?[^*]+$/).test(name))
      throw invalid(`${at}.${kind}`, `may have * only ${place === 'end' ? 'at the end' : 'as its first label'}`)
    return { kind, name: kind === 'dns' ? lowerCase(name) : name, isPattern: name.includes('*') }
  }

  /** A * is not refused, because a claim such as a scope can contain one. */
  #readClaimValue(item: unknown, at: string): string {
    const value = this.#yaml.text(item, at)
    if (value.includes('*'))
      this.warnings.push(
        `${at}: "${value}" matches only this exact text, because * is not a wildcard in a claim; list each value`,
      )
    return value
  }

  #readTokenRule(item: unknown, at: string): { issuer: string; claims: ClaimRule[] } {
    const { invalid, mapping, text } = this.#yaml
    const given = mapping(item, at, ['issuer', 'claims'])
    const issuer = text(given.get('issuer'), `${at}.issuer`)
    if (!this.issuers.some(({ name }) => name === issuer))
      throw invalid(`${at}.issuer`, `is "${issuer}", which is not a key under "issuers"`)
    return { issuer, claims: given.has('claims') ? this.#readClaims(given.get('claims'), `${at}.claims`, []) : [] }
  }

  /** Empty claims are refused, because commenting one out would admit every token of the issuer. */
  #readClaims(value: unknown, at: string, parent: readonly string[]): ClaimRule[] {
    const { invalid, section, list } = this.#yaml
    const claims = [...section(value, at)]
    if (claims.length === 0) throw invalid(at, 'is empty', 'omit "claims" to accept every token of the issuer')
    return claims.flatMap(([name, expected]) => {
      const path = [...parent, name]
      const claimAt = `${at}.${name}`
      return expected instanceof Map
        ? this.#readClaims(expected, claimAt, path)
        : { path, values: list(expected, claimAt, (item, itemAt) => this.#readClaimValue(item, itemAt)) }
    })
  }
}

const lowerCase = (name: string): string => name.toLowerCase()

function fits(kind: NameKind, pattern: string, name: string): boolean {
  const [before = '', after = ''] = pattern.split('*')
  const middle = name.slice(before.length, Math.max(name.length - after.length, 0))
  const { excluded } = NAME_KINDS[kind]
  return name.startsWith(before) && name.endsWith(after) && middle !== '' && !(excluded && middle.includes(excluded))
}

function meets(claims: TokenClaims['claims'], { path, values }: ClaimRule): boolean {
  let claim: unknown = claims
  for (const name of path) claim = typeof claim === 'object' ? (claim as TokenClaims['claims'] | null)?.[name] : null
  const items = typeof claim === 'string' && SCOPE_CLAIMS.includes(path.join()) ? claim.split(' ') : [claim].flat()
  return items.some((item) => ['string', 'number', 'boolean'].includes(typeof item) && values.includes(String(item)))
}
