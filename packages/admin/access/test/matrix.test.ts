/** Every gRPC method in proto/ and every HTTP route, against every role, over real connections. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { readdirSync, readFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { KvError, type LogFields, silentLog } from '@base-kv/base'
import {
  ADMIN_PATH,
  type AdminNode,
  type AdminServer,
  adminService,
  startAdminServer,
  startLocalAdminServer,
} from '@base-kv/http'
import { v1 } from '@base-kv/protocol'
import { openChannel, type RpcChannel, type RpcServer, startRpcServer, type UnaryHandler } from '@base-kv/rpc'
import { endpoints } from '../../http/src/endpoints.ts'
import { keyRoutes } from '../../http/src/keys/add-key-routes.ts'
import { rules } from '../src/rules.ts'
import { AccessControl, hashToken, parsePolicy, readablePrefixes } from '../src/index.ts'

const CALLERS = ['anonymous', 'wrong', 'user', 'read', 'write', 'admin', 'node']
const grants = {
  user: [],
  ...Object.fromEntries(['read', 'write', 'admin', 'node'].map((role) => [role, [{ role }]])),
  kv: [{ role: 'read', store: 'kv.store' }],
  retain: [{ role: 'write', store: 'retain.store' }],
  prefix: [{ role: 'write', store: 'kv.store', prefix: 'other/' }],
}

const protos = new URL('../../../../proto/basekv/v1/', import.meta.url)
const methods = readdirSync(protos).flatMap((file) =>
  [...readFileSync(new URL(file, protos), 'utf8').matchAll(/^service (\w+) \{(.*?)^\}/gms)].flatMap(
    ([, service, body]) =>
      [...body!.matchAll(/^\s*rpc (\w+)/gm)].map(([, method]) => `/basekv.v1.${service}/${method}`),
  ),
)

const unavailable = () => {
  throw new KvError('TryLater', 'the handler ran')
}
const node = new Proxy({}, { get: () => unavailable }) as AdminNode
const clock = { monotonicMs: () => 0, wallMs: () => 0 }

/** Whatever is registered with the router, by any code. */
async function routesOfRouter(): Promise<string[]> {
  const found = new Set<string>()
  const onRoute = ({ method, url }) =>
    [method].flat().forEach((one) => found.add(`${one === 'HEAD' ? 'GET' : one} ${url}`))
  const onCreated = ({ fastify }) => void fastify.addHook('onRoute', onRoute)
  subscribe('fastify.initialization', onCreated)
  await (await startLocalAdminServer({ log: silentLog, clock, node })).close()
  unsubscribe('fastify.initialization', onCreated)
  return [...found]
}

const routes = await routesOfRouter()
const isKeyRoute = (route: string) => keyRoutes.some(({ method, path }) => route === `${method} ${path}`)

/** Stated independently of the rule table. */
function weakestCaller(action: string): string {
  if (isKeyRoute(action)) return /^GET |snapshot/.test(action) ? 'read' : 'write'
  if (/^GET \/(healthz|readyz|openapi.json|ui.*|)$|\.Health\//.test(action)) return 'anonymous'
  if (/^GET \/(metrics|cluster|stores)$|Cluster\/Members|Admin\/Call|ServerReflection/.test(action)) return 'user'
  if (/^(GET|POST) |BaseKVStore\/Describe|Cluster\/Landscape/.test(action)) return 'read'
  if (/\.(Peer|Gossip)\/|ExchangeBrokers/.test(action)) return 'node'
  if (!/\.(KV|DistWorker|InboxStore|RetainStore|Live)\//.test(action)) return 'admin'
  return /\/(Get|List|Match|Fetch|Scan|Count|Watch|Pipeline|\w+Snapshot)/.test(action) ? 'read' : 'write'
}

function expected(action: string): string[] {
  const weakest = CALLERS.indexOf(weakestCaller(action))
  return CALLERS.map((_, i) => (i >= weakest ? 'allowed' : i < 2 ? 'Unauthenticated' : 'PermissionDenied'))
}

const key = Buffer.from('k')
const requests: Record<string, Uint8Array> = {
  '/basekv.v1.KV/Batch': v1.BatchRequest.encode({ ops: [{ put: { key } }] }).finish(),
  '/basekv.v1.KV/Txn': v1.TxnRequest.encode({ writes: [{ key }] }).finish(),
  '/basekv.v1.KV/Remove': v1.RemoveRequest.encode({ keys: [{ key }] }).finish(),
  '/basekv.v1.BaseKVStore/Split': v1.SplitRequest.encode({ splitKey: key }).finish(),
  [ADMIN_PATH]: v1.AdminRequest.encode({ method: 'GET', path: '/healthz' }).finish(),
}

/** A key route checks its keys only in a valid request. One that is not listed gets `{"key":"k"}` if it takes a body. */
const keyRequests: Record<string, { query?: string; body?: object }> = {
  'POST /txn': { body: { writes: [{ delete: { key: 'k' } }] } },
  'POST /snapshot': { query: '?prefix=k' },
  'DELETE /snapshot': { query: '?snapshot=s' },
  'DELETE /kv': { query: '?prefix=k' },
  'GET /watch': { query: '?prefix=k' },
}

function requestOf(route: string): { query?: string; body?: object } {
  return keyRequests[route] ?? (isKeyRoute(route) && route.startsWith('POST') ? { body: { key: 'k' } } : {})
}

const audit: LogFields[] = []
const channels = new Map<string, RpcChannel>()
let admin: AdminServer
let server: RpcServer

beforeAll(async () => {
  const users = Object.entries(grants).map(([name, granted]) => [name, { tokens: [hashToken(name)], grants: granted }])
  const log = { ...silentLog, info: (_message: string, fields: LogFields = {}) => void audit.push(fields) }
  const access = new AccessControl(
    { policy: parsePolicy(JSON.stringify({ users: Object.fromEntries(users) }), 'f') },
    { log },
  )
  admin = await startAdminServer({ bind: '127.0.0.1:0' }, { log, clock, node, access })
  const echo: UnaryHandler = (request, _call, reply) => reply(null, request)
  const stubs = [...methods, '/basekv.v1.KV/Unlisted'].filter((path) => path !== ADMIN_PATH).map((path) => [path, echo])
  const services = [{ unary: Object.fromEntries(stubs) }, adminService(admin)]
  server = await startRpcServer({ bind: '127.0.0.1:0', log, services, admit: (call) => access.admitCall(call) })
  for (const token of [...CALLERS, 'kv', 'retain', 'prefix']) {
    channels.set(token, openChannel(server.address, { stuckMs: 60_000, ...(token === 'anonymous' ? {} : { token }) }))
  }
})

afterAll(async () => {
  for (const channel of channels.values()) channel.close()
  await Promise.all([server.close(0), admin.close()])
})

const overGrpc = (caller: string, path: string): Promise<string> =>
  channels
    .get(caller)!
    .unary(path, requests[path] ?? new Uint8Array(0))
    .then(
      () => 'allowed',
      ({ code }: KvError) => code,
    )

const verdict = (status: number) => ({ 401: 'Unauthenticated', 403: 'PermissionDenied' })[status] ?? 'allowed'

async function overHttp(caller: string, route: string, headers: Record<string, string> = {}): Promise<string> {
  const [method = '', path] = route.split(' ')
  const authorization = caller === 'anonymous' ? {} : { authorization: `Bearer ${caller}` }
  const { query = '', body } = requestOf(route)
  const response = await fetch(`http://${admin.address}${path}${query}`, {
    method,
    headers: { ...headers, ...authorization },
    redirect: 'manual',
    ...(body && { body: JSON.stringify(body) }),
  })
  await response.arrayBuffer()
  return verdict(response.status)
}

async function throughTunnel(caller: string, route: string): Promise<string> {
  const [method = '', path = ''] = route.split(' ')
  const reply = await channels.get(caller)!.unary(ADMIN_PATH, v1.AdminRequest.encode({ method, path }).finish())
  return verdict(v1.AdminReply.decode(reply).status)
}

test.each([
  ...methods,
  '/grpc.health.v1.Health/List',
  '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo',
  '/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo',
])('%s has its rule in src/rules.ts', async (path) => {
  expect(await Promise.all(CALLERS.map((caller) => overGrpc(caller, path)))).toEqual(expected(path))
})

test('the router and src/rules.ts have the same routes', () => {
  expect(routes.toSorted()).toEqual([...rules.keys()].filter((action) => action.includes(' ')).sort())
})

test.each(routes)('%s admits exactly the callers that it should', async (route) => {
  expect(await Promise.all(CALLERS.map((caller) => overHttp(caller, route)))).toEqual(expected(route))
})

test.each(routes.filter(isKeyRoute))(
  '%s is refused to a user of another service, and through the tunnel',
  async (route) => {
    expect(await overHttp('retain', route)).toBe('PermissionDenied')
    const [method, path] = route.split(' ')
    const reply = await channels.get('node')!.unary(ADMIN_PATH, v1.AdminRequest.encode({ method, path }).finish())
    expect(v1.AdminReply.decode(reply).status).toBe(400)
  },
)

test.each(routes.filter((route) => !isKeyRoute(route)))('%s has the same rule through the tunnel', async (route) => {
  expect(await Promise.all(CALLERS.slice(2).map((caller) => throughTunnel(caller, route)))).toEqual(
    expected(route).slice(2),
  )
})

test('a method without a rule is denied to every role', async () => {
  expect(await overGrpc('node', '/basekv.v1.KV/Unlisted')).toBe('PermissionDenied')
})

test.each([
  ['retain', ['Admin/Call', 'Cluster/Members', 'RetainStore/MatchRetained', 'RetainStore/Retain']],
  [
    'prefix',
    ['Admin/Call', 'BaseKVStore/Describe', 'Cluster/Members', 'KV/CloseSnapshot', 'KV/Pipeline', 'KV/RenewSnapshot'],
  ],
])('the limited user "%s" reaches nothing outside its grant', async (caller, allowed) => {
  const verdicts = await Promise.all(methods.map((path) => overGrpc(caller, path)))
  expect(methods.filter((_, i) => verdicts[i] !== 'PermissionDenied').sort()).toEqual(
    allowed.map((name) => `/basekv.v1.${name}`),
  )
})

test('the readable prefixes are those of the service, in order and without repetition', () => {
  const granted = [
    ...['b/', 'a/x/', 'a/', 'b/'].map((prefix) => ({ role: 'write', store: 'kv.store', prefix })),
    { role: 'read', store: 'retain.store' },
  ]
  const { byToken } = parsePolicy(JSON.stringify({ users: { u: { tokens: [hashToken('t')], grants: granted } } }), 'f')
  expect(readablePrefixes(byToken.get(hashToken('t'))!, 'kv.store').map(String)).toEqual(['a/', 'b/'])
})

test('a route is checked against the store that its handler would use', async () => {
  const route = 'GET /store/landscape?store_name=retain.store'
  expect(await overHttp('retain', route)).toBe('allowed')
  expect(await overHttp('retain', route, { 'store-name': 'kv.store' })).toBe('PermissionDenied')
  expect(await overHttp('retain', 'GET /cluster/health?store_name=retain.store')).toBe('PermissionDenied')
  expect(await overHttp('prefix', 'GET /store/landscape?store_name=kv.store')).toBe('PermissionDenied')
  expect(await overHttp('anonymous', 'HEAD /%6detrics', { 'base-kv-tunnel': 'x' })).toBe('Unauthenticated')
})

test.each(
  endpoints.flatMap(({ method, path, takes }) =>
    takes?.includes('store_name') && (method === 'GET' || method === 'POST') ? `${method} ${path}` : [],
  ),
)('%s without store_name is checked against the default store', async (route) => {
  for (const send of [overHttp, throughTunnel]) {
    expect(await Promise.all(['kv', 'retain', 'prefix'].map((caller) => send(caller, route)))).toEqual([
      'allowed',
      'PermissionDenied',
      'PermissionDenied',
    ])
    expect(await send('kv', `${route}?store_name=retain.store`)).toBe('PermissionDenied')
    expect(await send('kv', `${route}?store_name=`)).toBe('PermissionDenied')
  }
})

test.each(['BaseKVStore/Describe', 'KV/Get', 'KV/Scan', 'KV/Count', 'KV/Watch', 'KV/Pipeline'])(
  '%s is checked against the store in its metadata, or else the default store',
  async (name) => {
    const path = `/basekv.v1.${name}`
    expect([await overGrpc('kv', path), await overGrpc('retain', path)]).toEqual(['allowed', 'PermissionDenied'])
    const elsewhere = channels.get('kv')!.unary(path, new Uint8Array(0), { metadata: { store_name: 'retain.store' } })
    await expect(elsewhere).rejects.toMatchObject({ code: 'PermissionDenied' })
  },
)

test('administrative changes are logged with their caller', async () => {
  audit.length = 0
  const route = 'PUT /store/balancer/disable?store_name=kv.store&balancer_factory_class=b'
  await overGrpc('admin', '/basekv.v1.BaseKVStore/Split')
  await overHttp('admin', route)
  await throughTunnel('node', route)
  await overHttp('write', route)
  expect(audit).toMatchObject([
    { caller: 'admin', from: '127.0.0.1', store: 'kv.store', request: expect.stringContaining('hex:6b') },
    { caller: 'admin', asked: route },
    { caller: 'node', asked: route },
  ])
})
