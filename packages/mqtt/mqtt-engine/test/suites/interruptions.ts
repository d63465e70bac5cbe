/** What a client has sent, and what it was being sent, survives the end of its connection and changes of its subscriptions. */
import { describe, expect } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { inboxCalls } from '@base-kv/state-client'
import { sleep, test } from '@base-kv/sim/stores'
import { exchange, messages, outcome, send, settle, unsubscribe } from '../exchanges.ts'
import { CLEAN, connect, connect31, raw, uint16 } from '../raw-packets.ts'
import { tenant } from '../stores.ts'
import { publish, subscribe, type TestClient } from '../test-client.ts'
import type { Broker, StartServices } from './host.ts'

const GROUP = '$share/g/a/b'
const idsOf = (client: TestClient, cmd = 'publish') => client.all(cmd).map(({ messageId }) => messageId)

function slowDown({ faults }: Broker): void {
  faults.around = faults.aroundRoutes = (_call, run) => sleep(20).then(run)
}

async function filtersOf({ state }: Broker, client: string): Promise<unknown[]> {
  return (await state.inboxes.getSession({ tenant, client })).subscriptions!.map(({ filter }) => filter)
}

async function hangUp(client: TestClient): Promise<void> {
  client.socket.destroy()
  await settle()
}

export function interruptionsSuite(startServices: StartServices): void {
  describe('packets before a close', () => {
    test.each([true, false])('take effect in order (DISCONNECT: %s)', async (disconnects) => {
      const one = await (await startServices()).broker()
      const client = await one.connect('c')
      slowDown(one)
      client.send(subscribe('x', 1), subscribe('a/b', 1), unsubscribe('x'), publish('own'), subscribe('y', 1))
      if (disconnects) client.send({ cmd: 'disconnect' })
      client.socket.destroy()
      await sleep(1_000)
      expect(await filtersOf(one, 'c')).toEqual(['a/b', 'y'])
      expect(await (await one.connect('c')).payloadsUpTo('own')).toEqual(['own'])
    })

    test('take effect before the client is accepted at another broker', async () => {
      const stores = await startServices()
      const [other, one] = [await stores.broker(), await stores.broker()]
      const client = await one.connect('c')
      slowDown(one)
      client.send(subscribe('x', 1), subscribe('y', 1))
      client.socket.destroy()
      await sleep(1)
      await other.connect('c')
      expect(await filtersOf(other, 'c')).toEqual(['x', 'y'])
    })
  })

  describe('an exchange that has begun', () => {
    test.each([
      ['a lower subscription', 2, subscribe('a/b', 1)],
      ['a subscription at QoS 0', 1, subscribe('a/b', 0)],
      ['a higher subscription', 1, subscribe('a/b', 2)],
      ['UNSUBSCRIBE', 1, unsubscribe('a/b')],
    ])('keeps its identifier and QoS after %s [MQTT-4.4.0-1]', async (_name, granted, change) => {
      const one = await (await startServices()).broker()
      const before = await (await one.connect('c', {}, ['publish'])).subscribe('a/b', granted)
      await send(await one.connect('p'), publish('m', 2))
      await hangUp(await send(before, change))
      const after = await send(await one.connect('c'))
      expect([messages(after), idsOf(after)]).toEqual([[`a/b=m q${granted} dup`], idsOf(before)])
    })

    test('keeps the lower QoS that a queued message got when it was first sent', async () => {
      const one = await (await startServices()).broker()
      await hangUp(await (await one.connect('c')).subscribe('a/b', 2))
      await send(await one.connect('p'), publish('m', 2))
      await one.state.inboxes.subscribe({ tenant, client: 'c', subscriptions: [{ filter: 'a/b', qos: 1 }] })
      const before = await send(await one.connect('c', {}, ['publish']))
      await hangUp(await send(before, subscribe('a/b', 2)))
      expect([before, await send(await one.connect('c'))].flatMap(messages)).toEqual(['a/b=m q1', 'a/b=m q1 dup'])
    })

    test('is completed for a retained message, at another broker', async () => {
      const [one, other] = await (await startServices()).twoBrokers()
      await send(await one.connect('p'), ...[1, 2].map((qos) => publish('m', qos, { topic: `a/${qos}`, retain: true })))
      const first = await send(await one.connect('c', {}, ['publish']), subscribe('a/+', 2))
      await hangUp(first)
      const second = await send(await other.connect('c', {}, ['pubrel']))
      expect([messages(second), idsOf(second)]).toEqual([['a/1=m q1 retain dup', 'a/2=m q2 retain dup'], idsOf(first)])
      await hangUp(second)
      const third = await send(await one.connect('c'))
      expect([outcome(third), idsOf(third, 'pubrel')]).toEqual(['connack 0, pubrel, open', idsOf(first).slice(1)])
      await hangUp(third)
      expect(outcome(await send(await one.connect('c')))).toBe('connack 0, open')
    })

    test('is followed by the current value if its retained message is outdated', async () => {
      const one = await (await startServices()).broker()
      const publisher = await send(await one.connect('p'), publish('old', 1, { retain: true }))
      await hangUp(await send(await one.connect('c', {}, ['publish']), subscribe('a/b', 1)))
      await send(publisher, publish('new', 0, { retain: true }))
      expect(await (await one.connect('c')).payloadsUpTo('new')).toEqual(['old', 'new'])
    })

    test('is released without its message if the client may no longer receive that', async () => {
      const one = await (await startServices()).broker()
      const publisher = await send(await one.connect('p'), publish('retained', 2, { retain: true }))
      const before = await (await one.connect('c', {}, ['publish'])).subscribe('a/b', 2)
      await send(publisher, publish('queued', 2))
      await hangUp(before)
      one.hooks.mayReceive = () => false
      const after = await send(await one.connect('c'))
      expect([after.payloads, idsOf(after, 'pubrel')]).toEqual([[], idsOf(before)])
    })

    test('needs no room on the disk for a retained message', async () => {
      const one = await (await startServices()).broker()
      await send(await one.connect('p'), publish('m', 2, { retain: true }))
      one.faults.around = ({ kind, write }, run) =>
        write && kind === inboxCalls.putIncoming.kind
          ? Promise.reject(new KvError('NoSpace', 'the disk is full'))
          : run()
      expect(outcome(await send(await one.connect('c'), subscribe('a/b', 2)))).toMatch(/publish.*pubrel, open/)
    })

    describe.each([
      ['clean', true, false],
      ['retained', false, true],
      ['queued', false, false],
    ])('of a %s message', (_name, clean, retain) => {
      test.each([
        [1, 'pubrec'],
        [1, 'pubcomp'],
        [2, 'puback'],
        [2, 'pubcomp'],
      ])('at QoS %i refuses %s', async (qos, cmd) => {
        const one = await (await startServices()).broker()
        const publisher = await one.connect('p')
        if (retain) await send(publisher, publish('m', qos, { retain }))
        const client = await (await one.connect('c', { clean }, ['publish'])).subscribe('a/b', 2)
        if (!retain) publisher.send(publish('m', qos))
        await client.expect('publish')
        await send(client, { cmd, messageId: idsOf(client)[0] })
        expect([client.socket.destroyed, one.errors]).toEqual([true, [expect.stringContaining(`unexpected ${cmd}`)]])
      })
    })
  })

  test('only MQTT 3.1 may set DUP on PUBREL, SUBSCRIBE and UNSUBSCRIBE', async () => {
    const one = await (await startServices()).broker()
    const repeated = [raw(0x6a, uint16(1)), raw(0x8a, uint16(2), 'a', 1), raw(0xaa, uint16(3), 'a')]
    const [older, newer] = [
      await exchange(one.open(), connect31(CLEAN, 'a')),
      await exchange(one.open(), connect(CLEAN, 'b')),
    ]
    expect(outcome(await exchange(older, ...repeated))).toBe('connack 0, pubcomp, suback, unsuback, open')
    expect(outcome(await exchange(newer, ...repeated))).toBe('connack 0, closed')
  })

  describe('the jobs of a worker whose session ends', () => {
    async function start(clean: boolean, qos = 1) {
      const [one, other] = await (await startServices()).twoBrokers()
      const leaver = await (await one.connect('leaver', { clean }, ['publish'])).subscribe(GROUP, qos)
      const publisher = await send(await other.connect('p'), publish('1', qos), publish('2', qos))
      const heir = await (await other.connect('heir')).subscribe(GROUP, qos)
      const bystander = await (await other.connect('bystander')).subscribe('$share/g/a/+', qos)
      return { one, other, leaver, publisher, heir, bystander }
    }

    test.each([true, false])('go to another member of its group (clean: %s)', async (clean) => {
      const { other, leaver, heir, bystander } = await start(clean)
      await hangUp(await send(leaver, { cmd: 'puback', messageId: idsOf(leaver)[0] }))
      await send(await other.connect('leaver', { clean: true }))
      expect([messages(heir), bystander.payloads]).toEqual([['a/b=2 q1'], []])
    })

    test.each([true, false])('do not if they were sent at QoS 2 [MQTT-4.8.2-5] (clean: %s)', async (clean) => {
      const { other, leaver, heir } = await start(clean, 2)
      await hangUp(leaver)
      await send(await other.connect('leaver', { clean: true }))
      expect(heir.payloads).toEqual([])
    })

    test('include those that reach its broker after it has left', async () => {
      const { one, leaver, publisher, heir } = await start(true)
      const held: (() => void)[] = []
      one.faults.aroundLive = (_message, run) => void held.push(run)
      const jobs = Array.from({ length: 20 }, (_, at) => `late ${at}`)
      await send(publisher, ...jobs.map((one) => publish(one)))
      await hangUp(leaver)
      one.faults.aroundLive = (_message, run) => run()
      for (const run of held) run()
      await settle()
      expect(heir.payloads.toSorted()).toEqual(['1', '2', ...jobs].sort())
    })
  })
}
