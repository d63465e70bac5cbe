/**
 * Keeps a member of a shared subscription listening to its private topic whenever a publisher may choose it: from before
 * it joins the group until some time after it has left. A message that is not queued would otherwise be lost.
 */
import { DRAIN_MS, type Listener } from '@base-kv/mqtt-engine'
import { isListening, stopListening } from './aedes-subscriptions.ts'
import type { Client, Done, Packet } from './aedes-types.ts'

export interface ListeningBroker {
  subscribe(topic: string, listener: Listener, done: Done): void
  unsubscribe(topic: string, listener: Listener, done: () => void): void
}

interface Member extends Client {
  publish(packet: Packet, done: () => void): void
}

interface Drain {
  readonly timer: NodeJS.Timeout
  /** Set when the timer fires. Resolves when the listener is removed. */
  stopped?: Promise<void>
}

export class MemberListeners {
  readonly #broker: ListeningBroker
  readonly #drains = new WeakMap<Client, Map<string, Drain>>()

  constructor(broker: ListeningBroker) {
    this.#broker = broker
  }

  /**
   * Collects a clean member's messages until aedes listens for them. A persistent member needs none of this: publishers
   * pass it over until its session has the subscription.
   * @returns a function that delivers them; call it in the tick in which aedes is granted or refused the subscription
   */
  async beforeJoin(client: Client, topic: string): Promise<() => void> {
    await this.#cancelDrain(client, topic)
    if (!client.clean || isListening(client, topic)) return () => {}
    const early: Packet[] = []
    const collect: Listener = (packet, done) => {
      early.push(packet)
      done()
    }
    await new Promise<void>((resolve, reject) => {
      this.#broker.subscribe(topic, collect, (error) => (error ? reject(error) : resolve()))
    })
    return () => {
      this.#broker.unsubscribe(topic, collect, () => {})
      for (const packet of early) (client as Member).publish(packet, () => {})
    }
  }

  afterLeave(client: Client, topic: string): void {
    const drains = this.#drains.get(client) ?? new Map<string, Drain>()
    if (!isListening(client, topic) || drains.has(topic)) return
    const stop = (): void => {
      if (client.closed) return
      const stopped = new Promise<void>((resolve) => stopListening(client, topic, resolve))
      drain.stopped = stopped.then(() => void drains.delete(topic))
    }
    const drain: Drain = { timer: setTimeout(stop, DRAIN_MS).unref() }
    this.#drains.set(client, drains.set(topic, drain))
  }

  /** A removal that has begun must finish, or aedes would take the old listener for the new one. */
  async #cancelDrain(client: Client, topic: string): Promise<void> {
    const drains = this.#drains.get(client)
    const drain = drains?.get(topic)
    clearTimeout(drain?.timer)
    await drain?.stopped
    drains?.delete(topic)
  }
}
