/** Certificates from `base-kv cert`, roles and tokens on real nodes, including reloads. */
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { connect } from 'node:tls'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { hashToken } from '@base-kv/access'
import type { SnapshotClient } from '@base-kv/client/internal'
import { v1 } from '@base-kv/protocol'
import { openChannel } from '@base-kv/rpc'
import { until } from '@base-kv/test-kit'
import { runCli } from '../harness/cli.ts'
import { TestCluster } from '../harness/cluster.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const folder = temporaryFolder()
const at = (name: string) => join(folder.path, name)
const read = (name: string) => readFileSync(at(name))
const denied = { code: 'PermissionDenied' }
const REVOKED_TOKEN = 'token-that-a-test-revokes'
const shopGrants = [{ role: 'write', store: 'kv.store', prefix: 'shop/' }]
let cluster: TestCluster
let token: string
let hash: string
let shop: SnapshotClient

const cert = (...args: string[]) => cluster.ok(['cert', ...args, '--dir', folder.path])
const logs = () => cluster.names.map((name) => cluster.logText(name))
const logged = (text: string) => until(text, () => logs().every((log) => log.includes(text)))
const clientWith = (token: string) =>
  cluster.client({ token, tls: { ca: read('ca.crt') }, timeoutMs: 60_000, unreachablePatienceMs: 60_000 })

function writeAccess(more: object): void {
  const users = {
    nodes: { certificates: ['node'], grants: [{ role: 'node' }] },
    alice: { certificates: ['alice'], grants: [{ role: 'admin' }] },
    shop: { tokens: [hash], grants: shopGrants },
    ...more,
  }
  writeFileSync(at('access.yaml'), JSON.stringify({ users }))
}

async function https(method: string, path: string, options = {}): Promise<number | undefined> {
  const sent = request(`https://${cluster.adminAddress('n1')}${path}`, {
    method,
    ca: read('ca.crt'),
    agent: false,
    ...options,
  })
  const [response] = (await once(sent.end(), 'response')) as [IncomingMessage]
  return response.resume().statusCode
}

beforeAll(async () => {
  const tls = { ca: at('ca.crt'), cert: at('node.crt'), key: at('node.key') }
  cluster = await TestCluster.reserve({ nodes: 2, settings: { tls, auth: { file: at('access.yaml') } } })
  await cert('ca')
  await Promise.all([cert('node', 'node', '--host', '127.0.0.1'), cert('client', 'alice')])
  hash = (await cluster.ok(['token', 'create', at('shop.token')])).trim()
  token = read('shop.token').toString().trim()
  writeAccess({ revoked: { tokens: [hashToken(REVOKED_TOKEN)], grants: shopGrants } })
  for (const name of cluster.names) cluster.startNode(name)
  shop = clientWith(token)
  await shop.put('shop/a', '1')
})

afterAll(async () => {
  await cluster?.close()
  folder.remove()
})

test('a token is confined to its prefix, on the leader and through a forwarding node', async () => {
  await expect(shop.put('other', '1')).rejects.toMatchObject(denied)
  await expect(shop.get('other')).rejects.toMatchObject(denied)
  const scan = async (prefix: string) => {
    const keys: string[] = []
    for await (const { key } of shop.scan({ prefix })) keys.push(Buffer.from(key).toString())
    return keys
  }
  expect(await scan('shop/')).toEqual(['shop/a'])
  await expect(scan('shop')).rejects.toMatchObject(denied)
  for (const endpoint of cluster.endpoints) {
    const channel = openChannel(endpoint, { token, tls: { ca: read('ca.crt') }, stuckMs: 60_000 })
    const put = (key: string) =>
      channel.unary('/basekv.v1.KV/Put', v1.PutRequest.encode({ key: Buffer.from(key) }).finish())
    await until('the node reaches a leader', () => put('shop/b'))
    await expect(put('other')).rejects.toMatchObject(denied)
    channel.close()
  }
})

test('an idempotency key over gRPC belongs to its user, on every node', async () => {
  const body = v1.IncrementRequest.encode({ key: Buffer.from('shop/orders') }).finish()
  const ca = read('ca.crt')
  const values: number[] = []
  for (const credentials of [
    { token, tls: { ca } },
    { tls: { ca, cert: read('alice.crt'), key: read('alice.key') } },
  ]) {
    for (const endpoint of cluster.endpoints) {
      const channel = openChannel(endpoint, { ...credentials, stuckMs: 60_000 })
      const metadata = { 'idempotency-key': 'order-17' }
      const reply = await until('an answer', () => channel.unary('/basekv.v1.KV/Increment', body, { metadata }))
      values.push(v1.IncrementReply.decode(reply).value)
      channel.close()
    }
  }
  await shop.delete('shop/orders')
  expect(values).toEqual([1, 1, 2, 2])
})

test('a prefix user exports a key whose lease is outside its grant', async () => {
  const tls = { ca: read('ca.crt'), cert: read('alice.crt'), key: read('alice.key') }
  const alice = cluster.client({ tls, timeoutMs: 60_000, unreachablePatienceMs: 60_000 })
  await using outside = await alice.lease({ ttlMs: 600_000 })
  await using inside = await alice.lease({ key: 'shop/lease', ttlMs: 600_000 })
  await alice.put('shop/leased/in', '', { lease: inside })
  await alice.put('shop/leased/out', '', { lease: outside })
  const env = { BASE_KV_TLS_CA: at('ca.crt'), BASE_KV_TOKEN_FILE: at('shop.token') }
  const { code, stdout, stderr } = await cluster.run(['export', '--prefix', 'shop/leased/'], { env })
  await alice.deleteRange({ prefix: 'shop/leased/' })
  expect([code, stderr]).toEqual([0, expect.stringContaining('1 key has a lease that this user may not read')])
  const [known, unknown] = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line).ttlMs)
  expect([known > 60_000, unknown]).toEqual([true, 10_000])
})

test('the CLI takes credentials from the environment, and only an admin changes ranges', async () => {
  const common = { BASE_KV_TLS_CA: at('ca.crt') }
  const split = ['range', 'split', '--key', 'shop/m']
  const refused = await cluster.run(split, { env: { ...common, BASE_KV_TOKEN_FILE: at('shop.token') } })
  expect(refused).toMatchObject({ code: 78, stderr: expect.stringMatching(/^error PERMISSION_DENIED.*role admin/) })
  await cluster.ok(split, { env: { ...common, BASE_KV_TLS_CERT: at('alice.crt'), BASE_KV_TLS_KEY: at('alice.key') } })
  await until(() => logs().some((log) => /Split.*"caller":"alice".*administrative change/.test(log)))
  for (const log of logs()) expect(log).not.toContain(token)
})

test('HTTPS follows the same roles, with no exemption for loopback', async () => {
  const bearer = { headers: { authorization: `Bearer ${token}` } }
  const change = '/store/balancer/disable?store_name=kv.store&balancer_factory_class=range-split'
  expect([
    await https('GET', '/healthz'),
    await https('GET', '/metrics'),
    await https('GET', '/metrics', bearer),
  ]).toEqual([200, 401, 200])
  expect([await https('PUT', change), await https('PUT', change, bearer)]).toEqual([401, 403])
  await until(async () => (await https('PUT', change, { cert: read('alice.crt'), key: read('alice.key') })) === 200)
})

test('keys, tokens and data are private, and a CA is never overwritten', async () => {
  const dataDir = cluster.dataDir('n1')
  const data = readdirSync(dataDir, { recursive: true, encoding: 'utf8' }).map((name) => join(dataDir, name))
  const isExposed = (path: string) => ((statSync(path, { throwIfNoEntry: false })?.mode ?? 0) & 0o077) !== 0
  expect([...['ca.key', 'node.key', 'shop.token'].map(at), dataDir, ...data].filter(isExposed)).toEqual([])
  expect(await runCli(['cert', 'ca', '--dir', folder.path])).toMatchObject({ code: 2 })
})

test('a reload rejects invalid files, serves a renewed certificate on both ports and ends the streams of a revoked token', async () => {
  const revoked = clientWith(REVOKED_TOKEN)
  writeFileSync(at('node.key'), read('alice.key'))
  writeFileSync(at('access.yaml'), 'users: {}')
  await logged('cannot reload the certificates')
  await logged('cannot reload the access file')
  expect(await https('GET', '/metrics', { headers: { authorization: `Bearer ${token}` } })).toBe(200)

  await revoked.put('shop/a', '2')
  writeAccess({})
  await cert('node', 'node', '--host', '127.0.0.1', '--force')
  await logged('reloaded the certificates')
  for (const address of [cluster.rpcAddress('n1'), cluster.adminAddress('n1')]) {
    const socket = connect({ host: '127.0.0.1', port: Number(address.split(':')[1]), ca: read('ca.crt') })
    await once(socket, 'secureConnect')
    expect(socket.getPeerCertificate().fingerprint256).toBe(new X509Certificate(read('node.crt')).fingerprint256)
    socket.destroy()
  }
  await logged('reloaded the access file')
  await expect(revoked.get('shop/a')).rejects.toMatchObject({ code: 'Unauthenticated' })
})

test('keys over HTTP need the same grants as over gRPC', async () => {
  writeAccess({
    watcher: { tokens: [hashToken('watcher-token')], grants: [{ role: 'read', prefix: 'shop/', store: 'kv.store' }] },
  })
  const as = (secret: string) => ({ headers: { authorization: `Bearer ${secret}` } })
  await until('the file is reloaded', async () => (await https('GET', '/kv?prefix=shop/', as('watcher-token'))) === 200)
  const post = async (path: string, body: object) => {
    const sent = request(`https://${cluster.adminAddress('n1')}${path}`, {
      method: 'POST',
      ca: read('ca.crt'),
      agent: false,
      ...as(token),
    })
    const [response] = (await once(sent.end(JSON.stringify(body)), 'response')) as [IncomingMessage]
    return response.resume().statusCode
  }
  expect(await https('PUT', '/kv/shop/http', as(token))).toBe(200)
  expect(await https('GET', '/kv/shop/http')).toBe(401)
  expect(await https('PUT', '/kv/shop/http', as('watcher-token'))).toBe(403)
  expect(await https('DELETE', '/kv/shop/http?recurse', as('watcher-token'))).toBe(403)
  expect(await https('DELETE', '/kv/shop/http?recurse', as(token))).toBe(200)
  for (const line of [
    'GET /kv/other',
    'HEAD /kv/other',
    'PUT /kv/other',
    'DELETE /kv/other',
    'DELETE /kv/shop?recurse',
    'DELETE /kv/?recurse&all',
    'GET /kv?delimiter=/',
    'PUT /kv/shop/a?lease=other',
    'GET /kv',
    'GET /kv?start=shop/',
    'GET /watch?prefix=sho',
    'GET /watch?key=other',
  ]) {
    const [method, path] = line.split(' ') as [string, string]
    expect([line, await https(method, path, as(token))]).toEqual([line, 403])
  }
  expect(await post('/txn', { writes: [{ put: { key: 'shop/a', value: '' } }] })).toBe(200)
  expect(await post('/txn', { gets: ['shop/a'], otherwise: [{ delete: { key: 'other' } }] })).toBe(403)
  expect(await post('/txn', { checks: [{ key: 'other', revision: 0 }] })).toBe(403)
  for (const path of ['/increment', '/renew']) expect(await post(path, { key: 'other' })).toBe(403)
  await expect(shop.increment('other')).rejects.toMatchObject(denied)

  const watching = request(`https://${cluster.adminAddress('n1')}/watch?prefix=shop/`, {
    ca: read('ca.crt'),
    agent: false,
    ...as('watcher-token'),
  })
  const [stream] = (await once(watching.end(), 'response')) as [IncomingMessage]
  writeAccess({})
  expect(await text(stream)).toMatch(/event: ready.*event: failure\ndata: .*Unauthenticated/s)
})
