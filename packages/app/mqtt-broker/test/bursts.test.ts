/** A subscriber that falls behind costs only itself. bursts.long.test.ts has the real sizes. */
import { expect } from '@jest/globals'
import { sleep, test } from '@base-kv/sim/stores'
import { createMetrics } from '../src/metrics.ts'
import { countInOrder, sendBurst } from './bursts.ts'
import { startCluster } from './failing-brokers.ts'
import { publish } from './servers.ts'

test('a stalled subscriber delays neither its publisher, another subscriber nor a will', async () => {
  const [one, two] = await (await startCluster()).brokers({ queueMax: 100 })
  await (await two.connect('stalled', {}, ['publish'])).subscribe('a/b', 1)
  const archive = await (await two.connect('archive', { clean: true })).subscribe('a/+', 1)
  const source = await one.connect('source', { keepalive: 1, will: { topic: 'a/will', payload: 'gone', qos: 1 } })
  source.send(...Array.from({ length: 2_000 }, () => publish('x')))
  await sleep(500)
  expect([source.all('puback').length, source.all('pingresp').length]).toEqual([2_000, 0])
  source.socket.destroy()
  await sleep(200)
  expect(archive.payloads.indexOf('gone')).toBe(2_000)
})

test.each(['a/b', '$share/g/a/b'])('a prompt QoS 2 subscriber of %s gets a burst beyond its queue', async (filter) => {
  const [one, two] = await (await startCluster()).brokers({ queueMax: 50 })
  const client = await (await two.connect('c')).subscribe(filter, 2)
  await sendBurst(one, { count: 300, bytes: 10, qos: 2 })
  expect(await countInOrder(client)).toBe(300)
})

test.each(['an offline', 'a stalled'])('each overflow of the queue of %s client is reported once', async (what) => {
  const [one, two] = await (await startCluster()).brokers({ queueMax: 30 })
  const reports: string[] = []
  for (const { events } of [one, two]) events.overflowed = (id, limit) => void reports.push(`${id} ${limit}`)
  const client = await (await two.connect('c', {}, ['publish'])).subscribe('a/b', 1)
  if (what === 'an offline') await client.disconnect()
  await sendBurst(one, { count: 40, bytes: 10, qos: 1 })
  expect(reports).toEqual(Array(10).fill('c queue'))
})

test.each([1, 2])('the QoS %i jobs that wait in memory for a worker go to another when it disconnects', async (qos) => {
  const [one, two] = await (await startCluster()).brokers({ queueMax: 30 })
  const slow = await (await two.connect('slow', {}, ['publish'])).subscribe('$share/g/a/b', qos)
  await sendBurst(one, { count: 400, bytes: 10, qos })
  const other = await (await one.connect('other')).subscribe('$share/g/a/b', qos)
  await sleep(2_000)
  await slow.disconnect()
  const resumed = await two.connect('slow')
  await sleep(5_000)
  const received = [...other.payloads, ...resumed.payloads]
  expect([received.length, new Set(received).size]).toEqual([400, 400])
})

test('workers that restart one after another lose none of the jobs that wait in memory', async () => {
  const [one] = await (await startCluster()).brokers({ queueMax: 30 })
  const first = await (await one.connect('first', {}, ['publish'])).subscribe('$share/g/a/b', 1)
  await sendBurst(one, { count: 1_500, bytes: 10, qos: 1 })
  const second = await (await one.connect('second', {}, ['publish'])).subscribe('$share/g/a/b', 1)
  await sleep(2_000)
  first.socket.destroy()
  const restarted = [await one.connect('first')]
  second.socket.destroy()
  await sleep(1_000)
  restarted.push(await one.connect('second'))
  await sleep(5_000)
  expect(new Set(restarted.flatMap(({ payloads }) => payloads)).size).toBe(1_500)
})

test.each(['a/b', '$share/g/a/b'])('each message that the only subscriber of %s loses is reported', async (filter) => {
  const [one, two] = await (await startCluster()).brokers({ queueMax: 30 })
  let lost = 0
  two.events.overflowed = (_, limit) => void (lost += Number(limit === 'memory'))
  const slow = await (await two.connect('slow', {}, ['publish'])).subscribe(filter, 1)
  await sendBurst(one, { count: 400, bytes: 10, qos: 1 })
  await sleep(2_000)
  await slow.disconnect()
  const received = await countInOrder(await two.connect('slow'))
  expect(received).toBeLessThan(400)
  expect(lost).toBe(400 - received)
})

test('the metric of overflows names at most 1,000 clients', async () => {
  const metrics = createMetrics()
  for (let at = 0; at < 1_005; at++) metrics.countOverflow(`c${at}`, 'queue')
  metrics.countOverflow('c0', 'queue')
  const text = await metrics.registry.metrics()
  expect(text).toContain('{client="c0",limit="queue"} 2\n')
  expect(text).toContain('{client="",limit="queue"} 5\n')
})

test('the full queues of many offline clients do not hide a client that runs out of memory', async () => {
  const metrics = createMetrics()
  for (let at = 0; at < 1_005; at++) metrics.countOverflow(`c${at}`, 'queue')
  metrics.countOverflow('archive', 'memory')
  for (let scrape = 0; scrape < 2; scrape++)
    expect(await metrics.registry.metrics()).toContain('{client="archive",limit="memory"} 1\n')
})
