/** The shared suite, and the cases that concern only aedes. */
import { readFileSync } from 'node:fs'
import { expect, jest } from '@jest/globals'
import { test } from '@base-kv/sim/stores'
import type { Client, PublishPacket } from 'aedes'
import { Aedes } from './aedes.ts'
import { TESTED_AEDES } from '../src/private-members.ts'
import { AedesPersistence } from '../src/index.ts'
import { MESSAGE_BYTES_MAX } from '@base-kv/mqtt-engine'
import { deliverySuite } from '../../../mqtt/mqtt-engine/test/suites/delivery.ts'
import { publish, startHost, startServices } from './brokers.ts'

const numbers = (count: number) => Array.from({ length: count }, (_, at) => String(at))

deliverySuite(startHost)

test('broker.publish refuses a message over the size limit', async () => {
  const { aedes } = await (await startServices()).broker()
  const large = publish(Buffer.alloc(MESSAGE_BYTES_MAX)) as PublishPacket
  expect(await new Promise((done) => aedes.publish(large, done))).toMatchObject({ code: 'BadRequest' })
})

test('each granted filter of a SUBSCRIBE is written once', async () => {
  const stores = await startServices()
  const one = await stores.broker()
  one.aedes.authorizeSubscribe = (_client, sub, done) =>
    setTimeout(done, Number(sub.topic) % 5, null, sub.topic === '0' ? null : sub)
  const client = await one.connect('c')
  const writes = jest.spyOn(one.persistence.state.inboxes, 'subscribe')
  client.send({ cmd: 'subscribe', subscriptions: numbers(600).map((topic) => ({ topic, qos: 1 })) })
  expect((await client.expect('suback'))[0]?.granted?.slice(0, 2)).toEqual([128, 1])
  expect(writes.mock.calls.flatMap(([request]) => request.subscriptions)).toHaveLength(599)
})

test('hooks can be chained', async () => {
  const stores = await startServices()
  const one = await stores.broker()
  const hooks = one.aedes as unknown as Record<string, (...args: unknown[]) => unknown>
  const called = new Set<string>()
  for (const name of [
    'preConnect',
    'authenticate',
    'authorizePublish',
    'authorizeSubscribe',
    'authorizeForward',
    'published',
  ]) {
    const previous = hooks[name]!.bind(hooks)
    hooks[name] = (...args) => called.add(name) && previous(...args)
  }
  const client = await (await one.connect('c')).subscribe('$share/g/a/b', 1)
  client.send(publish('0'))
  await client.expect('puback')
  client.send(publish('1'))
  expect(await client.payloadsUpTo('1')).toEqual(['0', '1'])
  expect(called.size).toBe(6)
})

test.each([false, true])('client.publish reaches one client and emits ack (clean: %s)', async (clean) => {
  const stores = await startServices()
  const one = await stores.broker()
  one.aedes.on('clientReady', (client) => client.publish(publish('hello') as PublishPacket, () => {}))
  const acked = new Promise<Client>((resolve) => one.aedes.on('ack', (_packet, client) => resolve(client)))
  expect(await (await one.connect('c', { clean })).payloadsUpTo('hello')).toEqual(['hello'])
  expect((await acked).id).toBe('c')
})

test('sessionExpirySeconds may be a numeric string', async () => {
  const stores = await startServices()
  const one = await stores.broker({ sessionExpirySeconds: '3600' as never })
  await one.connect('c')
  expect((await stores.session('c'))?.expirySeconds).toBe(3600)
})

test.each<[string, unknown, string]>([
  ['version', '1.4.0', 'has not been tested'],
  ['maxSubscriptions', 10, 'option maxSubscriptions'],
  ['maximumPacketSize', 100, 'option maximumPacketSize'],
  ['version', '3.0.0', 'has not been tested'],
  ['unregisterClient', undefined, 'broker.unregisterClient'],
  ['handle', () => ({ close() {} }), 'client._eos'],
])('start fails if aedes has an unexpected %s', async (name, value, message) => {
  const persistence = new AedesPersistence({ endpoints: ['127.0.0.1:1'] })
  await expect(Object.defineProperty(new Aedes({ persistence }), name, { value }).listen()).rejects.toThrow(message)
  await persistence.destroy()
})

test('the hint names the peer dependency', () => {
  const manifest = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'))
  expect(manifest.peerDependencies).toEqual({ aedes: TESTED_AEDES })
})
