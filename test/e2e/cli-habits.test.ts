/** Command lines from other tools, and the quick path of `get`, against a real node. */
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { plainGet, readValue } from '../../packages/app/cli/src/quick-get.ts'
import { runCli } from '../harness/cli.ts'
import { TestCluster } from '../harness/cluster.ts'

let cluster: TestCluster
let endpoint: string
const inProcess = { inProcess: true }

beforeAll(async () => {
  cluster = await TestCluster.start({ nodes: 1 })
  endpoint = cluster.endpoints[0]!
  await cluster.kv.put('greeting', 'hello')
})
afterAll(() => cluster[Symbol.asyncDispose]())

test('options precede the command, and an endpoint may be a URL', async () => {
  const { stdout } = await runCli(['--endpoints', `http://${endpoint}`, '-o', 'json', 'get', 'greeting'], inProcess)
  expect(JSON.parse(stdout)).toEqual({ key: 'greeting', value: 'hello' })
})

test('put reads a pipe, but an empty one leaves the key as it is', async () => {
  await cluster.ok(['put', 'piped'], { ...inProcess, stdin: 'a\tb\n' })
  expect(await cluster.run(['put', 'piped'], inProcess)).toMatchObject({ code: 2 })
  expect(await cluster.ok(['get', 'piped', '--out', '-'], { ...inProcess, env: { BASE_KV_OUTPUT: 'yaml' } })).toBe(
    'a\tb\n',
  )
})

test.each([0, 1, 127, 128, 16_384, 2 ** 20])('the quick get reads a value of %d bytes', async (length) => {
  const key = 'é'.repeat(Math.min(length + 1, 8_000))
  const value = Buffer.alloc(length, 0xff)
  await cluster.kv.put(key, value, { ttlMs: 600_000 })
  expect((await readValue({ endpoint, key }, 60_000))?.equals(value)).toBe(true)
})

test('the quick get leaves other options, key encodings and credentials to the full program', () => {
  expect(plainGet(['--endpoints', 'a:1,b:2', 'get', 'k'], {})).toEqual({ endpoint: 'a:1', key: 'k' })
  for (const line of ['get k -o json', 'get hex:00', 'get --help', 'get k --endpoints', 'retain get k', 'put get'])
    expect(plainGet(line.split(' '), {})).toBeNull()
  for (const name of ['OUTPUT', 'TLS_CA', 'TOKEN', 'TOKEN_FILE'])
    expect(plainGet(['get', 'k'], { [`BASE_KV_${name}`]: 'x' })).toBeNull()
})

test('a plain get reports an absent key, and passes over a silent or closed first endpoint', async () => {
  const get = (key: string, endpoints: string) => runCli(['get', key, '--endpoints', endpoints])
  const found = { code: 0, stdout: 'hello\n', stderr: '' }
  expect(await get('greeting', endpoint)).toMatchObject(found)
  expect(await get('absent', endpoint)).toMatchObject({ code: 3, stdout: '' })

  const silent = createServer((socket) => socket.on('error', () => {}).resume()).listen(0, '127.0.0.1')
  await once(silent, 'listening')
  const address = `127.0.0.1:${(silent.address() as AddressInfo).port}`
  expect(await get('greeting', `${address},${endpoint}`).finally(() => silent.close())).toMatchObject(found)
  expect(await get('greeting', `${address},${endpoint}`)).toMatchObject(found)
  expect((await get('greeting', address)).stderr).toContain(`no node is reachable at ${address}: connection refused;`)
})
