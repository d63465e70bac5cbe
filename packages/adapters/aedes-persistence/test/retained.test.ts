/** The shared suite, and the cases that concern only aedes. */
import { promisify } from 'node:util'
import { expect, jest } from '@jest/globals'
import { sleep, test } from '@base-kv/sim/stores'
import { retainedSuite } from '../../../mqtt/mqtt-engine/test/suites/retained.ts'
import { type Broker, publish, startHost, startServices } from './brokers.ts'

const retain = (payload: string, qos = 1, topic = 'a/b') => publish(payload, qos, { retain: true, topic })
const subscriber = async (at: Broker, id: string, clean: boolean) =>
  (await at.connect(id, { clean })).subscribe('a/+', 2)

retainedSuite(startHost)

test("the application's subscribe listener can read retained messages", async () => {
  const stores = await startServices()
  const one = await stores.broker()
  const pub = await one.connect('pub')
  pub.send(retain('value'))
  await pub.expect('puback')
  let read: Promise<unknown[]> | undefined
  one.aedes.on('subscribe', () => (read = one.persistence.createRetainedStream('a/b').toArray()))
  const sub = await subscriber(one, 'sub', true)
  expect(await read).toHaveLength(1)
  expect(await sub.payloadsUpTo('value')).toEqual(['value'])
})

test('overridden retained methods are still called', async () => {
  const one = await (await startServices()).broker()
  const { persistence } = one
  const store = persistence.storeRetained.bind(persistence)
  const read = persistence.createRetainedStreamCombi.bind(persistence)
  persistence.storeRetained = (packet) => store({ ...packet, payload: `stored ${String(packet.payload)}` })
  persistence.createRetainedStreamCombi = (filters) => read(filters).filter(({ topic }) => topic !== 'a/a')
  const pub = await one.connect('pub')
  pub.send(retain('hidden', 1, 'a/a'), retain('value'))
  await pub.expect('puback', 2)
  jest.spyOn(persistence.state.retained, 'match').mockRejectedValueOnce(new Error('no leader'))
  const sub = await subscriber(one, 'sub', true)
  pub.send(publish('live'))
  expect(await sub.payloadsUpTo('live')).toEqual(['stored value', 'live'])
  expect(one.errors).toEqual(['no leader'])
})

test("the application's message expires in queues and as a retained message", async () => {
  const stores = await startServices()
  const one = await stores.broker()
  await (await subscriber(one, 'absent', false)).disconnect()
  for (const [topic, messageExpiryInterval] of [
    ['a/brief', 5],
    ['a/lasting', 600],
  ] as const) {
    const packet = { cmd: 'publish', topic, payload: topic, qos: 1, retain: true, dup: false } as const
    await promisify(one.aedes.publish)({ ...packet, properties: { messageExpiryInterval } })
  }
  await sleep(10_000)
  stores.inbox.time.nowMs = stores.retain.time.nowMs = Date.now()
  for (const sub of [await one.connect('absent', { clean: false }), await subscriber(one, 'new', true)]) {
    await sleep(1_000)
    expect(sub.all('publish').map(({ topic }) => topic)).toEqual(['a/lasting'])
  }
})
