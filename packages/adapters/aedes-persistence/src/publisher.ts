/**
 * `broker.publish`: retain, match, enqueue, emit, then the `published` hook. Concurrent writes can be reordered by a
 * leader change, so each client has one batch in flight, and messages that arrive meanwhile form the next.
 */
import { type BrokerState, isMembersTopic } from '@base-kv/broker-state'
import { type HostBroker, nextNumber } from './aedes-internals.ts'
import type { Client, Done, Packet } from './aedes-types.ts'
import { EmitOrder } from './emit-order.ts'
import { enqueue, type Enqueued, isQueuedRoute, matchRoutes, type Route } from './enqueue.ts'
import { checkMessage, MESSAGE_BYTES_MAX, sizeOf, takeBatch } from './message-limits.ts'
import { keptPacket } from './packet-bytes.ts'
import { type LivePacket, matchedRoutes, MemberGone, publishIds } from './publish-context.ts'

export interface PublisherDeps {
  readonly tenant: string
  readonly state: BrokerState
  readonly relied: ReadonlyMap<string, number>
  storeRetained(packet: Packet): Promise<void>
}

interface Publication extends Enqueued {
  readonly given: Packet
  readonly packet: LivePacket
  readonly bytes: number
  readonly client: Client | null
  readonly done: Done
  routes: readonly Route[]
  error?: Error
}

export class Publisher {
  readonly #broker: HostBroker
  readonly #deps: PublisherDeps
  /** Waiting messages by client, while a batch is in flight. Null is the broker itself. */
  readonly #lanes = new Map<Client | null, Publication[]>()
  readonly #order: EmitOrder

  constructor(broker: HostBroker, deps: PublisherDeps) {
    this.#broker = broker
    this.#deps = deps
    this.#order = new EmitOrder(broker)
  }

  publish(given: Packet, client: Client | null, done: Done): void {
    const broker = this.#broker
    const refusal = checkMessage(given, broker.maxTopicLevels)
    if (refusal) return done(refusal)
    const packet = Object.assign(keptPacket(given), { brokerId: broker.id, dup: false })
    if (client) packet.clientId = client.id
    const [id, bytes] = [publishIds.get(given), sizeOf(given)]
    const one: Publication = { given, packet, id, bytes, client, done, routes: [], stale: [], overflowed: [] }
    if (packet.topic === `$SYS/${broker.id}/heartbeat`) {
      // A late heartbeat would trigger wills, so it skips the line, under a name with a sequence of its own.
      Object.assign(packet, { brokerId: packet.topic, brokerCounter: nextNumber(broker) })
      return this.#emit(one)
    }
    const lane = this.#lanes.get(client)
    if (lane) return void lane.push(one)
    const fresh = [one]
    this.#lanes.set(client, fresh)
    queueMicrotask(() => void this.#drain(client, fresh))
  }

  async #drain(client: Client | null, lane: Publication[]): Promise<void> {
    while (lane.length > 0) {
      const batch = takeBatch(lane)
      await this.#prepare(batch)
      // A client retransmits from its first failed message, so later ones must not get ahead of it.
      let error: Error | undefined
      if (client) for (const one of batch) if ((error ??= one.error)) one.error = error
      await this.#store(batch.filter((one) => !one.error))
      const failed = batch.filter((one) => one.error)
      const later = client && failed.length > 0 ? lane.splice(0) : []
      for (const one of [...failed, ...later]) one.done(one.error ?? failed[0]?.error)
    }
    this.#lanes.delete(client)
  }

  async #prepare(batch: readonly Publication[]): Promise<void> {
    const { state, tenant, relied } = this.#deps
    // Retain before matching: a concurrent subscriber then gets the message one way or the other.
    const retained = batch.filter(({ packet }) => packet.retain)
    await Promise.all(
      retained.map((one) => this.#deps.storeRetained(one.packet).catch((error: Error) => (one.error = error))),
    )
    const topics = new Map<string, Promise<Route[]>>()
    const match = async (one: Publication): Promise<void> => {
      const { topic = '' } = one.packet
      const routes = topics.get(topic) ?? matchRoutes(state, tenant, topic)
      topics.set(topic, routes)
      try {
        one.routes = await routes
        matchedRoutes.set(one.given, one.routes)
        if (relied.has(topic) && !one.routes.some(isQueuedRoute)) one.error = new MemberGone([])
      } catch (cause) {
        one.error = new Error(`cannot look up subscribers: ${(cause as Error).message}`, { cause })
      }
    }
    await Promise.all(batch.filter(({ packet, error }) => packet.qos && !error).map(match))
  }

  async #store(batch: readonly Publication[]): Promise<void> {
    const { state, tenant } = this.#deps
    for (const { packet } of batch) packet.brokerCounter = nextNumber(this.#broker)
    const stored = enqueue(state, tenant, batch).catch((error: Error) => {
      for (const one of batch) if (one.packet.qos) one.error = error
    })
    await this.#order.after(stored)
    const stale = new Set<Route>()
    for (const one of batch) {
      if (one.stale.some(({ filter }) => isMembersTopic(filter ?? ''))) one.error ??= new MemberGone(one.stale)
      else for (const route of one.stale) stale.add(route)
    }
    // On failure, the next message finds them again.
    if (stale.size > 0) state.routes.remove({ tenant, routes: [...stale] }).catch(() => {})
    for (const one of batch) if (!one.error) this.#emit(one)
  }

  #emit({ given, packet, id, bytes, overflowed, client, done }: Publication): void {
    const broker = this.#broker
    if (id || overflowed.length > 0) {
      let room = MESSAGE_BYTES_MAX - bytes
      const listed = overflowed.filter((name) => (room -= 2 * name.length + 4) >= 0)
      packet.properties = { ...packet.properties, publishId: id, overflowed: listed }
    }
    broker.mq.emit(packet, (error) => {
      if (error) return done(error)
      broker.published(given, client, done)
      broker.emit('publish', given, client)
    })
  }
}
