/** Finds MQTT clients for an operator. A client's stored session, clean or not, names the broker to ask. */
import { type Clock, KvError, prefixEnd, type Timers } from '@base-kv/base'
import { type Inboxes, isCleanSession, queueMaxOf, subscribedFilter } from '@base-kv/state-client'
import type { ListedMqttClient, MqttClient, MqttClientPage } from '@base-kv/http'
import type { BrokerMonitor, LiveHub } from '@base-kv/pubsub'
import type { v1 } from '@base-kv/protocol'
import { startPage } from '@base-kv/service-common'
import { checkName, checkTenant, entityKey, nameText } from '@base-kv/topics'

const PROTOCOLS: Readonly<Record<number, string>> = { 3: '3.1', 4: '3.1.1', 5: '5' }

type Connection = v1.ClientConnection.$Properties

export interface MqttClientsDeps {
  /** The calls of each result share one deadline. */
  inboxes(): Pick<Inboxes, 'getSession' | 'listSessions'>
  readonly monitor: Pick<BrokerMonitor, 'list'>
  readonly live: Pick<LiveHub, 'broker'>
  readonly clock: Clock
  readonly timers: Timers
}

export class MqttClients {
  readonly #deps: MqttClientsDeps

  constructor(deps: MqttClientsDeps) {
    this.#deps = deps
  }

  /** Includes the clients of a broker that cannot be asked, unless that broker is known to be down or stopped. */
  async list(tenant: string, after: string, limit: number): Promise<MqttClientPage> {
    const bad = checkTenant(tenant) ?? (after ? checkName('client', after) : null)
    if (bad) throw bad
    const { sessions, next } = await this.#connectedSessions(tenant, after, limit)
    const describe = async (found: v1.ListedSession.$Properties): Promise<ListedMqttClient> => {
      const client = found.client ?? ''
      const answer = await this.#ask(tenant, found, { client }).catch(() => undefined)
      const { broker, state, session, connection } = described({ tenant, client }, found, answer)
      return { client, tenant, broker, state, session, connection }
    }
    return { clients: (await Promise.all(sessions.map(describe))).filter(({ state }) => state !== 'offline'), next }
  }

  /** What is stored is worth showing even if the broker cannot be asked. */
  async describe(tenant: string, client: string): Promise<MqttClient> {
    const found = await this.#deps.inboxes().getSession({ tenant, client })
    const connection = await this.#ask(tenant, found, { client }).catch(() => undefined)
    const { session } = found
    if (session && !(isCleanSession(session) && connection === null))
      return described({ tenant, client }, found, connection)
    throw new KvError('NotFound', `client ${JSON.stringify(client)} is not connected and has no session`, {
      hint: 'check the client ID and the tenant',
    })
  }

  async disconnect(tenant: string, client: string): Promise<MqttClient> {
    const found = await this.#deps.inboxes().getSession({ tenant, client })
    const connection = await this.#ask(tenant, found, { client, disconnect: true })
    if (connection) return described({ tenant, client }, found, connection)
    throw new KvError('NotFound', `client ${JSON.stringify(client)} is not connected`, {
      hint: 'check the client ID and the tenant',
    })
  }

  async #connectedSessions(
    tenant: string,
    after: string,
    limit: number,
  ): Promise<{ readonly sessions: v1.ListedSession.$Properties[]; readonly next: string | null }> {
    const gone = new Set(
      this.#deps.monitor.list().flatMap((one) => (one.tenant === tenant && one.state !== 'up' ? one.id : [])),
    )
    const sessions: v1.ListedSession.$Properties[] = []
    let from = after ? prefixEnd(entityKey(tenant, nameText(after))) : null
    let last = after
    const isLate = startPage(this.#deps.clock)
    do {
      const page = await this.#deps.inboxes().listSessions({ tenant, from })
      for (const one of page.sessions ?? []) {
        if (one.session?.broker && mayBeConnected(one.session) && !gone.has(one.session.broker)) {
          if (sessions.length === limit) return { sessions, next: last }
          sessions.push(one)
        }
        last = one.client ?? ''
      }
      if (!page.next?.length) return { sessions, next: null }
      from = page.next
    } while (!isLate())
    return { sessions, next: last }
  }

  /**
   * @returns null if the client is not connected
   * @throws KvError if its broker cannot tell
   */
  async #ask(
    tenant: string,
    { session }: v1.GetSessionReply.$Properties,
    question: v1.ClientQuestion.$Properties,
  ): Promise<Connection | null> {
    if (!session || !mayBeConnected(session)) return null
    const broker = this.#deps.live.broker(tenant, session.broker ?? '')
    if (broker) return broker.ask(question, this.#deps.timers)
    throw new KvError(
      'TryLater',
      `MQTT broker ${JSON.stringify(session.broker)} is unreachable: it is down, or does not report to this node`,
      {
        hint: 'see `base-kv mqtt list`; a broker on the aedes adapter does not support this request',
      },
    )
  }
}

/** A clean session counts as detached for as long as it exists. */
const mayBeConnected = (session: v1.Session.$Properties): boolean => !session.detachedMs || isCleanSession(session)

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
  const { qos12 } = session
  return {
    client,
    tenant,
    broker: session.broker ?? '',
    state: connection ? 'connected' : connection === null ? 'offline' : 'unknown',
    session: isClean ? 'clean' : 'persistent',
    connection: connection ? connectionOf(connection) : null,
    subscriptions,
    subscriptionCount: (isClean && connection?.subscriptionCount) || subscriptions.length,
    queue: isClean
      ? null
      : { messages: qos12?.count ?? 0, capacity: queueMaxOf(session), dropped: qos12?.dropped ?? 0 },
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
