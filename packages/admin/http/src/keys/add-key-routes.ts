/** Registers the key routes. They execute requests with the node's own client, so that its retries are deduplicated. */
import { isUtf8 } from 'node:buffer'
import type { TSchema } from '@sinclair/typebox'
import type { FastifyInstance, FastifyReply, FastifyRequest, FastifySchema } from 'fastify'
import { type Clock, KvError, limits, refuseDuplicateFields, toKvError } from '@base-kv/base'
import type { AdminNode, KeyTraffic } from '../admin-node.ts'
import type { Drain } from '../drain.ts'
import { DEFAULT_STORE } from '../endpoint.ts'
import { HttpError, PROBLEM_TYPE, problemSchema } from '../problem.ts'
import type { KeyCallers } from '../refuse-caller.ts'
import type { RouteGuard } from '../route-guard.ts'
import { record, text } from '../schema.ts'
import { OBJECT_HINT, validatorCompiler } from '../validation.ts'
import { awaitPipelined } from './await-pipelined.ts'
import { ByteBudget, SMALL_BYTES } from './byte-budget.ts'
import { commandRoutes } from './command-routes.ts'
import { writeIdOf } from './idempotency-key.ts'
import type { KeyRoute } from './key-route.ts'
import { badRequest, KEY_PATH, Parameters, parametersAbout } from './parameters.ts'
import { listRoute } from './list-route.ts'
import { prefixesRoute } from './prefixes-route.ts'
import { snapshotRoutes } from './snapshot-routes.ts'
import { NO_BODY_BYTES, readBody } from './read-body.ts'
import { EVENTS_TYPE, keepEventSourceTrying, watchRoute } from './watch-route.ts'
import { asRead, BYTES_TYPE, bytesSchema, valueRoutes } from './value-routes.ts'
import { ValueSizes } from './value-sizes.ts'

export const keyRoutes: readonly KeyRoute[] = [
  ...valueRoutes,
  listRoute,
  prefixesRoute,
  ...snapshotRoutes,
  watchRoute,
  ...commandRoutes,
]

const PATHS = new Set<string>(keyRoutes.map(({ path }) => path))

export const isKeyRequest = ({ url, routeOptions }: FastifyRequest): boolean =>
  PATHS.has(routeOptions.url ?? url.split('?', 1)[0] ?? '')

/** Room for the largest transaction in hexadecimal. */
const JSON_BYTES_MAX = 2 * limits.requestBytesMax

/** Whatever is stored, a browser neither renders nor runs it, and no cache or other site gets it. */
const HEADERS = {
  'cache-control': 'no-store',
  'content-security-policy': "default-src 'none'; sandbox",
  'cross-origin-resource-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
}

/** Ignoring one of these would make a request unconditional, or store other bytes than were meant. */
const SIGNIFICANT_HEADERS = ['if-match', 'if-none-match', 'if-unmodified-since', 'content-range', 'content-encoding']

export interface KeyRoutesOptions {
  readonly callers: KeyCallers
  /** Total size of the large request and response bodies in progress. Default 128 MiB. */
  readonly bodyBytesMax?: number
}

export interface KeyRoutesDeps {
  readonly node: AdminNode
  readonly clock: Clock
  readonly guard: RouteGuard
  readonly drain: Drain
  readonly bodyBytesMax: number | undefined
  /** Watches hold their connections, and must leave room for probes and other requests. */
  readonly watchesMax: number
}

export async function addKeyRoutes(root: FastifyInstance, deps: KeyRoutesDeps): Promise<void> {
  const shared = {
    ...deps,
    budget: new ByteBudget(deps.bodyBytesMax),
    valueSizes: new ValueSizes(),
    watches: { open: 0 },
    compile: validatorCompiler({ allErrors: false }),
  }
  const plugin = async (app: FastifyInstance): Promise<void> => {
    app.removeAllContentTypeParsers()
    // The handler reads the body.
    app.addContentTypeParser('application/json', (_request, _body, done) => done(null))
    for (const route of keyRoutes) addKeyRoute(app, route, shared)
  }
  // Without a display name, Fastify searches all loaded modules for the plugin.
  await root.register(Object.assign(plugin, { [Symbol.for('fastify.display-name')]: 'keys' }))
}

interface Shared extends KeyRoutesDeps {
  readonly budget: ByteBudget
  readonly valueSizes: ValueSizes
  readonly watches: { open: number }
  readonly compile: ReturnType<typeof validatorCompiler>
}

function addKeyRoute(app: FastifyInstance, route: KeyRoute, shared: Shared): void {
  const { node, clock, guard, drain, budget, compile } = shared
  const { method, path: url, body } = route
  const bodyLimit = body === 'bytes' ? limits.valueBytesCeiling : body ? JSON_BYTES_MAX : NO_BODY_BYTES
  const validate = typeof body === 'object' ? compile({ schema: body, httpPart: 'body', method, url }) : null
  const isStream = route.type === EVENTS_TYPE
  app.route({
    method,
    url,
    exposeHeadRoute: !isStream,
    // The schema is documentation: the handler checks the request.
    schema: schemaOf(route),
    validatorCompiler: () => () => true,
    onRequest: (request, reply, done) => {
      reply.headers(HEADERS)
      const refusal = refuseHeaders(request, route)
      if (refusal) done(refusal)
      else awaitPipelined(reply.raw, done)
    },
    ...(isStream && { errorHandler: keepEventSourceTrying }),
    handler: async (request, reply) => {
      try {
        const bytes = method === 'GET' ? Buffer.alloc(0) : await readBody(reply.raw, bodyLimit, budget)
        if (isStream) countWatch(reply, shared)
        const parameters = new Parameters(request.originalUrl, route.parameters ?? [])
        const parsed = validate ? parseBody(bytes, validate) : bytes
        const id = route.headers?.['idempotency-key'] ? writeIdOf(request, parameters, parsed, shared.guard) : undefined
        const traffic = trafficOf(route, bytes.length + request.originalUrl.length)
        const answer = await route.handle({
          parameters,
          headers: request.headers,
          body: parsed,
          reply,
          authorize(isAllowed, expected = traffic) {
            const refusal = guard.checkKeys(request, isAllowed)
            if (refusal) throw refusal
            return node.keys(expected)
          },
          onInterrupt(end) {
            for (const stopWatching of [guard.watch(request, end), drain.watch(end)])
              reply.raw.once('close', stopWatching)
          },
          valueSizes: shared.valueSizes,
          eventIds: { clock, bases: node.cursorBases },
          idempotent: id && node.idempotentWriter(id, traffic),
        })
        if (isStream) return reply
        if (answer === undefined) return reply.status(reply.statusCode === 200 ? 204 : reply.statusCode).send()
        const payload = Buffer.isBuffer(answer) ? answer : Buffer.from(JSON.stringify(answer))
        const refusal = budget.reserve(payload.length, reply.raw, method !== 'GET')
        if (refusal) throw refusal
        return reply.type(route.type ?? 'application/json').send(payload)
      } catch (thrown) {
        throw explain(method === 'GET' ? asRead(thrown) : toKvError(thrown))
      }
    },
  })
}

function trafficOf({ type, method, path }: KeyRoute, requestBytes: number): KeyTraffic {
  if (type === EVENTS_TYPE) return 'watch'
  const isList = method === 'GET' && path !== KEY_PATH
  return isList || requestBytes > SMALL_BYTES ? 'large' : 'small'
}

function countWatch(reply: FastifyReply, { watches, watchesMax }: Shared): void {
  if (watches.open >= watchesMax)
    throw new KvError('TryLater', `this node already serves ${watches.open} watches over HTTP`, {
      hint: 'use another node, or gRPC',
    })
  if (reply.raw.destroyed) throw new KvError('Cancelled', 'the client has gone')
  watches.open++
  reply.raw.once('close', () => watches.open--)
}

/** Status 404 must mean that the key is absent, and never that a node lacks the service. */
const explain = (error: KvError): KvError =>
  error.code === 'NotFound' && !(error instanceof HttpError)
    ? new KvError('TryLater', error.message, { hint: 'use a node that hosts kv.store', cause: error })
    : error

function refuseHeaders({ headers }: FastifyRequest, route: KeyRoute): KvError | undefined {
  const store = headers['store-name'] ?? headers.store_name ?? DEFAULT_STORE
  if (store !== DEFAULT_STORE)
    return badRequest(`only ${DEFAULT_STORE} has keys over HTTP`, 'remove the store-name header')
  if (route.method === 'GET') return undefined
  const name = SIGNIFICANT_HEADERS.find((one) => one in headers && !route.headers?.[one])
  return name ? badRequest(`the header ${name} is not supported here`, 'remove it; see docs/http-keys.md') : undefined
}

function parseBody(bytes: Buffer, validate: (data: unknown) => unknown): unknown {
  let json: unknown
  const source = bytes.toString().replace(/^\ufeff/, '')
  try {
    if (!isUtf8(bytes)) throw new Error('invalid UTF-8')
    json = source === '' ? null : JSON.parse(source)
  } catch (cause) {
    throw new KvError('BadRequest', `the body is not valid JSON: ${(cause as Error).message}`, {
      hint: OBJECT_HINT,
      cause,
    })
  }
  const { error } = validate(json) as { error?: Error }
  if (error) throw error
  refuseDuplicateFields(source)
  return json
}

function schemaOf({
  path,
  operationId,
  about,
  parameters = [],
  headers = {},
  body,
  answers,
  mayBeEmpty = !answers,
  type,
}: KeyRoute): FastifySchema {
  const content = (media: string, schema: TSchema) => ({ content: { [media]: { schema } } })
  const described = (entries: [string, string][]) =>
    record({}, Object.fromEntries(entries.map(([name, what]) => [name, text(what)])))
  // A generated client percent-encodes the key in the path, and needs no second parameter of that name.
  const inQuery = parameters.filter((name) => name !== 'key' || path !== KEY_PATH)
  return {
    operationId,
    summary: about,
    ...(path === KEY_PATH && { params: record({ key: text('The key, percent-encoded. It may contain slashes.') }) }),
    querystring: described(inQuery.map((name) => [name, parametersAbout[name]])),
    headers: described(Object.entries(headers)),
    ...(body && { body: body === 'bytes' ? content(BYTES_TYPE, bytesSchema) : body }),
    response: {
      ...(answers && { 200: { description: 'Success', ...content(type ?? 'application/json', answers) } }),
      ...(mayBeEmpty && { 204: { description: 'Success', type: 'null' } }),
      '4xx': {
        description: 'Invalid request, absent key or failed condition',
        ...content(PROBLEM_TYPE, problemSchema),
      },
      '5xx': { description: 'Unavailable or failed', ...content(PROBLEM_TYPE, problemSchema) },
    },
  }
}
