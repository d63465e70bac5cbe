/**
 * Authentication and topic permissions.
 *
 * Subscribe permissions are checked twice: for each filter, also when a session is restored, and for each message on its way
 * to a client. The second check covers denied topics, and the queue of a session that another user, or wider permissions, filled.
 */
import { setImmediate } from 'node:timers/promises'
import type { TokenVerifier } from '@base-kv/access'
import { KvError } from '@base-kv/base'
import { Reason, reasonError, type Rights } from '@base-kv/mqtt-engine'
import type { CertificateNames } from '@base-kv/rpc'
import type { CaState } from './client-cas.ts'
import { DECOY_HASH } from './password-hash.ts'
import { PasswordChecks } from './password-checks.ts'
import { Principals } from './principals.ts'
import type { Permissions, ServerClient } from './server/server-types.ts'
import { TopicSet } from './topic-set.ts'
import type { Account, Proof, Users } from './users.ts'

const VERIFY_AGAIN = 'a CA was removed; connect again to have the client certificate verified'
/** Checking a certificate verifies signatures, so the event loop runs after this many. */
const CERTIFICATES_PER_TICK = 50

interface Login {
  readonly proof: Proof
  /** The verified name. Undefined for an anonymous client. */
  readonly name: string | undefined
  readonly accounts: readonly Account[]
  readonly publish: TopicSet
  readonly subscribe: TopicSet
}

export interface AccessDeps {
  readonly tokens: TokenVerifier
  /** The names in the client's verified certificate. */
  certificateOf(client: ServerClient): CertificateNames | undefined
  /** What has become of the CA of the client's certificate since its TLS handshake. */
  caOf(client: ServerClient): CaState
  /**
   * The client must be disconnected.
   * @param code for DISCONNECT; by default "not authorized"
   */
  onRevoked(client: ServerClient, reason: string, code?: typeof Reason.administrativeAction): void
}

export class Access implements Permissions {
  readonly #deps: AccessDeps
  readonly #passwords = new PasswordChecks()
  readonly #logins = new WeakMap<ServerClient, Login>()
  /** The authenticated clients whose connections are open. */
  readonly #open = new Set<ServerClient>()
  /** Null: every client may use every topic. */
  #users: Users | null
  #principals: Principals | null
  #rulesChanged = (): void => {}

  constructor(users: Users | null, deps: AccessDeps) {
    this.#users = users
    this.#principals = users && new Principals(users, null)
    this.#deps = deps
    deps.tokens.setIssuers(users?.identities?.issuers ?? [])
  }

  get refusesAnonymous(): boolean {
    return this.#users !== null && this.#users.anonymous === null
  }

  /** The verified name, or else the one that the client gave. */
  nameOf(client: ServerClient): string | undefined {
    return this.#logins.get(client)?.name ?? client.user
  }

  mayPublish(client: ServerClient, topic: string): boolean {
    return this.#users === null || (this.#logins.get(client)?.publish.hasTopic(topic) ?? false)
  }

  mayReceive(client: ServerClient, topic: string): boolean {
    return this.#users === null || (this.#logins.get(client)?.subscribe.hasTopic(topic) ?? false)
  }

  /** A group's message for a member that may not receive it would be lost to the group. */
  maySubscribe(client: ServerClient, filter: string, isShared: boolean): boolean {
    if (this.#users === null) return true
    const topics = this.#logins.get(client)?.subscribe
    return topics !== undefined && topics.hasFilter(filter) && !(isShared && topics.deniesPartOf(filter))
  }

  principalOf(client: ServerClient): string | undefined {
    const login = this.#logins.get(client)
    return login && this.#principals?.of(login.name, login.accounts)
  }

  rightsOf(clientId: string, principal: string): Rights | null {
    return this.#principals?.rightsOf(clientId, principal) ?? null
  }

  rulesVersion(): number {
    return this.#principals?.version ?? 0
  }

  rulesDigest(): string | undefined {
    return this.#principals?.digest
  }

  onRulesChanged(run: () => void): void {
    this.#rulesChanged = run
  }

  /** Applies new users to open connections too, and reports the clients that lost something. */
  setUsers(users: Users): void {
    this.#users = users
    this.#principals = new Principals(users, this.#principals)
    this.#rulesChanged()
    this.#deps.tokens.setIssuers(users.identities?.issuers ?? [])
    for (const client of [...this.#open]) {
      const before = this.#logins.get(client)
      const now = before && loginOf(users, before.proof, client.id)
      const isSame = before && now && !(now instanceof Error) && now.name === before.name
      if (isSame) this.#logins.set(client, now)
      if (isSame && now.publish.includes(before.publish) && now.subscribe.includes(before.subscribe)) continue
      // Without a login, its will is not published.
      if (!isSame) this.#logins.delete(client)
      this.#deps.onRevoked(client, 'access was revoked')
    }
  }

  /** Reports the clients whose CA was or may have been removed. */
  async reviewCertificates(): Promise<void> {
    for (const [at, client] of [...this.#open].entries()) {
      if (at % CERTIFICATES_PER_TICK === 0) await setImmediate()
      const state = this.#open.has(client) && this.#deps.caOf(client)
      if (state === 'unknown') this.#deps.onRevoked(client, VERIFY_AGAIN, Reason.administrativeAction)
      if (state !== 'removed') continue
      // Without a login, its will is not published.
      this.#logins.delete(client)
      this.#deps.onRevoked(client, 'the CA of the client certificate was removed')
    }
  }

  async authenticate(client: ServerClient, password: Uint8Array): Promise<void> {
    const proof = this.#users && (await this.#prove(client, password, this.#users))
    if (this.#deps.caOf(client) !== 'trusted') throw reasonError(Reason.serverUnavailable, VERIFY_AGAIN)
    if (proof && this.#users) {
      // The file may have been reloaded meanwhile.
      const login = loginOf(this.#users, proof, client.id)
      if (login instanceof Error) throw login
      this.#logins.set(client, login)
    }
    if (client.closed || client.stream.destroyed) return
    const stopWatching =
      proof?.kind === 'token'
        ? this.#deps.tokens.watch(proof.token, ({ message }) => this.#deps.onRevoked(client, message))
        : undefined
    this.#open.add(client)
    client.stream.once('close', () => {
      this.#open.delete(client)
      stopWatching?.()
    })
  }

  /** A certificate that belongs to a user goes first, because many devices also send a user name of no meaning. */
  async #prove(client: ServerClient, password: Uint8Array, users: Users): Promise<Proof> {
    const { user } = client
    const names = this.#deps.certificateOf(client)
    const owner = names && users.identities?.ofCertificate(names)
    if (names && typeof owner === 'object') return { kind: 'certificate', names }
    const hash = user === undefined ? undefined : users.byName.get(user)?.passwordHash
    const text = hash === undefined ? tokenTextOf(password) : ''
    if (this.#deps.tokens.handles(text)) return this.#proveToken(text)
    const hasNoOtherProof = user === undefined ? users.anonymous === null : hash === undefined && password.length === 0
    if (typeof owner === 'string' && hasNoOtherProof) throw reasonError(Reason.notAuthorized, owner)
    if (user === undefined) return { kind: 'anonymous' }
    // The decoy hides which names exist. It is not worth its cost if none has a password.
    const result = users.hasPasswords
      ? await this.#passwords.check(password, hash ?? DECOY_HASH, () => Boolean(client.closed))
      : 'wrong'
    if (result === 'busy') throw reasonError(Reason.serverUnavailable, 'too many logins are waiting')
    if (result === 'correct' && hash !== undefined) return { kind: 'password', user, hash }
    const orToken = users.identities?.issuers.length ? ', or a malformed JSON Web Token' : ''
    throw reasonError(Reason.badCredentials, `wrong user name or password${orToken}`)
  }

  async #proveToken(text: string): Promise<Proof> {
    const token = await this.#deps.tokens.verify(text)
    if (!(token instanceof KvError)) return { kind: 'token', token }
    throw reasonError(token.retry ? Reason.serverUnavailable : Reason.badCredentials, token.message)
  }
}

function tokenTextOf(password: Uint8Array): string {
  const text = Buffer.from(password).toString('latin1')
  return text.trim().replace(/^Bearer +/i, '')
}

/** @returns an error with the reason code for CONNACK if the proof admits no account with this client ID */
function loginOf(users: Users, proof: Proof, clientId: string): Login | Error {
  const holder = users.holderOf(proof)
  if (holder instanceof Error) return holder
  const { name, accounts } = holder
  if (!accounts.some((account) => users.mayUse(account, clientId, name)))
    return reasonError(
      Reason.clientIdInvalid,
      `the user${name === undefined ? '' : ` "${name}"`} may not use this client ID`,
    )
  const topics = (action: 'publish' | 'subscribe'): TopicSet =>
    new TopicSet(
      accounts.flatMap((account) => account[action]),
      { user: name, clientId },
      accounts.flatMap(({ deny }) => deny[action]),
    )
  return { proof, name, accounts, publish: topics('publish'), subscribe: topics('subscribe') }
}
