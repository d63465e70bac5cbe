/** This broker beside one of the previous release. Nodes are upgraded before brokers, so the node is today's. */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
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
import { buildRelease, hasRelease, PREVIOUS_RELEASE } from '../harness/released.ts'

type Age = 'old' | 'new'

const TEST_MS = 300_000
const DIRECTIONS: [Age, Age][] = [
  ['old', 'new'],
  ['new', 'old'],
]
const { version, commit } = PREVIOUS_RELEASE
const isMissing = !hasRelease(commit)
if (isMissing) process.stderr.write(`skipped, mixed brokers: the git history lacks ${commit}\n`)
;(isMissing ? describe.skip : describe)(`with a broker of ${version}`, () => {
  let cluster: TestCluster
  const checkouts = { old: '', new: root }
  const brokers = {} as Record<Age, BrokerProcess>
  const start = (age: Age) => startBroker(cluster, { checkout: checkouts[age] })
  const will = (topic: string, payload: string, willDelayInterval = 0) => ({
    will: { topic, payload: Buffer.from(payload), qos: 1 as const, properties: { willDelayInterval } },
  })

  beforeAll(async () => {
    checkouts.old = await buildRelease(commit)
    cluster = await TestCluster.reserve({ nodes: 1, env: allStores })
    cluster.startNode('n1')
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
        await leaveSubscribed(await brokers[from].connect(id, lasting()), filter)
      }
      const clients = []
      for (const filter of [topic, `$share/live/${topic}`]) {
        const client = await brokers[to].connect(`live-${filter}`, { ...lasting(), clean: true })
        await client.subscribeAsync(filter, { qos: 2 })
        clients.push(client)
      }
      const properties = { messageExpiryInterval: 600, userProperties: { unit: 'K' } }
      for (const age of [from, to]) {
        const publisher = await brokers[age].connect('publisher', lasting())
        await publisher.publishAsync(topic, age, { qos: 2, retain: age === from, properties })
      }
      for (const id of Object.keys(filters)) {
        const client = await brokers[to].connect(id, lasting())
        expect(client.connack.sessionPresent).toBe(true)
        clients.push(client)
      }
      for (const client of clients) {
        // Live messages from different brokers have no order.
        for (const age of [from, to]) await payloadsUpTo(client, age)
        expect(client.packets).toHaveLength(2)
      }
      const late = await brokers[to].connect(`late-${from}`, lasting())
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
        const options = wasClean ? { clean: true } : lasting()
        const first = await brokers[from].connect(`${id} ${name}`, { ...options, ...will(`${topic}/will`, name) })
        await first.subscribeAsync(topic, { qos: 1 })
        const second = await brokers[to].connect(`${id} ${name}`, { ...lasting(), clean: isClean })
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
      const watcher = await brokers[to].connect(`watcher-${id}`, lasting())
      await watcher.subscribeAsync(`${topic}/will`, { qos: 1 })
      const client = await brokers[from].connect(id, {
        ...lasting(),
        ...will(`${topic}/will`, 'gone', 1),
      })
      await client.subscribeAsync(topic, { qos: 1 })
      await brokers[from].kill()
      await payloadsUpTo(watcher, 'gone')
      await watcher.publishAsync(topic, 'queued', { qos: 1 })
      expect(await payloadsUpTo(await brokers[to].connect(id, lasting()), 'queued')).toEqual(['queued'])
      expect(payloadsOf(watcher)).toEqual(['gone'])
      brokers[from] = await start(from)
    },
    TEST_MS,
  )
})
