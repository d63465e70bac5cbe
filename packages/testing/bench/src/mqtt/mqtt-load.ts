/** QoS 1 workloads: publishers on one broker, persistent subscribers on another. */
import { randomUUID } from 'node:crypto'
import { connect as dial } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { MqttClient } from 'mqtt'
import { until } from '../until.ts'

export type BrokerPorts = readonly [publishers: number, subscribers: number]

export const BACKLOG = 1_000
export const PAYLOAD = Buffer.alloc(100, 'x')
const CONNECTING = 100
const SESSION_SECONDS = 86_400
const WITHIN_MS = 30_000
/** Lets subscriptions spread and the last writes finish, which plain aedes does not report. */
const SETTLE_MS = 200

/** A client with `onMessage` has a persistent session. */
export function connect(
  port: number,
  clientId: string,
  onMessage?: () => void,
  protocolVersion: 4 | 5 = 4,
): Promise<MqttClient> {
  const properties = { sessionExpiryInterval: onMessage ? SESSION_SECONDS : 0 }
  const options = { clientId, clean: !onMessage, reconnectPeriod: 0, protocolVersion, properties }
  const client = new MqttClient(() => dial({ host: '127.0.0.1', port, noDelay: true }), options)
  if (onMessage) client.on('message', onMessage)
  return new Promise((resolve, reject) => {
    client.once('connect', () => resolve(client)).on('error', reject)
    client.once('close', () => reject(new Error(`the broker closed the connection of ${clientId}`)))
  })
}

export interface Traffic {
  /** Publishers, each with its own topic and subscriber. */
  readonly pairs: number
  /** Messages of each pair between PUBLISH and delivery. PUBACK is no measure: plain aedes sends it before storing. */
  readonly inFlight: number
  /** Default: MQTT 3.1.1. */
  readonly version?: 5
}

/** @param cpuSeconds of all brokers and stores so far */
export async function runTraffic(
  ports: BrokerPorts,
  { pairs, inFlight, version }: Traffic,
  seconds: number,
  cpuSeconds: () => number,
) {
  let sent = 0
  let delivered = 0
  let isRunning = true
  const openPair = async () => {
    const topic = randomUUID()
    const publisher = await connect(ports[0], `p-${topic}`, undefined, version)
    const send = (): void => {
      sent++
      publisher.publish(topic, PAYLOAD, { qos: 1 })
    }
    const onMessage = (): void => {
      delivered++
      if (isRunning) send()
    }
    const subscriber = await connect(ports[1], `s-${topic}`, onMessage, version)
    await subscriber.subscribeAsync(topic, { qos: 1 })
    return { send, clients: [publisher, subscriber] }
  }
  const all = await Promise.all(Array.from({ length: pairs }, openPair))
  await sleep(SETTLE_MS)
  const cpuBefore = cpuSeconds()
  const startMs = performance.now()
  for (const { send } of all) for (let i = 0; i < inFlight; i++) send()
  await sleep(seconds * 1_000)
  isRunning = false
  const perSecond = (delivered * 1_000) / (performance.now() - startMs)
  await until('delivery of all messages', WITHIN_MS, async () => delivered >= sent || undefined)
  await sleep(SETTLE_MS)
  const cpuMicroseconds = ((cpuSeconds() - cpuBefore) * 1e6) / sent
  await Promise.all(all.flatMap(({ clients }) => clients.map((client) => client.endAsync())))
  return { perSecond, cpuMicroseconds }
}

/** @returns milliseconds from connecting until the last queued message arrives */
export async function drainBacklog(ports: BrokerPorts): Promise<number> {
  const topic = randomUUID()
  const first = await connect(ports[1], topic, () => {})
  await first.subscribeAsync(topic, { qos: 1 })
  await first.endAsync()
  await sleep(SETTLE_MS)
  // A broker forwards a message only after it has queued it.
  let forwarded = 0
  const publisher = (await connect(ports[0], `p-${topic}`)).on('message', () => forwarded++)
  await publisher.subscribeAsync(topic)
  for (let i = 0; i < BACKLOG; i++) publisher.publish(topic, PAYLOAD, { qos: 1 })
  await until('queueing the backlog', WITHIN_MS, async () => forwarded >= BACKLOG || undefined)
  let delivered = 0
  let tookMs = 0
  const startMs = performance.now()
  const second = await connect(ports[1], topic, () => {
    if (++delivered === BACKLOG) tookMs = performance.now() - startMs
  })
  await until('delivery of the backlog', WITHIN_MS, async () => tookMs || undefined)
  await Promise.all([publisher.endAsync(), second.endAsync()])
  return tookMs
}

/**
 * Connects persistent clients with one subscription each, spread over the brokers.
 * @returns a function that ends them
 */
export async function connectIdle(ports: BrokerPorts, count: number): Promise<() => Promise<void>> {
  const clients: MqttClient[] = []
  let next = 0
  const connectMore = async (): Promise<void> => {
    for (let at = next++; at < count; at = next++) {
      const client = await connect(ports[at % 2 ? 1 : 0], `idle-${at}`, () => {})
      clients.push(client)
      await client.subscribeAsync(`idle/${at}`, { qos: 1 })
    }
  }
  await Promise.all(Array.from({ length: CONNECTING }, connectMore))
  return async () => {
    const connected = clients.filter((client) => client.connected).length
    await Promise.all(clients.map((client) => client.endAsync(true)))
    if (connected < count) throw new Error(`only ${connected} of ${count} idle clients stayed connected`)
  }
}
