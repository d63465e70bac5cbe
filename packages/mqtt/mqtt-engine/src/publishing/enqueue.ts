/**
 * Adds messages to the queues of their subscribers. A route can outlive its subscription if a broker crashes between the
 * two writes of an unsubscribe. The session then refuses that filter, and the client's other matching filters are tried.
 */
import { allPages, type BrokerState, type Inserted, type PublishId } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { stateLimits } from '@base-kv/topics'
import type { Packet, Subscription } from '../packets/packet.ts'
import { fromBytes, toBytes } from '../packets/packet-bytes.ts'
import { atQos, type QueuedCopy } from '../packets/queued-copies.ts'

export type Route = v1.Route.$Properties

const { NO_SESSION, ABSENT, LIMIT_REACHED } = v1.InboxResult
/** These bound memory when a batch has a large fan-out. */
const TARGETS_AT_ONCE = 10_000
const COPIES_AT_ONCE = 100_000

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

/** Consecutive copies for one client, which one target of an insert stores. */
interface Run {
  readonly client: string
  readonly qos: number
  /** The same for all its messages. */
  readonly routes: Route[]
  readonly items: Enqueued[]
  /** Of its messages in the request. */
  readonly indexes: number[]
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
  const match = (topic: string): Promise<Route[]> => matchRoutes(state, tenant, topic)
  return (topic) => topics.getOrInsertComputed(topic, match)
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

const routesByClient = ({ routes, packet }: Enqueued): Map<string, Route[]> => {
  const clients = new Map<string, Route[]>()
  for (const route of routes) {
    if (!isQueuedRoute(route) || (route.receiver === packet.clientId && hasNoLocal(route))) continue
    const known = clients.get(route.receiver ?? '')
    if (known) known.push(route)
    else clients.set(route.receiver ?? '', [route])
  }
  return clients
}

/** A QoS 2 message has an ID of its own. */
const continues = ({ qos, routes, items: [first] }: Run, item: Enqueued, own: readonly Route[]): boolean =>
  qos === 1 &&
  item.packet.qos === 1 &&
  !first?.id &&
  !item.id &&
  item.hasAlternative === first?.hasAlternative &&
  own.length === routes.length &&
  own.every(({ filter }, at) => filter === routes[at]?.filter)

export interface EnqueuerDeps {
  readonly tenant: string
  readonly state: BrokerState
  /** An operator has set `queueMax`, which then limits the queues of long absent clients. */
  readonly limitsLongAbsent: boolean
}

export class Enqueuer {
  readonly #deps: EnqueuerDeps

  constructor(deps: EnqueuerDeps) {
    this.#deps = deps
  }

  /** Stores one copy for each client, in the order of the batch. */
  async enqueue(batch: readonly Enqueued[]): Promise<void> {
    let messages: v1.QueuedMessage.$Properties[] = []
    let runs: Run[] = []
    let copies = 0
    const lastRuns = new Map<string, Run>()
    for (const item of batch) {
      const indexByQos: number[] = []
      for (const [client, routes] of routesByClient(item)) {
        // [MQTT-3.8.4-6], [MQTT-3.3.5-1]
        const qos = item.packet.qos === 2 && routes.some((one) => one.qos === 2) ? 2 : 1
        let run = lastRuns.get(client)
        if (!run || !continues(run, item, routes)) {
          runs.push((run = { client, qos, routes, items: [], indexes: [] }))
          lastRuns.set(client, run)
        }
        run.items.push(item)
        run.indexes.push((indexByQos[qos] ??= messages.push(queuedMessage(atQos(item.packet, qos))) - 1))
        copies++
      }
      // The next item can add a message at each QoS.
      if (runs.length < TARGETS_AT_ONCE && copies < COPIES_AT_ONCE && messages.length + 2 <= stateLimits.itemsMax)
        continue
      await this.#insert(messages, runs)
      ;[messages, runs, copies] = [[], [], 0]
      lastRuns.clear()
    }
    await this.#insert(messages, runs)
  }

  async #insert(messages: v1.QueuedMessage.$Properties[], all: readonly Run[]): Promise<void> {
    const { tenant, state, limitsLongAbsent } = this.#deps
    for (let runs = all; runs.length > 0;) {
      const targets = runs.map(({ client, routes, indexes, items: [first] }) => {
        const filter = routes[0]?.filter ?? ''
        return { client, filter, messages: indexes, id: first?.id, hasAlternative: first?.hasAlternative || null }
      })
      const results = await state.inboxes.enqueue({ tenant, messages, targets }, { ignoresAbsence: !limitsLongAbsent })
      runs = runs.filter(({ client, qos, routes, items }, at) => {
        const { result, accepted } = results[at] as Inserted
        const { incarnation, sequence, count } = accepted
        for (const [offset, item] of items.entries()) {
          if (offset >= count && result === LIMIT_REACHED) item.overflowed.push(client)
          if (offset < count && incarnation) item.queued.push({ client, incarnation, sequence: sequence + offset, qos })
        }
        if (result !== NO_SESSION && result !== ABSENT) return false
        const stale = routes.splice(0, result === ABSENT ? 1 : routes.length)
        for (const item of items) item.stale.push(...stale)
        return routes.length > 0
      })
    }
  }
}
