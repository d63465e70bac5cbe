/** Finds an MQTT client for an operator. Its stored session, clean or not, names the broker to ask. */
import { KvError, type Timers } from '@base-kv/base/internal'
import { isCleanSession, subscribedFilter } from '@base-kv/broker-state/internal'
import type { MqttClient } from '@base-kv/http/internal'
import type { LiveHub } from '@base-kv/live/internal'
import type { v1 } from '@base-kv/protocol/internal'

const PROTOCOLS: Readonly<Record<number, string>> = { 3: '3.1', 4: '3.1.1', 5: '5' }

type Connection = v1.ClientConnection.$Properties

export interface MqttClientsDeps {
  getSession(tenant: string, client: string): Promise<v1.GetSessionReply.$Properties>
  readonly live: Pick<LiveHub, 'broker'>
  readonly timers: Timers
}

export class MqttClients {
  readonly #deps: MqttClientsDeps

  constructor(deps: MqttClientsDeps) {
    this.#deps = deps
  }

  /** What is stored is worth showing even if the broker cannot be asked. */
  async describe(tenant: string, client: string): Promise<MqttClient> {
    const found = await this.#deps.getSession(tenant, client)
    const connection = await this.#ask(tenant, found, { client }).catch(() => undefined)
    const { session } = found
    if (session && !(isCleanSession(session) && connection === null))
      return described({ tenant, client }, found, connection)
    throw new KvError('NotFound', `client ${JSON.stringify(client)} is not connected and has no session`, {
      hint: 'check the client ID and the tenant',
    })
  }

  async disconnect(tenant: string, client: string): Promise<MqttClient> {
    const found = await this.#deps.getSession(tenant, client)
    const connection = await this.#ask(tenant, found, { client, disconnect: true })
    if (connection) return described({ tenant, client }, found, connection)
    throw new KvError('NotFound', `client ${JSON.stringify(client)} is not connected`, {
      hint: 'check the client ID and the tenant',
    })
  }

  /** @returns null if the client is not connected @throws KvError if its broker cannot tell */
  async #ask(
    tenant: string,
    { session }: v1.GetSessionReply.$Properties,
    question: v1.ClientQuestion.$Properties,
  ): Promise<Connection | null> {
    if (!session || (session.detachedMs && !isCleanSession(session))) return null
    const broker = this.#deps.live.broker(tenant, session.broker ?? '')
    if (broker) return broker.ask(question, this.#deps.timers)
    throw new KvError(
      'TryLater',
      `MQTT broker ${JSON.stringify(session.broker)} cannot be asked: it is down, or does not report to this node`,
      {
        hint: 'see `base-kv mqtt list`; a broker on the aedes adapter answers no questions',
      },
    )
  }
}

/** @param connection undefined if it is unknown */
function described(
  { tenant, client }: Pick<MqttClient, 'tenant' | 'client'>,
  found: v1.GetSessionReply.$Properties,
  connection: Connection | null | undefined,
): MqttClient {
  const session = found.session ?? {}
  const isClean = isCleanSession(session)
  const subscriptions = ((isClean ? connection : found)?.subscriptions ?? []).map(({ filter, qos }) => ({
    filter: subscribedFilter(client, filter ?? ''),
    qos: qos ?? 0,
  }))
  const { qos12, queueMax } = session
  return {
    client,
    tenant,
    broker: session.broker ?? '',
    state: connection ? 'connected' : connection === null ? 'offline' : 'unknown',
    session: isClean ? 'clean' : 'persistent',
    connection: connection ? connectionOf(connection) : null,
    subscriptions,
    subscriptionCount: (isClean && connection?.subscriptionCount) || subscriptions.length,
    queue: isClean ? null : { messages: qos12?.count ?? 0, capacity: queueMax ?? 0, dropped: qos12?.dropped ?? 0 },
  }
}

const connectionOf = (one: Connection): MqttClient['connection'] => ({
  address: one.address ?? '',
  transport: one.transport ?? '',
  user: one.user || null,
  protocol: PROTOCOLS[one.protocolLevel ?? 0] ?? `level ${one.protocolLevel}`,
  connectedMs: one.connectedMs ?? 0,
  inFlight: one.inFlight ?? 0,
  buffered: one.buffered ?? 0,
})
