/** What the foreground of `cluster up` says about leaders and outages. */
import { expect } from '@jest/globals'
import { lead, noBalancers, sleep, splitAt, startNodes, test } from '@base-kv/sim/nodes'
import { useCluster } from './simulated-cli.ts'

const { RangeEvents } = await import('../src/cluster/range-events.ts')

/** n1 leads the first range, and n2 the second. */
async function watchCluster() {
  const c = await startNodes(3, { settings: noBalancers })
  useCluster(c)
  await splitAt(c, 'm')
  await lead(c, 'a', c.named('n1'))
  await lead(c, 'm', c.named('n2'))
  const events = new RangeEvents()
  const poll = async (nodes = c.nodes.filter(({ up }) => up)) => {
    await sleep(8_000)
    return events.poll(nodes.map(({ address }) => address))
  }
  expect(await poll()).toEqual(['n1 is the leader of kv.store r0', expect.stringMatching(/^n2 is the leader of/)])
  return { c, poll }
}

test('reports the failover of a later range, and the start and end of an outage once', async () => {
  const { c, poll } = await watchCluster()
  c.named('n2').crash()
  expect(await poll()).toEqual([expect.stringMatching(/^n[13] is the leader of kv.store r\d{8} \(was n2\)$/)])
  c.named('n3').crash()
  expect(await poll()).toEqual([expect.stringMatching(/^unavailable: 1 of 3 nodes .* missing: n2, n3$/)])
  expect(await poll()).toEqual([])
  await c.named('n3').start()
  expect((await poll()).at(-1)).toBe('every range is available again')
})

test('says nothing about a split, and one line about several transfers', async () => {
  const { c, poll } = await watchCluster()
  await splitAt(c, 't')
  expect(await poll()).toEqual([])
  for (const key of ['a', 'm']) await lead(c, key, c.named('n3'))
  expect(await poll()).toEqual(['n3 is the leader of kv.store r0 and 1 more range (was n1, n2)'])
})

test('neither a node that is cut off nor a failed poll is an outage', async () => {
  const { c, poll } = await watchCluster()
  c.isolate(c.named('n3'))
  expect(await poll(c.nodes.toReversed())).toEqual([])
  for (const node of c.others(c.named('n3'))) c.refuseConnections(node)
  expect(await poll()).toEqual([])
  c.named('n3').pause()
  expect(await poll()).toEqual([])
})

test('reports once when low disks start and stop rejecting writes', async () => {
  const { c, poll } = await watchCluster()
  const alarms = async () => (await poll()).filter((line) => !line.includes('is the leader'))
  c.named('n3').disk.fill('low')
  expect(await alarms()).toEqual([])
  c.named('n2').disk.fill('low')
  expect(await alarms()).toEqual([expect.stringMatching(/^kv.store: range r0 .* rejects writes: .*\(n2, n3\); free/)])
  expect(await alarms()).toEqual([])
  c.named('n1').crash()
  c.named('n3').crash()
  expect(await alarms()).toEqual([expect.stringMatching(/^unavailable/)])
  await c.named('n1').start()
  expect(await alarms()).toEqual(['every range is available again'])
  c.named('n2').disk.repair()
  expect(await alarms()).toEqual(['every range accepts writes again'])
})
