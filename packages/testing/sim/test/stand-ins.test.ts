/** The small stand-ins for real sizes. A limit that the product copies as it loads would stop having an effect unseen. */
import { expect } from '@jest/globals'
import { toKvError } from '@base-kv/base'
import { until } from '@base-kv/test-kit'
import { CongestionWindow } from '../src/nodes/congestion-window.ts'
import { noBalancers, putAt, sleep, startNodes, test } from '../src/scripted/nodes.ts'
import { requestTableOf } from '../src/stores/limits.ts'

test('a few writes fill a shrunken request table', async () => {
  // At level 5, only the request table remembers an idempotency key.
  const c = await startNodes(1, { settings: noBalancers, limits: requestTableOf(8), level: 5 })
  const { admin } = c.named('n1')
  const request = { method: 'POST', headers: { 'idempotency-key': 'one' }, body: '{"key":"a"}' }
  const increment = async () => (await admin.request<{ value: number }>('/increment', request)).json.value
  await until('the first increment', async () => (await increment()) === 1)
  expect(await increment()).toBe(1)
  for (let count = 0; count < 20; count++) await c.client.put('b', '')
  expect(await increment()).toBe(2)
})

test('a few writes fill a shrunken watch history', async () => {
  const c = await startNodes(1, { settings: noBalancers, limits: { watchHistoryBytes: 4_096 } })
  const firstPage = async (cursor?: string) => {
    for await (const page of c.client.watch({}, { cursor }).pages()) return page
  }
  const cursor = (await firstPage())?.cursor
  for (let count = 0; count < 20; count++) await c.client.put('a', 'x'.repeat(500))
  expect(await firstPage(cursor).catch(toKvError)).toMatchObject({ code: 'HistoryLost' })
})

test('a few writes fill a shrunken queue', async () => {
  const c = await startNodes(1, { settings: noBalancers, limits: { pendingCommandsMax: 2 } })
  await c.client.put('a', '')
  const errors = await Promise.all(Array.from('abc', (key) => putAt(c.named('n1'), key, '')))
  expect(errors.map((error) => error?.code)).toEqual([undefined, undefined, 'TryLater'])
})

test('enlarged tables are verified at 125 MiB/s', async () => {
  const c = await startNodes(1, { settings: noBalancers })
  const node = c.named('n1')
  await c.client.put('a', 'x'.repeat(100_000))
  await sleep(5_000)
  node.disk.enlargeTables(1_250 * 2 ** 20)
  const startMs = performance.now()
  await node.run(() => node.range.admin.verifyFiles())
  expect((performance.now() - startMs) / 1_000).toBeCloseTo(10, 0)
})

test('slow start delays a mebibyte by six round trips, and begins again after a pause', () => {
  const window = new CongestionWindow()
  const waits = [0, 700, 10_000].map((nowMs) => window.send(2 ** 20 / (nowMs === 700 ? 8 : 1), nowMs, 100) - nowMs)
  expect(waits).toEqual([600, 0, 600])
})
