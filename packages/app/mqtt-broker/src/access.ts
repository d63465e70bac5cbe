/**
 * Authentication and topic permissions, as aedes hooks.
 *
 * Subscribe permissions are checked twice: for each filter, also when a session is restored, and for each message on its way
 * to a client. The second check covers the queue of a session that another user, or wider permissions, filled.
 */
import { isMembersTopic } from '@base-kv/broker-state/internal'
import type { AedesOptions, AuthenticateError, Client } from 'aedes'
import { DECOY_HASH } from './password-hash.ts'
import { PasswordChecks } from './password-checks.ts'
import { TopicSet } from './topic-set.ts'
import type { Account, Users } from './users.ts'

/** CONNACK return codes. */
const [IDENTIFIER_REJECTED, SERVER_UNAVAILABLE, BAD_CREDENTIALS, NOT_AUTHORIZED] = [2, 3, 4, 5]

export type Action = 'publish' | 'subscribe' | 'deliver'

export interface AccessDeps {
  denied(action: Action, client: Client, topic: string): void
  forwarded(): void
}

/** What a client sent in CONNECT. */
interface Request {
  readonly user: string | undefined
  readonly willTopic: string | undefined
}

interface Login {
  readonly passwordHash: string | undefined
  readonly publish: TopicSet
  readonly subscribe: TopicSet
}

const refusal = (returnCode: number, message: string) =>
  Object.assign(new Error(message), { returnCode }) as AuthenticateError

/** Brokers coordinate through these topics. */
const isReserved = (topic: string): boolean => topic.startsWith('$SYS/') || isMembersTopic(topic)

export class Access {
  readonly #deps: AccessDeps
  readonly #passwords = new PasswordChecks()
  readonly #requests = new WeakMap<Client, Request>()
  readonly #logins = new WeakMap<Client, Login>()
  /** The authenticated clients whose connections are open. */
  readonly #open = new Set<Client>()
  /** Null: every client may use every topic. */
  #users: Users | null

  constructor(users: Users | null, deps: AccessDeps) {
    this.#users = users
    this.#deps = deps
  }

  readonly hooks = {
    preConnect: (client, { username, will }, done) => {
      this.#requests.set(client, { user: username || undefined, willTopic: will?.topic })
      done(null, true)
    },
    authenticate: (client, _username, password, done) => {
      this.#authenticate(client, password ?? Buffer.alloc(0)).then(
        () => done(null, true),
        (error: AuthenticateError) => done(error, false),
      )
    },
    authorizePublish: (client, { topic }, done) => {
      // Without a client, this is the will of a dead broker's client, which that broker authorized at CONNECT.
      if (client ? this.#mayPublish(client, topic) : !isReserved(topic)) return done(null)
      if (client) this.#deps.denied('publish', client, topic)
      done(new Error('not authorized to publish to this topic'))
    },
    authorizeSubscribe: (client, subscription, done) => {
      if (this.maySubscribe(client, subscription.topic)) return done(null, subscription)
      this.#deps.denied('subscribe', client, subscription.topic)
      done(null, null)
    },
    authorizeForward: (client, packet) => {
      if (this.#users && !this.#logins.get(client)?.subscribe.hasTopic(packet.topic)) {
        this.#deps.denied('deliver', client, packet.topic)
        return null
      }
      this.#deps.forwarded()
      return packet
    },
  } satisfies AedesOptions

  get needsPassword(): boolean {
    return this.#users !== null && this.#users.anonymous === null
  }

  /** The name that the client gave, whether or not it proved it. */
  userOf(client: Client): string | undefined {
    return this.#requests.get(client)?.user
  }

  maySubscribe(client: Client, filter: string): boolean {
    return this.#users === null || (this.#logins.get(client)?.subscribe.hasFilter(filter) ?? false)
  }

  /** Applies new users to open connections too. @returns the clients that lost something and must be disconnected */
  setUsers(users: Users): Client[] {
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

  async #authenticate(client: Client, password: Uint8Array): Promise<void> {
    const { user, willTopic } = this.#requests.get(client) ?? {}
    if (this.#users) {
      const provenHash = user === undefined ? undefined : await this.#prove(client, user, password)
      // The file may have been reloaded meanwhile.
      const account = this.#accountOf(client, this.#users)
      if (!account) throw refusal(NOT_AUTHORIZED, 'a user name and password are required')
      if (account.passwordHash !== provenHash) throw refusal(SERVER_UNAVAILABLE, 'the password has just changed')
      if (!this.#users.mayUse(account, client.id))
        throw refusal(IDENTIFIER_REJECTED, 'the user may not use this client ID')
      this.#logins.set(client, this.#loginOf(client, account))
    }
    if (willTopic !== undefined && !this.#mayPublish(client, willTopic)) {
      throw refusal(NOT_AUTHORIZED, 'not authorized to publish to the topic of the will')
    }
    if (client.conn.destroyed) return
    this.#open.add(client)
    client.conn.once('close', () => this.#open.delete(client))
  }

  /** @returns the hash that the password matches */
  async #prove(client: Client, user: string, password: Uint8Array): Promise<string> {
    const hash = this.#users?.byName.get(user)?.passwordHash ?? DECOY_HASH
    const result = await this.#passwords.check(password, hash, () => client.closed)
    if (result === 'busy') throw refusal(SERVER_UNAVAILABLE, 'too many logins are waiting')
    if (result === 'wrong') throw refusal(BAD_CREDENTIALS, 'wrong user name or password')
    return hash
  }

  #accountOf(client: Client, users: Users): (Account & { readonly passwordHash?: string }) | null {
    const user = this.userOf(client)
    return user === undefined ? users.anonymous : (users.byName.get(user) ?? null)
  }

  #loginOf(client: Client, account: Account & { readonly passwordHash?: string }): Login {
    const names = { user: this.userOf(client), clientId: client.id }
    return {
      passwordHash: account.passwordHash,
      publish: new TopicSet(account.publish, names),
      subscribe: new TopicSet(account.subscribe, names),
    }
  }

  #mayPublish(client: Client, topic: string): boolean {
    if (isReserved(topic)) return false
    return this.#users === null || (this.#logins.get(client)?.publish.hasTopic(topic) ?? false)
  }
}
