/**
 * Sessions and subscriptions in the cluster. A subscription is written to the session first, which returns a version for
 * its route. Route changes can therefore be applied in any order.
 */
import { toKvError } from '@base-kv/base'
import { type BrokerState, routesOfSession } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { stateLimits } from '@base-kv/topics'
import type { Subscription } from '../packets/packet.ts'
import { checkOwned, hasSameOwner, type OwnedSession, SessionLost } from './owned-session.ts'
import { fromBytes, toBytes } from '../packets/packet-bytes.ts'
import { Reason, refusal } from '../packets/reasons.ts'
import { retryUnlessRejected } from '../retry.ts'
import { within } from '../within.ts'

const { INBOX_DONE, CONFLICT } = v1.InboxResult

type StoredSubscription = v1.Subscription.$Properties

export interface SessionOptions {
  readonly tenant: string
  readonly queueMax: number
  readonly dropOldest: boolean
  /** For the persistent sessions of MQTT 3; 0 means never. */
  readonly expirySeconds: number
}

/** How long a publisher's broker may rely on one read of a session to confirm the principal of a route. */
export const CONFIRMED_MS = 1_000

export interface Resumption {
  readonly subscriptions: readonly StoredSubscription[]
  /** The version of the session's last change of subscriptions. */
  readonly stamp: number
  readonly principal: string | undefined
}

export class Sessions {
  readonly options: SessionOptions
  readonly #state: BrokerState

  constructor(options: SessionOptions, state: BrokerState) {
    this.options = options
    this.#state = state
  }

  read(client: string): Promise<v1.GetSessionReply.$Properties> {
    return this.#state.inboxes.getSession({ tenant: this.options.tenant, client, withExpired: true })
  }

  /** @throws SessionLost if another connection has taken the session since `found` was read */
  async delete(client: string, found: v1.GetSessionReply.$Properties, shouldRetry: () => boolean): Promise<void> {
    const { tenant } = this.options
    const routes = routesOfSession(client, found, this.#state.routes.incarnations)
    const remove = (session?: v1.Session.$Properties | null): Promise<v1.SessionReply.$Properties> =>
      this.#state.inboxes.delete({ tenant, client, version: session?.version ?? null })
    const first = await remove(found.session)
    const wasDetached = first.result === CONFLICT && first.session && hasSameOwner(found.session, first.session)
    const { result } = wasDetached ? await remove(first.session) : first
    if (result === CONFLICT) throw new SessionLost(client)
    // A leftover group member would keep taking its share of QoS 0 messages.
    if (routes.length > 0) await retryUnlessRejected(() => this.#state.routes.remove({ tenant, routes }), shouldRetry)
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
      const message = `client ${owned.client} has too many subscriptions; see inboxStoreConfig.subscriptionsMax`
      throw refusal(Reason.quotaExceeded, new Error(message))
    }
    await this.addRoutes(owned.client, subscriptions, stamp ?? 0, rewrites)
  }

  /**
   * Stores the principal of a connection that resumes a session, because other brokers trust only that of the last connection.
   * It then writes the routes, which also repairs a subscription whose broker crashed between its two writes.
   */
  async resume(owned: OwnedSession, { subscriptions, stamp, principal }: Resumption): Promise<void> {
    const current = subscriptions.map((one) => withPrincipal(one, principal, owned))
    const changed = current.filter((one, at) => one !== subscriptions[at])
    let incarnation = stamp
    try {
      for (let at = 0; at < changed.length; at += stateLimits.itemsMax) {
        const page = changed.slice(at, at + stateLimits.itemsMax)
        const reply = await this.#state.inboxes.subscribe({
          ...this.options,
          ...owned,
          subscriptions: page,
          rewrites: true,
        })
        incarnation = reply.stamp || incarnation
      }
    } finally {
      const added = new Promise(
        (resolve) => void this.addRoutes(owned.client, current, incarnation).then(resolve, () => {}),
      )
      // Publishers could apply the rules of the previous login until the routes change, or until they read the session again.
      if (subscriptions.some((one) => (principalOf(one) ?? principal) !== principal)) await within(CONFIRMED_MS, added)
    }
  }

  async unsubscribe(owned: OwnedSession, filters: readonly string[]): Promise<void> {
    const reply = await this.#state.inboxes.unsubscribe({ ...owned, filters: [...filters] })
    if (owned.version) checkOwned(owned, reply)
    if (reply.result !== INBOX_DONE || filters.length === 0) return
    const routes = filters.map((filter) => ({ filter, receiver: owned.client, incarnation: reply.stamp ?? 0 }))
    await this.#state.routes.remove({ tenant: owned.tenant, routes })
  }

  /** Restarts the expiry interval of a clean session, which runs while its client is connected. */
  renew(owned: OwnedSession): Promise<void> {
    return this.unsubscribe(owned, [])
  }

  async #hasAll(client: string, subscriptions: readonly StoredSubscription[]): Promise<boolean> {
    const stored = new Set((await this.read(client)).subscriptions?.map(({ filter }) => filter))
    return subscriptions.every(({ filter }) => stored.has(filter))
  }

  async addRoutes(
    receiver: string,
    subscriptions: readonly StoredSubscription[],
    incarnation: number,
    rewrites = false,
  ): Promise<void> {
    const routes = subscriptions.map((one) => ({ ...one, receiver, incarnation }))
    await this.#state.routes.add({ tenant: this.options.tenant, routes, rewrites })
  }
}

/** If the host granted another filter, the requested one is kept too, because it is authorized again on reconnect. */
export function storedSubscription(asked: Subscription, granted = asked): StoredSubscription {
  const { topic, qos: _qos, ...options } = asked
  return {
    filter: granted.topic,
    qos: granted.qos,
    options: toBytes(topic === granted.topic ? options : { ...options, topic }),
  }
}

type StoredOptions = Partial<Subscription> & {
  readonly principal?: string
  /** The session's `version.mod` during the connection that stored the principal. */
  readonly loginMod?: number
}

const optionsOf = ({ options }: StoredSubscription): StoredOptions => (options?.length ? fromBytes(options) : {})

export function subscriptionOf(stored: StoredSubscription): Subscription {
  const { principal: _principal, loginMod: _loginMod, ...options } = optionsOf(stored)
  return { topic: stored.filter ?? '', qos: stored.qos ?? 0, ...options }
}

/** The host's name for the login that holds the subscription. A subscription that a broker up to 0.4.0 stored has none. */
export const principalOf = (stored: StoredSubscription): string | undefined => optionsOf(stored).principal

/** Whether the session's last connection stored the principal. That write can have failed, and brokers up to 0.4.0 did not make it. */
export function hasCurrentPrincipal(
  stored: StoredSubscription,
  { version, detachedMs }: v1.Session.$Properties,
): boolean {
  // Attaching and detaching each raise the version by one.
  return optionsOf(stored).loginMod === (version?.mod ?? 0) - (detachedMs ? 1 : 0)
}

/**
 * A principal that does not fit into a route is left out, and all messages of the subscription are then queued.
 * @returns the same object if nothing changes
 */
export function withPrincipal(
  stored: StoredSubscription,
  principal: string | undefined,
  owned: OwnedSession,
): StoredSubscription {
  const { principal: before, loginMod: modBefore, ...others } = optionsOf(stored)
  const loginMod = principal ? (owned.version?.mod ?? 0) : undefined
  if (principal === before && loginMod === modBefore) return stored
  const options = toBytes(principal ? { ...others, principal, loginMod } : others)
  if (principal && options.length > stateLimits.nameBytesMax) return withPrincipal(stored, undefined, owned)
  return { filter: stored.filter ?? '', qos: stored.qos ?? 0, options }
}
