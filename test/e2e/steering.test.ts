/** What operators choose holds everywhere, whoever took it and whatever becomes of that node. */
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { adminCall } from '../harness/admin-call.ts'
import { TestCluster } from '../harness/cluster.ts'

const REPLICAS = 'org.apache.bifromq.kv.store.balance.ReplicaCntBalancerFactory'
const LEADERS = 'org.apache.bifromq.kv.store.balance.RangeLeaderBalancerFactory'
const SPLIT = 'org.apache.bifromq.kv.store.balance.RangeSplitBalancerFactory'
const headersOf = (balancer: string) => ({ store_name: 'kv.store', balancer_factory_class: balancer })
const headers = headersOf(REPLICAS)

let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.up()
}, 60_000)
afterAll(() => cluster.close(), 30_000)

const put = (node: string, rules: object) =>
  adminCall(cluster.node(node).admin, '/store/balancer/rules', { method: 'PUT', headers, body: JSON.stringify(rules) })

/** The rule as each store has it, told by that node; only when there are as many stores. */
async function loaded(node: string, rule: string, stores: number): Promise<number[] | false> {
  type States = Record<string, Record<string, { loadRules: Record<string, number> }>>
  const { json } = await adminCall<States>(cluster.node(node).admin, '/store/balancer', { headers })
  const values = Object.values(json[REPLICAS] ?? {}).map(({ loadRules }) => loadRules[rule] ?? Number.NaN)
  return values.length === stores && values
}

test('of two operators at once on two nodes one wins, the same one everywhere, and the other is told', async () => {
  // Now and then one is done before the other begins.
  const loser = await until('one of the two is refused', async () => {
    const answers = await Promise.all([
      put('n1', { replaceDeadAfterMs: 70_000 }),
      put('n2', { replaceDeadAfterMs: 80_000 }),
    ])
    const statuses = answers.map(({ status }) => status)
    expect(['200,200', '200,409', '409,200']).toContain(statuses.join())
    return answers.find(({ status }) => status === 409)
  })
  expect(loser.json).toMatchObject({
    code: 'BadVersion',
    status: 409,
    detail: expect.stringContaining('superseded'),
  })
  const agreed = await until('all stores have one value, and all nodes say so', async () => {
    const seen = await Promise.all(['n1', 'n2', 'n3'].map((node) => loaded(node, 'replaceDeadAfterMs', 3)))
    const values = new Set(seen.flatMap((one) => one || [Number.NaN]))
    return values.size === 1 && [...values][0]
  })
  expect([70_000, 80_000]).toContain(agreed)
}, 60_000)

test('a choice outlives the node that took it, killed right after its answer, and a restart of all', async () => {
  expect((await put('n1', { learnersPerRange: 0, replaceDeadAfterMs: 90_000 })).status).toBe(200)
  cluster.signal('n1', 'SIGKILL')
  await until('the others have it', async () => {
    const values = await loaded('n2', 'replaceDeadAfterMs', 2)
    return values && values.every((value) => value === 90_000)
  })
  await cluster.ok(['cluster', 'down'])
  await cluster.ok(['cluster', 'up', '--detach'])
  await until('all have it again', async () => {
    const values = await loaded('n1', 'replaceDeadAfterMs', 3)
    return values && values.every((value) => value === 90_000)
  })
}, 90_000)

test('a disabled balancer moves nothing and says what it would do; disabled again amid its work it leaves all ranges served', async () => {
  const { admin } = cluster.node('n1')
  const set = async (what: 'enable' | 'disable') => {
    const { status } = await adminCall(admin, `/store/balancer/${what}`, { method: 'PUT', headers: headersOf(LEADERS) })
    expect(status).toBe(200)
    await until(`all stores say ${what}`, async () => {
      type States = Record<string, Record<string, { disable: boolean }>>
      const { json } = await adminCall<States>(admin, '/store/balancer', { headers: headersOf(LEADERS) })
      const states = Object.values(json[LEADERS] ?? {})
      return states.length === 3 && states.every(({ disable }) => disable === (what === 'disable'))
    })
  }
  const led = async () => {
    const ranges = await cluster.ranges()
    return ['n1', 'n2', 'n3'].map((name) => ranges.filter(({ leader }) => leader?.node === name).length)
  }
  const allLed = (counts: readonly number[]) => counts.reduce((sum, count) => sum + count) === 24
  const isEven = (counts: readonly number[]) => Math.max(...counts) - Math.min(...counts) <= 1

  await set('disable')
  using client = cluster.client()
  for (let i = 1; i < 24; i++) await client.split({ key: Buffer.from([i * 10]) })
  await until('it would move leaders, were it not disabled', async () => {
    const logs = await Promise.all(
      cluster
        .nodes()
        .map((node) => adminCall(node.admin, '/store/balancer/log', { headers: { store_name: 'kv.store' } })),
    )
    return logs.some(({ text }) => text.includes('the balancer is disabled') && text.includes('transferLeader'))
  })
  const still = await led()
  expect([allLed(still), isEven(still)]).toEqual([true, false])

  await set('enable')
  await until('it has begun', async () => (await led()).join() !== still.join())
  await set('disable')
  await until('every range has a leader', async () => allLed(await led()))
  await set('enable')
  await until('leaders are even', async () => {
    const counts = await led()
    return allLed(counts) && isEven(counts)
  })
}, 120_000)

test('a hot range splits under load, with nobody asking for it', async () => {
  // A small machine that also runs the load is never as hot as the defaults want, and busier than they allow.
  const rules = { maxIODensityPerRange: 3, maxCpuUsagePerRange: 1, ioNanosLimitPerRange: 1e9, maxRangesPerStore: 60 }
  const before = (await cluster.ranges()).length
  const { status } = await adminCall(cluster.node('n1').admin, '/store/balancer/rules', {
    method: 'PUT',
    headers: headersOf(SPLIT),
    body: JSON.stringify(rules),
  })
  expect(status).toBe(200)
  using client = cluster.client()
  let isSplit = false
  const load = Array.from({ length: 64 }, async (_, writer) => {
    for (let i = 0; !isSplit; i++) await client.put(Buffer.from([5, writer, i % 256]), Buffer.alloc(64))
  })
  try {
    await until('there is one range more', async () => (await cluster.ranges()).length > before)
  } finally {
    isSplit = true
    await Promise.all(load)
  }
}, 90_000)
