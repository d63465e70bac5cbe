/** The soak's MQTT workloads, all at QoS 1. */
import assert from 'node:assert'
import { randomBytes } from 'node:crypto'
import { connect as dial } from 'node:net'
import { type IClientOptions, MqttClient } from 'mqtt'
import type { BrokerPorts } from '../mqtt/mqtt-load.ts'
import { finishAll, type Workload } from './workload.ts'

export const PAYLOAD_BYTES = 4_000
/** With a new topic for each message, a node's cache of matched topics would still be filling after two hours. */
const TOPICS = 1_000
const RETAINED_TOPICS = 20
const DELIVERY_MS = 45_000

/** The client reconnects, and then repeats its unacknowledged messages. It relies on its session for subscriptions. */
export function openMqtt(port: number, options: IClientOptions): MqttClient {
  const stream = () => dial({ host: '127.0.0.1', port, noDelay: true })
  return new MqttClient(stream, { reconnectOnConnackError: true, resubscribe: false, ...options }).on('error', () => {})
}

/** Runs `cause`, and checks that `subscriber` receives the payload. The time limit starts when `cause` is acknowledged. */
async function expectDelivery(subscriber: MqttClient, payload: Buffer, cause: () => Promise<unknown>): Promise<void> {
  let settle = (_hasArrived: boolean): void => {}
  const arrival = new Promise<boolean>((resolve) => (settle = resolve))
  const onMessage = (_topic: string, received: Buffer): void => {
    if (received.equals(payload)) settle(true)
  }
  let timer: NodeJS.Timeout | undefined
  subscriber.on('message', onMessage)
  try {
    await cause()
    timer = setTimeout(settle, DELIVERY_MS, false)
    const { clientId } = subscriber.options
    assert(await arrival, `an acknowledged message did not reach ${clientId} within ${DELIVERY_MS / 1_000} s`)
  } finally {
    clearTimeout(timer)
    subscriber.off('message', onMessage)
  }
}

export function mqttWorkloads(ports: BrokerPorts, signal: AbortSignal): Workload[] {
  const one = openMqtt(ports[0], { clientId: 'resident-1', clean: false })
  const other = openMqtt(ports[1], { clientId: 'resident-2', clean: false })
  signal.addEventListener('abort', () => [one, other].forEach((client) => client.end(true)))
  const subscribed = new Set<MqttClient>()
  let messages = 0
  let visitors = 0

  /** Sends a message to the persistent session on the other broker. */
  async function send(from: MqttClient, to: MqttClient): Promise<void> {
    if (!subscribed.has(to)) await to.subscribeAsync(`to/${to.options.clientId}/+`, { qos: 1 })
    subscribed.add(to)
    const topic = `to/${to.options.clientId}/${messages++ % TOPICS}`
    const payload = randomBytes(PAYLOAD_BYTES)
    await expectDelivery(to, payload, () => from.publishAsync(topic, payload, { qos: 1 }))
  }

  /** A new client receives a retained message, and leaves its session to expire. */
  async function visit(): Promise<void> {
    const topic = `retained/${visitors % RETAINED_TOPICS}`
    const payload = randomBytes(PAYLOAD_BYTES)
    await one.publishAsync(topic, payload, { qos: 1, retain: true })
    const properties = { sessionExpiryInterval: DELIVERY_MS / 1_000 }
    const visitor = openMqtt(ports[0], {
      clientId: `visitor-${visitors++}`,
      clean: false,
      protocolVersion: 5,
      properties,
    })
    try {
      await expectDelivery(visitor, payload, () => visitor.subscribeAsync(topic, { qos: 1 }))
    } finally {
      visitor.end(true)
    }
  }

  return [
    { name: 'messages', intervalMs: 200, step: () => finishAll([send(one, other), send(other, one)]) },
    { name: 'sessions', intervalMs: 1_000, step: visit },
  ]
}
