/** `base-kv mqtt start` as a child of the test, with MQTT.js clients. */
import { freePorts, until } from '@base-kv/test-kit'
import mqtt, { type IClientOptions, type IConnackPacket, type IPublishPacket, type MqttClient } from 'mqtt'
import type { Environment, TestCluster } from './cluster.ts'

export const LISTENERS = ['tcp', 'tls', 'ws', 'wss'] as const
const PROTOCOLS = { tcp: 'mqtt', tls: 'mqtts', ws: 'ws', wss: 'wss' } as const

export type Listener = (typeof LISTENERS)[number]
export type BrokerProcess = Awaited<ReturnType<typeof startBroker>>
export type RecordingClient = MqttClient & { readonly packets: IPublishPacket[]; readonly connack: IConnackPacket }

interface BrokerOptions {
  readonly listeners?: readonly Listener[]
  readonly flags?: readonly string[]
  readonly env?: Environment
  /** The release to run. */
  readonly checkout?: string
}

/** Resolves when the broker is ready. Disposing of it kills it and closes its clients. */
export async function startBroker(cluster: TestCluster, options: BrokerOptions = {}) {
  const { listeners = ['tcp'], flags = [], env, ...release } = options
  const [admin, ...ports] = await freePorts(1 + listeners.length)
  const port = (listener: Listener = 'tcp'): number => ports[listeners.indexOf(listener)]!
  const binds = listeners.flatMap((listener) => [`--${listener}`, `127.0.0.1:${port(listener)}`])
  const cli = cluster.spawn(['mqtt', 'start', '--admin', `127.0.0.1:${admin}`, ...binds, ...flags], {
    ...release,
    env: { BASE_KV_MQTT_HEARTBEAT_MS: '1000', ...env },
    withinMs: 600_000,
  })
  const clients: MqttClient[] = []
  const get = (route: string) => fetch(`http://127.0.0.1:${admin}${route}`)

  async function kill(): Promise<void> {
    cli.child.kill('SIGKILL')
    await cli.ended
    for (const client of clients) client.end(true)
  }

  /** The session is persistent unless the options say otherwise. The client does not reconnect. */
  async function connect(clientId: string, more: IClientOptions = {}, listener: Listener = 'tcp') {
    const url = `${PROTOCOLS[listener]}://127.0.0.1:${port(listener)}`
    const client = mqtt.connect(url, { clientId, clean: false, reconnectPeriod: 0, ...more })
    const packets: IPublishPacket[] = []
    clients.push(client.on('message', (_topic, _payload, packet) => packets.push(packet)))
    const connack = await new Promise<IConnackPacket>((resolve, reject) => {
      client.once('connect', resolve).on('error', reject)
      client.once('close', () => reject(new Error(`${clientId} got no CONNACK`)))
    })
    return Object.assign(client, { packets, connack }) as RecordingClient
  }

  await until('the broker is ready', async () => (await get('/readyz')).ok).catch(async (thrown: unknown) => {
    await kill()
    throw new Error(`the broker did not start:\n${cli.stdout}`, { cause: thrown })
  })
  return { cli, port, connect, kill, metrics: async () => (await get('/metrics')).text(), [Symbol.asyncDispose]: kill }
}

export const payloadsOf = ({ packets }: RecordingClient): string[] => packets.map(({ payload }) => String(payload))

export const payloadsUpTo = (client: RecordingClient, last: string): Promise<string[]> =>
  until(`"${last}" arrives`, () => payloadsOf(client).includes(last) && payloadsOf(client))

/** The options of an MQTT 5 client whose session outlives the test. */
export const lasting = (): IClientOptions => ({ protocolVersion: 5, properties: { sessionExpiryInterval: 600 } })

/** Subscribes at QoS 2 and disconnects. */
export async function leaveSubscribed(client: MqttClient, filter: string): Promise<void> {
  await client.subscribeAsync(filter, { qos: 2 })
  await client.endAsync()
}
