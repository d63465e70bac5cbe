/**
 * Shared subscriptions, which aedes lacks. Each member is a route of its group and subscribes to a private topic
 * (shared-topic.ts in broker-state). The publisher's broker republishes a message on one member's topic, from where it
 * is queued and delivered like any other.
 */
import { hash } from 'node:crypto'
import { withResolvers } from '@base-kv/base/internal'
import {
  allPages,
  isMembersTopic,
  type Membership,
  memberRoute,
  membershipOf,
  membersTopic,
  publishedTopic,
  INCARNATIONS_PER_MS,
  currentIncarnation,
} from '@base-kv/broker-state/internal'
import { v1 } from '@base-kv/protocol/internal'
import type { Aedes } from 'aedes'
import { beforeUnsubscribe, recordingGrant, wrapHook } from './aedes-internals.ts'
import type { AedesPersistence } from './aedes-persistence.ts'
import type { Client, Packet, SubscribeDone, SubscribingBroker, Subscription } from './aedes-types.ts'
import { matchRoutes } from './enqueue.ts'
import { type ListeningBroker, MemberListeners } from './member-listeners.ts'
import { matchedRoutes, MemberGone, publishIds } from './publish-context.ts'
import { publisherName } from './receipts.ts'
import { retry } from './retry.ts'

/** The members of an aedes broker that shared subscriptions use. */
export interface SharingBroker extends SubscribingBroker, ListeningBroker {
  readonly id: string
  /** Last heartbeat of each broker, as Unix time in milliseconds. */
  readonly brokers: Readonly<Record<string, number | undefined>>
  readonly opts: { readonly heartbeatInterval: number }
  readonly closed: boolean
  authorizePublish(client: Client | null, packet: Packet, done: (error?: Error | null) => void): void
  authorizeForward(client: Client, packet: Packet): Packet | null | void
  published(packet: Packet, client: Client | null, done: (error?: Error | null) => void): void
  publish(packet: Packet, done: (error?: Error) => void): void
  on(event: 'client' | 'clientDisconnect', run: (client: Client) => void): unknown
  emit(event: 'error', error: unknown): unknown
}

/** Clean members of a broker that is silent for this many heartbeat intervals are avoided, although it may be alive. */
const SUSPECT_HEARTBEATS = 1.5
/** One minute in the unit of route incarnations. By then, a member that has joined has a queue. */
const JOIN_GRACE_US = 60_000 * INCARNATIONS_PER_MS
const SHARED = /^\$(o?)share\/([^/+#]+)\/(.+)$/

/**
 * Enables shared subscriptions. Each message goes to one subscriber of `$share/GROUP/FILTER`; with
 * `$oshare/GROUP/FILTER`, all messages of a publisher go to the same one. Call it on every broker before accepting clients.
 */
export function shareSubscriptions(aedes: Aedes | SharingBroker, persistence: AedesPersistence): void {
  const broker = aedes as SharingBroker
  const { tenant, state } = persistence
  const failed = (error: unknown): void => void broker.emit('error', error)
  // The routes of this broker's clean members. Removal uses their incarnations, so it spares a newer route elsewhere.
  const cleanRoutes = new WeakMap<Client, v1.Route.$Properties[]>()
  // Each client's pending removal from groups, for which a new join must wait.
  const leaving = new WeakMap<Client, Promise<void>>()
  // The route added for each subscription, to be removed if the subscription is not stored.
  const joined = new WeakMap<Subscription, v1.Route.$Properties>()
  const listeners = new MemberListeners(broker)

  const leave = async (routes: readonly v1.Route.$Properties[]): Promise<void> => {
    if (routes.length > 0) await state.routes.remove({ tenant, routes: [...routes] })
  }

  /** Retries until the broker closes, because a departed member that stays in its group takes messages from the others. */
  const removeWithRetry = async (remove: () => Promise<void>): Promise<void> => {
    const shouldRetry = (thrown: unknown): boolean => {
      failed(thrown)
      return !broker.closed
    }
    await retry(remove, shouldRetry).catch(() => {})
  }

  const startedUs = currentIncarnation()
  /** Removes the clean members of this broker's earlier runs. */
  const removeStaleMembers = async (): Promise<void> => {
    for await (const { routes } of allPages((from) => state.routes.list({ tenant, from }))) {
      const isStale = ({ group, options, incarnation }: v1.Route.$Properties): boolean =>
        Boolean(group) && brokerOf(options) === broker.id && (incarnation ?? 0) < startedUs
      await leave((routes ?? []).filter(isStale))
    }
  }
  void removeWithRetry(removeStaleMembers)

  wrapHook(broker, 'authorizeSubscribe', (own) => (client, subscription, callback) => {
    const done = recordingGrant(subscription, callback)
    const { topic } = subscription
    // A resumed session restores the member's private filter.
    const before = membershipOf(client.id, topic)
    const member = before ?? memberOf(topic, client)
    // No client may subscribe to another member's topic.
    if (member === null && isMembersTopic(topic)) return done(null, null)
    if (member === null) return own(client, subscription, done)
    // A shared subscription needs the same authorization as its plain filter.
    own(client, { ...subscription, topic: member.filter }, (error, granted) => {
      if (error || !granted) return done(error, null)
      if (before) return done(null, subscription)
      const ownTopic = membersTopic(member, member.filter)
      let deliverEarly = (): void => {}
      const listenAndJoin = async (): Promise<v1.Route.$Properties | null> => {
        await leaving.get(client)
        deliverEarly = await listeners.beforeJoin(client, ownTopic)
        // Nothing would remove a clean member that has already disconnected.
        return client.clean && client.closed ? null : join(client, member, granted.qos)
      }
      const answer: SubscribeDone = (thrown, result) => {
        done(thrown, result)
        deliverEarly()
      }
      listenAndJoin().then((route) => {
        // Changed in place, because aedes stores the object that it passed in.
        Object.assign(subscription, { topic: ownTopic, qos: granted.qos })
        if (!route) return answer(null, null)
        persistence.granted.add(subscription)
        joined.set(subscription, route)
        answer(null, subscription)
      }, answer)
    })
  })

  /** @returns the added route, or null if the group is full */
  const join = async (client: Client, member: Membership, qos: number): Promise<v1.Route.$Properties | null> => {
    const options = Buffer.from(client.clean ? broker.id : '')
    const route = { ...memberRoute(member), qos, options }
    const routes = cleanRoutes.get(client) ?? []
    if (client.clean && routes.push(route) === 1) cleanRoutes.set(client, routes)
    const { results } = await state.routes.add({ tenant, routes: [route] })
    const result = results?.[0]
    if (result === v1.RouteResult.ROUTE_GROUP_FULL) return null
    // The client has just joined through a broker whose clock is ahead, and must retry.
    if (result !== v1.RouteResult.ROUTE_DONE)
      throw new Error(`client ${client.id} has a newer group membership on another broker; check the brokers' clocks`)
    return route
  }

  /** Removes members whose session lacks the subscription, because their QoS 0 messages would be lost. */
  const leaveUnstored = async ({ id: client }: Client, subscriptions: readonly Subscription[]): Promise<void> => {
    if (!subscriptions.some((one) => joined.has(one))) return
    // The error does not decide: a failed write may have been applied, or an earlier one may have stored the filter.
    const session = await state.inboxes.getSession({ tenant, client })
    const stored = new Set(session.subscriptions?.map(({ filter }) => filter))
    await leave(subscriptions.flatMap((one) => (stored.has(one.topic) ? [] : (joined.get(one) ?? []))))
  }

  // The filters of one write fail with the same error, and share one clean-up.
  const cleanUps = new WeakMap<object, Promise<void>>()
  // A client is a member before its session has the subscription, which may refuse it.
  wrapHook(persistence, 'addSubscriptions', (own) => async (client, subscriptions) => {
    try {
      await own(client, subscriptions)
    } catch (thrown) {
      const cleanUp = cleanUps.get(thrown as Error) ?? leaveUnstored(client, subscriptions).catch(failed)
      cleanUps.set(thrown as Error, cleanUp)
      await cleanUp
      throw thrown
    }
  })

  // Only brokers may publish to a member's topic.
  wrapHook(broker, 'authorizePublish', (own) => (client, packet, done) => {
    if (client && isMembersTopic(packet.topic ?? ''))
      done(new Error(`${packet.topic} is reserved for shared subscriptions`))
    else own(client, packet, done)
  })

  wrapHook(broker, 'authorizeForward', (own) => (client, packet) => {
    // Safe to change in place, because aedes has copied the packet for this client.
    packet.topic = publishedTopic(packet.topic ?? '')
    return own(client, packet)
  })

  // A message is acknowledged only after each matching group has its copy.
  wrapHook(broker, 'published', (own) => (packet, client, done) => {
    const { topic = '' } = packet
    if (topic.startsWith('$') || matchedRoutes.get(packet)?.every(({ group }) => !group))
      return own(packet, client, done)
    const shared = (): void => own(packet, client, done)
    share(topic, packet, client?.id ?? '').then(shared, (error: Error) => {
      if (packet.qos) return done(error)
      // QoS 0 has no delivery guarantee.
      failed(error)
      shared()
    })
  })

  const leaveGroups = async (client: Client, members: readonly Membership[]): Promise<void> => {
    const routes = members.map(memberRoute)
    const topics = members.map((member) => membersTopic(member, member.filter))
    // Rejects if another connection has taken the session over.
    if (!client.clean) await persistence.removeSubscriptions(client, [])
    // Before the subscriptions: a route that outlived its subscription would keep taking QoS 0 messages.
    await leave(routes)
    if (!client.clean) await persistence.removeSubscriptions(client, topics)
    for (const topic of topics) listeners.afterLeave(client, topic)
  }

  broker.on('client', (client) => {
    beforeUnsubscribe(client, (filters) => {
      const members = filters.flatMap((filter) => memberOf(filter, client) ?? [])
      if (members.length === 0) return null
      const removal = Promise.resolve(leaving.get(client)).then(() => leaveGroups(client, members))
      const settled = removal.catch(() => {})
      leaving.set(client, settled)
      return removal
    })
  })

  broker.on('clientDisconnect', (client) => {
    const routes = cleanRoutes.get(client) ?? []
    void removeWithRetry(() => leave(routes))
  })

  // Messages of one tick share a look-up.
  const lookUps = new Map<string, Promise<v1.Route.$Properties[]>>()
  const lookUp = (topic: string): Promise<v1.Route.$Properties[]> => {
    if (lookUps.size === 0) queueMicrotask(() => lookUps.clear())
    const routes = lookUps.get(topic) ?? matchRoutes(state, tenant, topic)
    lookUps.set(topic, routes)
    return routes
  }

  /** The members of each matching group. */
  const groupsFor = async (topic: string, packet: Packet): Promise<Iterable<readonly v1.Route.$Properties[]>> => {
    const groups = new Map<string, v1.Route.$Properties[]>()
    for (const route of matchedRoutes.get(packet) ?? (await lookUp(topic))) {
      if (!route.group) continue
      const members = groups.get(groupName(route))
      if (members) members.push(route)
      else groups.set(groupName(route), [route])
    }
    return groups.values()
  }

  // By publisher: resolves when the copies of its last message have been dispatched. This keeps them in order.
  const dispatched = new Map<string, Promise<void>>()

  const share = async (topic: string, packet: Packet, publisher: string): Promise<void> => {
    const before = dispatched.get(publisher)
    const { promise, resolve } = withResolvers()
    dispatched.set(publisher, promise)
    try {
      const groups = await groupsFor(topic, packet)
      await before
      const copies = Array.from(groups, (members) => sendToOne(members, { topic, packet, publisher }))
      resolve()
      await Promise.all(copies)
    } finally {
      resolve()
      if (dispatched.get(publisher) === promise) dispatched.delete(publisher)
    }
  }

  const sendToOne = async (members: readonly v1.Route.$Properties[], message: SharedMessage): Promise<void> => {
    const { topic, packet, publisher } = message
    // A clean member lives only as long as its broker.
    const isAlive = ({ options }: v1.Route.$Properties): boolean => {
      const owner = brokerOf(options)
      const heartbeatMs = broker.brokers[owner] ?? 0
      // The clock may have stepped backwards.
      const silentMs = Math.abs(Date.now() - heartbeatMs)
      return owner === '' || owner === broker.id || silentMs < SUSPECT_HEARTBEATS * broker.opts.heartbeatInterval
    }
    const alive = members.filter(isAlive)
    const candidates = alive.length > 0 ? alive : members
    const id = publishIds.get(packet)
    // A retransmission must reach the member that can recognise it.
    const chosen = choose(candidates, members[0]?.ordered ? publisher : id && `${id.publisher} ${id.token}`)
    if (!chosen) return
    const { group, filter, receiver, qos, ordered } = chosen
    const member = { group: group ?? '', filter: filter ?? '', client: receiver ?? '', ordered: ordered ?? false }
    const own = membersTopic(member, topic)
    const copy = { cmd: 'publish', topic: own, payload: packet.payload ?? '', qos: Math.min(packet.qos ?? 0, qos ?? 0) }
    // The member may get further copies through other groups or a subscription of its own.
    if (id) publishIds.set(copy, { ...id, publisher: publisherName(`${id.publisher} ${groupName(chosen)}`) })
    const hasSession = brokerOf(chosen.options) === ''
    const { relied } = persistence
    if (hasSession) relied.set(own, (relied.get(own) ?? 0) + 1)
    try {
      await new Promise<void>((resolve, reject) => {
        broker.publish(copy, (error) => (error ? reject(error) : resolve()))
      })
    } catch (thrown) {
      if (isMemberRejected(thrown)) {
        failed(thrown)
        const others = members.filter((one) => one !== chosen)
        return await sendToOne(others, message)
      }
      if (!(thrown instanceof MemberGone)) throw thrown
      // A member that is still joining has no queue yet.
      const isJoining = thrown.routes.length === 0 && currentIncarnation() - (chosen.incarnation ?? 0) < JOIN_GRACE_US
      // A clean member stays: the stale routes belong to its earlier persistent session.
      if (hasSession && !isJoining) await leave([chosen])
      await leave(thrown.routes)
      const remaining = members.filter((one) => !hasSession || one !== chosen)
      await sendToOne(remaining, message)
    } finally {
      const others = (relied.get(own) ?? 0) - 1
      if (hasSession && others > 0) relied.set(own, others)
      else if (hasSession) relied.delete(own)
    }
  }
}

interface SharedMessage {
  readonly topic: string
  readonly packet: Packet
  /** Empty if the broker itself published the message. */
  readonly publisher: string
}

/**
 * The cluster accepted the message's topic but rejected the member's. Failing the publish would disconnect the
 * publisher on every retry for a fault of this member.
 */
const isMemberRejected = (thrown: unknown): boolean =>
  ((thrown as Error).cause as { readonly code?: unknown } | undefined)?.code === 'BadRequest'

const groupName = ({ ordered, group, filter }: v1.Route.$Properties): string =>
  `${ordered ? 'o' : ''}/${group}/${filter}`

/** Random without a key; otherwise by rendezvous hashing, so that a membership change moves few keys. */
function choose(members: readonly v1.Route.$Properties[], key: string | undefined): v1.Route.$Properties | undefined {
  if (key === undefined) return members[Math.floor(Math.random() * members.length)]
  const ranked = members.map((one) => [hash('sha1', `${one.receiver}\n${key}`), one] as const)
  return ranked.sort(([a], [b]) => (a < b ? -1 : 1))[0]?.[1]
}

function memberOf(filter: string, { id }: Client): Membership | null {
  const found = SHARED.exec(filter)
  if (!found) return null
  const [, ordered, group = '', plain = ''] = found
  return { group, filter: plain, client: id, ordered: ordered === 'o' }
}

/** The broker of a clean member; empty for a persistent one. */
const brokerOf = (options: Uint8Array | null | undefined): string => Buffer.from(options ?? []).toString()
