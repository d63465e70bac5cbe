/**
 * Adds messages to the queues of their subscribers. A route can outlive its subscription if a broker crashes between the
 * two writes of an unsubscribe. The session then refuses that filter, and the client's other matching filters are tried.
 */
import { allPages, type BrokerState, type PublishId } from '@base-kv/broker-state/internal'
import { v1 } from '@base-kv/protocol/internal'
import type { Packet, Subscription } from '../packets/packet.ts'
import { fromBytes, toBytes } from '../packets/packet-bytes.ts'
import { atQos, type QueuedCopy } from '../packets/queued-copies.ts'

export type Route = v1.Route.$Properties

const { NO_SESSION, ABSENT, LIMIT_REACHED } = v1.InboxResult
/** Bounds memory when a batch has a large fan-out. */
const COPIES_AT_ONCE = 10_000

export interface Enqueued {
  readonly packet: Packet
  readonly id?: PublishId | undefined
  readonly routes: readonly Route[]
  /** Filled with the routes that lead to no subscription. */
  readonly stale: Route[]
  /** Filled with the clients whose queue is full. */
  readonly overflowed: string[]
  /** Filled with the copies whose positions the store has reported. */
  readonly queued: QueuedCopy[]
  /** A full queue does not lose the message, because the caller then stores it elsewhere. */
  readonly hasAlternative?: boolean
}

interface Copy {
  readonly of: Enqueued
  readonly index: number
  readonly qos: number
  readonly client: string
  readonly routes: Route[]
}

export const isQueuedRoute = ({ group, qos }: Route): boolean => !group && Boolean(qos)

export async function matchRoutes(
  { routes }: BrokerState,
  tenant: string,
  topic: string,
  qosMin = 0,
): Promise<Route[]> {
  const found: Route[] = []
  for await (const page of allPages((from) => routes.match({ tenant, topics: [topic], qosMin, from }))) {
    for (const { route } of page.routes ?? []) if (route) found.push(route)
  }
  return found
}

/** Returns a `matchRoutes` for one batch, which looks each topic up once. */
export function topicMatcher(state: BrokerState, tenant: string): (topic: string) => Promise<Route[]> {
  const topics = new Map<string, Promise<Route[]>>()
  return (topic) => {
    const routes = topics.get(topic) ?? matchRoutes(state, tenant, topic)
    topics.set(topic, routes)
    return routes
  }
}

const hasNoLocal = ({ options }: Route): boolean =>
  Boolean(options?.length && fromBytes<Partial<Subscription>>(options).nl)

export const queuedMessage = (packet: Packet): v1.QueuedMessage.$Properties => ({
  topic: packet.topic ?? '',
  qos: Math.max(1, packet.qos ?? 1),
  packet: toBytes(packet),
  broker: packet.brokerId ?? '',
  brokerCounter: packet.brokerCounter ?? 0,
  expiresMs: packet.messageExpiry ?? 0,
})

/** Stores one copy for each client, in the order of the batch. */
export async function enqueue({ inboxes }: BrokerState, tenant: string, batch: readonly Enqueued[]): Promise<void> {
  let messages: v1.QueuedMessage.$Properties[] = []
  let copies: Copy[] = []
  const flush = async (): Promise<void> => {
    while (copies.length > 0) {
      const targets = copies.map(({ of, index, client, routes }) => {
        return {
          client,
          filter: routes[0]?.filter ?? '',
          messages: [index],
          id: of.id,
          hasAlternative: of.hasAlternative || null,
        }
      })
      const results = await inboxes.enqueue({ tenant, messages, targets })
      copies = copies.filter(({ of, client, qos, routes }, at) => {
        const { result, incarnation = 0, sequence = 0 } = results[at] ?? {}
        if (incarnation > 0) of.queued.push({ client, incarnation, sequence, qos })
        if (result === LIMIT_REACHED) of.overflowed.push(client)
        if (result !== NO_SESSION && result !== ABSENT) return false
        of.stale.push(...routes.splice(0, result === ABSENT ? 1 : routes.length))
        return routes.length > 0
      })
    }
    messages = []
  }
  for (const of of batch) {
    const clients = new Map<string, Route[]>()
    for (const route of of.routes.filter(isQueuedRoute)) {
      if (route.receiver === of.packet.clientId && hasNoLocal(route)) continue
      const known = clients.get(route.receiver ?? '')
      if (known) known.push(route)
      else clients.set(route.receiver ?? '', [route])
    }
    const indexByQos: number[] = []
    for (const [client, routes] of clients) {
      // [MQTT-3.8.4-6], [MQTT-3.3.5-1]
      const qos = of.packet.qos === 2 && routes.some((one) => one.qos === 2) ? 2 : 1
      const index = (indexByQos[qos] ??= messages.push(queuedMessage(atQos(of.packet, qos))) - 1)
      copies.push({ of, index, qos, client, routes })
    }
    if (copies.length >= COPIES_AT_ONCE) await flush()
  }
  await flush()
}
