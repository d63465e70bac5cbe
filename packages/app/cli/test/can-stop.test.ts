/** `node can-stop`, `drain` and `undrain` with several nodes, whole machines, and nodes that accept no new connections. */
import { describe, expect } from '@jest/globals'
import { type ClusterNode, noBalancers, NodeCluster, sleep, startNodes, test } from '@base-kv/sim/nodes'
import * as cli from './simulated-cli.ts'

const run = (c: NodeCluster, line: string) => cli.run(c, `${line} -o table`)
const ok = (c: NodeCluster, line: string) => cli.ok(c, `${line} -o table`)

/** Machine m1 has n1 and n4, m2 has n2 and n5, and m3 has n3. */
async function startMachines(voters: string[]) {
  const c = new NodeCluster(5, { settings: noBalancers })
  for (const [at, node] of c.nodes.entries()) node.settings = { 'node.machine': `m${(at % 3) + 1}` }
  await Promise.all(c.nodes.map((node) => node.start()))
  await c.client.put('key', 'value')
  await c.client.changeReplicas({ rangeId: (await c.leaderOf('')).range.id, voters })
  await sleep(3_000)
  return c
}

describe('a machine with one voter of each range', () => {
  test('is drained, stopped and undrained as a whole', async () => {
    const c = await startMachines(['n1', 'n2', 'n3'])
    expect(await ok(c, 'node drain --machine m1')).toBe('n1, n4 are drained and lead no range\n')
    expect(await ok(c, 'node can-stop --machine m1')).toBe('n1, n4 can stop: every range keeps its quorum\n')
    expect(JSON.parse(await cli.ok(c, 'node can-stop n1 -o json'))).toMatchObject({
      canStop: true,
      alsoStopped: ['n4'],
    })
    const nodes = ['n1', 'n4'].map((name) => c.named(name))
    for (const node of nodes) await node.stop()
    await c.client.put('key', 'later')
    await sleep(30_000)
    await nodes[0]!.start()
    await sleep(3_000)
    // n4 is still stopped, and gossip has forgotten its machine.
    expect(await ok(c, 'node undrain --machine m1')).toBe('n1, n4 are back in service\n')
  })

  test('nodes that may stop one by one are refused together', async () => {
    const c = await startMachines(['n1', 'n2', 'n3'])
    const codes = []
    for (const names of ['n1', 'n2', 'n1 n2', 'n1,n2', 'n1 n5', '--machine m1 --machine m2', '--machine m1,m2'])
      codes.push((await run(c, `node can-stop ${names}`)).code)
    expect(codes).toEqual([0, 0, 3, 3, 0, 3, 3])
    expect((await run(c, 'node can-stop n1 n2')).stdout).toContain('stop fewer at a time')
  })

  test('a drain of all voters is refused, and drains none of them', async () => {
    const c = await startMachines(['n1', 'n2', 'n3'])
    expect((await run(c, 'node drain n1 n2 n3')).stderr).toContain('has no other active voter')
    const { json } = await c.named('n1').admin.request<{ nodes: { lifecycle: string }[] }>('/cluster/health')
    expect(json.nodes.map(({ lifecycle }) => lifecycle)).toEqual(Array(5).fill('active'))
  })

  test.each([
    ['node can-stop', 'give either node names or --machine'],
    ['node drain n1 --machine m1', 'give either node names or --machine'],
    ['node can-stop --machine m9', 'machines: m1, m2, m3'],
    ['node can-stop m2', '--machine m2'],
    ['node drain n1 n9', 'no node named "n9"'],
  ])('"%s" is an error', async (line, message) => {
    const { code, stderr } = await run(await startMachines(['n1', 'n2', 'n3']), line)
    expect(code).not.toBe(0)
    expect(stderr).toContain(message)
  })
})

test('a dead machine is decommissioned as a whole, and the command can be repeated', async () => {
  const c = await startMachines(['n1', 'n2', 'n3'])
  expect((await run(c, 'node decommission --machine m1,m2,m3')).stderr).toContain('has no other node to move to')
  for (const name of ['n1', 'n4']) await c.named(name).stop()
  await sleep(30_000)
  expect((await run(c, 'cluster recover --lost m1 --dry-run')).stderr).toContain('--lost-machine m1')
  await ok(c, 'balancer enable replica-count')
  for (let round = 0; round < 2; round++) {
    await sleep(5_000)
    expect(await ok(c, 'node decommission --machine m1')).toContain('n1, n4 are decommissioned')
  }
})

test('a name that two machines have is neither drained nor decommissioned', async () => {
  const c = new NodeCluster(4, { settings: noBalancers })
  for (const [at, node] of c.nodes.entries())
    node.settings = { 'node.machine': `m${(at % 3) + 1}`, ...(at === 3 && { 'node.name': 'n2' }) }
  await Promise.all(c.nodes.map((node) => node.start()))
  await sleep(10_000)
  for (const line of ['drain --machine m1', 'drain --machine m2', 'decommission --machine m1', 'decommission n2'])
    expect((await run(c, `node ${line}`)).stderr).toContain('several nodes are named n2')
})

test('the drained nodes of a machine with a majority are not approved one by one', async () => {
  const c = await startMachines(['n1', 'n4', 'n3'])
  await ok(c, 'node can-stop n1')
  expect((await run(c, 'node can-stop --machine m1')).code).toBe(3)
  for (const name of ['n1', 'n4']) await ok(c, `node drain ${name}`)
  const { code, stdout } = await run(c, 'node can-stop n1')
  expect(code).toBe(3)
  expect(stdout).toContain('drained nodes of the same machine count as stopped: n4')
  await ok(c, 'node undrain n4')
  await ok(c, 'node can-stop n1')
})

describe('a quorum that works only over connections that are already open', () => {
  test.each(['n1', 'n2'])('is not denied by %s', async (coordinator) => {
    const c = await startNodes(3, { settings: noBalancers })
    const [n1, , n3] = c.nodes as [ClusterNode, ClusterNode, ClusterNode]
    await sleep(3_000)
    c.refuseConnections(n1)
    await n3.stop()
    await sleep(3_000)
    await c.client.put('key', 'value')
    const { code, stdout } = await run(c, `node can-stop n1 --endpoints ${c.named(coordinator).address}`)
    expect(code).toBe(3)
    expect(stdout).toContain('would lose its quorum')
    expect(stdout).not.toMatch(/already has no quorum|anyway/)
  })
})

test('a node that is cut off does not advise to stop a node of the majority', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  const n3 = c.named('n3')
  c.isolate(n3)
  await sleep(30_000)
  const { code, stdout } = await run(c, `node can-stop n1 --endpoints ${n3.address}`)
  expect(code).toBe(3)
  expect(stdout).not.toContain('anyway')
})

test('a voter whose data database has just begun to hang does not count', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  await sleep(3_000)
  using _ = c.named('n3').disk.hold('data')
  expect((await run(c, 'node can-stop n1')).code).toBe(3)
})

test('a refusal names the node to start in a field of its own', async () => {
  const c = await startMachines(['n1', 'n2', 'n3'])
  await c.named('n2').stop()
  await sleep(10_000)
  const answer = JSON.parse((await cli.run(c, 'node can-stop n1 -o json')).stdout)
  expect(answer).toMatchObject({ canStop: false, downNode: { name: 'n2' } })
  expect(answer.hint).toContain(`node n2 (${answer.downNode.address})`)
})
