/**
 * `broker.publish`: retain, match, enqueue, emit, then the `published` hook. Concurrent writes can be reordered by a
 * leader change, so each client has one batch in flight, and messages that arrive meanwhile form the next.
 */
import { KvError, limits } from '@base-kv/base/internal'
import { isMembersTopic } from '@base-kv/broker-state/internal'
import { type HostBroker, nextNumber } from './aedes-internals.ts'
import type { Client, Done, Packet } from './aedes-types.ts'
import { EmitOrder } from './emit-order.ts'
import { enqueue, type Enqueued, isQueuedRoute, matchRoutes, type Route } from './enqueue.ts'
import { checkMessage, MESSAGE_BYTES_MAX, sizeOf, takeBatch } from './message-limits.ts'
import { keptPacket } from './packet-bytes.ts'
import { type LivePacket, matchedRoutes, MemberGone, publishIds } from './publish-context.ts'
import { RetainedOrder, type RetainedOrderDeps, type RetainedWrite } from './retained-order.ts'
import { bufferedBytes } from './send-buffer.ts'
import { within } from './within.ts'

/**
 * How long a batch stays together while it waits for other brokers' retained messages. After that, each topic proceeds
 * independently, because two batches can wait for each other on different topics.
 */
const TOGETHER_MS = 100

export interface PublisherDeps extends RetainedOrderDeps {
  readonly relied: ReadonlyMap<string, number>
}

interface Publication extends Enqueued {
  readonly given: Packet
  readonly packet: LivePacket
  readonly bytes: number
  readonly client: Client | null
  readonly done: Done
  routes: readonly Route[]
  error?: Error
  /** Set on the last retained message of each topic in a batch, which is the only one that is stored. */
  write?: RetainedWrite
}

/** A client's messages that wait while its batch is in flight. */
interface Lane {
  readonly waiting: Publication[]
  bytes: number
}

export class Publisher {
  readonly #broker: HostBroker
  readonly #deps: PublisherDeps
  /** Null is the broker itself. */
  readonly #lanes = new Map<Client | null, Lane>()
  readonly #order: EmitOrder
  readonly #retained: RetainedOrder

  constructor(broker: HostBroker, deps: PublisherDeps) {
    this.#broker = broker
    this.#deps = deps
    this.#order = new EmitOrder(broker)
    this.#retained = new RetainedOrder(broker, deps)
  }

  publish(given: Packet, client: Client | null, done: Done): void {
    const broker = this.#broker
    const refusal = checkMessage(given, broker.maxTopicLevels)
    if (refusal) return done(refusal)
    const packet: LivePacket = Object.assign(keptPacket(given), { brokerId: broker.id, dup: false })
    if (client) packet.clientId = client.id
    // The application may republish a message that it has received.
    if (packet.properties?.retainedVersion) packet.properties = { ...packet.properties, retainedVersion: undefined }
    const [id, bytes] = [publishIds.get(given), sizeOf(given)]
    const one: Publication = { given, packet, id, bytes, client, done, routes: [], stale: [], overflowed: [] }
    if (packet.topic === `$SYS/${broker.id}/heartbeat`) {
      // A late heartbeat would trigger wills, so it skips the line, under a name with a sequence of its own.
      Object.assign(packet, { brokerId: packet.topic, brokerCounter: nextNumber(broker) })
      return this.#emit(one)
    }
    let lane = this.#lanes.get(client)
    if (!lane) {
      const fresh = (lane = { waiting: [], bytes: 0 })
      this.#lanes.set(client, fresh)
      queueMicrotask(() => void this.#drain(client, fresh))
    }
    if (lane.bytes > limits.pendingBytesMax) return done(laneFull())
    lane.bytes += bufferedBytes(packet)
    lane.waiting.push(one)
  }

  async #drain(client: Client | null, lane: Lane): Promise<void> {
    while (lane.waiting.length > 0) {
      const batch = takeBatch(lane.waiting)
      for (const { packet } of batch) lane.bytes -= bufferedBytes(packet)
      // Retain before matching: a concurrent subscriber then gets the message one way or the other.
      if (batch.some(({ packet }) => packet.retain)) await this.#retain(batch)
      const mustWait = batch.some(({ write }) => write !== undefined && write.previous !== null)
      await (mustWait ? this.#deliverInTurn(batch) : this.#deliver(batch))
      const failed = batch.filter((one) => one.error)
      const later = client && failed.length > 0 ? lane.waiting.splice(0) : []
      for (const { packet } of later) lane.bytes -= bufferedBytes(packet)
      for (const one of [...failed, ...later]) {
        one.write?.release()
        one.done(one.error ?? failed[0]?.error)
      }
    }
    this.#lanes.delete(client)
  }

  async #retain(batch: readonly Publication[]): Promise<void> {
    const retain = async (ofTopic: readonly Publication[]): Promise<void> => {
      const last = ofTopic.at(-1) as Publication
      try {
        last.write = await this.#retained.write(last.packet)
        const retainedVersion = last.write.version
        for (const { packet } of ofTopic) packet.properties = { ...packet.properties, retainedVersion }
      } catch (error) {
        for (const one of ofTopic) one.error = error as Error
      }
    }
    await Promise.all(Array.from(byTopic(batch.filter(({ packet }) => packet.retain)).values(), retain))
  }

  /**
   * Delivers each message after the previous retained message of its topic. The route look-up waits too, or it could
   * miss a new subscriber that gets the previous message.
   */
  async #deliverInTurn(batch: readonly Publication[]): Promise<void> {
    const blocked = new Map<string | undefined, Promise<unknown>>()
    for (const { packet, write } of batch) {
      const ready = write?.previous?.then(() => blocked.delete(packet.topic))
      if (ready) blocked.set(packet.topic, ready)
    }
    await within(TOGETHER_MS, Promise.all(blocked.values()))
    const late = byTopic(batch.filter(({ packet }) => blocked.has(packet.topic)))
    await Promise.all([
      this.#deliver(batch.filter(({ packet }) => !late.has(packet.topic))),
      ...Array.from(late, async ([topic, ofTopic]) => {
        await blocked.get(topic)
        await this.#deliver(ofTopic)
      }),
    ])
  }

  async #deliver(batch: readonly Publication[]): Promise<void> {
    await this.#match(batch)
    // A client retransmits from its first failed message, so later ones must not get ahead of it.
    let error: Error | undefined
    for (const one of batch) if (one.client && (error ??= one.error)) one.error = error
    await this.#store(batch.filter((one) => !one.error))
  }

  async #match(batch: readonly Publication[]): Promise<void> {
    const { state, tenant, relied } = this.#deps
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

  #emit({ given, packet, id, bytes, overflowed, client, done, write }: Publication): void {
    const broker = this.#broker
    if (id || overflowed.length > 0) {
      let room = MESSAGE_BYTES_MAX - bytes
      const listed = overflowed.filter((name) => (room -= 2 * name.length + 4) >= 0)
      packet.properties = { ...packet.properties, publishId: id, overflowed: listed }
    }
    broker.mq.emit(packet, (error) => {
      write?.release()
      if (error) return done(error)
      broker.published(given, client, done)
      broker.emit('publish', given, client)
    })
  }
}

function byTopic(batch: readonly Publication[]): Map<string | undefined, Publication[]> {
  const topics = new Map<string | undefined, Publication[]>()
  for (const one of batch) {
    const known = topics.get(one.packet.topic)
    if (known) known.push(one)
    else topics.set(one.packet.topic, [one])
  }
  return topics
}

const laneFull = (): KvError =>
  new KvError('TryLater', `over ${limits.pendingBytesMax} bytes of messages are waiting to be published`, {
    hint: 'wait for the callbacks of earlier calls to publish',
  })
