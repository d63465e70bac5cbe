/** Certificates from `base-kv cert`, roles and tokens on real nodes, including reloads. */
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { type KvClient, openClient } from '@base-kv/client'
import { v1 } from '@base-kv/protocol'
import { openChannel } from '@base-kv/rpc'
import { freeBasePort, until } from '@base-kv/test-kit'
import { ChildNodes } from '../harness/child-nodes.ts'
import { runCli, type RunningCli, startCli } from '../harness/cli.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const folder = temporaryFolder()
const at = (name: string) => join(folder.path, name)
const read = (name: string) => readFileSync(at(name))
const denied = { code: 'PermissionDenied' }
const nodes: RunningCli[] = []
let port: number
let endpoints: string[]
let token: string
let hash: string
let shop: KvClient

async function ok(args: string[], env = {}): Promise<string> {
  const result = await runCli(args, { env })
  expect(result).toMatchObject({ code: 0, stderr: expect.any(String) })
  return result.stdout
}

const cert = (...args: string[]) => ok(['cert', ...args, '--dir', folder.path])
const logged = (text: string) => until(text, () => nodes.every(({ stdout }) => stdout.includes(text)))

function writeAccess(more: object): void {
  const users = {
    nodes: { certificates: ['node'], grants: [{ role: 'node' }] },
    alice: { certificates: ['alice'], grants: [{ role: 'admin' }] },
    ...more,
  }
  writeFileSync(at('access.yaml'), JSON.stringify({ users }))
}

async function https(method: string, path: string, options = {}): Promise<number | undefined> {
  const sent = request(`https://127.0.0.1:${port + 390}${path}`, {
    method,
    ca: read('ca.crt'),
    agent: false,
    ...options,
  })
  const [response] = (await once(sent.end(), 'response')) as [IncomingMessage]
  return response.resume().statusCode
}

beforeAll(async () => {
  port = (await freeBasePort(2)) + 1
  endpoints = [`127.0.0.1:${port}`, `127.0.0.1:${port + 1}`]
  await cert('ca')
  await Promise.all([cert('node', 'node', '--host', '127.0.0.1'), cert('client', 'alice')])
  hash = (await ok(['token', 'create', at('shop.token')])).trim()
  token = read('shop.token').toString().trim()
  writeAccess({ shop: { tokens: [hash], grants: [{ role: 'write', store: 'kv.store', prefix: 'shop/' }] } })
  for (const [i, bind] of endpoints.entries()) {
    const config = {
      node: { name: `n${i + 1}` },
      dataDir: `n${i + 1}`,
      rpc: { bind },
      cluster: { seeds: endpoints },
      bootstrap: { expect: 2 },
      tls: { ca: 'ca.crt', cert: 'node.crt', key: 'node.key' },
      auth: { file: 'access.yaml' },
    }
    writeFileSync(at(`${i}.yaml`), JSON.stringify(config))
    nodes.push(startCli(['node', 'start', '--config', at(`${i}.yaml`)], { withinMs: 600_000 }))
  }
  shop = openClient({ endpoints, token, tls: { ca: read('ca.crt') }, timeoutMs: 60_000, unreachablePatienceMs: 60_000 })
  await shop.put('shop/a', '1')
})

afterAll(async () => {
  shop?.close()
  for (const { child } of nodes) child.kill('SIGKILL')
  await Promise.all(nodes.map(({ ended }) => ended))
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
  for (const endpoint of endpoints) {
    const channel = openChannel(endpoint, { token, tls: { ca: read('ca.crt') }, stuckMs: 60_000 })
    const put = (key: string) =>
      channel.unary('/basekv.v1.KV/Put', v1.PutRequest.encode({ key: Buffer.from(key) }).finish())
    await until('the node reaches a leader', () => put('shop/b'))
    await expect(put('other')).rejects.toMatchObject(denied)
    channel.close()
  }
})

test('the CLI takes credentials from the environment, and only an admin changes ranges', async () => {
  const common = { BASE_KV_ENDPOINTS: endpoints.join(), BASE_KV_TLS_CA: at('ca.crt') }
  const split = ['range', 'split', '--key', 'shop/m', '--timeout', '50s']
  const refused = await runCli(split, { env: { ...common, BASE_KV_TOKEN_FILE: at('shop.token') } })
  expect(refused).toMatchObject({ code: 78, stderr: expect.stringMatching(/^error PERMISSION_DENIED.*role admin/) })
  await ok(split, { ...common, BASE_KV_TLS_CERT: at('alice.crt'), BASE_KV_TLS_KEY: at('alice.key') })
  await until(() => nodes.some(({ stdout }) => /Split.*"caller":"alice".*administrative change/.test(stdout)))
  for (const { stdout } of nodes) expect(stdout).not.toContain(token)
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
  const data = readdirSync(at('n1'), { recursive: true, encoding: 'utf8' }).map((name) => join('n1', name))
  const isExposed = (name: string) => ((statSync(at(name), { throwIfNoEntry: false })?.mode ?? 0) & 0o077) !== 0
  expect(['ca.key', 'node.key', 'shop.token', 'n1', ...data].filter(isExposed)).toEqual([])
  expect(await runCli(['cert', 'ca', '--dir', folder.path])).toMatchObject({ code: 2 })
})

test('faulty files are not loaded, and a renewed certificate is served on both ports', async () => {
  writeFileSync(at('node.key'), read('alice.key'))
  writeFileSync(at('access.yaml'), 'users: {}')
  await logged('cannot reload the certificates')
  await logged('cannot reload the access file')
  expect(await https('GET', '/metrics', { headers: { authorization: `Bearer ${token}` } })).toBe(200)

  await cert('node', 'node', '--host', '127.0.0.1', '--force')
  await logged('reloaded the certificates')
  for (const to of [port, port + 390]) {
    const socket = connect({ host: '127.0.0.1', port: to, ca: read('ca.crt') })
    await once(socket, 'secureConnect')
    expect(socket.getPeerCertificate().fingerprint256).toBe(new X509Certificate(read('node.crt')).fingerprint256)
    socket.destroy()
  }
})

test('revoking a token also ends the streams that are open', async () => {
  await shop.put('shop/a', '2')
  writeAccess({})
  await logged('reloaded the access file')
  await expect(shop.get('shop/a')).rejects.toMatchObject({ code: 'Unauthenticated' })
})

test('without TLS, nodes on loopback authenticate with the node token', async () => {
  await using plain = await ChildNodes.configure(2)
  writeFileSync(at('plain.yaml'), JSON.stringify({ users: { root: { tokens: [hash], grants: [{ role: 'admin' }] } } }))
  for (const name of plain.names) {
    plain.start(name, { BASE_KV_AUTH_FILE: at('plain.yaml'), BASE_KV_AUTH_NODE_TOKEN: 'a-shared-node-token' })
  }
  for (const name of plain.names) await plain.ready(name)
  await expect(plain.client.get('a')).rejects.toMatchObject({ code: 'Unauthenticated' })
  await ok(['put', 'a', 'b', '--timeout', '50s'], { BASE_KV_ENDPOINTS: plain.endpoints.join(), BASE_KV_TOKEN: token })
})
