/** Command lines from other tools, against a real node. */
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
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

test('a plain get reports an absent key, and skips a silent or closed first endpoint', async () => {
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

test('a second prefix is refused', async () => {
  const ended = await cluster.run(['scan', '--prefix', 'a/', '--prefix', 'b/'], inProcess)
  expect(ended).toMatchObject({ code: 2, stderr: expect.stringContaining('only once') })
})

test('help takes a command of several words', async () => {
  expect((await runCli(['help', 'range', 'split'], inProcess)).stdout).toContain('Usage: base-kv range split')
})
