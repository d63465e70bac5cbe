/** The shared suite, and the cases that concern only aedes. */
import { once } from 'node:events'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { describe, expect } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { sleep, test } from '@base-kv/sim/stores'
import type { Client } from 'aedes'
import { DRAIN_MS } from '@base-kv/mqtt-engine'
import { MemberListeners } from '../src/member-listeners.ts'
import { groupMembershipSuite } from '../../../mqtt/mqtt-engine/test/suites/group-membership.ts'
import { type Broker, startHost, startServices, subscribe } from './brokers.ts'

const GROUP = '$share/g/a/b'
const unsubscribe = { cmd: 'unsubscribe', unsubscriptions: [GROUP] }

const member = async (at: Broker, id: string, clean: boolean) => (await at.connect(id, { clean })).subscribe(GROUP, 1)
const clientAt = ({ aedes }: Broker, id: string) =>
  (aedes as unknown as { clients: Record<string, Client & { subscriptions: object }> }).clients[id]!

async function members({ persistence: { state, tenant } }: Broker) {
  const { routes } = await state.routes.list({ tenant })
  return routes!.filter(({ group }) => group).map(({ receiver }) => receiver)
}

groupMembershipSuite(startHost)

describe.each([true, false])('a member (clean: %s)', (clean) => {
  test('is removed by client.unsubscribe before it calls back', async () => {
    const stores = await startServices()
    const one = await stores.broker()
    await member(one, 'leaver', clean)
    await new Promise((resolve) => clientAt(one, 'leaver').unsubscribe(GROUP as never, resolve))
    expect(await members(one)).toEqual([])
  })

  test('stops listening some time after it has left', async () => {
    const stores = await startServices()
    const one = await stores.broker()
    const leaver = await member(one, 'leaver', clean)
    leaver.send(unsubscribe)
    await leaver.expect('unsuback')
    await sleep(DRAIN_MS + 100)
    expect(Object.keys(clientAt(one, 'leaver').subscriptions)).toEqual([])
  })
})

test('a clean client that disconnects before it has joined does not become a member', async () => {
  const stores = await startServices()
  const one = await stores.broker()
  const authorizing = Promise.withResolvers<() => void>()
  one.aedes.authorizeSubscribe = (_client, subscription, done) => authorizing.resolve(() => done(null, subscription))
  const gone = await one.connect('gone', { clean: true })
  gone.send(subscribe(GROUP, 1))
  const grant = await authorizing.promise
  gone.socket.destroy()
  await once(one.aedes, 'clientDisconnect')
  one.aedes.authorizeSubscribe = (_client, subscription, done) => done(null, subscription)
  grant()
  await member(one, 'other', true)
  expect(await members(one)).toEqual(['other'])
})

test('a background call that destroy interrupts is not reported as an error', async () => {
  const one = await (await startServices()).broker()
  await member(one, 'worker', false)
  const interrupted = Promise.withResolvers<Uint8Array>()
  one.faults.aroundRoutes = (call, run) => (call.write ? run() : interrupted.promise)
  one.aedes.publish({ topic: 'a/b', payload: Buffer.from('job'), qos: 0 } as never, () => {})
  await sleep(10)
  await one.close()
  await one.persistence.destroy()
  interrupted.reject(new KvError('Unreachable', 'the client was closed'))
  await sleep(100)
  expect(one.errors).toEqual([])
})

test('destroy ends during an outage, even if the broker was not closed first', async () => {
  const one = await (await startServices()).broker()
  await member(one, 'worker', true)
  one.faults.aroundRoutes = () => Promise.reject(new KvError('Unreachable', 'no node answers'))
  const outcome = await Promise.race([one.persistence.destroy().then(() => 'ended'), sleep(60_000)])
  one.faults.aroundRoutes = (_call, run) => run()
  expect(outcome).toBe('ended')
})

test('a member does not join again before the removal of its listener has finished', async () => {
  const removed = Promise.withResolvers<void>()
  const client = {
    id: 'worker',
    subscriptions: { topic: {} },
    broker: {
      unsubscribe: (_filter: string, _listener: unknown, done: () => void) => void removed.promise.then(done),
      emit() {},
      publish() {},
    },
  }
  const listeners = new MemberListeners({ subscribe() {}, unsubscribe() {} })
  listeners.afterLeave(client, 'topic')
  await sleep(DRAIN_MS)
  const joined = listeners.beforeJoin(client, 'topic').then(() => 'joined')
  expect(await Promise.race([joined, nextTurn('waiting')])).toBe('waiting')
  removed.resolve()
  expect(await joined).toBe('joined')
})
