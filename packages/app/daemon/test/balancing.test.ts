/** The balancers of complete nodes place leaders and replicas, and split ranges, without an operator. */
import { expect } from '@jest/globals'
import type { RangeView } from '@base-kv/health'
import { type NodeCluster, sleep, startNodes, test, withBalancers } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

const RANGES = 12
const LEADERS = 'org.apache.bifromq.kv.store.balance.RangeLeaderBalancerFactory'
const SPLIT = 'org.apache.bifromq.kv.store.balance.RangeSplitBalancerFactory'
const settings = withBalancers({ 'replica-count': { replaceDeadAfterMs: 3_000 }, 'range-leader': {} })

const headersOf = (balancer: string) => ({ store_name: 'kv.store', balancer_factory_class: balancer })
const leaders = (range: RangeView) => (range.leader ? [range.leader.node] : [])
const voters = (range: RangeView) => range.voters.map(({ node }) => node)

/** For each node, the number of ranges for which `of` names it. */
async function counts(c: NodeCluster, of: (range: RangeView) => string[]) {
  const ranges = await c.ranges()
  return c.nodes.map(({ name }) => ranges.filter((range) => of(range).includes(name)).length)
}

const untilCounts = (c: NodeCluster, of: (range: RangeView) => string[], expected: number[]) =>
  until(`${of.name} are spread as ${expected}`, async () => {
    await sleep(250)
    expect(await counts(c, of)).toEqual(expected)
    return true
  })

async function splitUp(c: NodeCluster) {
  for (let i = 1; i < RANGES; i++) await c.client.split({ key: Buffer.from([i * 8]) })
}

async function setSplitRules(c: NodeCluster, rules: object) {
  const request = { method: 'PUT', headers: headersOf(SPLIT), body: JSON.stringify(rules) }
  expect(await c.named('n1').admin.request('/store/balancer/rules', request)).toMatchObject({ status: 200 })
}

test('leaders spread evenly, a new node gets its share, and the replicas of a dead node are replaced', async () => {
  const c = await startNodes(3, { settings })
  await splitUp(c)
  const keys = Array.from({ length: RANGES }, (_, i) => Buffer.from([i * 8, 1]))
  await Promise.all(keys.map((key) => c.client.put(key, key)))
  await untilCounts(c, leaders, [4, 4, 4])

  await c.add().start()
  await untilCounts(c, voters, [9, 9, 9, 9])
  await untilCounts(c, leaders, [3, 3, 3, 3])
  expect((await c.ranges()).map((range) => range.voters.length)).toEqual(keys.map(() => 3))

  c.named('n2').crash()
  await untilCounts(c, voters, [12, 0, 12, 12])
  for (const key of keys) expect(Buffer.from((await c.client.get(key))!)).toEqual(key)
})

test('a disabled balancer only logs its plan, and disabling it in mid-work leaves every range a leader', async () => {
  const c = await startNodes(3)
  const { admin } = c.named('n1')
  const headers = headersOf(LEADERS)
  const set = async (action: 'enable' | 'disable') => {
    expect(await admin.request(`/store/balancer/${action}`, { method: 'PUT', headers })).toMatchObject({ status: 200 })
    await until(`all stores have the ${action}`, async () => {
      type States = Record<string, Record<string, { disable: boolean }>>
      const states = Object.values((await admin.request<States>('/store/balancer', { headers })).json[LEADERS] ?? {})
      return states.length === 3 && states.every(({ disable }) => disable === (action === 'disable'))
    })
  }
  const isAllLed = async () => (await c.ranges()).filter(({ leader }) => leader).length === RANGES

  await set('disable')
  await splitUp(c)
  await until('every range has a leader', isAllLed)
  const before = await counts(c, leaders)
  expect(Math.max(...before) - Math.min(...before)).toBeGreaterThan(1)
  await until('a node logs the transfer that it would make', async () => {
    await sleep(250)
    const logs = await Promise.all(c.nodes.map((node) => node.admin.request('/store/balancer/log?store_name=kv.store')))
    return logs.some(({ text }) => text.includes('the balancer is disabled') && text.includes('transferLeader'))
  })
  await sleep(5_000)
  expect(await counts(c, leaders)).toEqual(before)

  await set('enable')
  await until('a leader moves', async () => (await counts(c, leaders)).join() !== before.join())
  await set('disable')
  await until('every range has a leader', isAllLed)
  await set('enable')
  await untilCounts(c, leaders, [4, 4, 4])
})

test('a hot range splits under load', async () => {
  const c = await startNodes(3)
  // The default threshold would need far more load.
  await setSplitRules(c, { maxIODensityPerRange: 3, maxCpuUsagePerRange: 1, ioNanosLimitPerRange: 1e9 })
  let isSplit = false
  const load = Array.from({ length: 16 }, async (_, writer) => {
    for (let i = 0; !isSplit; i++) {
      await Promise.all([c.client.put(Buffer.from([5, writer, i % 256]), Buffer.alloc(64)), sleep(100)])
    }
  })
  isSplit = await until('the range has split', () => c.nodes.every((node) => [...node.store.ranges].length > 1))
  await Promise.all(load)
})

test('an idle range splits by size, and the sizes of the halves add up', async () => {
  const c = await startNodes(3)
  await Promise.all(Array.from({ length: 100 }, (_, i) => c.client.put(`big/${100 + i}`, 'x'.repeat(9_993))))
  await setSplitRules(c, { maxSizePerRange: 700_000 })
  await until('both halves are measured', async () => {
    await sleep(500)
    const { json } = await c.named('n1').admin.request<{ ranges: { bytes: number | null }[] }>('/store/load')
    const sizes = json.ranges.map(({ bytes }) => bytes ?? Number.NaN)
    return Math.max(...sizes) <= 700_000 && Math.abs(sizes.reduce((a, b) => a + b) - 1e6) < 250_000
  })
})
