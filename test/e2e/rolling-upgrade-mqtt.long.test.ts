/** The procedure of docs/upgrade.md, from the previous release, under writes, large values, expiring keys and MQTT traffic. */
import { globSync } from 'node:fs'
import { connect } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from '@jest/globals'
import { openClient } from '@base-kv/client/internal'
import { openBrokerState } from '@base-kv/state-client'
import { until } from '@base-kv/test-kit'
import mqtt, { type IClientOptions, type MqttClient } from 'mqtt'
import { type BrokerProcess, lasting, startBroker } from '../harness/broker-process.ts'
import { allStores, TestCluster } from '../harness/cluster.ts'
import { Documents, VISITS } from '../harness/documents.ts'
import { PacedSubscriber } from '../harness/paced-subscriber.ts'
import { buildRelease, hasRelease, PREVIOUS_RELEASE } from '../harness/released.ts'
import { startWriters } from '../harness/writers.ts'

const { version, commit } = PREVIOUS_RELEASE
/** The default. A longer queue is a backlog. */
const QUEUE_MAX = 1_000
const BATCH = 100
const WAIT_MS = 180_000
const MEGABYTES = Number(process.env.UPGRADE_MEGABYTES ?? 50)
const TIMEOUT_MS = 900_000 + 1_000 * MEGABYTES

/** Publishes numbered messages at a steady rate. */
function startPublisher(client: MqttClient, topic: string, qos: 1 | 2, pauseMs: number) {
  const acknowledged: string[] = []
  let [isRunning, burstEnd] = [true, 0]
  const ended = (async (): Promise<void> => {
    for (let next = 0; isRunning; next = acknowledged.length) {
      const payloads = Array.from({ length: next < burstEnd ? BATCH : 1 }, (_, at) => `${topic} ${next + at}`)
      await Promise.all(payloads.map((payload) => client.publishAsync(topic, payload, { qos })))
      acknowledged.push(...payloads)
      if (next >= burstEnd) await sleep(pauseMs)
    }
  })()
  return {
    acknowledged,
    async burst(count: number): Promise<void> {
      burstEnd = acknowledged.length + count
      await until(`the burst on ${topic} is acknowledged`, () => acknowledged.length >= burstEnd, WAIT_MS)
    },
    stop(): Promise<void> {
      isRunning = false
      return ended
    },
    /** Only QoS 1 may repeat a message. */
    expectInOrder(received: readonly string[]): void {
      const own = received.filter((payload) => payload.startsWith(`${topic} `))
      expect(qos === 1 ? [...new Set(own)] : own).toEqual(acknowledged)
    },
  }
}

;(hasRelease(commit) ? test : test.skip)(
  `an upgrade from ${version} under load, with brokers and backlogs, fails no call and loses nothing`,
  async () => {
    const old = { checkout: await buildRelease(commit) }
    await using nodes = await TestCluster.reserve({ env: allStores })
    await using stack = new AsyncDisposableStack()
    for (const name of nodes.names) nodes.startNode(name, { ...old, withinMs: TIMEOUT_MS })
    await nodes.ready()
    const documents = new Documents(nodes.kv, MEGABYTES)
    await documents.fill()
    const brokers = [stack.use(await startBroker(nodes, old)), stack.use(await startBroker(nodes, old))]
    const state = stack.adopt(openBrokerState({ endpoints: nodes.endpoints }), (one) => one.close())
    const queueOf = async (client: string) =>
      (await state.inboxes.getSession({ tenant: 'mqtt', client })).session!.qos12!

    /** A client of MQTT.js that tries the brokers in turn. */
    function reconnecting(clientId: string, at: number, more: IClientOptions = {}): MqttClient {
      const open = () => connect({ port: brokers[at++ % brokers.length]!.port(), host: '127.0.0.1', noDelay: true })
      const client = new mqtt.MqttClient(open, { clientId, clean: false, reconnectPeriod: 200, ...more })
      return stack.adopt(client, () => void client.end(true)).on('error', () => {})
    }
    const homes = new Map<PacedSubscriber, BrokerProcess>()
    async function paced(id: string, broker: BrokerProcess, filter: string, qos: number): Promise<PacedSubscriber> {
      const subscriber = stack.use(new PacedSubscriber(id))
      await subscriber.connect(broker.port())
      await subscriber.subscribe(filter, qos)
      homes.set(subscriber, broker)
      return subscriber
    }
    async function restartBrokers(): Promise<void> {
      for (const [at, broker] of brokers.entries()) {
        broker.cli.child.kill('SIGTERM')
        await broker.cli.ended
        const other = brokers[1 - at]!
        for (const [subscriber, home] of homes) {
          if (home !== broker) continue
          homes.set(subscriber, other)
          await subscriber.connect(other.port())
        }
        brokers[at] = stack.use(await startBroker(nodes))
      }
    }

    const prompt: string[] = []
    await reconnecting('prompt', 0, lasting())
      .on('message', (_topic, payload) => prompt.push(String(payload)))
      .subscribeAsync('data/#', { qos: 2 })
    const slow = await paced('slow', brokers[1]!, 'data/#', 2)
    const workers = await Promise.all(brokers.map((one, at) => paced(`worker${at}`, one, '$share/workers/data/#', 1)))
    for (const worker of workers) worker.allow(Infinity)
    const offline = await paced('offline', brokers[0]!, 'rare', 2)
    homes.delete(offline)
    offline[Symbol.dispose]()

    const writers = startWriters(nodes.kv, { count: 2, pauseMs: 50 })
    const stopCalls = documents.use(stack.use(openClient({ endpoints: nodes.endpoints })))
    const data = ([1, 2] as const).map((qos) => startPublisher(reconnecting(`p${qos}`, qos), `data/${qos}`, qos, 50))
    const rare = startPublisher(reconnecting('rare', 0, lasting()), 'rare', 2, 2_000)
    const publishers = [...data, rare]
    const published = (): string[] => data.flatMap(({ acknowledged }) => acknowledged)
    const pace = setInterval(() => slow.allow(published().length - QUEUE_MAX / 2), 100)
    stack.defer(async () => {
      clearInterval(pace)
      for (const one of publishers) void one.stop().catch(() => {})
      await Promise.all([writers.stop(), stopCalls()])
    })
    await Promise.all(publishers.map((one) => one.burst(QUEUE_MAX / 4)))

    for (const name of nodes.names) {
      await nodes.ok(['node', 'drain', name])
      await nodes.ok(['node', 'can-stop', name, '--wait'])
      await nodes.stop(name, 'SIGTERM')
      nodes.startNode(name, { withinMs: TIMEOUT_MS })
      await nodes.ready(name)
      await nodes.ok(['node', 'undrain', name])
    }

    // The brokers are upgraded while the subscribers have backlogs.
    clearInterval(pace)
    for (const worker of workers) worker.allow(0)
    await Promise.all(publishers.map((one) => one.burst(1.2 * QUEUE_MAX)))
    await restartBrokers()
    const lagging = ['slow', 'worker0', 'worker1', 'offline']
    for (const client of lagging) expect((await queueOf(client)).count).toBeGreaterThan(QUEUE_MAX)

    await nodes.ok(['cluster', 'upgrade', '--level', '6'])
    const hasValueFile = (name: string): boolean => globSync('**/*.val', { cwd: nodes.dataDir(name) }).length > 0
    await until('every node has a value file', () => nodes.names.every(hasValueFile), WAIT_MS)

    await offline.connect(brokers[1]!.port())
    for (const subscriber of [slow, offline, ...workers]) subscriber.allow(Infinity)
    await until('the backlog shrinks', async () => (await queueOf('slow')).count! < QUEUE_MAX, WAIT_MS)
    expect(await stopCalls()).toEqual([])
    await Promise.all([writers, ...publishers].map((one) => one.stop()))
    for (const client of ['prompt', ...lagging]) {
      await until(`the queue of ${client} is empty`, async () => !(await queueOf(client)).count, WAIT_MS)
      expect([client, (await queueOf(client)).dropped]).toEqual([client, 0])
    }
    for (const received of [prompt, slow.taken]) for (const one of data) one.expectInOrder(received)
    rare.expectInOrder(offline.taken)
    expect(new Set(workers.flatMap(({ taken }) => taken))).toEqual(new Set(published()))
    expect(writers.failures).toEqual([])
    expect(await writers.missing(nodes.kv)).toEqual([])
    await until('the keys have expired', async () => (await nodes.kv.count({ prefix: VISITS })) === 0, WAIT_MS)
    await documents.checkAll()
  },
  TIMEOUT_MS,
)
