import { EventEmitter } from 'node:events'
import { expect } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import { sleep, test } from '@base-kv/sim/stores'
import { checkFilter, checkTopic, defaultTopicLimits } from '@base-kv/topics'
import type { AedesPersistence } from '../src/aedes-persistence.ts'
import type { Client, Packet, Subscription } from '../src/aedes-types.ts'
import { shareSubscriptions, type SharingBroker } from '../src/share-subscriptions.ts'

type Route = v1.Route.$Properties

/** What dist.worker keeps of one tenant, and groups of two members at most. */
function routeTable() {
  const kept = new Map<string, Route>()
  // Of all clients: there is room for one subscription.
  const sessions: { filter: string }[] = []
  const keyOf = ({ group, filter, receiver }: Route) => `${group}/${filter}/${receiver}`
  const stampOf = (route: Route | undefined) => route?.incarnation ?? 0
  const state = {
    routes: {
      async add({ routes }: { routes: Route[] }) {
        const results = routes.map((route) => {
          if (kept.size >= 2 && !kept.has(keyOf(route))) return v1.RouteResult.ROUTE_GROUP_FULL
          if (stampOf(kept.get(keyOf(route))) <= stampOf(route)) kept.set(keyOf(route), route)
          return v1.RouteResult.ROUTE_DONE
        })
        return { results }
      },
      async remove({ routes }: { routes: Route[] }) {
        for (const route of routes) if (stampOf(kept.get(keyOf(route))) <= stampOf(route)) kept.delete(keyOf(route))
        return {}
      },
      list: async () => ({ routes: [...kept.values()], next: new Uint8Array(0) }),
      match: async () => ({ routes: [...kept.values()].map((route) => ({ route })), next: new Uint8Array(0) }),
    },
  }
  const persistence = {
    tenant: 'mqtt',
    state: { ...state, inboxes: { getSession: async () => ({ subscriptions: [...sessions] }) } },
    granted: new WeakSet(),
    relied: new Map(),
    async addSubscriptions(_client: Client, subscriptions: Subscription[]) {
      if (sessions.length >= 1) throw new Error('too many subscriptions')
      sessions.push(...subscriptions.map(({ topic }) => ({ filter: topic })))
    },
  } as unknown as AedesPersistence
  return { persistence, members: () => [...kept.values()].map(({ receiver }) => receiver) }
}

function sharingBroker(id: string, persistence: AedesPersistence) {
  const events = new EventEmitter()
  const broker = Object.assign(events, {
    id,
    brokers: {},
    opts: { heartbeatInterval: 1_000 },
    authorizeSubscribe: (_client: Client, given: Subscription, done: (error: null, given: Subscription) => void) =>
      done(null, given),
    authorizePublish: (_client: Client | null, _packet: Packet, done: () => void) => done(),
    authorizeForward: (_client: Client, packet: Packet) => packet,
    published: (_packet: Packet, _client: Client | null, done: () => void) => done(),
    publish: (_packet: Packet, done: () => void) => done(),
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

test('workers that went with an earlier run of their broker get nothing any more', async () => {
  const { persistence, members } = routeTable()
  await sharingBroker('b1', persistence).join('dead')
  await sharingBroker('b2', persistence).join('elsewhere')
  await sleep(1)
  sharingBroker('b1', persistence)
  await settled()
  expect(members()).toEqual(['elsewhere'])
})

test('a worker that has gone leaves its group, also when the cluster does not answer just then', async () => {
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

test('a worker that came back at another broker stays when the first one notices that it has gone', async () => {
  const { persistence, members } = routeTable()
  const [one, other] = [sharingBroker('b1', persistence), sharingBroker('b2', persistence)]
  await one.join('worker')
  await sleep(1)
  await other.join('worker')
  one.leave('worker')
  await settled()
  expect(members()).toEqual(['worker'])
})

test('whoever finds its group full is refused', async () => {
  const { persistence } = routeTable()
  const { join } = sharingBroker('b1', persistence)
  expect([await join('w1'), await join('w2')]).toEqual([expect.anything(), expect.anything()])
  expect(await join('w3')).toBeNull()
})

test('who may not read a topic may not read it in a group, nor what another member gets', async () => {
  const { persistence } = routeTable()
  const { broker, join } = sharingBroker('b1', persistence)
  broker.authorizeSubscribe = (_client, subscription, done) =>
    done(null, subscription.topic === 'jobs' ? null : subscription)
  expect(await join('worker')).toBeNull()
  const granted = await join('worker', '$share/workers/news')
  const topic = granted!.topic
  expect(topic).toMatch(/^\$shared\/workers\/[\w-]+\/news$/)
  // As it is restored with its session.
  expect(await join('worker', topic)).toEqual(granted)
  expect(await join('spy', topic)).toBeNull()
  expect(await join('spy', '$shared/%')).toBeNull()
  const refused = new Promise((resolve) => broker.authorizePublish({ id: 'spy' }, { topic }, resolve))
  expect(await refused).toEqual(new Error(`${topic} is reserved for shared subscriptions`))
})

const long = [
  'здание/первый-этаж/комната-переговоров/температура',
  Array.from({ length: 32 }, (_, i) => i).join('/'),
  `${'x'.repeat(256)}/`.repeat(3) + 'x'.repeat(253),
]
test.each(long)('whatever may be published reaches the groups that want it: %s', async (topic) => {
  const { persistence } = routeTable()
  const { broker, join } = sharingBroker('b1', persistence)
  const client = 'ä'.repeat(500)
  const granted = await join(client, `$oshare/${'g'.repeat(1_000)}/${topic}`)
  expect(checkFilter(granted!.topic, defaultTopicLimits)).toBeNull()
  const sent: string[] = []
  broker.publish = (packet, done) => {
    sent.push(packet.topic!)
    done()
  }
  await new Promise((resolve) => broker.published({ topic, qos: 1 }, null, resolve))
  expect(sent).toEqual([granted!.topic])
  expect(checkTopic(sent[0]!, defaultTopicLimits)).toBeNull()
  expect(broker.authorizeForward({ id: client }, { topic: sent[0]! })).toEqual({ topic })
})

test('a member whose session refuses the subscription leaves its group; one that has it stays', async () => {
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

test('a member that cannot be reached costs nobody the connection: another one gets the message', async () => {
  const { persistence } = routeTable()
  const { broker, join } = sharingBroker('b1', persistence)
  const topics = [(await join('w1'))!.topic, (await join('w2'))!.topic]
  const errors: unknown[] = []
  broker.on('error' as never, (error: unknown) => void errors.push(error))
  const refusal = new Error('nothing was kept of this message', { cause: { code: 'BadRequest' } })
  const given: (string | undefined)[] = []
  broker.publish = ({ topic }, done) => {
    given.push(topic)
    done(given.length === 1 ? refusal : undefined)
  }
  const told = await new Promise((resolve) => broker.published({ topic: 'jobs', qos: 1 }, null, resolve))
  expect(told).toBeUndefined()
  expect(given.sort()).toEqual(topics.sort())
  expect(errors).toEqual([refusal])
})
