/** What `base-kv status` and `base-kv members` show about the members of a scripted cluster. */
import { expect, jest } from '@jest/globals'
import { ClientProcess, converged, type NodeCluster, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { Store } from '@base-kv/store'
import { until } from '@base-kv/test-kit'
import { ok, run } from './simulated-cli.ts'

test('status warns about a member that would bootstrap alone, and members shows its new host ID', async () => {
  const c = await startNodes(3)
  const node = c.named('n1')
  await node.stop()
  node.settings = { 'bootstrap.expect': 1 }
  await node.start()
  await until('status warns', async () => {
    await sleep(500)
    return (await ok(c, 'status -o table')).includes('node n1 has bootstrap.expect 1')
  })
  expect(JSON.parse(await ok(c, 'members'))).toMatchObject(
    c.nodes.map(({ name, daemon }) => ({ node: name, hostId: daemon.host, incarnation: expect.any(Number) })),
  )
})

test('status names a rejected copy, and exits with 69 because the copy forms no quorum', async () => {
  const c = await startNodes(3, { mayDiverge: true })
  const original = c.named('n3')
  await original.stop()
  const stale = original.disk.save()
  await original.start()
  await c.client.put('later', 'yes')
  await converged(c)
  for (const node of c.others(c.named('n2'))) node.crash()
  const copy = c.add()
  copy.settings = { 'node.name': 'n3' }
  copy.disk.restore(stale)
  await copy.start()
  await copy.ended()
  await sleep(2_000)
  expect(await run(c, 'status -o table')).toMatchObject({
    code: 69,
    stdout: expect.stringContaining(`node n3 at ${copy.address} is rejected`),
  })
})

/** As from outside Compose: the CLI reaches the given nodes at published ports, and no node at its advertised address. */
function publishing(c: NodeCluster, names: string[]) {
  const { openChannel } = c.wiring
  return jest.spyOn(c.wiring, 'openChannel').mockImplementation((caller, address, ...rest) => {
    const name = names.find((one) => address === `published-${one}:1`)
    const target = caller instanceof ClientProcess ? (name ? c.named(name).address : 'nowhere:1') : address
    return openChannel.call(c.wiring, caller, target, ...rest)
  })
}

test('status lists a node once if only its published port is reachable', async () => {
  const c = await startNodes(3)
  using _ = publishing(c, ['n1', 'n2', 'n3'])
  const { nodes } = JSON.parse(await ok(c, 'status --endpoints published-n1:1,published-n2:1,published-n3:1'))
  expect(nodes).toMatchObject(['n1', 'n2', 'n3'].map((node) => ({ node, state: 'up' })))
  c.named('n3').crash()
  const table = await ok(c, 'status -o table --endpoints published-n1:1,published-n2:1,published-n3:1')
  expect(table.match(/^\S+(?= .* unreachable )/gm)).toEqual(['n3'])
})

test('status reports no outage for nodes that only the CLI cannot reach, but at once when they die', async () => {
  const c = await startNodes(3)
  await sleep(5_000)
  using _ = publishing(c, ['n1'])
  const line = 'status -o table --endpoints published-n1:1'
  const { code, stdout, stderr } = await run(c, line)
  expect(stdout).toMatch(/^healthy: 3 of 3/)
  expect(stdout).not.toMatch(/NO LEADER|unreachable/)
  expect(stderr).toContain('this machine cannot reach n2, n3')
  expect(code).toBe(0)
  for (const node of c.others(c.named('n1'))) node.crash()
  expect(await run(c, line)).toMatchObject({ code: 69, stderr: '' })
})

test('status shows no key count for a range that has not been scanned yet', async () => {
  const c = await startNodes(1)
  await c.client.put('key', 'value')
  await sleep(5_000)
  expect(await ok(c, 'status -o table')).not.toContain('counting')
  const { describe } = Store.prototype
  using _ = jest.spyOn(Store.prototype, 'describe').mockImplementation(function (this: Store, choice) {
    const store = describe.call(this, choice)
    const statistics = { dataSize: 20_000, keys: 1_000, sizeEstimated: 1 }
    return { ...store, ranges: store.ranges.map((range) => ({ ...range, statistics })) }
  })
  const text = await ok(c, 'status -o table')
  expect(text).toContain('counting')
  expect(text).not.toContain('~1000')
})

test('status names the range that lowers the fault tolerance of a healthy cluster', async () => {
  const c = await startNodes(3, { settings: { stores: ['kv.store', 'dist.worker'] } })
  await sleep(10_000)
  expect(await ok(c, 'status -o raw')).toMatch(/any one node may fail\n$/)
  await ok(c, 'balancer rules set replica-count votersPerRange=1 --service dist.worker')
  await sleep(30_000)
  expect(await ok(c, 'status -o raw')).toMatch(
    /^healthy.* may fail \(range r0 of dist.worker has only one voter, because its rule votersPerRange is 1\)/,
  )
})

test('the voters have names when only one node has restarted', async () => {
  const c = await startNodes(3)
  await sleep(10_000)
  for (const node of c.nodes) node.crash()
  await c.named('n1').start()
  await sleep(5_000)
  for (const line of ['status', 'range list'])
    expect((await run(c, `${line} -o table`)).stdout).toMatch(/NO LEADER +n1 n2 n3 /)
})
