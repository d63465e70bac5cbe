/** Whom the admin port serves. */
import { once } from 'node:events'
import http, { type IncomingMessage } from 'node:http'
import https, { type RequestOptions } from 'node:https'
import { text } from 'node:stream/consumers'
import { afterEach, describe, expect, test } from '@jest/globals'
import { AccessControl, hashToken, parsePolicy } from '@base-kv/access'
import { silentLog } from '@base-kv/base'
import { assessHealth, type HealthProblem } from '@base-kv/health'
import { authority } from '../../../foundation/rpc/test/certificates.ts'
import type { AdminNode, AdminServer } from '../src/index.ts'
import { type Protection, refuseCaller } from '../src/refuse-caller.ts'
import { startTestServer } from './test-server.ts'

const OPEN = ['/healthz', '/metrics', '/readyz'].flatMap((path) => [`GET ${path}`, `HEAD ${path}`])
const tls = authority('test').issue()
const FOREIGN = { headers: { host: 'page.example:8091', 'sec-fetch-site': 'same-origin' } }
/** A caller behind a proxy is remote, although the test connects over loopback. */
const REMOTE = { ca: tls.ca, headers: { 'x-forwarded-for': '192.0.2.1' } }

describe('a server', () => {
  let server: AdminServer
  afterEach(() => server.close())

  async function ask(route: string, options: RequestOptions): Promise<{ status: number; body: string }> {
    const [method, path] = route.split(' ')
    const [client, scheme] = options.ca ? [https, 'https'] : [http, 'http']
    const sent = client.request(`${scheme}://${server.address}${path}`, { method, servername: 'localhost', ...options })
    const [response] = (await once(sent.end(), 'response')) as [IncomingMessage]
    return { status: response.statusCode!, body: await text(response) }
  }

  /** The routes of the OpenAPI document, those of the dashboard, and one that does not exist. */
  async function allRoutes(): Promise<string[]> {
    const { body } = await server.call({ method: 'GET', path: '/openapi.json', body: Buffer.alloc(0) })
    const { paths } = JSON.parse(Buffer.from(body).toString()) as { paths: Record<string, object> }
    const documented = Object.entries(paths).flatMap(([path, methods]) =>
      Object.keys(methods).map((method) => `${method.toUpperCase()} ${path.replace('{key}', 'a')}`),
    )
    expect(documented).toEqual(expect.arrayContaining(['GET /mqtt/clients', 'PUT /kv/a', 'PUT /node/drain']))
    const routes = [...documented, 'GET /', 'GET /ui', 'GET /ui/app.js', 'GET /absent']
    return routes.flatMap((route) => (route.startsWith('GET') ? [route, route.replace('GET', 'HEAD')] : route))
  }

  async function routesNotRefused(options: RequestOptions, refusals: readonly number[]): Promise<string[]> {
    const served = []
    for (const route of await allRoutes())
      if (!refusals.includes((await ask(route, options)).status)) served.push(route)
    return served.sort()
  }

  test.each<[string, object, RequestOptions, number]>([
    ['a foreign host name', {}, FOREIGN, 403],
    ['a foreign host name over TLS', { tls, keys: { callers: 'none' } }, { ...FOREIGN, ca: tls.ca }, 403],
    ['a remote caller without a certificate', { tls, keys: { callers: 'all' } }, REMOTE, 401],
  ])('serves only the probes and the metrics to %s', async (_, settings, options, status) => {
    server = await startTestServer(settings)
    expect(await routesNotRefused(options, [status])).toEqual(OPEN.toSorted())
  })

  test.each<[string, object, RequestOptions]>([
    ['a local caller', {}, {}],
    [
      'a remote caller with a certificate, under any name',
      { tls, keys: { callers: 'all' } },
      { ...tls, headers: { ...FOREIGN.headers, ...REMOTE.headers } },
    ],
  ])('refuses no route to %s', async (_, settings, options) => {
    server = await startTestServer(settings)
    expect(await routesNotRefused(options, [401, 403])).toEqual((await allRoutes()).sort())
  })

  test('admits a call that came over gRPC, whose server has checked the caller', async () => {
    server = await startTestServer({ tls })
    expect(await server.call({ method: 'GET', path: '/stores', body: Buffer.alloc(0) })).toMatchObject({ status: 200 })
  })

  const outage = { code: 'KeysUnserved', severity: 'critical', message: 'keys from "ada" on', hint: 'start n2' }
  const overrides: Partial<AdminNode> = {
    joined: () => new Set(['kv.store']),
    health: () => ({ ...assessHealth({ stores: [], members: [] }), problems: [outage as HealthProblem] }),
    figures: () => [
      { name: 'up', about: 'Up', readings: [{ labels: {}, value: 1 }] },
      { name: 'lost_total', about: 'Lost', readings: [{ labels: { client: 'door-lock-7' }, value: 1 }] },
    ],
  }

  test.each<[string, object, RequestOptions, boolean]>([
    ['a local caller', {}, {}, true],
    ['a foreign host name', {}, FOREIGN, false],
    ['a remote caller without a certificate', { tls }, REMOTE, false],
    ['a remote caller with one', { tls }, { ...REMOTE, ...tls }, true],
  ])(
    'names keys and clients in readiness and metrics only if it trusts the caller: %s',
    async (_, settings, options, isTrusted) => {
      server = await startTestServer({ ...settings, overrides })
      const [readiness, metrics] = [await ask('GET /readyz?strict', options), await ask('GET /metrics', options)]
      expect([readiness.status, metrics.status]).toEqual([503, 200])
      expect(metrics.body).toContain('\nup 1')
      expect([readiness.body.includes('ada'), metrics.body.includes('door-lock-7')]).toEqual([isTrusted, isTrusted])
    },
  )

  test('with access control names keys in readiness only to a user who may read every service', async () => {
    const users = {
      reader: { tokens: [hashToken('reader')], grants: [{ role: 'read' }] },
      prometheus: { tokens: [hashToken('prometheus')] },
    }
    const access = new AccessControl({ policy: parsePolicy(JSON.stringify({ users }), 'f') }, { log: silentLog })
    server = await startTestServer({ access, overrides })
    const as = (token: string) => ({ headers: { authorization: `Bearer ${token}` } })
    for (const options of [{}, as('wrong'), as('prometheus')])
      expect(await ask('GET /readyz?strict', options)).toEqual({
        status: 503,
        body: expect.not.stringContaining('ada'),
      })
    expect((await ask('GET /readyz?strict', as('reader'))).body).toContain('ada')
    expect((await ask('GET /metrics', as('prometheus'))).body).toContain('door-lock-7')
  })
})

describe('the rule', () => {
  const [local, remote] = [{ remoteAddress: '::ffff:127.0.0.1' }, { remoteAddress: '192.0.2.1' }]
  const PLAIN: Protection = { hasTls: false, hasAccessControl: false, hostNames: ['KV.example.com'], keyCallers: 'all' }
  const [SITE, NAME, CERTIFICATE, MACHINE] = ['other sites', 'host name', 'certificate', 'own machine']

  /** Why it refuses a read of the cluster's state, a change of it, and a read of a key. */
  const refusals = (socket: object, headers: http.IncomingHttpHeaders, protection: Partial<Protection> = {}) =>
    (
      [
        ['GET', false],
        ['PUT', false],
        ['GET', true],
      ] as const
    ).map(
      ([method, usesKeys]) =>
        refuseCaller({ method, socket, headers }, { ...PLAIN, ...protection }, usesKeys)?.message ?? '',
    )
  const matching = (texts: readonly string[]) => texts.map((one) => one && expect.stringContaining(one))

  test.each<[string, object, http.IncomingHttpHeaders, Partial<Protection>, string[]]>([
    ['a local caller', local, {}, { keyCallers: 'local' }, ['', '', '']],
    ['a remote caller', remote, {}, { keyCallers: 'local' }, ['', '', MACHINE]],
    ['a local proxy', local, { 'x-forwarded-for': '192.0.2.1' }, { keyCallers: 'local' }, ['', '', MACHINE]],
    ['a node that serves no keys', local, {}, { keyCallers: 'none' }, ['', '', 'does not serve']],
    ['a local caller without a certificate', local, {}, { hasTls: true }, ['', '', CERTIFICATE]],
    ['a remote caller without one', remote, {}, { hasTls: true }, [CERTIFICATE, CERTIFICATE, CERTIFICATE]],
    ['a caller with one', { ...remote, authorized: true }, { host: 'a.example' }, { hasTls: true }, ['', '', '']],
    ['access control', remote, { host: 'a.example' }, { hasTls: true, hasAccessControl: true }, ['', '', '']],
    ['another site', local, { 'sec-fetch-site': 'cross-site' }, { hasAccessControl: true }, ['', SITE, SITE]],
    ['a page on another port', local, { 'sec-fetch-site': 'same-site' }, {}, ['', SITE, SITE]],
    ['another origin', remote, { origin: 'http://10.0.0.1:3', host: '10.0.0.1:2' }, {}, ['', SITE, SITE]],
    ['a sandboxed page', local, { origin: 'null', host: 'localhost:2' }, {}, ['', SITE, SITE]],
    ['the dashboard', remote, { origin: 'http://kv.example.com', host: 'kv.example.com' }, {}, ['', '', '']],
    [
      'the dashboard behind a proxy that rewrites the host',
      local,
      { origin: 'https://proxy.example', host: '127.0.0.1:2', 'sec-fetch-site': 'same-origin' },
      {},
      ['', '', ''],
    ],
  ])('for %s', (_, socket, headers, protection, expected) => {
    expect(refusals(socket, headers, protection)).toEqual(matching(expected))
  })

  test.each([
    '10.0.0.1',
    '[::1]:8091',
    'localhost:8091',
    'n1:8091',
    'n1.base-kv_default:8091',
    'host.docker.internal:8091',
    'base-kv.kv.svc:8091',
    'base-kv.kv.svc.cluster.local.:8091',
    'kv.EXAMPLE.com:80',
  ])('accepts the host %s', (host) => expect(refusals(remote, { host })).toEqual(['', '', '']))

  test.each([
    'example.com:8091',
    'example.com.',
    'a.kv.example.com',
    'localhost.example.com',
    '127.0.0.1.example.com',
    'a_b.example.com',
    'svc.cluster.local.example.com',
  ])('refuses the host %s', (host) => expect(refusals(local, { host })).toEqual(matching([NAME, NAME, NAME])))
})
