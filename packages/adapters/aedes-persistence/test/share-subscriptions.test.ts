import { EventEmitter } from 'node:events'
import { expect } from '@jest/globals'
import { Incarnations } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { sleep, test } from '@base-kv/sim/stores'
import type { AedesPersistence } from '../src/aedes-persistence.ts'
import type { Client, Packet, Subscription } from '../src/aedes-types.ts'
import { shareSubscriptions, type SharingBroker } from '../src/share-subscriptions.ts'

type Route = v1.Route.$Properties

/** A fake dist.worker for one tenant, with room for two group members. */
function routeTable() {
  const stored = new Map<string, Route>()
  // All clients together have room for one subscription.
  const sessions: { filter: string }[] = []
  const keyOf = ({ group, filter, receiver }: Route) => `${group}/${filter}/${receiver}`
  const stampOf = (route: Route | undefined) => route?.incarnation ?? 0
  const state = {
    routes: {
      incarnations: new Incarnations(),
      async add({ routes }: { routes: Route[] }) {
        const results = routes.map((route) => {
          if (stored.size >= 2 && !stored.has(keyOf(route))) return v1.RouteResult.ROUTE_GROUP_FULL
          if (stampOf(stored.get(keyOf(route))) <= stampOf(route)) stored.set(keyOf(route), route)
          return v1.RouteResult.ROUTE_DONE
        })
        return { results }
      },
      async remove({ routes }: { routes: Route[] }) {
        for (const route of routes) if (stampOf(stored.get(keyOf(route))) <= stampOf(route)) stored.delete(keyOf(route))
        return {}
      },
      list: async () => ({ routes: [...stored.values()], next: new Uint8Array(0) }),
    },
  }
  const persistence = {
    tenant: 'mqtt',
    state: { ...state, inboxes: { getSession: async () => ({ subscriptions: [...sessions] }) } },
    granted: new WeakSet(),
    async addSubscriptions(_client: Client, subscriptions: Subscription[]) {
      if (sessions.length >= 1) throw new Error('too many subscriptions')
      sessions.push(...subscriptions.map(({ topic }) => ({ filter: topic })))
    },
  } as unknown as AedesPersistence
  return { persistence, members: () => [...stored.values()].map(({ receiver }) => receiver) }
}

function sharingBroker(id: string, persistence: AedesPersistence) {
  const events = new EventEmitter()
  const broker = Object.assign(events, {
    id,
    authorizeSubscribe: (_client: Client, given: Subscription, done: (error: null, given: Subscription) => void) =>
      done(null, given),
    authorizePublish: (_client: Client | null, _packet: Packet, done: () => void) => done(),
    subscribe: (_topic: string, _listener: unknown, done: () => void) => done(),
    unsubscribe: (_topic: string, _listener: unknown, done: () => void) => done(),
  }) as unknown as SharingBroker
  shareSubscriptions(broker, persistence)
  const connections = new Map<string, Client>()
  const join = (client: string, topic = '$share/workers/jobs', { clean = true } = {}) =>
    new Promise<Subscription | null | undefined>((resolve, reject) => {
      const who = { id: client, clean, subscriptions: {} } as Client
      connections.set(client, who)
      broker.authorizeSubscribe(who, { topic, qos: 1 }, (error, granted) => (error ? reject(error) : resolve(granted)))
    })
  return { broker, join, leave: (client: string) => void events.emit('clientDisconnect', connections.get(client)) }
}

const settled = () => new Promise((resolve) => setImmediate(resolve))

test('a restarted broker removes the clean members of its earlier run', async () => {
  const { persistence, members } = routeTable()
  await sharingBroker('b1', persistence).join('dead')
  await sharingBroker('b2', persistence).join('elsewhere')
  await sleep(1)
  sharingBroker('b1', persistence)
  await settled()
  expect(members()).toEqual(['elsewhere'])
})

test('the removal of a disconnected member is retried after a failure', async () => {
  const { persistence, members } = routeTable()
  const { broker, join, leave } = sharingBroker('b1', persistence)
  await settled()
  await join('gone')
  const { routes } = persistence.state
  const { remove } = routes
  const failures: unknown[] = []
  ;(broker as unknown as EventEmitter).on('error', (error) => void failures.push(error))
  const asked = new Promise<void>((resolve) => {
    routes.remove = () => {
      routes.remove = (request) => {
        resolve()
        return remove(request)
      }
      return Promise.reject(new Error('no leader'))
    }
  })
  leave('gone')
  await asked
  expect(members()).toEqual([])
  expect(failures).toEqual([new Error('no leader')])
})

test('a late disconnect does not remove a member that has rejoined at another broker', async () => {
  const { persistence, members } = routeTable()
  const [one, other] = [sharingBroker('b1', persistence), sharingBroker('b2', persistence)]
  await one.join('worker')
  await sleep(1)
  await other.join('worker')
  one.leave('worker')
  await settled()
  expect(members()).toEqual(['worker'])
})

test('a subscription to a full group is refused', async () => {
  const { persistence } = routeTable()
  const { join } = sharingBroker('b1', persistence)
  expect([await join('w1'), await join('w2')]).toEqual([expect.anything(), expect.anything()])
  expect(await join('w3')).toBeNull()
})

test("a shared subscription needs access to its filter, and a member's topic is private", async () => {
  const { persistence } = routeTable()
  const { broker, join } = sharingBroker('b1', persistence)
  broker.authorizeSubscribe = (_client, subscription, done) =>
    done(null, subscription.topic === 'jobs' ? null : subscription)
  expect(await join('worker')).toBeNull()
  const granted = await join('worker', '$share/workers/news')
  const topic = granted!.topic
  expect(topic).toMatch(/^\$shared\/workers\/[\w-]+\/news$/)
  // A resumed session restores the private filter.
  expect(await join('worker', topic)).toEqual(granted)
  expect(await join('spy', topic)).toBeNull()
  expect(await join('spy', '$shared/%')).toBeNull()
  const refused = new Promise((resolve) => broker.authorizePublish({ id: 'spy' }, { topic }, resolve))
  expect(await refused).toEqual(new Error(`${topic} is reserved for shared subscriptions`))
})

test('a member leaves its group if its session refuses the subscription, unless that is already stored', async () => {
  const { persistence, members } = routeTable()
  const { join } = sharingBroker('b1', persistence)
  const subscribe = async (id: string, topic: string) => {
    const granted = await join(id, topic, { clean: false })
    await persistence.addSubscriptions({ id }, [granted!])
  }
  await subscribe('worker', '$share/workers/jobs')
  await expect(subscribe('worker', '$share/workers/jobs')).rejects.toThrow('too many')
  await expect(subscribe('worker', '$share/workers/news')).rejects.toThrow('too many')
  expect(members()).toEqual(['worker'])
})
