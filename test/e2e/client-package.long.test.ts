/** The client-only package, packed and installed. */
import { globSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { root } from '../harness/cli.ts'
import { TestCluster } from '../harness/cluster.ts'
import { deadLinks } from '../harness/dead-links.ts'
import { UserProject } from '../harness/installation.ts'
import { compileErrors, RESOLUTIONS, TYPESCRIPT_5 } from '../harness/module-resolutions.ts'

const { devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const TIMEOUT_MS = 600_000
const project = new UserProject()
/** Has the package under the name `base-kv` too, and a compiler. */
const typed = new UserProject()
const installed = join(project.path, 'node_modules/base-kv-client')

beforeAll(async () => {
  const name = await project.run('npm', ['run', '-s', 'pack:client', '--', '--pack-destination', project.path], root)
  const tarball = join(project.path, name.trim())
  await project.install(tarball)
  await typed.install(tarball, `base-kv@file:${tarball}`, TYPESCRIPT_5, `@types/node@${devDependencies['@types/node']}`)
}, TIMEOUT_MS)
afterAll(() => {
  project[Symbol.dispose]()
  typed[Symbol.dispose]()
})

test('it installs in under 15 MB, without native modules, install scripts or server code', async () => {
  expect(Number.parseInt(await project.run('du', ['-sk', 'node_modules'])) * 1024).toBeLessThan(15e6)
  const packages = readdirSync(join(project.path, 'node_modules')).filter((name) => !name.startsWith('.'))
  expect(packages).toEqual(['base-kv-client', 'long', 'protobufjs'])
  expect(globSync('node_modules/**/*.node', { cwd: project.path })).toEqual([])
  expect(readFileSync(join(project.path, 'package-lock.json'), 'utf8')).not.toContain('hasInstallScript')
  const sources = readFileSync(join(installed, 'index.js'), 'utf8').match(/(?<=^\/\/ dist\/).+/gm)!
  const workspaces = new Set(sources.map((path) => path.split('/')[1]))
  expect([...workspaces].sort()).toEqual(['base', 'client', 'landscape', 'protocol', 'rpc'])
  expect(sources.filter((path) => /\/rpc\/.*(?:server|listener|peer)/.test(path))).toEqual([])
  expect(readFileSync(join(installed, 'THIRD-PARTY-LICENSES'), 'utf8')).toMatch(/@grpc\/grpc-js[^]*Apache License/)
})

test('import and require give the documented names, and one KvError class', async () => {
  const printed = await typed.evaluate(`import * as imported from 'base-kv/client'
    import { createRequire } from 'node:module'
    const required = createRequire(process.cwd() + '/')('base-kv')
    console.log(Object.keys(required).join(), Object.keys(required).every((name) => required[name] === imported[name]))`)
  expect(printed).toBe('KvError,decodeJson,decodeText,encodeJson,mirror,openClient true\n')
})

test('the example of the guide runs as an ES module, and a CommonJS program reads what it wrote', async () => {
  await using cluster = await TestCluster.start({ nodes: 1 })
  const endpoints = JSON.stringify(cluster.endpoints)
  const [, example] = /```js\n(.*?)```/s.exec(readFileSync(join(installed, 'docs/client.md'), 'utf8'))!
  const code = example!.replace(/\['127\.0\.0\.1:7701'.*?\]/, endpoints)
  expect(code).toContain(endpoints)
  expect(await project.evaluate(code)).toContain('fruit/fig violet')

  project.write(
    'program.cjs',
    `const { decodeJson, decodeText, encodeJson, KvError, openClient } = require('base-kv-client')
    async function main(client) {
      await client.transact(async (tx) => tx.put('basket', encodeJson(decodeJson(await tx.get('basket')).apples + 1)))
      console.log(decodeText((await client.getEntry('basket')).value))
      for await (const { key, value } of client.watch({ key: 'basket' }, { initial: true })) {
        console.log(decodeText(key), decodeJson(value))
        if (!value) break
        await client.delete(key)
      }
      await client.getJson('fruit/fig').catch((error) => console.log(error instanceof KvError, error.message))
      client.close()
    }
    main(openClient({ endpoints: ${endpoints}, timeoutMs: 30_000 }))`,
  )
  expect(await project.run('node', ['program.cjs'])).toBe(
    '4\nbasket 4\nbasket undefined\ntrue the value of "fruit/fig" is not valid JSON\n',
  )
})

test.each(RESOLUTIONS)('TypeScript finds the types with $resolution resolution', async (resolution) => {
  const source = `import { type SnapshotClient, openClient } from 'base-kv-client'
    import { decodeJson } from 'base-kv/client'
    const client: SnapshotClient = openClient({ endpoints: [] })
    export const text: Promise<string | undefined> = client.getText('k')
    // @ts-expect-error
    export const wrong: string = decodeJson<number>(new Uint8Array())`
  expect(await compileErrors(typed, resolution, source)).toBe('')
})

test('its pages do not recommend npx, which would fetch an unrelated package', () => {
  const pages = globSync(`${installed}/**/*.md`)
  expect(pages).toContain(join(installed, 'README.md'))
  expect(pages.filter((page) => readFileSync(page, 'utf8').includes('npx'))).toEqual([])
})

test('every link and anchor in its pages resolves inside the package', () => {
  expect(readFileSync(join(installed, 'README.md'), 'utf8')).toContain('](docs/errors.md)')
  expect(deadLinks(installed)).toEqual([])
})
