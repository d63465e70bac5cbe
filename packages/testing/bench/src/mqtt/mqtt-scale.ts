/** Workloads with thousands of persistent sessions, whose cost must grow linearly with their number. */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import type { MqttClient } from 'mqtt'
import { until } from '../until.ts'
import { type BrokerPorts, connect, PAYLOAD } from './mqtt-load.ts'

export const FAN_OUT_MESSAGES = 20
const CONNECTING = 100
const WITHIN_MS = 300_000
/** Lets the last acknowledgements and disconnections be stored. */
const SETTLE_MS = 1_000
/** The default of MQTT.js. */
const RECONNECT_MS = 1_000

export interface Brokers {
  readonly ports: BrokerPorts
  /** CPU seconds of all brokers and nodes so far. */
  cpu(): number
}

export interface ScaleSample {
  readonly seconds: number
  /** For each delivery or reconnect. */
  readonly cpuMicroseconds: number
  /** CONNECT packets that were refused and repeated. */
  readonly refused: number
}

/** One publisher sends to all subscribers, each message when the last is acknowledged. */
export async function runFanOut({ ports, cpu }: Brokers, subscribers: number): Promise<ScaleSample> {
  const topic = randomUUID()
  let delivered = 0
  let endMs = 0
  const total = subscribers * FAN_OUT_MESSAGES
  const onMessage = (): void => {
    if (++delivered === total) endMs = performance.now()
  }
  const clients = await subscribeAll(ports, { name: topic, count: subscribers, filterOf: () => topic, onMessage })
  const publisher = await connect(ports[0], `p-${topic}`)
  const cpuBefore = cpu()
  const startMs = performance.now()
  const closed = new Promise<never>((_, reject) =>
    publisher.once('close', () => reject(new Error('the publisher was disconnected'))),
  )
  closed.catch(() => {})
  for (let i = 0; i < FAN_OUT_MESSAGES; i++)
    await Promise.race([publisher.publishAsync(topic, PAYLOAD, { qos: 1 }), closed])
  await until('delivery to all subscribers', WITHIN_MS, async () => endMs || undefined)
  await sleep(SETTLE_MS)
  const sample = {
    seconds: (endMs - startMs) / 1_000,
    cpuMicroseconds: ((cpu() - cpuBefore) * 1e6) / total,
    refused: 0,
  }
  await endAll([publisher, ...clients])
  return sample
}

/** All clients connect at once, each to the other broker, and resume their sessions. */
export async function runReconnect({ ports, cpu }: Brokers, sessions: number): Promise<ScaleSample> {
  const name = randomUUID()
  const onMessage = (): void => {}
  await endAll(await subscribeAll(ports, { name, count: sessions, filterOf: (at) => `${name}/${at}`, onMessage }))
  let refused = 0
  const cpuBefore = cpu()
  const startMs = performance.now()
  const reconnect = async (at: number): Promise<MqttClient> => {
    for (; performance.now() - startMs < WITHIN_MS; refused++, await sleep(RECONNECT_MS)) {
      const client = await connect(portOf(ports, at + 1), `${name}-${at}`, onMessage).catch(() => null)
      if (client) return client
    }
    throw new Error(`${sessions} clients did not reconnect within ${WITHIN_MS} ms`)
  }
  const clients = await Promise.all(Array.from({ length: sessions }, (_, at) => reconnect(at)))
  const seconds = (performance.now() - startMs) / 1_000
  await sleep(SETTLE_MS)
  const sample = { seconds, cpuMicroseconds: ((cpu() - cpuBefore) * 1e6) / sessions, refused }
  await endAll(clients)
  return sample
}

const portOf = (ports: BrokerPorts, at: number): number => ports[at % 2 ? 1 : 0]

interface Subscribers {
  readonly name: string
  readonly count: number
  filterOf(at: number): string
  onMessage(): void
}

async function subscribeAll(
  ports: BrokerPorts,
  { name, count, filterOf, onMessage }: Subscribers,
): Promise<MqttClient[]> {
  const clients: MqttClient[] = []
  let next = 0
  const connectMore = async (): Promise<void> => {
    for (let at = next++; at < count; at = next++) {
      const client = await connect(portOf(ports, at), `${name}-${at}`, onMessage)
      clients.push(client)
      await client.subscribeAsync(filterOf(at), { qos: 1 })
    }
  }
  await Promise.all(Array.from({ length: CONNECTING }, connectMore))
  await sleep(SETTLE_MS)
  return clients
}

/** A few at a time, so that the brokers are idle soon afterwards. */
async function endAll(clients: readonly MqttClient[]): Promise<void> {
  for (let at = 0; at < clients.length; at += CONNECTING)
    await Promise.all(clients.slice(at, at + CONNECTING).map((client) => client.endAsync()))
  await sleep(SETTLE_MS + clients.length / 2)
}
