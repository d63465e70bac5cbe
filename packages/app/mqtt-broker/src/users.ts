/** The users of a broker: which of them a client is, and which client IDs they may use. */
import type { Identities, VerifiedToken } from '@base-kv/access'
import { Reason, reasonError } from '@base-kv/mqtt-engine'
import type { CertificateNames } from '@base-kv/rpc'

export interface TopicRules {
  /** Topic filters. */
  readonly publish: readonly string[]
  readonly subscribe: readonly string[]
}

export interface Account extends TopicRules {
  readonly deny: TopicRules
  /** Exact IDs, and prefixes that end in `*`. `%u` stands for the user name. Null: every ID that no account lists. */
  readonly clientIds: readonly string[] | null
}

export interface User extends Account {
  /** Undefined if it logs in only with certificates or tokens. */
  readonly passwordHash: string | undefined
}

/** What a client has proved about itself. */
export type Proof =
  | { readonly kind: 'anonymous' }
  | { readonly kind: 'password'; readonly user: string; readonly hash: string }
  | { readonly kind: 'certificate'; readonly names: CertificateNames }
  | { readonly kind: 'token'; readonly token: VerifiedToken }

interface Holder {
  readonly name: string | undefined
  readonly accounts: readonly Account[]
}

function fits(pattern: string, clientId: string, user: string | undefined): boolean {
  const isPrefix = pattern.endsWith('*')
  const fixed = (isPrefix ? pattern.slice(0, -1) : pattern).split('%u').join(user ?? '%u')
  return isPrefix ? clientId.startsWith(fixed) : clientId === fixed
}

export class Users {
  readonly byName: ReadonlyMap<string, User>
  /** The account of clients without a user name, or null if they are refused. */
  readonly anonymous: Account | null
  readonly identities: Identities<User> | undefined
  readonly hasPasswords: boolean
  readonly #reserved: ReadonlySet<string>
  readonly #prefixLengths: readonly number[]

  constructor(byName: ReadonlyMap<string, User>, anonymous: Account | null, identities?: Identities<User>) {
    this.byName = byName
    this.anonymous = anonymous
    this.identities = identities
    this.hasPasswords = [...byName.values()].some(({ passwordHash }) => passwordHash !== undefined)
    const patterns = [...byName.values(), anonymous].flatMap((account) => account?.clientIds ?? [])
    this.#reserved = new Set(patterns)
    this.#prefixLengths = [...new Set(patterns.filter((one) => one.endsWith('*')).map((one) => one.length - 1))]
  }

  /** @returns an error with the reason code for CONNACK if the proof belongs to no account */
  holderOf(proof: Proof): Holder | Error {
    const refusal = (reason: string): Error => reasonError(Reason.notAuthorized, reason)
    switch (proof.kind) {
      case 'anonymous':
        return this.anonymous
          ? { name: undefined, accounts: [this.anonymous] }
          : refusal('a user name and password are required')
      case 'password': {
        const user = this.byName.get(proof.user)
        if (user?.passwordHash === proof.hash) return { name: proof.user, accounts: [user] }
        return reasonError(Reason.serverUnavailable, 'the password has just changed')
      }
      case 'certificate': {
        const found = this.identities?.ofCertificate(proof.names) ?? 'no user has the certificate'
        if (typeof found === 'string') return refusal(found)
        const { owner, kind, name } = found
        // A name with a slash could not stand for one topic level.
        return { name: kind === 'uri' ? name.slice(name.lastIndexOf('/') + 1) : name, accounts: [owner] }
      }
      case 'token': {
        const { name } = proof.token
        const accounts = this.identities?.ofToken(proof.token) ?? []
        return accounts.length > 0
          ? { name, accounts }
          : refusal(`no user matches the claims of the token of "${name}"`)
      }
    }
  }

  mayUse({ clientIds }: Account, clientId: string, user?: string): boolean {
    if (clientIds !== null) return clientIds.some((pattern) => fits(pattern, clientId, user))
    const patterns = [clientId, ...this.#prefixLengths.map((length) => `${clientId.slice(0, length)}*`)]
    return !patterns.some((pattern) => this.#reserved.has(pattern))
  }
}
