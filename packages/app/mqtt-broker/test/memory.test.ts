/** The messages that wait in a broker's memory have a total bound, which the slowest clients pay for. */
import { expect } from '@jest/globals'
import { sleep, test } from '@base-kv/sim/stores'
import { countInOrder, sendBurst } from './bursts.ts'
import { type FailingBroker, startCluster } from './failing-brokers.ts'

const KIB = 1024
/** A quarter of it, 1 MiB, is for messages. */
const memoryBytes = 4_096 * KIB
const clean = { clean: true }

const buffered = ({ server }: FailingBroker, ids: readonly string[]): number =>
  ids.reduce((sum, id) => sum + (server.find(id)?.buffered ?? 0), 0)

test('clients that do not read lose QoS 0 messages within the bound, and stay connected', async () => {
  const one = await (await startCluster()).broker({ memoryBytes })
  const lost = new Set<string>()
  one.events.overflowed = (id) => void lost.add(id)
  const ids = Array.from({ length: 5 }, (_, at) => `slow ${at}`)
  for (const id of ids) (await (await one.connect(id, clean)).subscribe(id, 0)).socket.pause()
  const prompt = await (await one.connect('prompt', clean)).subscribe('+', 0)
  for (let round = 0; round < 20; round++) {
    for (const topic of ids) await sendBurst(one, { count: 10, bytes: 4 * KIB, qos: 1, topic })
    expect(buffered(one, ids)).toBeLessThanOrEqual(1_024 / 4)
  }
  expect([prompt.payloads.length, [...lost].sort(), one.errors]).toEqual([1_000, ids.sort(), []])
})

test('the clean session that holds the most is disconnected, and not the one that needs room', async () => {
  const one = await (await startCluster()).broker({ memoryBytes })
  const stalled = await (await one.connect('stalled', clean, ['publish'])).subscribe('large', 1)
  await sendBurst(one, { count: 240, bytes: 4 * KIB, qos: 1, topic: 'large' })
  expect(stalled.socket.destroyed).toBe(false)
  const late = await (await one.connect('late', clean, ['publish'])).subscribe('small', 1)
  await sendBurst(one, { count: 100, bytes: 4 * KIB, qos: 1, topic: 'small' })
  expect([stalled.socket.destroyed, late.socket.destroyed, buffered(one, ['late'])]).toEqual([true, false, 80])
})

test('a payload counts once, however many clients wait for it, and no longer once they have it', async () => {
  const one = await (await startCluster()).broker({ memoryBytes })
  const clients = []
  for (let at = 0; at < 20; at++) clients.push(await (await one.connect(`c${at}`, clean)).subscribe('a/b', 1))
  for (let round = 0; round < 3; round++) {
    await sendBurst(one, { count: 100, bytes: 4 * KIB, qos: 1 })
    await sleep(1_000)
  }
  await (await one.connect('stalled', clean, ['publish'])).subscribe('large', 1)
  await sendBurst(one, { count: 240, bytes: 4 * KIB, qos: 1, topic: 'large' })
  expect([clients.map(({ payloads }) => payloads.length), one.errors]).toEqual([Array(20).fill(300), []])
})

test('persistent sessions lose nothing when their backlogs far exceed the bound', async () => {
  const one = await (await startCluster()).broker({ memoryBytes })
  const clients = []
  for (let at = 0; at < 10; at++) clients.push(await (await one.connect(`c${at}`, {}, ['publish'])).subscribe('a/b', 1))
  await sendBurst(one, { count: 300, bytes: 4 * KIB, qos: 1 })
  expect(one.server.queued).toBe(10 * 280)
  // This client takes the memory of their prefetch buffers.
  await (await one.connect('stalled', clean, ['publish'])).subscribe('large', 1)
  await sendBurst(one, { count: 240, bytes: 4 * KIB, qos: 1, topic: 'large' })
  await sleep(100)
  one.calls.length = 0
  await sleep(100)
  expect(one.calls).toEqual([])
  for (const client of clients) {
    client.ignores = []
    client.send(...client.all('publish').map(({ messageId }) => ({ cmd: 'puback', messageId })))
  }
  for (const client of clients) expect(await countInOrder(client)).toBe(300)
  expect(one.server.queued).toBe(0)
})
