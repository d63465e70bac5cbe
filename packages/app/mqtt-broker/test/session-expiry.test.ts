/** How long a session lives, also across takeovers and failures. */
import { expect } from '@jest/globals'
import { sleep, test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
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

const NEVER = 0xffff_ffff
const isPresent = (client: TestClient) => client.all('connack')[0]?.sessionPresent
const resumes = async (broker: FailingBroker, id: string) => isPresent(await broker.connect(id, lasting(60)))
const leave = (client: TestClient, sessionExpiryInterval: number) => {
  client.send({ cmd: 'disconnect', reasonCode: 0, properties: { sessionExpiryInterval } })
  return client.closed()
}

test('[MQTT-3.1.2-23] [MQTT-4.1.0-2] a session outlives its connection by its expiry interval', async () => {
  const [one, two] = await (await startCluster()).brokers()
  const intervals = { zero: 0, early: 10, late: 10, never: NEVER }
  for (const [id, seconds] of Object.entries(intervals)) {
    const client = await (await one.connect(id, lasting(seconds))).subscribe('a/b', 1)
    client.socket.destroy()
  }
  const publisher = await two.connect('publisher')
  await sleep(9_000)
  publisher.send(publish('queued'))
  await publisher.expect('puback')
  expect(await resumes(two, 'zero')).toBe(false)
  expect(await (await two.connect('early', lasting(10))).payloadsUpTo('queued')).toEqual(['queued'])
  await sleep(2_000)
  const late = await two.connect('late', lasting(10))
  publisher.send(publish('after'))
  await sleep(1_000)
  expect([isPresent(late), late.payloads]).toEqual([false, []])
  expect(await resumes(two, 'never')).toBe(true)
})

test('a session that is resumed with interval 0 delivers its queue and ends with the connection', async () => {
  const cluster = await startCluster()
  const [one, two] = await cluster.brokers()
  await (await (await one.connect('c', lasting(60))).subscribe('a/b', 1)).disconnect()
  const publisher = await one.connect('publisher')
  publisher.send(publish('queued'))
  await publisher.expect('puback')
  const client = await two.connect('c', lasting(0))
  expect(await client.payloadsUpTo('queued')).toEqual(['queued'])
  await client.disconnect()
  await until('it has ended', async () => !(await cluster.session('c')), 100)
  await sleep(100)
  expect((await one.state.routes.list({ tenant })).routes).toEqual([])
})

test('DISCONNECT changes the expiry interval, unless CONNECT had none', async () => {
  const [one, two] = await (await startCluster()).brokers()
  const changes = { longer: [2, 60], shorter: [60, 2], ended: [60, 0], never: [2, NEVER], invalid: [0, 60] } as const
  for (const [id, [first, second]] of Object.entries(changes)) {
    const client = await one.connect(id, lasting(first))
    await leave(client, second)
    expect(client.all('disconnect').map(({ reasonCode }) => reasonCode)).toEqual(id === 'invalid' ? [0x82] : [])
  }
  await sleep(3_000)
  const present = await Promise.all(Object.keys(changes).map((id) => resumes(two, id)))
  expect(present).toEqual([true, false, false, true, false])
})

test('the setting caps the interval of CONNECT and DISCONNECT, and applies to MQTT 3', async () => {
  const [one, two] = await (await startCluster()).brokers({ expirySeconds: 5 })
  const capped = await one.connect('connect', lasting(NEVER))
  expect(capped.all('connack')[0]?.properties).toMatchObject({ sessionExpiryInterval: 5 })
  await capped.disconnect()
  await leave(await one.connect('disconnect', lasting(2)), 60)
  for (const id of ['early', 'old']) await (await one.connect(id)).disconnect()
  await sleep(4_000)
  expect(await resumes(two, 'early')).toBe(true)
  await sleep(2_000)
  for (const id of ['connect', 'disconnect', 'old']) expect(await resumes(two, id)).toBe(false)
})

test('[MQTT-4.1.0-1] a connected client keeps its session through an outage longer than its interval', async () => {
  const all = await (await startCluster()).brokers()
  const client = await (await all[0].connect('c', lasting(1))).subscribe('a/b', 1)
  const resumeAll = all.map((one) => one.pause())
  await sleep(30_000)
  for (const resume of resumeAll) resume()
  await sleep(10 * HEARTBEAT_MS)
  ;(await all[1].connect('publisher')).send(publish('after'))
  expect(await client.payloadsUpTo('after')).toEqual(['after'])
})

test('the sessions of a dead broker expire, counted from its death', async () => {
  const cluster = await startCluster()
  const [one, two] = await cluster.brokers()
  await (await one.connect('zero', lasting(60))).disconnect()
  for (const [id, seconds] of Object.entries({ zero: 0, early: 20, late: 20 })) await one.connect(id, lasting(seconds))
  one.kill()
  await sleep(5 * HEARTBEAT_MS + 1_000)
  expect(await cluster.session('zero')).toBeFalsy()
  await sleep(19_000 - 5 * HEARTBEAT_MS - 1_000)
  expect(await resumes(two, 'early')).toBe(true)
  await sleep(2_000 + HEARTBEAT_MS)
  expect(await cluster.session('late')).toBeFalsy()
})

test('a long session of a dead broker expires too, and one without an interval does not', async () => {
  const cluster = await startCluster()
  const [one, two] = [await cluster.broker({ heartbeatMs: 10_000 }), await cluster.broker({ heartbeatMs: 10_000 })]
  await sleep(40_000)
  await one.connect('long', lasting(700))
  await one.connect('never')
  one.kill()
  await sleep(690_000)
  expect(await cluster.session('long')).toBeTruthy()
  await until('it has expired', async () => (await sleep(10_000), !(await cluster.session('long'))), 600_000)
  expect(await resumes(two, 'never')).toBe(true)
})

test('a restarted broker starts the intervals of the sessions that it had', async () => {
  const cluster = await startCluster()
  const before = await cluster.broker({ id: 'same' })
  for (const id of ['back', 'gone']) await before.connect(id, lasting(5))
  before.kill()
  const after = await cluster.broker({ id: 'same' })
  const back = await after.connect('back', lasting(5))
  await sleep(4 * HEARTBEAT_MS + 6_000)
  expect([isPresent(back), back.socket.destroyed]).toEqual([true, false])
  expect(await cluster.session('back')).toMatchObject({ detachedMs: 0 })
  expect(await cluster.session('gone')).toBeFalsy()
})

test('a session expires although its broker could not store the disconnection at first', async () => {
  const cluster = await startCluster()
  const [one] = await cluster.brokers()
  const client = await one.connect('c', lasting(5))
  const { around } = one.faults
  one.faults.around = unavailable
  await client.disconnect()
  await sleep(10_000)
  one.faults.around = around
  await until('it has expired', async () => !(await cluster.session('c')), 4 * HEARTBEAT_MS + 6_000)
})

test('the interval of DISCONNECT holds although its broker could not store it at first', async () => {
  const [one, two] = await (await startCluster()).brokers()
  const client = await one.connect('c', lasting(1))
  const { around } = one.faults
  one.faults.around = unavailable
  await leave(client, 600)
  await sleep(1_000)
  one.faults.around = around
  await sleep(10 * HEARTBEAT_MS)
  expect(await resumes(two, 'c')).toBe(true)
})

const kinds = [
  { name: '3 clean', fields: { clean: true }, keeps: false, continues: false },
  { name: '3 persistent', fields: {}, keeps: true, continues: true },
  { name: '5 clean', fields: lasting(0, { clean: true }), keeps: false, continues: false },
  { name: '5 new', fields: lasting(60, { clean: true }), keeps: true, continues: false },
  { name: '5 resuming', fields: lasting(60), keeps: true, continues: true },
  { name: '5 resuming once', fields: lasting(0), keeps: false, continues: true },
]

test.each([
  ['one broker', 'takeover'],
  ['two brokers', 'takeover'],
  ['one broker', 'reconnection'],
  ['two brokers', 'reconnection'],
])('[MQTT-3.1.4-3] [MQTT-3.1.2-4] [MQTT-3.1.2-5] on %s, a %s works between all kinds of session', async (on, how) => {
  const [one, two, three] = await (await startCluster()).brokers()
  const pair = async (first: (typeof kinds)[number], second: (typeof kinds)[number]) => {
    const id = `${first.name}, ${second.name}`
    const before = await (await one.connect(id, first.fields)).subscribe('a/b', 1)
    if (how === 'reconnection') before.send({ cmd: 'disconnect', reasonCode: 0 })
    const after = await (on === 'one broker' ? one : two).connect(id, second.fields)
    await before.closed()
    const reasons = before.all('disconnect').map(({ reasonCode }) => reasonCode)
    if (how === 'takeover') expect(reasons).toEqual(first.name.startsWith('5') ? [0x8e] : [])
    return { id, client: await after.subscribe('end', 1), isResumed: first.keeps && second.continues }
  }
  const pairs = await Promise.all(kinds.flatMap((first) => kinds.map((second) => pair(first, second))))
  // By then, the earlier connections have been cleaned up.
  await sleep(10_000)
  ;(await three.connect('publisher')).send(publish('kept'), publish('end', 1, { topic: 'end' }))
  for (const { id, client, isResumed } of pairs) {
    const expected = [id, isResumed, isResumed ? ['kept', 'end'] : ['end']]
    expect([id, isPresent(client), await client.payloadsUpTo('end')]).toEqual(expected)
  }
})

test.each([1, 2])('of simultaneous connections to %i brokers, one stays, and it works', async (count) => {
  const all = await (await startCluster()).brokers()
  const publisher = await all[2].connect('publisher')
  for (let round = 0; round < kinds.length; round++) {
    const clients = [...kinds.slice(round), ...kinds.slice(0, round)].map(({ name, fields }, at) => {
      const client = all[at % count]!.open(name.startsWith('5') ? 5 : 4)
      client.send({ cmd: 'connect', clientId: 'c', clean: false, ...fields })
      return client
    })
    await sleep(6_000)
    const open = clients.filter(({ socket }) => !socket.destroyed)
    expect(open).toHaveLength(1)
    await open[0]!.subscribe('a/b', 1)
    publisher.send(publish(`round ${round}`))
    await open[0]!.payloadsUpTo(`round ${round}`)
  }
})
