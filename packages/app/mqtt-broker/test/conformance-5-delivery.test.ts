/**
 * The numbered statements of MQTT 5 on the delivery of messages.
 * docs/internals/mqtt.md#conformance lists the exceptions.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect } from '@jest/globals'
import { test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { exchange, messages, outcome, send, settle } from '../../../mqtt/mqtt-engine/test/exchanges.ts'
import {
  connect5,
  field,
  properties,
  raw,
  uint16,
  WILL,
  WILL_QOS_1,
  WILL_RETAIN,
} from '../../../mqtt/mqtt-engine/test/raw-packets.ts'
import type { TestClient } from '../../../mqtt/mqtt-engine/test/test-client.ts'
import type { ServerOptions } from '../src/server/server-types.ts'
import { publish, startServices } from './servers.ts'

const subscribe = (topic: string, qos: number, options: object = {}, subscriptionIdentifier?: number) => ({
  cmd: 'subscribe',
  subscriptions: [{ topic, qos, ...options }],
  properties: subscriptionIdentifier ? { subscriptionIdentifier } : {},
})
const retain = (payload: string, qos = 1, topic = 'a/b') => publish(payload, qos, { topic, retain: true })
const propertyOf = (client: TestClient, name: string) => client.all('publish').map((one) => one.properties?.[name])

async function begin(sessionExpiryInterval: number, options: Partial<ServerOptions> = {}) {
  const stores = await startServices()
  const [at, other] = [await stores.broker(options), await stores.broker(options)]
  const open = (id: string, own: object = {}, ignores: string[] = []) =>
    at.connect(id, { protocolVersion: 5, properties: { sessionExpiryInterval, ...own } }, ignores)
  return { stores, at, other, open, pub: await other.connect('pub', { protocolVersion: 5 }) }
}

test.each(['message', 'will'])(
  '3.1.3-10, 3.3.2-4, 3.3.2-15, 3.3.2-16, 3.3.2-17, 3.3.2-18, 3.3.2-20: the properties of a %s are unaltered on every path',
  async (kind) => {
    const { at, other, pub } = await begin(0)
    // An object would group these names, and sort the numeric ones.
    const pairs = ['b', '2', 'b', '1', '__proto__', ''].flatMap((name, n) => [0x26, name, `é${n}`])
    const parts = [0x01, 1, 0x03, 'text/plain', ...pairs, 0x08, 'reply/to', 0x09, field(Buffer.of(0, 0xff))]
    const expected = Buffer.concat([properties(...parts), Buffer.from('end')])
    const open = async (id: string, expirySeconds: number, filter?: string, qos = 1) => {
      const [client, chunks] = [at.open(5), [] as Buffer[]]
      client.socket.on('data', (chunk: Buffer) => chunks.push(chunk))
      await exchange(client, connect5(0, properties(0x11, 0, 0, 0, expirySeconds), id))
      if (filter) await send(client, subscribe(filter, qos))
      return { client, hasMessage: () => Buffer.concat(chunks).includes(expected) }
    }
    const connected = [
      await open('live', 0, 'a'),
      await open('qos0', 60, 'a', 0),
      await open('member', 0, '$share/g/a'),
    ]
    await (await open('queued', 60, 'a')).client.disconnect()
    await (await open('queued member', 60, '$share/h/a')).client.disconnect()
    if (kind === 'message') await exchange(pub, raw(0x33, 'a', uint16(1), expected))
    else {
      const hello = connect5(
        WILL | WILL_QOS_1 | WILL_RETAIN,
        properties(),
        'mortal',
        properties(0x18, 0, 0, 0, 0, ...parts),
        'a',
        'end',
      )
      await exchange(await exchange(other.open(5), hello), raw(0xe0, 4))
    }
    const all = [
      ...connected,
      await open('queued', 60),
      await open('queued member', 60),
      await open('retained', 0, 'a'),
    ]
    expect(all.map(({ hasMessage }) => hasMessage())).toEqual(all.map(() => true))
  },
)

describe.each([0, 60])('with Session Expiry Interval %i', (expiry) => {
  test('3.3.4-2, 3.3.4-3, 3.3.4-4, 3.8.4-3: a message has the identifiers of its current subscriptions', async () => {
    const { open, pub } = await begin(expiry)
    await send(pub, retain('retained'))
    const sub = await send(
      await open('sub'),
      subscribe('a/b', 0, {}, 1),
      subscribe('a/+', 2, {}, 268_435_455),
      subscribe('#', 1),
    )
    await send(pub, publish('both', 2))
    await send(sub, subscribe('a/+', 2, { rh: 2 }), subscribe('$share/g/c', 1, {}, 200))
    await send(pub, publish('replaced', 0))
    await send(pub, publish('shared', 1, { topic: 'c' }))
    expect(sub.payloads).toEqual(['retained', 'retained', 'retained', 'both', 'replaced', 'shared', 'shared'])
    expect(propertyOf(sub, 'subscriptionIdentifier')).toEqual([
      1,
      268_435_455,
      undefined,
      [1, 268_435_455],
      1,
      undefined,
      200,
    ])
    expect(sub.all('publish')[3]?.qos).toBe(2)
  })

  test('3.8.3-3: No Local excludes own messages from that subscription alone', async () => {
    const { open, pub } = await begin(expiry)
    const sub = await send(await open('sub'), subscribe('a/+', 2, { nl: true }, 1), subscribe('a/c', 0, {}, 2))
    await send(sub, ...[0, 1, 2].map((qos) => publish('own', qos)), publish('own', 1, { topic: 'a/c' }))
    await send(pub, publish('other'))
    expect(messages(sub)).toEqual(['a/c=own q0', 'a/b=other q1'])
    expect(propertyOf(sub, 'subscriptionIdentifier')).toEqual([2, 1])
  })

  test('3.8.3-3: No Local also excludes own retained messages', async () => {
    const { open, pub } = await begin(expiry)
    await send(pub, retain('other'))
    const sub = await send(await open('sub'), retain('own', 1, 'a/c'), subscribe('a/+', 1, { nl: true }))
    expect(sub.payloads).toEqual(['other'])
    expect((await send(sub, subscribe('a/c', 1))).payloads).toEqual(['other', 'own'])
  })

  test.each([0, 1])('3.3.1-12, 3.3.1-13: Retain As Published at QoS %i', async (qos) => {
    const { open, pub } = await begin(expiry)
    const subs = [
      await send(await open('plain'), subscribe('a/b', qos)),
      await send(await open('kept'), subscribe('a/b', qos, { rap: true })),
      await send(await open('member'), subscribe('$share/g/a/b', qos)),
      await send(await open('kept member'), subscribe('$share/h/a/b', qos, { rap: true })),
    ]
    await send(pub, retain('1'), publish('2'))
    expect(subs.map((sub) => sub.all('publish').map((one) => one.retain))).toEqual([
      [false, false],
      [true, false],
      [false, false],
      [true, false],
    ])
  })

  test.each([
    ['a/b', 0, [1, 2]],
    ['a/b', 1, [1, 1]],
    ['a/b', 2, [0, 0]],
    ['$share/g/a/b', 0, [0, 0]],
  ])(
    '3.3.1-9, 3.3.1-10, 3.3.1-11, 3.8.4-4: subscribing twice to %s with Retain Handling %i',
    async (filter, rh, counts) => {
      const { open, pub } = await begin(expiry)
      await send(pub, retain('x'))
      const sub = await open('sub')
      const count = async () => (await send(sub, subscribe(filter, 1, { rh }))).payloads.length
      expect([await count(), await count()]).toEqual(counts)
    },
  )

  test('3.3.4-9, 3.3.4-10, 4.9.0-1, 4.9.0-2, 4.9.0-3: retained, shared and other messages share the Receive Maximum', async () => {
    const { open, pub } = await begin(expiry)
    await send(pub, ...['r/1', 'r/2', 'r/3'].map((topic) => retain(topic, 1, topic)))
    const sub = await open('sub', { receiveMaximum: 2 }, ['publish'])
    await send(sub, subscribe('a/b', 1), subscribe('$share/g/s', 1), subscribe('r/+', 1))
    await send(pub, ...['1', '2', '3'].map((n) => publish(n)), publish('s', 1, { topic: 's' }))
    await send(sub, { cmd: 'pingreq' }, publish('x', 1, { topic: 'other' }))
    expect(sub.received.slice(-2).map(({ cmd }) => cmd)).toEqual(['pingresp', 'puback'])
    for (let acked = 0; acked < 7; acked++) {
      expect(sub.payloads).toHaveLength(Math.min(acked + 2, 7))
      await send(sub, { cmd: 'puback', messageId: sub.all('publish')[acked]?.messageId })
    }
    expect(sub.payloads).toEqual(['r/1', 'r/2', 'r/3', '1', '2', '3', 's'])
  })

  test('4.3.3-4, 4.4.0-2, 4.9.0-2: a QoS 2 message counts until PUBCOMP or a refusal', async () => {
    const { open, pub } = await begin(expiry)
    const sub = await send(await open('sub', { receiveMaximum: 1 }, ['publish', 'pubrel']), subscribe('a/b', 2))
    await send(pub, publish('1', 2), publish('2', 2), publish('3', 1))
    const answer = async (cmd: string, reasonCode: number) => {
      const count = sub.received.length
      await send(sub, { cmd, reasonCode, messageId: sub.all('publish').at(-1)?.messageId })
      return sub.received.slice(count).map((one) => one.cmd)
    }
    expect([
      await answer('pubrec', 0x10),
      await answer('pubcomp', 0),
      await answer('pubrec', 0x80),
      await answer('puback', 0x97),
    ]).toEqual([['pubrel'], ['publish'], ['publish'], []])
    await sub.disconnect()
    expect(outcome(await send(await open('sub'), { cmd: 'pingreq' }))).toBe('connack, pingresp, open')
  })

  test('4.8.2-3, 4.8.2-6: a member gets its granted QoS, and what it refuses goes to no other', async () => {
    const { open, pub } = await begin(expiry)
    const first = await send(await open('first', {}, ['publish']), subscribe('$share/g/a/b', 1))
    await send(pub, publish('x', 2))
    const second = await send(await open('second'), subscribe('$share/g/a/b', 2))
    await send(first, { cmd: 'puback', reasonCode: 0x80, messageId: first.all('publish')[0]?.messageId })
    await first.disconnect()
    await settle()
    expect([messages(first), messages(second)]).toEqual([['a/b=x q1'], []])
  })

  test('4.3.3-9: the identifier of a refused QoS 2 message is free again', async () => {
    const { open } = await begin(expiry)
    const client = await send(await open('c'), subscribe('a/b', 1))
    await send(client, publish('x', 2, { messageId: 7, topic: 'a/'.repeat(40) }), publish('x', 2, { messageId: 7 }))
    expect([client.all('pubrec').map(({ reasonCode }) => reasonCode), client.payloads]).toEqual([[0x90, 0], ['x']])
  })

  test.each([0, 1, 2])('3.1.2-24, 3.1.2-25: a QoS %i message over the Maximum Packet Size is skipped', async (qos) => {
    const { stores, open, pub } = await begin(expiry)
    // Fixed header, topic, packet identifier, and properties with the Subscription Identifier.
    const fitting = 'x'.repeat(100 - 2 - 5 - (qos ? 2 : 0) - 3)
    await send(pub, retain(`${fitting}x`, qos))
    const sub = await open('sub', { maximumPacketSize: 100, receiveMaximum: 1, topicAliasMaximum: 1 })
    await send(sub, subscribe('a/b', qos, {}, 1))
    await send(pub, ...[`${fitting}x`, fitting, `${fitting}x`, 'end'].map((payload) => publish(payload, qos)))
    await settle()
    expect(sub.payloads).toEqual([fitting, 'end'])
    expect(sub.all('publish')[0]).toMatchObject({ length: 98, topic: 'a/b' })
    await until('the queue is empty', async () => !(await stores.session('sub'))?.qos12?.count)
  })

  test('3.3.2-7, 3.3.2-12: a client defines, uses and redefines aliases within one connection', async () => {
    const { open } = await begin(expiry)
    const sub = await send(await open('sub'), subscribe('#', 1))
    const aliased = (topic: string, topicAlias: number) => publish('x', 1, { topic, properties: { topicAlias } })
    await send(
      await open('c'),
      aliased('a', 1),
      aliased('b', 64),
      aliased('', 1),
      aliased('c', 1),
      aliased('', 1),
      aliased('', 64),
    )
    expect(outcome(await send(await open('c'), aliased('', 1)))).toBe('connack, disconnect 0x82, closed')
    expect(sub.all('publish').map(({ topic }) => topic)).toEqual(['a', 'b', 'a', 'c', 'c', 'b'])
    // 3.1.2-27
    expect(new Set(propertyOf(sub, 'topicAlias'))).toEqual(new Set([undefined]))
  })

  test("3.1.2-26, 3.3.2-7, 3.3.2-8, 3.3.2-11: the server's aliases stay within the client's maximum", async () => {
    const { open, pub } = await begin(expiry)
    for (let round = 0; round < 2; round++) {
      const sub = await send(await open('sub', { topicAliasMaximum: 2 }), subscribe('#', 1))
      await send(pub, ...['a', 'b', 'c', 'a', 'b', 'c'].map((topic) => publish('x', 1, { topic })))
      expect(sub.all('publish').map(({ topic }) => topic)).toEqual(['a', 'b', 'c', '', '', 'c'])
      expect(propertyOf(sub, 'topicAlias')).toEqual([1, 2, undefined, 1, 2, undefined])
    }
  })

  test('3.3.2-5, 3.3.2-6: a message that waits for the Receive Maximum ages and expires', async () => {
    const { stores, open, pub } = await begin(expiry)
    await send(pub, retain('first', 1, 'r'))
    const sub = await send(
      await open('sub', { receiveMaximum: 1 }, ['publish']),
      subscribe('a/b', 1),
      subscribe('r', 1),
    )
    const expiring = (seconds: number) =>
      publish(String(seconds), 1, { properties: { messageExpiryInterval: seconds } })
    await send(pub, expiring(2), expiring(30), expiring(0))
    await sleep(5_000)
    stores.inbox.time.nowMs = Date.now()
    sub.ignores = []
    await send(sub, { cmd: 'puback', messageId: sub.all('publish')[0]?.messageId })
    expect(sub.payloads).toEqual(['first', '30', '0'])
    expect(propertyOf(sub, 'messageExpiryInterval')).toEqual([undefined, 25, undefined])
  })

  // After the larger message, the next one stays in the queue. After the smaller ones, it waits in the broker.
  test.each([[[100_000]], [[60_000, 60_000]]])(
    '3.3.2-5: a message expires while it waits for a socket full of %j bytes',
    async (sizes) => {
      const { stores, open, pub } = await begin(expiry)
      const sub = await send(await open('sub'), subscribe('a/b', 1))
      sub.socket.pause()
      await send(pub, ...sizes.map((size) => publish(Buffer.alloc(size))))
      await send(pub, publish('expired', 1, { properties: { messageExpiryInterval: 2 } }), publish('end'))
      await sleep(5_000)
      stores.inbox.time.nowMs = Date.now()
      sub.socket.resume()
      expect((await sub.payloadsUpTo('end')).slice(sizes.length)).toEqual(['end'])
      await settle()
      await until('the queue is empty', async () => !(await stores.session('sub'))?.qos12?.count)
    },
  )
})

describe('a resumed session', () => {
  test('3.3.1-10, 3.3.1-13, 3.3.4-3, 3.8.3-3: keeps its subscription options', async () => {
    const { open, pub } = await begin(60)
    await (await send(await open('sub'), subscribe('a/b', 1, { nl: true, rap: true }, 9))).disconnect()
    await send(pub, retain('queued'))
    const sub = await send(await open('sub'), publish('own'))
    await send(sub, subscribe('a/b', 1, { rh: 1 }))
    expect([messages(sub), propertyOf(sub, 'subscriptionIdentifier')]).toEqual([['a/b=queued q1 retain'], [9]])
  })

  test('3.8.3-3, 4.5.0-1: has not filled its queue with messages that No Local excludes', async () => {
    const { open, pub } = await begin(60, { queueMax: 3 })
    const first = await send(await open('sub'), subscribe('a/b', 1, { nl: true }))
    await (await send(first, ...['1', '2', '3', '4'].map((n) => publish(n)))).disconnect()
    await send(pub, publish('other'))
    expect(messages(await send(await open('sub'), { cmd: 'pingreq' }))).toEqual(['a/b=other q1'])
  })

  test.each(['a/b', '$share/g/a/b'])(
    '3.3.1-1, 4.3.3-6, 4.4.0-1, 4.8.2-4, 4.9.0-1: resends %s within its new Receive Maximum',
    async (filter) => {
      const { open, pub } = await begin(60)
      const first = await send(await open('sub', {}, ['publish', 'pubrel']), subscribe(filter, 2))
      await send(pub, publish('0', 2), publish('1', 2), publish('2', 2))
      const ids = first.all('publish').map(({ messageId }) => messageId)
      await send(first, { cmd: 'pubrec', messageId: ids[0], reasonCode: 0 })
      const second = await open('sub', { receiveMaximum: 1 }, ['publish'])
      await settle()
      expect(second.received.slice(1)).toMatchObject([
        { cmd: 'pubrel', messageId: ids[0] },
        { cmd: 'publish', messageId: ids[1], dup: true },
      ])
      await send(second, { cmd: 'pubrec', messageId: ids[1], reasonCode: 0 })
      expect(second.received.slice(3)).toMatchObject([
        { cmd: 'pubrel' },
        { cmd: 'publish', messageId: ids[2], dup: true },
      ])
    },
  )

  test('is served without properties to an MQTT 3.1.1 client', async () => {
    const { at, open, pub } = await begin(60)
    await (await send(await open('sub'), subscribe('a/b', 1, {}, 9))).disconnect()
    await send(pub, publish('x', 1, { properties: { contentType: 'text/plain', messageExpiryInterval: 600 } }))
    expect(messages(await send(await at.connect('sub'), { cmd: 'pingreq' }))).toEqual(['a/b=x q1'])
  })
})
