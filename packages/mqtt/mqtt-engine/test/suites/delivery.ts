/** The delivery rules of MQTT 3.1.1, seen from clients of several brokers. */
import { describe, expect, jest } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { backlogLimits, deliveryCalls, InboxCommand } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { entityKey, nameText } from '@base-kv/topics'
import * as mqtt from 'mqtt-packet'
import { MESSAGE_BYTES_MAX, toBytes } from '../../src/index.ts'
import { tenant } from '../stores.ts'
import { publish, subscribe } from '../test-client.ts'
import type { Broker, StartServices } from './host.ts'

const numbers = (count: number, from = 0) => Array.from({ length: count }, (_, at) => String(from + at))
const will = { topic: 'a/b', payload: 'offline', qos: 1 }
const clean = { clean: true }

const subscriber = async (at: Broker, id: string, qos: number, more = {}) =>
  (await at.connect(id, more)).subscribe('a/+', qos)

export function deliverySuite(startServices: StartServices): void {
  describe('queues', () => {
    test.each([1, 2])('live QoS %i messages follow the backlog, and the queue drains', async (qos) => {
      const stores = await startServices()
      const [one, two] = await stores.twoBrokers()
      await (await subscriber(one, 'sub', qos)).disconnect()
      const pub = await one.connect('pub')
      pub.send(...numbers(100).map((n) => publish(n, qos)))
      const acks = await pub.expect(qos === 1 ? 'puback' : 'pubcomp', 100)
      expect(acks.map(({ messageId }) => String(messageId))).toEqual(numbers(100, 2))
      two.hooks.connackSent = () => pub.send(...numbers(10, 100).map((n) => publish(n, qos)))
      expect(await (await two.connect('sub')).payloadsUpTo('109')).toEqual(numbers(110))
      await until('the queue is empty', async () => !(await stores.session('sub'))?.qos12?.count)
    })

    test('unacknowledged packets are resent with their identifiers, and only they have DUP', async () => {
      const stores = await startServices()
      const [one, two] = await stores.twoBrokers()
      const first = await (await one.connect('sub', {}, ['publish', 'pubrel'])).subscribe('a/b', 2)
      const pub = await one.connect('pub')
      pub.send(publish('released', 2), publish('sent', 1, { dup: true }))
      const [released, sent] = await first.expect('publish', 2)
      expect(sent?.dup).toBe(false)
      first.send({ cmd: 'pubrec', messageId: released?.messageId })
      await first.expect('pubrel')
      await first.disconnect()
      pub.send(publish('new', 1, { retain: true }))
      const second = await two.connect('sub')
      await second.payloadsUpTo('new')
      expect(second.received).toMatchObject([
        { cmd: 'connack', sessionPresent: true },
        { cmd: 'pubrel', messageId: released?.messageId },
        { cmd: 'publish', messageId: sent?.messageId, dup: true },
        { cmd: 'publish', retain: false },
      ])
    })

    test('a QoS 2 retransmission is published once, and its identifier is reusable after PUBREL', async () => {
      const stores = await startServices()
      const [one, two] = await stores.twoBrokers()
      const sub = await subscriber(one, 'sub', 2)
      const message = publish('x', 2, { messageId: 7 })
      const first = await one.connect('pub', {}, ['pubrec'])
      first.send(message, message)
      await first.expect('pubrec', 2)
      const second = await two.connect('pub', {}, ['pubrec'])
      expect([first, second].map(({ received }) => received[0]?.sessionPresent)).toEqual([false, true])
      second.send(message, { cmd: 'pubrel', messageId: 7 }, message, { ...message, payload: 'other' })
      expect(await sub.payloadsUpTo('other')).toEqual(['x', 'x', 'other'])
    })

    test('a delayed write is not overtaken by later messages', async () => {
      const stores = await startServices()
      const one = await stores.broker()
      const [sub, pub] = [await subscriber(one, 'sub', 1), await one.connect('pub')]
      const [reached, gate] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
      one.faults.around = async ({ kind, write }, run) => {
        if (!write || kind !== InboxCommand.insert) return run()
        one.faults.around = (_call, next) => next()
        reached.resolve()
        return gate.promise.then(run)
      }
      pub.send(publish('0'))
      await reached.promise
      pub.send(publish('1'), { cmd: 'pingreq' })
      await pub.expect('pingresp')
      expect(pub.all('puback')).toEqual([])
      gate.resolve()
      expect(await sub.payloadsUpTo('1')).toEqual(['0', '1'])
    })

    test.each([false, true])(
      'a replaced connection cannot publish even if its broker was not notified (clean: %s)',
      async (clean) => {
        const stores = await startServices()
        const [one, two] = await stores.twoBrokers()
        const sub = await subscriber(two, 'sub', 2)
        one.faults.isDeaf = true
        for (const qos of [0, 1, 2]) {
          const old = await one.connect(`pub${qos}`, { clean })
          const next = await two.connect(`pub${qos}`, { clean })
          old.send(publish('stale', qos))
          await old.closed()
          next.send(publish(String(qos)))
          expect(await sub.payloadsUpTo(String(qos))).toEqual(numbers(qos + 1))
        }
      },
    )

    test('a connected subscriber gets a burst larger than its queue', async () => {
      const stores = await startServices()
      const one = await stores.broker({ queueMax: 5 })
      const [sub, pub] = [await subscriber(one, 'sub', 2), await one.connect('pub')]
      pub.send(...numbers(100).map((n) => publish(n, 2)))
      const released = await sub.expect('pubrel', 100)
      expect(sub.payloads).toEqual(numbers(100))
      expect(released.map(({ messageId }) => messageId)).toEqual(sub.all('publish').map(({ messageId }) => messageId))
    })
  })

  describe('brokers', () => {
    test('QoS 2 is exactly once if a broker fails between enqueueing and PUBREC', async () => {
      const stores = await startServices()
      const [one, two] = await stores.twoBrokers()
      const subs = [
        await subscriber(two, 'a', 2),
        await subscriber(two, 'z', 2),
        await subscriber(two, 'live', 2, clean),
      ]
      const members = await Promise.all(
        ['m1', 'm2'].map(async (id) => (await two.connect(id)).subscribe('$share/g/a/b', 2)),
      )
      one.faults.around = async ({ kind, body }, run) => {
        if (kind === deliveryCalls.receive.kind && v1.ReceiveRequest.decode(body).published.length > 0)
          throw new Error('crash')
        return run()
      }
      const messages = numbers(20).map((n, at) => publish(n, 2, { messageId: 100 + at }))
      const first = await one.connect('pub')
      first.send(...messages)
      await first.closed()
      expect(first.all('pubrec')).toEqual([])
      await stores.inbox.split(entityKey(tenant, nameText('n')))
      const second = await two.connect('pub')
      second.send(...messages, publish('20', 2))
      for (const sub of subs) expect(await sub.payloadsUpTo('20')).toEqual(numbers(21))
      await second.expect('pubcomp', 21)
      for (const id of ['m1', 'm2']) await until('delivered', async () => !(await stores.session(id))?.qos12?.count)
      expect(members.flatMap(({ payloads }) => payloads).sort()).toEqual(numbers(21).sort())
    })

    test.each([false, true])('pipelined requests take effect in order (clean: %s)', async (clean) => {
      const stores = await startServices()
      const client = (await stores.broker()).open()
      client.send({ cmd: 'connect', clientId: 'c', clean }, publish('before'), subscribe('a/b', 1), publish('during'))
      await client.payloadsUpTo('during')
      client.send(
        { cmd: 'unsubscribe', unsubscriptions: ['a/b'] },
        publish('after'),
        subscribe('a/#', 1),
        publish('end', 1, { retain: true }),
      )
      expect(await client.payloadsUpTo('end')).toEqual(['during', 'end'])
    })

    test.each([false, true])(
      'overlapping filters give one copy at the highest granted QoS (clean: %s)',
      async (clean) => {
        const stores = await startServices()
        const client = await subscriber(await stores.broker(), 'c', 0, { clean })
        await client.subscribe('a/#', 1)
        client.send(publish('0', 2), publish('1', 2))
        await client.payloadsUpTo('1')
        expect(client.all('publish').map(({ qos }) => qos)).toEqual([1, 1])
      },
    )

    test.each(['the same', 'another', 'an unresponsive'])(
      'takeover from %s broker publishes the will first, once',
      async (from) => {
        const stores = await startServices()
        const [one, two] = await stores.twoBrokers()
        const sub = await subscriber(two, 'sub', 1)
        const old = await (from === 'the same' ? two : one).connect('device', { will })
        one.faults.isDeaf = from === 'an unresponsive'
        const next = await two.connect('device', { will })
        next.send(publish('online'))
        old.socket.destroy()
        await one.close()
        await next.disconnect()
        ;(await two.connect('device')).send(publish('end'))
        expect(await sub.payloadsUpTo('end')).toEqual(['offline', 'online', 'end'])
        expect(two.clientCount()).toBe(2)
      },
    )

    test('messages sent just before the socket closes precede the will', async () => {
      const stores = await startServices()
      const one = await stores.broker()
      const [sub, pub] = [await subscriber(one, 'sub', 0), await one.connect('pub', { will, ...clean })]
      pub.send(...numbers(1_500).map((n) => publish(n, 0)))
      pub.socket.end()
      expect(await sub.payloadsUpTo('offline')).toEqual([...numbers(1_500), 'offline'])
      await until('the clean session is deleted', async () => !(await stores.session('pub')))
    })

    test('a late announcement of an older connection does not close the current one', async () => {
      const stores = await startServices()
      const [one, two] = await stores.twoBrokers()
      const client = await subscriber(two, 'c', 1)
      const notice = { topic: `$SYS/${one.id}/new/clients`, payload: Buffer.from('c') }
      await new Promise((resolve) => one.mq.emit(notice, resolve))
      client.send(publish('alive'))
      expect(await client.payloadsUpTo('alive')).toEqual(['alive'])
    })

    test('a gap in live messages and a lost reply lose nothing', async () => {
      const stores = await startServices()
      const [one, two] = await stores.twoBrokers()
      const [sub, pub] = [await subscriber(two, 'sub', 1), await one.connect('pub')]
      sub.send(publish('0'))
      await sub.payloadsUpTo('0')
      await until('acknowledged', async () => !(await stores.session('sub'))?.qos12?.count)
      two.faults.isDeaf = true
      pub.send(publish('1'), publish('2'))
      await pub.expect('puback', 2)
      two.faults.around = async ({ write }, run) => {
        if (!write) return run()
        two.faults.around = (_call, next) => next()
        await run()
        throw new KvError('TryLater', 'reply lost')
      }
      two.faults.reportGap()
      expect(await sub.payloadsUpTo('2')).toEqual(numbers(3))
    })

    test('a backlog is stored and drained in batches', async () => {
      const stores = await startServices()
      const one = await stores.broker()
      await (await subscriber(one, 'sub', 1)).disconnect()
      const pub = await one.connect('pub')
      pub.send(...numbers(1_000).map((n) => publish(n)))
      await pub.expect('puback', 1_000)
      await one.connect('sub')
      await until('the queue is empty', async () => !(await stores.session('sub'))?.qos12?.count)
      expect(one.calls.filter(({ write }) => write).length).toBeLessThan(100)
    })

    test('a message over a limit is refused before it is stored, and earlier ones are acknowledged', async () => {
      const stores = await startServices()
      const one = await stores.broker()
      await (await subscriber(one, 'sub', 1)).disconnect()
      const large = publish(Buffer.alloc(MESSAGE_BYTES_MAX), 1, { retain: true, messageId: 9 })
      const pub = await one.connect('pub')
      pub.send(publish('0'))
      pub.socket.write(mqtt.generate(large as mqtt.Packet).subarray(0, 100))
      await pub.closed()
      const again = await one.connect('pub')
      again.send(publish('1'), publish('deep', 1, { topic: 'x/'.repeat(40) }), publish('later'))
      await again.closed()
      expect([pub, again].map((client) => client.all('puback').length)).toEqual([1, 1])
      expect(one.errors).toEqual([
        expect.stringContaining(`limit is ${MESSAGE_BYTES_MAX}`),
        expect.stringContaining('41 levels'),
      ])
      expect((await stores.session('sub'))?.qos12?.count).toBe(2)
      expect((await one.state.retained.match({ tenant, filter: '#' })).messages).toEqual([])
    })

    test('queued messages respect revoked subscriptions and read access', async () => {
      const stores = await startServices()
      const [one, two] = await stores.twoBrokers()
      await (await (await subscriber(one, 'sub', 1)).subscribe('secret', 1)).disconnect()
      two.hooks.maySubscribe = (filter) => filter !== 'secret'
      two.hooks.mayReceive = (topic) => topic !== 'a/hidden'
      ;(await one.connect('pub')).send(
        publish('x', 1, { topic: 'secret' }),
        publish('x', 1, { topic: 'a/hidden' }),
        publish('end'),
      )
      expect(await (await two.connect('sub')).payloadsUpTo('end')).toEqual(['end'])
      await until('the queue is empty', async () => !(await stores.session('sub'))?.qos12?.count)
    })

    test('a stale route is removed, and another filter still delivers', async () => {
      const stores = await startServices()
      const one = await stores.broker()
      const { state } = one
      const client = await subscriber(one, 'c', 1)
      await state.routes.add({
        tenant,
        routes: ['c', 'gone'].map((receiver) => ({ receiver, filter: '#', qos: 1, incarnation: 1 })),
      })
      client.send(publish('0'))
      expect(await client.payloadsUpTo('0')).toEqual(['0'])
      await until('one route is left', async () => (await state.routes.list({ tenant })).routes?.length === 1)
    })

    test.each<[boolean, string[]]>([
      [false, ['0', '1']],
      [true, ['2', '3']],
    ])('the full queue of an absent client with dropOldest %s keeps %j', async (dropOldest, kept) => {
      const stores = await startServices()
      const one = await stores.broker({ queueMax: 2, dropOldest })
      await (await subscriber(one, 'sub', 1)).disconnect()
      await until('it is detached', async () => (await stores.session('sub'))?.detachedMs)
      stores.inbox.time.nowMs += backlogLimits.absenceMs
      const pub = await one.connect('pub')
      pub.send(...numbers(4).map((n) => publish(n)))
      await pub.expect('puback', 4)
      expect(await (await one.connect('sub')).payloadsUpTo(kept[1]!)).toEqual(kept)
    })

    test('a session expires only while its client is disconnected', async () => {
      const stores = await startServices()
      const one = await stores.broker({ expirySeconds: 1 })
      const client = await one.connect('c')
      const { time } = stores.inbox
      time.nowMs += 5_000
      await client.disconnect()
      await until('it is detached', async () => (await stores.session('c'))?.detachedMs === time.nowMs)
      time.nowMs += 1_100
      expect((await one.connect('c')).received[0]?.sessionPresent).toBe(false)
    })

    test('a delayed retained message precedes live ones, at the granted QoS', async () => {
      const stores = await startServices()
      const one = await stores.broker()
      const pub = await one.connect('pub')
      pub.send(publish('old', 2, { retain: true }))
      await pub.expect('pubcomp')
      jest.spyOn(one.state.retained, 'match').mockRejectedValueOnce(new Error('no leader'))
      const sub = await subscriber(one, 'sub', 1)
      pub.send(publish('new'))
      expect(await sub.payloadsUpTo('new')).toEqual(['old', 'new'])
      expect(sub.all('publish')[0]).toMatchObject({ qos: 1, retain: true })
      expect(one.errors).toEqual(['no leader'])
    })

    test('without the cluster, CONNECT gets "server unavailable" and QoS 0 still flows', async () => {
      const stores = await startServices()
      const one = await stores.broker()
      const client = await subscriber(one, 'c', 0, clean)
      one.faults.around = () => Promise.reject(new KvError('TryLater', 'no leader'))
      expect((await one.connect('other')).received[0]?.returnCode).toBe(3)
      client.send(publish('0', 0))
      expect(await client.payloadsUpTo('0')).toEqual(['0'])
    })
  })

  test('a QoS 2 handshake that was stored at feature level 1 completes', async () => {
    const broker = await (await startServices()).broker()
    const client = await subscriber(broker, 'c', 2)
    client.ignores = ['pubrec']
    const message = publish('x', 2, { messageId: 70 })
    const packet = toBytes({ ...message, isToPublish: true })
    await broker.state.inboxes.putIncoming({ tenant, client: 'c', messageId: 70, packet })
    client.send(message)
    await client.expect('pubrec')
    client.send(message, publish('between', 2), { cmd: 'pubrel', messageId: 70 }, message, publish('end', 2))
    expect(await client.payloadsUpTo('end')).toEqual(['x', 'between', 'x', 'end'])
  })
}
