/** Balancers from a package that is installed beside the configuration file, including ones that misbehave. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { TestCluster } from '../harness/cluster.ts'

const SOURCE = `import { writeFileSync } from 'node:fs'
const idle = { state: 0, moves: [], waitMs: 200, reason: 'idle' }
const of = (balance) => ({ make: () => ({ initial: 0, balance }) })
export const resting = of((state) => ({ state, moves: [], waitMs: null, reason: 'idle' }))
export const nothing = {}
export const plugin = { balancers: {
  'mine.IdleFactory': resting,
  off: { make: () => writeFileSync(new URL('ran', import.meta.url), '') },
  hangs: of(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)),
  rejects: of(() => (Promise.reject(new Error('later')), idle)),
  exits: of(() => process.exit(3)),
  junk: of(() => ({ ...idle, moves: 7 })),
  splits: {
    rules: [{ key: 'at', initial: 109, allows: (n) => n < 256, allowed: 'a byte', about: '' }],
    ...of((calls, { route, rules }) => ({ ...idle, state: calls + 1, moves: calls < 2 || route.length !== 1 ? [] : route.map(
      ({ store, range }) => ({ reason: 'test', command: { kind: 'split', store: store.id, range: range.id, ver: range.ver, key: Uint8Array.of(rules.at) } })) })),
  },
} }`

const packageOf = (cluster: TestCluster) => join(cluster.nodeFolder('n1'), 'node_modules', 'mine')

function startWith(cluster: TestCluster, names: string[]) {
  const mine = packageOf(cluster)
  mkdirSync(mine, { recursive: true })
  // Only the `import` condition is exported, so resolving the package with require() would fail.
  writeFileSync(join(mine, 'package.json'), '{"name":"mine","exports":{".":{"import":"./index.mjs"}}}')
  writeFileSync(join(mine, 'index.mjs'), SOURCE)
  const balancers = Object.fromEntries(names.map((name) => [name, null]))
  const settings = {
    node: { zone: 'west' },
    plugins: ['npm:mine#plugin'],
    kvStoreConfig: { balanceConfig: { balancers } },
  }
  return cluster.startNode('n1', { settings })
}

test('an export that is not a balancer stops the start, and the error names its line', async () => {
  await using cluster = await TestCluster.reserve({ nodes: 1 })
  const refused = await startWith(cluster, ['npm:mine#nothing']).ended
  const lines = readFileSync(join(cluster.nodeFolder('n1'), 'node.yaml'), 'utf8').split('\n')
  const line = lines.findIndex((text) => text.includes('#nothing')) + 1
  expect(refused).toMatchObject({
    code: 78,
    stderr: expect.stringMatching(new RegExp(`node\\.yaml:${line}:\\d+: .*no function "make"`)),
  })
})

test('sound balancers run, failing ones are suspended, and a disabled one never runs', async () => {
  await using cluster = await TestCluster.reserve({ nodes: 1 })
  const node = startWith(cluster, ['npm:mine#resting', 'hangs', 'rejects', 'exits', 'junk', 'splits'])
  await cluster.ready()
  const query = (name: string) => `?store_name=kv.store&balancer_factory_class=${encodeURIComponent(name)}`
  const change = (what: string, name: string, body = '') =>
    cluster.admin('n1', `/store/balancer/${what}${query(name)}`, { method: 'PUT', body })
  const stateOf = async (name: string) => {
    type States = Record<string, Record<string, { suspended?: string }>>
    const { json } = await cluster.admin<States>('n1', `/store/balancer${query(name)}`)
    return Object.values(json[name] ?? {})[0]
  }

  expect(await until('it runs', () => stateOf('npm:mine#resting'))).toMatchObject({ disable: false, loadRules: {} })
  // A plugin's balancer has a name of its own, and is disabled until it is configured or enabled.
  expect(await change('enable', 'mine.IdleFactory')).toMatchObject({ status: 200 })
  expect(await stateOf('mine.IdleFactory')).toMatchObject({ disable: false })

  const failures = { hangs: /did not finish/, rejects: /later/, exits: /code 3/, junk: /moves is 7/ }
  for (const [name, reason] of Object.entries(failures)) {
    expect(await until(`${name} is suspended`, async () => (await stateOf(name))?.suspended)).toMatch(reason)
  }
  await until('the range is split', async () => (await cluster.ranges()).length > 1)
  await cluster.kv.put('a', 'b')
  expect(await cluster.ok(['balancer', 'why', '-o', 'table'])).toMatch(/hangs +suspended .*did not finish/)
  expect(await change('rules', 'splits', '{"at":300}')).toMatchObject({ status: 422 })
  await change('disable', 'hangs')
  expect(await stateOf('hangs')).not.toHaveProperty('suspended')
  expect(existsSync(join(packageOf(cluster), 'ran'))).toBe(false)

  await cluster.stop('n1')
  expect(await node.ended).toMatchObject({ code: 0 })
})

test('a plugin that conflicts with range-leader yields, and enable, status, why and what-if say so', async () => {
  await using cluster = await TestCluster.reserve({ nodes: 3 })
  for (const name of ['n1', 'n2', 'n3']) {
    const mine = join(cluster.nodeFolder(name), 'node_modules', 'mine')
    mkdirSync(mine, { recursive: true })
    writeFileSync(join(mine, 'package.json'), '{"name":"mine","exports":"./index.mjs"}')
    const sample = new URL('../../dist/examples/leaders-at-home.js', import.meta.url)
    writeFileSync(join(mine, 'index.mjs'), `export { plugin } from '${sample.href}'`)
    const attributes = name === 'n2' ? { home: 'yes' } : {}
    cluster.startNode(name, { settings: { plugins: ['npm:mine#plugin'], kvStoreConfig: { attributes } } })
  }
  await cluster.ready()
  await cluster.replicated()
  const cli = (line: string) => cluster.ok([...line.split(' '), '-o', 'table', '--timeout', '30s'])
  for (const key of ['g', 'p']) await cli(`range split --key ${key}`)

  expect(await cli('balancer enable example.LeadersAtHomeBalancerFactory')).toMatch(/take precedence.*range-leader/)
  const conflict = /leader transfers of LeadersAtHome\w* are suppressed, because they conflict with range-leader/
  await until('status reports the conflict', async () =>
    conflict.test((await cluster.run(['status', '-o', 'table'])).stdout),
  )
  // The plugin proposes no transfer until a new leader has gossiped its followers' progress.
  await until('why reports the conflict', async () =>
    /blocked +conflict .*would undo a move of range-leader/.test(await cli('balancer why')),
  )
  expect(await cli('balancer what-if')).not.toContain('stopped before converging')

  await cli('balancer disable range-leader')
  await until('all leaders are at home', async () =>
    (await cluster.ranges()).every(({ leader }) => leader?.node === 'n2'),
  )
})
