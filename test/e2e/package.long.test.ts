/** The packed and installed package, on this Node.js and on the lowest release in `engines`. */
import { existsSync, globSync, readFileSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { freeBasePort, until } from '@base-kv/test-kit'
import { root } from '../harness/cli.ts'
import { TestCluster } from '../harness/cluster.ts'
import { deadLinks } from '../harness/dead-links.ts'
import { exerciseInstallation } from '../harness/exercise-installation.ts'
import { UserProject } from '../harness/installation.ts'
import { compileErrors, RESOLUTIONS, TYPESCRIPT_5 } from '../harness/module-resolutions.ts'

const { version, engines, devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const TIMEOUT_MS = 600_000
const lowest = (engines.node as string).replace('>=', '')
const REFUSAL = `use Node.js ${lowest.replace(/\.0$/, '')} or later`
const runtimes = new UserProject()
const project = new UserProject()
const installed = join(project.path, 'node_modules/base-kv')
const baseKv = (...args: string[]) => project.run('base-kv', args)

beforeAll(async () => {
  await project.install(...(await project.pack()), `@types/node@${devDependencies['@types/node']}`, TYPESCRIPT_5)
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
    await using foreign = await TestCluster.start({ nodes: 1 })
    await foreign.kv.put('key7', 'of another cluster')
    const mixed = [...foreign.endpoints, ...endpoints].join()
    expect(await baseKv('get', 'key7', '--timeout', '30s', '--endpoints', mixed)).toBe('7\n')
    await baseKv('cluster', 'kill', 'leader')
    const values = await withClient('for (const key of keys) console.log(await client.getText(key))')
    expect(values.trim().split('\n')).toEqual(Array.from({ length: 200 }, (_, i) => String(i)))
    expect(await baseKv('get', 'key7', '--timeout', '30s', '--endpoints', endpoints.join())).toBe('7\n')
  } finally {
    await baseKv('cluster', 'down')
  }
  expect(packageFiles()).toEqual(before)
})

test('the commands and routes that load code on first use work', async () => {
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

test('the package has its version and the .proto files', async () => {
  expect(await baseKv('--version')).toContain(version)
  const proto = await project.evaluate(`console.log(import.meta.resolve('base-kv/proto/basekv/v1/kv.proto'))`)
  expect(readFileSync(new URL(proto.trim()), 'utf8')).toContain('service KV')
  await expect(baseKv('sim')).rejects.toThrow('clone the repository')
})

test('the libraries import without changing global state', async () => {
  const printed = await project.evaluate(`import protobuf from 'protobufjs/minimal.js'
    const globals = new Set(Object.keys(globalThis))
    for (const name of ['abstract-level', 'aedes-persistence', 'mqemitter', 'balancer', 'keyv', 'testing']) await import('base-kv/' + name)
    const { KvError } = await import('base-kv/client')
    const long = protobuf.Reader.create(protobuf.Writer.create().uint64('9007199254740993').finish()).uint64()
    console.log(KvError.name, String(long), Object.keys(globalThis).filter((name) => !globals.has(name)))`)
  expect(printed).toBe('KvError 9007199254740993 []\n')
})

test('the README examples and the samples compile under tsc --strict', async () => {
  const readmes = globSync(
    [
      'docs/client.md',
      'docs/reference/custom-balancers.md',
      'packages/base-kv/client/README.md',
      'packages/adapters/*/README.md',
    ],
    {
      cwd: root,
    },
  )
  const examples = readmes.flatMap((path) => {
    const blocks = [...readFileSync(join(root, path), 'utf8').matchAll(/^```[jt]s\n(import [^]*?)^```/gm)]
    return blocks.map(([, code], i) => ({ name: `${path.split('/').at(-2) ?? 'root'}-${i}.ts`, code: code! }))
  })
  expect(examples.length).toBeGreaterThanOrEqual(4)
  for (const path of [
    'examples/leaders-at-home/leaders-at-home.ts',
    'examples/service-discovery/discovery.ts',
    'examples/work-queue/queue.ts',
  ]) {
    examples.push({ name: `sample-${basename(path)}`, code: readFileSync(join(installed, path), 'utf8') })
  }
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

test('every link and anchor in the installed pages resolves inside the package', () => {
  expect(existsSync(join(installed, 'packages/base-kv/client/README.md'))).toBe(true)
  expect(deadLinks(installed)).toEqual([])
})

test("require() gives the same exports as import, and the same classes unless the loader, like Jest's, needs CommonJS", async () => {
  const compare = `const { createRequire } = await import('node:module')
    const require = createRequire(process.cwd() + '/')
    for (const name of ['base-kv', 'base-kv/client', 'base-kv/balancer']) {
      const [required, imported] = [require(name), await import(name)]
      const [key] = Object.keys(imported)
      console.log(String(Object.keys(required).sort()) === String(Object.keys(imported)), required[key] === imported[key])
    }`
  expect(await project.evaluate(compare)).toBe('true true\n'.repeat(3))
  const onlyCommonJs = ['--no-require-module', '--input-type=module', '-e', compare]
  expect(await project.run('node', onlyCommonJs)).toBe('true false\n'.repeat(3))
})

test.each(RESOLUTIONS)('TypeScript finds the types with $resolution resolution', async (resolution) => {
  const source = `import { openClient } from 'base-kv'
    import { type SnapshotClient, decodeJson } from 'base-kv/client'
    import type { BalancerPlugin } from 'base-kv/balancer'
    export const client: SnapshotClient = openClient({ endpoints: [] })
    export const plugin: BalancerPlugin = { balancers: {} }
    // @ts-expect-error
    export const wrong: string = decodeJson<number>(new Uint8Array())`
  // An adapter has only ES module declarations, which must accept a client that has the CommonJS ones.
  const adapter = `import { BaseKvLevel } from 'base-kv/abstract-level'
    export const level = new BaseKvLevel('prefix', client)`
  const canImportAdapter = resolution.resolution !== 'node16'
  expect(await compileErrors(project, resolution, canImportAdapter ? `${source}\n${adapter}` : source)).toBe('')
})

test('the examples run from the installed package', async () => {
  const port = await freeBasePort(6)
  const mqtt = ['--base-port', String(port), '--port', String(port + 4), '--data', 'mqtt']
  await using _example = project.start('node', ['node_modules/base-kv/examples/mqtt-cluster/cluster.mjs', ...mqtt])
  await until('the brokers listen', () => existsSync(join(project.path, 'mqtt/brokers.json')))

  const endpoints = `BASE_KV_ENDPOINTS=127.0.0.1:${port + 1}`
  const discovery = await project.run('env', [
    endpoints,
    'node',
    'node_modules/base-kv/dist/examples/service-discovery.js',
  ])
  expect(discovery).toContain('web-1 shut down: ["10.0.0.2:80"]\nweb-2 crashed: []\n')

  project.write('mine.mjs', "export { leadersAtHome } from 'base-kv/examples/leaders-at-home'")
  const config = {
    plugins: ['npm:base-kv/examples/leaders-at-home#plugin'],
    kvStoreConfig: { balanceConfig: { balancers: { 'npm:./mine.mjs#leadersAtHome': { behindMax: 500 } } } },
  }
  project.write('plugin.yaml', JSON.stringify({ node: { name: 'n1' }, dataDir: 'plugin', ...config }))
  await baseKv('node', 'check', '--config', 'plugin.yaml')
})

async function testOn(version: string, name: string, body: () => Promise<void>): Promise<void> {
  const directory = await runtimes.installNode(version).catch((error: Error) => {
    process.stderr.write(`skipped, Node.js ${version} cannot be installed: ${error.message}\n`)
    return undefined
  })
  ;(directory ? test : test.skip)(
    `on Node.js ${version}, ${name}`,
    async () => {
      project.nodeDirectory = directory
      try {
        expect(await project.run('node', ['--version'])).toBe(`v${version}\n`)
        await body()
      } finally {
        project.nodeDirectory = undefined
      }
    },
    TIMEOUT_MS,
  )
}

await testOn(lowest, 'commands and libraries work', () => exerciseInstallation(project))

await testOn('20.15.0', 'the command names the supported versions', () =>
  expect(project.run('base-kv', ['node', 'start'])).rejects.toThrow(REFUSAL),
)
