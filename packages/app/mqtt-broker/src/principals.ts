/**
 * Names a login in a form that is stored with its subscriptions, and finds what that login may receive under the current
 * users file. A principal holds the verified name, and the name and a digest of the subscribe rules of each account.
 */
import { hash } from 'node:crypto'
import type { Rights } from '@base-kv/mqtt-engine'
import { TopicSet } from './topic-set.ts'
import type { Account, Users } from './users.ts'

/** No user has this name. */
const ANONYMOUS = ''
const DIGEST_CHARS = 11
const CACHED_MAX = 100_000

type Principal = readonly [name: string | null, accounts: readonly (readonly [name: string, digest: string])[]]

interface Known {
  readonly name: string
  readonly account: Account
  readonly digest: string
}

/** Belongs to one version of the users file. */
export class Principals {
  readonly version: number
  /** Covers the subscribe rules of all accounts. */
  readonly digest: string
  readonly #byName = new Map<string, Known>()
  readonly #byAccount = new Map<Account, Known>()
  readonly #rights = new Map<string, Rights>()

  constructor({ byName, anonymous }: Users, previous: Principals | null) {
    this.version = (previous?.version ?? 0) + 1
    for (const [name, account] of [...byName, [ANONYMOUS, anonymous] as const]) {
      if (!account) continue
      const digest = hash('sha256', JSON.stringify([account.subscribe, account.deny.subscribe]), 'base64url').slice(
        0,
        DIGEST_CHARS,
      )
      const known: Known = { name, account, digest }
      this.#byName.set(name, known)
      this.#byAccount.set(account, known)
    }
    const all = Array.from(this.#byName.values(), ({ name, digest }) => `${digest}${name}`)
    this.digest = hash('sha256', JSON.stringify(all.sort()), 'base64url')
  }

  /**
   * @param name undefined for an anonymous client
   * @returns undefined if the accounts are of an earlier version
   */
  of(name: string | undefined, accounts: readonly Account[]): string | undefined {
    const known = accounts.flatMap((account) => this.#byAccount.get(account) ?? [])
    if (known.length < accounts.length) return undefined
    return JSON.stringify([name ?? null, known.map((one) => [one.name, one.digest])] satisfies Principal)
  }

  rightsOf(clientId: string, principal: string): Rights {
    const key = `${principal}${clientId}`
    const cached = this.#rights.get(key)
    if (cached) return cached
    const [user, accounts] = JSON.parse(principal) as Principal
    const known = accounts.flatMap(([name]) => this.#byName.get(name) ?? [])
    const areAsAtLogin = accounts.every(([name, digest]) => this.#byName.get(name)?.digest === digest)
    const topics = new TopicSet(
      known.flatMap(({ account }) => account.subscribe),
      { user: user ?? undefined, clientId },
      known.flatMap(({ account }) => account.deny.subscribe),
    )
    const rights: Rights = { topics, areAsAtLogin }
    if (this.#rights.size >= CACHED_MAX) this.#rights.clear()
    this.#rights.set(key, rights)
    return rights
  }
}
