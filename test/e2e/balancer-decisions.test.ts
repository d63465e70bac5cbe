/** Pins, size splits, merges, why, what-if and the load generator on a real cluster. */
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { adminCall } from '../harness/admin-call.ts'
import { allStores, TestCluster } from '../harness/cluster.ts'

interface Load {
  nodes: { zone: string }[]
  ranges: { id: string; leader: string | null; bytes: number | null; boundary: { startKey: string | null } }[]
}

let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.up({ ranges: 2, env: { ...allStores, BASE_KV_NODE_ZONE: 'west' } })
}, 120_000)
afterAll(() => cluster?.close(), 60_000)

const get = async <T>(path: string, node = 'n1') => (await adminCall<T>(cluster.node(node).admin, path)).json
const run = (line: string) => cluster.run([...line.split(' '), '--timeout', '30s'])
const ok = (line: string) => cluster.ok([...line.split(' '), '--timeout', '30s'])
const ranges = async () => (await get<Load>('/store/load')).ranges
const onAllNodes = async <T>(what: string, path: string, holds: (json: T) => boolean) => {
  for (const node of ['n1', 'n2', 'n3'])
    await until(`${what} on ${node}`, async () => holds(await get<T>(path, node)), 60_000)
}

test('node.zone covers every store, and what-if reports its loss', async () => {
  await onAllNodes<Load>(
    'all zones are known',
    '/store/load?store_name=inbox.store',
    ({ nodes }) => nodes.map(({ zone }) => zone).join() === 'west,west,west',
  )
  await onAllNodes<Load>(
    'both ranges are known',
    '/store/load',
    (load) => load.ranges.length === 2 && load.nodes.length === 3,
  )
  expect(await ok('balancer what-if --lose-zone west -o table')).toMatch(/^lost quorums: 2; moves: 0;/)
  expect(await ok('balancer what-if --add-nodes 2 --rule votersPerRange=5 -o table')).toMatch(
    /new-2 +west +new -> \d +new -> 2 /,
  )
  expect(await run('balancer what-if --rule votersPerRange=2')).toMatchObject({ code: 2 })
  expect(await run('balancer why --range 1_1')).toMatchObject({ code: 3 })
}, 120_000)

test('manual changes are pinned, and only an unpinned split is merged', async () => {
  await ok('range split --key m')
  // A transfer to the current leader is refused, and the balancer may be moving it.
  const leader = await until(
    'the leader is transferred',
    async () => {
      const to = (await cluster.range()).leader?.node === 'n2' ? 'n3' : 'n2'
      return (await run(`range transfer --key a --to ${to} --pin-for 1h`)).code === 0 && to
    },
    60_000,
  )
  await onAllNodes<unknown[]>('three pins exist', '/store/balancer/pins', (pins) => pins.length === 3)
  const pins = JSON.parse(await ok('balancer pins')) as { range: string }[]
  expect(pins).toMatchObject([
    { kind: 'leader', node: leader, expiresAt: expect.any(String) },
    { kind: 'split', boundary: { startKey: 'm' }, expiresAt: expect.any(String) },
    { kind: 'split', expiresAt: null },
  ])
  await ok('balancer rules set range-merge coldForMs=0')
  await until(
    'why names the pin',
    async () =>
      /range-merge +blocked +pin .* (29|30)d /.test(await ok(`balancer why --range ${pins[1]!.range} -o table`)),
    60_000,
  )
  await ok(`balancer unpin --range ${pins[1]!.range}`)
  await until('the split is undone', async () => (await ranges()).length === 2, 60_000)
  expect((await ranges())[1]!.id).toBe(pins[2]!.range)
}, 180_000)

test('an idle range splits by size, and the sizes add up', async () => {
  using client = cluster.client({ timeoutMs: 30_000 })
  await Promise.all(Array.from({ length: 100 }, (_, i) => client.put(`big/${100 + i}`, 'x'.repeat(9_993))))
  await ok('balancer rules set range-split maxSizePerRange=700000')
  await until(
    'both halves are measured',
    async () => {
      const sizes = (await ranges()).map(({ bytes }) => bytes ?? Number.NaN)
      return Math.max(...sizes) <= 700_000 && Math.abs(sizes.reduce((a, b) => a + b) - 1e6) < 250_000
    },
    90_000,
  )
}, 150_000)

test('load keeps to its rate and its prefix, and cleans up', async () => {
  const result = JSON.parse(await ok('load --pattern sequential --rate 100 --duration 1s --reads 0')) as {
    writes: number
  }
  expect(result.writes).toBeGreaterThan(0)
  expect(result.writes).toBeLessThanOrEqual(100)
  expect(await run('load --prefix big/ --clean')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('holds other data'),
  })
  expect(JSON.parse(await ok('load --clean'))).toEqual({ deleted: result.writes })
}, 120_000)
