/** The keys per second that the dashboard shows while replicas apply a backlog. */
import { expect } from '@jest/globals'
import { type NodeCluster, noBalancers, sleep, startNodes, test } from '@base-kv/sim/nodes'

const RATE = 20

/** Writes `RATE` keys a second, and queues none while the cluster is down. */
function startWriting(c: NodeCluster): Disposable {
  const timer = setInterval(() => void c.client.put('key', 'value', { timeoutMs: 500 }).catch(() => {}), 1_000 / RATE)
  return { [Symbol.dispose]: () => clearInterval(timer) }
}

async function shownRates(node: NodeCluster['nodes'][number]): Promise<number[]> {
  const rates = []
  for (let second = 0; second < 25; second++) {
    await sleep(1_000)
    rates.push((await node.admin.request<{ ranges: { writes: number }[] }>('/store/placement')).json.ranges[0]!.writes)
  }
  return rates
}

for (const outage of ['a crash', 'a pause', 'the loss of the quorum']) {
  test(`old writes are not shown as traffic after ${outage}`, async () => {
    const c = await startNodes(3, { settings: noBalancers })
    const leader = await c.leader()
    const [first, second] = c.nodes.filter((node) => node !== leader)
    using _writer = startWriting(c)
    await sleep(12_000)
    if (outage === 'a pause') first!.pause()
    else first!.crash()
    await sleep(20_000)
    if (outage === 'the loss of the quorum') {
      second!.crash()
      await sleep(14_000)
      await second!.start()
    }
    if (outage === 'a pause') first!.resume()
    else await first!.start()
    const rates = await shownRates(leader)
    expect(Math.max(...rates)).toBeLessThan(1.3 * RATE)
    expect(rates.at(-1)).toBeGreaterThan(0.8 * RATE)
  })
}

test('a burst, as of the writes that waited for an outage to end, is shown only for its own window', async () => {
  const c = await startNodes(1, { settings: noBalancers })
  using _writer = startWriting(c)
  await sleep(16_000)
  await c.client.batch(Array.from({ length: 2_000 }, (_, i) => ({ put: { key: `key${i}`, value: '' } })))
  const rates = await shownRates(await c.leader())
  expect(Math.max(...rates)).toBeGreaterThan(5 * RATE)
  expect(Math.max(...rates.slice(15))).toBeLessThan(1.3 * RATE)
})
