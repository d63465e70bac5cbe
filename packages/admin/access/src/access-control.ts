/** The one place where a node decides whether a call is allowed. */
import { isDeepStrictEqual } from 'node:util'
import { KvError, type Log } from '@base-kv/base'
import {
  ANONYMOUS,
  type CallContext,
  type Permit,
  RENEWAL_METADATA,
  RENEWAL_PATH,
  throttledWarn,
  type Transport,
} from '@base-kv/rpc'
import { Authenticator, type Caller, type Credentials, credentialsOf } from './authenticator.ts'
import { allowsOperation } from './kv-requests.ts'
import type { Policy } from './policy.ts'
import { KV_STORE, type Rule, rules } from './rules.ts'
import type { TokenVerifier } from './token-verifier.ts'
import type { User } from './user.ts'

const AUDITED_CHARS_MAX = 2048
const GRANTS_HINT = 'grants are in the file named by auth.file; see docs/security.md#access-control'

export interface AccessControlOptions {
  /** Null: access control is off. Every call is allowed, and administrative changes are still logged. */
  readonly policy: Policy | null
  /** Grants the role `node`. */
  readonly nodeToken?: string | null
}

export interface AccessControlDeps {
  readonly log: Log
  /** Without it, JSON Web Tokens are refused. */
  readonly tokens?: TokenVerifier
}

export class AccessControl {
  /** Null while access control is off. */
  #authenticator: Authenticator | null = null
  readonly #nodeToken: string | null | undefined
  readonly #deps: AccessControlDeps
  readonly #warn: ReturnType<typeof throttledWarn>

  constructor({ policy, nodeToken }: AccessControlOptions, deps: AccessControlDeps) {
    this.#nodeToken = nodeToken
    this.#deps = deps
    this.#warn = throttledWarn(deps.log)
    if (policy) this.#authenticator = new Authenticator(policy, nodeToken, deps.tokens)
  }

  get isEnabled(): boolean {
    return this.#authenticator !== null
  }

  /** Applies to new calls. Open streams follow on `RpcServer.recheckPermits`. */
  setPolicy(policy: Policy): void {
    if (this.#authenticator) this.#authenticator.setPolicy(policy)
    else this.#authenticator = new Authenticator(policy, this.#nodeToken, this.#deps.tokens)
  }

  /** The step before `admitCall` and `admitRoute`, which must wait for the promise if there is one. It never rejects. */
  verify(transport: Transport, authorization: string | undefined): Promise<void> | undefined {
    return this.#authenticator?.verify(transport, authorization)
  }

  /**
   * Calls `end` when the token of admitted credentials stops being valid.
   * @returns stops watching
   */
  watch(action: string, credentials: Credentials, end: (reason: KvError) => void): () => void {
    return (
      this.#authenticator?.watch(credentials, (reason) => end(this.#deny(action, credentials, reason))) ?? (() => {})
    )
  }

  /**
   * @param action the HTTP method and the route's pattern, such as `GET /stores`
   * @param store the store that the request acts on, by name or by default, if any
   * @returns the caller's name for the audit log
   */
  admitRoute(action: string, credentials: Credentials, store: () => string | undefined): string | KvError {
    const caller = this.#decide(action, credentials, store)
    return caller instanceof KvError ? caller : callerName(caller, credentials)
  }

  /** A route that needs no credentials shows its details only to users who may read every service. This logs no refusal. */
  showsDetails(action: string, credentials: Credentials): boolean {
    if (this.#authenticator === null || rules.get(action)?.needs !== 'nothing') return true
    const caller = this.#authenticator.authenticate(credentials)
    return !(caller instanceof KvError) && caller.user.has('read', undefined)
  }

  /** The second step for a route whose rule is `grant`. An open stream repeats it, to follow changes of the policy. */
  admitKeys(action: string, credentials: Credentials, isAllowed: (user: User) => boolean): KvError | undefined {
    const caller = this.#authenticator?.authenticate(credentials)
    if (caller === undefined) return undefined
    if (caller instanceof KvError) return this.#deny(action, credentials, caller)
    return isAllowed(caller.user) ? undefined : this.#deny(action, credentials, keysDenied(caller.user, KV_STORE))
  }

  /**
   * Who owns the idempotency keys that come with these credentials.
   * @throws KvError if they are no longer valid
   */
  ownerOf(credentials: Credentials): string {
    const caller = this.#authenticator?.authenticate(credentials)
    if (caller instanceof KvError) throw caller
    return caller ? ownerName(caller, credentials) : ANONYMOUS
  }

  admitCall(call: CallContext): Permit | KvError | undefined {
    const rule = rules.get(call.path)
    const audit = rule && 'audit' in rule ? rule.audit : undefined
    if (this.#authenticator === null && audit === undefined) return undefined
    const credentials = credentialsOf(call)
    if (call.path === RENEWAL_PATH && call.get(RENEWAL_METADATA)) {
      const refusal = this.#authenticator?.renew(credentials)
      return refusal && this.#deny('token renewal', credentials, refusal)
    }
    const caller = this.#decide(call.path, credentials, () => call.storeName())
    if (caller instanceof KvError) return caller
    const user = caller?.user
    const permit: Permit = user ? { recheck: () => this.#recheck(user, credentials) } : {}
    if (caller) permit.owner = ownerName(caller, credentials)
    if (caller?.token) permit.watch = (end) => this.watch(call.path, credentials, end)
    if (user && rule?.needs === 'grant') permit.hidesKeys = !user.has('read', call.storeName())
    if (audit) {
      permit.checkRequest = (request) => {
        this.#deps.log.info('administrative change', {
          asked: call.path,
          store: call.storeName(),
          request: describeRequest(request, audit),
          caller: callerName(caller, credentials),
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
  #decide(action: string, credentials: Credentials, store: () => string | undefined): Caller | KvError | undefined {
    const rule = rules.get(action)
    if (this.#authenticator === null || rule?.needs === 'nothing') return undefined
    const caller = this.#authenticator.authenticate(credentials)
    if (caller instanceof KvError) return this.#deny(action, credentials, caller)
    const { user } = caller
    const reason = rule === undefined ? 'it has no access rule' : unmetRequirement(rule, user, store)
    if (reason === undefined) return caller
    const message = `user "${user.name}" may not call ${action}: ${reason}`
    return this.#deny(action, credentials, new KvError('PermissionDenied', message, { hint: GRANTS_HINT }))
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
    const caller = this.#authenticator?.authenticate(credentials)
    if (caller === undefined || caller instanceof KvError) return caller
    const { user } = caller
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

function callerName(caller: Caller | undefined, { transport }: Credentials): string {
  if (caller === undefined) return transport.commonName || transport.uris?.[0] || transport.dnsNames?.[0] || ANONYMOUS
  const { user, provenName = user.name } = caller
  return provenName === user.name ? user.name : `${user.name} (${provenName})`
}

/** Certificates and tokens are credentials of one user, whereas the holders of JSON Web Tokens share a user as a group. */
const ownerName = (caller: Caller, credentials: Credentials): string =>
  caller.token ? callerName(caller, credentials) : caller.user.name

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
