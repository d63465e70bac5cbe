/** A cluster with fewer voters or machines than it had is degraded until `cluster accept-size`, however it lost them. */
import { expect } from '@jest/globals'
import { NodeCluster, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { ok, run } from './simulated-cli.ts'

const TWO_SERVICES = { settings: { stores: ['kv.store', 'dist.worker'] } }
const SHRUNK = /^degraded[^]*run `base-kv cluster accept-size`/
const TOLERANT = /^healthy.*any one node may fail/

/** Waits until `status` matches, and the named nodes report the same verdict. */
async function status(c: NodeCluster, expected: RegExp, names = ['n1']): Promise<string> {
  await sleep(5_000)
  return until(`status matches ${expected}`, async () => {
    await sleep(2_000)
    const { stdout } = await run(c, 'status -o table')
    for (const name of names) {
      const { json } = await c.named(name).admin.request<{ status: string }>('/cluster/health')
      if (!stdout.startsWith(json.status)) return false
    }
    return expected.test(stdout) && stdout
  })
}

async function remove(c: NodeCluster, ...names: string[]): Promise<void> {
  await ok(c, `node decommission ${names.join(' ')}`)
  for (const name of names) await c.named(name).stop()
}

async function loseTwo(c: NodeCluster): Promise<void> {
  for (const name of ['n2', 'n3']) c.named(name).crash()
  await sleep(15_000)
}

test.each<[string, (c: NodeCluster) => Promise<unknown>]>([
  ['a decommission', (c) => remove(c, 'n2', 'n3')],
  ['cluster recover', (c) => loseTwo(c).then(() => ok(c, 'cluster recover --lost n2,n3 --accept-data-loss'))],
  [
    'range recover',
    (c) => loseTwo(c).then(() => ok(c, 'range recover --all --node n1 --lost n2,n3 --accept-data-loss')),
  ],
])('one copy after %s is degraded until it is accepted, and gets three voters from new nodes', async (_, shrink) => {
  const c = await startNodes(3, { mayDiverge: true })
  await status(c, TOLERANT)
  await shrink(c)
  await status(c, SHRUNK)
  expect(JSON.parse(await ok(c, 'cluster accept-size'))).toEqual({
    accepted: [{ service: 'kv.store', nodes: ['n1'], changed: true }],
  })
  await status(c, /^healthy: 1 of 1/)
  for (let count = 0; count < 2; count++) await c.add().start()
  await status(c, TOLERANT)
})

test('one command covers all services, outlasts a restart, and does not cover a further loss', async () => {
  const c = await startNodes(3, TWO_SERVICES)
  const both = ['n1', 'n2']
  await remove(c, 'n3')
  const restart = async () => {
    for (const name of both) c.named(name).crash()
    for (const name of both) await c.named(name).start()
  }
  await restart()
  await status(c, SHRUNK, both)
  await ok(c, 'cluster accept-size')
  await restart()
  await status(c, /^healthy: 2 of 2/, both)
  expect(await ok(c, 'cluster accept-size -o table')).toContain('kv.store is already accepted on n1, n2')
  await remove(c, 'n2')
  await status(c, SHRUNK)
})

test.each(['new', 'undrained'])('a %s node ends the acceptance, even if it leaves again', async (kind) => {
  const c = await startNodes(3)
  await ok(c, 'node decommission n3')
  await ok(c, 'cluster accept-size')
  await status(c, /^healthy/, ['n1', 'n2', 'n3'])
  await (kind === 'new' ? c.add().start() : ok(c, 'node undrain n3'))
  await status(c, TOLERANT)
  await remove(c, kind === 'new' ? 'n4' : 'n3')
  await status(c, SHRUNK, ['n1', 'n2'])
})

test('a loss cannot be accepted in advance, and a partial return does not end it', async () => {
  const c = await startNodes(3)
  expect(JSON.parse(await ok(c, 'cluster accept-size'))).toEqual({ accepted: [] })
  await ok(c, 'node decommission n3')
  await remove(c, 'n2')
  await status(c, SHRUNK)
  await ok(c, 'cluster accept-size')
  await ok(c, 'node undrain n3')
  expect(await status(c, SHRUNK, ['n1', 'n3'])).toContain('has 2 of 3 voters')
})

test('accept-size names a dead node that keeps the cluster degraded', async () => {
  const c = await startNodes(3)
  c.named('n3').crash()
  await sleep(15_000)
  const { code, stderr } = await run(c, 'cluster accept-size')
  expect(code).toBe(0)
  expect(stderr).toContain('`base-kv node decommission n3`')
  await ok(c, 'node decommission n3')
  expect(await run(c, 'cluster accept-size')).toMatchObject({ code: 0, stderr: '' })
  await status(c, /^healthy: 2 of 2/, ['n1', 'n2'])
})

test('a cluster that began with two nodes is healthy with any two', async () => {
  const c = await startNodes(2)
  await status(c, /^healthy: 2 of 2.* may fail\n/)
  await remove(c, 'n2')
  await status(c, SHRUNK)
  await c.add().start()
  await status(c, /^healthy: 2 of 2/, ['n1', 'n3'])
})

test('a replacement that is started before the recovery does not raise the former size', async () => {
  const c = await startNodes(2, { mayDiverge: true })
  c.named('n2').crash()
  await sleep(15_000)
  await c.add().start()
  await sleep(5_000)
  await ok(c, 'cluster recover --lost n2 --accept-data-loss')
  await status(c, /^healthy: 2 of 2/, ['n1', 'n3'])
})

test('the undrain of a node that is gone also ends the warning', async () => {
  const c = await startNodes(3)
  await remove(c, 'n3')
  await status(c, SHRUNK)
  await ok(c, 'node undrain n3')
  await status(c, /^healthy: 2 of 2/, ['n1', 'n2'])
})

test('a lowered rule still ends the warning, and is named once it keeps new nodes empty', async () => {
  const c = await startNodes(3)
  await remove(c, 'n2', 'n3')
  await ok(c, 'balancer rules set replica-count votersPerRange=1')
  await status(c, /^healthy: 1 of 1.* may fail\n/)
  for (let count = 0; count < 2; count++) await c.add().start()
  await status(c, /^healthy: 3 of 3.*of kv.store has only one voter, because its rule votersPerRange is 1/)
})

test('a node that was declared lost is not offered for an undrain', async () => {
  const c = await startNodes(3, { mayDiverge: true })
  await loseTwo(c)
  await ok(c, 'cluster recover --lost n2,n3 --accept-data-loss')
  await c.named('n3').start()
  expect(await status(c, /node n3 is decommissioned.*empty its data directory/)).not.toContain('undrain')
})

/** @param machines the `node.machine` of each node, separated by spaces */
async function startOn(machines: string, { mayDiverge = false } = {}): Promise<NodeCluster> {
  const names = machines.split(' ')
  const c = new NodeCluster(names.length, { mayDiverge })
  for (const [at, node] of c.nodes.entries()) if (names[at] !== '-') node.settings = { 'node.machine': names[at] }
  await Promise.all(c.nodes.map((node) => node.start()))
  return c
}

async function addOn(c: NodeCluster, machine: string): Promise<void> {
  const node = c.add()
  node.settings = { 'node.machine': machine }
  await node.start()
}

const MACHINE_TOLERANT = /^healthy.*any one machine may fail/
const onMachines = (count: number): RegExp =>
  new RegExp(`^degraded[^]*has voters on ${count} of 3 machines[^]*add a machine.*run \`base-kv cluster accept-size\``)

test('three nodes that are left on one machine after a recovery are degraded until that is accepted', async () => {
  // A recovery can discard committed entries.
  const c = await startOn('m1 m1 m1 m2 m3', { mayDiverge: true })
  await status(c, MACHINE_TOLERANT)
  for (const name of ['n4', 'n5']) c.named(name).crash()
  await sleep(15_000)
  await ok(c, 'cluster recover --lost-machine m2,m3 --accept-data-loss')
  await status(c, onMachines(1), ['n1', 'n2', 'n3'])
  await ok(c, 'cluster accept-size')
  await status(c, /^healthy: 3 of 3/, ['n1', 'n2', 'n3'])
  await addOn(c, 'm4')
  await status(c, onMachines(2))
  await addOn(c, 'm5')
  await status(c, MACHINE_TOLERANT)
})

test('accepted machines may lose a node, but not a further machine', async () => {
  const c = await startOn('m1 m1 m1 m2 m2 m3')
  await status(c, MACHINE_TOLERANT)
  expect((await run(c, 'node decommission --machine m3')).stderr).toContain('fewer machines than it had')
  await c.named('n6').stop()
  await status(c, onMachines(2))
  await ok(c, 'cluster accept-size')
  await remove(c, 'n5')
  await status(c, /^healthy: 4 of 4/)
  await remove(c, 'n4')
  await status(c, onMachines(1))
})

test('a node that moves to a new machine ends the acceptance', async () => {
  const c = await startOn('m1 m1 m2 m3')
  await status(c, MACHINE_TOLERANT)
  await remove(c, 'n4')
  await ok(c, 'cluster accept-size')
  await c.named('n2').stop()
  c.named('n2').settings = { 'node.machine': 'm4' }
  await c.named('n2').start()
  await status(c, MACHINE_TOLERANT)
  expect(JSON.parse(await ok(c, 'cluster accept-size'))).toEqual({ accepted: [] })
})

test.each([
  ['has always been on one machine', 'm1 m1 m1 m1'],
  ['has had a node without a machine name', 'm1 m1 m1 -'],
  ['keeps three machines', 'm1 m2 m3 m4'],
])('a cluster that %s stays healthy when a node is removed', async (_, machines) => {
  const c = await startOn(machines)
  await status(c, /^healthy: 4 of 4/)
  await remove(c, 'n4')
  await status(c, /^healthy: 3 of 3/)
})

test('nodes that name their common machine only after a decommission stay healthy', async () => {
  const c = await startNodes(4)
  await remove(c, 'n4')
  for (const node of c.nodes.slice(0, 3)) {
    await node.stop()
    node.settings = { 'node.machine': 'm1' }
    await node.start()
  }
  await status(c, /^healthy: 3 of 3.*no machine may/)
})

test.each(['running', 'gone'])(
  'the undrain of a lost node that is %s says to empty its data directory',
  async (state) => {
    const c = await startNodes(3, { mayDiverge: true })
    await loseTwo(c)
    await ok(c, 'cluster recover --lost n2,n3 --accept-data-loss')
    if (state === 'running') await c.named('n3').start()
    await sleep(15_000)
    const { code, stderr } = await run(c, 'node undrain n3')
    expect([code, stderr]).toEqual([0, expect.stringMatching(/declared n3 lost.*empty its data directory/)])
    expect(stderr).not.toContain('until you start it')
  },
)

test('accept-size advises a recovery if there is no quorum for a decommission', async () => {
  const c = await startNodes(3)
  await loseTwo(c)
  const { stderr } = await run(c, 'cluster accept-size')
  expect(stderr).toContain('`base-kv cluster recover --dry-run --lost n2,n3`')
  expect(stderr).not.toContain('decommission')
})

test('can-stop does not advise waiting in a cluster of two nodes', async () => {
  const c = await startNodes(2)
  await status(c, /^healthy: 2 of 2/)
  await ok(c, 'node drain n1')
  expect(JSON.parse((await run(c, 'node can-stop n1')).stdout)).toMatchObject({
    canStop: false,
    hint: expect.stringContaining('no node can stop without an outage'),
  })
})

test.each(['- - -', '- - m3 m4'])(
  'nodes that name their common machine only after their size was accepted stay healthy: %s',
  async (machines) => {
    const c = await startOn(machines)
    await status(c, /^healthy: (\d) of \1/)
    for (const { name } of c.nodes.slice(2).reverse()) await remove(c, name)
    await ok(c, 'cluster accept-size')
    for (const node of c.nodes.slice(0, 2)) {
      await node.stop()
      node.settings = { 'node.machine': 'm1' }
      await node.start()
    }
    await status(c, /^healthy: 2 of 2.*/)
    await sleep(15_000)
    await status(c, /^healthy: 2 of 2.*/)
  },
)
