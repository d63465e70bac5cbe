/** `node check`, and one node started from the file that it checked. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { freeBasePort, until } from '@base-kv/test-kit'
import { adminCall } from '../harness/admin-call.ts'
import { runCli, startCli } from '../harness/cli.ts'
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
])(
  'node check --strict exits 78 for: %s',
  async (line, error) => {
    using folder = temporaryFolder()
    const file = join(folder.path, 'node.yaml')
    writeFileSync(file, `node: { name: n1 }\ndataDir: data\n${line}`)
    const checked = await runCli(['node', 'check', '--strict', '--config', file], { env })
    expect(checked).toMatchObject({ code: 78, stderr: expect.stringMatching(error) })
  },
  60_000,
)

test('a checked file starts a node that logs the same warning and returns exact bytes', async () => {
  using folder = temporaryFolder()
  const file = join(folder.path, 'node.yaml')
  const port = (await freeBasePort(1)) + 1
  writeFileSync(
    file,
    `node: { name: 1 }\ndataDir: data\nrpc: { bind: "127.0.0.1:${port}" }\nlog: { level: INFO }\nstores: kv.store\n`,
  )
  const checked = await runCli(['node', 'check', '--config', file], { env })
  expect(checked).toMatchObject({ code: 0, stderr: warning })
  expect(JSON.parse(checked.stdout)).toMatchObject({ warnings: [warning], settings: { 'node.name': '1' } })
  expect(readdirSync(folder.path)).toEqual(['node.yaml'])

  const node = startCli(['node', 'start', '--config', file], { env })
  try {
    await until(
      'the node is ready',
      async () => (await adminCall(`127.0.0.1:${port + 390}`, '/readyz?strict')).status === 200,
    )
    const cli = (...args: string[]) => runCli([...args, '--endpoints', `127.0.0.1:${port}`, '--timeout', '30s'])
    const out = join(folder.path, 'value')
    expect(await cli('put', 'k', 'hex:6100ff0a')).toMatchObject({ code: 0 })
    expect(await cli('get', 'k', '--out', out)).toMatchObject({ code: 0, stdout: '' })
    expect(await cli('get', 'absent', '--out', out)).toMatchObject({ code: 3 })
    expect(readFileSync(out, 'hex')).toBe('6100ff0a')
    expect((await cli('scan', '-o', 'table')).stdout).toBe('KEY  VALUE\nk    hex:6100ff0a\n')
    expect((await cli('scan', '--prefix', 'x', '-o', 'yaml')).stdout).toBe('[]\n')
  } finally {
    node.child.kill('SIGTERM')
  }
  expect((await node.ended).stdout).toEqual(warning)
}, 120_000)
