/** `node check`, and one node started from the file that it checked. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { authority } from '../../packages/foundation/rpc/test/certificates.ts'
import { runCli } from '../harness/cli.ts'
import { TestCluster } from '../harness/cluster.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const env = { BASE_KV_SEEDS: 'n2:7701' }
const warning = expect.stringContaining('did you mean BASE_KV_CLUSTER_SEEDS?')

test.each([
  [
    'kvStoreConfig: { balanceConfig: { balancers: { replica-count: { votersPerRange: 2 } } } }',
    /node.yaml:3:\d+: .*votersPerRange/,
  ],
  ['tls: { ca: node.yaml, cert: node.yaml, key: node.yaml }', /error BAD_CONFIG: .*(TLS|tls|certificate)/],
  ['', /has warnings/],
])('node check --strict exits 78 for: %s', async (line, error) => {
  using folder = temporaryFolder()
  const file = join(folder.path, 'node.yaml')
  writeFileSync(file, `node: { name: n1 }\ndataDir: data\n${line}`)
  const checked = await runCli(['node', 'check', '--strict', '--config', file], { env })
  expect(checked).toMatchObject({ code: 78, stderr: expect.stringMatching(error) })
})

test('node check --strict fails for TLS on a public address without a secret', async () => {
  using folder = temporaryFolder()
  const file = join(folder.path, 'node.yaml')
  for (const [name, pem] of Object.entries(authority('test').issue()))
    writeFileSync(join(folder.path, name), pem, { mode: 0o600 })
  const rpc = { bind: '0.0.0.0:7701', advertise: 'localhost:7701' }
  writeFileSync(
    file,
    JSON.stringify({ node: { name: 'n1' }, dataDir: 'data', rpc, tls: { ca: 'ca', cert: 'cert', key: 'key' } }),
  )
  const check = (env = {}) => runCli(['node', 'check', '--strict', '--config', file], { env })
  for (const variables of [{}, { BASE_KV_INSECURE: 'true' }])
    expect(await check(variables)).toMatchObject({
      code: 78,
      stderr: expect.stringContaining('cluster.secret is not set'),
    })
  expect(await check({ BASE_KV_CLUSTER_SECRET: 'a-long-random-string' })).toMatchObject({ code: 0 })
})

test('node check warns about a comma in the access file', async () => {
  using folder = temporaryFolder()
  const file = join(folder.path, 'node.yaml')
  writeFileSync(file, 'node: { name: n1 }\ndataDir: data\nauth: { file: access.yaml, nodeToken: 0123456789abcdef }')
  writeFileSync(join(folder.path, 'access.yaml'), 'users:\n  nodes:\n    certificates: n1, n2\n')
  const checked = await runCli(['node', 'check', '--config', file])
  expect(checked).toMatchObject({ code: 0, stderr: expect.stringContaining('access.yaml:3: "n1, n2" is one item') })
})

test('a checked file starts a node that logs the same warning and returns exact bytes', async () => {
  const settings = { node: { name: 1 }, log: { level: 'INFO' }, stores: 'kv.store' }
  await using cluster = await TestCluster.reserve({ nodes: 1, env, settings })
  const file = cluster.writeConfig('n1')
  const checked = await runCli(['node', 'check', '--config', file], { env })
  expect(checked).toMatchObject({ code: 0, stderr: warning })
  expect(JSON.parse(checked.stdout)).toMatchObject({ warnings: [warning], settings: { 'node.name': '1' } })
  expect(readdirSync(cluster.nodeFolder('n1'))).toEqual(['node.yaml'])

  cluster.startNode('n1')
  await cluster.ready()
  const cli = (...args: string[]) => cluster.run(args, { inProcess: true })
  const out = join(cluster.folder, 'value')
  expect(await cli('put', 'k', 'hex:6100ff0a')).toMatchObject({ code: 0 })
  expect(await cli('get', 'k', '--out', out)).toMatchObject({ code: 0, stdout: '' })
  expect(await cli('get', 'absent', '--out', out)).toMatchObject({ code: 3 })
  expect(readFileSync(out, 'hex')).toBe('6100ff0a')
  expect((await cli('scan', '-o', 'table')).stdout).toBe('KEY  VALUE\nk    hex:6100ff0a\n')
  expect((await cli('scan', '--prefix', 'x', '-o', 'yaml')).stdout).toBe('[]\n')
  await cluster.stop('n1')
  expect(cluster.logText('n1')).toEqual(warning)
})
