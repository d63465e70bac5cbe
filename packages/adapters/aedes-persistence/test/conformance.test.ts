/** The shared suite, and the cases that concern only aedes. */
import { expect } from '@jest/globals'
import { test } from '@base-kv/sim/stores'
import type { AedesOptions } from 'aedes'
import { Aedes } from './aedes.ts'
import { AedesPersistence } from '../src/index.ts'
import { CLEAN, connect, connect31, raw } from '../../../mqtt/mqtt-engine/test/raw-packets.ts'
import { socketPair } from '../../../mqtt/mqtt-engine/test/socket-pair.ts'
import { exchange, messages, outcome, send, settle, subscribeAll } from '../../../mqtt/mqtt-engine/test/exchanges.ts'
import { conformanceSuite } from '../../../mqtt/mqtt-engine/test/suites/conformance.ts'
import { publish, startHost, startServices } from './brokers.ts'

const start = async (options: AedesOptions = {}) => (await startServices()).broker({}, options)

conformanceSuite(startHost)

test.each<[string, AedesOptions]>([
  ['keepaliveLimit', { keepaliveLimit: 10 }],
  ['preConnect', { preConnect: (_client, _packet, done) => done(null, false) }],
])('3.2.2-6: a refusal by %s has no return code, and closes the connection', async (_name, options) => {
  expect(outcome(await exchange((await start(options)).open(), connect(CLEAN, 'c')))).toBe('closed')
})

test('preConnect may supply the client ID of a persistent session', async () => {
  const at = await start({ preConnect: (_client, packet, done) => done(null, Boolean((packet.clientId = 'given'))) })
  expect(outcome(await exchange(at.open(), connect(0, '')))).toBe('connack 0, open')
})

test('a server that got `handle` before `listen` is strict, and a broker without the adapter is unchanged', async () => {
  const persistence = new AedesPersistence({ endpoints: ['127.0.0.1:1'] })
  const { inboxes, routes, retained } = (await start()).persistence.state
  Object.assign(persistence.state, { inboxes, routes, retained })
  const isClosed = []
  for (const broker of [new Aedes({ persistence }), new Aedes()]) {
    const { handle } = broker
    await broker.listen()
    const [near, far] = socketPair()
    handle(far)
    near.resume().write(connect(CLEAN, 'c\0'))
    await settle()
    isClosed.push(near.destroyed)
    await new Promise<void>((resolve) => broker.close(resolve))
  }
  await persistence.destroy()
  expect(isClosed).toEqual([true, false])
})

test.each<[string, number, Buffer]>([
  ['3.1.2-2: MQTT 5', 1, raw(0x10, 'MQTT', 5, CLEAN, 0, 0, 0, 'c')],
  ['3.1.2-2: MQTT 5 with invalid properties', 1, raw(0x10, 'MQTT', 5, CLEAN, 0, 0, 2, 0xff, 0)],
  ['3.1.2-2: an MQTT 5 bridge', 1, raw(0x10, 'MQTT', 0x85, CLEAN, 0, 0, 'c')],
  ['3.1.3-9: a client ID over the limit of MQTT 3.1', 2, connect31(0, 'c'.repeat(24))],
])('%s gets return code %i', async (_name, code, packet) => {
  expect(outcome(await exchange((await start()).open(), packet, raw(0xc0)))).toBe(`connack ${code}, closed`)
})

test.each([false, true])(
  '3.8.4-5, 3.8.4-6, 3.9.3-2: SUBACK reports what authorizeSubscribe has granted (clean: %s)',
  async (clean) => {
    const at = await start({
      authorizeSubscribe(_client, asked, done) {
        if (asked.topic === 'refused') done(null, null)
        else if (asked.topic === 'code') done(null, { ...asked, qos: 128 as 0 })
        else done(null, asked.topic === 'changed' ? Object.assign(asked, { qos: 0 }) : { ...asked, qos: 1 })
      },
    })
    const topics = ['refused', 'code', 'changed', 'copied', '$share/g/shared', '$share/g/refused', 'refused']
    const pub = await at.connect('pub')
    const sub = await send(
      await at.connect('sub', { clean }),
      subscribeAll(...topics.map((topic): [string, number] => [topic, 2])),
    )
    expect(sub.all('suback')[0]?.granted).toEqual([128, 128, 0, 1, 1, 128, 128])
    for (const topic of ['refused', 'code', 'changed', 'copied', 'shared']) await send(pub, publish('x', 2, { topic }))
    expect(messages(sub)).toEqual(['changed=x q0', 'copied=x q1', 'shared=x q1'])
  },
)
