/**
 * Shared subscriptions, which aedes lacks. Each member is a route of its group and subscribes to a private topic
 * (shared-topic.ts in broker-state). The publisher's broker republishes a message on one member's topic, from where it
 * is queued and delivered like any other.
 */
import { hash } from 'node:crypto'
import { withResolvers } from '@base-kv/base'
import {
  allPages,
  isMembersTopic,
  type Membership,
  memberRoute,
  membershipOf,
  membersTopic,
  publishedTopic,
  STAMPS_A_MS,
  stampOfNow,
} from '@base-kv/broker-state'
import { v1 } from '@base-kv/protocol'
import type { Aedes } from 'aedes'
import { beforeUnsubscribe, recordingGrant, wrapHook } from './aedes-internals.ts'
import type { AedesPersistence } from './aedes-persistence.ts'
import type { Client, Packet, SubscribeDone, SubscribingBroker, Subscription } from './aedes-types.ts'
import { matchRoutes } from './enqueue.ts'
import { type ListeningBroker, MemberListeners } from './member-listeners.ts'
import { matchedRoutes, MemberGone, publishIds } from './publish-context.ts'
import { publisherName } from './receipts.ts'
import { untilAnswered } from './until-answered.ts'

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

/** A broker that was not heard for so many heartbeats is not relied on, though it may be there. */
const HEARTBEATS = 1.5
/** A minute, as `stampOfNow` counts: after that whoever has joined has a queue. */
const JOINING_STAMPS = 60_000 * STAMPS_A_MS
const SHARED = /^\$(o?)share\/([^/+#]+)\/(.+)$/

/**
 * Enables shared subscriptions. Each message goes to one subscriber of `$share/GROUP/FILTER`; with
 * `$oshare/GROUP/FILTER`, all messages of a publisher go to the same one. Call it on every broker before accepting clients.
 */
export function shareSubscriptions(aedes: Aedes | SharingBroker, persistence: AedesPersistence): void {
  const broker = aedes as SharingBroker
  const { tenant, state } = persistence
  const failed = (error: unknown): void => void broker.emit('error', error)
  // Of clients without a session, connected here; as they were added, so that nothing goes that came later, elsewhere.
  const passing = new WeakMap<Client, v1.Route.$Properties[]>()
  // Groups that a client is leaving: who joins again at once does so behind that.
  const leaving = new WeakMap<Client, Promise<void>>()
  // What each of these has added, until it is kept.
  const joined = new WeakMap<Subscription, v1.Route.$Properties>()
  const listeners = new MemberListeners(broker)

  const leave = async (routes: readonly v1.Route.$Properties[]): Promise<void> => {
    if (routes.length > 0) await state.routes.remove({ tenant, routes: [...routes] })
  }

  /** Whoever has gone, and is chosen all the same, takes along what the others should have had: so that is not given up. */
  const surely = async (remove: () => Promise<void>): Promise<void> => {
    const isWanted = (thrown: unknown): boolean => {
      failed(thrown)
      return !broker.closed
    }
    await untilAnswered(remove, isWanted).catch(() => {})
  }

  const since = stampOfNow()
  /** Clients without a session that an earlier run of this broker took with it. */
  const forgetFormer = async (): Promise<void> => {
    for await (const { routes } of allPages((from) => state.routes.list({ tenant, from }))) {
      const isFormer = ({ group, options, incarnation }: v1.Route.$Properties): boolean =>
        Boolean(group) && homeOf(options) === broker.id && (incarnation ?? 0) < since
      await leave((routes ?? []).filter(isFormer))
    }
  }
  void surely(forgetFormer)

  wrapHook(broker, 'authorizeSubscribe', (own) => (client, subscription, callback) => {
    const done = recordingGrant(subscription, callback)
    const { topic } = subscription
    // Of a session that goes on: stored as it was subscribed to.
    const before = membershipOf(client.id, topic)
    const member = before ?? memberOf(topic, client)
    // What another member gets is not for this one.
    if (member === null && isMembersTopic(topic)) return done(null, null)
    if (member === null) return own(client, subscription, done)
    // Whoever may not read something may not read it in a group either.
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
        // In place: what aedes stores is what it was given.
        Object.assign(subscription, { topic: ownTopic, qos: granted.qos })
        if (!route) return answer(null, null)
        persistence.granted.add(subscription)
        joined.set(subscription, route)
        answer(null, subscription)
      }, answer)
    })
  })

  /** @returns what it has added; null when the group is full */
  const join = async (client: Client, member: Membership, qos: number): Promise<v1.Route.$Properties | null> => {
    const options = Buffer.from(client.clean ? broker.id : '')
    const route = { ...memberRoute(member), qos, options }
    const routes = passing.get(client) ?? []
    if (client.clean && routes.push(route) === 1) passing.set(client, routes)
    const { results } = await state.routes.add({ tenant, routes: [route] })
    const result = results?.[0]
    if (result === v1.RouteResult.ROUTE_GROUP_FULL) return null
    // It was elsewhere just now, by a clock that is ahead of this one: it has to try again.
    if (result !== v1.RouteResult.ROUTE_DONE)
      throw new Error(`client ${client.id} has a newer group membership on another broker; check the brokers' clocks`)
    return route
  }

  /** Members of which their session knows nothing: what they are given at quality 0 would be lost. */
  const leaveUnkept = async ({ id: client }: Client, subscriptions: readonly Subscription[]): Promise<void> => {
    if (!subscriptions.some((one) => joined.has(one))) return
    // Not by the error: a call that failed may have been done, and an earlier one may have kept the same.
    const session = await state.inboxes.getSession({ tenant, client })
    const kept = new Set(session.subscriptions?.map(({ filter }) => filter))
    await leave(subscriptions.flatMap((one) => (kept.has(one.topic) ? [] : (joined.get(one) ?? []))))
  }

  // The filters of one write fail with the same error, and share one clean-up.
  const cleanUps = new WeakMap<object, Promise<void>>()
  // A client is a member before its session has the subscription, which may refuse it.
  wrapHook(persistence, 'addSubscriptions', (own) => async (client, subscriptions) => {
    try {
      await own(client, subscriptions)
    } catch (thrown) {
      const cleanUp = cleanUps.get(thrown as Error) ?? leaveUnkept(client, subscriptions).catch(failed)
      cleanUps.set(thrown as Error, cleanUp)
      await cleanUp
      throw thrown
    }
  })

  // What a member gets comes from brokers alone.
  wrapHook(broker, 'authorizePublish', (own) => (client, packet, done) => {
    if (client && isMembersTopic(packet.topic ?? ''))
      done(new Error(`${packet.topic} is reserved for shared subscriptions`))
    else own(client, packet, done)
  })

  wrapHook(broker, 'authorizeForward', (own) => (client, packet) => {
    // In place: aedes has made this one for this client.
    packet.topic = publishedTopic(packet.topic ?? '')
    return own(client, packet)
  })

  // A message is published, and confirmed, once the groups have it too.
  wrapHook(broker, 'published', (own) => (packet, client, done) => {
    const { topic = '' } = packet
    if (topic.startsWith('$') || matchedRoutes.get(packet)?.every(({ group }) => !group))
      return own(packet, client, done)
    const shared = (): void => own(packet, client, done)
    share(topic, packet, client?.id ?? '').then(shared, (error: Error) => {
      if (packet.qos) return done(error)
      // Nobody was promised that it would arrive.
      failed(error)
      shared()
    })
  })

  const resign = async (client: Client, members: readonly Membership[]): Promise<void> => {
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
      const resigned = Promise.resolve(leaving.get(client)).then(() => resign(client, members))
      const settled = resigned.catch(() => {})
      leaving.set(client, settled)
      return resigned
    })
  })

  broker.on('clientDisconnect', (client) => {
    const routes = passing.get(client) ?? []
    void surely(() => leave(routes))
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

  // By publisher: when the groups of its last message were given it. What is published first is given first.
  const given = new Map<string, Promise<void>>()

  const share = async (topic: string, packet: Packet, publisher: string): Promise<void> => {
    const before = given.get(publisher)
    const { promise, resolve } = withResolvers()
    given.set(publisher, promise)
    try {
      const groups = await groupsFor(topic, packet)
      await before
      const copies = Array.from(groups, (members) => giveToOne(members, { topic, packet, publisher }))
      resolve()
      await Promise.all(copies)
    } finally {
      resolve()
      if (given.get(publisher) === promise) given.delete(publisher)
    }
  }

  const giveToOne = async (members: readonly v1.Route.$Properties[], message: SharedMessage): Promise<void> => {
    const { topic, packet, publisher } = message
    // A client without a session is there only as long as its broker is.
    const isThere = ({ options }: v1.Route.$Properties): boolean => {
      const home = homeOf(options)
      const heardMs = broker.brokers[home] ?? 0
      // A clock may have been put back since.
      const silentMs = Math.abs(Date.now() - heardMs)
      return home === '' || home === broker.id || silentMs < HEARTBEATS * broker.opts.heartbeatInterval
    }
    const there = members.filter(isThere)
    const candidates = there.length > 0 ? there : members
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
    const hasSession = homeOf(chosen.options) === ''
    const { relied } = persistence
    if (hasSession) relied.set(own, (relied.get(own) ?? 0) + 1)
    try {
      await new Promise<void>((resolve, reject) => {
        broker.publish(copy, (error) => (error ? reject(error) : resolve()))
      })
    } catch (thrown) {
      if (isUnreachable(thrown)) {
        failed(thrown)
        const others = members.filter((one) => one !== chosen)
        return await giveToOne(others, message)
      }
      if (!(thrown instanceof MemberGone)) throw thrown
      // One that is joining just now has no queue yet.
      const isJoining = thrown.routes.length === 0 && stampOfNow() - (chosen.incarnation ?? 0) < JOINING_STAMPS
      // Without a session it is there, and its former one has left routes.
      if (hasSession && !isJoining) await leave([chosen])
      await leave(thrown.routes)
      const left = members.filter((one) => !hasSession || one !== chosen)
      await giveToOne(left, message)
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
  /** Empty: the broker itself. */
  readonly publisher: string
}

/**
 * The topic of the message was taken, that of the member was not. It is the fault of this member: whoever publishes would be
 * disconnected for it, again and again.
 */
const isUnreachable = (thrown: unknown): boolean =>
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
  const [, ordered, group = '', wanted = ''] = found
  return { group, filter: wanted, client: id, ordered: ordered === 'o' }
}

/** The broker with which a member goes; empty when it has a session. */
const homeOf = (options: Uint8Array | null | undefined): string => Buffer.from(options ?? []).toString()
