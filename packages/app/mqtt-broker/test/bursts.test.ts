/** A subscriber that falls behind costs only itself. bursts.long.test.ts has the real sizes. */
import { expect } from '@jest/globals'
import { backlogLimits, QUEUE_MAX_RAISE } from '@base-kv/state-client'
import { handOverJobs } from '@base-kv/mqtt-engine'
import { sleep, test } from '@base-kv/sim/stores'
import { createMetrics } from '../src/metrics.ts'
import { countInOrder, sendBurst } from './bursts.ts'
import { startCluster, tenant } from './failing-brokers.ts'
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

test.each(['a/b', '$share/g/a/b'])('a queueMax that is set limits a long absent subscriber of %s', async (filter) => {
  const cluster = await startCluster()
  const [one, two] = [await cluster.broker({ queueMax: 30 }), await cluster.broker({ queueMax: 30 })]
  const reports: string[] = []
  for (const { events } of [one, two]) events.overflowed = (id, limit) => void reports.push(`${id} ${limit}`)
  const slow = await (await two.connect('c', {}, ['publish'])).subscribe(filter, 1)
  await sendBurst(one, { count: 100, bytes: 10, qos: 1 })
  await slow.disconnect()
  await sleep(backlogLimits.absenceMs - 5_000)
  await sendBurst(one, { count: 100, bytes: 10, qos: 1 })
  expect(reports).toEqual([])
  await sleep(5_000)
  await sendBurst(one, { count: 10, bytes: 10, qos: 1 })
  expect([reports, (await cluster.session('c'))?.qos12?.dropped]).toEqual([Array(10).fill('c queue'), 10])
  const back = await two.connect('c')
  await sleep(2_000)
  expect(back.payloads).toHaveLength(200)
})

test.each([
  ['a/b', 1],
  ['a/b', 2],
  ['$share/g/a/b', 1],
  ['$oshare/g/a/b', 2],
])('by default, a long absent subscriber of %s loses no QoS %i message', async (filter, qos) => {
  const cluster = await startCluster()
  const one = await cluster.broker()
  const reports: string[] = []
  one.events.overflowed = (id) => void reports.push(id)
  await (await (await one.connect('c')).subscribe(filter, 2)).disconnect()
  await sleep(1.5 * backlogLimits.absenceMs)
  await sendBurst(one, { count: 1_250, bytes: 10, qos })
  expect([reports, (await cluster.session('c'))?.qos12?.dropped]).toEqual([[], 0])
  expect(await countInOrder(await one.connect('c'))).toBe(1_250)
})

test.each([
  [1, 400],
  [2, 380],
])('a worker that does not return hands on its QoS %i jobs, except those in a QoS 2 exchange', async (qos, moved) => {
  const cluster = await startCluster()
  const one = await cluster.broker({ queueMax: 30 })
  const slow = await (await one.connect('slow', {}, ['publish'])).subscribe('$share/g/a/b', 2)
  await sendBurst(one, { count: 400, bytes: 10, qos })
  const other = await (await one.connect('other')).subscribe('$share/g/a/b', 2)
  await slow.disconnect()
  await sleep(backlogLimits.absenceMs - 5_000)
  expect(other.payloads).toEqual([])
  await sleep(2 * backlogLimits.absenceMs)
  expect(other.payloads).toHaveLength(moved)
  const back = await one.connect('slow')
  await sleep(2_000)
  const received = [...other.payloads, ...back.payloads]
  expect([received.length, new Set(received).size]).toEqual([400, 400])
})

test('workers that restart one after another lose no job', async () => {
  const [one] = await (await startCluster()).brokers({ queueMax: 30 })
  const first = await (await one.connect('first', {}, ['publish'])).subscribe('$share/g/a/b', 1)
  await sendBurst(one, { count: 1_500, bytes: 10, qos: 1 })
  const second = await (await one.connect('second', {}, ['publish'])).subscribe('$share/g/a/b', 1)
  first.socket.destroy()
  second.socket.destroy()
  const restarted = [await one.connect('first'), await one.connect('second')]
  await sleep(5_000)
  expect(new Set(restarted.flatMap(({ payloads }) => payloads)).size).toBe(1_500)
})

test('a job that one queue refuses and another accepts is not counted as dropped', async () => {
  const cluster = await startCluster()
  const [one, two] = await cluster.brokers({ queueMax: 10 })
  for (const id of ['w1', 'w2']) await (await (await one.connect(id)).subscribe('$share/g/a/b', 1)).disconnect()
  await (await (await one.connect('w1')).subscribe('x', 1)).disconnect()
  await sleep(backlogLimits.absenceMs)
  const source = await two.connect('source')
  source.send(publish('first'), publish('second'))
  await source.expect('puback', 2)
  source.send(...Array.from({ length: 9 }, () => publish('other', 1, { topic: 'x' })))
  await source.expect('puback', 11)
  // The broker still believes that both queues are almost empty.
  source.send(...Array.from({ length: 8 }, () => publish('job')))
  await source.expect('puback', 19)
  const queues = await Promise.all(['w1', 'w2'].map(async (id) => (await cluster.session(id))?.qos12))
  expect(queues.map((queue) => [queue?.count, queue?.dropped])).toEqual([
    [10, 0],
    [9, 0],
  ])
})

test('an operator can pass the jobs of a session on', async () => {
  const cluster = await startCluster()
  const one = await cluster.broker()
  await (await (await one.connect('gone')).subscribe('$share/g/a/b', 1)).disconnect()
  await sendBurst(one, { count: 600, bytes: 10, qos: 1 })
  const heir = await (await one.connect('heir')).subscribe('$share/g/a/b', 1)
  const { state, mq } = cluster.access()
  await handOverJobs('gone', await state.inboxes.getSession({ tenant, client: 'gone' }), {
    tenant,
    state,
    mq,
    overflowed() {},
  })
  expect([await countInOrder(heir), (await cluster.session('gone'))?.qos12?.count]).toEqual([600, 0])
})

test.each(['attached', 'detached'])(
  'a scan lowers the raised queueMax of a stored session that is %s',
  async (state) => {
    const cluster = await startCluster()
    const { inboxes } = cluster.access().state
    await inboxes.attach({ tenant, client: 'c', broker: 'gone', queueMax: QUEUE_MAX_RAISE + 7 })
    if (state === 'detached') await inboxes.detach({ tenant, client: 'c' })
    await cluster.broker()
    await sleep(3 * backlogLimits.absenceMs)
    expect(await cluster.session('c')).toMatchObject({ queueMax: 7, detachedMs: expect.any(Number) })
  },
)

test('a scan does not take a high queueMax for a raised one', async () => {
  const [cluster, queueMax] = [await startCluster(), 1.5 * QUEUE_MAX_RAISE]
  const one = await cluster.broker({ queueMax })
  await one.connect('clean', { clean: true })
  await (await one.connect('away')).disconnect()
  await sleep(2 * backlogLimits.absenceMs)
  expect([(await cluster.session('clean'))?.version?.mod, (await cluster.session('away'))?.queueMax]).toEqual([
    0,
    queueMax,
  ])
})

test('a changed queueMax reaches a session when it reconnects', async () => {
  const cluster = await startCluster()
  await (await (await cluster.broker({ queueMax: 7 })).connect('c')).disconnect()
  await (await cluster.broker()).connect('c')
  expect((await cluster.session('c'))?.queueMax).toBe(1_000)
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
