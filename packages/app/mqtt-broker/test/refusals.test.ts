/** A client learns of a refusal, which costs no other message, and a granted subscription delivers. */
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect } from '@jest/globals'
import { MESSAGE_BYTES_MAX } from '@base-kv/mqtt-engine'
import { test } from '@base-kv/sim/stores'
import * as mqtt from 'mqtt-packet'
import { inboxDefaults } from '../../../mqtt/inbox-store/src/index.ts'
import {
  exchange,
  messages,
  outcome,
  send,
  settle,
  subscribeAll,
  unsubscribe,
} from '../../../mqtt/mqtt-engine/test/exchanges.ts'
import { field, raw, uint16, WILL, WILL_QOS_1, WILL_RETAIN } from '../../../mqtt/mqtt-engine/test/raw-packets.ts'
import { type Broker, publish, startServices, subscribe } from './servers.ts'

const start = async (options = {}) => (await startServices()).broker(options)
const LARGE = Buffer.alloc(MESSAGE_BYTES_MAX + 1_000)
const CLIENTS = [
  ['a clean MQTT 3.1.1', { protocolVersion: 4, clean: true }],
  ['a persistent MQTT 3.1.1', { protocolVersion: 4 }],
  ['a clean MQTT 5', { protocolVersion: 5 }],
  ['a persistent MQTT 5', { protocolVersion: 5, properties: { sessionExpiryInterval: 60 } }],
] as const

const REFUSED: [string, object, number][] = [
  ['an unauthorized topic', { topic: 'secret' }, 0x87],
  ['a topic under $SYS', { topic: '$SYS/b1/heartbeat' }, 0x87],
  ["a group member's topic", { topic: '$shared/g/m/a' }, 0x87],
  ['a control character', { topic: 'a\u0001' }, 0x90],
  ['more levels than a broker takes', { topic: 'a/'.repeat(200) }, 0x90],
  ['more levels than the cluster stores', { topic: 'a/'.repeat(40), retain: true }, 0x90],
  ['a long topic', { topic: 'a'.repeat(65_535), retain: true }, 0x90],
  ['an oversized payload', { payload: LARGE, retain: true }, 0x97],
]

/** Uses up the one DISCONNECT that an MQTT 5 client gets for an oversized message. */
async function sendFirstOversized(at: Broker, id: string) {
  const client = await send(
    await at.connect(id, { protocolVersion: 5 }),
    publish('before', 1, { topic: '$other' }),
    publish(LARGE),
  )
  expect(outcome(client)).toBe('connack, puback, disconnect 0x95, closed')
}

describe.each(CLIENTS)('%s client', (_kind, options) => {
  const isV5 = options.protocolVersion === 5

  // Any other refusal closes an MQTT 3 connection.
  test.each(REFUSED.filter(([, , code]) => isV5 || code === 0x87))(
    'loses only the messages of a batch that have %s',
    async (_name, refused, code) => {
      const at = await start()
      at.permissions.mayPublish = (_client, topic) => topic !== 'secret'
      if (isV5) await sendFirstOversized(at, 'pub')
      const subs = [
        await (await at.connect('live', { clean: true })).subscribe('#', 2),
        await (await at.connect('queued')).subscribe('#', 2),
        await (await at.connect('member')).subscribe('$share/g/#', 2),
      ]
      const pub = await at.connect('pub', options)
      for (const qos of [0, 1, 2]) {
        await send(
          pub,
          publish(`before ${qos}`, qos, { retain: true }),
          publish('x', qos, refused),
          publish(`after ${qos}`, qos),
        )
      }
      for (const sub of subs)
        expect(sub.payloads).toEqual([0, 1, 2].flatMap((qos) => [`before ${qos}`, `after ${qos}`]))
      for (const cmd of ['puback', 'pubrec'])
        expect(pub.all(cmd).map(({ reasonCode = 0 }) => reasonCode)).toEqual([0, isV5 ? code : 0, 0])
      expect([pub.all('pubcomp').length, pub.socket.destroyed, at.discarded.length]).toEqual([isV5 ? 2 : 3, false, 3])
      expect((await send(await at.connect('late'), subscribe('#', 0))).payloads).toEqual(['before 2'])
    },
  )

  if (isV5)
    test.each([1, 2])('loses only the QoS %i message whose subscribers cannot be looked up', async (qos) => {
      const at = await start()
      const sub = await (await at.connect('sub')).subscribe('#', 2)
      const pub = await send(
        await at.connect('pub', options),
        publish('1', qos),
        publish('x', qos, { topic: 'a/'.repeat(40) }),
        publish('2', qos),
      )
      expect([sub.payloads, pub.socket.destroyed, at.discarded]).toEqual([['1', '2'], false, [0x90]])
    })

  if (isV5)
    test('may send an oversized message in pieces, for longer than its Keep Alive', async () => {
      const at = await start()
      const sub = await (await at.connect('sub')).subscribe('a/b', 1)
      const pub = await at.connect('pub', { ...options, keepalive: 2 })
      const packets = [publish('1'), publish(LARGE, 1, { dup: true }), publish('2')]
      const bytes = Buffer.concat(
        packets.map((one, n) => mqtt.generate({ ...one, messageId: n + 1 } as mqtt.Packet, options)),
      )
      // Byte by byte through both ends, which hold the headers.
      for (let from = 0; from < bytes.length;) {
        const to = from < 30 || from >= bytes.length - 30 ? from + 1 : Math.min(from + 100_000, bytes.length - 30)
        pub.socket.write(bytes.subarray(from, to))
        await sleep(to - from > 1 ? 1_000 : 20)
        from = to
      }
      await settle()
      expect([sub.payloads, pub.all('puback').map(({ messageId }) => messageId), at.discarded]).toEqual([
        ['1', '2'],
        [1, 2, 3],
        [0x95],
      ])
    })

  test('gets an answer for each filter, and keeps the valid ones', async () => {
    const at = await start()
    const bad = [
      'a\n',
      'a/'.repeat(200),
      '$shared/#',
      '$share/g',
      `$share/g/${'a/'.repeat(40)}`,
      `$share/${'g'.repeat(2_000)}/a`,
    ]
    const client = await at.connect('c', options)
    await send(client, subscribeAll(['first', 1], ...bad.map((filter): [string, number] => [filter, 1]), ['last', 1]))
    expect(client.all('suback')[0]?.granted?.map((code) => code >= 0x80)).toEqual([
      false,
      ...bad.map(() => true),
      false,
    ])
    await send(client, unsubscribe(...bad), ...['first', 'last'].map((topic) => publish(topic, 1, { topic })))
    expect([client.payloads, client.socket.destroyed]).toEqual([['first', 'last'], false])
  })

  test('unsubscribes from a filter that is listed with one over the limits', async () => {
    const stores = await startServices()
    const client = await (await (await stores.broker()).connect('c', options)).subscribe('a/b', 1)
    await send(client, unsubscribe('a/'.repeat(40), 'a/b', 'a'.repeat(2_000)), publish('x'))
    expect([client.all('unsuback').length, client.payloads, (await stores.session('c'))?.subscriptions ?? 0]).toEqual([
      1,
      [],
      0,
    ])
  })

  test.each([0, 1])(
    'gets QoS %i messages of a shared subscription on a $ topic, but not through a wildcard',
    async (qos) => {
      const at = await start()
      const filters = ['$share/g/$app/#', '$share/g/$app/x', '$oshare/g/$app/+', '$share/g/#', '$share/g/+/x']
      const subs = await Promise.all(
        filters.map(async (filter) => (await at.connect(filter, options)).subscribe(filter, 1)),
      )
      await send(await at.connect('pub'), publish('m', qos, { topic: '$app/x' }))
      const one = [`$app/x=m q${qos}`]
      expect(subs.map(messages)).toEqual([one, one, one, [], []])
    },
  )

  test('gets the messages of a shared subscription on $SYS', async () => {
    const [one, two] = await (await startServices()).twoBrokers()
    const sub = await send(
      await one.connect('sub', options),
      subscribeAll(['$share/g/$SYS/+/new/clients', 1], ['$share/g/$SYS/b2/heartbeat', 0]),
    )
    await two.connect('newcomer')
    await sleep(2_000)
    expect(messages(sub)).toEqual(['$SYS/b2/new/clients=newcomer q0', '$SYS/b2/heartbeat=b2 q0'])
  })
})

test.each([CLIENTS[1], CLIENTS[3]])('%s session is granted filters up to its limit', async (_kind, options) => {
  const at = await start()
  const { subscriptionsMax } = inboxDefaults
  const client = await (await at.connect('c', options)).subscribe('old', 0)
  const filters = [...Array.from({ length: subscriptionsMax + 5 }, (_, n) => `t${n}`), '$share/g/t0', 'old']
  client.send(subscribeAll(...filters.map((filter): [string, number] => [filter, 1])))
  const refused = options.protocolVersion === 5 ? 0x97 : 0x80
  expect((await client.expect('suback', 2))[1]?.granted).toEqual(
    filters.map((filter, n) => (n < subscriptionsMax - 1 || filter === 'old' ? 1 : refused)),
  )
  await send(client, ...['t0', `t${subscriptionsMax}`, 'old'].map((topic) => publish('x', 1, { topic })))
  expect(messages(client)).toEqual(['t0=x q1', 'old=x q1'])
  expect(
    (await at.state.routes.match({ tenant: 't', topics: ['t0'] })).routes?.filter(({ route }) => route?.group),
  ).toEqual([])
})

test('a discarded oversized message still defines its Topic Alias', async () => {
  const at = await start()
  await sendFirstOversized(at, 'pub')
  const sub = await (await at.connect('sub')).subscribe('#', 1)
  const aliased = (topic: string, payload: string | Buffer) =>
    publish(payload, 1, { topic, properties: { topicAlias: 1 } })
  const pub = await send(
    await at.connect('pub', { protocolVersion: 5 }),
    aliased('old', '1'),
    aliased('new', LARGE),
    aliased('', '2'),
  )
  expect([messages(sub), outcome(pub)]).toEqual([
    ['old=1 q1', 'new=2 q1'],
    'connack, puback, puback 0x97, puback, open',
  ])
})

test('an oversized message that is also malformed closes the connection', async () => {
  const at = await start()
  for (const packet of [
    raw(0x36, 'a', uint16(1), LARGE),
    raw(0x32, 'a', uint16(0), LARGE),
    raw(0x30, field(Buffer.of(0xff)), LARGE),
    raw(0x30, '#', LARGE),
  ]) {
    expect(outcome(await exchange(await at.connect('c'), packet))).toBe('connack 0, closed')
  }
})

test('disconnectOnRefusal closes MQTT 3 connections over a filter that exceeds a limit, but not MQTT 5 ones', async () => {
  const at = await start({ disconnectOnRefusal: true })
  const requests = [subscribe('a/'.repeat(40), 1), publish('x', 1, { topic: '$SYS/x' })]
  expect(outcome(await send(await at.connect('old'), ...requests))).toBe('connack 0, closed')
  expect(outcome(await send(await at.connect('new', CLIENTS[3][1]), ...requests))).toBe(
    'connack, suback, puback 0x87, open',
  )
})

describe.each([CLIENTS[0], CLIENTS[1]])('by default, %s client', (_kind, options) => {
  test.each(REFUSED.filter(([, , code]) => code !== 0x87))(
    'gets no acknowledgement for %s, and stays connected only at QoS 0',
    async (_name, refused) => {
      const at = await start()
      const sub = await (await at.connect('sub')).subscribe('#', 2)
      const outcomes: string[] = []
      for (const qos of [0, 1, 2]) {
        const packets = [publish(`before ${qos}`, qos), publish('x', qos, refused), publish(`after ${qos}`, qos)]
        outcomes.push(outcome(await send(await at.connect(`pub ${qos}`, options), ...packets)))
      }
      expect(outcomes).toEqual(['connack 0, open', 'connack 0, puback, closed', 'connack 0, pubrec, closed'])
      expect(sub.payloads).toEqual(['before 0', 'after 0', 'before 1', 'before 2'])
      expect([at.discarded.length, at.errors.length]).toEqual([1, 2])
    },
  )
})

describe('a Mosquitto bridge', () => {
  const topic = '$SYS/broker/connection/host.bridge/state'
  const hello = raw(0x10, 'MQTT', 0x84, WILL | WILL_QOS_1 | WILL_RETAIN, uint16(60), 'host.bridge', topic, '0')

  test('gets its own retained messages when it subscribes', async () => {
    const bridge = await exchange((await start()).open(), hello)
    expect((await send(bridge, publish('own', 1, { retain: true }), subscribe('a/b', 1))).payloads).toEqual(['own'])
  })

  test.each([true, false])('connects with its default will (may publish its state: %s)', async (mayPublish) => {
    const at = await start()
    at.permissions.mayPublish = (_client, name) => mayPublish || name !== topic
    const watcher = await send(await at.connect('watcher'), subscribeAll(['$SYS/broker/#', 1], ['a/b', 1]))
    const bridge = await send(
      await exchange(at.open(), hello),
      publish('1', 1, { topic, retain: true }),
      publish('data'),
    )
    expect(outcome(bridge)).toBe('connack 0, puback, puback, open')
    bridge.socket.destroy()
    await settle()
    expect(watcher.payloads).toEqual(mayPublish ? ['1', 'data', '0'] : ['data'])
    expect((await send(await at.connect('late'), subscribe(topic, 1))).payloads).toEqual(mayPublish ? ['0'] : [])
  })
})
