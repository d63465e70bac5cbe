/** Bursts of real sizes between two brokers. */
import { expect } from '@jest/globals'
import { sleep, test } from '@base-kv/sim/stores'
import { countInOrder, sendBurst } from './bursts.ts'
import { lasting, startCluster } from './failing-brokers.ts'

const MIB = 1024 * 1024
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

test('a stalled subscriber leaves half of the pool to others, and returns its share when it leaves', async () => {
  const one = await (await startCluster()).broker({ queueMax: 1 })
  const dropped: string[] = []
  one.events.overflowed = (id, limit) => void (limit === 'memory' && dropped.push(id))
  const stall = async (id: string, count: number, keptMib: number) => {
    const client = await (await one.connect(id, {}, ['publish'])).subscribe(id, 1)
    // It fills the queue, and the others fill the window.
    await sendBurst(one, { count: 30, bytes: 10, qos: 1, topic: id })
    await sendBurst(one, { count, bytes: MIB, qos: 1, topic: id })
    await sleep(100)
    expect(dropped.splice(0)).toEqual(Array(count - keptMib).fill(id))
    return client
  }
  for (const { socket } of [await stall('first', 170, 16 + 128), await stall('second', 100, 16 + 64)]) socket.destroy()
  await sleep(100)
  // The messages that they had kept in memory are lost now.
  expect(dropped.splice(0)).toHaveLength(16 + 128 + 16 + 64)
  await stall('third', 170, 16 + 128)
})
