/** What sending from a session's queue costs, and how live messages stand in for reading it. */
import { expect } from '@jest/globals'
import { backlogLimits, deliveryCalls, inboxCalls, InboxCommand } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { sleep, test } from '@base-kv/sim/stores'
import { lasting, unavailable } from './failing-brokers.ts'
import { publish } from './servers.ts'
import { numbers, start } from './queued-subscriber.ts'

test('no write for a QoS 2 delivery returns its payload', async () => {
  const { two, client, source } = await start({}, [], 2)
  const packets: unknown[] = []
  two.faults.around = async ({ kind, write }, run) => {
    const reply = await run()
    if (write && kind === deliveryCalls.deliver.kind)
      packets.push(...v1.DeliverReply.decode(reply).deliveries.map(({ packet }) => packet?.length ?? 0))
    return reply
  }
  source.send(...numbers(50).map((payload) => publish(payload, 2)))
  expect([await client.payloadsUpTo('49'), packets]).toEqual([numbers(50), Array(50).fill(0)])
})

test('a burst takes one target for each client, and each refused message of it is counted', async () => {
  const { cluster, one, client, source } = await start({ queueMax: 10 })
  source.send(publish('0'))
  await client.payloadsUpTo('0')
  await client.disconnect()
  await sleep(backlogLimits.absenceMs)
  let lost = 0
  one.events.overflowed = () => void lost++
  one.calls.length = 0
  source.send(...numbers(50, 1).map((payload) => publish(payload)))
  await source.expect('puback', 51)
  const inserts = one.calls.filter(({ write, kind }) => write && kind === InboxCommand.insert)
  expect(new Set(inserts.map(({ body }) => v1.RawInsertRequest.decode(body).targets.length))).toEqual(new Set([1]))
  expect([lost, (await cluster.session('c'))?.qos12?.dropped]).toEqual([40, 40])
  expect(await (await one.connect('c')).payloadsUpTo('10')).toEqual(numbers(10, 1))
})

test('the positions in live messages omit absent clients, and cannot fill the emitter', async () => {
  const { one, two, source } = await start()
  await (await (await two.connect('absent')).subscribe('a/b', 1)).disconnect()
  const named = await Promise.all(
    numbers(40).map(async (id) => (await two.connect(id.padEnd(1_000, 'x'))).subscribe('a/b', 1)),
  )
  const { emit } = one.mq
  const listed: unknown[][] = []
  one.mq.emit = (packet, done) => {
    if (packet.topic === 'a/b') listed.push(packet.properties.queued)
    emit(packet, () => setTimeout(() => done(), 1_000))
  }
  source.send(...numbers(150).map((payload) => publish(payload)))
  for (const client of named) expect(await client.payloadsUpTo('149')).toEqual(numbers(150))
  expect([listed.flat().includes('absent'), listed[0]?.includes('c'), listed.at(-1)]).toEqual([false, true, []])
})

test('a slow client is read little of its backlog at a time', async () => {
  const { two, client, source } = await start({ inFlightMax: 1 }, ['publish'])
  source.send(...numbers(1_000).map((payload) => publish(payload)))
  await source.expect('puback', 1_000)
  two.calls.length = 0
  for (let at = 0; at < 600; at++) {
    client.send({ cmd: 'puback', messageId: client.all('publish')[at]?.messageId })
    await sleep(1_000)
  }
  const fetches = two.calls.filter(({ write, kind }) => !write && kind === inboxCalls.fetch.kind)
  expect(client.payloads).toEqual(numbers(601))
  expect(Math.max(...fetches.map(({ body }) => v1.FetchRequest.decode(body).limit))).toBeLessThan(40)
})

test('a missed live message is read from the queue, before the later ones are sent', async () => {
  const { two, client, source } = await start()
  two.faults.aroundLive = ({ payload }, run) => void (String(payload) !== '3' && run())
  source.send(...numbers(10).map((payload) => publish(payload)))
  expect(await client.payloadsUpTo('9')).toEqual(numbers(10))
})

test("a late live message for a client's earlier session does not replace one of its new session", async () => {
  const { two, client, source } = await start()
  const held: (() => void)[] = []
  two.faults.aroundLive = ({ payload }, run) => void (String(payload) === 'old' ? held.push(run) : run())
  source.send(publish('old'))
  await source.expect('puback')
  await client.disconnect()
  const next = await (await two.connect('c', lasting(60, { clean: true }))).subscribe('a/b', 1)
  for (const run of held) run()
  source.send(publish('new'))
  expect(await next.payloadsUpTo('new')).toEqual(['new'])
})

test('a late live message does not repeat a QoS 2 message that an earlier connection has released', async () => {
  const { one, two, client, source } = await start({}, ['pubrel'], 2)
  const held: (() => void)[] = []
  one.faults.aroundLive = ({ topic }, run) => void (topic === 'a/b' ? held.push(run) : run())
  source.send(publish('once', 2))
  await client.expect('pubrel')
  two.kill()
  one.faults.around = ({ kind, write }, run) =>
    !write && kind === inboxCalls.fetch.kind ? sleep(100).then(run) : run()
  const next = await one.connect('c')
  for (const run of held) run()
  await next.expect('pubrel')
  expect(next.payloads).toEqual([])
})

test('a burst for several groups is stored in parts', async () => {
  const { one, source } = await start()
  const workers = await Promise.all(
    numbers(5).map(async (id) => (await one.connect(id)).subscribe(`$share/${id}/a/b`, 1)),
  )
  source.send(...numbers(600).map((payload) => publish(payload)))
  for (const worker of workers) expect(await worker.payloadsUpTo('599')).toEqual(numbers(600))
})

test('with dropOldest, a stalled client gets the newest messages, and none that counts as dropped', async () => {
  const { cluster, client, source } = await start({ queueMax: 10, dropOldest: true, inFlightMax: 1 }, ['publish'])
  for (const payload of numbers(50)) {
    source.send(publish(payload))
    await sleep(20)
  }
  client.ignores = []
  client.send({ cmd: 'puback', messageId: client.all('publish')[0]?.messageId })
  expect(await client.payloadsUpTo('49')).toEqual(['0', ...numbers(10, 40)])
  expect((await cluster.session('c'))?.qos12?.dropped).toBe(40)
})

test('a message is repeated with DUP, even if its broker is killed as soon as it has been sent', async () => {
  const { one, two, client, source } = await start({}, ['publish'])
  let isKilled = false
  two.faults.around = async ({ write }, run) => {
    if (write) await sleep(500)
    return isKilled ? unavailable() : run()
  }
  source.send(publish('0'))
  await client.payloadsUpTo('0')
  isKilled = true
  two.kill()
  const again = await one.connect('c')
  await again.payloadsUpTo('0')
  expect(again.received.filter(({ cmd }) => cmd === 'publish')).toMatchObject([{ dup: true }])
})
