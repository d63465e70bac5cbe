/** What an application combines with the installed package: Keyv, cache-manager, test runners, a logger and a bundler. */
import { cpSync, mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { root } from '../harness/cli.ts'
import { still, TestCluster } from '../harness/cluster.ts'
import { UserProject } from '../harness/installation.ts'
import { compileErrors, RESOLUTIONS } from '../harness/module-resolutions.ts'

const read = (path: string): string => readFileSync(join(root, path), 'utf8')
const versions = JSON.parse(read('scripts/npm-versions.json'))
const { devDependencies } = JSON.parse(read('package.json'))
const project = new UserProject()
const temporary = join(project.path, 'tmp')
const VITEST = ['node_modules/vitest/vitest.mjs', 'run']

/** The first code block of a page that contains `text`. */
function example(page: string, text: string): string {
  const blocks = Array.from(read(page).matchAll(/^```\w+\n([^]*?)^```/gm), ([, code]) => code!)
  return blocks.find((code) => code.includes(text))!
}

// The suite's dependencies include a native SQLite, so they are installed here instead of in every clone.
beforeAll(async () => {
  // Keyv 6 does not support Node.js 20.
  project.nodeDirectory = dirname(process.execPath)
  const [full] = await project.pack()
  const packing = ['scripts/tasks/pack-client.ts', '--pack-destination', project.path]
  const clientOnly = join(project.path, (await project.run('node', packing, root)).trim())
  const tools = ['@keyv/test-suite', 'cache-manager', 'keyv', 'keyv-6', 'vitest'].map(
    (name) => `${name}@${versions[name]}`,
  )
  const types = `@types/node@${devDependencies['@types/node']}`
  await project.install('--ignore-scripts', '--legacy-peer-deps', full!, clientOnly, types, ...tools)
  mkdirSync(temporary)
}, 600_000)
afterAll(() => project[Symbol.dispose]())

describe('with a cluster', () => {
  let cluster: TestCluster
  const withEndpoints = (code: string) => code.replace(/\['127\.0\.0\.1:7701'.*?\]/, JSON.stringify(cluster.endpoints))
  beforeAll(async () => {
    cluster = await TestCluster.start({ nodes: 3, env: still })
    project.environment.ENDPOINTS = cluster.endpoints.join()
  })
  afterAll(() => cluster?.close())

  test("Keyv's test suite passes under Keyv 5 and 6, and skips nothing", async () => {
    cpSync(join(root, 'test/harness/keyv-suite.mjs'), join(project.path, 'keyv.test.mjs'))
    const flags = ['--reporter=json', '--testTimeout=60000', '--hookTimeout=60000']
    const report = JSON.parse(await project.run('node', [...VITEST, 'keyv.test.mjs', ...flags]))
    expect([report.numTotalTests, report.numPassedTests]).toEqual([84, 84])
  })

  test.each([
    ['keyv', 'false'],
    ['keyv-6', '[ true, false ]'],
  ])('%s gets its own form of results, and namespaces stay apart', async (name, deleted) => {
    const printed = await project.evaluate(`import { KeyvBaseKv } from 'base-kv/keyv'
      import { Keyv } from '${name}'
      const open = (namespace) => new Keyv(new KeyvBaseKv({ endpoints: process.env.ENDPOINTS.split(',') }), { namespace })
      const [outer, inner] = [open('a'), open('a/b')]
      console.log(await outer.setMany([{ key: 'x', value: 1 }, { key: 'y', value: 2, ttl: 3_600_000 }]))
      await inner.set('x', 3)
      console.log(await outer.deleteMany(['x', 'absent']))
      console.log(await Array.fromAsync(outer.iterator()))
      await outer.clear()
      console.log(await outer.hasMany(['y']), await inner.get('x'))
      await Promise.all([outer.disconnect(), inner.disconnect()])`)
    expect(printed).toBe(`[ true, true ]\n${deleted}\n[ [ 'y', 2 ] ]\n[ false ] 3\n`)
  })

  test.each(['base-kv', 'base-kv-client'])("the manual's cache-manager example runs with %s", async (name) => {
    const page = readFileSync(join(project.path, 'node_modules', name, 'docs/keyv.md'), 'utf8')
    const code = withEndpoints(/```js\n(.*?)```/s.exec(page)![1]!)
    expect(code).toContain(`'${name}/keyv'`)
    await cluster.kv.deleteRange({ prefix: 'keyv/' })
    expect(await project.evaluate(code)).toBe('{ cents: 120 }\n'.repeat(2))
    expect(await cluster.kv.count({ prefix: 'keyv/prices/' })).toBe(1)
  })

  test.each(['base-kv', 'base-kv-client'])("the CommonJS adapter of %s throws the client's KvError", async (name) => {
    const code = `const { KeyvBaseKv } = require('${name}/keyv')
      try { new KeyvBaseKv({}) } catch (error) { console.log(error instanceof require('${name}').KvError) }`
    const flags = ['--no-experimental-require-module', '--input-type=commonjs']
    expect(await project.run('node', [...flags, '-e', code])).toBe('true\n')
  })

  test.each(['base-kv', 'base-kv-client'])("an ES module bundle of %s runs with the manual's banner", async (name) => {
    project.write(
      'app.js',
      withEndpoints(example('packages/base-kv/client/README.md', 'openClient')).replace('base-kv/client', name),
    )
    project.environment.ESBUILD = join(root, 'node_modules/.bin/esbuild')
    await project.run('sh', ['-c', example('docs/client.md', 'esbuild').replace(/^esbuild/, '"$ESBUILD"')])
    expect(await project.run('node', ['bundle.mjs'])).toBe('hello\n')
  })
})

test("the manual's pino adapter keeps the fields", async () => {
  const printed = await project.evaluate(`const openClient = ({ log }) => log.child({ a: 1 }).warn('text', { b: 2 })
    const endpoints = []
    import pino from 'pino'
    ${example('docs/client.md', 'pino()')}`)
  expect(JSON.parse(printed)).toMatchObject({ level: 40, msg: 'text', a: 1, b: 2 })
})

test('TypeScript accepts the store for both versions of Keyv, and finds the types of the test node', async () => {
  const source = `import { KeyvBaseKv } from 'base-kv/keyv'
    import { KeyvBaseKv as ClientOnly } from 'base-kv-client/keyv'
    import { openClient } from 'base-kv/client'
    import { startTestNode } from 'base-kv/testing'
    import { Keyv } from 'keyv'
    import { Keyv as Keyv6 } from 'keyv-6'
    export const caches = startTestNode().then(({ endpoints }) =>
      [new KeyvBaseKv(openClient({ endpoints })), new ClientOnly({ endpoints })].map((store) => [new Keyv(store), new Keyv6(store)]))`
  const node16 = RESOLUTIONS.find(({ resolution }) => resolution === 'node16')!
  expect(await compileErrors(project, node16, source)).toBe('')
})

describe("the manual's test example", () => {
  const forNode = example('docs/testing.md', 'startTestNode')
  const withHooks = forNode.replaceAll(/\b(before|after)(?=[,(])/g, '$1All').replace('{ timeout: 60_000 }', '60_000')
  const forJest = withHooks
    .replace(/.*'node:test'\n/, '')
    .replaceAll(/^import (.*) from (.*)/gm, 'const $1 = require($2)')
  const jest = [join(root, 'node_modules/jest/bin/jest.js'), '--config={}', '--maxWorkers=2', '--no-cache']

  test.each([
    ['node:test', 'node.mjs', forNode, ['--test', '--test-concurrency=2']],
    ['vitest', 'vitest.mjs', withHooks.replace('node:test', 'vitest'), [...VITEST, '--maxWorkers=2']],
    ['jest', 'jest.cjs', forJest, jest],
  ])('passes under %s in parallel files, and leaves no data', async (_runner, suffix, code, command) => {
    const files = ['a', 'b'].map((name) => `${name}-${suffix.replace('.', '.test.')}`)
    for (const file of files) project.write(file, code)
    await project.run('env', [`TMPDIR=${temporary}`, 'node', ...command, ...files])
    expect(readdirSync(temporary).filter((name) => name.startsWith('base-kv'))).toEqual([])
  })
})

test('a test node that is never stopped lets the process exit, and leaves no data', async () => {
  const code = `const { endpoints } = await (await import('base-kv/testing')).startTestNode(); console.log(endpoints.length)`
  expect(await project.run('env', [`TMPDIR=${temporary}`, 'node', '--input-type=module', '-e', code])).toBe('1\n')
  expect(readdirSync(temporary).filter((name) => name.startsWith('base-kv'))).toEqual([])
})
