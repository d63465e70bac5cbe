/** The bundle and the compile cache with which an installed package runs `get`, `put` and the other key commands. */
import { execFile, spawnSync } from 'node:child_process'
import * as fs from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { root } from '../harness/cli.ts'
import { TestCluster } from '../harness/cluster.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const folder = temporaryFolder()
const installed = join(folder.path, 'package')
const bundle = join(installed, 'dist/app/cli/dist/key-commands.cjs')
const found = { code: 0, stdout: 'hello\n', stderr: '' }
let cluster: TestCluster

beforeAll(async () => {
  for (const path of ['bin', 'dist/app/cli', 'package.json', 'scripts/launch'])
    fs.cpSync(join(root, path), join(installed, path), { recursive: true })
  // Its presence marks a clone.
  fs.rmSync(join(installed, 'scripts/launch/launch.mjs'))
  for (const group of fs.readdirSync(join(root, 'dist')).filter((name) => name !== 'app'))
    fs.symlinkSync(join(root, 'dist', group), join(installed, 'dist', group))
  fs.symlinkSync(join(root, 'node_modules'), join(installed, 'node_modules'))
  cluster = await TestCluster.start({ nodes: 1 })
  await cluster.kv.put('greeting', 'hello')
})
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]()
  folder.remove()
})

function runScript(script: string, line: string, env: Record<string, string> = {}) {
  const defaults = { BASE_KV_ENDPOINTS: cluster.endpoints.join(), XDG_CACHE_HOME: join(folder.path, 'cache') }
  const args = [join(installed, script), ...line.split(' ')]
  return new Promise<{ code: unknown; stdout: string; stderr: string }>((resolve) => {
    execFile(process.execPath, args, { env: { ...defaults, ...env } }, (error, stdout, stderr) =>
      resolve({ code: error ? (error.code ?? error.signal) : 0, stdout, stderr }),
    ).stdin?.end()
  })
}

const baseKv = (line: string, env?: Record<string, string>) => runScript('bin/base-kv.mjs', line, env)

function newCache() {
  const env = { XDG_CACHE_HOME: fs.mkdtempSync(join(folder.path, 'cache-')) }
  const entries = () => fs.readdirSync(env.XDG_CACHE_HOME, { recursive: true, withFileTypes: true })
  const files = () => entries().flatMap((entry) => (entry.isFile() ? join(entry.parentPath, entry.name) : []))
  return { env, files }
}

test.each([
  ['get greeting', 0],
  ['-o yaml --timeout=20s get greeting', 0],
  ['get absent', 3],
  ['get greeting --prefix a', 2],
  ['get greeting --service unknown', 2],
  ['put 語 value', 0],
  ['scan --prefix greet -o table', 0],
  ['cas greeting --absent --value other', 3],
  ['txn {"gets":["absent"]}', 0],
  ['incr zero 0', 0],
  ['del --prefix absent/', 0],
  ['renew greeting', 1],
])('%s gives the same result from the bundle as from the modules', async (line, code) => {
  const [bundled, modules] = await Promise.all([baseKv(line), runScript('dist/app/cli/main.mjs', line)])
  // Each of two puts reports a revision of its own.
  const same = (result) => (line.startsWith('put') ? { ...result, stdout: result.stdout.replace(/\d+/, 'N') } : result)
  expect(same(bundled)).toEqual(same(modules))
  expect(bundled.code).toBe(code)
})

test.each(['get', 'import', 'node start --config'])('%s refuses an argument that is not UTF-8', (line) => {
  const args = ['-c', `"$@" ${line} $'\\xfc'`, 'bash', process.execPath, join(installed, 'bin/base-kv.mjs')]
  const { status, stderr } = spawnSync('bash', args, { env: cluster.environment, encoding: 'utf8' })
  expect([status, stderr]).toEqual([2, expect.stringContaining('is not valid UTF-8')])
})

test('other commands do not run from the bundle, even if an argument is the name of one that does', async () => {
  const { env, files } = newCache()
  expect(await baseKv('-o raw balancer state range-split', env)).toMatchObject({ code: 0 })
  expect(await baseKv('--service get members', env)).toMatchObject({ stderr: expect.not.stringContaining('bundle') })
  expect(files()).toEqual([])
})

test('the first command writes the cache, later ones use it, and a corrupt one is replaced', async () => {
  const { env, files } = newCache()
  const getReplaces = async () => {
    const inodes = () => files().map((file) => fs.statSync(file).ino)
    const before = inodes().join()
    expect(await baseKv('get greeting', env)).toEqual(found)
    return inodes().join() !== before
  }
  expect([await getReplaces(), await getReplaces()]).toEqual([true, false])
  for (const file of files()) fs.writeFileSync(file, fs.readFileSync(file).fill(0xff, 5_000, 50_000))
  expect(await getReplaces()).toBe(true)
})

test('the cache of another release is not used, even if its bundle has the same length', async () => {
  const { env } = newCache()
  expect((await baseKv('get absent', env)).stderr).toContain('shows the keys')
  const original = fs.readFileSync(bundle, 'utf8')
  fs.writeFileSync(bundle, original.replaceAll('shows the keys', 'lists the keys'))
  const { stderr } = await baseKv('get absent', env).finally(() => fs.writeFileSync(bundle, original))
  expect(stderr).toContain('lists the keys')
})

test('a command works without a usable cache directory', async () => {
  expect(await baseKv('get greeting', { XDG_CACHE_HOME: bundle })).toEqual(found)
  expect(await baseKv('get greeting', { XDG_CACHE_HOME: '' })).toEqual(found)
})

test('the bundle has no server code, and lists the licenses of its libraries', () => {
  const licenses = fs.readFileSync(bundle.replace(/cjs$/, 'licenses.txt'), 'utf8')
  expect(licenses).toMatch(/^@grpc\/grpc-js \d[^]*^commander \d/m)
  expect(licenses).not.toMatch(/^(?:fastify|classic-level|aedes|pino) \d/m)
})
