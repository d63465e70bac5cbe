/** What-if, pins, why and the load generator against a scripted cluster. */
import { expect } from '@jest/globals'
import { noBalancers, type NodeCluster, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { ok, preSplit, run } from './simulated-cli.ts'

interface Load {
  nodes: { zone: string }[]
  ranges: { id: string }[]
}

async function untilAllNodes<Json>(c: NodeCluster, what: string, path: string, holds: (json: Json) => boolean) {
  for (const node of c.nodes) {
    await until(`${what} on ${node.name}`, async () => {
      await sleep(100)
      return holds((await node.admin.request<Json>(path)).json)
    })
  }
}

test('node.zone covers every store, and what-if reports the loss of the zone', async () => {
  const c = await startNodes(3, { settings: { stores: ['kv.store', 'inbox.store'], 'node.zone': 'west' } })
  await preSplit(c, 2)
  await untilAllNodes<Load>(
    c,
    'all zones are known',
    '/store/load?store_name=inbox.store',
    ({ nodes }) => nodes.map(({ zone }) => zone).join() === 'west,west,west',
  )
  await untilAllNodes<Load>(
    c,
    'both ranges are known',
    '/store/load',
    ({ ranges, nodes }) => ranges.length === 2 && nodes.length === 3,
  )
  expect(await ok(c, 'balancer what-if --lose-zone west -o table')).toMatch(/^lost quorums: 2; moves: 0;/)
  expect(await ok(c, 'balancer what-if --add-nodes 2 --rule votersPerRange=5 -o table')).toMatch(
    /new-2 +west +new -> \d +new -> 2 /,
  )
  expect(await run(c, 'balancer what-if --rule votersPerRange=2')).toMatchObject({ code: 2 })
  expect(await run(c, 'balancer why --range 1_1')).toMatchObject({ code: 3 })
})

test('manual changes are pinned, and only an unpinned split is merged', async () => {
  const c = await startNodes(3)
  await preSplit(c, 2)
  await ok(c, 'range split --key m')
  // A transfer to the current leader is refused, so the balancer must not be moving it.
  await until('each node leads one range', async () => {
    await sleep(250)
    return new Set((await c.ranges()).flatMap(({ leader }) => leader?.node ?? [])).size === 3
  })
  const target = c.follower(await c.leader())
  await ok(c, `range transfer --key a --to ${target.name} --pin-for 1h`)
  await untilAllNodes<unknown[]>(c, 'three pins exist', '/store/balancer/pins', (pins) => pins.length === 3)
  const pins = JSON.parse(await ok(c, 'balancer pins')) as { range: string }[]
  expect(pins).toMatchObject([
    { kind: 'leader', node: target.name, expiresAt: expect.any(String) },
    { kind: 'split', boundary: { startKey: 'm' }, expiresAt: expect.any(String) },
    { kind: 'split', expiresAt: null },
  ])
  await ok(c, 'balancer rules set range-merge coldForMs=0')
  await until('why names the pin', async () => {
    await sleep(500)
    return /range-merge +ok +pin .* (29|30) d/.test(await ok(c, `balancer why --range ${pins[1]!.range} -o table`))
  })
  expect(await c.ranges()).toHaveLength(3)
  await ok(c, `balancer unpin --range ${pins[1]!.range}`)
  await untilAllNodes<Load>(c, 'the split is undone', '/store/load', ({ ranges }) => ranges.length === 2)
  expect((await c.ranges())[1]!.id).toBe(pins[2]!.range)
})

test('a pin covers a split or a transfer that has just completed', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  await c.client.put('a', 'b')
  for (const [at, key] of ['g', 'n', 't'].entries()) {
    await ok(c, `range split --key ${key} --pin-for 0`)
    expect(JSON.parse(await ok(c, 'balancer pin --all --kind split'))).toEqual({ count: at + 1 })
  }
  const { rightId } = await c.client.split({ key: 'x', pinMs: 0 })
  await ok(c, `balancer pin --range ${rightId} --kind split`)
  const { name } = c.follower((await c.leaderOf('x')).node)
  await ok(c, `range transfer --key x --to ${name} --pin-for 0`)
  await ok(c, `balancer pin --range ${rightId} --kind leader`)
  await sleep(2_000)
  expect(JSON.parse(await ok(c, 'balancer pins'))).toContainEqual(expect.objectContaining({ node: name }))
})

test('rules and durations take units over HTTP, and a blank value is refused', async () => {
  const c = await startNodes(1)
  const { admin } = c.named('n1')
  const rules = '/store/balancer/rules?store_name=kv.store&balancer_factory_class=range-split'
  const put = (maxSizePerRange: string) =>
    admin.request(rules, { method: 'PUT', body: JSON.stringify({ maxSizePerRange }) })
  expect(await put('64MiB')).toMatchObject({ status: 200 })
  expect(await put(' ')).toMatchObject({ status: 422 })
  expect(await run(c, 'balancer rules set range-split maxSizePerRange=\t')).toMatchObject({ code: 2 })
  expect((await admin.request(rules)).json).toEqual({ maxSizePerRange: 64 * 2 ** 20 })
  const body = JSON.stringify({ rules: { 'range-merge': { coldForMs: '10m' } }, timeLimitMs: '5s' })
  expect(await admin.request('/store/balancer/what-if', { method: 'POST', body })).toMatchObject({ status: 200 })
})

test('load keeps to its rate and its prefix, and cleans up', async () => {
  const c = await startNodes(1)
  await c.client.put('other/key', '1')
  const { writes } = JSON.parse(await ok(c, 'load --pattern sequential --rate 100 --duration 1s --reads 0'))
  expect(writes).toBeGreaterThan(90)
  expect(writes).toBeLessThanOrEqual(100)
  expect(await run(c, 'load --prefix other/ --clean')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('holds other data'),
  })
  expect(JSON.parse(await ok(c, 'load --clean'))).toEqual({ deleted: writes })
  expect(await c.client.count()).toBe(1)
})
