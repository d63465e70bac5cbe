/** Complete nodes that share machines, and the copysets that they form. */
import { expect } from '@jest/globals'
import { NodeCluster, sleep, startNodes, test, text } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { ok } from './simulated-cli.ts'

const keyOf = (range: number): Buffer => Buffer.from([range * 8])
const machineOf = (node: string, perMachine: number): string => `m${Math.ceil(Number(node.slice(1)) / perMachine)}`

async function startMachines(machines: number, perMachine: number): Promise<NodeCluster> {
  const c = new NodeCluster(machines * perMachine)
  for (const node of c.nodes) {
    const machine = machineOf(node.name, perMachine)
    node.settings = { 'node.machine': machine, 'node.zone': machine === 'm3' ? 'east' : 'west' }
  }
  await Promise.all(c.nodes.map((node) => node.start()))
  return c
}

const eventually = (what: string, check: () => Promise<unknown>): Promise<boolean> =>
  until(
    what,
    async () => {
      await sleep(1_000)
      await check()
      return true
    },
    180_000,
  )

async function splitInto(c: NodeCluster, ranges: number): Promise<void> {
  for (let i = 1; i < ranges; i++) await eventually(`split ${i}`, () => c.client.split({ key: keyOf(i) }))
}

const untilDisjoint = (c: NodeCluster, leadersPerNode: number): Promise<boolean> =>
  eventually('the ranges are on disjoint triples, with even leaders', async () => {
    const ranges = await c.ranges()
    const sets = new Set(
      ranges.map(({ voters }) =>
        voters
          .map(({ node }) => node)
          .sort()
          .join(),
      ),
    )
    expect([...sets].join().split(',').sort()).toEqual(c.nodes.map(({ name }) => name))
    for (const { name } of c.nodes)
      expect(ranges.filter(({ leader }) => leader?.node === name)).toHaveLength(leadersPerNode)
  })

test('every range serves after the loss of a machine', async () => {
  const c = await startMachines(3, 2)
  const isOnThreeMachines = async (): Promise<void> => {
    const ranges = await c.ranges()
    expect(ranges).not.toEqual([])
    for (const { voters } of ranges)
      expect(voters.map(({ node }) => machineOf(node, 2)).sort()).toEqual(['m1', 'm2', 'm3'])
  }
  await eventually('the first range is on three machines', isOnThreeMachines)
  await splitInto(c, 6)
  await untilDisjoint(c, 1)
  await isOnThreeMachines()
  await sleep(2_000)
  expect(await ok(c, 'status -o table')).toContain('any one node or any one machine may fail')
  expect(await ok(c, 'balancer why -o table')).toContain('which are one of the node groups')
  expect(await ok(c, 'balancer what-if --lose-machine m1 -o table')).toMatch(/^lost quorums: 0;[^]*n1 +west +m1 /)
  expect(await ok(c, 'balancer what-if --lose-machine m1,m3 -o table')).toMatch(/^lost quorums: 6;/)

  for (const name of ['n1', 'n2']) c.named(name).crash()
  for (let i = 0; i < 6; i++) {
    await eventually(`range ${i} accepts a write`, () => c.client.put(keyOf(i), 'after'))
    expect(text(await c.client.get(keyOf(i)))).toBe('after')
  }
})

test('node list keeps the machine of a drained node that has stopped', async () => {
  const c = await startMachines(3, 1)
  await eventually('the drain', () => ok(c, 'node drain --machine m3'))
  await c.named('n3').stop()
  await sleep(30_000)
  expect(JSON.parse(await ok(c, 'node list -o json'))[2]).toMatchObject({ name: 'n3', state: 'down', machine: 'm3' })
})

test('with two machines, status and what-if show that one of them must not fail', async () => {
  const c = await startMachines(2, 2)
  await eventually('status names the shared machine', async () => {
    const status = await ok(c, 'status -o table')
    expect(status).toContain('any one node may fail, but no machine may')
    expect(status).toMatch(/has 2 voters on machine m\d/)
  })
  await eventually('why names it too', async () => {
    expect(await ok(c, 'balancer why -o table')).toMatch(
      /share machine m\d, and spreading them needs a node on another machine/,
    )
  })
  const lost = async (machine: string): Promise<number> =>
    JSON.parse(await ok(c, `balancer what-if --lose-machine ${machine}`)).lostQuorums.length
  await eventually('one machine holds the quorum', async () => expect((await lost('m1')) + (await lost('m2'))).toBe(1))
})

test('a cluster that grows from three to six nodes ends on two triples', async () => {
  const c = await startNodes(3)
  await splitInto(c, 24)
  await Promise.all([c.add(), c.add(), c.add()].map((node) => node.start()))
  await untilDisjoint(c, 4)
  for (const { voters } of await c.ranges()) expect(new Set(voters.map(({ node }) => machineOf(node, 3))).size).toBe(1)
})

test('what-if refuses an empty name, as from an unset shell variable', async () => {
  const c = await startMachines(3, 1)
  for (const flag of ['--lose-node', '--lose-machine', '--lose-zone']) {
    await expect(ok(c, `balancer what-if ${flag}=`)).rejects.toThrow(`${flag} is empty`)
  }
})

test('what-if puts new nodes in zones and on machines, and refuses invalid places', async () => {
  const c = await startMachines(3, 1)
  await eventually('all nodes are known', async () => {
    expect(await ok(c, 'balancer what-if --add-node zone=north --add-node machine=m3,count=2 -o table')).toMatch(
      /n3 +east +m3 [^]*new-1 +north .*new -> 1 [^]*new-2 +east +m3 [^]*new-3 +east +m3 /,
    )
  })
  for (const [flags, message] of [
    ['--add-node 3', 'is not a valid place'],
    ['--add-node zone=', 'is not a valid place'],
    ['--add-node zone=a,zone=b', 'has zone twice'],
    ['--add-node count=0', 'count=0 is not an integer from 1 to 100'],
    ['--add-node count=60 --add-nodes 60', 'at most 100 nodes, not 120'],
    ['--add-node zone=west,machine=m3', 'is in zone'],
  ])
    await expect(ok(c, `balancer what-if ${flags}`)).rejects.toThrow(message)
})

test('what-if shows no key for a split of a range that does not exist yet', async () => {
  const c = await startMachines(3, 1)
  for (let i = 10; i < 42; i++) await eventually('a put succeeds', () => c.client.put(`key-${i}`, 'x'.repeat(1_000)))
  await eventually('the range is split twice', async () => {
    const { moves, ranges } = JSON.parse(await ok(c, 'balancer what-if --rule maxSizePerRange=10KiB'))
    const known = [expect.stringMatching(/^key-/), expect.stringMatching(/^a2V5/)]
    const expected = [['(unknown)', ''], known, ['(unknown)', '']]
    const splits = moves.map((move: { command: object }) => move.command).filter((one: object) => 'key' in one)
    expect(splits).toMatchObject([1, 0, 2].map((i) => ({ key: expected[i]![0], keyBase64: expected[i]![1] })))
    expect(ranges.slice(1)).toMatchObject(
      expected.map(([startKey, startKeyBase64]) => ({ boundary: { startKey, startKeyBase64 } })),
    )
  })
})

test('why tells how long a restarted node will wait for replicas', async () => {
  const c = await startMachines(3, 1)
  await splitInto(c, 4)
  const joiner = c.add()
  await ok(c, 'balancer disable replica-count')
  await joiner.start()
  await sleep(5_000)
  joiner.crash()
  await sleep(15_000)
  await joiner.start()
  await sleep(2_000)
  await ok(c, 'balancer enable replica-count')
  await eventually('why gives a time', async () => {
    expect(await ok(c, 'balancer why -o table')).toMatch(/replica-count +waiting .*\d (s|min) .*restarted recently/)
  })
})
