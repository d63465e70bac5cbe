/** The commands that change and explain ranges, once each. packages/app/{cli,daemon}/test have the refusals and faults. */
import { expect, test } from '@jest/globals'
import { parseBytes } from '@base-kv/client/internal'
import { until } from '@base-kv/test-kit'
import { adminCall } from '../harness/admin-call.ts'
import { runs, still, TestCluster } from '../harness/cluster.ts'

const keys = Array.from({ length: 256 }, (_, i) => Buffer.from([i, 1]))

const ok = (cluster: TestCluster, line: string) => cluster.ok([...line.split(' '), '--timeout', '30s'])
const json = async (cluster: TestCluster, line: string) => JSON.parse(await ok(cluster, line))

test('cluster up --ranges, and range split, transfer, replicas and merge', async () => {
  // Only the commands move leaders: no balancer runs, and a busy machine causes no election.
  const env = { ...still, BASE_KV_RAFT_ELECTION_TIMEOUT_MS: '10000' }
  await using cluster = await TestCluster.up({ ranges: 12, env })
  const ranges = await until('each node leads four ranges', async () => {
    const seen = await cluster.ranges()
    const led = ['n1', 'n2', 'n3'].map((name) => seen.filter(({ leader }) => leader?.node === name).length)
    return led.join() === '4,4,4' && seen
  })
  expect([...ranges.map((range) => range.startKeyBase64), null]).toEqual([
    null,
    ...ranges.map((range) => range.endKeyBase64),
  ])
  using client = cluster.client({ timeoutMs: 30_000 })
  await Promise.all(keys.map((key) => client.put(key, key)))

  const left = await json(cluster, 'range split --key m')
  expect(left).toMatchObject({ ver: left.verHigh * 2 ** 32, verLow: 0, right: { ver: left.ver } })
  expect(left.ver).toBeGreaterThan(ranges.find(({ id }) => id === left.id)!.ver)
  const target = left.leader.node === 'n2' ? 'n3' : 'n2'
  expect(await ok(cluster, `range transfer --range ${left.id} --to ${target} -o raw`)).toMatch(/^\d+\n$/)
  await until(`${target} leads`, async () =>
    (await cluster.ranges()).some(({ id, leader }) => id === left.id && leader?.node === target),
  )
  const moved = await json(cluster, `range replicas --range ${left.right.id} --voters n2,n3`)
  expect(moved.voters.map(({ node }: { node: string }) => node).sort()).toEqual(['n2', 'n3'])
  const merged = await json(cluster, `range merge --left ${left.id} --right ${left.right.id}`)
  expect(merged).toMatchObject({ id: left.id, verLow: 0, voters: { length: 3 } })
  expect(merged.verHigh).toBeGreaterThan(left.verHigh)

  const ascending: Buffer[] = []
  for await (const { key } of client.scan()) ascending.push(Buffer.from(key))
  expect(ascending).toEqual(keys)
  const descending: { key: string }[] = await json(cluster, 'scan --reverse --keys-only')
  expect(descending.map(({ key }) => Buffer.from(parseBytes(key)))).toEqual(keys.toReversed())
})

test('range recover, of one range and of all, survives kill -9', async () => {
  await using cluster = await TestCluster.up({ ranges: 3, env: still })
  using client = cluster.client({ timeoutMs: 30_000 })
  const kill = async (name: string) => {
    const { pid } = cluster.node(name)
    cluster.signal(name, 'SIGKILL')
    await until(`${name} has ended`, () => !runs(pid))
  }
  await Promise.all(keys.map((key) => client.put(key, key)))
  await until('all replicas have applied the same entries', async () =>
    (await cluster.ranges()).every(
      ({ replicas }) => replicas.length === 3 && new Set(replicas.map((one) => one.appliedIndex)).size === 1,
    ),
  )
  await Promise.all(['n2', 'n3'].map(kill))
  await until('no range has a leader', async () => (await cluster.ranges()).every(({ leader }) => leader === null))

  const { id } = await cluster.range()
  const recover = 'range recover --node n1 --accept-data-loss --lost n2,n3'
  expect(await json(cluster, `${recover} --range ${id}`)).toMatchObject({ id, voters: [{ node: 'n1' }] })
  expect(await json(cluster, `${recover} --all`)).toEqual({ recovered: 2, failed: [] })
  await kill('n1')
  await cluster.ok(['cluster', 'start', 'n1'])
  for (const key of keys) expect(Buffer.from((await client.get(key))!)).toEqual(key)
})

test('balancer pins, why, unpin and what-if, and load', async () => {
  await using cluster = await TestCluster.up({ nodes: 1, env: { BASE_KV_NODE_ZONE: 'west' } })
  const { right } = await json(cluster, 'range split --key m')
  await until('the landscape has both ranges', async () => {
    const { json: load } = await adminCall<{ ranges: unknown[] }>(cluster.node('n1').admin, '/store/load')
    return load.ranges.length === 2
  })
  expect(await json(cluster, 'balancer pins')).toMatchObject([{ kind: 'split', range: right.id }])
  expect(await ok(cluster, `balancer why --range ${right.id} -o table`)).toContain('range-merge')
  await ok(cluster, `balancer unpin --range ${right.id}`)
  expect((await adminCall(cluster.node('n1').admin, '/store/balancer/pins')).json).toEqual([])
  expect(await ok(cluster, 'balancer what-if --lose-zone west -o table')).toMatch(/^lost quorums: 2; moves: 0;/)

  const { writes } = await json(cluster, 'load --pattern sequential --rate 100 --duration 1s --reads 0')
  expect(writes).toBeGreaterThan(0)
  expect(await json(cluster, 'load --clean')).toEqual({ deleted: writes })
})
