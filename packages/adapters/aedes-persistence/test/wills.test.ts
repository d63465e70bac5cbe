import { expect, test } from '@jest/globals'
import type { BrokerState } from '@base-kv/broker-state'
import { v1 } from '@base-kv/protocol'
import type { Packet } from '../src/aedes-types.ts'
import { toBytes } from '../src/packet-bytes.ts'
import { type PublishingBroker, Wills } from '../src/wills.ts'

const { INBOX_DONE, CONFLICT } = v1.InboxResult

/** Wills that a dead broker left, by their clients. */
function left(topics: Readonly<Record<string, string>>, dead = ['dead'], hearing = { isSteady: true }) {
  const kept = new Map<string, v1.Will.$Properties>()
  for (const [client, topic] of Object.entries(topics)) {
    kept.set(client, { client, broker: 'dead', packet: toBytes({ topic, clientId: client, brokerId: 'dead' }) })
  }
  const inboxes = {
    listWills: async () => ({ wills: [...kept.values()], next: new Uint8Array(0) }),
    getWill: async ({ client }: { client: string }) => ({ will: kept.get(client) }),
    async putWill({ client, broker, packet }: v1.PutWillRequest.$Properties) {
      kept.set(client!, { client: client!, broker: broker!, packet: packet! })
    },
    async takeWill({ client, broker, heir, claimedOnly }: v1.TakeWillRequest.$Properties) {
      const will = kept.get(client!)
      if (will?.broker !== broker || (claimedOnly && !will?.claimed)) return { result: CONFLICT }
      if (heir) kept.set(client!, { ...will, broker: heir, claimed: true })
      else kept.delete(client!)
      return { result: INBOX_DONE, will }
    },
  }
  const state = { inboxes } as unknown as BrokerState
  const options = {
    tenant: 'mqtt',
    broker: { id: 'heir' },
    hearing: Object.assign(hearing, { living: [], isDead: (broker: string) => dead.includes(broker) }),
  }
  return { kept, inboxes, wills: new Wills(options, state) }
}

function publisher(cannot: string) {
  const published: (string | undefined)[] = []
  const connections: Record<string, { will: Packet | null; close(): void }> = {}
  const broker: PublishingBroker = {
    clients: connections,
    maxTopicLevels: 3,
    authorizePublish: (_client, { topic }, done) => done(topic?.startsWith('$SYS/') ? new Error('reserved') : null),
    publish({ topic }: Packet, _client, done) {
      if (topic === cannot) return done(new Error('no majority'))
      const cause = Object.assign(new Error('a control character'), { code: 'BadRequest' })
      if (topic === 'odd') return done(new Error('nothing was kept of this message', { cause }))
      published.push(topic)
      done()
    },
  }
  return { published, broker, connections }
}

test('a will that may not be published, or never can be, is dropped, and keeps no other one back', async () => {
  const { kept, wills } = left({ a: '$SYS/x', b: 'farewell', c: 'all/#', d: 'odd', e: 'a/b/c/d' })
  const { published, broker } = publisher('')
  await wills.publishAbandoned(broker)
  expect(published).toEqual(['farewell'])
  expect(kept.size).toBe(0)
})

test('one that could not be published stays, for the next look', async () => {
  const { kept, wills } = left({ a: 'farewell', b: 'other' })
  const first = publisher('farewell')
  await expect(wills.publishAbandoned(first.broker)).rejects.toThrow('no majority')
  expect([first.published, [...kept.keys()]]).toEqual([['other'], ['a']])
  const { published, broker } = publisher('')
  await wills.publishAbandoned(broker)
  expect([published, kept.size]).toEqual([['farewell'], 0])
})

test("the wills of brokers that are not dead are left alone; those of this one's last run are published", async () => {
  const dead: string[] = []
  const { kept, wills } = left({ other: 'elsewhere', own: 'here' }, dead)
  kept.set('own', { ...kept.get('own')!, broker: 'heir' })
  const { published, broker } = publisher('')
  await wills.publishAbandoned(broker)
  expect([published, [...kept.keys()]]).toEqual([['here'], ['other']])
  dead.push('dead')
  await wills.publishAbandoned(broker)
  expect(published).toEqual(['here', 'elsewhere'])
})

test('a broker that hears nobody publishes nothing: nobody would hear it', async () => {
  const hearing = { isSteady: false }
  const { kept, wills } = left({ own: 'here' }, [], hearing)
  kept.set('own', { ...kept.get('own')!, broker: 'heir' })
  const { published, broker } = publisher('')
  await wills.publishAbandoned(broker)
  expect([published, kept.size]).toEqual([[], 1])
  hearing.isSteady = true
  await wills.publishAbandoned(broker)
  expect([published, kept.size]).toEqual([['here'], 0])
})

/** The store does what it is asked to, and the answer is lost. */
function withoutAnswer(inboxes: ReturnType<typeof left>['inboxes'], client: string) {
  const { takeWill } = inboxes
  inboxes.takeWill = async (request) => {
    const reply = await takeWill(request)
    if (request.client !== client) return reply
    inboxes.takeWill = takeWill
    throw new Error('no answer')
  }
}

test('one whose claim nobody answered is published at the next look, and keeps no other one back', async () => {
  const { inboxes, wills } = left({ a: 'farewell', b: 'other' })
  const { published, broker } = publisher('')
  withoutAnswer(inboxes, 'a')
  await expect(wills.publishAbandoned(broker)).rejects.toThrow('no answer')
  expect(published).toEqual(['other'])
  await wills.publishAbandoned(broker)
  expect(published).toEqual(['other', 'farewell'])
})

test('one that a broker had claimed when it died is published by the next', async () => {
  const dead = ['dead']
  const { kept, wills } = left({ a: 'farewell' }, dead)
  kept.set('a', { ...kept.get('a')!, broker: 'first heir', claimed: true })
  const { published, broker } = publisher('')
  await wills.publishAbandoned(broker)
  expect(published).toEqual([])
  dead.push('first heir')
  await wills.publishAbandoned(broker)
  expect([published, kept.size]).toEqual([['farewell'], 0])
})

const end = (wills: Wills, broker: PublishingBroker, client: { id: string; will: Packet }) =>
  wills.end(client, client.will, broker).catch(() => {})

test('the will of a connection that has ended stays until it is published', async () => {
  const { kept, wills } = left({})
  const client = { id: 'a', will: { topic: 'farewell' } }
  const failing = publisher('farewell').broker
  await wills.put(client.id, client.will)
  await end(wills, failing, client)
  expect(kept.size).toBe(1)
  const { published, broker } = publisher('')
  await wills.publishAbandoned(broker)
  expect([published, kept.size]).toEqual([['farewell'], 0])
})

test('one that nobody answered about when it was removed is not published again', async () => {
  const { kept, inboxes, wills } = left({})
  const client = { id: 'a', will: { topic: 'farewell' } }
  const { published, broker } = publisher('')
  await wills.put(client.id, client.will)
  const { takeWill } = inboxes
  inboxes.takeWill = () => Promise.reject(new Error('no majority'))
  await end(wills, broker, client)
  inboxes.takeWill = takeWill
  expect([published, kept.size]).toEqual([['farewell'], 1])
  await wills.publishAbandoned(broker)
  expect([published, kept.size]).toEqual([['farewell'], 0])
})

test('a client whose will others have published loses its connection, without a second will', async () => {
  const { kept, wills } = left({})
  const { broker, connections } = publisher('')
  const closed: string[] = []
  for (const id of ['missed', 'other']) {
    const will = { topic: 'farewell' }
    connections[id] = { will, close: () => void closed.push(`${id} ${connections[id]!.will?.topic}`) }
    await wills.put(id, will)
  }
  await wills.publishAbandoned(broker)
  expect(closed).toEqual([])

  // This broker was paused, and taken for dead.
  kept.delete('missed')
  await wills.publishAbandoned(broker)
  expect(closed).toEqual(['missed undefined'])

  // It is back, and its new will is as good as any.
  await wills.put('missed', { topic: 'farewell' })
  await wills.publishAbandoned(broker)
  expect(closed).toHaveLength(1)
  expect(await wills.take({ id: 'missed', brokerId: 'heir' })).toMatchObject({ topic: 'farewell' })
})

test('a client that leaves another will just then keeps its connection', async () => {
  const { kept, wills } = left({})
  const { broker, connections } = publisher('')
  let isClosed = false
  connections.brief = { will: null, close: () => (isClosed = true) }
  await wills.put('brief', { topic: 'farewell' })
  kept.delete('brief')
  await Promise.all([wills.publishAbandoned(broker), wills.put('brief', { topic: 'farewell' })])
  expect(isClosed).toBe(false)
})
