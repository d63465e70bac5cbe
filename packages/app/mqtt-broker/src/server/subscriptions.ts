/**
 * One client's SUBSCRIBE and UNSUBSCRIBE. A new subscription listens for live messages first, then joins its group if it
 * is shared, and is stored last. A publisher that finds it can therefore always reach it.
 */
import { isMembersTopic, type Membership, membershipOf, subscribedFilter } from '@base-kv/state-client'
import {
  type Connection,
  DRAIN_MS,
  type GroupMembers,
  isPermanent,
  isRefusal,
  memberOf,
  type OwnedSession,
  privateFilter,
  Reason,
  reasonError,
  reasonOf,
  refusal,
  type Route,
  type Sessions,
  storedSubscription,
  type Subscription,
  subscriptionOf,
  violation,
  withPrincipal,
} from '@base-kv/mqtt-engine'
import { checkFilter, passingTopicLimits, stateLimits } from '@base-kv/topics'
import type * as mqtt from 'mqtt-packet'
import { type ClientLink, propertiesOf, replyTooLarge } from './client-link.ts'
import type { LiveFilters } from './live-filters.ts'
import { MQTT_5, type Reply } from './packet-encoder.ts'
import {
  type ListedSubscription,
  type Permissions,
  type ServerEvents,
  type ServerOptions,
  TOPIC_LEVELS_MAX,
} from './server-types.ts'

const SUBSCRIPTION_REFUSED = 0x80
const RETAINED_ALWAYS = 0
const RETAINED_IF_NEW = 1

export interface SubscriptionsDeps {
  readonly options: ServerOptions
  readonly sessions: Sessions
  readonly live: LiveFilters
  /** Null if shared subscriptions are off. */
  readonly groups: GroupMembers | null
  readonly permissions: Permissions
  readonly events: ServerEvents
  /** Publishes on `$SYS/BROKER/EVENT`. */
  announce(event: string, payload: string): void
}

/** One filter of a SUBSCRIBE packet. */
interface Request {
  /** For a shared subscription, it has the member's private filter. */
  readonly subscription: Subscription
  readonly member: Membership | null
  /** The subscription that it replaces. */
  readonly before: Omit<Subscription, 'topic'> | undefined
  error: Error | null
}

export class Subscriptions {
  readonly #link: ClientLink
  readonly #connection: Connection
  readonly #deps: SubscriptionsDeps
  /** As of the login. All subscriptions of a session have the same. */
  readonly #principal: string | undefined
  /** The private filters of groups that the client has left, on which messages may still arrive. */
  readonly #draining = new Map<string, NodeJS.Timeout>()

  constructor(link: ClientLink, connection: Connection, deps: SubscriptionsDeps) {
    this.#link = link
    this.#connection = connection
    this.#deps = deps
    this.#principal = deps.permissions.principalOf(link)
  }

  /** A stored subscription that the user may not have stays stored, unless it would take a share of a group's messages. */
  async restore(): Promise<void> {
    const forbidden: Membership[] = []
    const restore = async (subscription: Subscription): Promise<void> => {
      const member = membershipOf(this.#link.id, subscription.topic)
      if (this.#isAllowed(member?.filter ?? subscription.topic, Boolean(member))) await this.#listen(subscription)
      else if (member) forbidden.push(member)
    }
    const stored = this.#connection.session?.subscriptions ?? []
    await Promise.all(stored.map((one) => restore({ ...subscriptionOf(one), topic: one.filter ?? '' })))
    if (forbidden.length === 0) return
    await this.#deps.groups?.leave(this.#link, forbidden)
    await this.#connection
      .passOnJobs(forbidden.map(privateFilter))
      .catch((thrown: Error) => this.#deps.events.callFailed(thrown))
  }

  async subscribe(packet: mqtt.ISubscribePacket): Promise<void> {
    const link = this.#link
    const { subscriptionIdentifier } = propertiesOf(packet)
    // Of a repeated filter, the last counts.
    const asked = new Map(packet.subscriptions.map((one) => [one.topic, one as Subscription]))
    const byFilter = new Map(
      Array.from(asked, ([filter, one]) => [
        filter,
        this.#request({ ...one, ...(subscriptionIdentifier && { subscriptionIdentifier }) }),
      ]),
    )
    const requests = [...byFilter.values()]
    await this.#establish(requests)
    const overLimit = requests.find(({ error }) => isRefusal(error))?.error
    if (overLimit && this.#deps.options.disconnectOnRefusal && link.version !== MQTT_5) throw overLimit
    if (overLimit) this.#deps.events.filterRefused(link, overLimit)
    const codeOf = ({ topic, qos }: mqtt.ISubscription): number => {
      const { error, subscription } = byFilter.get(topic) as Request
      if (!error) return Math.min(qos, subscription.qos)
      return link.version === MQTT_5 ? reasonOf(error) : SUBSCRIPTION_REFUSED
    }
    const explanation = requests.find(({ error }) => error)?.error ?? undefined
    const replied = this.#reply({
      cmd: 'suback',
      messageId: packet.messageId ?? 0,
      granted: packet.subscriptions.map(codeOf),
      explanation,
    })
    this.#connection.sendRetained(requests.filter(getsRetained).map(({ subscription }) => subscription.topic))
    const subs = requests.map(({ subscription, error }) =>
      error ? { ...subscription, qos: SUBSCRIPTION_REFUSED } : subscription,
    )
    this.#deps.announce('new/subscribes', JSON.stringify({ clientId: link.id, subs }))
    await replied
  }

  async unsubscribe({ messageId = 0, unsubscriptions }: mqtt.IUnsubscribePacket): Promise<void> {
    const link = this.#link
    const { groups, sessions } = this.#deps
    const seen = new Set<string>()
    const granted = unsubscriptions.map((filter) => {
      const member = memberOf(filter, link)
      const exists = !seen.has(filter) && this.#current(member ? privateFilter(member) : filter)
      seen.add(filter)
      return exists ? 0 : Reason.noSubscriptionExisted
    })
    // A filter that cannot be subscribed to needs no removal.
    const valid = unsubscriptions.filter(
      (filter) => !isMembersTopic(filter) && !checkFilter(filter, passingTopicLimits),
    )
    const members = valid.flatMap((filter) => memberOf(filter, link) ?? [])
    const plain = valid.filter((filter) => !memberOf(filter, link))
    for (const member of members) {
      await groups?.leave(link, [member]).catch(unlessPermanent)
      this.#drain(privateFilter(member))
    }
    for (let at = 0; !link.clean && at < plain.length; at += stateLimits.itemsMax) {
      await sessions.unsubscribe(this.#owned, plain.slice(at, at + stateLimits.itemsMax)).catch(unlessPermanent)
    }
    for (const filter of plain) this.#stopListening(filter)
    this.#announceRemoval(unsubscriptions)
    await this.#reply({ cmd: 'unsuback', messageId, granted })
  }

  /** Call it when the connection has closed. */
  close(): void {
    const filters = Object.keys(this.#link.subscriptions)
    for (const filter of filters) this.#stopListening(filter)
    if (this.#link.clean) this.#announceRemoval(filters)
    this.#deps.groups?.disconnected(this.#link)
  }

  /** As the client gave them. */
  list(): ListedSubscription[] {
    return Object.keys(this.#link.subscriptions).flatMap((filter) => {
      const one = this.#current(filter)
      return one ? { filter: subscribedFilter(this.#link.id, filter), qos: one.qos } : []
    })
  }

  get #owned(): OwnedSession {
    return this.#connection.session?.owned as OwnedSession
  }

  #current(filter: string): Omit<Subscription, 'topic'> | undefined {
    return this.#draining.has(filter) ? undefined : this.#link.subscriptions[filter]
  }

  #request(asked: Subscription): Request {
    const member = memberOf(asked.topic, this.#link)
    if (member && asked.nl && this.#link.version === MQTT_5) throw violation('a shared subscription has No Local')
    const subscription = member ? { ...asked, topic: privateFilter(member) } : asked
    return {
      subscription,
      member,
      before: this.#current(subscription.topic),
      error: this.#check(asked.topic, member, subscription.topic),
    }
  }

  #check(filter: string, member: Membership | null, listened: string): Error | null {
    if (/^\$o?share\//.test(filter)) {
      if (!this.#deps.groups) return reasonError(Reason.sharedSubscriptionsUnsupported, 'shared subscriptions are off')
      if (!member) return reasonError(Reason.filterInvalid, 'a shared subscription needs a group and a filter')
    }
    const bad =
      listened.split('/').length > TOPIC_LEVELS_MAX
        ? new Error('topic has too many levels')
        : checkFilter(filter, passingTopicLimits)
    if (bad) return refusal(Reason.filterInvalid, bad)
    const plain = member?.filter ?? filter
    // No client may subscribe to another member's topic.
    if (!isMembersTopic(plain) && this.#isAllowed(plain, Boolean(member))) return null
    return reasonError(Reason.notAuthorized, 'not authorized to subscribe to this filter')
  }

  #isAllowed(filter: string, isShared: boolean): boolean {
    const isAllowed = this.#deps.permissions.maySubscribe(this.#link, filter, isShared)
    if (!isAllowed) this.#deps.events.denied('subscribe', this.#link, filter)
    return isAllowed
  }

  /**
   * Sets the error of each request that is refused, and undoes it.
   * @throws if the cluster has failed
   */
  async #establish(requests: readonly Request[]): Promise<void> {
    const link = this.#link
    const { groups, events } = this.#deps
    const started = requests.filter(({ error }) => !error)
    const joined = new Map<string, Route>()
    const start = async (one: Request): Promise<void> => {
      const { subscription, member } = one
      await this.#listen(subscription).catch((thrown: Error) => (one.error = refusal(Reason.quotaExceeded, thrown)))
      if (one.error || !member) return
      const route = await groups?.join(link, member, subscription.qos, link.packetBytesMax)
      if (route) joined.set(subscription.topic, route)
      else one.error = reasonError(Reason.quotaExceeded, 'the group is full; see distWorkerConfig.groupMembersMax')
    }
    try {
      const results = await Promise.allSettled(
        started.map((one) => start(one).catch((thrown: Error) => refuse(one, thrown))),
      )
      for (const result of results) if (result.status === 'rejected') throw result.reason
      if (!link.clean) await this.#store(started.filter(({ error }) => !error))
      for (const { subscription, error } of started) if (!error) joined.delete(subscription.topic)
    } finally {
      if (!link.clean) await groups?.leaveUnstored(link, joined).catch((thrown: Error) => events.callFailed(thrown))
    }
    for (const { subscription, before, error } of started) {
      if (!error || link.closed) continue
      if (before) link.subscriptions[subscription.topic] = before
      else this.#stopListening(subscription.topic)
    }
  }

  /** The store refuses a request as a whole, so a refused one is divided. */
  async #store(requests: readonly Request[]): Promise<void> {
    const [first, ...others] = requests
    if (!first) return
    try {
      await this.#deps.sessions.subscribe(
        this.#owned,
        requests.map(({ subscription }) =>
          withPrincipal(storedSubscription(subscription), this.#principal, this.#owned),
        ),
      )
    } catch (thrown) {
      refuse(first, thrown as Error)
      if (others.length === 0) return
      first.error = null
      const half = requests.length >> 1
      await this.#store(requests.slice(0, half))
      const rest = requests.slice(half)
      // Once the session is full, only its existing filters can succeed.
      const full = requests.slice(0, half).find(({ error }) => reasonOf(error) === Reason.quotaExceeded)?.error
      for (const one of rest) if (full && !one.before) one.error = full
      await this.#store(rest.filter(({ error }) => !error))
    }
  }

  async #listen({ topic, ...options }: Subscription): Promise<void> {
    if (this.#link.closed) return
    this.#cancelDrain(topic)
    this.#link.subscriptions[topic] = options
    this.#connection.subscriptionsChanged()
    await this.#deps.live.add(topic, this.#connection)
  }

  #stopListening(filter: string): void {
    this.#cancelDrain(filter)
    delete this.#link.subscriptions[filter]
    this.#connection.subscriptionsChanged()
    this.#deps.live.remove(filter, this.#connection)
  }

  #drain(filter: string): void {
    if (this.#current(filter))
      this.#draining.set(filter, setTimeout(() => this.#stopListening(filter), DRAIN_MS).unref())
  }

  #cancelDrain(filter: string): void {
    clearTimeout(this.#draining.get(filter))
    this.#draining.delete(filter)
  }

  #announceRemoval(subs: readonly string[]): void {
    if (subs.length > 0) this.#deps.announce('new/unsubscribes', JSON.stringify({ clientId: this.#link.id, subs }))
  }

  #reply(reply: Reply): Promise<void> {
    return new Promise((resolve) => {
      if (!this.#link.reply(reply, resolve)) this.#link.fail(replyTooLarge(reply.cmd ?? ''))
    })
  }
}

const getsRetained = ({ subscription: { rh = RETAINED_ALWAYS }, member, before, error }: Request): boolean =>
  !error && !member && (rh === RETAINED_ALWAYS || (rh === RETAINED_IF_NEW && !before))

/** @throws the error if a retry could succeed */
function refuse(request: Request, thrown: Error): void {
  if (!isRefusal(thrown) && !isPermanent(thrown)) throw thrown
  request.error = isRefusal(thrown) ? thrown : refusal(Reason.filterInvalid, thrown)
}

/** A filter over the cluster's limits was never stored. */
function unlessPermanent(thrown: unknown): void {
  if (!isPermanent(thrown)) throw thrown
}
