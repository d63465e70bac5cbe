/** Every replica answers matches, and none gives an outdated answer or holds up a broker when it is sick. */
import { expect, jest } from '@jest/globals'
import { openBrokerState } from '@base-kv/state-client'
import { sleep, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { FilterShapes } from '../src/filter-shapes.ts'

const SERVICE = 'dist.worker'

async function start(count: number) {
  const cluster = await startNodes(count, { settings: { stores: [SERVICE], 'bootstrap.expect': 3 } })
  await until('every node has a replica', () => cluster.nodes.every((node) => node.rangeAt('')?.confirmed))
  // One endpoint suffices to find the others.
  const { routes } = openBrokerState({ endpoints: [cluster.nodes[0]!.address], timeoutMs: 20_000 }, cluster.clientDeps)
  let incarnation = 0
  const subscribe = () =>
    routes.add({ tenant: 't', routes: [{ filter: 'a/+', receiver: 'r', incarnation: ++incarnation }] })
  const match = async () => (await routes.match({ tenant: 't', topics: ['a/b'] })).routes![0]!.route!.incarnation
  const served = () => cluster.nodes.map(({ gateway }) => gateway.carriedOut.get(SERVICE)!.reads)

  /** Each round changes the route and matches it. @returns the matches' latencies, and each node's share of them */
  async function run(rounds: number) {
    const before = served()
    const latenciesMs: number[] = []
    for (let round = 0; round < rounds; round++) {
      await subscribe()
      const beganMs = performance.now()
      expect(await Promise.all([match(), match(), match()])).toEqual(Array(3).fill(incarnation))
      latenciesMs.push(performance.now() - beganMs)
      await sleep(20)
    }
    return { latenciesMs, shares: served().map((reads, at) => (reads - before[at]!) / (3 * rounds)) }
  }

  await run(100)
  const leader = await cluster.leader()
  return { cluster, leader, follower: cluster.others(leader)[0]!, run }
}

test.each([3, 5])('%i nodes share the matches, which see the latest subscription', async (count) => {
  const { run } = await start(count)
  const { shares, latenciesMs } = await run(150)
  expect(Math.min(...shares)).toBeGreaterThan(0.6 / count)
  // A follower does not wait for a heartbeat to learn the commit index.
  expect(latenciesMs.sort((a, b) => a - b)[135]).toBeLessThan(50)
})

test.each([
  ['dead', ({ follower }) => follower.crash()],
  ['paused', ({ follower }) => follower.pause()],
  ['partitioned', ({ cluster, follower }) => cluster.isolate(follower)],
  ['unable to sync', ({ follower }) => void follower.disk.hold('all')],
  ['low on disk', ({ follower }) => follower.disk.fill('low')],
])('a follower that is %s delays few matches, and briefly', async (_, harm) => {
  const started = await start(3)
  harm(started)
  const { latenciesMs } = await started.run(400)
  expect(Math.max(...latenciesMs)).toBeLessThan(300)
  expect(latenciesMs.filter((ms) => ms >= 100).length).toBeLessThan(10)
})

test('matches are spread again after a failover and a restart', async () => {
  const { leader, run } = await start(3)
  leader.crash()
  await run(50)
  await leader.start()
  await until('every node answers', async () => Math.min(...(await run(30)).shares) > 0.2)
})

test('followers learn the filter shapes, which make a first match fast', async () => {
  const { cluster } = await start(3)
  await sleep(45_000)
  const { routes } = openBrokerState({ endpoints: cluster.nodes.map(({ address }) => address) }, cluster.clientDeps)
  const candidates = jest.spyOn(FilterShapes.prototype, 'candidates')
  for (let i = 0; i < 100; i++) {
    await routes.match({ tenant: 't', topics: [`a/${i}`] })
    await sleep(30)
  }
  expect(new Set(candidates.mock.contexts).size).toBe(3)
  candidates.mockRestore()
})
