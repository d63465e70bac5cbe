/** Wrong usage and configuration give one clear line with a code and a hint, the right exit code, and no side effects. */
import { createServer, type Server } from 'node:net'
import { mkdtempSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { type Ended, runCli } from '../harness/cli.ts'
import { TestCluster } from '../harness/cluster.ts'
import { freeBasePort } from '@base-kv/test-kit'
import { temporaryFolder } from '../harness/temporary-folder.ts'

/** `error CODE: what; what to do`, alone on standard error. */
function expectError({ code, stderr }: Ended, exit: number, text: RegExp): void {
  expect({ code, stderr }).toEqual({ code: exit, stderr: expect.stringMatching(/^error [A-Z_]+: .+; .+\n$/) })
  expect(stderr).toMatch(text)
}

describe('wrong usage exits 2', () => {
  test.each([
    [['clster', 'up'], /unknown command 'clster'; did you mean cluster\?/],
    [['cluster', 'upp'], /; did you mean up\?/],
    [['cluster', 'up', '--detahc'], /; did you mean --detach\?/],
    [['cluster', 'kill'], /missing required argument 'node'/],
    [['put', 'key'], /put requires exactly one value; .*--file/],
    [['put', 'a', 'b', 'c'], /too many arguments.* but got 3; see `base-kv put --help`/],
    [['get'], /missing required argument 'key'/],
    [['get', 'a', '--timeout', 'soon'], /"soon" is not a valid duration; .*5s/],
    [['get', 'a', '-o', 'xml'], /unknown output format "xml"; .*json/],
    [['get', 'a', '--consistency', 'maybe'], /unknown consistency level "maybe"/],
    [['get', 'a', '--endpoints', 'host:port'], /"host:port" is not a valid address; write host:port/],
    [['get', 'a', '--endpoints', 'https://127.0.0.1:7701'], /requires TLS; give --tls-ca/],
    [['set', 'k', 'v'], /did you mean put\?/],
    [['start'], /did you mean `base-kv cluster up` or/],
    [['up'], /did you mean `base-kv cluster up`\?/],
    [['get', 'k', '--json'], /; use -o json$/m],
    [['get', 'k', '--frobnicate'], /; see `base-kv get --help`/],
    [['put', 'k', 'hex:agon'], /add --literal/],
    [['restore', 'dir'], /did you mean `base-kv backup restore`\?/],
    [['inbox', 'list'], /did you mean `base-kv mqtt session`\?/],
    [['get', 'k', '--store', 'kv.store'], /use --service/],
    [['mqtt', 'start', '--cert', 'b.crt'], /take --listener-cert/],
    [['ls'], /did you mean scan\?/],
    [['-o', 'json', 'rm', 'k'], /unknown command 'rm'; did you mean del\?/],
    [['range', 'ls'], /did you mean list\?/],
    [['node', 'status'], /did you mean `base-kv node list`\?/],
    [['node', 'kill', 'n2'], /`base-kv cluster kill NODE`/],
    [['node', 'stop', 'n2'], /`base-kv cluster stop NODE`/],
    [['node', 'start', 'n2'], /`base-kv cluster start NODE`/],
    [['node', 'add'], /`base-kv cluster add`/],
    [['cluster', 'stop'], /`base-kv cluster down`/],
    [['cluster', 'start'], /`base-kv cluster up`/],
    [['cluster', 'restart', 'n2'], /cluster stop NODE` and then `base-kv cluster start NODE`/],
    [['cluster', 'partition', 'n2'], /`base-kv cluster pause NODE`/],
    [['scan', 'a/'], /scan --prefix/],
    [['get', '--prefix', 'a/'], /scan --prefix/],
    [['put', 'k', '-----BEGIN KEY-----'], /put -- before an argument/],
    [['lock', 'l', 'echo', '-n', 'hi'], /put -- before the command/],
    [['get', 'k', '-w', 'json'], /as in -o json/],
    [['--write-out=json', 'get', 'k'], /as in -o json/],
    [['get', '-recurse', 'a/'], /scan --prefix/],
    [['del', '-recurse', 'a/'], /del --prefix/],
    [['del', 'a/', '--prefix'], /the prefix follows the option/],
    [['get', 'a', 'b'], /scan --start/],
    [['get', 'k', '-x'], /; see `base-kv get --help`/],
    [['scan', '-prefix', 'a'], /use two dashes: --prefix/],
    [['get', 'k', '--cacert', 'ca.crt'], /use --tls-ca/],
    [['kv', 'get', 'k'], /leave out kv/],
    [['snapshot', 'save', 'f'], /backup create/],
    [['lock', 'l', 'grep', '-w', 'x'], /put -- before the command/],
    [['lock', 'l', 'df', '-h'], /was not run; put -- before the command/],
    [['put', 'k', '-h'], /was not run; put -- before a value/],
    [['cluster', 'status', '--data', ''], /--data is empty/],
    [['range', 'bogus', '--help'], /unknown command 'bogus'/],
    [['help', 'range', 'bogus'], /unknown command 'bogus'/],
    [['-V', 'put', 'k', 'v'], /was not run/],
    [['completion', 'csh'], /bash, zsh, fish/],
    [['get', 'a', '--tls-ca', 'x'], /TLS requires three files/],
    [['get', 'hex:0'], /"hex:0" is not hexadecimal/],
    [['put', 'base64:?', 'v'], /is not base64/],
    [['scan', '--limit', '-1'], /--limit -1/],
    [['cas', 'k', '--value', 'v'], /--expect VALUE or --absent/],
    [['range', 'recover', '--node', 'n1'], /--accept-data-loss/],
  ])('%j', async (args, text) => expectError(await runCli(args, { inProcess: true }), 2, text))

  test.each([
    [['cluster', 'up', '--nodes', 'many'], /--nodes many/],
    [['cluster', 'up', '--base-port', '65500'], /--base-port 65500/],
  ])('%j, as a process', async (args, text) => expectError(await runCli(args), 2, text))

  test('every command has a help text with examples', async () => {
    const helps = [
      [],
      ['put'],
      ['scan'],
      ['cluster'],
      ['cluster', 'up'],
      ['cluster', 'kill'],
      ['node', 'start'],
      ['range', 'list'],
    ]
    for (const words of [...helps, ['tour'], ['version']]) {
      const { code, stdout } = await runCli([...words, '--help'], { inProcess: true })
      expect(code).toBe(0)
      expect(stdout).toMatch(words.length === 0 ? /First steps:/ : /Examples:\n {2}\$ base-kv /)
    }
  })
})

test('the version, and help for an unknown command', async () => {
  expect(await runCli(['--version'])).toMatchObject({ code: 0, stdout: expect.stringMatching(/^\d+\.\d+\.\d+\n$/) })
  const { code, stderr } = await runCli(['help', 'nothing'], { inProcess: true })
  expect({ code, stderr }).toEqual({
    code: 2,
    stderr: expect.stringMatching(/error BAD_REQUEST: unknown command 'nothing'; /),
  })
})

describe('wrong configuration exits 78', () => {
  const folder = temporaryFolder()
  afterAll(() => folder.remove())
  const start = (yaml: string) => {
    const file = join(folder.path, 'node.yaml')
    writeFileSync(file, yaml)
    return runCli(['node', 'start', '--config', file])
  }

  test.each([
    ['broken YAML', 'node:\n  name: [n1\n', /node\.yaml:\d+:\d+/],
    ['an unknown key', 'node:\n  nmae: n1\ndataDir: d\n', /node\.yaml:2:3: .*nmae.*name/],
    ['a wrong type', 'node:\n  name: n1\ndataDir: d\nraft:\n  tickMs: fast\n', /node\.yaml:5:11: .*tickMs/],
    ['a missing key', 'node:\n  name: n1\n', /dataDir/],
    ['an open address without TLS', 'node:\n  name: n1\ndataDir: d\nrpc:\n  bind: "0.0.0.0:7701"\n', /insecure/],
    ['two documents', 'node:\n  name: n1\ndataDir: d\n---\nnode:\n  name: n2\n', /node\.yaml:4:1: a second document/],
    ['a TLS file that is not there', 'node:\n  name: n1\ndataDir: d\ntls:\n  ca: a\n  cert: b\n  key: c\n', /tls\.\w+/],
  ])('%s', async (_, yaml, text) => expectError(await start(yaml), 78, text))

  test.each([1, 2])('an address that may be assigned later is not final for %i processes', async (processes) => {
    // The node opens its admin port before it fails.
    const bind = `203.0.113.1:${(await freeBasePort(1)) + 1}`
    const yaml = `node:\n  name: n1\n  processes: ${processes}\ndataDir: d\ninsecure: true\nrpc:\n  bind: "${bind}"\n`
    expectError(await start(yaml), 69, /203\.0\.113\.1/)
  })

  test('no such file', async () => {
    expectError(await runCli(['node', 'start', '--config', '/nowhere/node.yaml']), 78, /\/nowhere\/node\.yaml/)
  })

  test('no cluster in the folder', async () => {
    expectError(await runCli(['cluster', 'status', '--data', join(folder.path, 'none')]), 69, /cluster up/)
  })
})

describe('a taken port exits 78 and names it', () => {
  let basePort = 0
  let server: Server
  const folder = temporaryFolder()
  beforeAll(async () => {
    basePort = await freeBasePort(3)
    server = createServer()
    await new Promise<void>((resolve) => server.listen(basePort + 2, '127.0.0.1', resolve))
  })
  afterAll(() => {
    server.close()
    folder.remove()
  })

  test('cluster up: names port and --base-port, starts nothing', async () => {
    const data = mkdtempSync(join(folder.path, 'cluster-'))
    const ended = await runCli(['cluster', 'up', '--detach', '--data', data, '--base-port', String(basePort)])
    expectError(ended, 78, new RegExp(`port ${basePort + 2}.*n2.*--base-port`))
    expect(readdirSync(data)).toEqual([])
  })

  test('node start', async () => {
    const file = join(folder.path, 'node.yaml')
    writeFileSync(file, `node:\n  name: n1\ndataDir: data\nrpc:\n  bind: "127.0.0.1:${basePort + 2}"\n`)
    const ended = await runCli(['node', 'start', '--config', file])
    expectError(ended, 78, new RegExp(`${basePort + 2}.*set rpc.bind`))
    expect(ended.stderr).not.toContain('--base-port')
  })
})

test('a data directory is refused while it is locked, and by another cluster or node', async () => {
  await using cluster = await TestCluster.start({ nodes: 1, settings: { cluster: { name: 'local' } } })
  await using other = await TestCluster.reserve({ nodes: 1, settings: { dataDir: cluster.dataDir('n1') } })
  const startOther = (name: string, clusterName: string) =>
    other.startNode('n1', { settings: { node: { name }, cluster: { name: clusterName } } }).ended
  const expectIntact = async () => expect(`${Buffer.from((await cluster.kv.get('kept'))!)}`).toBe('yes')
  await cluster.kv.put('kept', 'yes')

  expectError(await startOther('n1', 'local'), 78, /is locked by process \d+; stop that process/)
  await expectIntact()

  await cluster.stop('n1')
  expectError(await startOther('n1', 'elsewhere'), 78, /belongs to cluster "local", not "elsewhere"/)
  expectError(await startOther('n3', 'local'), 78, /belongs to node "n1", not "n3"/)
  cluster.startNode('n1')
  await cluster.ready()
  await expectIntact()
})
