import { expect } from '@jest/globals'
import {
  changeReplicas,
  lead,
  noBalancers,
  type NodeCluster,
  sleep,
  splitAt,
  startNodes,
  test,
} from '@base-kv/sim/nodes'

const MIB = 1024 * 1024
const VALUE = Buffer.alloc(64 * 1024)

async function start() {
  const cluster = await startNodes(3, { settings: noBalancers })
  const leader = await cluster.leader()
  /** Keeps four puts in flight under each prefix, and a small one beside them. */
  const load = async (seconds: number, prefixes = ['a'], pauseMs = 20) => {
    const untilMs = performance.now() + seconds * 1_000
    let [bytes, slowestSmallMs] = [0, 0]
    const putLarge = async (key: string) => {
      for (; performance.now() < untilMs; bytes += VALUE.length)
        await Promise.all([cluster.client.put(key, VALUE), sleep(pauseMs)])
    }
    const putSmall = async () => {
      for (; performance.now() < untilMs; await sleep(50)) {
        const sentMs = performance.now()
        await cluster.client.put('a-small', 'x')
        slowestSmallMs = Math.max(slowestSmallMs, performance.now() - sentMs)
      }
    }
    await Promise.all([putSmall(), ...prefixes.flatMap((prefix) => [1, 2, 3, 4].map((i) => putLarge(prefix + i)))])
    return { mibPerSecond: bytes / MIB / seconds, slowestSmallMs }
  }
  return { cluster, leader, follower: cluster.follower(leader), load }
}

test("a follower's debt slows the large writes of its leaders, which share its limit", async () => {
  const { cluster, leader, follower, load } = await start()
  await splitAt(cluster, 'm')
  await lead(cluster, 'a', leader)
  await lead(
    cluster,
    'm',
    cluster.others(leader).find((node) => node !== follower)!,
  )
  follower.disk.limitWrites(2 * MIB)
  await load(2.5, ['a', 'm'], 100)
  const { mibPerSecond, slowestSmallMs } = await load(3, ['a', 'm'])
  expect(mibPerSecond).toBeGreaterThan(1.6)
  expect(mibPerSecond).toBeLessThan(2.5)
  expect(slowestSmallMs).toBeLessThan(50)
  expect(leader.store.pacer.delayed).toBeGreaterThan(0)
})

test.each(['has all but stopped', 'has a hung disk', 'is dead'])(
  'a follower in debt that %s slows no writes',
  async (how) => {
    const { follower, leader, load } = await start()
    follower.disk.limitWrites(how === 'has all but stopped' ? MIB / 4 : 2 * MIB)
    await load(0.5, ['a'], 200)
    if (how === 'has a hung disk') follower.disk.hold('data')
    if (how === 'is dead') follower.crash()
    await load(7, ['a'], 1_000)
    const { delayed } = leader.store.pacer
    expect((await load(0.5)).mibPerSecond).toBeGreaterThan(6)
    expect(leader.store.pacer.delayed).toBe(delayed)
  },
)

test('writes that wait for their turn survive a change of leader, and are applied once', async () => {
  const { cluster, leader, follower } = await start()
  leader.disk.limitWrites(400)
  await cluster.client.put('wake', 'x')
  await sleep(300)
  const increments = Promise.all(Array.from({ length: 60 }, () => cluster.client.increment('counter')))
  await sleep(200)
  expect(leader.store.pacer.delayed).toBeGreaterThan(30)
  await lead(cluster, 'counter', follower)
  expect((await increments).toSorted((a, b) => a - b)).toEqual(Array.from({ length: 60 }, (_, i) => i + 1))
})

/** Starts puts at that rate, whether or not the earlier ones have ended. @returns the errors and the slowest success */
async function offer(cluster: NodeCluster, key: string, { bytes = VALUE.length, perSecond = 8, seconds = 8 }) {
  const client = cluster.openClient({ timeoutMs: 5_000 })
  const result = { errors: [] as string[], slowestMs: 0 }
  const put = async (sentMs: number) => {
    await client.put(key, Buffer.alloc(bytes))
    result.slowestMs = Math.max(result.slowestMs, performance.now() - sentMs)
  }
  const puts = []
  for (let left = perSecond * seconds; left > 0; left--, await sleep(1_000 / perSecond))
    puts.push(put(performance.now()).catch((error: Error) => result.errors.push(error.message)))
  await Promise.all(puts)
  return result
}

test('a leader in deep debt hands over, is degraded, and gets no range back', async () => {
  const cluster = await startNodes(3)
  for (const key of 'gn') await splitAt(cluster, key)
  await sleep(15_000)
  const sick = (await cluster.leaderOf('a')).node
  const other = cluster.follower(sick)
  sick.disk.limitWrites(MIB / 4)
  expect((await offer(cluster, 'a', {})).errors).toEqual([])
  await sleep(8_000)
  expect((await other.admin.request('/cluster/health')).json).toMatchObject({
    status: 'degraded',
    faultTolerance: 0,
    problems: [
      { code: 'NodeDegraded', message: expect.stringMatching(`^node ${sick.name} has a large compaction backlog`) },
    ],
  })
  const canStop = async ({ name }: typeof sick) =>
    (await other.admin.request(`/node/can-stop?node=${name}`)).json.canStop
  expect([await canStop(other), await canStop(sick)]).toEqual([false, true])
  const { electionsWon } = sick.store.counters
  await sleep(60_000)
  expect(sick.store.counters.electionsWon).toBe(electionsWon)
  expect([...sick.store.ranges].filter(({ isLeader }) => isLeader)).toEqual([])

  sick.disk.limitWrites(Infinity)
  await sleep(12_000)
  expect((await other.admin.request('/cluster/health')).json.status).toBe('healthy')
})

test('a leader in deep debt hands over while a voter is down', async () => {
  const { cluster, leader, follower } = await start()
  follower.crash()
  await sleep(5_000)
  leader.disk.limitWrites(MIB / 4)
  await offer(cluster, 'a', {})
  expect(leader.range.isLeader).toBe(false)
  expect((await offer(cluster, 'a', {})).errors).toEqual([])
})

test("a learner's debt slows no writes", async () => {
  const { cluster, leader, follower, load } = await start()
  await changeReplicas(cluster, cluster.others(follower), [follower])
  follower.disk.limitWrites(2 * MIB)
  await load(0.5, ['a'], 200)
  expect((await load(0.5)).mibPerSecond).toBeGreaterThan(6)
  expect(leader.store.pacer.delayed).toBe(0)
})

test('no write fails for the sake of one follower that is much slower than the quorum', async () => {
  const { cluster, leader, follower } = await start()
  follower.disk.limitWrites(2 * MIB)
  expect((await offer(cluster, 'a', { bytes: MIB, perSecond: 6, seconds: 5 })).errors).toEqual([])
  expect(leader.store.pacer.delayed).toBeGreaterThan(20)
})

test('a paced range delays no range with other voters, and its error names the node in debt', async () => {
  const cluster = await startNodes(4, { settings: noBalancers })
  const [n1, n2, n3, n4] = cluster.nodes
  await changeReplicas(cluster, [n1!, n2!, n3!])
  await splitAt(cluster, 'm')
  await changeReplicas(cluster, [n1!, n2!, n4!])
  for (const key of 'am') await lead(cluster, key, n1!)
  n2!.disk.limitWrites(MIB / 2)
  n4!.disk.limitWrites(MIB / 4)
  const [paced, free] = await Promise.all([offer(cluster, 'a', { perSecond: 16 }), offer(cluster, 'm', {})])
  expect(paced.errors.join()).toContain('node n4 has a compaction backlog')
  expect(free.errors).toEqual([])
  expect(free.slowestMs).toBeLessThan(100)
})

test('while all nodes are in deep debt, the leader stays, and neither renewals nor other ranges wait for a backlog', async () => {
  const { cluster, leader } = await start()
  await splitAt(cluster, 'm')
  for (const key of 'am') await lead(cluster, key, leader)
  const lock = await cluster.client.lock('a-lock', { ttlMs: 2_000 })
  const { term } = leader.range.describe()
  for (const node of cluster.nodes) node.disk.limitWrites(4_000)
  const [flood, light] = await Promise.all([
    offer(cluster, 'a', { bytes: 200, perSecond: 40 }),
    offer(cluster, 'm', { bytes: 200, perSecond: 2 }),
  ])
  expect(flood.errors.length).toBeGreaterThan(0)
  expect(light.errors).toEqual([])
  expect(light.slowestMs).toBeLessThan(300)
  expect(lock.signal.aborted).toBe(false)
  expect(leader.range.describe()).toMatchObject({ role: 'Leader', term })
})

test('while all nodes are in deep debt, a write that wakes a range does not move its leader', async () => {
  const { cluster, leader } = await start()
  for (const node of cluster.nodes) node.disk.limitWrites(MIB / 4)
  const { term } = leader.range.describe()
  for (let left = 4; left > 0; left--, await sleep(7_000)) await cluster.client.put('a', 'x')
  expect(leader.range.describe()).toMatchObject({ role: 'Leader', term })
})
