/** The one place where a node decides who is calling and whether the call is allowed. */
import { isDeepStrictEqual } from 'node:util'
import { KvError, type Log } from '@base-kv/base/internal'
import { type CallContext, type Permit, throttledWarn, type Transport } from '@base-kv/rpc/internal'
import { allowsOperation } from './kv-requests.ts'
import { hashToken, type Policy } from './policy.ts'
import { KV_STORE, type Rule, rules } from './rules.ts'
import { User } from './user.ts'

const AUDITED_CHARS_MAX = 2048
const NODE_USER = new User('node', [{ role: 'node', store: undefined, prefix: Buffer.alloc(0) }])
const GRANTS_HINT = 'grants are in the file named by auth.file; see docs/security.md'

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

export interface AccessControlOptions {
  /** Null: access control is off. Every call is allowed, and administrative changes are still logged. */
  readonly policy: Policy | null
  /** Grants the role `node`. */
  readonly nodeToken?: string | null
}

export class AccessControl {
  #policy: Policy | null
  readonly #nodeTokenHash: string | undefined
  readonly #log: Log
  readonly #warn: ReturnType<typeof throttledWarn>
  /** Saves hashing a valid token on every call. Each connection sees only what it has sent itself. */
  #verified = new WeakMap<Transport, Map<string, User>>()

  constructor({ policy, nodeToken }: AccessControlOptions, { log }: { readonly log: Log }) {
    this.#policy = policy
    this.#nodeTokenHash = nodeToken ? hashToken(nodeToken) : undefined
    this.#log = log
    this.#warn = throttledWarn(log)
  }

  get isEnabled(): boolean {
    return this.#policy !== null
  }

  /** Applies to new calls. Open streams follow on `RpcServer.recheckPermits`. */
  setPolicy(policy: Policy): void {
    this.#policy = policy
    this.#verified = new WeakMap()
  }

  /**
   * @param action the HTTP method and the route's pattern, such as `GET /stores`
   * @param store the store that the request acts on, by name or by default, if any
   * @returns the caller's name for the audit log
   */
  admitRoute(action: string, credentials: Credentials, store: () => string | undefined): string | KvError {
    const user = this.#decide(action, credentials, store)
    return user instanceof KvError ? user : callerName(user, credentials)
  }

  /** The second step for a route whose rule is `grant`. An open stream repeats it, to follow changes of the policy. */
  admitKeys(action: string, credentials: Credentials, isAllowed: (user: User) => boolean): KvError | undefined {
    if (this.#policy === null) return undefined
    const user = this.#authenticate(credentials)
    if (user instanceof KvError) return this.#deny(action, credentials, user)
    return isAllowed(user) ? undefined : this.#deny(action, credentials, keysDenied(user, KV_STORE))
  }

  admitCall(call: CallContext): Permit | KvError | undefined {
    const rule = rules.get(call.path)
    const audit = rule && 'audit' in rule ? rule.audit : undefined
    if (this.#policy === null && audit === undefined) return undefined
    const credentials = credentialsOf(call)
    const user = this.#decide(call.path, credentials, () => call.storeName())
    if (user instanceof KvError) return user
    const permit: Permit = user ? { recheck: () => this.#recheck(user, credentials) } : {}
    if (audit) {
      permit.checkRequest = (request) => {
        this.#log.info('administrative change', {
          asked: call.path,
          store: call.storeName(),
          request: describeRequest(request, audit),
          caller: callerName(user, credentials),
          from: credentials.from,
        })
        return undefined
      }
    } else if (user && rule?.needs === 'grant' && rule.keys && !user.has('write', call.storeName())) {
      const { keys } = rule
      const store = call.storeName()
      if (keys === 'operations')
        permit.checkOperation = (op) => this.#checkKeys(call, user, () => allowsOperation(user, store, op))
      else permit.checkRequest = (request) => this.#checkKeys(call, user, () => keys(user, store, request))
    }
    return permit
  }

  /** Undefined: allowed without authentication. */
  #decide(action: string, credentials: Credentials, store: () => string | undefined): User | KvError | undefined {
    const rule = rules.get(action)
    if (this.#policy === null || rule?.needs === 'nothing') return undefined
    const user = this.#authenticate(credentials)
    if (user instanceof KvError) return this.#deny(action, credentials, user)
    const reason = rule === undefined ? 'it has no access rule' : unmetRequirement(rule, user, store)
    if (reason === undefined) return user
    const message = `user "${user.name}" may not call ${action}: ${reason}`
    return this.#deny(action, credentials, new KvError('PermissionDenied', message, { hint: GRANTS_HINT }))
  }

  /** A token takes precedence over a certificate, so that a proxy can forward its clients' tokens. */
  #authenticate({ transport, authorization }: Credentials): User | KvError {
    if (authorization === undefined) {
      const { commonName } = transport
      if (commonName === undefined) return unauthenticated('a client certificate or a bearer token is required')
      return (
        this.#policy?.byCertificate.get(commonName) ?? unauthenticated(`no user has the certificate "${commonName}"`)
      )
    }
    if (!transport.isConfidential) return unauthenticated('tokens are accepted only over TLS or loopback')
    const verified = this.#verified.get(transport)?.get(authorization)
    if (verified) return verified
    const [, token] = /^Bearer +(\S+)$/i.exec(authorization) ?? []
    if (token === undefined) return unauthenticated('the authorization header must be "Bearer TOKEN"')
    const hash = hashToken(token)
    const user = hash === this.#nodeTokenHash ? NODE_USER : this.#policy?.byToken.get(hash)
    if (user === undefined) return unauthenticated('the token is not valid')
    this.#verified.set(transport, new Map([[authorization, user]]))
    return user
  }

  #checkKeys(call: CallContext, user: User, isAllowed: () => boolean): KvError | undefined {
    try {
      if (isAllowed()) return undefined
    } catch (cause) {
      return new KvError('BadRequest', 'cannot decode the request', { cause })
    }
    return this.#deny(call.path, credentialsOf(call), keysDenied(user, call.storeName()))
  }

  #recheck(admitted: User, credentials: Credentials): KvError | undefined {
    const user = this.#authenticate(credentials)
    if (user instanceof KvError) return user
    if (isDeepStrictEqual(user.grants, admitted.grants)) return undefined
    return new KvError('TryLater', `the grants of user "${user.name}" have changed`, { hint: 'open the stream again' })
  }

  #deny(asked: string, { from }: Credentials, error: KvError): KvError {
    this.#warn('access denied', { asked, from, reason: error.message })
    return error
  }
}

function unmetRequirement(rule: Rule, user: User, requested: () => string | undefined): string | undefined {
  if (rule.needs === 'nothing' || rule.needs === 'user') return undefined
  if (rule.needs === 'grant') {
    const store = requested() ?? ''
    return user.hasAnyKeyOf(store) ? undefined : `it requires a grant on ${store}`
  }
  const store = rule.store === 'requested' ? requested() : rule.store
  if (user.has(rule.needs, store)) return undefined
  const scope = rule.needs === 'read' || rule.needs === 'write' ? ` for all keys of ${store ?? 'every store'}` : ''
  return `it requires the role ${rule.needs}${scope}`
}

function callerName(user: User | undefined, { transport: { commonName }, authorization }: Credentials): string {
  if (user === undefined) return commonName || 'anonymous'
  return authorization === undefined && commonName !== user.name ? `${user.name} (${commonName})` : user.name
}

function describeRequest(request: Buffer, type: { decode(request: Uint8Array): object }): string {
  try {
    const json = JSON.stringify(type.decode(request), (_name, value: { type?: string; data?: number[] } | null) =>
      value?.type === 'Buffer' ? `hex:${Buffer.from(value.data ?? []).toString('hex')}` : value,
    )
    return json.slice(0, AUDITED_CHARS_MAX)
  } catch {
    return 'malformed'
  }
}

const keysDenied = ({ name }: User, store: string): KvError =>
  new KvError(
    'PermissionDenied',
    `the grants of user "${name}" do not allow this operation on these keys of ${store}`,
    { hint: GRANTS_HINT },
  )

const unauthenticated = (message: string): KvError => new KvError('Unauthenticated', message)
