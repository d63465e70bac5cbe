/**
 * Authentication and topic permissions.
 *
 * Subscribe permissions are checked twice: for each filter, also when a session is restored, and for each message on its way
 * to a client. The second check covers the queue of a session that another user, or wider permissions, filled.
 */
import { Reason, reasonError } from '@base-kv/mqtt-engine/internal'
import { DECOY_HASH } from './password-hash.ts'
import { PasswordChecks } from './password-checks.ts'
import type { Permissions, ServerClient } from './server/server-types.ts'
import { TopicSet } from './topic-set.ts'
import type { Account, Users } from './users.ts'

interface Login {
  readonly passwordHash: string | undefined
  readonly publish: TopicSet
  readonly subscribe: TopicSet
}

export class Access implements Permissions {
  readonly #passwords = new PasswordChecks()
  readonly #logins = new WeakMap<ServerClient, Login>()
  /** The authenticated clients whose connections are open. */
  readonly #open = new Set<ServerClient>()
  /** Null: every client may use every topic. */
  #users: Users | null

  constructor(users: Users | null) {
    this.#users = users
  }

  get needsPassword(): boolean {
    return this.#users !== null && this.#users.anonymous === null
  }

  mayPublish(client: ServerClient, topic: string): boolean {
    return this.#users === null || (this.#logins.get(client)?.publish.hasTopic(topic) ?? false)
  }

  mayReceive(client: ServerClient, topic: string): boolean {
    return this.#users === null || (this.#logins.get(client)?.subscribe.hasTopic(topic) ?? false)
  }

  maySubscribe(client: ServerClient, filter: string): boolean {
    return this.#users === null || (this.#logins.get(client)?.subscribe.hasFilter(filter) ?? false)
  }

  /** Applies new users to open connections too. @returns the clients that lost something and must be disconnected */
  setUsers(users: Users): ServerClient[] {
    this.#users = users
    return [...this.#open].filter((client) => {
      const [before, account] = [this.#logins.get(client), this.#accountOf(client, users)]
      const now = account && users.mayUse(account, client.id) ? this.#loginOf(client, account) : undefined
      if (!before || !now || now.passwordHash !== before.passwordHash) {
        this.#logins.delete(client)
        return true
      }
      this.#logins.set(client, now)
      return !now.publish.includes(before.publish) || !now.subscribe.includes(before.subscribe)
    })
  }

  async authenticate(client: ServerClient, password: Uint8Array): Promise<void> {
    const { user } = client
    if (this.#users) {
      const provenHash = user === undefined ? undefined : await this.#prove(client, user, password)
      // The file may have been reloaded meanwhile.
      const account = this.#accountOf(client, this.#users)
      if (!account) throw reasonError(Reason.notAuthorized, 'a user name and password are required')
      if (account.passwordHash !== provenHash)
        throw reasonError(Reason.serverUnavailable, 'the password has just changed')
      if (!this.#users.mayUse(account, client.id))
        throw reasonError(Reason.clientIdInvalid, 'the user may not use this client ID')
      this.#logins.set(client, this.#loginOf(client, account))
    }
    if (client.closed) return
    this.#open.add(client)
    client.stream.once('close', () => this.#open.delete(client))
  }

  /** @returns the hash that the password matches */
  async #prove(client: ServerClient, user: string, password: Uint8Array): Promise<string> {
    const hash = this.#users?.byName.get(user)?.passwordHash ?? DECOY_HASH
    const result = await this.#passwords.check(password, hash, () => Boolean(client.closed))
    if (result === 'busy') throw reasonError(Reason.serverUnavailable, 'too many logins are waiting')
    if (result === 'wrong') throw reasonError(Reason.badCredentials, 'wrong user name or password')
    return hash
  }

  #accountOf(client: ServerClient, users: Users): (Account & { readonly passwordHash?: string }) | null {
    const { user } = client
    return user === undefined ? users.anonymous : (users.byName.get(user) ?? null)
  }

  #loginOf(client: ServerClient, account: Account & { readonly passwordHash?: string }): Login {
    const names = { user: client.user, clientId: client.id }
    return {
      passwordHash: account.passwordHash,
      publish: new TopicSet(account.publish, names),
      subscribe: new TopicSet(account.subscribe, names),
    }
  }
}
