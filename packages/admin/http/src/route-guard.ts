/** Admits or refuses each request, whether it came over HTTP or through the gRPC tunnel. */
import { randomUUID } from 'node:crypto'
import type { Socket } from 'node:net'
import type { FastifyRequest } from 'fastify'
import type { AccessControl, Credentials, User } from '@base-kv/access'
import { KvError } from '@base-kv/base'
import { ANONYMOUS, type Transport, transportOf } from '@base-kv/rpc'
import { DEFAULT_STORE, type Endpoint, storeOf } from './endpoint.ts'
import { type Protection, refuseCaller } from './refuse-caller.ts'
import { argumentsOf } from './request-arguments.ts'

const TUNNEL_HEADER = 'base-kv-tunnel'

const callers = new WeakMap<FastifyRequest, { readonly caller: string; readonly from: string }>()

/** The fields that identify a request's caller in the audit log. */
export const callerOf = (request: FastifyRequest) => callers.get(request) ?? { caller: ANONYMOUS, from: request.ip }

export class RouteGuard {
  readonly #access: AccessControl | undefined
  readonly #endpoints: readonly Endpoint[]
  readonly #protection: Protection
  /** By a random ID that never leaves the process. */
  readonly #tunnelled = new Map<unknown, Credentials>()
  /** Access control recognises a connection and a request by these objects. */
  readonly #transports = new WeakMap<Socket, Transport>()
  readonly #credentials = new WeakMap<FastifyRequest, Credentials>()

  constructor(access: AccessControl | undefined, endpoints: readonly Endpoint[], protection: Protection) {
    this.#access = access
    this.#endpoints = endpoints
    this.#protection = protection
  }

  /** `send` must include the given headers, which link the request to the credentials of its gRPC call. */
  async tunnel<T>(
    credentials: Credentials | undefined,
    send: (headers: Record<string, string>) => Promise<T>,
  ): Promise<T> {
    const id = randomUUID()
    if (credentials) this.#tunnelled.set(id, credentials)
    try {
      return await send({ [TUNNEL_HEADER]: id })
    } finally {
      this.#tunnelled.delete(id)
    }
  }

  /** The step before `check`, which must wait for the promise if there is one. */
  verify(request: FastifyRequest): Promise<void> | undefined {
    if (!this.#access?.isEnabled) return undefined
    const { transport, authorization } = this.#credentialsOf(request)
    return this.#access.verify(transport, authorization)
  }

  /** Runs before every route. Only an endpoint with `handleUntrusted` is open to the callers that `refuseCaller` refuses. */
  check(request: FastifyRequest, usesKeys: boolean): KvError | undefined {
    const refusal = refuseCaller(request.raw, this.#protection, usesKeys)
    if (refusal && !this.#endpointOf(request)?.handleUntrusted) return refusal
    // The tunnel cannot stream, and has neither the caller's address nor its certificate.
    if (usesKeys && TUNNEL_HEADER in request.headers)
      return new KvError('BadRequest', 'keys are not served through the admin tunnel', { hint: 'use basekv.v1.KV' })
    if (this.#access === undefined || request.is404) return undefined
    const credentials = this.#credentialsOf(request)
    const caller = this.#access.admitRoute(actionOf(request), credentials, () => {
      if (usesKeys) return DEFAULT_STORE
      const endpoint = this.#endpointOf(request)
      return endpoint && storeOf(endpoint, argumentsOf(request, endpoint))
    })
    if (caller instanceof KvError) return caller
    callers.set(request, { caller, from: credentials.from })
    return undefined
  }

  /** Whether a request that passed `check` gets the full answer of an endpoint that has `handleUntrusted`. */
  trusts(request: FastifyRequest): boolean {
    if (refuseCaller(request.raw, this.#protection, false)) return false
    return this.#access?.showsDetails(actionOf(request), this.#credentialsOf(request)) ?? true
  }

  checkKeys(request: FastifyRequest, isAllowed: (user: User) => boolean): KvError | undefined {
    if (!this.#access?.isEnabled) return undefined
    return this.#access.admitKeys(actionOf(request), this.#credentialsOf(request), isAllowed)
  }

  /**
   * Who owns the idempotency key of an admitted request.
   * @throws KvError
   */
  ownerOf(request: FastifyRequest): string {
    return this.#access?.ownerOf(this.#credentialsOf(request)) ?? ANONYMOUS
  }

  /**
   * Calls `end` when the token of an admitted request stops being valid.
   * @returns stops watching
   */
  watch(request: FastifyRequest, end: (reason: KvError) => void): () => void {
    return this.#access?.watch(actionOf(request), this.#credentialsOf(request), end) ?? (() => {})
  }

  #endpointOf(request: FastifyRequest): Endpoint | undefined {
    const action = actionOf(request)
    return this.#endpoints.find(({ method, path }) => `${method} ${path}` === action)
  }

  #credentialsOf(request: FastifyRequest): Credentials {
    const { headers, raw, ip } = request
    const known = this.#tunnelled.get(headers[TUNNEL_HEADER]) ?? this.#credentials.get(request)
    if (known) return known
    const transport = this.#transports.get(raw.socket) ?? transportOf(raw.socket)
    this.#transports.set(raw.socket, transport)
    const credentials = { transport, authorization: headers.authorization, from: ip }
    this.#credentials.set(request, credentials)
    return credentials
  }
}

const actionOf = ({ method, routeOptions }: FastifyRequest): string =>
  `${method === 'HEAD' ? 'GET' : method} ${routeOptions.url}`
