/** The cluster, brokers and bystanders of the scenario Fleet. */
import { until } from '@base-kv/test-kit'
import type { MqttServer } from '../../packages/app/mqtt-broker/src/server/mqtt-server.ts'
import { deposedLeaders } from '../../packages/testing/sim/src/planned/short-pauses.ts'
import type { NodeCluster, Settings } from '../../packages/testing/sim/src/scripted/node-cluster.ts'
import { MQTT_STORES, startBroker } from './mqtt-broker.ts'
import { MqttClient, type MqttOptions } from './mqtt-client.ts'
import { Callers, Calls, connect, type Measured, padded, sleep, smallPuts, startCluster, times } from './scenario.ts'

const BYSTANDER_PAUSE_MS = 100
const BYSTANDER_MS_MAX = 250
/** A message that has not arrived after this long without any arrival is lost. */
export const SILENCE_MS = 6_000

/** The backend publishes through one broker. The devices share another with the monitor, which is the bystander that subscribes. */
export class FleetSite {
  readonly calls = new Calls()
  readonly cluster: NodeCluster
  readonly #broker: MqttServer
  readonly #backend: MqttClient
  readonly #bystanders: readonly Callers[]

  private constructor(cluster: NodeCluster, broker: MqttServer, backend: MqttClient, bystanders: readonly Callers[]) {
    this.cluster = cluster
    this.#broker = broker
    this.#backend = backend
    this.#bystanders = bystanders
  }

  /** @param settings those of the brokers */
  static async start(settings: Settings = {}): Promise<FleetSite> {
    const cluster = await startCluster(3, { settings: { stores: MQTT_STORES } })
    const [front, back] = [
      await startBroker(cluster, 'b1', { settings }),
      await startBroker(cluster, 'b2', { settings }),
    ]
    const monitor = await (await MqttClient.connect(front, 'monitor')).subscribe('clock', 1)
    const clock = await MqttClient.connect(back, 'clock')
    const tick = (count: number): Promise<void> => {
      clock.publish('clock', String(count), 1)
      return monitor.arrivalOf(String(count), SILENCE_MS)
    }
    const bystanders = [
      new Callers().repeat('a message to the monitor', tick, BYSTANDER_PAUSE_MS),
      smallPuts(await connect(cluster), BYSTANDER_PAUSE_MS),
    ]
    return new FleetSite(cluster, front, await MqttClient.connect(back, 'backend'), bystanders)
  }

  async subscriber(id: string, filter: string, options?: MqttOptions): Promise<MqttClient> {
    return (await MqttClient.connect(this.#broker, id, options)).subscribe(filter, 1)
  }

  /** They all connect and subscribe at once. */
  devices(count: number, filter: string, options?: MqttOptions): Promise<MqttClient[]> {
    return Promise.all(times(count, (at) => this.subscriber(`device-${padded(at)}`, filter, options)))
  }

  /** They all lose their connections at once. Resolves when the broker has stored that. */
  async leave(clients: readonly MqttClient[]): Promise<void> {
    for (const client of clients) client.vanish()
    await sleep(1_000)
  }

  /** They all connect again at once. */
  async resume(clients: readonly MqttClient[], options: MqttOptions = {}): Promise<void> {
    await Promise.all(clients.map((client) => client.resume(this.#broker, options)))
  }

  /** The backend publishes at QoS 1. Resolves when all messages are acknowledged. */
  async publish(
    topic: string | ((at: number) => string),
    payloads: readonly string[],
    { retain = false } = {},
  ): Promise<void> {
    for (const [at, payload] of payloads.entries())
      this.#backend.publish(typeof topic === 'string' ? topic : topic(at), payload, 1, retain)
    await until('the messages are acknowledged', () => this.#backend.unacknowledged === 0)
  }

  /** Waits until `count` has reached `goal`, or no longer rises. */
  async settle(count: () => number, goal = Infinity, silenceMs = SILENCE_MS): Promise<void> {
    for (let before = -1; count() > before && count() < goal;) {
      before = count()
      await until(() => count() > before, silenceMs).catch(() => {})
    }
  }

  /** Each client must get these payloads, in this order. */
  async expectAll(
    who: string,
    clients: readonly MqttClient[],
    payloads: readonly string[],
    silenceMs = SILENCE_MS,
  ): Promise<void> {
    const places = new Map(payloads.map((payload, at) => [payload, at]))
    const placesOf = ({ arrivedMs }: MqttClient): number[] =>
      [...arrivedMs.keys()].flatMap((one) => places.get(one) ?? [])
    const count = (): number => clients.reduce((sum, client) => sum + placesOf(client).length, 0)
    const goal = clients.length * payloads.length
    await this.settle(count, goal, silenceMs)
    this.calls.fail(`${who} lost a message`, goal - count())
    for (const got of clients.map(placesOf))
      this.calls.fail(`${who} got a message out of order`, got.filter((place, at) => place < got[at - 1]!).length)
  }

  async finish(rate: number, unit: string): Promise<Measured> {
    await Promise.all(this.#bystanders.map((one) => one.stop()))
    for (const deposed of deposedLeaders(this.cluster)) this.calls.fail(deposed)
    const failures = [this.calls, ...this.#bystanders].flatMap((calls) => calls.failures)
    const slowestMs = Math.max(...this.#bystanders.map((calls) => calls.slowestMs))
    return { failures, rate, unit, slowestMs, slowestMsMax: BYSTANDER_MS_MAX }
  }
}
