import { expect, test } from '@jest/globals'
import type { BrokerState } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import type { Packet } from '../src/packets/packet.ts'
import { toBytes } from '../src/packets/packet-bytes.ts'
import { type OrphanedWills, type PublishingBroker, Wills } from '../src/sessions/wills.ts'

const { INBOX_DONE, CONFLICT } = v1.InboxResult

/** A fake store with the wills of a dead broker. @param topics by client ID */
function withWills(topics: Readonly<Record<string, string>>, dead = ['dead'], detector = { isSteady: true }) {
  const stored = new Map<string, v1.Will.$Properties>()
  for (const [client, topic] of Object.entries(topics)) {
    stored.set(client, { client, broker: 'dead', packet: toBytes({ topic, clientId: client, brokerId: 'dead' }) })
  }
  const inboxes = {
    listWills: async () => ({ wills: [...stored.values()], next: new Uint8Array(0) }),
    getWill: async ({ client }: { client: string }) => ({ will: stored.get(client) }),
    async putWill({ client, broker, packet }: v1.PutWillRequest.$Properties) {
      stored.set(client!, { client: client!, broker: broker!, packet: packet! })
    },
    async takeWill({ client, broker, heir, claimedOnly }: v1.TakeWillRequest.$Properties) {
      const will = stored.get(client!)
      if (will?.broker !== broker || (claimedOnly && !will?.claimed)) return { result: CONFLICT }
      if (heir) stored.set(client!, { ...will, broker: heir, claimed: true })
      else stored.delete(client!)
      return { result: INBOX_DONE, will }
    },
  }
  const state = { inboxes } as unknown as BrokerState
  const options = {
    tenant: 'mqtt',
    broker: { id: 'heir' },
    detector: Object.assign(detector, { liveBrokers: [], isDead: (broker: string) => dead.includes(broker) }),
  }
  return { stored, inboxes, wills: new Wills(options, state) }
}

function publisher(failingTopic: string) {
  const published: (string | undefined)[] = []
  const closed: string[] = []
  const broker: PublishingBroker & OrphanedWills = {
    remainingDelayMs: async () => 0,
    closeWithoutWill: (client) => void closed.push(client),
    failed() {},
    topicLevelsMax: 3,
    authorizePublish: (_client, { topic }, done) => done(topic?.startsWith('$SYS/') ? new Error('reserved') : null),
    publish({ topic }: Packet, _client, done) {
      if (topic === failingTopic) return done(new Error('no majority'))
      const cause = Object.assign(new Error('a control character'), { code: 'BadRequest' })
      if (topic === 'odd') return done(new Error('nothing was kept of this message', { cause }))
      published.push(topic)
      done()
    },
  }
  return { published, broker, closed }
}

const scan = (wills: Wills, broker: PublishingBroker & OrphanedWills) => wills.publishAbandoned(broker, broker)

test('an unauthorized or invalid will is dropped and does not block others', async () => {
  const { stored, wills } = withWills({ a: '$SYS/x', b: 'farewell', c: 'all/#', d: 'odd', e: 'a/b/c/d' })
  const { published, broker } = publisher('')
  await scan(wills, broker)
  expect(published).toEqual(['farewell'])
  expect(stored.size).toBe(0)
})

test('a will that fails to publish remains for the next scan', async () => {
  const { stored, wills } = withWills({ a: 'farewell', b: 'other' })
  const first = publisher('farewell')
  await expect(scan(wills, first.broker)).rejects.toThrow('no majority')
  expect([first.published, [...stored.keys()]]).toEqual([['other'], ['a']])
  const { published, broker } = publisher('')
  await scan(wills, broker)
  expect([published, stored.size]).toEqual([['farewell'], 0])
})

test("a scan skips the wills of live brokers and publishes those of this broker's earlier run", async () => {
  const dead: string[] = []
  const { stored, wills } = withWills({ other: 'elsewhere', own: 'here' }, dead)
  stored.set('own', { ...stored.get('own')!, broker: 'heir' })
  const { published, broker } = publisher('')
  await scan(wills, broker)
  expect([published, [...stored.keys()]]).toEqual([['here'], ['other']])
  dead.push('dead')
  await scan(wills, broker)
  expect(published).toEqual(['here', 'elsewhere'])
})

test('a broker publishes no will while its own heartbeats do not arrive', async () => {
  const detector = { isSteady: false }
  const { stored, wills } = withWills({ own: 'here' }, [], detector)
  stored.set('own', { ...stored.get('own')!, broker: 'heir' })
  const { published, broker } = publisher('')
  await scan(wills, broker)
  expect([published, stored.size]).toEqual([[], 1])
  detector.isSteady = true
  await scan(wills, broker)
  expect([published, stored.size]).toEqual([['here'], 0])
})

/** The client's next `takeWill` is applied, but its reply is lost. */
function loseReply(inboxes: ReturnType<typeof withWills>['inboxes'], client: string) {
  const { takeWill } = inboxes
  inboxes.takeWill = async (request) => {
    const reply = await takeWill(request)
    if (request.client !== client) return reply
    inboxes.takeWill = takeWill
    throw new Error('no answer')
  }
}

test('if the reply to a claim is lost, the scan continues and the next one publishes the will', async () => {
  const { inboxes, wills } = withWills({ a: 'farewell', b: 'other' })
  const { published, broker } = publisher('')
  loseReply(inboxes, 'a')
  await expect(scan(wills, broker)).rejects.toThrow('no answer')
  expect(published).toEqual(['other'])
  await scan(wills, broker)
  expect(published).toEqual(['other', 'farewell'])
})

test('a will whose claimant has died is published by another broker', async () => {
  const dead = ['dead']
  const { stored, wills } = withWills({ a: 'farewell' }, dead)
  stored.set('a', { ...stored.get('a')!, broker: 'first heir', claimed: true })
  const { published, broker } = publisher('')
  await scan(wills, broker)
  expect(published).toEqual([])
  dead.push('first heir')
  await scan(wills, broker)
  expect([published, stored.size]).toEqual([['farewell'], 0])
})

const end = (wills: Wills, broker: PublishingBroker, client: { id: string; will: Packet }) =>
  wills.end(client, client.will, broker).catch(() => {})

test('the will of a closed connection remains until it is published', async () => {
  const { stored, wills } = withWills({})
  const client = { id: 'a', will: { topic: 'farewell' } }
  const failing = publisher('farewell').broker
  await wills.put(client.id, client.will)
  await end(wills, failing, client)
  expect(stored.size).toBe(1)
  const { published, broker } = publisher('')
  await scan(wills, broker)
  expect([published, stored.size]).toEqual([['farewell'], 0])
})

test('a will whose removal failed is not published again', async () => {
  const { stored, inboxes, wills } = withWills({})
  const client = { id: 'a', will: { topic: 'farewell' } }
  const { published, broker } = publisher('')
  await wills.put(client.id, client.will)
  const { takeWill } = inboxes
  inboxes.takeWill = () => Promise.reject(new Error('no majority'))
  await end(wills, broker, client)
  inboxes.takeWill = takeWill
  expect([published, stored.size]).toEqual([['farewell'], 1])
  await scan(wills, broker)
  expect([published, stored.size]).toEqual([['farewell'], 0])
})

test('a client whose will another broker has published is disconnected without a second will', async () => {
  const { stored, wills } = withWills({})
  const { broker, closed } = publisher('')
  for (const id of ['missed', 'other']) await wills.put(id, { topic: 'farewell' })
  await scan(wills, broker)
  expect(closed).toEqual([])

  // This broker was paused and declared dead.
  stored.delete('missed')
  await scan(wills, broker)
  expect(closed).toEqual(['missed'])

  // The client reconnects and stores a new will.
  await wills.put('missed', { topic: 'farewell' })
  await scan(wills, broker)
  expect(closed).toHaveLength(1)
  expect(await wills.take({ id: 'missed', brokerId: 'heir' })).toMatchObject({ topic: 'farewell' })
})

test('a client that stores a new will during the scan stays connected', async () => {
  const { stored, wills } = withWills({})
  const { broker, closed } = publisher('')
  await wills.put('brief', { topic: 'farewell' })
  stored.delete('brief')
  await Promise.all([scan(wills, broker), wills.put('brief', { topic: 'farewell' })])
  expect(closed).toEqual([])
})
