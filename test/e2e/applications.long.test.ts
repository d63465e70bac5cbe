/** What an application combines with the installed package: Keyv, cache-manager, test runners, a logger and a bundler. */
import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { root } from '../harness/cli.ts'
import { still, TestCluster } from '../harness/cluster.ts'
import { UserProject } from '../harness/installation.ts'
import { keyvHistory } from '../harness/keyv-history.ts'
import { compileErrors, RESOLUTIONS, TYPESCRIPT_5 } from '../harness/module-resolutions.ts'

const read = (path: string): string => readFileSync(join(root, path), 'utf8')
const versions = JSON.parse(read('scripts/npm-versions.json'))
const { devDependencies } = JSON.parse(read('package.json'))
const project = new UserProject()
let clientOnly: string
const temporary = join(project.path, 'tmp')
const VITEST = ['node_modules/vitest/vitest.mjs', 'run']
const hasRedis = spawnSync('redis-server', ['--version']).status === 0
if (!hasRedis) process.stderr.write('skipped, the comparison with @keyv/redis: redis-server is not on PATH\n')
const withRedis = hasRedis ? test : test.skip

/** The results of this store and of Redis where they differ. docs/keyv.md lists each of these differences. */
const DIFFERENCES_FROM_REDIS = {
  'a value of 2 MiB': ['undefined', "'xxx'"],
  'a key of 20 kB': ['undefined', "'new'"],
  'a key that ends in half an emoji': ['undefined', "'new'"],
  'a set with nonBlocking just before disconnect': ['new', 'undefined'],
  'a set after disconnect': [false, true],
  'set and clear in one tick': ['new', 'undefined'],
  'mset and clear in one tick': ['new', 'undefined'],
}

/** The first code block of a page that contains `text`. */
function example(page: string, text: string): string {
  const blocks = Array.from(read(page).matchAll(/^```\w+\n([^]*?)^```/gm), ([, code]) => code!)
  return blocks.find((code) => code.includes(text))!
}

// The suite's dependencies include a native SQLite, so they are installed here instead of in every clone.
beforeAll(async () => {
  const [full] = await project.pack()
  const packing = ['scripts/tasks/pack-client.ts', '--pack-destination', project.path]
  clientOnly = join(project.path, (await project.run('node', packing, root)).trim())
  const keyvs = ['keyv', 'keyv-4', 'keyv-5.0', 'keyv-5.6']
  const tools = [...keyvs, '@keyv/redis', '@keyv/test-suite', 'cache-manager', 'cacheable', 'got-11', 'vitest'].map(
    (name) => `${name}@${versions[name]}`,
  )
  const types = `@types/node@${devDependencies['@types/node']}`
  await project.install('--ignore-scripts', '--legacy-peer-deps', full!, clientOnly, types, TYPESCRIPT_5, ...tools)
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
    const flags = ['--reporter=json', '--outputFile=report.json', '--testTimeout=60000', '--hookTimeout=60000']
    await project.run('node', [...VITEST, 'keyv.test.mjs', ...flags])
    const report = JSON.parse(readFileSync(join(project.path, 'report.json'), 'utf8'))
    expect([report.numTotalTests, report.numPassedTests]).toEqual([84, 84])
  })

  test.each([
    ['keyv-5.6', 'false'],
    ['keyv', '[ true, false ]'],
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

  withRedis(
    'cache-manager gets the same results as from @keyv/redis, except for the listed differences',
    async () => {
      const redisSocket = join(project.path, 'redis.sock')
      await using _redis = project.start('redis-server', ['--port', '0', '--unixsocket', redisSocket, '--save', ''])
      await until('Redis listens', () => existsSync(redisSocket))
      const histories = Array.from({ length: 10 }, (_, at) => keyvHistory(at + 1, 300))
      project.write('calls.json', JSON.stringify({ histories, redisSocket }))
      cpSync(join(root, 'test/harness/keyv-comparison.mjs'), join(project.path, 'comparison.mjs'))
      const { ours, redis } = JSON.parse(await project.run('node', ['comparison.mjs', 'calls.json']))
      const listed = (side: number) =>
        Object.fromEntries(Object.entries(DIFFERENCES_FROM_REDIS).map(([name, results]) => [name, results[side]]))
      expect(redis['history 9']).toHaveLength(300)
      expect(redis).toMatchObject(listed(1))
      expect(ours).toEqual({ ...redis, ...listed(0) })
    },
    600_000,
  )

  test.each(['keyv-4', 'keyv-5.0'])('%s accepts the store, and can iterate over it', async (name) => {
    const printed = await project.evaluate(`import { KeyvBaseKv } from 'base-kv/keyv'
      import Keyv from '${name}'
      const keyv = new Keyv({ store: new KeyvBaseKv({ endpoints: process.env.ENDPOINTS.split(',') }), namespace: '${name}' })
      await keyv.set('x', 1)
      console.log(await keyv.get('x'), await Array.fromAsync(keyv.iterator()))
      await keyv.disconnect()`)
    expect(printed).toBe("1 [ [ 'x', 1 ] ]\n")
  })

  test.each(['keyv-4', 'keyv-5.0', 'keyv-5.6', 'keyv'])('%s cannot give one store two namespaces', async (name) => {
    const printed = await project.evaluate(`import { openClient } from 'base-kv/client'
      import { KeyvBaseKv } from 'base-kv/keyv'
      import Keyv from '${name}'
      const client = openClient({ endpoints: process.env.ENDPOINTS.split(',') })
      for (const [first, second] of [[{ namespace: 'a' }, { namespace: 'b' }], [{}, { namespace: 'b' }], [{ namespace: 'a' }, {}], [{}, {}]]) {
        const store = new KeyvBaseKv(client).on('error', console.error)
        new Keyv({ store, ...first })
        try {
          new Keyv({ store, ...second })
          console.log('shared')
        } catch (error) {
          console.log(error.code)
        }
      }
      client.close()`)
    expect(printed).toBe('BadConfig\nBadConfig\nBadConfig\nshared\n')
  })

  test('Cacheable can change the namespace of the only Keyv instance of a store', async () => {
    const printed = await project.evaluate(`import { KeyvBaseKv } from 'base-kv/keyv'
      import { Cacheable } from 'cacheable'
      const secondary = new KeyvBaseKv({ endpoints: process.env.ENDPOINTS.split(',') })
      const cache = new Cacheable({ secondary, namespace: 'first' })
      cache.namespace = 'second'
      console.log(secondary.namespace)
      await cache.disconnect()`)
    expect(printed).toBe('second\n')
  })

  test('got 11 caches a response in the store, which expires only with the option maxTtl', async () => {
    const printed = await project.evaluate(`import { once } from 'node:events'
      import { createServer } from 'node:http'
      import { openClient } from 'base-kv/client'
      import { KeyvBaseKv } from 'base-kv/keyv'
      import got from 'got-11'
      // With any cache, even a Map, got 11 hangs on a short response unless the server closes the connection.
      const headers = { 'cache-control': 'max-age=600', connection: 'close' }
      const server = createServer((_, response) => response.writeHead(200, headers).end('page'))
      await once(server.listen(0, '127.0.0.1'), 'listening')
      const client = openClient({ endpoints: process.env.ENDPOINTS.split(',') })
      const cache = new KeyvBaseKv(client)
      for (const options of [{ cache }, { cache, maxTtl: 3_600_000 }]) {
        const get = () => got('http://127.0.0.1:' + server.address().port, options)
        await get()
        const prefix = 'keyv/cacheable-request/'
        while ((await client.count({ prefix })) === 0);
        const [{ value }] = await Array.fromAsync(client.scan({ prefix }))
        console.log((await get()).isFromCache, Buffer.from(value).indexOf(':') > 0 ? 'expires' : 'stays')
        await client.deleteRange({ prefix })
      }
      client.close()
      server.close()`)
    expect(printed).toBe('true stays\ntrue expires\n')
  })

  test.each(['base-kv', 'base-kv-client'])("the manual's cache-manager example runs with %s", async (name) => {
    const page = readFileSync(join(project.path, 'node_modules', name, 'docs/keyv.md'), 'utf8')
    // A busy machine can take longer than the example's timeout.
    const code = withEndpoints(/```js\n(.*?)```/s.exec(page)![1]!).replace('timeoutMs: 1_000', 'timeoutMs: 30_000')
    expect(code).toContain(`'${name}/keyv'`)
    await cluster.kv.deleteRange({ prefix: 'keyv/' })
    expect(await project.evaluate(code)).toBe('{ cents: 120 }\n'.repeat(2))
    expect(await cluster.kv.count({ prefix: 'keyv/prices/' })).toBe(1)
  })

  test("after the manual's install line, its examples compile and run with the latest releases", async () => {
    using latest = new UserProject()
    const nest = ['@nestjs/cache-manager', '@nestjs/common', '@nestjs/core', 'reflect-metadata', 'rxjs']
    await latest.run('sh', ['-c', example('docs/keyv.md', 'npm install')])
    await latest.run('npm', ['install', clientOnly, '@types/node', ...nest])
    const adapt = (code: string) =>
      withEndpoints(code)
        .replace('base-kv/keyv', 'base-kv-client/keyv')
        .replace('timeoutMs: 1_000', 'timeoutMs: 30_000')
    latest.write('cache.ts', adapt(example('docs/keyv.md', 'createCache')))
    latest.write(
      'nest.ts',
      adapt(`import { KeyvBaseKv } from 'base-kv/keyv'
        import { CACHE_MANAGER, CacheModule } from '@nestjs/cache-manager'
        import { NestFactory } from '@nestjs/core'
        const endpoints = ['127.0.0.1:7701']
        const module = ${example('docs/keyv.md', 'CacheModule')}
        const app = await NestFactory.createApplicationContext(module, { logger: false })
        console.log(await app.get(CACHE_MANAGER).wrap('pear', () => 80))
        await app.close()`),
    )
    const options = '--strict --noEmit --skipLibCheck --module nodenext --target esnext --types node'.split(' ')
    await latest.run('node', [join(root, 'node_modules/typescript/bin/tsc'), ...options, 'cache.ts', 'nest.ts'])
    await cluster.kv.deleteRange({ prefix: 'keyv/' })
    expect(await latest.run('node', ['cache.ts'])).toBe('{ cents: 120 }\n'.repeat(2))
    expect(await latest.run('node', ['nest.ts'])).toBe('80\n')
    expect(await cluster.kv.count({ prefix: 'keyv/prices/' })).toBe(2)
  }, 600_000)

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

test('Keyv 6 throws the errors of the store, unless it has a listener or belongs to cache-manager', async () => {
  const printed = await project.evaluate(`import { KeyvBaseKv } from 'base-kv/keyv'
    import { createCache } from 'cache-manager'
    import { Keyv } from 'keyv'
    const failing = { txn() {}, get: () => Promise.reject(new Error('down')) }
    const open = () => new Keyv(new KeyvBaseKv(failing))
    for (const cache of [open(), open().on('error', () => {}), createCache({ stores: [open()] })])
      console.log(await cache.get('k').catch(({ message }) => message))`)
  expect(printed).toBe('down\nundefined\nundefined\n')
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
    import { Keyv as Keyv5 } from 'keyv-5.6'
    export const caches = startTestNode().then(({ endpoints }) =>
      [new KeyvBaseKv(openClient({ endpoints })), new ClientOnly({ endpoints })].map((store) => [new Keyv(store), new Keyv5(store)]))`
  const node16 = RESOLUTIONS.find(({ resolution }) => resolution === 'node16')!
  expect(await compileErrors(project, node16, source)).toBe('')
})

test.each(['node10', 'node16'])(
  'with the resolution %s, the store is a KeyvStoreAdapter, and keeps its own result types',
  async (name) => {
    const source = `import { KeyvBaseKv } from 'base-kv/keyv'
      import { KeyvBaseKv as ClientOnly } from 'base-kv-client/keyv'
      import { Cacheable } from 'cacheable'
      import type { KeyvStorageAdapter } from 'keyv'
      import type { KeyvStoreAdapter } from 'keyv-5.6'
      import type { Store } from 'keyv-4'
      import type { KeyvStoreAdapter as Adapter50 } from 'keyv-5.0'
      const store = new KeyvBaseKv({ endpoints: [] })
      export const adapters: (KeyvStorageAdapter & KeyvStoreAdapter & Adapter50 & Store<string>)[] = [store, new ClientOnly({ endpoints: [] })]
      export const cacheable = new Cacheable({ secondary: store })

      type Same<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false
      type Results = [Promise<string | undefined>, Promise<(string | undefined)[]>, Promise<boolean[]>, Promise<boolean | boolean[]>]
      const untyped = JSON.parse('')
      const results = [store.get(untyped), store.getMany(untyped), store.setMany(untyped), store.deleteMany(untyped)] as const
      export const called: Same<typeof results, Readonly<Results>> = true
      type Result<Name extends 'get' | 'getMany' | 'setMany' | 'deleteMany'> = ReturnType<KeyvBaseKv[Name]>
      export const declared: Same<[Result<'get'>, Result<'getMany'>, Result<'setMany'>, Result<'deleteMany'>], Results> = true
      export const mapped: Results[0][] = ['key'].map(store.get, store)
      export class Subclass extends KeyvBaseKv {
        override get(key: string): Results[0] { return super.get(key) }
        override getMany(keys: readonly string[]): Results[1] { return super.getMany(keys) }
        override setMany(entries: Parameters<KeyvBaseKv['setMany']>[0]): Results[2] { return super.setMany(entries) }
        override deleteMany(keys: readonly string[]): Results[3] { return super.deleteMany(keys) }
      }`
    expect(
      await compileErrors(
        project,
        RESOLUTIONS.find(({ resolution }) => resolution === name)!,
        source,
      ),
    ).toBe('')
  },
)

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
