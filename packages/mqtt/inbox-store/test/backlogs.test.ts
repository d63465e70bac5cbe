/** Queues beyond `queueMax`, and the cursor that marks messages as sent. */
import { describe, expect } from '@jest/globals'
import { backlogLimits, inboxCalls, InboxCommand, Inboxes } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import type { RangeWriter } from '@base-kv/range'
import { test } from '@base-kv/sim/stores'
import { VirtualTime } from '@base-kv/test-kit'
import { defaultTopicLimits, entityKey, nameText } from '@base-kv/topics'
import { Pairs } from '../../service-common/test/fuzz-service.ts'
import { startService } from '../../service-common/test/service-cluster.ts'
import { ClientKeys } from '../src/inbox-keys.ts'
import { Backlogs, InboxCoprocessor, inboxDefaults } from '../src/index.ts'
import { MessageQueue } from '../src/message-queue.ts'
import { newSession } from '../src/session.ts'

const { INBOX_DONE, LIMIT_REACHED } = v1.InboxResult
const tenant = 't'
const c = { tenant, client: 'c' }

async function start(queueMax = 2) {
  const space = { totalBytes: 1_000_000, freeBytes: 1_000_000, lowBelowBytes: 40_000, low: false }
  const backlogs = new Backlogs(() => space)
  const options = { topics: defaultTopicLimits, ...inboxDefaults, queueMax }
  const service = await startService('inbox.store', ({ clock }) => new InboxCoprocessor(options, { clock, backlogs }))
  const inboxes = new Inboxes(service.caller)
  let brokerCounter = 0

  const attach = (client: string, more = {}) => inboxes.attach({ tenant, client, allowsBacklog: true, ...more })
  /** Adds a message of about 1,000 bytes. */
  async function add(client: string, fields = {}, target = {}) {
    const message = { qos: 1, packet: Buffer.alloc(990), broker: 'b', brokerCounter: ++brokerCounter, ...fields }
    return (await inboxes.enqueue({ tenant, messages: [message], targets: [{ client, messages: [0], ...target }] }))[0]!
  }
  /** Adds a message for each client in turn, until all queues refuse. @returns their lengths */
  async function fill(...clients: string[]) {
    for (let isAccepted = true; isAccepted;) {
      isAccepted = false
      for (const client of clients) if ((await add(client)).result === INBOX_DONE) isAccepted = true
    }
    return Promise.all(
      clients.map(async (client) => (await inboxes.getSession({ tenant, client })).session!.qos12!.count!),
    )
  }
  return { service, inboxes, space, backlogs, attach, add, fill }
}

test.each([
  [4, LIMIT_REACHED],
  [5, INBOX_DONE],
])('at level %i, a logged insert beyond queueMax has the result %i', (level, result) => {
  const options = { topics: defaultTopicLimits, ...inboxDefaults, queueMax: 1 }
  const service = new InboxCoprocessor(options, { clock: new VirtualTime(), backlogs: new Backlogs() })
  const state = Object.assign(new Pairs(), { level })
  const apply = (kind: number, body: Uint8Array): Uint8Array => {
    expect(service.check(kind, body)).toBeNull()
    return service.mutate(kind, service.complete(kind, body), state) as Uint8Array
  }
  apply(inboxCalls.attach.kind, v1.AttachRequest.encode({ ...c, allowsBacklog: true }).finish())
  const messages = [v1.QueuedMessage.encode({ qos: 1, packet: Buffer.from('m') }).finish()]
  const insert = v1.RawInsertRequest.encode({ tenant, messages, targets: [{ client: 'c', messages: [0] }] }).finish()
  const results = [1, 2].flatMap(() => v1.RawInsertReply.decode(apply(InboxCommand.insert, insert)).results)
  expect(results).toEqual([INBOX_DONE, result])
})

test('only a session that asks for it has a backlog', async () => {
  const current = await start()
  await current.attach('plain', { allowsBacklog: false })
  await current.attach('c')
  expect(await current.fill('plain', 'c')).toEqual([2, 51])
})

test('backlogs share a tenth of the disk, and the longest is refused first', async () => {
  const { service, inboxes, backlogs, attach, add, fill } = await start()
  const slow = ['a', 'b', 'c', 'x', 'y']
  for (const client of ['first', 'late', ...slow]) await attach(client)
  expect(await fill('first')).toEqual([51])
  expect(await fill(...slow)).toEqual([11, 10, 10, 10, 10])
  await service.split(entityKey(tenant, nameText('n')))
  await fill(...slow)
  expect(backlogs.bytes).toBeLessThan(100_000)
  expect([(await add('late')).result, (await add('first')).result]).toEqual([INBOX_DONE, LIMIT_REACHED])
  for (const client of slow) await inboxes.delete({ tenant, client })
  await inboxes.commit({ tenant, client: 'first', upTo: 48 })
  expect(backlogs.bytes).toBe(0)
})

test('backlogs stop before the disk is low, and every queue still takes queueMax', async () => {
  const { space, attach, fill } = await start()
  for (const client of ['c', 'd']) await attach(client)
  space.freeBytes = 60_000
  expect(await fill('c')).toEqual([10])
  space.freeBytes = 45_000
  expect(await fill('d')).toEqual([2])
})

test('clients that never return leave half of the room to connected ones', async () => {
  const { inboxes, attach, fill } = await start()
  for (const client of ['a', 'b', 'c', 'd', 'e', 'f']) {
    await attach(client)
    await inboxes.detach({ tenant, client })
    await fill(client)
  }
  await attach('connected')
  expect((await fill('connected'))[0]).toBeGreaterThan(20)
})

test('a broadcast that takes a fleet past queueMax leaves the room to a connected client', async () => {
  const { inboxes, backlogs, attach, fill } = await start()
  const targets = Array.from({ length: 20 }, (_, at) => ({ client: `device ${at}`, messages: [0] }))
  for (const { client } of targets) {
    await attach(client, { queueMax: 10 })
    await inboxes.detach({ tenant, client })
  }
  for (let count = 0; count < 20; count++)
    await inboxes.enqueue({ tenant, messages: [{ qos: 1, packet: Buffer.alloc(990) }], targets })
  expect(backlogs.bytes).toBeLessThanOrEqual(50_000)
  await attach('connected')
  expect((await fill('connected'))[0]).toBeGreaterThan(20)
})

test('the losses of a client that has been away for long are counted apart', async () => {
  const { service, inboxes, backlogs, attach, add, fill } = await start()
  await attach('c', { allowsBacklog: false })
  await fill('c')
  await inboxes.detach(c)
  await add('c')
  service.time.nowMs += backlogLimits.absenceMs
  await add('c')
  expect((await inboxes.getSession(c)).session?.qos12?.dropped).toBe(3)
  expect(backlogs.droppedForActive).toEqual({ oldest: 0, newest: 2 })
})

test('a new message takes the place of an expired one in a backlog that may not grow', async () => {
  const { service, inboxes, attach, add } = await start()
  await attach('c')
  for (let count = 0; count < 5; count++) await add('c', { expiresMs: service.time.nowMs + 1_000 })
  await inboxes.detach(c)
  service.time.nowMs += backlogLimits.absenceMs
  const messages = Array.from({ length: 7 }, () => ({ qos: 1 }))
  const targets = [{ client: 'c', messages: messages.map((_, at) => at) }]
  expect(await inboxes.enqueue({ tenant, messages, targets })).toMatchObject([
    { result: LIMIT_REACHED, accepted: { sequence: 5, count: 5 } },
  ])
})

test.each(['sent', 'lasting'])('a long backlog finds its expired messages after %s ones', async (kind) => {
  const { service, inboxes, space, attach, add } = await start()
  space.totalBytes = space.freeBytes = Infinity
  await attach('c')
  const insert = (count: number) => {
    const messages = Array.from({ length: count }, () => ({ qos: 1, expiresMs: service.time.nowMs + 1_000 }))
    return inboxes.enqueue({ tenant, messages, targets: [{ client: 'c', messages: messages.map((_, at) => at) }] })
  }
  if (kind === 'lasting') await add('c')
  for (const count of [600, 600]) await insert(count)
  if (kind === 'sent') await inboxes.deliver({ ...c, limit: 20, knownEnd: 20 })
  await inboxes.detach(c)
  service.time.nowMs += backlogLimits.absenceMs
  expect(await insert(100)).toMatchObject([{ result: INBOX_DONE, accepted: { count: 100 } }])
})

test('the limit in bytes does not count the first queueMax messages', () => {
  const session = { ...newSession(null, { nowMs: 1, queueMax: 4, expirySeconds: 0 }), allowsBacklog: true }
  const state = { level: 5, put() {} } as unknown as RangeWriter
  const queue = new MessageQueue(session, false, ClientKeys.of(tenant, 'c').contentsOf(1), state)
  const encoded = { length: backlogLimits.bytesMax / 2 } as Uint8Array
  const admission = { nowMs: 1, ...new Backlogs().allowances }
  while (queue.add({ isQos0: false, origin: '', expiresMs: 0, encoded }, admission, false));
  expect(session.qos12.count).toBe(4 + 2)
})

test('an ordinary insert adds nothing to a backlog ten minutes after its client has left', async () => {
  const { service, inboxes, attach, add } = await start()
  await attach('c')
  await inboxes.detach(c)
  service.time.nowMs += backlogLimits.absenceMs - 1
  for (let count = 0; count < 5; count++)
    expect(await add('c')).toMatchObject({ result: INBOX_DONE, accepted: { sequence: count, count: 1 } })
  service.time.nowMs++
  expect((await add('c')).result).toBe(LIMIT_REACHED)
})

describe('an insert that ignores absence', () => {
  /** The clients have queues of two messages, and left ten minutes ago. */
  async function startAbsent(clients: string[], { queueMax = inboxDefaults.queueMax, expirySeconds = 0 } = {}) {
    const started = await start(queueMax)
    const { service, inboxes, attach } = started
    await Promise.all(clients.map((client) => attach(client, { queueMax: 2, expirySeconds })))
    await Promise.all(clients.map((client) => inboxes.detach({ tenant, client })))
    service.time.nowMs += backlogLimits.absenceMs
    function broadcast(count: number, fields = {}) {
      const messages = Array.from({ length: count }, () => ({ qos: 1, packet: Buffer.alloc(990), ...fields }))
      const targets = clients.map((client) => ({ client, messages: messages.map((_, at) => at) }))
      return inboxes.enqueue({ tenant, messages, targets }, { ignoresAbsence: true })
    }
    const queue = async () => (await inboxes.getSession(c)).session?.qos12
    return { ...started, broadcast, queue }
  }

  test('fills the room of long absent clients, and counts each dropped message once', async () => {
    const { backlogs, broadcast, queue } = await startAbsent(['c'])
    expect(await broadcast(5)).toMatchObject([{ result: INBOX_DONE, accepted: { count: 5 } }])
    expect(await broadcast(60)).toMatchObject([{ result: LIMIT_REACHED, accepted: { count: 43 } }])
    expect([await queue(), backlogs.droppedForActive.newest]).toMatchObject([{ count: 48, dropped: 17 }, 0])
  })

  test('is limited by a queueMax that is set on the node', async () => {
    const { broadcast, queue } = await startAbsent(['c'], { queueMax: 2 })
    await broadcast(5)
    expect(await queue()).toMatchObject({ count: 2, dropped: 3 })
  })

  test('still replaces expired messages, and finds a session expired', async () => {
    const { service, broadcast, queue } = await startAbsent(['c'], { expirySeconds: 700 })
    await broadcast(4, { expiresMs: service.time.nowMs + 1_000 })
    service.time.nowMs += 2_000
    await broadcast(5)
    expect(await queue()).toMatchObject({ count: 5, dropped: 0 })
    service.time.nowMs += 100_000
    expect(await broadcast(1)).toMatchObject([{ result: v1.InboxResult.NO_SESSION }])
  })

  test('leaves half of the space of a disk that is almost full', async () => {
    const { space, backlogs } = await startAbsent([])
    Object.assign(space, { freeBytes: 60_000 })
    backlogs.longAbsentBytes = 10_000
    expect([backlogs.longAbsentRoomBytes, backlogs.roomBytes]).toEqual([0, 10_000])
  })

  test.each(['connected', 'briefly absent'])(
    'leaves a %s client its room beside 2,000 abandoned sessions',
    async (kind) => {
      const abandoned = Array.from({ length: 2_000 }, (_, at) => `device ${at}`)
      const { inboxes, space, backlogs, attach, add, broadcast } = await startAbsent(abandoned)
      space.totalBytes = space.freeBytes = 200_000_000
      async function room(): Promise<number> {
        await attach('c', { queueMax: 2 })
        if (kind !== 'connected') await inboxes.detach(c)
        let count = 0
        while ((await add('c', { packet: Buffer.alloc(500_000) })).result === INBOX_DONE) count++
        await inboxes.delete(c)
        return count
      }
      const before = await room()
      while ((await broadcast(1)).some(({ result }) => result === INBOX_DONE));
      expect(backlogs.longAbsentBytes).toBeGreaterThan(0.049 * space.totalBytes)
      expect([before, await room()]).toEqual(kind === 'connected' ? [21, 21] : [11, 11])
    },
  )
})

test('a refused QoS 2 message is accepted when it is retransmitted, and counts as dropped only without an alternative', async () => {
  const { inboxes, attach, add } = await start()
  await attach('c', { allowsBacklog: false, queueMax: 1 })
  await add('c')
  const id = { publisher: 'p', token: 1, floor: 1 }
  for (const hasAlternative of [true, false])
    expect((await add('c', {}, { id, hasAlternative })).result).toBe(LIMIT_REACHED)
  await inboxes.commit({ ...c, upTo: 0 })
  for (let count = 0; count < 2; count++) await add('c', {}, { id })
  expect((await inboxes.getSession(c)).session?.qos12).toMatchObject({ count: 1, dropped: 1 })
})

test('the cursor marks messages for every caller, and passes none that has expired', async () => {
  const { service, inboxes, attach, add } = await start()
  await attach('c')
  const { time } = service
  for (const ms of [1_000, 5_000, 5_000, 5_000]) await add('c', { expiresMs: time.nowMs + ms })
  time.nowMs += 2_000
  const { deliveries } = await inboxes.deliver({ ...c, from: 1, limit: 2, knownEnd: 2 })
  expect(deliveries?.map(({ messageId, dup, packet }) => [messageId, Boolean(dup), packet?.length ?? 0])).toEqual([
    [2, false, 0],
    [3, false, 990],
  ])
  time.nowMs += 5_000
  expect((await inboxes.fetch(c)).messages?.map(({ messageId }) => messageId)).toEqual([2, 3])
  // As callers of the gRPC service ask.
  expect((await inboxes.acknowledge({ ...c, messageId: 2 })).result).toBe(INBOX_DONE)
  expect((await inboxes.deliver({ ...c, limit: 9 })).deliveries).toMatchObject([{ messageId: 3, dup: true }])
})
