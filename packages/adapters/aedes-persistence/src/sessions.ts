/**
 * Sessions and subscriptions in the cluster. A subscription is written to the session first, which returns a version for
 * its route. Route changes can therefore be applied in any order.
 */
import { toKvError } from '@base-kv/base/internal'
import { type BrokerState, CLEAN_EXPIRY_SECONDS, isCleanSession, routesOfSession } from '@base-kv/broker-state/internal'
import { v1 } from '@base-kv/protocol/internal'
import type { Client, Subscription } from './aedes-types.ts'
import { checkOwned, type OwnedSession, SessionLost } from './owned-session.ts'
import { fromBytes, toBytes } from './packet-bytes.ts'
import { retry } from './retry.ts'

const { INBOX_DONE, CONFLICT } = v1.InboxResult

type StoredSubscription = v1.Subscription.$Properties

export interface SessionOptions {
  readonly tenant: string
  readonly queueMax: number
  readonly dropOldest: boolean
  readonly expirySeconds: number
}

export interface AttachedSession {
  readonly owned: OwnedSession
  /** Session Present in CONNACK. */
  readonly wasPresent: boolean
  readonly subscriptions: readonly StoredSubscription[]
}

export class Sessions {
  readonly options: SessionOptions
  readonly #state: BrokerState

  constructor(options: SessionOptions, state: BrokerState) {
    this.options = options
    this.#state = state
  }

  read(client: string): Promise<v1.GetSessionReply.$Properties> {
    return this.#state.inboxes.getSession({ tenant: this.options.tenant, client })
  }

  /** Makes the connection the session's owner, which fences all earlier ones. @param found an earlier `read` */
  async attach(to: Client, broker: string, found: v1.GetSessionReply.$Properties): Promise<AttachedSession> {
    const { inboxes } = this.#state
    const [{ tenant }, client, clean] = [this.options, to.id, Boolean(to.clean)]
    if (found.session && clean !== isCleanSession(found.session)) await this.delete(client, found, () => !to.closed)
    // A persistent session must not be mistaken for a clean one.
    const asked = this.options.expirySeconds
    const expirySeconds = clean ? CLEAN_EXPIRY_SECONDS : asked + (asked === CLEAN_EXPIRY_SECONDS ? 1 : 0)
    const rewrites = Boolean(found.session)
    const request = { ...this.options, client, broker, clean, expirySeconds, expiresAttached: true, rewrites }
    let { session } = await inboxes.attach(request)
    const wasPresent = Boolean(session?.version?.mod)
    // Until its first takeover, every enqueued message extends a session's life.
    if (!wasPresent && !clean && expirySeconds > 0) ({ session } = await inboxes.attach(request))
    const owned = { tenant, client, version: session?.version ?? null }
    if (!wasPresent) return { owned, wasPresent, subscriptions: [] }
    const subscriptions =
      (session?.stamp === found.session?.stamp ? found : await this.read(client)).subscriptions ?? []
    // Repairs a subscription whose broker crashed between its two writes.
    this.#addRoutes(client, subscriptions, session?.stamp ?? 0).catch(() => {})
    return { owned, wasPresent, subscriptions }
  }

  /** @throws SessionLost if another connection has taken the session since `found` was read */
  async delete(client: string, found: v1.GetSessionReply.$Properties, shouldRetry: () => boolean): Promise<void> {
    const { tenant } = this.options
    const routes = routesOfSession(client, found)
    const { result } = await this.#state.inboxes.delete({ tenant, client, version: found.session?.version ?? null })
    if (result === CONFLICT) throw new SessionLost(client)
    // A leftover group member would keep taking its share of QoS 0 messages.
    if (routes.length > 0) await retry(() => this.#state.routes.remove({ tenant, routes }), shouldRetry)
  }

  async subscribe(owned: OwnedSession, given: readonly StoredSubscription[]): Promise<void> {
    const subscriptions = [...new Map(given.map((one) => [one.filter, one])).values()]
    const request = { ...this.options, ...owned, create: true, subscriptions }
    let rewrites = false
    const reply = await this.#state.inboxes.subscribe(request).catch(async (thrown: unknown) => {
      // Many clients repeat their subscriptions on every connect, which must not keep them from draining their queues.
      rewrites = toKvError(thrown).code === 'NoSpace' && (await this.#hasAll(owned.client, subscriptions))
      if (!rewrites) throw thrown
      return this.#state.inboxes.subscribe({ ...request, rewrites })
    })
    const { result, stamp } = checkOwned(owned, reply)
    if (result !== INBOX_DONE) {
      throw new Error(`client ${owned.client} has too many subscriptions; see inboxStoreConfig.subscriptionsMax`)
    }
    await this.#addRoutes(owned.client, subscriptions, stamp ?? 0, rewrites)
  }

  async unsubscribe(owned: OwnedSession, filters: readonly string[]): Promise<void> {
    const reply = await this.#state.inboxes.unsubscribe({ ...owned, filters: [...filters] })
    if (owned.version) checkOwned(owned, reply)
    if (reply.result !== INBOX_DONE || filters.length === 0) return
    const routes = filters.map((filter) => ({ filter, receiver: owned.client, incarnation: reply.stamp ?? 0 }))
    await this.#state.routes.remove({ tenant: owned.tenant, routes })
  }

  /** Restarts the expiry interval, which also runs while connected because a crashed broker detaches no session. */
  renew(owned: OwnedSession): Promise<void> {
    return this.unsubscribe(owned, [])
  }

  async #hasAll(client: string, subscriptions: readonly StoredSubscription[]): Promise<boolean> {
    const stored = new Set((await this.read(client)).subscriptions?.map(({ filter }) => filter))
    return subscriptions.every(({ filter }) => stored.has(filter))
  }

  async #addRoutes(
    receiver: string,
    subscriptions: readonly StoredSubscription[],
    incarnation: number,
    rewrites = false,
  ): Promise<void> {
    const routes = subscriptions.map((one) => ({ ...one, receiver, incarnation }))
    await this.#state.routes.add({ tenant: this.options.tenant, routes, rewrites })
  }
}

/** If `authorizeSubscribe` granted another filter, the requested one is kept too: the hook runs again on reconnect. */
export function storedSubscription(asked: Subscription, granted = asked): StoredSubscription {
  const { topic, qos: _qos, ...options } = asked
  return {
    filter: granted.topic,
    qos: granted.qos,
    options: toBytes(topic === granted.topic ? options : { ...options, topic }),
  }
}

export const subscriptionOf = ({ filter, qos, options }: StoredSubscription): Subscription => ({
  topic: filter ?? '',
  qos: qos ?? 0,
  ...(options?.length ? fromBytes<Partial<Subscription>>(options) : {}),
})
