/** Bursts of real sizes between two brokers. */
import { expect } from '@jest/globals'
import { sleep, test } from '@base-kv/sim/stores'
import { countInOrder, sendBurst } from './bursts.ts'
import { lasting, startCluster } from './failing-brokers.ts'
import { publish } from './servers.ts'

const SESSIONS = {
  'clean MQTT 3': { clean: true },
  'persistent MQTT 3': {},
  'clean MQTT 5': lasting(0),
  'persistent MQTT 5': lasting(60),
}

type Case = [session: keyof typeof SESSIONS, count: number, bytes: number, qos: number]

test.each<Case>([
  ...Object.keys(SESSIONS).flatMap((session) => [0, 1, 2].map((qos) => [session, 3_000, 100, qos] as Case)),
  ['persistent MQTT 3', 30_000, 1_000, 1],
  ['persistent MQTT 3', 30_000, 1_000, 2],
  ['persistent MQTT 3', 4_000, 16_000, 2],
])('a prompt %s subscriber gets all of %i messages of %i bytes at QoS %i', async (session, count, bytes, qos) => {
  const [one, two] = await (await startCluster()).brokers()
  const client = await (await two.connect('c', SESSIONS[session])).subscribe('a/b', qos)
  await sendBurst(one, { count, bytes, qos })
  expect(await countInOrder(client)).toBe(count)
})

test('twelve subscribers, for whom a batch takes several writes, each get a burst in order', async () => {
  const [one, two] = await (await startCluster()).brokers({ queueMax: 300 })
  const subscribe = async (_: unknown, at: number) => (await two.connect(`c${at}`)).subscribe('a/b', 1)
  const clients = await Promise.all(Array.from({ length: 12 }, subscribe))
  await sendBurst(one, { count: 2_000, bytes: 10, qos: 1 })
  for (const client of clients) expect(await countInOrder(client)).toBe(2_000)
})

test.each([1, 2])('a client that never acknowledges one QoS %i message gets 33,000 more', async (qos) => {
  const [one, two] = await (await startCluster()).brokers()
  const client = await (await two.connect('c', {}, ['publish'])).subscribe('a/b', qos)
  ;(await one.connect('first')).send(publish('stuck', qos))
  const [stuck] = await client.expect('publish')
  client.ignores = []
  client.received.length = 0
  await sendBurst(one, { count: 33_000, bytes: 10, qos })
  await sleep(20_000)
  expect(client.all('publish').filter(({ messageId }) => messageId === stuck?.messageId)).toEqual([])
  expect([await countInOrder(client), two.errors]).toEqual([33_000, []])
})
