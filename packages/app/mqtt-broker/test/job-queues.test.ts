/** Shared subscriptions as job queues: which member gets a message, and when one is dropped. */
import { expect } from '@jest/globals'
import { backlogLimits, inboxCalls, InboxCommand } from '@base-kv/state-client'
import { sleep, test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { defaultTopicLimits } from '@base-kv/topics'
import type { ServerOptions } from '../src/server/server-types.ts'
import { sendBurst } from './bursts.ts'
import {
  type FailingBroker,
  HEARTBEAT_MS,
  lasting,
  startCluster,
  tenant,
  type TestClient,
  unavailable,
} from './failing-brokers.ts'
import { publish } from './servers.ts'

const numbers = (count: number) => Array.from({ length: count }, (_, at) => at)
const jobsOf = (...clients: TestClient[]) =>
  clients.flatMap(({ payloads }) => payloads.map(Number)).sort((a, b) => a - b)
const isAbout = (client: string, { body }: { body: Uint8Array }) => Buffer.from(body).includes(client)

/** The publisher is connected to the third broker. Each job has a topic of its own. */
async function start(options: Partial<ServerOptions> = {}, filter = '$share/g/jobs/+') {
  const cluster = await startCluster()
  const [one, two, three] = await cluster.brokers(options)
  const publisher = await three.connect('publisher', { clean: true })
  const acknowledged = { puback: 0, pubcomp: 0 }
  let sent = 0

  async function send(count: number, qos = 1): Promise<void> {
    publisher.send(...numbers(count).map((at) => publish(`${sent + at}`, qos, { topic: `jobs/${sent + at}` })))
    sent += count
    const cmd = qos === 1 ? 'puback' : 'pubcomp'
    if (qos > 0) await publisher.expect(cmd, (acknowledged[cmd] += count))
    await sleep(200)
  }

  const join = async (at: FailingBroker, id: string, fields = {}, ignores: string[] = []) =>
    (await at.connect(id, fields, ignores)).subscribe(filter, 2)

  async function joinAndLeave(id: string, fields = {}): Promise<void> {
    await (await join(one, id, fields)).disconnect()
    await sleep(100)
  }

  /** The length of each member's queue, and the messages that it has dropped. */
  const queues = (...ids: string[]) =>
    Promise.all(ids.map((id) => cluster.session(id).then((found) => [found?.qos12?.count, found?.qos12?.dropped])))
  return { cluster, one, two, three, send, join, joinAndLeave, queues }
}

test.each([0, 1, 2])('at QoS %i, connected members share the jobs, and an offline one gets none', async (qos) => {
  const { one, two, send, join, joinAndLeave, queues } = await start()
  await joinAndLeave('offline')
  const workers = [await join(one, 'w1'), await join(two, 'w2', lasting(60)), await join(two, 'w3', { clean: true })]
  await send(150, qos)
  expect(jobsOf(...workers)).toEqual(numbers(150))
  for (const worker of workers) expect(worker.payloads.length).toBeGreaterThan(20)
  expect(await queues('offline')).toEqual([[0, 0]])
})

test('with one of two workers offline, none of 4,000 jobs is lost', async () => {
  const { one, two, send, join, joinAndLeave, queues } = await start()
  await joinAndLeave('offline')
  const worker = await join(two, 'worker')
  await send(4_000)
  const back = await one.connect('offline')
  await until('all have arrived', () => jobsOf(worker, back).length >= 4_000)
  await sleep(500)
  expect(jobsOf(worker, back)).toEqual(numbers(4_000))
  expect(await queues('offline', 'worker')).toEqual([
    [0, 0],
    [0, 0],
  ])
})

test.each([0, 60])(
  'a member with session expiry %i gets no job over its Maximum Packet Size',
  async (sessionExpiryInterval) => {
    const { one, two, three, send, join } = await start()
    const small = await join(one, 'small', {
      protocolVersion: 5,
      properties: { sessionExpiryInterval, maximumPacketSize: 200 },
    })
    const large = await join(two, 'large')
    const publisher = await three.connect('bulk')
    publisher.send(...numbers(40).map(() => publish('9'.repeat(400), 1, { topic: 'jobs/large' })))
    await large.expect('publish', 40)
    await send(40)
    expect(small.payloads.length).toBeGreaterThan(5)
    expect(small.payloads.length + large.payloads.length).toBe(80)
  },
)

test('a slow member gets no more jobs once its queue is half full', async () => {
  const { one, two, send, join } = await start({ queueMax: 40 })
  const [slow, fast] = [await join(one, 'slow', {}, ['publish']), await join(two, 'fast')]
  for (let round = 0; round < 15; round++) await send(10)
  expect(jobsOf(slow, fast)).toEqual(numbers(150))
  expect(slow.payloads).toHaveLength(20)
})

test.each([
  [1, false, 1],
  [20, false, 1],
  [20, false, 2],
  [1, true, 1],
  [20, true, 1],
])(
  'with queueMax %i and dropOldest %s, QoS %i jobs fill all queues to queueMax before one is dropped or exceeds it',
  async (queueMax, dropOldest, qos) => {
    const { one, two, send, join, joinAndLeave, queues } = await start({ queueMax, dropOldest })
    await joinAndLeave('offline')
    await join(one, 'stuck1', {}, ['publish'])
    await join(two, 'stuck2', {}, ['publish'])
    const ids = ['offline', 'stuck1', 'stuck2']
    await send(queueMax + 1, qos)
    await send(2 * queueMax - 1, qos)
    expect(await queues(...ids)).toEqual(ids.map(() => [queueMax, 0]))
    await send(5, qos)
    const after = await queues(...ids)
    if (dropOldest) expect(after.reduce((sum, [, dropped]) => sum + (dropped ?? 0), 0)).toBe(5)
    else expect(after.sort(([a], [b]) => a! - b!)).toEqual([0, 2, 3].map((more) => [queueMax + more, 0]))
  },
)

test('a member that left long ago gets jobs only when no other has room', async () => {
  const { one, two, three, send, join, joinAndLeave, queues } = await start({ queueMax: 10 })
  await joinAndLeave('gone')
  await sleep(backlogLimits.absenceMs)
  await joinAndLeave('restarting')
  await join(two, 'busy', {}, ['publish'])
  await send(100)
  expect(await queues('gone', 'restarting', 'busy')).toEqual([0, 10, 90].map((count) => [count, 0]))
  await (await one.connect('busy', { clean: true })).disconnect()
  await (await one.connect('restarting', { clean: true })).disconnect()
  await sleep(2_000)
  expect([(await queues('gone'))[0]?.[0], three.errors]).toEqual([10, []])
})

test('a slow read of its session sends no job to a member that left long ago', async () => {
  const { two, three, send, join, joinAndLeave, queues } = await start()
  await joinAndLeave('gone')
  await sleep(backlogLimits.absenceMs)
  const worker = await join(two, 'worker')
  const slowDownReads = (...ids: string[]): void => {
    three.faults.around = (call, run) =>
      !call.write && ids.some((id) => isAbout(id, call)) ? sleep(800).then(run) : run()
  }
  slowDownReads('worker')
  await send(20)
  await sleep(2_000)
  slowDownReads('worker', 'gone')
  await send(20)
  expect([jobsOf(worker), await queues('gone')]).toEqual([numbers(40), [[0, 0]]])
})

test('the jobs of members that left long ago wait, unread, until another member joins', async () => {
  const { one, two, three, send, join, joinAndLeave } = await start()
  for (const id of ['gone1', 'gone2']) await joinAndLeave(id)
  await send(20)
  await sleep(backlogLimits.absenceMs - 5_000)
  for (const { calls } of [one, two, three]) calls.length = 0
  await sleep(60_000)
  const fetches = [one, two, three].flatMap(({ calls }) =>
    calls.filter(({ kind, write }) => !write && kind === inboxCalls.fetch.kind),
  )
  expect(fetches).toEqual([])
  const worker = await join(two, 'worker')
  await sleep(60_000)
  expect(jobsOf(worker)).toEqual(numbers(20))
})

test('a member that unsubscribed before it left hands on its jobs', async () => {
  const { one, two, send, join } = await start()
  const retired = await join(one, 'retired', {}, ['publish'])
  await send(50)
  retired.send({ cmd: 'unsubscribe', unsubscriptions: ['$share/g/jobs/+'] })
  await retired.expect('unsuback')
  await retired.disconnect()
  await sleep(backlogLimits.absenceMs + 60_000)
  const worker = await join(two, 'worker')
  await sleep(60_000)
  expect(jobsOf(worker)).toEqual(numbers(50))
})

test('a member of an ordered group keeps its jobs however long it is away', async () => {
  const { one, two, send, join, joinAndLeave } = await start({ queueMax: 5 }, '$oshare/g/jobs/+')
  await joinAndLeave('away')
  await send(20)
  const other = await join(two, 'other')
  await sleep(backlogLimits.absenceMs + 60_000)
  expect(other.payloads).toEqual([])
  expect(await (await one.connect('away')).payloadsUpTo('19')).toEqual(numbers(20).map(String))
})

test('a job that a full queue refuses goes to another member', async () => {
  const { one, two, send, joinAndLeave } = await start({ queueMax: 10 })
  for (const id of ['w1', 'w2']) await joinAndLeave(id)
  await (await (await one.connect('w1')).subscribe('a/b', 1)).disconnect()
  await sleep(backlogLimits.absenceMs)
  await send(2)
  // The publisher's broker does not notice that other messages fill this queue.
  const other = await two.connect('other')
  other.send(...numbers(10).map(() => publish('-1')))
  await other.expect('puback', 10)
  await send(8)
  const workers = [await one.connect('w1'), await one.connect('w2')]
  await sleep(500)
  expect(jobsOf(...workers).filter((job) => job >= 0)).toEqual(numbers(10))
})

test('when all queues are full, a connected member still gets the jobs', async () => {
  const { two, send, join, joinAndLeave } = await start({ queueMax: 2 })
  await joinAndLeave('offline')
  const worker = await join(two, 'worker')
  await send(100)
  const back = await two.connect('offline')
  await sleep(500)
  expect(jobsOf(worker, back)).toEqual(numbers(100))
})

test('bursts of publishers at several brokers lose no job to an offline member that has just become full', async () => {
  const { one, two, three, join, joinAndLeave } = await start({ queueMax: 50 })
  await joinAndLeave('offline')
  const worker = await join(two, 'worker')
  const publishers = await Promise.all([one, two, three, one, two, three].map((at, id) => at.connect(`p${id}`)))
  publishers.forEach((publisher, id) => {
    publisher.send(...numbers(200).map((at) => publish(`${200 * id + at}`, 1, { topic: 'jobs/all' })))
  })
  for (const publisher of publishers) await publisher.expect('puback', 200)
  const back = await one.connect('offline')
  await sleep(2_000)
  expect(jobsOf(worker, back)).toHaveLength(1_200)
  expect(jobsOf(worker, back)).toEqual(numbers(1_200))
})

test.each([0, 1])('a member whose session has expired gets no QoS %i job, and leaves the group', async (qos) => {
  const { one, two, send, join, joinAndLeave } = await start()
  await joinAndLeave('gone', lasting(1))
  const worker = await join(two, 'worker')
  await sleep(2_000)
  await send(50, qos)
  expect(jobsOf(worker)).toEqual(numbers(50))
  const { routes } = await one.state.routes.list({ tenant })
  expect(routes?.filter(({ receiver }) => receiver === 'gone')).toEqual([])
})

test.each([0, 1])('the members of a broker that has missed a heartbeat get no QoS %i job', async (qos) => {
  const { one, two, send, join } = await start()
  await join(one, 'clean', { clean: true })
  await join(one, 'persistent')
  const worker = await join(two, 'worker')
  one.kill()
  await sleep(1.5 * HEARTBEAT_MS + 100)
  await send(50, qos)
  expect(jobsOf(worker)).toEqual(numbers(50))
})

test('a clean member of a dead broker does not take the jobs that a full member can still get', async () => {
  const { one, two, send, join } = await start({ queueMax: 2 })
  await join(one, 'clean', { clean: true })
  const worker = await join(two, 'worker')
  one.kill()
  await sleep(4 * HEARTBEAT_MS)
  await send(50)
  expect(jobsOf(worker)).toEqual(numbers(50))
})

test.each(['dies', 'shuts down'])('the members of a broker that %s count as offline', async (how) => {
  const { one, two, send, join, queues } = await start()
  await join(one, 'w1')
  await (await join(two, 'w2')).disconnect()
  await (how === 'dies' ? one.kill() : one.server.close())
  await sleep(4 * HEARTBEAT_MS)
  await send(20)
  expect(await queues('w1', 'w2')).toEqual([
    [10, 0],
    [10, 0],
  ])
})

test('a member that returns at another broker gets the next jobs', async () => {
  const { two, send, joinAndLeave, queues } = await start()
  for (const id of ['w1', 'w2']) await joinAndLeave(id)
  await send(10)
  const back = await two.connect('w1')
  await sleep(20)
  await send(20)
  expect([back.payloads.length, await queues('w2')]).toEqual([25, [[5, 0]]])
})

test('$oshare keeps a publisher with its member, also offline, until that is full', async () => {
  const { one, two, send, join } = await start({ queueMax: 20 }, '$oshare/g/jobs/+')
  const workers = new Map([
    ['w1', await join(one, 'w1')],
    ['w2', await join(two, 'w2')],
  ])
  await send(10)
  const [id, chosen] = [...workers].find(([, { payloads }]) => payloads.length > 0)!
  const other = [...workers.values()].find((worker) => worker !== chosen)!
  expect(chosen.payloads).toEqual(numbers(10).map(String))
  await chosen.disconnect()
  await sleep(backlogLimits.absenceMs)
  await send(25)
  expect(other.payloads).toEqual(numbers(35).slice(30).map(String))
  expect(await (await one.connect(id)).payloadsUpTo('29')).toEqual(numbers(30).slice(10).map(String))
})

test('$oshare keeps a publisher with a member that has a backlog', async () => {
  const { one, two, send, join, queues } = await start({ queueMax: 20 }, '$oshare/g/jobs/+')
  await join(one, 'w1', {}, ['publish'])
  await join(two, 'w2', {}, ['publish'])
  await send(100)
  expect((await queues('w1', 'w2')).map(([count]) => count).sort()).toEqual([0, 100])
})

test.each(['slow', 'unavailable'])('a member whose range is %s is passed over', async (how) => {
  const { one, two, three, send, join } = await start()
  await join(one, 'unlucky')
  const worker = await join(two, 'worker')
  three.faults.around = (call, run) =>
    !isAbout('unlucky', call) ? run() : how === 'slow' ? sleep(20_000).then(run) : unavailable()
  const startMs = Date.now()
  await send(100)
  expect(jobsOf(worker)).toEqual(numbers(100))
  expect(Date.now() - startMs).toBeLessThan(2_000)
})

test.each(['idle', 'busy', 'offline'])('a batch reads the session of each %s member at most once', async (state) => {
  const { one, three, send, join, joinAndLeave } = await start({ queueMax: 100 })
  for (const id of ['w1', 'w2', 'w3']) {
    await (state === 'offline' ? joinAndLeave(id) : join(one, id, {}, state === 'busy' ? ['publish'] : []))
  }
  await send(160)
  await sleep(2_000)
  three.calls.length = 0
  await send(100)
  const count = (write: boolean, kind: number) =>
    three.calls.filter((call) => call.write === write && call.kind === kind).length
  expect(count(false, inboxCalls.getSession.kind)).toBeLessThanOrEqual(3 * count(true, InboxCommand.insert))
})

test.each([0, 1])('at QoS %i, a topic and a group name at their limits reach a member', async (qos) => {
  const { one, two, three } = await start()
  const { levelsMax, levelBytesMax, bytesMax } = defaultTopicLimits
  const level = 'x'.repeat(Math.min(levelBytesMax, Math.floor((bytesMax + 1) / levelsMax) - 1))
  const topic = Array.from({ length: levelsMax }, () => level).join('/')
  const group = 'g'.repeat(levelBytesMax)
  const workers = [
    await (await one.connect('w1')).subscribe(`$share/${group}/#`, 1),
    await (await two.connect('w2', { clean: true })).subscribe(`$oshare/${group}/${topic}`, 1),
  ]
  ;(await three.connect('p')).send(publish('job', qos, { topic }))
  for (const worker of workers) expect(await worker.expect('publish')).toMatchObject([{ topic }])
})

test("a topic with too many levels for a member's private topic is refused", async () => {
  const { one, three, join } = await start({}, '$share/g/#')
  const worker = await join(one, 'worker')
  // As if the cluster's topics.levelsMax were raised.
  const { routes } = three.state
  const match = routes.match.bind(routes)
  routes.match = (request) => match({ ...request, topics: request.topics!.map((topic) => topic.slice(0, 1)) })
  const publisher = await three.connect('p', lasting(0))
  publisher.send(...[98, 97].map((levels) => publish(`${levels}`, 1, { topic: numbers(levels).join('/') })))
  expect((await publisher.expect('puback', 2)).map(({ reasonCode }) => reasonCode ?? 0)).toEqual([0x90, 0])
  expect(await worker.payloadsUpTo('97')).toEqual(['97'])
})

test('a long absent member of an ordered group collects no backlog while another member has room', async () => {
  const cluster = await startCluster()
  const broker = await cluster.broker()
  await (await (await broker.connect('gone')).subscribe('$oshare/g/a/b', 1)).disconnect()
  const live = await (await broker.connect('live')).subscribe('$oshare/g/a/b', 1)
  await sleep(1.5 * backlogLimits.absenceMs)
  await sendBurst(broker, { count: 2_000, bytes: 10, qos: 1 })
  await until('the live member has the rest', () => live.payloads.length >= 1_000)
  expect((await cluster.session('gone'))?.qos12?.count).toBe(1_000)
})

test.each([
  [false, 0],
  [true, 1],
])(
  'the jobs of a long absent member are not handed to one that can lose them (clean: %s, QoS %i)',
  async (clean, qos) => {
    const cluster = await startCluster()
    const broker = await cluster.broker()
    await (await (await broker.connect('worker')).subscribe('$share/g/a/b', 1)).disconnect()
    await sendBurst(broker, { count: 50, bytes: 10, qos: 1 })
    await sleep(1.5 * backlogLimits.absenceMs)
    const visitor = await (await broker.connect('visitor', { clean })).subscribe('$share/g/a/b', qos)
    await sleep(60_000)
    expect([visitor.payloads, (await cluster.session('worker'))?.qos12?.count]).toEqual([[], 50])
  },
)

test("an ordered group of long absent members does not alternate a publisher's messages", async () => {
  const cluster = await startCluster()
  const broker = await cluster.broker()
  const ids = ['m1', 'm2']
  for (const id of ids) await (await (await broker.connect(id)).subscribe('$oshare/g/a/b', 1)).disconnect()
  await sleep(1.5 * backlogLimits.absenceMs)
  const publisher = await broker.connect('p', { clean: true })
  for (let sent = 0; sent < 2_200;) {
    publisher.send(...Array.from({ length: 50 }, () => publish(`${sent++}`, 1, { topic: 'a/b' })))
    await publisher.expect('puback', sent)
  }
  const counts = await Promise.all(ids.map(async (id) => (await cluster.session(id))?.qos12?.count))
  expect(new Set(counts)).toEqual(new Set([1_000, 1_200]))
})
