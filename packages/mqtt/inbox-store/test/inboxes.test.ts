/** inbox.store: queues checked against an array model, and brokers that compete for sessions and wills. */
import { describe, expect } from '@jest/globals'
import { prefixEnd } from '@base-kv/base'
import { allPages, inboxCalls, InboxCommand, Inboxes } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { test } from '@base-kv/sim/stores'
import { seededRandom } from '@base-kv/test-kit'
import { entityKey, nameText, stateLimits } from '@base-kv/topics'
import { sweepAll } from '../../service-common/test/sweep.ts'
import { ClientKeys } from '../src/inbox-keys.ts'
import { startInboxes } from './inbox-cluster.ts'

const { INBOX_DONE, NO_SESSION, CONFLICT, ABSENT, LIMIT_REACHED } = v1.InboxResult
const tenant = 't'
const HOUR_MS = 3_600_000

/** The tenants on both sides of a test's keys have data that it must not see. */
async function start() {
  const { service, inboxes } = await startInboxes()
  for (const neighbour of ['!', '~']) {
    const of = { tenant: neighbour, client: 'c' }
    await Promise.all([inboxes.attach(of), inboxes.putWill({ ...of, broker: 'dead', packet: Buffer.from('w') })])
  }
  return { service, inboxes }
}

const post = (counter: number, qos = 1): v1.QueuedMessage.$Properties => {
  return { topic: 'x', qos, packet: Buffer.from(`p${counter}`), broker: 'b', brokerCounter: counter }
}

async function queueOf(inboxes: Inboxes, client: string, qos0 = false): Promise<v1.QueuedMessage.$Properties[]> {
  const found: v1.QueuedMessage.$Properties[] = []
  let after: number | undefined
  for (;;) {
    const page = await inboxes.fetch({ tenant, client, qos0, limit: 7, ...(after === undefined ? {} : { after }) })
    found.push(...(page.messages ?? []))
    if (page.isEnd) return found
    after = page.messages!.at(-1)!.sequence!
  }
}
const textOf = (message: v1.QueuedMessage.$Properties): string => Buffer.from(message.packet!).toString()

test.each<[number, boolean]>([
  [1, true],
  [1, false],
  [0, true],
  [0, false],
])('a queue matches an array model under random operations (QoS %s, dropOldest: %s)', async (qos, dropOldest) => {
  const { inboxes } = await start()
  const random = seededRandom(dropOldest ? 3 : 4)
  const client = `model ${qos} ${dropOldest}`
  await inboxes.attach({ tenant, client, queueMax: 12, dropOldest })
  let model: { packet: string; counter: number; id?: number; sequence: number }[] = []
  let counter = 0
  let dropped = 0
  let next = 0
  for (let round = 0; round < 120; round++) {
    // QoS 0 messages are never acknowledged.
    const known = qos === 0 ? [] : model
    switch (random.below(5)) {
      case 0:
      case 1: {
        const messages = Array.from({ length: 1 + random.below(4) }, () => post(++counter, qos))
        await inboxes.insert({ tenant, messages, targets: [{ client, messages: messages.map((_, i) => i) }] })
        for (const { brokerCounter } of messages) {
          if (model.length === 12) {
            dropped++
            if (!dropOldest) continue
            model.shift()
          }
          model.push({ packet: `p${brokerCounter}`, counter: brokerCounter!, sequence: next++ })
        }
        break
      }
      case 2: {
        const [target, messageId] = [1 + random.below(counter + 1), random.below(5)]
        const reply = await inboxes.update({ tenant, client, broker: 'b', brokerCounter: target, messageId })
        const found = known.find((one) => one.counter === target)
        expect(reply.result).toBe(found ? INBOX_DONE : ABSENT)
        if (found) found.id = messageId
        break
      }
      case 3: {
        const messageId = random.below(5)
        const reply = await inboxes.acknowledge({ tenant, client, messageId })
        const found = known.find((one) => one.id === messageId)
        expect(reply.result).toBe(found ? INBOX_DONE : ABSENT)
        if (found) expect(textOf(reply.message!)).toBe(found.packet)
        model = model.filter((one) => one !== found)
        break
      }
      case 4: {
        const upTo = (model[random.below(4)]?.sequence ?? 0) - random.below(2)
        await inboxes.commit({ tenant, client, qos0: qos === 0, upTo: Math.max(upTo, 0) })
        model = model.filter(({ sequence }) => sequence > Math.max(upTo, 0))
      }
    }
    expect(
      (await queueOf(inboxes, client, qos === 0)).map(({ sequence, messageId, ...one }) => [
        sequence,
        textOf(one),
        messageId ?? null,
      ]),
    ).toEqual(model.map(({ sequence, packet, id }) => [sequence, packet, id ?? null]))
  }
  const { session } = await inboxes.getSession({ tenant, client })
  expect(session![qos === 0 ? 'qos0' : 'qos12']).toMatchObject({ count: model.length, next, dropped })
  expect(dropped).toBeGreaterThan(3)
})

test('packet identifiers stay unique when a client leaves runs of them unacknowledged', async () => {
  const { inboxes } = await start()
  const client = 'identifiers'
  const COUNT = 60
  const messages = Array.from({ length: COUNT + 1 }, (_, i) => post(i))
  await inboxes.insert({ tenant, create: true, messages, targets: [{ client, messages: messages.map((_, i) => i) }] })
  const send = async (brokerCounter: number, messageId: number) => {
    const reply = await inboxes.update({ tenant, client, broker: 'b', brokerCounter, messageId, ownId: true })
    return reply.message!.messageId!
  }
  const former: number[] = []
  for (let i = 0; i < COUNT / 2; i++) former.push(await send(i, 65_535 - i))
  expect(former).toEqual(former.map((_, i) => 65_535 - i))
  // The next connection starts counting within that run.
  const later: number[] = []
  for (let i = COUNT / 2; i < COUNT; i++) later.push(await send(i, 65_535 + COUNT / 2 - i))
  expect(new Set([...former, ...later]).size).toBe(COUNT)
  expect(Math.min(...later)).toBeGreaterThan(0)
  // A retransmission keeps its identifier.
  expect(await send(3, former[3]!)).toBe(former[3])
  // A message that is not queued also gets a free identifier.
  expect([...former, ...later]).not.toContain(await send(1_000, later[0]!))
  const { message } = await inboxes.acknowledge({ tenant, client, messageId: later[7]! })
  expect(textOf(message!)).toBe(`p${COUNT / 2 + 7}`)
})

test('the start of a queue advances when messages are removed out of order', async () => {
  const { inboxes } = await start()
  const client = 'any order'
  await inboxes.attach({ tenant, client, queueMax: 2_000 })
  const COUNT = 1_500
  for (let first = 0; first < COUNT; first += 250) {
    const messages = Array.from({ length: 250 }, (_, i) => post(first + i))
    await inboxes.insert({ tenant, messages, targets: [{ client, messages: messages.map((_, i) => i) }] })
  }
  // All but the last two, in reverse order.
  const gone = Array.from({ length: COUNT - 2 }, (_, i) => COUNT - 3 - i)
  await Promise.all(gone.map((brokerCounter) => inboxes.acknowledge({ tenant, client, broker: 'b', brokerCounter })))
  await inboxes.acknowledge({ tenant, client, broker: 'b', brokerCounter: COUNT - 2 })
  expect((await inboxes.getSession({ tenant, client })).session!.qos12).toMatchObject({ start: COUNT - 1, count: 1 })
})

test('incoming messages do not keep a detached session from expiring', async () => {
  const { service, inboxes } = await start()
  const who = { tenant, client: 'gone' }
  await inboxes.attach({ ...who, expirySeconds: 60 })
  await inboxes.detach(who)
  for (let i = 0; i < 3; i++) {
    service.time.nowMs += 25_000
    await inboxes.insert({ tenant, messages: [post(i)], targets: [{ client: who.client, messages: [0] }] })
  }
  expect((await inboxes.getSession(who)).result).toBe(NO_SESSION)
})

test('a client ID may contain a control character', async () => {
  const { inboxes } = await start()
  const who = { tenant: 'odd names', client: 'a\u0001b' }
  await inboxes.attach(who)
  const { sessions } = await inboxes.listSessions({ tenant: who.tenant })
  expect(sessions!.map(({ client }) => client)).toEqual([who.client])
})

test('an insert reaches the existing sessions in all ranges', async () => {
  const { service, inboxes } = await start()
  const clients = Array.from({ length: 40 }, (_, i) => `many ${i}`)
  for (const client of clients.slice(1)) await inboxes.attach({ tenant, client, queueMax: 1 })
  for (const client of ['many 17', 'many 3']) await service.split(entityKey(tenant, nameText(client)))
  const insert = () =>
    inboxes.insert({
      tenant,
      messages: [post(1), post(2, 0)],
      targets: clients.map((client) => ({ client, messages: [0, 1] })),
    })
  expect((await insert()).results).toEqual([NO_SESSION, ...clients.slice(1).map(() => INBOX_DONE)])
  expect((await insert()).results!.slice(0, 2)).toEqual([NO_SESSION, LIMIT_REACHED])
  for (const client of ['many 1', 'many 17', 'many 39']) {
    expect([...(await queueOf(inboxes, client)), ...(await queueOf(inboxes, client, true))].map(textOf)).toEqual([
      'p1',
      'p2',
    ])
  }
  expect(service.rangeCount).toBe(3)
  const listed: string[] = []
  for await (const page of allPages((from) => inboxes.listSessions({ tenant, from, limit: 9 }))) {
    listed.push(...page.sessions!.map(({ client }) => client!))
  }
  expect(listed.filter((client) => client.startsWith('many')).sort()).toEqual(clients.slice(1).sort())
})

test('a large message for many clients is inserted in commands of bounded size', async () => {
  const { service, inboxes } = await start()
  const packet = Buffer.alloc(700 * 1024)
  const clients = Array.from({ length: 30 }, (_, i) => `large ${i}`)
  const targets = clients.map((client) => ({ client, messages: [0] }))
  const large = { tenant: 'large', create: true, messages: [{ topic: 'x', qos: 1, packet }] }
  const writes: number[] = []
  const counted = new Inboxes({
    boundaryOf: (key) => service.caller.boundaryOf(key),
    wallMs: () => service.caller.wallMs(),
    call: (call) => {
      writes.push(v1.InsertRequest.decode(call.body).targets.length * packet.length)
      return service.caller.call(call)
    },
  })
  expect((await counted.insert({ ...large, targets })).results).toEqual(clients.map(() => INBOX_DONE))
  expect(writes.reduce((sum, one) => sum + one)).toBe(clients.length * packet.length)
  expect(Math.max(...writes)).toBeLessThanOrEqual(stateLimits.insertBytesMax)
  // The range itself refuses a command over the limit.
  const refused = { code: 'BadRequest', applied: 'no' }
  const key = entityKey(large.tenant, nameText('large 0'))
  const body = v1.InsertRequest.encode({ ...large, targets }).finish()
  await expect(service.caller.call({ key, kind: InboxCommand.insert, write: true, body })).rejects.toMatchObject(
    refused,
  )
  const repeated = { client: 'large 0', messages: new Array<number>(3_000).fill(0) }
  await expect(inboxes.insert({ tenant, messages: [post(1)], targets: [repeated] })).rejects.toMatchObject(refused)
})

test("a split at a key within a client keeps that client's data together", async () => {
  const { service, inboxes } = await start()
  const client = 'split'
  await inboxes.subscribe({ tenant, client, create: true, subscriptions: [{ filter: 'a' }] })
  const insert = (counter: number) =>
    inboxes.insert({ tenant, messages: [post(counter)], targets: [{ client, filter: 'a', messages: [0] }] })
  await insert(1)
  const { entity, contents } = ClientKeys.of(tenant, client)
  for (let attempt = 0; attempt < 2; attempt++) await service.split(contents)
  expect(service.node.rangeAt(contents)!.boundary).toEqual({ start: entity, end: prefixEnd(entity) })
  expect((await insert(2)).results).toEqual([INBOX_DONE])
  expect((await queueOf(inboxes, client)).map(textOf)).toEqual(['p1', 'p2'])
})

describe('a session', () => {
  test('fences its previous broker after a takeover', async () => {
    const { inboxes } = await start()
    const client = 'moved'
    const first = await inboxes.attach({ tenant, client, broker: 'a' })
    const second = await inboxes.attach({ tenant, client, broker: 'b' })
    expect(second.session!.version!.incarnation).toBe(first.session!.version!.incarnation)
    const old = { tenant, client, version: first.session!.version! }
    expect((await inboxes.detach(old)).result).toBe(CONFLICT)
    expect((await inboxes.delete(old)).result).toBe(CONFLICT)
    expect((await inboxes.subscribe({ ...old, subscriptions: [{ filter: 'x' }] })).result).toBe(CONFLICT)
    expect((await inboxes.commit({ ...old, upTo: 1 })).result).toBe(CONFLICT)
    expect((await inboxes.fetch(old)).result).toBe(CONFLICT)
    expect((await inboxes.update({ ...old, broker: 'b', brokerCounter: 1, messageId: 1 })).result).toBe(CONFLICT)
    expect((await inboxes.acknowledge({ ...old, messageId: 1 })).result).toBe(CONFLICT)
    const incoming = { ...old, messageId: 1, packet: Buffer.from('i') }
    expect((await inboxes.putIncoming(incoming)).result).toBe(CONFLICT)
    expect((await inboxes.getIncoming(incoming)).result).toBe(CONFLICT)
    expect((await inboxes.deleteIncoming(incoming)).result).toBe(CONFLICT)
    expect((await inboxes.detach({ ...old, version: second.session!.version! })).result).toBe(INBOX_DONE)
  })

  test('loses no message if it is taken over between a fetch and its commit', async () => {
    const { inboxes } = await start()
    const client = 'half read'
    const { session } = await inboxes.attach({ tenant, client, broker: 'a' })
    const messages = [post(1), post(2), post(3)]
    await inboxes.insert({ tenant, messages, targets: [{ client, messages: [0, 1, 2] }] })
    const page = await inboxes.fetch({ tenant, client, limit: 2 })
    await inboxes.attach({ tenant, client, broker: 'b' })
    const upTo = page.messages!.at(-1)!.sequence!
    expect((await inboxes.commit({ tenant, client, version: session!.version!, upTo })).result).toBe(CONFLICT)
    expect((await queueOf(inboxes, client)).map(textOf)).toEqual(['p1', 'p2', 'p3'])
  })

  test('stores subscriptions, and its stamp rises even after a deletion and a backward clock step', async () => {
    const { service, inboxes } = await start()
    const client = 'subscribed'
    const subscriptions = [
      { filter: 'b/#', qos: 1 },
      { filter: 'a', qos: 0 },
      { filter: 'a', qos: 2, options: Buffer.from('o') },
    ]
    const one = await inboxes.subscribe({ tenant, client, create: true, subscriptions })
    expect(one.session).toMatchObject({ subscriptions: 2, subscriptionsAboveQos0: 2 })
    const { subscriptions: found } = await inboxes.getSession({ tenant, client })
    expect(found!.map(({ filter, qos }) => `${filter} ${qos}`)).toEqual(['a 2', 'b/# 1'])
    const two = await inboxes.unsubscribe({ tenant, client, filters: ['a', 'never'] })
    expect(two.session).toMatchObject({ subscriptions: 1, subscriptionsAboveQos0: 1 })
    await inboxes.delete({ tenant, client })
    service.time.nowMs -= HOUR_MS
    const three = await inboxes.subscribe({ tenant, client, create: true, subscriptions: subscriptions.slice(1) })
    service.time.nowMs += HOUR_MS
    expect(one.stamp!).toBeLessThan(two.stamp!)
    expect(two.stamp!).toBeLessThan(three.stamp!)
    expect((await inboxes.getSession({ tenant, client })).subscriptions).toHaveLength(1)
  })

  test('limits its subscriptions, not counting replacements', async () => {
    const { inboxes } = await start()
    const request = { tenant, client: 'limited', create: true, subscriptionsMax: 2 }
    const subscribe = (...filters: string[]) =>
      inboxes.subscribe({ ...request, subscriptions: filters.map((filter) => ({ filter })) })
    expect((await subscribe('a', 'b')).result).toBe(INBOX_DONE)
    expect((await subscribe('a', 'c')).result).toBe(LIMIT_REACHED)
    expect((await subscribe('b', 'a')).result).toBe(INBOX_DONE)
    expect((await inboxes.getSession({ tenant, client: 'limited' })).subscriptions).toHaveLength(2)
  })

  test('uses the configured limits unless the broker sets its own, and keeps them when it resumes', async () => {
    const { inboxes } = await startInboxes({ queueMax: 2, subscriptionsMax: 1, incomingMax: 1 })
    const of = { tenant, client: 'c' }
    const queueMax = async (asked?: number) =>
      (await inboxes.attach({ ...of, ...(asked ? { queueMax: asked } : {}) })).session?.queueMax
    expect([await queueMax(), await queueMax(5), await queueMax()]).toEqual([2, 5, 5])
    const subscriptions = ['a', 'b'].map((filter) => ({ filter }))
    expect((await inboxes.subscribe({ ...of, subscriptions })).result).toBe(LIMIT_REACHED)
    expect((await inboxes.subscribe({ ...of, subscriptions, subscriptionsMax: 2 })).result).toBe(INBOX_DONE)
    const incoming = async (messageId: number) =>
      (await inboxes.putIncoming({ ...of, messageId, packet: Buffer.from('p') })).result
    expect([await incoming(1), await incoming(2)]).toEqual([INBOX_DONE, LIMIT_REACHED])
    const messages = [post(1), post(2), post(3)]
    const targets = [{ client: 'new', messages: [0, 1, 2] }]
    expect((await inboxes.insert({ tenant, create: true, messages, targets })).results).toEqual([LIMIT_REACHED])
  })

  test('refuses a message for a filter that it does not have', async () => {
    const { inboxes } = await start()
    const client = 'stale'
    await inboxes.subscribe({ tenant, client, create: true, subscriptions: [{ filter: 'a' }] })
    const insert = (filter: string) =>
      inboxes.insert({ tenant, messages: [post(1)], targets: [{ client, filter, messages: [0] }] })
    expect((await insert('a')).results).toEqual([INBOX_DONE])
    expect((await insert('b')).results).toEqual([ABSENT])
    expect(await queueOf(inboxes, client)).toHaveLength(1)
  })

  test('expires while detached, and all its keys are purged', async () => {
    const { service, inboxes } = await start()
    const client = 'gone'
    const own = async () => (await service.keys()).filter((key) => key.startsWith(`${tenant}\0${client}\0`)).length
    await inboxes.attach({ tenant, client, expirySeconds: 60, queueMax: 2_000 })
    await inboxes.subscribe({ tenant, client, subscriptions: [{ filter: 'a' }] })
    const messages = Array.from({ length: 900 }, (_, i) => post(i))
    const targets = [{ client, messages: messages.map((_, i) => i) }]
    for (let time = 0; time < 2; time++) await inboxes.insert({ tenant, messages, targets })
    service.time.nowMs += HOUR_MS
    await sweepAll(service)
    expect((await inboxes.getSession({ tenant, client })).result).toBe(INBOX_DONE)
    await inboxes.detach({ tenant, client })
    service.time.nowMs += 60_001
    expect((await inboxes.getSession({ tenant, client })).result).toBe(NO_SESSION)
    expect(await own()).toBeGreaterThan(1_800)
    // The tombstone outlives the other keys.
    for (let left = 4; left > 0; left--) await sweepAll(service)
    expect(await own()).toBe(1)
    service.time.nowMs += HOUR_MS + 1
    await sweepAll(service)
    expect(await own()).toBe(0)
  })

  test('is not purged while its client has a will', async () => {
    const { service, inboxes } = await start()
    const of = { tenant, client: 'mortal' }
    await inboxes.putIncoming({ ...of, messageId: 1, packet: Buffer.from('i'), expirySeconds: 60 })
    await inboxes.putWill({ ...of, broker: 'b', packet: Buffer.from('w') })
    service.time.nowMs += HOUR_MS
    await sweepAll(service)
    expect((await inboxes.takeWill({ ...of, broker: 'b' })).result).toBe(INBOX_DONE)
    const keys = async () => (await service.keys()).filter((key) => key.startsWith(`${tenant}\0mortal\0`)).length
    expect(await keys()).toBeGreaterThan(1)
    for (let left = 2; left > 0; left--) await sweepAll(service)
    expect(await keys()).toBe(1)
  })

  test('is empty at once after a clean start, and survives the purge of its predecessor', async () => {
    const { service, inboxes } = await start()
    const client = 'restarted'
    await inboxes.attach({ tenant, client })
    await inboxes.insert({ tenant, messages: [post(1)], targets: [{ client, messages: [0] }] })
    const { session } = await inboxes.attach({ tenant, client, clean: true })
    expect(await queueOf(inboxes, client)).toEqual([])
    await inboxes.insert({ tenant, messages: [post(2)], targets: [{ client, messages: [0] }] })
    await sweepAll(service)
    expect((await queueOf(inboxes, client)).map(textOf)).toEqual(['p2'])
    expect((await inboxes.getSession({ tenant, client })).session!.version).toMatchObject(session!.version!)
  })
})

test('a message is found by origin anywhere in a long queue, until it is removed', async () => {
  const { inboxes } = await start()
  const client = 'found'
  const messages = Array.from({ length: 300 }, (_, i) => post(i + 1))
  await inboxes.insert({ tenant, create: true, messages, targets: [{ client, messages: messages.map((_, i) => i) }] })
  const resultOf = async (brokerCounter: number) =>
    (await inboxes.acknowledge({ tenant, client, broker: 'b', brokerCounter })).result
  for (const counter of [300, 1, 290, 150, 33, 32]) {
    expect(await resultOf(counter)).toBe(INBOX_DONE)
    expect(await resultOf(counter)).toBe(ABSENT)
  }
  await inboxes.commit({ tenant, client, upTo: 199 })
  expect(await resultOf(200)).toBe(ABSENT)
  expect(await resultOf(201)).toBe(INBOX_DONE)
  expect(await queueOf(inboxes, client)).toHaveLength(97)
})

test('an expired message is not fetched', async () => {
  const { service, inboxes } = await start()
  const client = 'late'
  const messages = [{ ...post(1), expiresMs: service.time.nowMs + 10 }, post(2)]
  await inboxes.insert({ tenant, create: true, messages, targets: [{ client, messages: [0, 1] }] })
  expect(await queueOf(inboxes, client)).toHaveLength(2)
  service.time.nowMs += 10
  expect((await queueOf(inboxes, client)).map(textOf)).toEqual(['p2'])
})

test.each([-HOUR_MS, HOUR_MS])("a message keeps its time to live if the broker's clock is %s ms off", async (offMs) => {
  const { service, inboxes } = await start()
  const client = `mortal ${offMs}`
  const nowMs = service.time.nowMs + offMs
  const messages = [{ ...post(1), expiresMs: nowMs + 60_000 }]
  await inboxes.insert({ tenant, create: true, nowMs, messages, targets: [{ client, messages: [0] }] })
  const page = await inboxes.fetch({ tenant, client, nowMs })
  expect(page.messages![0]!.expiresMs! - page.nowMs!).toBe(60_000)
  service.time.nowMs += 60_000
  expect(await queueOf(inboxes, client)).toEqual([])
})

test.each([true, false])('a full queue drops an expired message first (dropOldest: %s)', async (dropOldest) => {
  const { service, inboxes } = await start()
  const client = `full ${dropOldest}`
  await inboxes.attach({ tenant, client, queueMax: 3, dropOldest })
  const insert = (...messages: v1.QueuedMessage.$Properties[]) =>
    inboxes.insert({ tenant, messages, targets: [{ client, messages: messages.map((_, i) => i) }] })
  await insert(post(1), { ...post(2), expiresMs: service.time.nowMs + 10 }, post(3))
  service.time.nowMs += 10
  expect((await insert(post(4))).results).toEqual([INBOX_DONE])
  expect((await queueOf(inboxes, client)).map(textOf)).toEqual(['p1', 'p3', 'p4'])
  expect((await inboxes.getSession({ tenant, client })).session!.qos12).toMatchObject({ count: 3, dropped: 0 })
  expect((await insert(post(5))).results).toEqual([dropOldest ? INBOX_DONE : LIMIT_REACHED])
})

test('the sweeper removes expired messages and updates the counts', async () => {
  const { service, inboxes } = await start()
  const client = 'swept'
  const expiresMs = service.time.nowMs + 10
  const messages = [
    post(1),
    { ...post(2), expiresMs },
    { ...post(3, 0), expiresMs },
    { ...post(4), expiresMs: 2 * expiresMs },
  ]
  await inboxes.insert({ tenant, create: true, messages, targets: [{ client, messages: [0, 1, 2, 3] }] })
  service.time.nowMs += 10
  for (let pass = 0; pass < 2; pass++) await sweepAll(service)
  const { session } = await inboxes.getSession({ tenant, client })
  expect([session!.qos0!.count, session!.qos12!.count]).toEqual([0, 2])
  expect((await inboxes.update({ tenant, client, broker: 'b', brokerCounter: 2, messageId: 1 })).result).toBe(ABSENT)
  expect((await queueOf(inboxes, client)).map(textOf)).toEqual(['p1', 'p4'])
})

test('incoming packets are stored by identifier, and deleted singly or together', async () => {
  const { inboxes } = await start()
  const client = 'incoming'
  for (const messageId of [0, 7])
    await inboxes.putIncoming({ tenant, client, messageId, packet: Buffer.from(`i${messageId}`) })
  expect(Buffer.from((await inboxes.getIncoming({ tenant, client, messageId: 0 })).packet!).toString()).toBe('i0')
  expect((await inboxes.deleteIncoming({ tenant, client, messageId: 0 })).result).toBe(INBOX_DONE)
  expect((await inboxes.getIncoming({ tenant, client, messageId: 0 })).result).toBe(ABSENT)
  expect((await inboxes.deleteIncoming({ tenant, client })).result).toBe(INBOX_DONE)
  expect((await inboxes.getIncoming({ tenant, client, messageId: 7 })).result).toBe(ABSENT)
})

test('one of several concurrent calls takes a will, and none takes that of another broker', async () => {
  const { inboxes } = await start()
  const will = { tenant, packet: Buffer.from('w') }
  await inboxes.putWill({ ...will, client: 'w1', broker: 'dead' })
  await inboxes.putWill({ ...will, client: 'w2', broker: 'alive' })
  const { wills } = await inboxes.listWills({ tenant, brokers: ['alive'] })
  expect(wills!.map(({ client }) => client)).toEqual(['w1'])
  const taken = await Promise.all(
    Array.from({ length: 5 }, () => inboxes.takeWill({ tenant, client: 'w1', broker: 'dead' })),
  )
  expect(taken.filter(({ result }) => result === INBOX_DONE)).toHaveLength(1)
  expect((await inboxes.takeWill({ tenant, client: 'w2', broker: 'dead' })).result).toBe(CONFLICT)
  expect((await inboxes.getWill({ tenant, client: 'w2' })).will).toMatchObject({ broker: 'alive' })
})

test("one of two brokers claims a dead broker's will, and a third can claim it from the winner", async () => {
  const { inboxes } = await start()
  const of = { tenant: 'heirs', client: 'c' }
  await inboxes.putWill({ ...of, broker: 'dead', packet: Buffer.from('w') })
  const heirs = ['one', 'two']
  const claims = await Promise.all(heirs.map((heir) => inboxes.takeWill({ ...of, broker: 'dead', heir })))
  const broker = heirs[claims.findIndex(({ result }) => result === INBOX_DONE)]!
  expect(claims.map(({ result }) => result)).toContain(CONFLICT)
  const { wills } = await inboxes.listWills({ tenant: of.tenant, brokers: ['third'] })
  expect(wills).toMatchObject([{ client: 'c', broker }])
  const { will } = await inboxes.takeWill({ ...of, broker, heir: 'third' })
  expect(Buffer.from(will!.packet!).toString()).toBe('w')
  expect((await inboxes.takeWill({ ...of, broker })).result).toBe(CONFLICT)
  expect((await inboxes.takeWill({ ...of, broker: 'third', claimedOnly: true })).result).toBe(INBOX_DONE)
  expect((await inboxes.getWill(of)).result).toBe(ABSENT)
})

test('invalid filters and cursors are refused, and a fetch past the last sequence number is empty', async () => {
  const { service, inboxes } = await start()
  const of = { tenant, client: 'a/b only' }
  const messages = [post(1)]
  const insert = (filter: string) =>
    inboxes.insert({ tenant, messages, targets: [{ client: of.client, filter, messages: [0] }] })
  await inboxes.subscribe({ ...of, create: true, subscriptions: [{ filter: 'a/b' }] })
  await insert('a/b')
  const refused = { code: 'BadRequest', applied: 'no' }
  await expect(inboxes.unsubscribe({ ...of, filters: ['c', 'a\u0001b'] })).rejects.toMatchObject(refused)
  await expect(insert('a\u0001b')).rejects.toMatchObject(refused)
  expect((await inboxes.getSession(of)).subscriptions!.map(({ filter }) => filter)).toEqual(['a/b'])
  // `after` is the largest uint64, which no key can hold.
  const body = Buffer.concat([v1.FetchRequest.encode(of).finish(), Buffer.from('20ffffffffffffffffff01', 'hex')])
  const key = entityKey(tenant, nameText(of.client))
  const page = v1.FetchReply.decode(await service.caller.call({ ...inboxCalls.fetch, key, body }))
  expect([page.messages.length, (await queueOf(inboxes, of.client)).length]).toEqual([0, 1])
  await expect(inboxes.listSessions({ tenant, from: Buffer.from('other\0') })).rejects.toMatchObject(refused)
})

test.each<[string, (inboxes: Inboxes) => Promise<unknown>]>([
  ['an empty client ID', (inboxes) => inboxes.attach({ tenant, client: '' })],
  ['a client ID of 2,000 bytes', (inboxes) => inboxes.attach({ tenant, client: 'x'.repeat(2_000) })],
  [
    'an invalid filter',
    (inboxes: Inboxes) =>
      inboxes.subscribe({ tenant, client: 'c', create: true, subscriptions: [{ filter: 'a/#/b' }] }),
  ],
  [
    'a message index out of range',
    (inboxes: Inboxes) =>
      inboxes.insert({ tenant, create: true, messages: [], targets: [{ client: 'c', messages: [0] }] }),
  ],
])('%s is refused', async (_what, call) => {
  const { inboxes } = await start()
  await expect(call(inboxes)).rejects.toMatchObject({ code: 'BadRequest' })
  expect((await inboxes.getSession({ tenant, client: 'c' })).result).toBe(NO_SESSION)
})
