/**
 * The numbered statements of MQTT 5 on packets and connections.
 * docs/internals/mqtt.md#conformance lists the exceptions.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { MESSAGE_BYTES_MAX, Reason, reasonError } from '@base-kv/mqtt-engine'
import { test } from '@base-kv/sim/stores'
import {
  exchange,
  messages,
  outcome,
  send,
  settle,
  subscribeAll,
  unsubscribe,
} from '../../../mqtt/mqtt-engine/test/exchanges.ts'
import {
  CLEAN,
  connect5,
  field,
  fixedHeader,
  PASSWORD,
  properties,
  raw,
  uint16,
  WILL,
  WILL_QOS_1,
  WILL_QOS_2,
  WILL_RETAIN,
} from '../../../mqtt/mqtt-engine/test/raw-packets.ts'
import { INCOMING_MAX, type ServerOptions } from '../src/server/server-types.ts'
import { publish, startServices, subscribe } from './servers.ts'

const start = async (options: Partial<ServerOptions> = {}) => (await startServices()).broker(options)
const v5 = (own: object = {}, more: object = {}) => ({ protocolVersion: 5, properties: own, ...more })
const lasting = v5({ sessionExpiryInterval: 60 })
const will = { topic: 'will', payload: 'gone' }
const [ID, NONE, PING] = [uint16(7), properties(), raw(0xc0)]
const BAD_STRINGS = ['6180', '61eda080', '610062'].map((hex) => field(Buffer.from(hex, 'hex')))
const publishWith = (...parts: Parameters<typeof properties>) => raw(0x30, 'a', properties(...parts))
const connectWith = (...parts: Parameters<typeof properties>) => connect5(CLEAN, properties(...parts), 'c')

describe('CONNECT', () => {
  test.each<[string, number, Buffer[]]>([
    ['3.1.2-3: the reserved flag', 0x81, [connect5(1, NONE, 'c')]],
    ['3.1.2-9: a missing will field', 0x81, [connect5(WILL, NONE, 'c'), connect5(WILL, NONE, 'c', NONE, 't')]],
    [
      '3.1.2-11, 3.1.2-12, 3.1.2-13: invalid will flags',
      0x81,
      [
        connect5(WILL_QOS_1, NONE, 'c'),
        connect5(WILL_RETAIN, NONE, 'c'),
        connect5(WILL | WILL_QOS_1 | WILL_QOS_2, NONE, 'c', NONE, 't', 'm'),
      ],
    ],
    [
      '3.1.2-16, 3.1.2-19, 3.1.3-3: fields that differ from the flags',
      0x81,
      [connect5(0, NONE, 'c', 'user'), connect5(PASSWORD, NONE, 'c'), connect5(0, NONE)],
    ],
    ['1.5.4-1, 1.5.4-2, 3.1.3-4: an invalid client ID', 0x81, BAD_STRINGS.map((text) => connect5(0, NONE, text))],
    [
      '3.1.4-1: a foreign or truncated property',
      0x81,
      [
        connectWith(0x23, ID),
        connectWith(0x18, ID, ID),
        connectWith(0x11, ID),
        connect5(WILL, NONE, 'c', properties(0x11, ID, ID), 't', 'm'),
      ],
    ],
    [
      '3.1.4-1: a repeated property or an invalid value',
      0x82,
      [
        connectWith(0x21, ID, 0x21, ID),
        connectWith(0x21, 0, 0),
        connectWith(0x27, 0, 0, 0, 0),
        connectWith(0x17, 2),
        connectWith(0x19, 2),
        connectWith(0x16, 'data'),
      ],
    ],
    ['3.1.3-8: a client ID over the limit', 0x85, [connect5(0, NONE, 'c'.repeat(1_025))]],
    ['3.1.4-2: a will on a reserved topic', 0x87, [connect5(WILL, NONE, 'c', NONE, '$SYS/x', 'm')]],
    [
      '4.12.0-1: enhanced authentication',
      0x8c,
      [connectWith(0x15, 'SCRAM-SHA-1'), connectWith(0x15, '', 0x16, 'data')],
    ],
    [
      '4.7.0-1, 4.7.3-1: an invalid will topic',
      0x90,
      ['', 'a/#'].map((topic) => connect5(WILL, NONE, 'c', NONE, topic, 'm')),
    ],
    ['3.1.2-24, 3.2.0-1: a Maximum Packet Size below that of CONNACK', 0x95, [connectWith(0x27, 0, 0, 0, 8)]],
  ])('3.1.4-6, 3.2.2-6, 3.2.2-7, 3.14.0-1, %s: refused with reason code %i', async (_name, code, packets) => {
    const at = await start()
    const watcher = await (await at.connect('watcher')).subscribe('#', 0)
    for (const packet of packets) {
      const client = await exchange(at.open(5), packet, publishWith(), PING)
      expect(outcome(client)).toBe(`connack 0x${code.toString(16)}, closed`)
      expect(client.received[0]?.sessionPresent).toBe(false)
    }
    expect(messages(watcher)).toEqual([])
  })

  test('3.1.4-2, 3.2.2-8, 3.2.2-19: a refusal has a reason string if that fits', async () => {
    const at = await start()
    at.faults.around = () => Promise.reject(new KvError('TryLater', 'no leader'))
    expect((await at.connect('c', v5())).received).toMatchObject([{ reasonCode: 0x88 }])
    at.permissions.authenticate = () => Promise.reject(reasonError(Reason.badCredentials, 'wrong\npassword'))
    const [told, small] = [await at.connect('c', v5()), await at.connect('c', v5({ maximumPacketSize: 10 }))]
    expect(told.received).toMatchObject([{ reasonCode: 0x86, properties: { reasonString: 'wrong?password' } }])
    expect(small.received).toMatchObject([{ reasonCode: 0x86, length: 3 }])
  })

  test('3.1.2-28, 3.1.4-5, 3.2.0-1, 3.2.0-2, 3.12.4-1, 4.12.0-6: CONNACK comes first and announces the limits', async () => {
    const own = properties(0x19, 1, 0x26, 'a', '1', 0x26, 'a', '2')
    const client = await exchange((await start()).open(5), connect5(PASSWORD, own, 'c', 'token'), PING)
    expect(outcome(client)).toBe('connack, pingresp, open')
    expect(client.received[0]?.properties).toEqual({
      receiveMaximum: INCOMING_MAX,
      maximumPacketSize: MESSAGE_BYTES_MAX,
      topicAliasMaximum: 64,
    })
  })

  test('3.1.3-6, 3.1.3-7, 3.2.2-16: an assigned client ID is new, and names the session', async () => {
    const at = await start()
    const hello = connect5(0, properties(0x11, 0, 0, 0, 60), '')
    const clients = [await exchange(at.open(5), hello), await exchange(at.open(5), hello)]
    const ids = clients.map(({ received }) => received[0]?.properties?.['assignedClientIdentifier'] as string)
    expect(new Set(ids).size).toBe(2)
    expect((await at.connect(ids[0]!, lasting)).received[0]?.sessionPresent).toBe(true)
    await settle()
    expect(clients.map(outcome)).toEqual(['connack, disconnect 0x8e, closed', 'connack, open'])
  })

  test('3.1.2-4, 3.1.2-5, 3.1.2-6, 3.1.2-23, 3.1.4-4, 3.2.2-2, 3.2.2-3: Clean Start concerns only the earlier session', async () => {
    const [one, two] = await (await startServices()).twoBrokers()
    const pub = await one.connect('pub')
    const visit = async (at: typeof one, clean: boolean, filter: string) => {
      await send(pub, publish('x', 1, { topic: 'a' }), publish('x', 1, { topic: 'b' }))
      const client = await send(await at.connect('c', { ...lasting, clean }), subscribe(filter, 1))
      await client.disconnect()
      return [client.received[0]?.sessionPresent, ...messages(client)]
    }
    expect(await visit(one, false, 'a')).toEqual([false])
    expect(await visit(two, false, 'a')).toEqual([true, 'a=x q1'])
    expect(await visit(one, true, 'b')).toEqual([false])
    expect(await visit(two, false, 'b')).toEqual([true, 'b=x q1'])
  })

  test.each([
    [0, 2, undefined],
    [5, 2, undefined],
    [2, 60, 2],
    [2, 0, 2],
  ])(
    '3.1.2-22, 3.2.2-22: with a limit of %i s, Keep Alive %i ends in DISCONNECT and the will',
    async (max, keepalive, told) => {
      const at = await start({ keepAliveMaxSeconds: max })
      const watcher = await (await at.connect('watcher')).subscribe('will', 0)
      const client = await at.connect('c', v5({}, { keepalive, will }))
      expect(client.received[0]?.properties?.['serverKeepAlive']).toBe(told)
      await sleep(2_900)
      expect(outcome(client)).toBe('connack, open')
      await sleep(400)
      expect([outcome(client), watcher.payloads]).toEqual(['connack, disconnect 0x8d, closed', ['gone']])
    },
  )
})

describe('4.13.1-1, 4.13.2-1: a violation gets DISCONNECT, and publishes the will', () => {
  test.each<[string, number, Buffer[]]>([
    [
      '2.1.3-1, 3.6.1-1, 3.8.1-1, 3.10.1-1, 3.14.1-1, 3.15.1-1: reserved flags',
      0x81,
      [raw(0x41, ID), raw(0x60, ID), raw(0x80, ID, NONE, 'a', 0), raw(0xa0, ID, NONE, 'a'), raw(0xe1), raw(0xf1)],
    ],
    ['a length of five bytes', 0x81, [Buffer.from([0x30, 0x80, 0x80, 0x80, 0x80, 0])]],
    ['2.2.2-1: no property length', 0x81, [raw(0x30, 'a'), raw(0x32, 'a', ID), raw(0x82, ID), raw(0xa2, ID)]],
    [
      'truncated fields',
      0x81,
      [
        raw(0x30, 'a', 5, 1, 1),
        raw(0x30, 'a', 0x80),
        publishWith(0x02, ID),
        publishWith(0x26, 'name'),
        publishWith(0x09, 0, 9),
        raw(0x40, 1),
        raw(0x40, ID, 0, 1),
        raw(0x82, ID, NONE, 'a'),
      ],
    ],
    ['bytes after the properties', 0x81, [raw(0x40, ID, 0, NONE, 0), raw(0xe0, 0, NONE, 0), raw(0xc0, 0)]],
    [
      'an unknown or foreign property',
      0x81,
      [
        publishWith(0, 0),
        publishWith(0x7f, 0),
        publishWith(0x11, ID, ID),
        raw(0xa2, ID, properties(0x0b, 1), 'a'),
        raw(0x40, ID, 0, properties(0x01, 1)),
      ],
    ],
    ['1.5.5-1: a property identifier of two bytes', 0x81, [publishWith(0x81, 0, 1), publishWith(0xa6, 0, 'a', 'b')]],
    [
      '1.5.4-1, 1.5.4-2, 1.5.7-1, 3.3.2-1, 3.3.2-13, 3.3.2-19, 3.8.3-1, 3.10.3-1: an invalid string',
      0x81,
      BAD_STRINGS.flatMap((text) => [
        raw(0x30, text, NONE),
        publishWith(0x03, text),
        publishWith(0x08, text),
        publishWith(0x26, text, 'v'),
        publishWith(0x26, 'n', text),
        raw(0x82, ID, NONE, text, 0),
        raw(0xa2, ID, NONE, text),
      ]),
    ],
    ['3.3.1-4: QoS 3', 0x81, [raw(0x36, 'a', ID, NONE)]],
    ['3.3.4-6: a Subscription Identifier in PUBLISH', 0x81, [publishWith(0x0b, 1)]],
    [
      '3.4.2-1, 3.5.2-1, 3.6.2-1, 3.7.2-1, 3.14.2-1: an unknown reason code',
      0x81,
      [...[0x40, 0x50, 0x62, 0x70].map((type) => raw(type, ID, 3)), raw(0xe0, 3)],
    ],
    [
      '3.8.3-5: invalid subscription options',
      0x81,
      [0x40, 0x80, 0x30, 3].map((options) => raw(0x82, ID, NONE, 'a', options)),
    ],
    [
      '3.1.0-2, 4.12.0-7: CONNECT, AUTH or a server packet',
      0x82,
      [connectWith(), raw(0xf0), raw(0xf0, 0x19, NONE), raw(0x20, 0, 0, NONE), raw(0xd0)],
    ],
    ['2.2.1-3: packet identifier 0', 0x82, [raw(0x32, 'a', 0, 0, NONE), raw(0x82, 0, 0, NONE, 'a', 0)]],
    ['3.3.1-2: DUP at QoS 0', 0x82, [raw(0x38, 'a', NONE)]],
    [
      'a repeated property or an invalid value',
      0x82,
      [
        publishWith(0x03, 'a', 0x03, 'a'),
        publishWith(0x01, 2),
        raw(0x82, ID, properties(0x0b, 0), 'a', 0),
        raw(0x82, ID, properties(0x0b, 1, 0x0b, 2), 'a', 0),
      ],
    ],
    ['3.3.2-14: a wildcard in the Response Topic', 0x82, [publishWith(0x08, 'a/+'), publishWith(0x08, '#')]],
    ['4.7.3-1: no topic, and no known alias', 0x82, [raw(0x30, '', NONE), raw(0x30, '', properties(0x23, ID))]],
    ['3.8.3-2, 3.10.3-2: no filter', 0x82, [raw(0x82, ID, NONE), raw(0xa2, ID, NONE)]],
    ['3.8.3-4: No Local on a shared subscription', 0x82, [raw(0x82, ID, NONE, '$share/g/a', 4)]],
    ['DISCONNECT extends a session that had no expiry interval', 0x82, [raw(0xe0, 0, properties(0x11, ID, ID))]],
    [
      '4.7.1-1, 4.7.1-2, 4.7.3-1: an invalid filter',
      0x8f,
      ['', 'a#', '#/a', 'a+', '$share/g+/a'].map((filter) => raw(0x82, ID, NONE, filter, 0)),
    ],
    ['3.3.2-2, 4.7.0-1: a wildcard in the topic', 0x90, [raw(0x30, 'a/+', NONE), raw(0x32, '#', ID, NONE)]],
    ['3.3.2-8, 3.3.2-9: a Topic Alias out of range', 0x94, [publishWith(0x23, 0, 0), publishWith(0x23, 0, 65)]],
    [
      '3.2.2-15: a packet over the Maximum Packet Size',
      0x95,
      [0x30, 0x32, 0x82].map((type) => fixedHeader(type, 2 * MESSAGE_BYTES_MAX)),
    ],
  ])('%s: reason code %i', async (_name, code, packets) => {
    const at = await start()
    const watcher = await (await at.connect('watcher', { clean: true })).subscribe('#', 0)
    const run = async (packet: Buffer, n: number) =>
      outcome(await exchange(await at.connect(`c${n}`, v5({}, { will })), packet, publishWith()))
    expect(await Promise.all(packets.map(run))).toEqual(
      packets.map(() => `connack, disconnect 0x${code.toString(16)}, closed`),
    )
    expect(messages(watcher)).toEqual(packets.map(() => 'will=gone q0'))
  })
})

test('acknowledgements are read in their short and long forms', async () => {
  const client = await (await start()).connect('c', v5())
  const why = properties(0x1f, 'why', 0x26, 'a', 'b')
  await exchange(client, raw(0x62, ID), raw(0x62, ID, 0x92), raw(0x62, ID, 0, NONE), raw(0x62, ID, 0, why))
  expect(outcome(client)).toBe('connack, pubcomp, pubcomp, pubcomp, pubcomp, open')
})

describe('DISCONNECT', () => {
  test.each<[string, Buffer, string[]]>([
    ['without a reason code', raw(0xe0), []],
    ['with reason code 0', raw(0xe0, 0), []],
    ['with properties', raw(0xe0, 0, properties(0x1f, 'bye', 0x11, 0, 0, 0, 0)), []],
    ['that asks for the will', raw(0xe0, 4), ['gone']],
    ['with an error', raw(0xe0, 0x80, NONE), ['gone']],
  ])('3.1.2-8, 3.1.2-10, 3.14.4-3: the will after a DISCONNECT %s', async (_name, packet, expected) => {
    const at = await start()
    const watcher = await (await at.connect('watcher')).subscribe('#', 0)
    const client = await exchange(await at.connect('c', v5({}, { will })), packet, publishWith())
    expect([outcome(client), watcher.payloads]).toEqual(['connack, closed', expected])
  })

  test.each([v5(), lasting])(
    '3.1.4-3: takeover at the same, another or an unresponsive broker (%j)',
    async (options) => {
      const [one, two] = await (await startServices()).twoBrokers()
      const clients = [
        await one.connect('c', options),
        await one.connect('c', options),
        await two.connect('c', options),
      ]
      await settle()
      two.faults.isDeaf = true
      await one.connect('c', options)
      await send(clients[2]!, publish('stale'))
      expect(clients.map(outcome)).toEqual(clients.map(() => 'connack, disconnect 0x8e, closed'))
    },
  )

  test('3.14.2-2, 3.14.2-3, 3.14.4-1, 3.14.4-2: shutdown is announced to MQTT 5 clients only', async () => {
    const at = await start()
    const clients = [
      await at.connect('a', lasting),
      await at.connect('b', v5({ maximumPacketSize: 20 })),
      await at.connect('old'),
    ]
    await at.server.close()
    await settle()
    expect(clients.map(outcome)).toEqual([
      'connack, disconnect 0x8b, closed',
      'connack, disconnect 0x8b, closed',
      'connack 0, closed',
    ])
    expect(clients.map(({ received }) => received[1]?.properties)).toEqual([
      { reasonString: 'the broker is shutting down' },
      undefined,
      undefined,
    ])
  })

  test('a transient failure gives "server busy" instead of an acknowledgement', async () => {
    const at = await start()
    const client = await at.connect('c', lasting)
    at.faults.aroundRoutes = () => Promise.reject(new KvError('TryLater', 'no leader'))
    expect(outcome(await send(client, publish('x')))).toBe('connack, disconnect 0x89, closed')
  })

  test.each([v5(), lasting])("3.3.4-7: QoS 2 messages over the server's Receive Maximum (%j)", async (options) => {
    const client = await (await start()).connect('c', options, ['pubrec'])
    client.send(...Array.from({ length: INCOMING_MAX + 1 }, () => publish('x', 2)))
    await client.closed()
    expect([client.all('pubrec').length, client.received.at(-1)?.reasonCode]).toEqual([INCOMING_MAX, 0x93])
  })
})

describe('reason codes', () => {
  test.each<[string, object, boolean]>([
    ['by default', {}, true],
    ['3.1.2-29: not without Request Problem Information', { requestProblemInformation: false }, false],
    ['3.4.2-2, 3.5.2-2, 3.9.2-1: not above the Maximum Packet Size', { maximumPacketSize: 20 }, false],
  ])('a refusal has a reason string %s', async (_name, own, hasString) => {
    const at = await start()
    at.permissions.mayPublish = at.permissions.maySubscribe = () => false
    const client = await send(await at.connect('c', v5(own)), publish('x', 1), publish('x', 2), subscribe('a', 1))
    expect(outcome(client)).toBe('connack, puback 0x87, pubrec 0x87, suback, open')
    expect(client.received.slice(1).map((one) => one.properties !== undefined)).toEqual([
      hasString,
      hasString,
      hasString,
    ])
  })

  test.each([v5(), lasting])(
    '3.8.4-6, 3.8.4-7, 3.9.3-1, 3.9.3-2, 3.10.4-6, 3.11.3-1, 3.11.3-2: one code for each filter (%j)',
    async (options) => {
      const at = await start()
      at.permissions.maySubscribe = (_client, filter) => filter !== 'secret'
      const client = await at.connect('c', options)
      await send(client, subscribeAll(['a', 2], ['secret', 1], ['b\n', 1], ['$share/g/a', 1], ['c', 0]))
      await send(client, unsubscribe('secret', 'a', 'b\n', '$share/g/a', '$share/h/a', 'a'))
      expect(client.received.slice(1).map(({ granted }) => granted)).toEqual([
        [2, 0x87, 0x8f, 1, 0],
        [0x11, 0, 0x11, 0, 0x11, 0x11],
      ])
    },
  )

  test('3.1.2-24: a SUBACK over the Maximum Packet Size ends the connection', async () => {
    const client = await (await start()).connect('c', v5({ maximumPacketSize: 20 }))
    await send(client, subscribeAll(...Array.from({ length: 20 }, (_, at): [string, number] => [`t${at}`, 0])))
    expect(outcome(client)).toBe('connack, disconnect 0x95, closed')
  })

  test('4.8.2-1, 4.8.2-2: a shared subscription needs a group and a filter', async () => {
    const filters = ['$share/', '$share/g', '$share/g/', '$share//a', '$share/+/a', '$share/#']
    const client = await (await start()).connect('c', v5())
    await send(client, subscribeAll(...filters.map((filter): [string, number] => [filter, 1])))
    expect(client.all('suback')[0]?.granted).toEqual(filters.map(() => 0x8f))
  })

  test('a broker without shared subscriptions says so', async () => {
    const client = await (
      await (await start({ sharedSubscriptions: false })).connect('c', v5())
    ).subscribe('$share/g/a', 1)
    expect(client.received).toMatchObject([{ properties: { sharedSubscriptionAvailable: false } }, { granted: [0x9e] }])
  })
})
