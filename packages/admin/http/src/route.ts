/** Registers an endpoint as a Fastify route. Its schema drives both validation and the OpenAPI document. */
import type { FastifyInstance, FastifyReply, FastifySchema } from 'fastify'
import type { Log } from '@base-kv/base'
import type { AdminNode } from './admin-node.ts'
import { type ArgumentName, argumentsAbout, type Endpoint, storeOf } from './endpoint.ts'
import { PROBLEM_TYPE, problemSchema } from './problem.ts'
import { argumentsOf, fitsHeader } from './request-arguments.ts'
import { callerOf, type RouteGuard } from './route-guard.ts'
import { record, text } from './schema.ts'
import { normalizeBody } from './validation.ts'

const AUDITED_CHARS_MAX = 2048

interface RouteDeps {
  readonly node: AdminNode
  readonly log: Log
  readonly guard: RouteGuard
}

export function addRoute(app: FastifyInstance, endpoint: Endpoint, { node, log, guard }: RouteDeps): void {
  app.route({
    method: endpoint.method,
    url: endpoint.path,
    schema: schemaOf(endpoint),
    attachValidation: true,
    preValidation: async (request, reply) => {
      const given = argumentsOf(request, endpoint)
      request.query = given
      if (endpoint.body) request.body = normalizeBody(request.body, endpoint.body)
      const store = storeOf(endpoint, given) ?? ''
      if (fitsHeader(store)) reply.headers({ store_name: store, 'store-name': store })
    },
    handler: async (request, reply) => {
      const { validationError } = request
      if (validationError) {
        // Fastify stops at an invalid body, before it has validated the arguments.
        const checked: unknown = request.getValidationFunction('querystring')?.(request.query)
        const { error } = checked as { error?: Error }
        if (error || !endpoint.attachValidation) throw error ?? validationError
      }
      const given = request.query as Record<ArgumentName, string>
      if (endpoint.method === 'PUT' || endpoint.method === 'DELETE') {
        // Logged first: a change that fails or times out may still take effect.
        log.info('administrative change', {
          asked: `${endpoint.method} ${request.url}`,
          store: String(reply.getHeader('store-name') ?? ''),
          request: JSON.stringify({
            ...given,
            body: endpoint.body && !validationError ? request.body : undefined,
          }).slice(0, AUDITED_CHARS_MAX),
          ...callerOf(request),
          reqId: request.id,
        })
      }
      const answer = await (endpoint.handleUntrusted && !guard.trusts(request)
        ? endpoint.handleUntrusted(node, given)
        : endpoint.handle(node, given, request.body, validationError))
      if (endpoint.method === 'GET') {
        const ageMs = node.pictureAgeMs()
        if (ageMs !== null) reply.header('x-picture-age-ms', Math.round(ageMs))
      }
      return endpoint.type ? reply.type(endpoint.type).send(answer) : sendJson(reply, 'application/json', answer)
    },
  })
}

/** An explicit serializer keeps Fastify from appending a charset, which JSON media types do not have. */
export const sendJson = (reply: FastifyReply, type: string, json: unknown): FastifyReply =>
  reply.type(type).serializer(JSON.stringify).send(json)

/** Arguments are declared as query parameters only: declaring the headers too gives generated clients duplicate names. */
function schemaOf({ operationId, about, needs = [], takes = [], body, answers, type }: Endpoint): FastifySchema {
  const described = (names: readonly ArgumentName[]) =>
    Object.fromEntries(names.map((name) => [name, text(argumentsAbout[name])]))
  return {
    operationId,
    summary: about,
    querystring: record(described(needs), described([...takes, 'req_id'])),
    ...(body ? { body } : {}),
    response: {
      200: { description: 'Success', content: { [type ?? 'application/json']: { schema: answers } } },
      // Not `default`, which some generators treat as a second success type.
      '4xx': { description: 'Invalid request', content: { [PROBLEM_TYPE]: { schema: problemSchema } } },
      '5xx': { description: 'Unavailable or failed', content: { [PROBLEM_TYPE]: { schema: problemSchema } } },
    },
  }
}
