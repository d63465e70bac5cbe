/** Command lines from other tools, against a real node. */
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { isLinuxFor } from '@base-kv/test-kit'
import { runCli } from '../harness/cli.ts'
import { TestCluster } from '../harness/cluster.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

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

test('--literal keeps a prefix in keys, values, spans and JSON', async () => {
  const literal = (args: string[], stdin = '') => cluster.ok([...args, '--literal'], { ...inProcess, stdin })
  await literal(['put', 'hex:a', 'base64:YQ=='])
  await literal(['cas', 'hex:a', '--expect', 'base64:YQ==', '--value', 'hex:61'])
  await literal(['txn', '{"writes":[{"put":{"key":"hex:b","value":"hex:62"}}]}'])
  await literal(['import'], '[{"key":"hex:c","value":"hex:63"}]')
  await literal(['increment', 'hex:d'])
  await literal(['del', 'hex:d'])
  const stored = await Promise.all(['a', 'b', 'c', 'd'].map((name) => cluster.kv.get(Buffer.from(`hex:${name}`))))
  expect(stored.map((value) => value && Buffer.from(value).toString())).toEqual([
    'hex:61',
    'hex:62',
    'hex:63',
    undefined,
  ])
  expect([await literal(['get', 'hex:a']), await literal(['scan', '--prefix', 'hex:', '--count'])]).toEqual([
    'hex:61\n',
    '3\n',
  ])
  await literal(['range', 'split', '--key', 'hex:b'])
  const ranges: { startKeyBase64: string | null }[] = JSON.parse(await cluster.ok(['range', 'list'], inProcess))
  expect(ranges.map(({ startKeyBase64 }) => startKeyBase64)).toContain(btoa('hex:b'))
})

test('import reads the array that scan prints', async () => {
  await cluster.kv.put('array/a', '"],\\')
  const stdin = await cluster.ok(['scan', '--prefix', 'array/', '-o', 'json'], inProcess)
  await cluster.kv.delete('array/a')
  await cluster.ok(['import'], { ...inProcess, stdin })
  expect(await cluster.ok(['get', 'array/a'], inProcess)).toBe('"],\\\n')
})

test('node list shows each node once', async () => {
  const listed = await cluster.ok(['node', 'list', '-o', 'raw'], inProcess)
  expect(listed).toMatch(new RegExp(`^n1\\t${endpoint}\\tup\\tactive\\t\\d+\\t\\d+\\tkv.store\\n$`))
})

test('hints and examples name the program as it was typed', async () => {
  const typed = { ...inProcess, env: { _: 'bin/base-kv.mjs' } }
  expect((await cluster.run(['get', 'absent'], typed)).stderr).toContain('`bin/base-kv.mjs scan --keys-only`')
  expect((await runCli(['get', '--help'], typed)).stdout).toContain('$ bin/base-kv.mjs get greeting')
})

const onLinux = isLinuxFor('a full standard output', '/dev/full') ? test : test.skip

onLinux.each(['export', 'get greeting'])('%s to a full disk fails with one line', async (line) => {
  const through = ['sh', '-c', 'exec "$@" > /dev/full', 'sh']
  const { code, stderr } = await cluster.run(line.split(' '), { through })
  expect([code === 0, stderr]).toEqual([false, expect.stringMatching(/^error NO_SPACE: .*standard output.*\n$/)])
})

test('a cluster up that fails on a taken port leaves no directory', async () => {
  using folder = temporaryFolder()
  const basePort = String(Number(endpoint.split(':')[1]) - 1)
  const data = join(folder.path, 'new', 'cluster')
  const { code } = await runCli(['cluster', 'up', '--detach', '--nodes', '1', '--base-port', basePort, '--data', data])
  expect([code, existsSync(join(folder.path, 'new')), existsSync(folder.path)]).toEqual([78, false, true])
})
