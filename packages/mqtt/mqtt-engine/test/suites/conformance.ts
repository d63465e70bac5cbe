/**
 * The numbered statements of MQTT 3.1.1 that bind a server.
 * docs/internals/mqtt.md#conformance lists the exceptions.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { currentSimulation, test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { CONNECT_BYTES_MAX } from '../../src/index.ts'
import {
  CLEAN,
  connect,
  connect31,
  field,
  fixedHeader,
  PASSWORD,
  raw,
  uint16,
  USER,
  WILL,
  WILL_QOS_1,
  WILL_QOS_2,
  WILL_RETAIN,
} from '../raw-packets.ts'
import { exchange, messages, outcome, send, settle, subscribeAll, unsubscribe } from '../exchanges.ts'
import { publish, subscribe } from '../test-client.ts'
import type { StartServices } from './host.ts'

const ID = uint16(7)
const PING = raw(0xc0)

const BAD_STRINGS = Object.values({
  'a stray continuation byte': '6180',
  'a truncated sequence': '61f09f98',
  'an overlong encoding': '61c0af',
  'a surrogate': '61eda080',
  'a surrogate pair': 'eda0bdedb880',
  'a code point above U+10FFFF': 'f4908080',
  'U+FFFD and an invalid byte': 'efbfbdff',
  'U+0000': '610062',
}).map((hex) => field(Buffer.from(hex, 'hex')))

const withBadStrings = (build: (text: Buffer) => Buffer): Buffer[] => BAD_STRINGS.map(build)
const withOtherFlags = (packet: Buffer): Buffer[] =>
  Array.from({ length: 15 }, (_, at) => Buffer.from([packet[0]! ^ (at + 1), ...packet.subarray(1)]))
const BAD_FILTERS = ['a#', '#a', 'a/b#', '#/a', 'a/#/b', '##', 'a+', '+a', 'a/+b', 'a/b+/c', '++', '$share/g/a#']

export function conformanceSuite(startServices: StartServices): void {
  const start = async () => (await startServices()).broker()

  describe('the first packet', () => {
    test.each<[string, Buffer[]]>([
      ['3.1.0-1: is not CONNECT', [PING, raw(0x30, 'a'), raw(0x82, ID, 'a', 0), raw(0xe0), raw(0x20, 0, 0), raw(0)]],
      ['3.1.0-1: announces another type', [fixedHeader(0x30, 1_000)]],
      [
        '3.1.4-1: announces more than a CONNECT can hold',
        [CONNECT_BYTES_MAX + 1, 2 ** 28 - 1].map((n) => fixedHeader(0x10, n)),
      ],
      ['2.2.2-1, 2.2.2-2: has reserved flags', withOtherFlags(connect(CLEAN, 'c'))],
      [
        '3.1.2-1: has an unknown protocol name',
        ['mqtt', 'MQTTT', ''].map((name) => raw(0x10, name, 4, CLEAN, 0, 0, 'c')),
      ],
      ['3.1.2-3: has the reserved connect flag', [connect(CLEAN | 1, 'c')]],
      ['3.1.2-9: lacks a will field', [connect(WILL, 'c'), connect(WILL, 'c', 'topic')]],
      ['3.1.2-11: has will fields without the flag', [connect(0, 'c', 'topic', 'message')]],
      [
        '3.1.2-13, 3.1.2-15: has will QoS or retain without a will',
        [WILL_QOS_1, WILL_QOS_2, WILL_RETAIN].map((flag) => connect(flag, 'c')),
      ],
      ['3.1.2-14: has will QoS 3', [connect(WILL | WILL_QOS_1 | WILL_QOS_2, 'c', 'topic', 'message')]],
      [
        '3.1.2-18, 3.1.2-20: has credentials without their flags',
        [connect(0, 'c', 'user'), connect(USER, 'c', 'user', 'pw')],
      ],
      ['3.1.2-19, 3.1.2-21: lacks announced credentials', [connect(USER, 'c'), connect(USER | PASSWORD, 'c', 'user')]],
      ['3.1.2-22: has a password without a user name', [connect(PASSWORD, 'c', 'pw'), connect(PASSWORD, 'c', '')]],
      ['3.1.3-3: has no client ID', [connect(CLEAN), Buffer.concat([connect(CLEAN), raw(0)])]],
      ['3.1.4-1: has trailing bytes, or is truncated', [connect(CLEAN, 'c', 0), raw(0x10, 'MQTT'), raw(0x10)]],
      ['1.5.3-1, 1.5.3-2, 3.1.3-4: has an invalid client ID', withBadStrings((text) => connect(CLEAN, text))],
      [
        '1.5.3-1, 1.5.3-2, 3.1.3-10: has an invalid will topic',
        withBadStrings((text) => connect(WILL, 'c', text, 'm')),
      ],
      ['1.5.3-1, 1.5.3-2, 3.1.3-11: has an invalid user name', withBadStrings((text) => connect(USER, 'c', text))],
      [
        '3.1.2-8, 4.7.1-1, 4.7.3-1: has a will that cannot be published',
        ['', '#', 'a/+', 'a\n', '/'.repeat(100)].map((topic) => connect(WILL, 'c', topic, 'm')),
      ],
    ])('%s: closed without CONNACK or authentication', async (_name, packets) => {
      let authenticated = 0
      const at = await start()
      at.hooks.mayConnect = () => ++authenticated > 0
      const clients = await Promise.all(packets.map((packet) => exchange(at.open(), packet)))
      expect(clients.map(outcome)).toEqual(packets.map(() => 'closed'))
      expect(authenticated).toBe(0)
    })

    test.each<[string, number, Buffer[]]>([
      [
        '3.1.2-2: an unknown level',
        1,
        [0, 2, 6, 0x86, 0xff].map((level) => raw(0x10, 'MQTT', level, CLEAN, 0, 0, 'c')),
      ],
      ['3.1.2-1: level 4 under the name of MQTT 3.1', 1, [raw(0x10, 'MQIsdp', 4, CLEAN, 0, 0, 'c')]],
      ['3.1.3-7, 3.1.3-8: a persistent session without a client ID', 2, [connect(0, '')]],
      ['3.1.3-9: a client ID over the limit', 2, [connect(0, 'c'.repeat(1_025))]],
      ['a refused user', 5, [connect(USER | WILL, 'known', 'a/b', 'will', 'intruder')]],
    ])('3.1.4-5, 3.2.2-4, 3.2.2-5, %s: return code %i, and nothing else is processed', async (_name, code, packets) => {
      const at = await start()
      at.hooks.mayConnect = (user) => user !== 'intruder'
      const known = await (await at.connect('known')).subscribe('a/b', 0)
      const codes: unknown[] = []
      at.hooks.connackSent = (returnCode) => codes.push(returnCode)
      for (const packet of packets) {
        const client = await exchange(at.open(), packet, raw(0x30, 'a/b'), PING)
        expect(outcome(client)).toBe(`connack ${code}, closed`)
        expect(client.received[0]?.sessionPresent).toBe(false)
      }
      expect(codes).toEqual(packets.map(() => code))
      expect(outcome(known)).toBe('connack 0, suback, open')
    })

    test('3.1.3-1, 3.1.3-5, 3.1.4-4, 3.2.0-1, 3.12.4-1: a valid CONNECT is answered first', async () => {
      const at = await start()
      const longest = field(Buffer.alloc(65_535, 0xff))
      for (const packet of [
        connect(0, 'a'),
        connect(0, '0123456789abcdefghijXYZ'),
        connect(0, '__proto__'),
        connect(0, 'é/+#\ufffd😀'),
        connect(USER | PASSWORD, 'empty', '', ''),
        connect(WILL | USER | PASSWORD, 'c'.repeat(1_024), 't'.repeat(65_535), longest, 'u'.repeat(65_535), longest),
      ]) {
        expect(outcome(await exchange(at.open(), packet, PING))).toBe('connack 0, pingresp, open')
      }
    })

    test('3.1.3-6: clients without an ID get different ones', async () => {
      const at = await start()
      const clients = [await exchange(at.open(), connect(CLEAN, '')), await exchange(at.open(), connect(CLEAN, ''))]
      expect(clients.map(outcome)).toEqual(['connack 0, open', 'connack 0, open'])
      expect(at.clientCount()).toBe(2)
    })
  })

  describe('4.8.0-1: a violation closes the connection, publishes the will and has no other effect', () => {
    const acks = [0x40, 0x50, 0x62, 0x70]
    test.each<[string, Buffer[]]>([
      ['3.1.0-2: a second CONNECT', [connect(CLEAN, 'c'), raw(0x10, 'MQTT', 5, CLEAN, 0, 0, 0, 'c')]],
      [
        'a reserved type or a server packet',
        [raw(0), raw(0xf0), raw(0x20, 0, 0), raw(0x90, ID, 0), raw(0xb0, ID), raw(0xd0)],
      ],
      ['a length of five bytes', [Buffer.from([0x30, 0x80, 0x80, 0x80, 0x80, 0])]],
      [
        '2.2.2-1, 2.2.2-2, 3.6.1-1: reserved flags',
        [...acks.map((type) => raw(type, ID)), PING].flatMap(withOtherFlags),
      ],
      [
        '3.8.1-1, 3.10.1-1, 3.14.1-1: reserved flags',
        [raw(0x82, ID, 'a', 0), raw(0xa2, ID, 'a'), raw(0xe0)].flatMap(withOtherFlags),
      ],
      [
        'trailing bytes',
        [
          ...acks.map((type) => raw(type, ID, 0)),
          raw(0xc0, 0),
          raw(0xe0, 0),
          raw(0x82, ID, 'a', 0, 0),
          raw(0xa2, ID, 'a', 0),
        ],
      ],
      [
        'truncated fields',
        [
          ...acks.map((type) => raw(type, 1)),
          raw(0x30),
          raw(0x30, 0, 9, 97),
          raw(0x32, 'a'),
          raw(0x34, 'a', 1),
          raw(0x82, ID, 'a'),
          raw(0x82, 1),
          raw(0xa2, 1),
        ],
      ],
      [
        '2.3.1-1: packet identifier 0',
        [
          raw(0x32, 'a', 0, 0),
          raw(0x34, 'a', 0, 0),
          raw(0x82, 0, 0, 'a', 0),
          raw(0xa2, 0, 0, 'a'),
          ...acks.map((type) => raw(type, 0, 0)),
        ],
      ],
      ['3.3.1-2, 4.3.1-1: DUP at QoS 0', [raw(0x38, 'a')]],
      ['3.3.1-4: QoS 3', [raw(0x36, 'a', ID)]],
      ['1.5.3-1, 1.5.3-2, 3.3.2-1, 4.7.3-2: an invalid topic', withBadStrings((text) => raw(0x33, text, ID, 1))],
      [
        '3.3.2-2, 4.7.1-1, 4.7.3-1: a wildcard or empty topic',
        ['#', 'a/+', 'a+b', ''].map((topic) => raw(0x30, topic)),
      ],
      [
        '1.5.3-1, 1.5.3-2, 3.8.3-1: an invalid string in SUBSCRIBE',
        withBadStrings((text) => raw(0x82, ID, 'a', 0, text, 0)),
      ],
      [
        '1.5.3-1, 1.5.3-2, 3.10.3-1: an invalid string in UNSUBSCRIBE',
        withBadStrings((text) => raw(0xa2, ID, 'a', text)),
      ],
      ['3.8.3-3, 3.10.3-2: no filter', [raw(0x82, ID), raw(0x82), raw(0xa2, ID), raw(0xa2)]],
      ['3.8.3-4: an invalid requested QoS', [3, 4, 0x41, 0x80].map((qos) => raw(0x82, ID, 'a', qos))],
      [
        '4.7.1-2, 4.7.1-3, 4.7.3-1: an invalid filter',
        [...BAD_FILTERS, ''].flatMap((filter) => [raw(0x82, ID, 'a', 1, filter, 1), raw(0xa2, ID, filter)]),
      ],
    ])('%s', async (_name, packets) => {
      const stores = await startServices()
      const at = await stores.broker()
      const watcher = await (await at.connect('watcher', { clean: true })).subscribe('#', 0)
      // Alone, and followed by a packet whose bytes could be taken for missing fields.
      const cases = packets.flatMap((packet) => [[packet], [packet, raw(0x30, 'later')]])
      const run = async (bytes: Buffer[], n: number) => {
        const client = await at.connect(`c${n}`, { will: { topic: 'will', payload: 'gone' } })
        await exchange(client, ...bytes)
        return [outcome(client), (await stores.session(`c${n}`))?.subscriptions ?? 0]
      }
      expect(await Promise.all(cases.map(run))).toEqual(cases.map(() => ['connack 0, closed', 0]))
      await until('the wills arrive', () => watcher.payloads.length >= cases.length)
      expect(messages(watcher)).toEqual(cases.map(() => 'will=gone q0'))
      expect(at.errors).toHaveLength(cases.length)
    })

    test('3.1.0-2: a second CONNECT before CONNACK', async () => {
      const at = await start()
      const watcher = await (await at.connect('watcher')).subscribe('#', 0)
      const client = await exchange(at.open(), connect(CLEAN, 'c'), connect(CLEAN, 'c'), raw(0x30, 'later'))
      expect([client.socket.destroyed, messages(watcher)]).toEqual([true, []])
    })

    test('messages before the violation are acknowledged', async () => {
      const client = await (await start()).connect('c')
      await exchange(client, raw(0x32, 'a', ID), raw(0x32, 'a\0', uint16(8)))
      expect(outcome(client)).toBe('connack 0, puback, closed')
    })

    test('4.3.2-1, 4.3.3-1: an acknowledgement of the wrong type does not complete a delivery', async () => {
      const at = await start()
      const first = await (await at.connect('c', {}, ['publish'])).subscribe('a/b', 2)
      await send(await at.connect('pub'), publish('x', 2))
      await send(first, { cmd: 'puback', messageId: first.all('publish')[0]?.messageId })
      const second = await at.connect('c')
      await settle()
      expect(messages(second)).toEqual(['a/b=x q2 dup'])
    })

    test('corrupt packets affect only their own connection', async () => {
      const at = await start()
      const { random } = currentSimulation().guest
      const pick = (count: number) => Math.floor(random.between(0, count))
      const run = async (_: unknown, n: number) => {
        const hello = connect(CLEAN | WILL | USER | PASSWORD, `client${n}`, 'w', 'm', 'u', 'p')
        const rest = [raw(0x34, 'a/b', ID, 1), raw(0x62, ID), raw(0x82, ID, 'a/+', 1), raw(0xa2, ID, 'a/+'), PING]
        const bytes = Buffer.concat([hello, ...rest])
        bytes[pick(bytes.length)] = pick(2) ? pick(8) : pick(256)
        const [client, cut] = [at.open(), pick(bytes.length)]
        await exchange(client, bytes.subarray(0, cut))
        await exchange(client, bytes.subarray(cut))
        return client.socket.destroyed
      }
      expect(new Set(await Promise.all(Array.from({ length: 200 }, run)))).toEqual(new Set([true, false]))
      const client = await (await at.connect('healthy')).subscribe('own', 1)
      expect(messages(await send(client, publish('x', 1, { topic: 'own' })))).toEqual(['own=x q1'])
    })
  })

  test('packets may arrive one byte at a time', async () => {
    const client = (await start()).open()
    for (const byte of Buffer.concat([connect(CLEAN, 'c'), raw(0x82, ID, '\ufffd', 0), raw(0x30, '\ufffd', 120)])) {
      client.socket.write(Buffer.of(byte))
      await sleep(5)
    }
    await settle()
    expect(messages(client)).toEqual(['\ufffd=x q0'])
  })

  test('an MQTT 3.1 client is not held to the rules that 3.1.1 added', async () => {
    const client = await exchange((await start()).open(), connect31(PASSWORD, 'c', 'pw', 0), raw(0x82, ID, 'a', 1))
    await exchange(client, raw(0x38, 'a', 120))
    await exchange(client, raw(0x32, 'a', ID, 121))
    expect(messages(client)).toEqual(['a=x q0', 'a=y q1'])
  })

  test('exception to 3.1.2-2: a bridge gets the retain flag as published, and not its own messages', async () => {
    const at = await start()
    const bridge = await exchange(at.open(), raw(0x10, 'MQTT', 0x84, CLEAN, 0, 0, 'bridge'), raw(0x82, ID, 'a/b', 0))
    await send(bridge, publish('own', 0))
    await send(await at.connect('pub'), publish('other', 0, { retain: true }))
    expect(messages(bridge)).toEqual(['a/b=other q0 retain'])
  })

  describe('sessions', () => {
    test('3.1.2-4, 3.1.2-5, 3.1.3-2, 3.2.2-2, 3.2.2-3, 4.1.0-1, 4.5.0-1: a session resumes at any broker', async () => {
      const [one, two] = await (await startServices()).twoBrokers()
      const first = await one.connect('c')
      await first.disconnect()
      const second = await (await two.connect('c')).subscribe('a/b', 2)
      await second.disconnect()
      await send(await two.connect('pub'), publish('1', 1), publish('2', 2))
      const [third, other] = [await one.connect('c'), await one.connect('C')]
      await settle()
      expect([first, second, third, other].map(({ received }) => received[0]?.sessionPresent)).toEqual([
        false,
        true,
        true,
        false,
      ])
      expect([messages(third), messages(other)]).toEqual([['a/b=1 q1', 'a/b=2 q2'], []])
    })

    test('3.1.2-6, 3.1.2-7, 3.1.4-3, 3.2.2-1: a clean session discards all state but retained messages', async () => {
      const at = await start()
      const first = await (await at.connect('c', {}, ['publish', 'pubrec'])).subscribe('a/b', 1)
      await send(first, publish('kept', 2, { retain: true, messageId: 7 }))
      const second = await at.connect('c', { clean: true }, ['pubrec'])
      await send(second, publish('unheard'), subscribe('x', 1), publish('old', 2, { topic: 'y', messageId: 7 }))
      const third = await at.connect('c')
      await send(third, publish('unheard', 1, { topic: 'x' }), subscribe('a/b', 1))
      await send(third, publish('new', 2, { messageId: 7 }))
      expect([second, third].map(({ received }) => received[0]?.sessionPresent)).toEqual([false, false])
      expect([messages(second), messages(third)]).toEqual([[], ['a/b=kept q1 retain', 'a/b=new q1']])
    })

    test('3.1.4-2: a connection closes the earlier one with its client ID', async () => {
      const [one, two] = await (await startServices()).twoBrokers()
      const clients = [await one.connect('c'), await one.connect('c'), await two.connect('c')]
      await settle()
      expect(clients.map(({ socket }) => socket.destroyed)).toEqual([true, true, false])
    })

    test('3.1.2-24, 4.1.0-2: silence closes a connection after 1.5 keep-alive periods, unless that is 0', async () => {
      const at = await (await startServices()).broker({ expirySeconds: 3 })
      const unlimited = await (await at.connect('unlimited', { keepalive: 0 })).subscribe('will', 1)
      const client = await at.connect('c', { keepalive: 2, will: { topic: 'will', payload: 'gone', qos: 1 } })
      for (const packet of [PING, raw(0x30, 'a'), raw(0x40, ID)]) {
        client.socket.write(packet)
        await sleep(2_900)
      }
      expect(client.socket.destroyed).toBe(false)
      await sleep(400)
      expect([client.socket.destroyed, messages(unlimited)]).toEqual([true, ['will=gone q1']])
    })

    test('3.1.2-8, 3.1.2-10, 3.1.2-16, 3.1.2-17: a will is published once, with its QoS and retain flag', async () => {
      const at = await start()
      const watcher = await (await at.connect('watcher')).subscribe('#', 2)
      for (const packet of [
        connect(WILL, 'c', 'w/0', 'm'),
        connect(WILL | WILL_QOS_1 | WILL_RETAIN, 'c', 'w/1', 'm'),
        connect(WILL | WILL_QOS_2 | CLEAN, 'c', 'w/2', ''),
        // 3.1.2-12
        connect(0, 'c'),
      ]) {
        ;(await exchange(at.open(), packet)).socket.destroy()
        await settle()
      }
      expect(messages(watcher)).toEqual(['w/0=m q0', 'w/1=m q1', 'w/2= q2'])
      expect(messages(await send(await at.connect('late'), subscribe('#', 2)))).toEqual(['w/1=m q1 retain'])
    })

    test('3.1.2-10, 3.1.2-12, 3.14.4-3: DISCONNECT discards the will, and later packets are ignored', async () => {
      const at = await start()
      const watcher = await (await at.connect('watcher')).subscribe('#', 0)
      const client = await exchange(at.open(), connect(WILL, 'c', 'will', 'm'))
      await exchange(client, raw(0xe0), raw(0x30, 'later'), raw(0))
      ;(await at.connect('c')).socket.destroy()
      await settle()
      expect([outcome(client), messages(watcher)]).toEqual(['connack 0, closed', []])
    })

    test('2.3.1-4, 3.3.1-1, 4.3.2-1, 4.3.3-1, 4.4.0-1, 4.6.0-1: unacknowledged packets are resent in order', async () => {
      const at = await start()
      const first = await (await at.connect('c', {}, ['publish', 'pubrel'])).subscribe('a/b', 2)
      await send(await at.connect('pub'), publish('0', 2), publish('1', 1), publish('2', 2), publish('3', 1))
      const ids = first.all('publish').map(({ messageId }) => messageId)
      expect(new Set([0, ...ids]).size).toBe(5)
      await send(first, { cmd: 'pubrec', messageId: ids[0] }, { cmd: 'puback', messageId: ids[3] })
      const second = await at.connect('c', {}, ['publish', 'pubrel'])
      await settle()
      expect(second.received.slice(1)).toMatchObject([
        { cmd: 'pubrel', messageId: ids[0] },
        { cmd: 'publish', messageId: ids[1], dup: true },
        { cmd: 'publish', messageId: ids[2], dup: true },
      ])
    })

    test('3.10.4-3: a delivery that has begun is completed after UNSUBSCRIBE', async () => {
      const at = await start()
      const first = await (await at.connect('c', {}, ['publish'])).subscribe('a/b', 2)
      await send(first, publish('x', 2))
      await send(first, unsubscribe('a/b'))
      const second = await at.connect('c')
      await settle()
      expect([messages(second), outcome(second)]).toEqual([['a/b=x q2 dup'], 'connack 0, publish, pubrel, open'])
    })

    test('4.8.0-2: a transient failure closes the connection without an acknowledgement', async () => {
      const at = await start()
      const [client, bystander] = [await at.connect('c'), await at.connect('bystander')]
      at.faults.aroundRoutes = () => Promise.reject(new KvError('TryLater', 'no leader'))
      await send(client, publish('x'))
      expect([client, bystander].map(outcome)).toEqual(['connack 0, closed', 'connack 0, open'])
    })
  })

  describe.each([false, true])('with clean session %s', (clean) => {
    const begin = async () => {
      const stores = await startServices()
      const [at, other] = await stores.twoBrokers()
      let clients = 0
      const open = (ignores: string[] = []) => at.connect(`c${clients++}`, { clean }, ignores)
      return { stores, at, open, pub: await other.connect('pub', { clean }) }
    }

    test('2.3.1-6, 2.3.1-7, 3.3.4-1, 3.8.4-1, 3.8.4-2, 3.10.4-4, 3.10.4-5, 4.6.0-2, 4.6.0-3: requests are answered in order', async () => {
      const client = await (await begin()).open(['pubrec'])
      await exchange(
        client,
        raw(0x30, 'a'),
        ...[65_535, 1].map((id) => raw(0x32, 'a', uint16(id))),
        ...[9, 8].map((id) => raw(0x34, 'a', uint16(id))),
        ...[9, 500].map((id) => raw(0x62, uint16(id))),
        raw(0x82, uint16(3), 'b', 0),
        raw(0xa2, uint16(4), 'unknown'),
      )
      expect(client.received.slice(1).map(({ cmd, messageId }) => `${cmd} ${messageId}`)).toEqual([
        'puback 65535',
        'puback 1',
        'pubrec 9',
        'pubrec 8',
        'pubcomp 9',
        'pubcomp 500',
        'suback 3',
        'unsuback 4',
      ])
    })

    test('3.3.1-3, 4.3.2-2, 4.3.3-2: an identifier is new after PUBACK or PUBCOMP, and DUP is not forwarded', async () => {
      const { open, pub } = await begin()
      const sub = await (await open()).subscribe('a/b', 2)
      pub.ignores = ['pubrec']
      const again = { messageId: 7, dup: true }
      for (const packet of [
        publish('1', 1, again),
        publish('1', 1, again),
        publish('2', 2, again),
        publish('2', 2, again),
      ])
        await send(pub, packet)
      expect([pub.all('pubrec').length, sub.payloads]).toEqual([2, ['1', '1', '2']])
      await send(pub, { cmd: 'pubrel', messageId: 7 }, publish('2', 2, again))
      expect(messages(sub)).toEqual(['a/b=1 q1', 'a/b=1 q1', 'a/b=2 q2', 'a/b=2 q2'])
    })

    test('4.6.0-4, 4.6.0-5, 4.6.0-6: messages keep their order, and PUBREL follows the order of PUBREC', async () => {
      const { open, pub } = await begin()
      const sub = await (await open(['publish'])).subscribe('a/b', 2)
      const payloads = Array.from({ length: 20 }, (_, n) => String(n))
      await send(pub, ...payloads.flatMap((payload) => [0, 1, 2].map((qos) => publish(payload, qos))))
      const atQos = (qos: number) => sub.all('publish').filter((one) => one.qos === qos)
      for (const qos of [0, 1, 2]) expect(atQos(qos).map(({ payload }) => String(payload))).toEqual(payloads)
      const ids = atQos(2)
        .map(({ messageId }) => messageId)
        .reverse()
      await send(sub, ...ids.map((messageId) => ({ cmd: 'pubrec', messageId })))
      expect(sub.all('pubrel').map(({ messageId }) => messageId)).toEqual(ids)
    })

    test('2.3.1-5, 3.8.4-6: live and retained messages have the lower of the published and granted QoS', async () => {
      const { open, pub } = await begin()
      const subscribers = () => Promise.all([0, 1, 2].map(async (qos) => (await open()).subscribe('+', qos)))
      const early = await subscribers()
      await send(pub, ...[0, 1, 2].map((qos) => publish('x', qos, { topic: `t${qos}`, retain: true })))
      const late = await subscribers()
      await settle()
      const expected = (flag: string) =>
        [0, 1, 2].map((max) => [0, 1, 2].map((qos) => `t${qos}=x q${Math.min(qos, max)}${flag}`))
      expect(early.map((one) => messages(one).sort())).toEqual(expected(''))
      expect(late.map((one) => messages(one).sort())).toEqual(expected(' retain'))
    })

    test('3.3.1-5, 3.3.1-6, 3.3.1-7, 3.3.1-8, 3.3.1-9, 3.3.1-10, 3.3.1-11, 3.3.1-12: retained messages', async () => {
      const { open, pub } = await begin()
      const live = await (await open()).subscribe('a/b', 1)
      const after = async (packet: object) => (
        await send(pub, packet),
        messages(await send(await open(), subscribe('a/#', 1)))
      )
      expect(await after(publish('1', 1, { retain: true }))).toEqual(['a/b=1 q1 retain'])
      expect(await after(publish('2', 0, { retain: true }))).toEqual(['a/b=2 q0 retain'])
      expect(await after(publish('3', 1))).toEqual(['a/b=2 q0 retain'])
      expect(await after(publish('', 1))).toEqual(['a/b=2 q0 retain'])
      expect(await after(publish('', 1, { retain: true }))).toEqual([])
      expect(await after(publish('', 0, { retain: true }))).toEqual([])
      expect(messages(live)).toEqual(['a/b=1 q1', 'a/b=2 q0', 'a/b=3 q1', 'a/b= q1', 'a/b= q1', 'a/b= q0'])
    })

    test('3.3.5-1: overlapping subscriptions give one copy at the highest QoS', async () => {
      const { open, pub } = await begin()
      const sub = await send(await open(), subscribeAll(['a/b', 0], ['a/+', 2], ['#', 1]))
      await send(pub, publish('x', 2))
      expect(messages(sub)).toEqual(['a/b=x q2'])
    })

    test('3.3.5-2: an unauthorized PUBLISH closes the connection', async () => {
      const { open, pub } = await begin()
      const sub = await (await open()).subscribe('$SYS/mine', 1)
      await send(pub, publish('x', 1, { topic: '$SYS/mine' }))
      expect([outcome(pub), messages(sub)]).toEqual(['connack 0, closed', []])
    })

    test('3.8.4-3: subscribing again replaces the QoS and resends retained messages', async () => {
      const { open, pub } = await begin()
      await send(pub, publish('r', 2, { retain: true }))
      const sub = await open()
      for (const qos of [2, 2, 0, 1]) {
        await send(sub, subscribe('a/+', qos))
        await send(pub, publish('x', 2))
      }
      expect(messages(sub)).toEqual([2, 2, 0, 1].flatMap((qos) => [`a/b=r q${qos} retain`, `a/b=x q${qos}`]))
    })

    const changes: [number, number][] = [
      [1, 1],
      [1, 2],
      [1, 0],
    ]
    // For a persistent session, this change is a documented exception.
    if (clean) changes.push([0, 1])
    test.each(changes)('3.8.4-3: subscribing again from QoS %i to %i interrupts nothing', async (from, to) => {
      const { open, pub } = await begin()
      const sub = await (await open()).subscribe('a/+', from)
      const payloads = Array.from({ length: 40 }, (_, n) => String(n))
      for (const payload of payloads) {
        pub.send(publish(payload))
        if (payload === '20') sub.send(subscribe('a/+', to))
        await sleep(1)
      }
      await settle()
      expect(new Set(sub.payloads)).toEqual(new Set(payloads))
    })

    test('3.8.4-4, 3.8.4-5, 3.9.3-1: a repeated filter gets a return code each time, and the last one counts', async () => {
      const { open, pub } = await begin()
      const sub = await send(await open(), subscribeAll(['a/b', 0], ['c', 2], ['a/b', 1]))
      await send(pub, publish('x', 2))
      expect([sub.all('suback').map(({ granted }) => granted), messages(sub)]).toEqual([[[0, 2, 1]], ['a/b=x q1']])
    })

    test('exception to 3.8.4-4: overlapping filters of one SUBSCRIBE get one copy of a retained message', async () => {
      const { open, pub } = await begin()
      await send(pub, publish('x', 1, { retain: true }))
      expect(messages(await send(await open(), subscribeAll(['a/+', 0], ['a/#', 1])))).toEqual(['a/b=x q1 retain'])
    })

    test('3.10.4-1, 3.10.4-2, 3.10.4-6: UNSUBSCRIBE removes exactly the filters that it names', async () => {
      const { open, pub } = await begin()
      const sub = await send(await open(), subscribeAll(['a/b', 1], ['b/+', 1], ['c', 1], ['d/#', 0]))
      await send(sub, unsubscribe('a/+', 'A/B', 'b/b', 'c', 'd/#', 'c'))
      await send(pub, ...['a/b', 'b/b', 'c', 'd'].map((topic) => publish('x', 1, { topic })))
      expect([sub.all('unsuback').length, messages(sub)]).toEqual([1, ['a/b=x q1', 'b/b=x q1']])
    })

    test.each([0, 1])('1.5.3-3, 3.3.2-3, 4.7.1-2, 4.7.1-3, 4.7.2-1, 4.7.3-4: matching at QoS %i', async (qos) => {
      const { open, pub } = await begin()
      const words = ['a', 'A', 'a ', '\ufeffa', '\u00e9', 'e\u0301', '\ufffd', '😀', '*', '__proto__']
      const paths = ['/', '/a', 'a/', 'a/b', 'a//b', 'a/$b', 'a/b/c']
      const expected: Record<string, string[]> = {
        ...Object.fromEntries([...words, ...paths].map((topic) => [topic, [topic]])),
        '#': [...words, ...paths],
        '+': words,
        '+/#': [...words, ...paths],
        '+/+': ['/', '/a', 'a/', 'a/b', 'a/$b'],
        '/+': ['/', '/a'],
        '+/b': ['a/b'],
        'a/#': ['a', 'a/', 'a/b', 'a//b', 'a/$b', 'a/b/c'],
        'a/+': ['a/', 'a/b', 'a/$b'],
        'a/+/b': ['a//b'],
        '$a/#': ['$a', '$a/b'],
        '$a/+': ['$a/b'],
      }
      const subscribers = () =>
        Promise.all(Object.keys(expected).map(async (filter) => (await open()).subscribe(filter, qos)))
      const early = await subscribers()
      await send(pub, ...[...words, ...paths, '$a', '$a/b'].map((topic) => publish('x', qos, { topic, retain: true })))
      const late = await subscribers()
      await settle()
      for (const clients of [early, late]) {
        const topics = clients.map((client) => client.all('publish').map(({ topic }) => topic))
        expect(topics.map((some) => some.sort())).toEqual(Object.values(expected).map((some) => some.toSorted()))
      }
    })
  })
}
