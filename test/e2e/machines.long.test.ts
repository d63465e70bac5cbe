/** The manual's procedures on three machines with two nodes each. The tests share the cluster, and run in order. */
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { ClusterHealth } from '@base-kv/health'
import { until } from '@base-kv/test-kit'
import { root } from '../harness/cli.ts'
import { TestCluster } from '../harness/cluster.ts'
import { buildRelease, hasRelease, PREVIOUS_RELEASE } from '../harness/released.ts'

/** Each machine also takes the ports of the harness's next node. */
const MACHINES = ['n1', 'n3', 'n5']
const KEYS = ['a', 'g', 'n', 't']
let cluster: TestCluster

const start = (machine: string, checkout = root) => {
  const seeds = MACHINES.map((name) => cluster.rpcAddress(name))
  const settings = { node: { processes: 2 }, cluster: { seeds }, bootstrap: { expect: 3 } }
  return cluster.startNode(machine, { settings, checkout })
}
const run = (line: string) => cluster.run([...line.split(' '), '-o', 'table'])
const ok = (line: string) => cluster.ok([...line.split(' '), '-o', 'table'])
const health = async () => (await cluster.admin<ClusterHealth>('n1', '/cluster/health')).json
const storeOf = async (node: string) => (await health()).nodes.find(({ name }) => name === node)?.stores[0]?.id
const logged = (machine: string, message: string): { node: string; pid: number }[] =>
  cluster
    .logText(machine)
    .split('\n')
    .slice(0, -1)
    .flatMap((line) => (line.includes(`"msg":"${message}"`) ? JSON.parse(line) : []))

async function expectKeys(): Promise<void> {
  using client = cluster.client({ timeoutMs: 60_000, unreachablePatienceMs: 60_000 })
  expect(await Promise.all(KEYS.map((key) => client.getText(key)))).toEqual(KEYS)
}

async function untilAnyMachineMayFail(): Promise<void> {
  await cluster.ready(...MACHINES)
  await cluster.health('n1', /^healthy: 6 of 6 .*any one machine may fail/)
}

beforeAll(async () => {
  const { commit } = PREVIOUS_RELEASE
  if (!hasRelease(commit))
    process.stderr.write(`skipped, upgrade of machines: the git history does not contain ${commit}\n`)
  const previous = hasRelease(commit) ? await buildRelease(commit) : root
  cluster = await TestCluster.reserve({ nodes: 6, settings: { raft: { electionTimeoutMs: 2_000 } } })
  for (const machine of MACHINES) start(machine, previous)
  await untilAnyMachineMayFail()
  for (const key of KEYS) await cluster.kv.put(key, key)
  for (const key of KEYS.slice(1)) await ok(`range split --key ${key}`)
}, 600_000)
afterAll(() => cluster.close())

test('a rolling restart upgrades one machine at a time', async () => {
  for (const machine of MACHINES) {
    await ok(`node drain --machine ${machine}`)
    await ok(`node can-stop --machine ${machine} --wait`)
    await cluster.stop(machine)
    await expectKeys()
    start(machine)
    await cluster.ready(machine)
    await ok(`node undrain --machine ${machine}`)
  }
  await ok('cluster upgrade')
  await untilAnyMachineMayFail()
})

test('SIGHUP reaches every node of the machine, and stops none', async () => {
  cluster.signal('n1', 'SIGHUP')
  await until('both reload', () => logged('n1', 'reloading the credentials').length === 2)
  await cluster.ready('n1')
  expect([logged('n1', 'started a node').length, logged('n1', 'stops').length]).toEqual([2, 0])
})

test("a node that cannot start fails the machine's readiness, and returns once it is repaired", async () => {
  const owner = join(cluster.dataDir('n3'), 'nodes/2/node-name')
  writeFileSync(owner, 'another\n')
  process.kill(logged('n3', 'started a node').findLast(({ node }) => node === 'n3-2')!.pid, 'SIGKILL')
  await until('its error', () => logged('n3', 'a node cannot run with its configuration or data').length > 0)
  expect(await cluster.admin('n3', '/readyz')).toMatchObject({ status: 503, text: expect.stringContaining('n3-2') })
  writeFileSync(owner, 'n3-2\n')
  await untilAnyMachineMayFail()
  for (const port of cluster.names)
    await until('its metrics', async () =>
      /^base_kv_fault_tolerance_machines 1$/m.test((await cluster.admin(port, '/metrics')).text),
    )
})

test("replacing the first node's disk keeps the data of the second", async () => {
  const [first, second] = [await storeOf('n5'), await storeOf('n5-2')]
  expect(await ok('node can-stop n5 --wait')).toContain('n5 (with n5-2) can stop')
  await cluster.stop('n5')
  const [, options] = /find \/var\/lib\/base-kv\/data\/ (.*?\+)/.exec(
    readFileSync(join(root, 'docs/operations.md'), 'utf8'),
  )!
  execFileSync('find', [cluster.dataDir('n5'), ...options!.split(' ')])
  start('n5')
  await untilAnyMachineMayFail()
  expect(await storeOf('n5')).not.toBe(first)
  expect(await storeOf('n5-2')).toBe(second)
})

test('a restore fills all nodes, with the voters of each range on three machines', async () => {
  const backup = join(cluster.folder, 'backup')
  // The backup keeps this override, so no balancer can correct the layout.
  await ok('balancer disable replica-count')
  await ok(`backup create ${backup}`)
  await cluster.kv.put('a', 'later')
  await Promise.all(MACHINES.map((machine) => cluster.stop(machine)))
  for (const machine of MACHINES) rmSync(cluster.dataDir(machine), { recursive: true })
  const flags = `--nodes ${MACHINES.flatMap((name) => [name, `${name}-2`]).join()} --id ${Math.ceil(Date.now() / 1_000)}`
  const restore = (machine: string, source = backup) =>
    `backup restore ${source} --config ${join(cluster.nodeFolder(machine), 'node.yaml')} ${flags}`
  expect(await run(restore('n1', `${backup}-absent`))).toMatchObject({ code: 3 })
  expect(existsSync(cluster.dataDir('n1'))).toBe(false)
  for (const machine of MACHINES) expect(await ok(restore(machine))).toContain(`share of ${machine}, ${machine}-2 `)
  expect(await run(restore('n1'))).toMatchObject({ code: 2, stderr: expect.stringContaining('is not empty') })

  // The state after a crash between the renames of the two nodes.
  const at = (path: string) => join(cluster.dataDir('n1'), path)
  for (const stores of ['stores', 'nodes/2/stores']) writeFileSync(at(`${stores}/restore.pid`), '')
  renameSync(at('stores'), at('stores.restoring'))
  expect(await start('n1').ended).toMatchObject({ code: 78, stdout: '', stderr: expect.stringContaining('unfinished') })
  await ok(restore('n1'))

  for (const machine of MACHINES) start(machine)
  await untilAnyMachineMayFail()
  expect((await health()).nodes.filter(({ replicas }) => replicas === 0)).toEqual([])
  await expectKeys()
})

test('can-stop counts the nodes that the same service runs', async () => {
  for (const key of KEYS) await ok(`range replicas --key ${key} --voters n1,n3-2,n5-2`)
  await cluster.stop('n5')
  await expectKeys()
  expect(await run('node can-stop n3')).toMatchObject({ code: 3, stdout: expect.stringContaining('also stops n3-2') })
  await ok('balancer enable replica-count')
})

test('a survivor recovers from the loss of two machines, even after its own restart', async () => {
  await Promise.all(['n1', 'n3'].map((machine) => cluster.stop(machine)))
  start('n1')
  await until('both nodes run', async () => (await health()).nodes.filter(({ state }) => state === 'up').length === 2)
  expect((await run('cluster recover --lost n3,n5 --dry-run')).stderr).toContain('--lost-machine')
  expect(await ok('cluster recover --lost-machine n3,n5 --accept-data-loss')).toContain(
    'Never start n3, n3-2, n5, n5-2 ',
  )
  await expectKeys()
  await ok('cluster recover --lost-machine n3,n5 --accept-data-loss')
  for (const machine of ['n3', 'n5']) {
    rmSync(cluster.dataDir(machine), { recursive: true })
    start(machine)
  }
  await untilAnyMachineMayFail()
})

test('a machine is decommissioned as a whole', async () => {
  expect((await run('node decommission n5')).stderr).toContain('node decommission --machine n5')
  expect(await ok('node decommission --machine n5')).toContain('n5, n5-2 are decommissioned')
  await cluster.stop('n5')
  await cluster.health('n1', /^degraded: 4 of 4 .*no machine may/)
  await ok('cluster accept-size')
  await cluster.health('n1', /^healthy: 4 of 4 /)
  await expectKeys()
})
