/** Sensors and a bridge publish over MQTT. The bystander is an archive that answers at once, and must get every message and will. */
import { until } from '@base-kv/test-kit'
import type { MqttServer } from '../../packages/app/mqtt-broker/src/server/mqtt-server.ts'
import { ClientProcess } from '../../packages/testing/sim/src/scripted/client-process.ts'
import type { NodeCluster } from '../../packages/testing/sim/src/scripted/node-cluster.ts'
import { MQTT_STORES, startBroker } from './mqtt-broker.ts'
import { MqttClient, type MqttOptions } from './mqtt-client.ts'
import { Calls, type Case, type Measured, rateOf, simulated, sleep, startCluster, times } from './scenario.ts'

const SENSORS = 50
const SENSOR_INTERVAL_MS = 5_000
/** The default `max_queued_messages` of a mosquitto bridge. */
const BRIDGE_QUEUE = 1_000
const BRIDGE_PER_SECOND = 80
const TICK_MS = 250
/** A message that has not arrived after this long without any arrival is lost. */
const SILENCE_MS = 6_000

/** Publishers connect to one broker, and subscribers to another. */
class Site {
  readonly calls = new Calls()
  /** The time at which each payload was published. */
  readonly #publishedMs = new Map<string, number>()
  /** The client that published each payload. */
  readonly #sources = new Map<string, MqttClient>()
  readonly cluster: NodeCluster
  readonly #brokers: readonly MqttServer[]
  #archive!: MqttClient
  #bridge!: MqttClient
  #sensors!: MqttClient[]

  private constructor(cluster: NodeCluster, brokers: readonly MqttServer[]) {
    this.cluster = cluster
    this.#brokers = brokers
  }

  static async start(): Promise<Site> {
    const cluster = await startCluster(3, { settings: { stores: MQTT_STORES } })
    const site = new Site(cluster, [await startBroker(cluster, 'b1'), await startBroker(cluster, 'b2')])
    site.#archive = await site.subscriber('archive', 'site/#')
    site.#bridge = await site.#publisher('bridge', { queueMax: BRIDGE_QUEUE })
    site.#sensors = await Promise.all(times(SENSORS, (at) => site.#publisher(`sensor-${at}`)))
    return site
  }

  async subscriber(id: string, filter: string, options?: MqttOptions): Promise<MqttClient> {
    return (await MqttClient.connect(this.#brokers[1]!, id, options)).subscribe(filter, 2)
  }

  /** The bridge and the sensors publish at QoS 1. */
  async publishFor(seconds: number): Promise<void> {
    const ticksPerReading = SENSOR_INTERVAL_MS / TICK_MS
    for (let tick = 0; tick < (1_000 * seconds) / TICK_MS; tick++, await sleep(TICK_MS)) {
      times((BRIDGE_PER_SECOND * TICK_MS) / 1_000, () => this.#publish(this.#bridge, 'site/meter', 1))
      for (const [at, sensor] of this.#sensors.entries())
        if (at % ticksPerReading === tick % ticksPerReading) this.#publish(sensor, `site/sensor/${at}`, 1)
    }
  }

  /** Every sensor publishes this many messages at once. */
  burst(messages: number, qos: 1 | 2): void {
    for (const [at, sensor] of this.#sensors.entries())
      times(messages, () => this.#publish(sensor, `site/sensor/${at}`, qos))
  }

  /** Waits for the archive, and then for the will of a sensor that loses its connection. */
  async finish(): Promise<Measured> {
    const { arrivedMs } = this.#archive
    await this.expectAll('the archive', () => arrivedMs.size)
    const rate = (1_000 * arrivedMs.size) / (Math.max(...arrivedMs.values()) - Math.min(...this.#publishedMs.values()))
    for (const [payload, atMs] of arrivedMs) this.calls.took(atMs - this.#publishedMs.get(payload)!)
    this.expectOnceInOrder('the archive', this.#archive)
    this.#sensors[0]!.vanish()
    await this.calls.measure('a will', () => until('it arrives', () => arrivedMs.has('sensor-0')))
    const { failures, slowestMs } = this.calls
    return { failures, slowestMs, rate, unit: 'messages/s' }
  }

  /** Counts as lost what has not arrived once `count` no longer rises. */
  async expectAll(who: string, count: () => number): Promise<void> {
    for (let before = -1; count() > before && count() < this.#publishedMs.size;) {
      before = count()
      await until(() => count() > before, SILENCE_MS).catch(() => {})
    }
    this.calls.fail(`${who} lost a message`, this.#publishedMs.size - count())
  }

  /** The messages of each publisher must arrive in order, and only those at QoS 1 may be repeated. */
  expectOnceInOrder(who: string, { arrivedMs, duplicates }: MqttClient): void {
    this.calls.fail(`${who} got a message twice at QoS 2`, duplicates)
    for (const payloads of Map.groupBy(arrivedMs.keys(), (payload) => this.#sources.get(payload)).values()) {
      const late = payloads.filter((payload, at) => Number(payload) < Number(payloads[at - 1]))
      this.calls.fail(`${who} got a message out of order`, late.length)
    }
  }

  #publisher(id: string, options?: MqttOptions): Promise<MqttClient> {
    const will = { topic: 'site/offline', payload: Buffer.from(id), qos: 1 } as const
    return MqttClient.connect(this.#brokers[0]!, id, { will, ...options })
  }

  #publish(client: MqttClient, topic: string, qos: 1 | 2): void {
    const payload = String(this.#publishedMs.size)
    this.#publishedMs.set(payload, performance.now())
    this.#sources.set(payload, client)
    client.publish(topic, payload, qos)
  }
}

/** Live traffic must not wait for another subscriber. */
const LIVE = { slowestMsMax: 1_000 }

async function slowPhone(): Promise<Measured> {
  const site = await Site.start()
  const phone = await site.subscriber('phone', '#', { perSecond: 25 })
  await site.publishFor(40)
  phone.vanish()
  return { ...(await site.finish()), ...LIVE }
}

async function returningSubscriber(): Promise<Measured> {
  const site = await Site.start()
  const before = await site.subscriber('laptop', 'site/#')
  before.vanish()
  await site.publishFor(8)
  const laptop = await site.subscriber('laptop', 'site/#', { perSecond: 100 })
  await site.publishFor(5)
  await site.expectAll('the laptop', () => laptop.arrivedMs.size)
  return { ...(await site.finish()), ...LIVE }
}

async function burst(): Promise<Measured> {
  const site = await Site.start()
  site.burst(40, 2)
  return site.finish()
}

async function slowGroupMember(): Promise<Measured> {
  const site = await Site.start()
  const workers = [
    await site.subscriber('fast', '$share/workers/site/#'),
    await site.subscriber('slow', '$share/workers/site/#', { perSecond: 25 }),
  ]
  await site.publishFor(8)
  const [fast, slow] = workers.map(({ arrivedMs }) => arrivedMs) as [Map<string, number>, Map<string, number>]
  const shared = (): number => [...slow.keys()].filter((payload) => fast.has(payload)).length
  await site.expectAll('the group', () => fast.size + slow.size - shared())
  site.calls.fail('both workers got the same job', shared())
  return { ...(await site.finish()), ...LIVE }
}

/** A broker in a process of its own. */
async function startOwnBroker({ cluster }: Site) {
  const process = new ClientProcess(cluster)
  const server = await startBroker(cluster, 'b3', { deps: process.deps })
  // The script must not go on as that process, or a kill would end it too.
  await sleep(0)
  return { process, server }
}

/** A slow subscriber has about 1,500 messages waiting while its broker fails in three ways. The rate is that of its catch-up. */
async function failingBroker(): Promise<Measured> {
  const site = await Site.start()
  const slow = { perSecond: 25 }
  let broker = await startOwnBroker(site)
  const laptop = await (await MqttClient.connect(broker.server, 'laptop', slow)).subscribe('site/#', 2)
  site.burst(15, 2)
  site.burst(15, 1)
  await site.publishFor(1.5)

  // The broker's connections to the nodes break, and then that to the client.
  broker.process.resetConnections()
  await site.publishFor(1)
  laptop.vanish()
  await laptop.resume(broker.server, slow)

  for (const isKilled of [false, true]) {
    await site.publishFor(0.5)
    if (!isKilled) await broker.server.close().then(() => sleep(0))
    broker.process.kill()
    laptop.vanish()
    await site.publishFor(0.5)
    broker = await startOwnBroker(site)
    await laptop.resume(broker.server, isKilled ? {} : slow)
  }

  const count = (): number => laptop.arrivedMs.size
  const rate = await rateOf(count, () => site.expectAll('the laptop', count))
  site.expectOnceInOrder('the laptop', laptop)
  return { ...(await site.finish()), rate, ...LIVE }
}

export const sensors: Case[] = [
  simulated('sensors/slow-phone', slowPhone),
  simulated('sensors/backlog', returningSubscriber),
  simulated('sensors/qos-2-burst', burst),
  simulated('sensors/slow-worker', slowGroupMember),
  simulated('sensors/failing-broker', failingBroker),
]
