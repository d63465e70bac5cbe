/** Complete nodes on disks that are saturated with reads, and on a disk with one read that hangs. */
import { expect } from '@jest/globals'
import { noBalancers, type NodeCluster, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

const times = <T>(count: number, make: (at: number) => T): T[] => Array.from({ length: count }, (_, at) => make(at))
const keys = times(1_000, (at) => `key/${1_000 + at}`)

async function startCold() {
  const c = await startNodes(3, { isSteady: true, settings: noBalancers })
  await c.client.batch(keys.map((key) => ({ put: { key, value: 'old' } })))
  await sleep(3_000)
  for (const { disk } of c.nodes) disk.slowReads(2, 0)
  return { c, leader: await c.leader() }
}

const getMany = ({ client }: NodeCluster, count: number): Promise<unknown> =>
  Promise.all(keys.slice(0, count).map((key) => client.get(key)))

async function scanOne({ client }: NodeCluster, start: string): Promise<void> {
  for await (const _ of client.scan({ start, limit: 1 }, { timeoutMs: 60_000 }));
}

async function durationOf(work: Promise<unknown>): Promise<number> {
  const startMs = performance.now()
  await work
  return performance.now() - startMs
}

test('a leader whose write waits for a stalled read gives way, and catches up when the read ends', async () => {
  const { c, leader } = await startCold()
  await getMany(c, 20)
  {
    using _stall = leader.disk.stallRead()
    const writes = keys.slice(-8).map((key) => c.client.compareAndSet(key, { expect: 'old', value: 'new' }))
    expect(await durationOf(Promise.all(writes))).toBeLessThan(2_000)
    expect(await Promise.all(writes)).toMatchObject(times(8, () => ({ succeeded: true })))
    expect(leader.range.isLeader).toBe(false)
    await until('the cause is reported', async () => {
      const { text } = await leader.admin.request('/cluster/health')
      return text.includes(`node ${leader.name} has a stalled disk: a read or write of its data takes`)
    })
  }
  await until('it is healthy', async () => !(await leader.admin.request('/cluster/health')).text.includes('stalled'))
})

test('a leader gives way for a scan only after 5 s', async () => {
  const { c, leader } = await startCold()
  using _stall = leader.disk.stallRead()
  void scanOne(c, 'key/').catch(() => {})
  const givesWay = durationOf(until('it gives way', () => !leader.range.isLeader))
  // An idle leader would hibernate, and notice its disk only at the next request.
  await sleep(3_000)
  await c.client.put('other', 'value')
  const gaveWayMs = await givesWay
  expect(gaveWayMs).toBeGreaterThanOrEqual(5_000)
  expect(gaveWayMs).toBeLessThan(6_000)
})

test.each([
  ['gets', (c: NodeCluster) => getMany(c, 200)],
  ['scans', (c: NodeCluster) => Promise.all(keys.slice(0, 100).map((key) => scanOne(c, key)))],
])('a burst of %s that saturates a disk of 40 reads per second deposes no leader', async (_, burst) => {
  const { c, leader } = await startCold()
  const { term } = leader.range.describe()
  leader.disk.limitReads(40)
  await getMany(c, 4)
  expect(await durationOf(burst(c))).toBeGreaterThan(4_000)
  expect(leader.range.describe().term).toBe(term)
})

test("one client's backlog of scans delays another client's scan only by those that were admitted", async () => {
  const { c, leader } = await startCold()
  const other = c.openClient()
  leader.disk.limitReads(600)
  const backlog = Promise.all(keys.map((key) => scanOne(c, key)))
  await sleep(1_500)
  expect(await durationOf(other.count({ prefix: 'key/1999' }))).toBeLessThan(1_000)
  expect(await durationOf(backlog)).toBeGreaterThan(2_000)
})

test('a leader that hibernates with a stalled scan gives way at the next write', async () => {
  const { c, leader } = await startCold()
  using _stall = leader.disk.stallRead()
  void scanOne(c, 'key/').catch(() => {})
  await sleep(20_000)
  expect(await durationOf(c.client.put('other', 'value'))).toBeLessThan(2_000)
  expect(await durationOf(until('it gives way', () => !leader.range.isLeader))).toBeLessThan(2_000)
})
