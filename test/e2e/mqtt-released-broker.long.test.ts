/** This broker beside a released one, on nodes of either release. */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { openBrokerState } from '@base-kv/state-client'
import { until } from '@base-kv/test-kit'
import {
  type BrokerProcess,
  lasting,
  leaveSubscribed,
  payloadsOf,
  payloadsUpTo,
  startBroker,
} from '../harness/broker-process.ts'
import { root } from '../harness/cli.ts'
import { allStores, TestCluster } from '../harness/cluster.ts'
import { PacedSubscriber } from '../harness/paced-subscriber.ts'
import { buildRelease, hasRelease, isMixedWith, releaseOf, releasesSince } from '../harness/released.ts'

type Age = 'old' | 'new'

const TEST_MS = 300_000
const DIRECTIONS: [Age, Age][] = [
  ['old', 'new'],
  ['new', 'old'],
]
const MIXES = releasesSince('0.2.0')
  .filter(isMixedWith)
  .flatMap((release) => {
    // Later releases are tested only in the documented order of an upgrade, nodes before brokers, to save time.
    const nodeAges: Age[] = release.version === '0.2.0' ? ['old', 'new'] : ['new']
    return nodeAges.map((nodeAge) => [release.version, nodeAge, release.commit] as const)
  })
const missing = MIXES.map(([, , commit]) => commit).find((commit) => !hasRelease(commit))
if (missing) process.stderr.write(`skipped, mixed brokers: the git history lacks ${missing}\n`)
;(missing ? describe.skip : describe).each(MIXES)('with a broker of %s, on %s nodes', (version, nodeAge, commit) => {
  const hasMqtt5 = version !== '0.2.0'
  let cluster: TestCluster
  const checkouts = { old: '', new: root }
  const brokers = {} as Record<Age, BrokerProcess>
  const start = (age: Age) => startBroker(cluster, { checkout: checkouts[age] })
  /** The newest protocol that the broker speaks. */
  const newest = (age: Age) => (age === 'new' || hasMqtt5 ? lasting() : {})
  const will = (topic: string, payload: string, willDelayInterval = 0) => ({
    will: { topic, payload: Buffer.from(payload), qos: 1 as const, properties: { willDelayInterval } },
  })

  beforeAll(async () => {
    checkouts.old = await buildRelease(commit)
    cluster = await TestCluster.reserve({ nodes: 1, env: allStores })
    cluster.startNode('n1', { checkout: checkouts[nodeAge] })
    await cluster.ready()
    for (const age of ['old', 'new'] as const) brokers[age] = await start(age)
  }, 2 * TEST_MS)
  afterAll(async () => {
    for (const broker of Object.values(brokers)) await broker.kill()
    await cluster.close()
  })

  test.each(DIRECTIONS)(
    'sessions and queued, shared and retained messages pass from the %s broker to the %s one',
    async (from, to) => {
      const topic = `messages/${from}`
      const filters = { [`plain-${from}`]: topic, [`member-${from}`]: `$share/stored/${topic}` }
      for (const [id, filter] of Object.entries(filters)) {
        await leaveSubscribed(await brokers[from].connect(id, newest(from)), filter)
      }
      const clients = []
      for (const filter of [topic, `$share/live/${topic}`]) {
        const client = await brokers[to].connect(`live-${filter}`, { ...newest(to), clean: true })
        await client.subscribeAsync(filter, { qos: 2 })
        clients.push(client)
      }
      const properties = { messageExpiryInterval: 600, userProperties: { unit: 'K' } }
      for (const age of [from, to]) {
        const publisher = await brokers[age].connect('publisher', newest(age))
        await publisher.publishAsync(topic, age, { qos: 2, retain: age === from, properties })
      }
      for (const id of Object.keys(filters)) {
        const client = await brokers[to].connect(id, newest(to))
        expect(client.connack.sessionPresent).toBe(true)
        clients.push(client)
      }
      for (const client of clients) {
        // Live messages from different brokers have no order.
        for (const age of [from, to]) await payloadsUpTo(client, age)
        expect(client.packets).toHaveLength(2)
      }
      const late = await brokers[to].connect(`late-${from}`, newest(to))
      await late.subscribeAsync(topic, { qos: 1 })
      expect(await payloadsUpTo(late, from)).toEqual([from])
    },
    TEST_MS,
  )

  test.each(DIRECTIONS)(
    'a client of the %s broker is taken over at the %s one',
    async (from, to) => {
      const [topic, id] = [`takeover/${from}`, `moving-${from}`]
      const watcher = await brokers[from].connect(`watcher-${id}`)
      await watcher.subscribeAsync(`${topic}/will`, { qos: 1 })
      const wills: string[] = []
      for (const [wasClean, isClean] of [0, 1, 2, 3].map((bits) => [bits > 1, bits % 2 === 1] as const)) {
        const name = `${wasClean} ${isClean}`
        const options = wasClean ? { clean: true } : newest(from)
        const first = await brokers[from].connect(`${id} ${name}`, { ...options, ...will(`${topic}/will`, name) })
        await first.subscribeAsync(topic, { qos: 1 })
        const second = await brokers[to].connect(`${id} ${name}`, { ...newest(to), clean: isClean })
        await until('the first connection closes', () => !first.connected)
        wills.push(name)
        expect([...new Set(await payloadsUpTo(watcher, name))]).toEqual(wills)
        await second.subscribeAsync(`${topic}/end`, { qos: 1 })
        await watcher.publishAsync(topic, 'kept', { qos: 1 })
        await watcher.publishAsync(`${topic}/end`, 'end', { qos: 1 })
        const isResumed = !wasClean && !isClean
        expect(second.connack.sessionPresent).toBe(isResumed)
        expect(await payloadsUpTo(second, 'end')).toEqual(isResumed ? ['kept', 'end'] : ['end'])
      }
    },
    TEST_MS,
  )

  test.each(DIRECTIONS)(
    'after a kill of the %s broker, the %s one publishes its wills and resumes its sessions',
    async (from, to) => {
      const [topic, id] = [`kill/${from}`, `orphan-${from}`]
      const watcher = await brokers[to].connect(`watcher-${id}`, newest(to))
      await watcher.subscribeAsync(`${topic}/will`, { qos: 1 })
      // A broker of 0.2.0 does not know the delay, and a later one waits for it.
      const delaySeconds = hasMqtt5 ? 1 : 500
      const client = await brokers[from].connect(id, {
        ...newest(from),
        ...will(`${topic}/will`, 'gone', delaySeconds),
      })
      await client.subscribeAsync(topic, { qos: 1 })
      await brokers[from].kill()
      await payloadsUpTo(watcher, 'gone')
      await watcher.publishAsync(topic, 'queued', { qos: 1 })
      expect(await payloadsUpTo(await brokers[to].connect(id, newest(to)), 'queued')).toEqual(['queued'])
      expect(payloadsOf(watcher)).toEqual(['gone'])
      brokers[from] = await start(from)
    },
    TEST_MS,
  )
})

/** The last release without backlogs. */
const BEFORE_BACKLOGS = releaseOf('0.6.0')
const BACKLOG = 1_200
/** A broker limits a publisher's QoS 2 messages in flight. */
const IN_FLIGHT = 200
/** The messages that a subscriber takes from each broker that it leaves. */
const TAKEN = 30

if (isMixedWith(BEFORE_BACKLOGS))
  (missing ? describe.skip : describe).each([4, 5])('beside a broker of 0.6.0, at level %i', testBacklogs)

function testBacklogs(level: number): void {
  let cluster: TestCluster
  const brokers = {} as Record<Age, BrokerProcess>

  beforeAll(async () => {
    const old = await buildRelease(BEFORE_BACKLOGS.commit)
    cluster = await TestCluster.reserve({ nodes: 1, env: allStores })
    if (level === 4) {
      cluster.startNode('n1', { checkout: old })
      await cluster.ready()
      await cluster.stop('n1', 'SIGTERM')
    }
    cluster.startNode('n1')
    await cluster.ready()
    const status = await cluster.ok(['cluster', 'upgrade', '--dry-run'], { inProcess: true })
    expect(JSON.parse(status)).toMatchObject({ currentLevel: level })
    brokers.old = await startBroker(cluster, { checkout: old })
    brokers.new = await startBroker(cluster)
  }, 2 * TEST_MS)
  afterAll(async () => {
    for (const broker of Object.values(brokers)) await broker.kill()
    await cluster.close()
  })

  async function queueOf(client: string) {
    const state = openBrokerState({ endpoints: cluster.endpoints })
    const { session } = await state.inboxes.getSession({ tenant: 'mqtt', client }).finally(() => state.close())
    return session!.qos12!
  }

  // Only today's broker lets a backlog grow, so it is always the first.
  test.each<[1 | 2, Age, Age[]]>([
    [1, 'old', ['old', 'new']],
    [2, 'new', ['old', 'new']],
    [1, 'new', ['old', 'new', 'old']],
    [2, 'old', ['old', 'new', 'old']],
  ])(
    'a backlog at QoS %i from a publisher at the %s broker arrives in order through the brokers %j',
    async (qos, source, route) => {
      const id = `backlog-${qos}-${source}`
      using subscriber = new PacedSubscriber(id)
      await subscriber.connect(brokers.new.port())
      await subscriber.subscribe(id, qos)
      const publisher = await brokers[source].connect(`publisher-${id}`)
      const sent = Array.from({ length: BACKLOG }, (_, at) => String(at))
      for (let at = 0; at < BACKLOG; at += IN_FLIGHT)
        await Promise.all(sent.slice(at, at + IN_FLIGHT).map((payload) => publisher.publishAsync(id, payload, { qos })))

      for (const age of route) {
        await subscriber.take(TAKEN)
        expect((await queueOf(id)).count).toBeGreaterThan(1_000)
        await subscriber.connect(brokers[age].port())
      }
      await subscriber.take(BACKLOG - subscriber.taken.length)
      // The queue has room again, and this message follows any duplicate.
      await publisher.publishAsync(id, 'last', { qos })
      await subscriber.take(1)
      expect(subscriber.taken).toEqual([...sent, 'last'])
      await until('the queue is empty', async () => !(await queueOf(id)).count)
      expect((await queueOf(id)).dropped).toBe(0)
    },
    TEST_MS,
  )
}
