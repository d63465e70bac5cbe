import { expect } from '@jest/globals'
import { lead, noBalancers, sleep, splitAt, startNodes, test } from '@base-kv/sim/nodes'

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
