/** The Message Expiry Interval, wherever a message waits. */
import { expect } from '@jest/globals'
import { sleep, test } from '@base-kv/sim/stores'
import { type FailingBroker, lasting, startCluster, type TestClient } from './failing-brokers.ts'
import { publish } from './servers.ts'

const expiring = (payload: string, messageExpiryInterval: number, more = {}) =>
  publish(payload, 1, { properties: { messageExpiryInterval }, ...more })
const intervalsOf = (client: TestClient) => client.all('publish').map((one) => one.properties?.messageExpiryInterval)

async function send(broker: FailingBroker, ...packets: object[]): Promise<void> {
  const publisher = await broker.connect('publisher', lasting(0))
  publisher.send(...packets)
  await publisher.expect('puback', packets.length)
}

test.each(['a/b', '$share/g/a/b'])(
  '[MQTT-3.3.2-5] [MQTT-3.3.2-6] messages queued for %s expire, or say what remains',
  async (to) => {
    const [one, two] = await (await startCluster()).brokers()
    await (await (await one.connect('new', lasting(300))).subscribe(to, 1)).disconnect()
    await (await (await one.connect('old')).subscribe(to.replace('/g/', '/h/'), 1)).disconnect()
    await send(one, expiring('short', 5), expiring('long', 60), publish('lasting'))
    one.kill()
    await sleep(10_000)
    const clients = [await two.connect('new', lasting(300)), await two.connect('old')]
    for (const client of clients) expect(await client.payloadsUpTo('lasting')).toEqual(['long', 'lasting'])
    expect(intervalsOf(clients[0]!)).toEqual([50, undefined])
  },
)

test('[MQTT-3.3.2-5] [MQTT-3.3.2-6] a retained message expires, and does not uncover its predecessor', async () => {
  const [one, two] = await (await startCluster()).brokers()
  await send(one, publish('replaced', 1, { retain: true }))
  await send(one, expiring('short', 5, { retain: true }), expiring('long', 60, { retain: true, topic: 'a/c' }))
  await sleep(10_000)
  const client = await (await two.connect('c', lasting(0))).subscribe('a/+', 1)
  await sleep(1_000)
  expect([client.payloads, intervalsOf(client)]).toEqual([['long'], [50]])
})

test('the interval of a will starts when it is published', async () => {
  const [one, two] = await (await startCluster()).brokers()
  for (const id of ['early', 'late'])
    await (await (await two.connect(id, lasting(300))).subscribe('a/b', 1)).disconnect()
  const properties = { willDelayInterval: 20, messageExpiryInterval: 10 }
  const client = await one.connect('c', lasting(300, { will: { topic: 'a/b', payload: 'gone', qos: 1, properties } }))
  client.socket.destroy()
  await sleep(24_500)
  const early = await two.connect('early', lasting(300))
  await sleep(6_000)
  const late = await two.connect('late', lasting(300))
  await sleep(1_000)
  expect([intervalsOf(early), late.payloads]).toEqual([[6], []])
})

test.each([0, 300])(
  '[MQTT-3.3.2-5] a message expires while it waits for Receive Maximum; session expiry %i',
  async (s) => {
    const [one, two] = await (await startCluster()).brokers()
    const fields = { protocolVersion: 5, properties: { sessionExpiryInterval: s, receiveMaximum: 1 } }
    // The first is retained, so that it takes the client's one place without being in the queue.
    await send(one, publish('first', 1, { retain: true }))
    const client = await (await two.connect('c', fields, ['publish'])).subscribe('a/b', 1)
    const [first] = await client.expect('publish')
    await send(one, expiring('short', 5), expiring('long', 60), expiring('short', 5), publish('lasting'))
    await sleep(10_100)
    client.ignores = []
    client.send({ cmd: 'puback', messageId: first?.messageId, reasonCode: 0 })
    expect(await client.payloadsUpTo('lasting')).toEqual(['first', 'long', 'lasting'])
    expect(intervalsOf(client)).toEqual([undefined, 50, undefined])
  },
)

test('expired messages make room in a full queue', async () => {
  const [one] = await (await startCluster()).brokers({ queueMax: 2 })
  await (await (await one.connect('c', lasting(300))).subscribe('a/b', 1)).disconnect()
  await send(one, expiring('short', 5), expiring('short', 5))
  await sleep(6_000)
  await send(one, publish('lasting'))
  expect(await (await one.connect('c', lasting(300))).payloadsUpTo('lasting')).toEqual(['lasting'])
})
