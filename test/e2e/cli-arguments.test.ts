/** What only a real process shows: the bytes of its arguments, and a reader that goes away. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { root, runCli, startCli } from '../harness/cli.ts'
import { TestCluster } from '../harness/cluster.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

let cluster: TestCluster
const inProcess = { inProcess: true }

beforeAll(async () => {
  cluster = await TestCluster.start({ nodes: 1 })
  await cluster.kv.put('greeting', 'hello')
})
afterAll(() => cluster[Symbol.asyncDispose]())

const MAIN = `'${process.execPath}' packages/app/cli/main.mjs`

/** Node.js cannot pass an argument that is not UTF-8, but bash can. */
function bash(script: string) {
  const env = { PATH: process.env.PATH, HOME: process.env.HOME, ...cluster.environment }
  const { status, stdout, stderr } = spawnSync('bash', ['-c', script], { cwd: root, env, encoding: 'utf8' })
  return { code: status, stdout, stderr }
}

test.each([
  [`${MAIN} put $'M\\xfcller' v`, 2],
  [`bin/base-kv put $'M\\xfcller' v`, 2],
  [`npx --offline base-kv put $'M\\xfcller' v`, 2],
  [`${MAIN} put M\ufffd $'M\\xfc'`, 2],
  [`${MAIN} put M --file $'\\xfc.txt'`, 2],
  [`${MAIN} lock M -- echo $'\\xfc'`, 2],
  [`BASE_KV_DATA=$'\\xfc' bin/base-kv put M v`, 78],
])('%s is refused', async (script, code) => {
  expect(bash(script)).toEqual({ code, stdout: '', stderr: expect.stringContaining('is not valid UTF-8') })
  expect(await cluster.kv.count({ prefix: 'M' })).toBe(0)
})

test('U+FFFD is accepted where it was really typed, and other variables may hold any bytes', async () => {
  expect(bash(`OTHER=$'\\xfc' bin/base-kv put typed\ufffd v --timeout 1m`)).toMatchObject({ code: 0 })
  expect(await cluster.kv.get('typed\ufffd')).toBeDefined()
  expect(bash(`OTHER=$'\\xfc' ${MAIN} lock l --timeout 1m -- true`).stderr).toContain('the variable OTHER')
})

test.each([
  ['scan', 0],
  ['watch greeting --initial', 0],
  ['elect e --observe', 0],
  ['put k v', 0],
  ['cas greeting --absent --value v', 3],
  ['export', 0],
  ['elect e', 74],
])('%s without a reader exits with %d', async (line, code) => {
  const { child, ended } = startCli([...line.split(' '), '--timeout', '1m'], { env: cluster.environment })
  child.stdout!.destroy()
  expect(await ended).toMatchObject({ code })
})

test.each([
  ['put at @alice', /^$/],
  ['put at @settings.json', /^warning: .*--file settings.json\n$/],
  ['put at @settings.json --literal', /^$/],
  ['del --start z --end a', /^warning: no key can match/],
  ['scan --end=', /^warning: no key can match: --end is empty/],
  ['load --clean --value-size 1MiB --concurrency 17', /^warning: --concurrency is lowered to 16/],
])('%s succeeds with %s', async (line, text) => {
  expect(await cluster.run(line.split(' '), inProcess)).toMatchObject({ code: 0, stderr: expect.stringMatching(text) })
})

test('del refuses an empty --start, as from an unset variable', async () => {
  await cluster.kv.put('early', '')
  expect(await cluster.run(['del', '--start', '', '--end', 'f'], inProcess)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('--start is empty'),
  })
  expect(await cluster.kv.get('early')).toBeDefined()
})

test.each([
  '{"put":{"key":"t","value":12345678901234567890}}',
  '{"put":{"key":"t","value":"\\ud800"}}',
  '{"put":{"key":"t","value":"base64:YR=="}}',
  '{"put":{"key":"t","value":"v","ttlMs":1e999}}',
  '{"increment":{"key":"t","delta":9007199254740993}}',
])('txn refuses the write %s', async (write) => {
  expect(await cluster.run(['txn', `{"writes":[${write}]}`], inProcess)).toMatchObject({ code: 2 })
})

test('a certificate that its CA cuts short gets a warning', async () => {
  using folder = temporaryFolder()
  const cert = (line: string) => runCli(['cert', ...line.split(' '), '--dir', join(folder.path, 'certs')])
  expect(await cert('ca --days 10')).toMatchObject({ code: 0, stderr: '' })
  expect((await cert('client a --days 20')).stderr).toContain('less than 20 days')
})

test.each([
  ['node drain ', 'n1\n'],
  ['range replicas --voters=n9,', 'n9,n1\n'],
  ['balancer what-if --disable ', expect.stringContaining('range-split\n')],
  ['balancer rules set range-split ', ''],
])('"%s" is completed from the endpoints on the command line', async (line, stdout) => {
  const words = ['--endpoints', '"$NODE"', ...line.split(' ')]
  const env = { NODE: cluster.endpoints[0]! }
  expect(await runCli(['complete-names', '--', ...words], { ...inProcess, env })).toMatchObject({ code: 0, stdout })
})
