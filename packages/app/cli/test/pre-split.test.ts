/** The pre-splitting of `cluster up --ranges`, and a cluster with more ranges than a node describes at a time. */
import { expect } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import { bytes as key, noBalancers, startNodes, test, text } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { preSplit } from './simulated-cli.ts'

test('hundreds of ranges are led evenly, Describe pages and selects them, and a client finds each one', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  await preSplit(c, 300)
  const ranges = await until('each range has three replicas and a leader', async () => {
    const seen = await c.ranges()
    return seen.every(({ replicas, leader }) => replicas.length === 3 && leader) && seen
  })
  const ids = ranges.map(({ id }) => id)
  expect(c.nodes.map(({ name }) => ranges.filter(({ leader }) => leader!.node === name).length)).toEqual([
    100, 100, 100,
  ])

  const channel = c.channel(c.named('n1'))
  const describe = async (fields: v1.DescribeRequest.$Properties) => {
    const body = v1.DescribeRequest.encode(fields).finish()
    return v1.DescribeReply.decode(await channel.unary('/basekv.v1.BaseKVStore/Describe', body, { deadlineMs: 10_000 }))
  }
  const pages: string[][] = []
  for (let after: Uint8Array = new Uint8Array(0); pages.length === 0 || after.length > 0;) {
    const { store, next } = await describe({ after, limit: 70 })
    pages.push(store!.ranges!.map(({ id }) => id!))
    after = next
  }
  expect(pages.map((page) => page.length)).toEqual([70, 70, 70, 70, 20])
  expect(pages.flat()).toEqual(ids)
  const ends = [Buffer.from([0, 0]), Buffer.from([0, 1]), Buffer.from([255, 255])]
  const routes = (await describe({ keys: ends, routes: true })).store!.ranges!
  expect(routes.map(({ id }) => id)).toEqual([ids[0], ids.at(-1)])
  // A route has only what a client needs to find the leader.
  expect(routes[0]!.config ?? null).toBeNull()
  expect((await describe({ rangeIds: [ids[2]!, '7_7'] })).store!.ranges!.map(({ id }) => id)).toEqual([ids[2]])
  await expect(describe({ after: key('nonsense') })).rejects.toMatchObject({ code: 'BadRequest' })

  const client = c.openClient()
  const keys = Array.from({ length: 300 }, (_, i) => Buffer.from([(i * 53) % 256, i % 256, i >> 8]))
  const writeAll = (prefix: string) => Promise.all(keys.map((one, i) => client.put(one, `${prefix}${i}`)))
  const expectAll = async (prefix: string) =>
    expect((await Promise.all(keys.map((one) => client.get(one)))).map(text)).toEqual(keys.map((_, i) => prefix + i))
  await writeAll('first')
  await expectAll('first')
  // The node hands its ranges over, which invalidates the client's routes.
  const leader = await c.leader()
  await leader.stop()
  expect((await c.ranges()).filter((range) => !range.leader || range.leader.node === leader.name)).toEqual([])
  await writeAll('second')
  await leader.start()
  await expectAll('second')
  await client.split({ key: Buffer.from([0, 255]) })
})
