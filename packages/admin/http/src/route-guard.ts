/** Presents each request to access control, whether it came over HTTP or through the gRPC tunnel. */
import { randomUUID } from 'node:crypto'
import type { FastifyRequest } from 'fastify'
import type { AccessControl, Credentials } from '@base-kv/access'
import { KvError } from '@base-kv/base'
import { transportOf } from '@base-kv/rpc'
import { type Endpoint, storeOf } from './endpoint.ts'
import { argumentsOf } from './request-arguments.ts'

const TUNNEL_HEADER = 'base-kv-tunnel'

const callers = new WeakMap<FastifyRequest, { readonly caller: string; readonly from: string }>()

/** The fields that identify a request's caller in the audit log. */
export const callerOf = (request: FastifyRequest) => callers.get(request) ?? { caller: 'anonymous', from: request.ip }

export class RouteGuard {
  readonly #access: AccessControl | undefined
  readonly #endpoints: readonly Endpoint[]
  /** By a random ID that never leaves the process. */
  readonly #tunnelled = new Map<unknown, Credentials>()

  constructor(access: AccessControl | undefined, endpoints: readonly Endpoint[]) {
    this.#access = access
    this.#endpoints = endpoints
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

  check(request: FastifyRequest): KvError | undefined {
    if (this.#access === undefined) return undefined
    const { headers, raw, routeOptions } = request
    const credentials = this.#tunnelled.get(headers[TUNNEL_HEADER]) ?? {
      transport: transportOf(raw.socket),
      authorization: headers.authorization,
      from: request.ip,
    }
    const method = request.method === 'HEAD' ? 'GET' : request.method
    const caller = this.#access.admitRoute(`${method} ${routeOptions.url}`, credentials, () => {
      const endpoint = this.#endpoints.find((one) => one.method === method && one.path === routeOptions.url)
      return endpoint && storeOf(endpoint, argumentsOf(request, endpoint))
    })
    if (caller instanceof KvError) return caller
    callers.set(request, { caller, from: credentials.from })
    return undefined
  }
}
