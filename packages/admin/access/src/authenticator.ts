/** Decides who is calling a node, from a certificate, a token or a JSON Web Token. */
import { isDeepStrictEqual } from 'node:util'
import { KvError } from '@base-kv/base'
import type { CallContext, Transport } from '@base-kv/rpc'
import type { VerifiedToken } from './check-token.ts'
import { certificateUser, type Policy } from './policy.ts'
import { hashToken } from './token-text.ts'
import type { TokenVerifier } from './token-verifier.ts'
import { User } from './user.ts'

const NODE_USER = new User('node', [{ role: 'node', store: undefined, prefix: Buffer.alloc(0) }])

export interface Credentials {
  readonly transport: Transport
  /** The `authorization` header or metadata. */
  readonly authorization: string | undefined
  /** The client's IP address. */
  readonly from: string
}

export const credentialsOf = (call: CallContext): Credentials => ({
  transport: call.transport,
  authorization: call.get('authorization'),
  from: call.peer.slice(0, call.peer.lastIndexOf(':')),
})

export interface Caller {
  readonly user: User
  /** The name in the certificate or JSON Web Token. */
  readonly provenName?: string
  readonly token?: VerifiedToken
}

interface Stream {
  readonly credentials: Credentials
  readonly end: (reason: KvError) => void
  stopWatching(): void
}

export class Authenticator {
  #policy: Policy
  readonly #nodeTokenHash: string | undefined
  readonly #tokens: TokenVerifier | undefined
  /** Saves hashing or matching valid credentials on every call. Each connection sees only what it has sent itself. */
  #lastCallers = new WeakMap<Transport, Map<string | undefined, Caller>>()
  /** A stream outlives the verifier's memory of its token. */
  readonly #tokensInUse = new WeakMap<Credentials, VerifiedToken>()
  /** The open streams of a connection that rely on a JSON Web Token. */
  readonly #streams = new WeakMap<Transport, Set<Stream>>()

  constructor(policy: Policy, nodeToken: string | null | undefined, tokens: TokenVerifier | undefined) {
    this.#policy = policy
    this.#nodeTokenHash = nodeToken ? hashToken(nodeToken) : undefined
    this.#tokens = tokens
    tokens?.setIssuers(policy.identities?.issuers ?? [])
  }

  setPolicy(policy: Policy): void {
    this.#policy = policy
    this.#lastCallers = new WeakMap()
    this.#tokens?.setIssuers(policy.identities?.issuers ?? [])
  }

  /** A new JSON Web Token takes time to verify. `authenticate` knows the result once the promise has resolved. */
  verify(transport: Transport, authorization: string | undefined): Promise<void> | undefined {
    if (authorization === undefined || !transport.isConfidential || this.#recall(transport, authorization))
      return undefined
    const token = bearerOf(authorization) ?? ''
    if (!this.#tokens?.handles(token) || this.#tokens.recall(token)) return undefined
    return this.#tokens.verify(token).then(() => {})
  }

  /** A token takes precedence over a certificate, so that a proxy can forward its clients' tokens. */
  authenticate(credentials: Credentials): Caller | KvError {
    const { transport, authorization } = credentials
    const inUse = this.#tokensInUse.get(credentials)
    if (inUse) return this.#holderOf(inUse)
    const known = this.#recall(transport, authorization)
    const caller =
      known ??
      (authorization === undefined ? this.#byCertificate(transport) : this.#byToken(authorization, credentials))
    if (caller instanceof KvError) return caller
    if (!known) this.#lastCallers.set(transport, new Map([[authorization, caller]]))
    if (caller.token) this.#tokensInUse.set(credentials, caller.token)
    return caller
  }

  /**
   * Calls `end` when the JSON Web Token of authenticated credentials stops being valid.
   * @returns stops watching
   */
  watch(credentials: Credentials, end: (reason: KvError) => void): () => void {
    const token = this.#tokensInUse.get(credentials)
    if (!token || !this.#tokens) return () => {}
    const stream = { credentials, end, stopWatching: this.#tokens.watch(token, end) }
    const streams = this.#streams.getOrInsertComputed(credentials.transport, () => new Set()).add(stream)
    return () => {
      streams.delete(stream)
      stream.stopWatching()
    }
  }

  /** Moves the streams of the connection to this token, if it lasts longer and has the same holder and grants. */
  renew(credentials: Credentials): KvError | undefined {
    const next = this.authenticate(credentials)
    if (next instanceof KvError) return next
    const { token } = next
    if (!token || !this.#tokens) return undefined
    for (const stream of this.#streams.get(credentials.transport) ?? []) {
      const now = this.authenticate(stream.credentials)
      if (now instanceof KvError || now.token?.issuer !== token.issuer || now.token.name !== token.name) continue
      if (now.token.expiresMs >= token.expiresMs || !isDeepStrictEqual(now.user.grants, next.user.grants)) continue
      stream.stopWatching()
      stream.stopWatching = this.#tokens.watch(token, stream.end)
      this.#tokensInUse.set(stream.credentials, token)
    }
    return undefined
  }

  #recall(transport: Transport, authorization: string | undefined): Caller | undefined {
    const caller = this.#lastCallers.get(transport)?.get(authorization)
    return caller?.token && this.#tokens?.problemOf(caller.token) ? undefined : caller
  }

  #byCertificate({ commonName, dnsNames = [], uris = [] }: Transport): Caller | KvError {
    if (commonName === undefined) return unauthenticated('a client certificate or a bearer token is required')
    const found = certificateUser(this.#policy, { commonName, dnsNames, uris })
    return typeof found === 'string' ? unauthenticated(found) : { user: found.owner, provenName: found.name }
  }

  #byToken(authorization: string, credentials: Credentials): Caller | KvError {
    if (!credentials.transport.isConfidential) return unauthenticated('tokens are accepted only over TLS or loopback')
    const token = bearerOf(authorization)
    if (token === undefined) return unauthenticated('the authorization header must be "Bearer TOKEN"')
    const hash = hashToken(token)
    const user = hash === this.#nodeTokenHash ? NODE_USER : this.#policy.byToken.get(hash)
    if (user) return { user }
    if (!this.#tokens?.handles(token)) return unauthenticated('the token is not valid')
    const verified = this.#tokens.recall(token)
    if (verified === undefined) return new KvError('TryLater', 'the token must be verified again')
    return verified instanceof KvError ? verified : this.#holderOf(verified)
  }

  /** The holder has the grants of every user that the token matches, as with several groups. */
  #holderOf(token: VerifiedToken): Caller | KvError {
    const problem = this.#tokens?.problemOf(token)
    if (problem) return problem
    const users = this.#policy.identities?.ofToken(token) ?? []
    if (users.length === 0) return unauthenticated(`no user matches the claims of the token of "${token.name}"`)
    const grants = users.flatMap((user) => user.grants)
    return { user: new User(users.map(({ name }) => name).join('+'), grants), provenName: token.name, token }
  }
}

const bearerOf = (authorization: string): string | undefined => /^Bearer +(\S+)$/i.exec(authorization)?.[1]

const unauthenticated = (message: string): KvError => new KvError('Unauthenticated', message)
