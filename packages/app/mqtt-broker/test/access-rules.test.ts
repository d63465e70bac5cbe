/** Denied messages stay out of queues, and a changed rule deletes nothing. backlog.test.ts has random histories. */
import { expect } from '@jest/globals'
import { sleep, test } from '@base-kv/sim/stores'
import {
  abandonConnect,
  type FailingBroker,
  HEARTBEAT_MS,
  startCluster,
  tenant,
  unavailable,
} from './failing-brokers.ts'
import { ruledBroker } from './ruled-brokers.ts'
import { publish } from './servers.ts'

const OPEN = { source: [], c: [], other: [] }
const NO_RAW = { ...OPEN, c: ['a/raw'] }
const GROUP = '$share/g/a/+'

const times = (count: number, name: string): string[] => Array<string>(count).fill(name)

/** Publishes each name on its own topic. */
async function send(broker: FailingBroker, names: readonly string[]): Promise<void> {
  const source = await broker.connect('source')
  source.send(...names.map((name) => publish(name, 2, { topic: `a/${name}` })))
  await source.expect('pubcomp', names.length)
}

const subscribeAndLeave = async (broker: FailingBroker, filter = 'a/+'): Promise<void> =>
  (await (await broker.connect('c')).subscribe(filter, 2)).disconnect()

async function backlogAt(broker: FailingBroker, fields = {}): Promise<string[]> {
  const client = await broker.connect('c', fields)
  await sleep(1_000)
  return client.payloads
}

test.each(['a/+', GROUP])('a denial that is undone deletes nothing from a full queue of %s', async (filter) => {
  const one = await ruledBroker(await startCluster(), OPEN, { queueMax: 20 })
  await subscribeAndLeave(one, filter)
  await send(one, times(12, 'raw'))
  one.setRules(NO_RAW)
  await send(one, [...times(7, 'raw'), 'alarm'])
  await sleep(10 * HEARTBEAT_MS)
  one.setRules(OPEN)
  expect(await backlogAt(one)).toEqual([...times(19, 'raw'), 'alarm'])
})

test.each([false, true])('a new denial protects a queue after a reconnect (dropOldest: %s)', async (dropOldest) => {
  const one = await ruledBroker(await startCluster(), OPEN, { queueMax: 10, dropOldest })
  await subscribeAndLeave(one)
  one.setRules(NO_RAW)
  await (await one.connect('c')).disconnect()
  await send(one, ['alarm', ...times(20, 'raw'), 'alarm'])
  expect(await backlogAt(one)).toEqual(times(2, 'alarm'))
})

test('a session follows the rules of the user that resumed it last', async () => {
  const one = await ruledBroker(await startCluster(), NO_RAW)
  await subscribeAndLeave(one)
  await (await one.connect('c', { username: 'other' })).disconnect()
  await send(one, ['raw'])
  expect(await backlogAt(one, { username: 'other' })).toEqual(['raw'])
})

test("a connected client gets a newly allowed message before the publisher's broker has the new rules", async () => {
  const cluster = await startCluster()
  const [one, two] = [await ruledBroker(cluster, NO_RAW), await ruledBroker(cluster, NO_RAW)]
  const client = await (await two.connect('c')).subscribe('a/+', 2)
  two.setRules(OPEN)
  await send(one, ['raw', 'alarm'])
  await client.expect('publish', 2)
  expect(client.payloads.toSorted()).toEqual(['alarm', 'raw'])
})

test.each(['is removed', 'returns at once'])('the jobs of a denied member that %s reach another once', async (what) => {
  const cluster = await startCluster()
  const [one, two] = [await ruledBroker(cluster, OPEN), await ruledBroker(cluster, OPEN)]
  await subscribeAndLeave(one, GROUP)
  await send(one, [...times(30, 'alarm'), ...times(5, 'raw')])
  const other = await (await two.connect('other')).subscribe(GROUP, 2)
  const isRemoved = what === 'is removed'
  for (const broker of [one, two]) broker.setRules(isRemoved ? { other: [] } : NO_RAW)
  if (!isRemoved) await one.connect('c', {}, ['publish'])
  await sleep(10 * HEARTBEAT_MS)
  expect(other.payloads).toEqual([...times(30, 'alarm'), ...times(5, 'raw')])
})

test.each([true, false])(
  'a job that members refuse at delivery visits each at most once (clean: %s)',
  async (clean) => {
    const one = await (await startCluster()).broker()
    const join = async (id: string) => (await one.connect(id, { clean })).subscribe(GROUP, 2)
    const [, , allowed] = [await join('m1'), await join('m2'), await join('m3')]
    const refusers: string[] = []
    one.permissions.mayReceive = ({ id }, topic) => id === 'm3' && topic === 'a/alarm'
    one.events.denied = (_action, { id }, topic) => void (topic === 'a/raw' && refusers.push(id))
    await send(one, [...times(10, 'alarm'), 'raw'])
    await sleep(2_000)
    expect([allowed.payloads, refusers.toSorted()]).toEqual([times(10, 'alarm'), ['m1', 'm2', 'm3']])
  },
)

test.each(['offline', 'connected'])(
  "a broker with another users file discards nothing for another broker's %s client",
  async (state) => {
    const cluster = await startCluster()
    const one = await ruledBroker(cluster, NO_RAW)
    const two = await ruledBroker(cluster, OPEN, { queueMax: 20, inFlightMax: 1 })
    const client = await (await two.connect('c', {}, ['publish'])).subscribe('a/+', 1)
    if (state === 'offline') await client.disconnect()
    await send(two, times(12, 'raw'))
    await send(one, ['alarm', 'raw'])
    expect(await backlogAt(two)).toEqual([...times(12, 'raw'), 'alarm', 'raw'])
  },
)

test.each([true, false])('QoS 2 jobs that two brokers deny at once run once (clean: %s)', async (clean) => {
  const cluster = await startCluster()
  const [one, two] = [await ruledBroker(cluster, OPEN, { queueMax: 40 }), await ruledBroker(cluster, OPEN)]
  for (const filter of [GROUP, 'b']) await subscribeAndLeave(one, filter)
  await send(one, times(30, 'raw'))
  const join = async (id: string) => (await two.connect(id, { username: 'other', clean })).subscribe(GROUP, 2)
  const workers = [await join('w1'), await join('w2')]
  const sources = [await one.connect('source'), await two.connect('other')]
  for (const broker of [one, two]) broker.setRules(NO_RAW)
  // Lets each broker hear that the other has the same rules.
  await sleep(100)
  for (const source of sources) source.send(publish('b', 1, { topic: 'b' }))
  await sleep(10 * HEARTBEAT_MS)
  expect(workers.flatMap(({ payloads }) => payloads).length).toBe(30)
})

test('a delivery to a clean subscriber that keeps up checks the rules once', async () => {
  const one = await (await startCluster()).broker()
  const client = await (await one.connect('c', { clean: true })).subscribe('a/+', 1)
  let checks = 0
  one.permissions.mayReceive = () => ++checks > 0
  await send(one, times(10, 'alarm'))
  await client.expect('publish', 10)
  expect(checks).toBe(10)
})

test.each(['down', 'not yet heard from'])(
  "a broker with another users file discards nothing while the client's broker is %s",
  async (state) => {
    const cluster = await startCluster()
    const home = await ruledBroker(cluster, OPEN, { queueMax: 20, heartbeatMs: 60_000 })
    await subscribeAndLeave(home)
    await send(home, times(12, 'raw'))
    if (state === 'down') await home.server.close()
    await send(await ruledBroker(cluster, NO_RAW), ['alarm', 'raw'])
    expect(await backlogAt(await ruledBroker(cluster, OPEN))).toEqual([...times(12, 'raw'), 'alarm', 'raw'])
  },
)

test.each([
  ['a/+', 'before'],
  ['a/+', 'after'],
  [GROUP, 'after'],
])(
  'a stale principal costs a subscriber of %s nothing if its former user was denied %s the login',
  async (filter, when) => {
    const cluster = await startCluster()
    const one = await ruledBroker(cluster, when === 'before' ? NO_RAW : OPEN, { queueMax: 20 })
    await subscribeAndLeave(one, filter)
    await send(one, ['alarm'])
    // Release 0.4.0 resumed a session without rewriting its subscriptions, even for another user.
    const { session } = await one.state.inboxes.attach({ tenant, client: 'c', broker: one.id })
    await one.state.inboxes.detach({ tenant, client: 'c', version: session?.version ?? null })
    if (when === 'after') one.setRules(NO_RAW)
    await send(one, times(15, 'raw'))
    expect(await backlogAt(one, { username: 'other' })).toEqual(['alarm', ...times(15, 'raw')])
  },
)

test.each([false, true])(
  'denied messages stay out of the queue of a resumed session (abandoned: %s)',
  async (drops) => {
    const one = await ruledBroker(await startCluster(), NO_RAW, { queueMax: 10 })
    await subscribeAndLeave(one)
    await (drops ? abandonConnect(one, 'c') : (await one.connect('c')).disconnect())
    await send(one, [...times(10, 'raw'), 'alarm'])
    expect(await backlogAt(one)).toEqual(['alarm'])
  },
)

test.each([
  ['publisher', 'live'],
  ['publisher', 'stopped'],
  ['client', 'live'],
  ['client', 'stopped'],
])("a reload of only the %s's broker discards nothing that the client's %s broker allows", async (who, state) => {
  const [cluster, rules] = [await startCluster(), who === 'client' ? NO_RAW : OPEN]
  const [one, home] = [await ruledBroker(cluster, rules), await ruledBroker(cluster, rules, { queueMax: 20 })]
  await subscribeAndLeave(home)
  if (who === 'client') home.setRules(OPEN)
  else one.setRules(NO_RAW)
  if (state === 'stopped') await home.server.close()
  await send(one, times(15, 'raw'))
  expect(await backlogAt(await ruledBroker(cluster, OPEN))).toEqual(times(15, 'raw'))
})

test('a stream of denied messages does not cost a read for each subscriber and message', async () => {
  const one = await ruledBroker(await startCluster(), NO_RAW)
  for (let at = 0; at < 20; at++)
    await (await (await one.connect(`c${at}`, { username: 'c' })).subscribe('a/+', 1)).disconnect()
  const source = await one.connect('source')
  one.calls.length = 0
  for (let count = 1; count <= 20; count++) {
    source.send(publish('raw', 1, { topic: 'a/raw' }))
    await source.expect('puback', count)
  }
  expect(one.calls.length).toBeLessThan(100)
})

test.each(['has slow routes', 'cannot write routes', 'stores no principal'])(
  'a denial ends at once when another user resumes the session at a broker that %s',
  async (what) => {
    const cluster = await startCluster()
    const one = await ruledBroker(cluster, NO_RAW)
    const two = await (what !== 'stores no principal' ? ruledBroker(cluster, NO_RAW) : cluster.broker())
    await subscribeAndLeave(one)
    await send(one, ['raw'])
    two.faults.aroundRoutes = what === 'cannot write routes' ? unavailable : (_call, run) => sleep(300).then(run)
    await (await two.connect('c', { username: 'other' })).disconnect()
    await send(one, ['raw'])
    expect(await backlogAt(one, { username: 'other' })).toEqual(['raw'])
  },
)
