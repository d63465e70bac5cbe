/** The packed and installed package, on the user's Node.js and on the lowest release of each range in `engines`. */
import { existsSync, globSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { freeBasePort } from '@base-kv/test-kit'
import { root } from '../harness/cli.ts'
import { exerciseInstallation } from '../harness/exercise-installation.ts'
import { UserProject } from '../harness/installation.ts'

const { version, engines, devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const TIMEOUT_MS = 600_000
const lowest = (engines.node as string).split('||').map((range) => /\d+\.\d+\.\d+/.exec(range)![0])
const runtimes = new UserProject()
const project = new UserProject()
const installed = join(project.path, 'node_modules/base-kv')
const baseKv = (...args: string[]) => project.run('base-kv', args)

beforeAll(async () => {
  const forExamples = ['aedes', '@types/node'].map((name) => `${name}@${devDependencies[name]}`)
  await project.install(...(await project.pack()), ...forExamples)
  // The oldest supported versions of Node.js cannot require() an ES module. This flag makes newer ones behave the same.
  const flag = '--no-experimental-require-module'
  const hasFlag = await project.evaluate(`console.log(process.allowedNodeEnvironmentFlags.has('${flag}'))`)
  if (hasFlag === 'true\n') project.environment.NODE_OPTIONS = flag
}, TIMEOUT_MS)
afterAll(() => {
  runtimes[Symbol.dispose]()
  project[Symbol.dispose]()
})

test('three installed nodes keep what base-kv/client wrote when the leader is killed, and write nothing into the package', async () => {
  const packageFiles = () => globSync(`${installed}/**`).map((path) => `${path} ${statSync(path).mtimeMs}`)
  const before = packageFiles()
  const port = await freeBasePort(3)
  const endpoints = [1, 2, 3].map((n) => `127.0.0.1:${port + n}`)
  const withClient = (body: string) =>
    project.evaluate(`import { openClient } from 'base-kv/client'
      const client = openClient({ endpoints: ${JSON.stringify(endpoints)}, timeoutMs: 30_000 })
      const keys = Array.from({ length: 200 }, (_, i) => 'key' + i)
      ${body}
      client.close()`)

  await baseKv('cluster', 'up', '--detach', '--base-port', String(port))
  try {
    expect(existsSync(join(project.path, '.base-kv/cluster.json'))).toBe(true)
    const dashboard = async (file: string) => (await fetch(`http://127.0.0.1:${port + 391}/ui/${file}`)).text()
    expect(await dashboard('')).toContain('src="app.js"')
    expect(await dashboard('app.js')).toContain('Heat map')
    expect(await dashboard('licenses.txt')).toMatch(/preact[^]*uplot/)
    expect(globSync('node_modules/{preact,uplot}', { cwd: project.path })).toEqual([])
    await withClient('await Promise.all(keys.map((key, i) => client.put(key, String(i))))')
    await baseKv('cluster', 'kill', 'leader')
    const values = await withClient('for (const key of keys) console.log(String(Buffer.from(await client.get(key))))')
    expect(values.trim().split('\n')).toEqual(Array.from({ length: 200 }, (_, i) => String(i)))
    expect(await baseKv('get', 'key7', '--timeout', '30s', '--endpoints', endpoints.join())).toBe('7\n')
  } finally {
    await baseKv('cluster', 'down')
  }
  expect(packageFiles()).toEqual(before)
})

test('the commands and routes that load code on first use work without require() of ES modules', async () => {
  const port = await freeBasePort(1)
  const cluster = ['--data', 'lazy']
  await baseKv('cluster', 'up', '--detach', '--nodes', '1', '--base-port', String(port), ...cluster)
  try {
    expect(
      await baseKv('balancer', 'list', '-o', 'yaml', '--timeout', '30s', '--endpoints', `127.0.0.1:${port + 1}`),
    ).toContain('range-leader')
    for (const path of ['metrics', 'openapi.json']) {
      const response = await fetch(`http://127.0.0.1:${port + 391}/${path}`)
      expect([response.status, await response.text()]).toEqual([200, expect.stringContaining('store')])
    }
    expect(await baseKv('cert', 'ca')).toContain('ca.crt')
  } finally {
    await baseKv('cluster', 'down', ...cluster)
  }
})

test.each([
  ...['18.20.8', '20.9.0', '20.14.0', '21.7.3', '22.1.0', '22.7.0'].map((node) => ({ node, prints: engines.node })),
  ...['20.15.0', '22.2.0', '22.6.0', '22.8.0', '22.10.0', '24.0.0'].map((node) => ({ node, prints: version })),
])('on Node.js $node, base-kv --version prints $prints', async ({ node, prints }) => {
  const printed = await project
    .evaluate(
      `Object.defineProperty(process.versions, 'node', { value: '${node}' })
      process.argv = ['node', 'base-kv', '--version']
      process.execArgv = []
      await import('./node_modules/base-kv/bin/base-kv.mjs')`,
    )
    .catch(String)
  expect(printed).toContain(prints)
})

test('the package has its version and the .proto files, and brings no Node binary', async () => {
  expect(await baseKv('--version')).toContain(version)
  const proto = await project.evaluate(`console.log(import.meta.resolve('base-kv/proto/basekv/v1/kv.proto'))`)
  expect(readFileSync(new URL(proto.trim()), 'utf8')).toContain('service KV')
  expect(existsSync(join(project.path, 'node_modules/.bin/node'))).toBe(false)
  await expect(baseKv('sim')).rejects.toThrow('clone the repository')
})

test('the libraries import without changing global state', async () => {
  const printed = await project.evaluate(`import protobuf from 'protobufjs/minimal.js'
    const globals = new Set(Object.keys(globalThis))
    for (const name of ['abstract-level', 'aedes-persistence', 'mqemitter', 'balancer']) await import('base-kv/' + name)
    const { KvError } = await import('base-kv/client')
    const long = protobuf.Reader.create(protobuf.Writer.create().uint64('9007199254740993').finish()).uint64()
    console.log(KvError.name, String(long), Object.keys(globalThis).filter((name) => !globals.has(name)))`)
  expect(printed).toBe('KvError 9007199254740993 []\n')
})

test('the README examples compile under tsc --strict', async () => {
  const readmes = globSync(['README.md', 'packages/base-kv/client/README.md', 'packages/adapters/*/README.md'], {
    cwd: root,
  })
  const examples = readmes.flatMap((path) => {
    const blocks = [...readFileSync(join(root, path), 'utf8').matchAll(/^```[jt]s\n(import [^]*?)^```/gm)]
    return blocks.map(([, code], i) => ({ name: `${path.split('/').at(-2) ?? 'root'}-${i}.ts`, code: code! }))
  })
  expect(examples.length).toBeGreaterThanOrEqual(4)
  examples.push({ name: 'plugin.ts', code: "export type { BalancerPlugin, CustomBalancer } from 'base-kv/balancer'" })
  for (const { name, code } of examples) project.write(name, code)
  const tsc = [
    join(root, 'node_modules/typescript/bin/tsc'),
    '--strict',
    '--noEmit',
    '--module',
    'nodenext',
    '--types',
    'node',
  ]
  expect(await project.run(process.execPath, [...tsc, ...examples.map(({ name }) => name)])).toBe('')
})

async function testOn(version: string, name: string, body: () => Promise<void>): Promise<void> {
  const directory = await runtimes.installNode(version).catch((error: Error) => {
    process.stderr.write(`skipped, Node.js ${version} cannot be installed: ${error.message}\n`)
    return undefined
  })
  ;(directory ? test : test.skip)(
    `on Node.js ${version}, ${name}`,
    async () => {
      const { NODE_OPTIONS = '' } = project.environment
      project.nodeDirectory = directory
      // Old releases reject the flag that disables require() of ES modules.
      project.environment.NODE_OPTIONS = ''
      try {
        expect(await project.run('node', ['--version'])).toBe(`v${version}\n`)
        await body()
      } finally {
        project.nodeDirectory = undefined
        project.environment.NODE_OPTIONS = NODE_OPTIONS
      }
    },
    TIMEOUT_MS,
  )
}

for (const version of lowest) await testOn(version, 'commands and libraries work', () => exerciseInstallation(project))

await testOn('20.14.0', 'the command names the supported versions', () =>
  expect(project.run('base-kv', ['node', 'start'])).rejects.toThrow(`use Node.js ${engines.node}`),
)
