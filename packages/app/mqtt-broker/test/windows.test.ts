/** What waits for a subscriber's window: its backlog, but not QoS 0. */
import { describe, expect } from '@jest/globals'
import { currentSimulation, sleep, test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import {
  abandonConnect,
  type FailingBroker,
  lasting,
  startCluster,
  tenant,
  type TestClient,
} from './failing-brokers.ts'
import { publish } from './servers.ts'

const WINDOW_OF_ONE = { protocolVersion: 5, properties: { sessionExpiryInterval: 60, receiveMaximum: 1 } }

const numbers = (count: number): string[] => Array.from({ length: count }, (_, at) => String(at))

/** Acknowledges one QoS 1 message at each interval. */
function acknowledgeEvery(intervalMs: number, client: TestClient): void {
  let count = 0
  const timer = setInterval(() => {
    const next = client.all('publish')[count]
    if (!next) return
    count++
    client.send({ cmd: 'puback', messageId: next.messageId })
  }, intervalMs)
  currentSimulation().defer(() => clearInterval(timer))
}

/** Publishes ten messages at a time. */
async function stream(broker: FailingBroker, payloads: readonly string[], qos = 1): Promise<void> {
  const client = await broker.connect('source')
  for (let at = 0; at < payloads.length; at += 10) {
    client.send(...payloads.slice(at, at + 10).map((payload) => publish(payload, qos)))
    while (client.all(qos === 1 ? 'puback' : 'pubcomp').length < at + 10) await sleep(2)
  }
}

test.each([
  [0, 'returns at once'],
  [0, 'is marked as offline'],
  [0, 'returns with a large window'],
  [0, 'returns twice'],
  [0, 'drops once after CONNACK'],
  [2_000, 'returns at once'],
])(
  'messages from the prefetch buffer are resent unchanged if the broker dies %i ms later and the client %s',
  async (ms, what) => {
    const cluster = await startCluster()
    const [one, two] = await cluster.brokers()
    await (await (await one.connect('c')).subscribe('a/b', 1)).disconnect()
    await stream(one, numbers(100))
    const before = await one.connect('c', {}, ['publish'])
    before.send(...(await before.expect('publish', 20)).map(({ messageId }) => ({ cmd: 'puback', messageId })))
    const unacknowledged = (await before.expect('publish', 40)).slice(20)
    await sleep(ms)
    one.kill()
    if (what === 'is marked as offline') await two.state.inboxes.detach({ tenant, client: 'c' })
    if (what === 'returns twice') await (await two.connect('c', WINDOW_OF_ONE, ['publish'])).disconnect()
    if (what === 'drops once after CONNACK') {
      two.faults.around = (_call, run) => sleep(100).then(run)
      ;(await two.connect('c', {}, ['publish'])).socket.destroy()
      await sleep(1_000)
    }
    const after = await two.connect('c', what === 'returns with a large window' ? lasting(60) : {})
    expect((await after.payloadsUpTo('99')).slice(-80)).toEqual(numbers(100).slice(20))
    expect(after.all('publish').slice(-80, -60)).toMatchObject(
      unacknowledged.map(({ messageId }) => ({ messageId, dup: true })),
    )
    await until('the queue is empty', async () => !(await cluster.session('c'))?.qos12?.count)
  },
)

test.each([
  ['dies', 0],
  ['stops', 100],
])('a broker that %s after delivering a backlog of %i causes no DUP flag', async (how, count) => {
  const [one, two] = await (await startCluster()).brokers()
  await (await (await one.connect('c')).subscribe('a/b', 1)).disconnect()
  await stream(two, numbers(count))
  await one.connect('c')
  await sleep(1_000)
  await (how === 'dies' ? one.kill() : one.server.close())
  await stream(two, numbers(10))
  expect((await (await two.connect('c')).expect('publish', 10)).filter(({ dup }) => dup)).toEqual([])
})

test('a connection that drops before CONNACK keeps the exchanges of a backlog', async () => {
  const [one, two] = await (await startCluster()).brokers({ queueMax: 100 })
  const before = await (await one.connect('c', {}, ['publish'])).subscribe('a/b', 1)
  await stream(two, numbers(150))
  for (let at = 0; at < 100; at++)
    before.send({ cmd: 'puback', messageId: (await before.expect('publish', at + 1))[at]?.messageId })
  await sleep(3_000)
  one.kill()
  await abandonConnect(two, 'c')
  expect(await (await two.connect('c')).payloadsUpTo('149')).toEqual(numbers(150).slice(100))
})

test('a slow client costs less than one write for every two messages of its backlog', async () => {
  const one = await (await startCluster()).broker()
  await (await (await one.connect('c')).subscribe('a/b', 1)).disconnect()
  await stream(one, numbers(200))
  one.calls.length = 0
  const client = await one.connect('c', {}, ['publish'])
  acknowledgeEvery(40, client)
  await sleep(9_000)
  expect(client.payloads).toEqual(numbers(200))
  expect(one.calls.filter(({ write }) => write).length).toBeLessThan(100)
})

test('a QoS 1 backlog waits for the cluster only once after its first window', async () => {
  const one = await (await startCluster()).broker()
  await (await (await one.connect('c')).subscribe('a/b', 1)).disconnect()
  await stream(one, numbers(200))
  one.faults.around = (_call, run) => sleep(200).then(run)
  const client = await one.connect('c')
  await client.expect('publish', 20)
  await sleep(300)
  expect(client.payloads.length).toBe(200)
})

test('a long QoS 2 backlog costs an MQTT 3 client one write per window, of which it holds only one', async () => {
  const one = await (await startCluster()).broker()
  await (await (await one.connect('c')).subscribe('a/b', 2)).disconnect()
  await stream(one, numbers(1_000), 2)
  one.calls.length = 0
  const client = await one.connect('c')
  expect(await client.payloadsUpTo('999')).toEqual(numbers(1_000))
  // 50 windows, of which the last quarter cost two.
  expect(one.calls.filter(({ write }) => write).length).toBeLessThan(70)
  let held = 0
  const counts = client.received.map(({ cmd }) => (held += Number(cmd === 'publish') - Number(cmd === 'pubrel')))
  expect(Math.max(...counts)).toBe(20)
})

test('an acknowledgement that arrives with DISCONNECT takes no further message from the queue', async () => {
  const one = await (await startCluster()).broker({ inFlightMax: 1 })
  const before = await (await one.connect('c', {}, ['pubrel'])).subscribe('a/b', 2)
  await stream(one, numbers(10), 2)
  const [pubrel] = await before.expect('pubrel')
  before.send({ cmd: 'pubcomp', messageId: pubrel?.messageId }, { cmd: 'disconnect' })
  await before.closed()
  const [next] = await (await one.connect('c')).expect('publish')
  expect([String(next?.payload), next?.dup]).toEqual(['1', false])
})

test('QoS 0 passes a full window, but not a retained message of its topic', async () => {
  const one = await (await startCluster()).broker({ inFlightMax: 1 })
  const client = await (await one.connect('c', { clean: true }, ['publish'])).subscribe('a/+', 1)
  const [source, state] = [await one.connect('source'), { topic: 'a/state', retain: true }]
  source.send(
    publish('job 1'),
    publish('old', 1, state),
    publish('job 2'),
    publish('new', 0, state),
    publish('stop', 0),
  )
  expect(await client.payloadsUpTo('stop')).toEqual(['job 1', 'stop'])
  client.send({ cmd: 'puback', messageId: client.all('publish')[0]?.messageId })
  expect(await client.payloadsUpTo('new')).toEqual(['job 1', 'stop', 'old', 'new'])

  source.send(publish('stored', 0, { topic: 'b', retain: true }))
  await sleep(100)
  expect(await (await client.subscribe('b', 1)).payloadsUpTo('stored')).not.toContain('job 2')
})

test('an MQTT 3 worker that hangs at PUBREL keeps only one window of QoS 2 jobs', async () => {
  const one = await (await startCluster()).broker({ queueMax: 100 })
  await (await (await one.connect('hung')).subscribe('$share/g/a/b', 2)).disconnect()
  await stream(one, numbers(100), 2)
  await one.connect('hung', {}, ['pubrel'])
  const other = await (await one.connect('other')).subscribe('$share/g/a/b', 2)
  await sleep(1_000)
  await one.connect('hung', { clean: true })
  await sleep(2_000)
  expect(other.payloads.length).toBe(80)
})

describe('retained messages that wait for the window of a persistent session', () => {
  async function subscribeWithFullWindow() {
    const [one, two] = await (await startCluster()).brokers()
    const source = await one.connect('source')
    source.send(...numbers(3).map((name) => publish(name, 2, { topic: `a/${name}`, retain: true })))
    await source.expect('pubcomp', 3)
    const client = await (await one.connect('c', WINDOW_OF_ONE, ['publish'])).subscribe('a/+', 2)
    await sleep(6_000)
    return { one, two, client }
  }
  const flagsOf = async (client: TestClient, count: number) =>
    (await client.expect('publish', count)).map(({ qos, dup }) => [qos, dup])

  test('have no DUP flag after a reconnect, until they were sent', async () => {
    const { one, two, client } = await subscribeWithFullWindow()
    await client.disconnect()
    const second = await one.connect('c', lasting(60), ['publish'])
    expect(await flagsOf(second, 3)).toEqual([true, false, false].map((dup) => [2, dup]))
    one.kill()
    expect(await flagsOf(await two.connect('c', lasting(60)), 3)).toEqual(Array(3).fill([2, true]))
  })

  test.each([0, 1])('follow a subscription that is lowered to QoS %i', async (qos) => {
    const { one, two, client } = await subscribeWithFullWindow()
    client.send({ cmd: 'subscribe', messageId: 9, subscriptions: [{ topic: 'a/+', qos, rh: 2 }] })
    await client.expect('suback', 2)
    client.send({ cmd: 'pubrec', messageId: client.all('publish')[0]?.messageId, reasonCode: 0 })
    expect((await flagsOf(client, 2))[1]).toEqual([qos, false])
    if (qos === 0) return
    one.kill()
    expect((await flagsOf(await two.connect('c', lasting(60)), 1))[0]).toEqual([1, true])
  })
})
