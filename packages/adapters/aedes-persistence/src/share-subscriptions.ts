/** Turns aedes's SUBSCRIBE and UNSUBSCRIBE of `$share/…` filters into memberships. The engine distributes the messages. */
import { isMembersTopic, membershipOf } from '@base-kv/state-client'
import { GroupMembers, memberOf, privateFilter, type Route } from '@base-kv/mqtt-engine'
import type { Aedes } from 'aedes'
import { destroyedBrokers, engines, reportFailure, sharingBrokers } from './aedes-internals.ts'
import type { AedesPersistence } from './aedes-persistence.ts'
import { beforeUnsubscribe, originalOf, recordingGrant } from './aedes-subscriptions.ts'
import type { Client, Packet, SubscribeDone, SubscribingBroker, Subscription } from './aedes-types.ts'
import { type ListeningBroker, MemberListeners } from './member-listeners.ts'
import { wrapHook } from './wrap-hook.ts'

/** The members of an aedes broker that shared subscriptions rely on. */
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

/**
 * Enables shared subscriptions. Each message goes to one subscriber of `$share/GROUP/FILTER`; with
 * `$oshare/GROUP/FILTER`, all messages of a publisher go to the same one. Call it on every broker before accepting clients.
 */
export function shareSubscriptions(aedes: Aedes | SharingBroker, persistence: AedesPersistence): void {
  const broker = aedes as SharingBroker
  const { tenant, state } = persistence
  const failed = (error: unknown): void => reportFailure(broker, error)
  const members = new GroupMembers(broker.id, {
    tenant,
    state,
    failed,
    departures: () => engines.get(broker)?.departures,
    isClosed: () => broker.closed || destroyedBrokers.has(broker),
    unsubscribe: (client, filters) => persistence.removeSubscriptions(client, filters),
  })
  // Each client's pending removal from groups, for which a new join must wait.
  const leaving = new WeakMap<Client, Promise<void>>()
  // The route added for each subscription, to be removed if the subscription is not stored.
  const joined = new WeakMap<Subscription, Route>()
  const listeners = new MemberListeners(broker)

  sharingBrokers.add(broker)

  wrapHook(broker, 'authorizeSubscribe', (own) => (client, subscription, callback) => {
    const done = recordingGrant(client, subscription, callback)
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
      const ownTopic = privateFilter(member)
      let deliverEarly = (): void => {}
      const listenAndJoin = async (): Promise<Route | null> => {
        await leaving.get(client)
        deliverEarly = await listeners.beforeJoin(client, ownTopic)
        return members.join(client, member, granted.qos)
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

  // The filters of one write fail with the same error, and share one clean-up.
  const cleanUps = new WeakMap<object, Promise<void>>()
  // A client is a member before its session has the subscription, which may refuse it.
  wrapHook(persistence, 'addSubscriptions', (own) => async (client, subscriptions) => {
    try {
      await own(client, subscriptions)
    } catch (thrown) {
      const routes = new Map<string, Route>()
      for (const one of subscriptions.map(originalOf))
        if (joined.has(one)) routes.set(one.topic, joined.get(one) as Route)
      const cleanUp = cleanUps.get(thrown as Error) ?? members.leaveUnstored(client, routes).catch(failed)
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

  broker.on('client', (client) => {
    beforeUnsubscribe(client, (filters) => {
      const left = filters.flatMap((filter) => memberOf(filter, client) ?? [])
      if (left.length === 0) return null
      const removal = Promise.resolve(leaving.get(client)).then(async () => {
        await members.leave(client, left)
        for (const member of left) listeners.afterLeave(client, privateFilter(member))
      })
      const settled = removal.catch(() => {})
      leaving.set(client, settled)
      return removal
    })
  })

  broker.on('clientDisconnect', (client) => members.disconnected(client))
}
