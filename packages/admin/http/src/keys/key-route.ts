/** The declaration of a key route. add-key-routes.ts registers it with Fastify. */
import type { Static, TSchema } from '@sinclair/typebox'
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { User } from '@base-kv/access'
import type { KvError } from '@base-kv/base'
import type { SnapshotClient, KeyWriter } from '@base-kv/client/internal'
import type { KeyTraffic } from '../admin-node.ts'
import type { EventIdsDeps } from './event-ids.ts'
import type { ParameterName, Parameters } from './parameters.ts'
import type { ValueSizes } from './value-sizes.ts'

export interface KeyRequest<Body> {
  readonly parameters: Parameters
  readonly headers: FastifyRequest['headers']
  readonly body: Body
  readonly reply: FastifyReply
  /**
   * @param traffic by default, judged by the route and the size of the request
   * @returns the client with which to execute the request
   * @throws KvError if the caller's grants do not allow it
   */
  authorize(isAllowed: (user: User) => boolean, traffic?: KeyTraffic): SnapshotClient
  /** For a stream: calls `end` when the caller's token stops being valid, or the node stops. */
  onInterrupt(end: (reason: KvError) => void): void
  readonly valueSizes: ValueSizes
  readonly eventIds: EventIdsDeps
  /** Set if the request has an `Idempotency-Key`. After `authorize`, it must execute the write in place of the client. */
  readonly idempotent: KeyWriter | undefined
}

export interface KeyRoute<Body = unknown> {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE'
  readonly path: `/${string}`
  readonly operationId: string
  readonly about: string
  readonly parameters?: readonly ParameterName[]
  /** The request headers that it reads, with their descriptions. Conditional ones are refused on other routes. */
  readonly headers?: Readonly<Record<string, string>>
  /** A JSON body, or raw bytes. */
  readonly body?: TSchema | 'bytes'
  /** The schema of the 200 response; without one, the status is 204. */
  readonly answers?: TSchema
  /** Whether the status can be 204 although there is such a schema. */
  readonly mayBeEmpty?: boolean
  /** Its content type, if it is not JSON. */
  readonly type?: string
  /**
   * @returns the response body, or undefined if there is none or it has been streamed
   * @throws KvError
   */
  handle(request: KeyRequest<Body>): Promise<unknown>
}

export const keyRoute = <Body extends TSchema | 'bytes' = 'bytes'>(
  declared: KeyRoute<Body extends TSchema ? Static<Body> : Buffer> & { readonly body?: Body },
): KeyRoute => declared as KeyRoute
