/** Publishes a message: retain, match, enqueue, emit, copy to shared subscriptions, then the host's `published`. */
import type { BrokerState } from '@base-kv/state-client'
import { capabilities } from '@base-kv/protocol'
import type { Dispatched, Dispatcher } from './dispatcher.ts'
import { topicMatcher } from './enqueue.ts'
import type { GroupPublisher } from '../groups/group-publisher.ts'
import type { Host } from '../host.ts'
import { Lanes, type Waiting } from './lanes.ts'
import { checkMessage, sizeOf } from '../packets/message-limits.ts'
import { keptPacket } from '../packets/packet-bytes.ts'
import { type Client, type Done, type LivePacket, type Packet, publishIds } from '../packets/packet.ts'
import type { QueueScreen } from './queue-screen.ts'
import { isRefusal, Reason, refusal } from '../packets/reasons.ts'
import type { RetainedOrder, RetainedWrite } from '../retained/retained-order.ts'
import { isPermanent } from '../retry.ts'
import { within } from '../within.ts'

/**
 * How long a batch stays together while it waits for other brokers' retained messages. After that, each topic proceeds
 * independently, because two batches can wait for each other on different topics.
 */
const TOGETHER_MS = 100

export interface PublisherDeps {
  readonly tenant: string
  readonly state: BrokerState
  readonly dispatcher: Dispatcher
  readonly retained: RetainedOrder
  readonly groups: GroupPublisher
  readonly screen: QueueScreen
  isSharing(): boolean
}

interface Publication extends Dispatched, Waiting {
  readonly given: Packet
  /** Set on the last retained message of each topic in a batch, which is the only one that is stored. */
  write?: RetainedWrite
}

export class Publisher {
  readonly #broker: Host
  readonly #deps: PublisherDeps
  readonly #lanes = new Lanes<Publication>((batch) => this.#run(batch))

  constructor(broker: Host, deps: PublisherDeps) {
    this.#broker = broker
    this.#deps = deps
  }

  publish(given: Packet, client: Client | null, done: Done): void {
    const broker = this.#broker
    const error = checkMessage(given, broker.topicLevelsMax)
    if (error) return done(error)
    const packet: LivePacket = Object.assign(keptPacket(given), { brokerId: broker.id, dup: false })
    const { topic = '', properties } = packet
    if (client) packet.clientId = client.id
    // The application may republish a message that it has received.
    if (properties?.retainedVersion || properties?.queued)
      packet.properties = { ...properties, retainedVersion: undefined, queued: [], overflowed: [] }
    if (properties?.expirySeconds) packet.messageExpiry = Date.now() + properties.expirySeconds * 1_000
    const id = publishIds.get(given)
    const bytes = sizeOf(given)
    const one: Publication = {
      given,
      packet,
      id,
      bytes,
      client,
      done,
      routes: [],
      stale: [],
      overflowed: [],
      queued: [],
    }
    const isHeartbeat = topic === `$SYS/${broker.id}/heartbeat`
    if (isHeartbeat || topic === `$SYS/${broker.id}/birth`) {
      const rulesDigest = broker.access?.rulesDigest()
      packet.properties = { ...capabilities.brokerHeartbeat, ...(rulesDigest && { rulesDigest }) }
    }
    if (!isHeartbeat) return this.#lanes.add(one)
    // A late heartbeat would trigger wills, so it skips the line, under a name with a sequence of its own.
    Object.assign(packet, { brokerId: topic, brokerCounter: broker.nextNumber() })
    this.#emit(one)
  }

  async #run(batch: readonly Publication[]): Promise<Error | undefined> {
    // Retain before matching: a concurrent subscriber then gets the message one way or the other.
    if (batch.some(({ packet }) => packet.retain)) await this.#retain(batch)
    const mustWait = batch.some(({ write }) => write !== undefined && write.previous !== null)
    await (mustWait ? this.#deliverInTurn(batch) : this.#deliver(batch))
    for (const { error, write, done } of batch) {
      if (!error) continue
      write?.release()
      done(error)
    }
    return batch.find((one) => this.#willBeRetransmitted(one))?.error
  }

  /** A client retransmits from its first failed message, so its later ones must fail too. */
  #willBeRetransmitted({ client, given, error }: Publication): boolean {
    return (
      client !== null &&
      error !== undefined &&
      !(isRefusal(error) && this.#broker.discardsRefused(client, given, error))
    )
  }

  async #retain(batch: readonly Publication[]): Promise<void> {
    const retain = async (ofTopic: readonly Publication[]): Promise<void> => {
      const last = ofTopic.at(-1) as Publication
      try {
        last.write = await this.#deps.retained.write(last.packet)
        const retainedVersion = last.write.version
        for (const { packet } of ofTopic) packet.properties = { ...packet.properties, retainedVersion }
      } catch (error) {
        for (const one of ofTopic) one.error = refusingTopic(error as Error)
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
    const { state, tenant, dispatcher, screen } = this.#deps
    await this.#match(batch)
    let error: Error | undefined
    for (const one of batch) {
      if (error) one.error = error
      else if (this.#willBeRetransmitted(one)) error = one.error
    }
    const valid = batch.filter((one) => !one.error)
    await screen.apply(valid)
    await dispatcher.store(valid)
    const stale = new Set(valid.flatMap((one) => one.stale))
    // On failure, the next message finds them again.
    if (stale.size > 0) state.routes.remove({ tenant, routes: [...stale] }).catch(() => {})
    for (const one of valid) if (!one.error) this.#emit(one)
  }

  async #match(batch: readonly Publication[]): Promise<void> {
    const routesOf = topicMatcher(this.#deps.state, this.#deps.tenant)
    const match = async (one: Publication): Promise<void> => {
      try {
        one.routes = await routesOf(one.packet.topic ?? '')
      } catch (cause) {
        one.error = refusingTopic(new Error(`cannot look up subscribers: ${(cause as Error).message}`, { cause }))
      }
    }
    await Promise.all(batch.filter(({ packet, error }) => packet.qos && !error).map(match))
  }

  #emit(one: Publication): void {
    const { given, packet, id, bytes, routes, client, done, write } = one
    const published: Done = (error) => (error ? done(error) : this.#broker.published(given, client, done))
    this.#deps.dispatcher.emit(one, (error) => {
      write?.release()
      if (error || !this.#deps.isSharing()) return published(error)
      this.#deps.groups.publish({ packet, id, bytes, routes: packet.qos ? routes : null, client, done: published })
    })
  }
}

/** A call about one topic is rejected if that topic is over the cluster's limits. */
const refusingTopic = (error: Error): Error => (isPermanent(error) ? refusal(Reason.topicInvalid, error) : error)

const byTopic = (batch: readonly Publication[]): Map<string | undefined, Publication[]> =>
  Map.groupBy(batch, ({ packet }) => packet.topic)
