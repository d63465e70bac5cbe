/** Makes the SUBSCRIBE and UNSUBSCRIBE procedures of every supported version of aedes store and acknowledge the same filters. */
import type { EventEmitter } from 'node:events'
import { type Link, memberOf, within } from '@base-kv/mqtt-engine'
import { checkFilter, passingTopicLimits } from '@base-kv/topics'
import type { SubscribePacket, UnsubscribePacket } from 'aedes'
import type { Client, Done, Packet, SubscribeDone, Subscription } from './aedes-types.ts'
import type { PrivateBroker, PrivateClient } from './private-members.ts'
import { wrapAnsweringHook, wrapHook } from './wrap-hook.ts'

export const isListening = (client: Client, filter: string): boolean =>
  (client as PrivateClient).subscriptions[filter] !== undefined

/** As `client.unsubscribe`, which from aedes 1.3 waits for the SUBSCRIBE in progress, and so must not be awaited by one. */
export function stopListening(given: Client, filter: string, done: () => void): void {
  const client = given as PrivateClient
  const { broker, subscriptions } = client
  const held = subscriptions[filter]
  if (!held) return done()
  delete subscriptions[filter]
  broker.unsubscribe(filter, held.func, () => {
    done()
    broker.emit('unsubscribe', [filter], client)
    const payload = Buffer.from(JSON.stringify({ clientId: client.id, subs: [filter] }))
    broker.publish({ topic: `$SYS/${broker.id}/new/unsubscribes`, payload })
  })
}

/**
 * Runs a step before aedes handles the client's UNSUBSCRIBE packets and `client.unsubscribe` calls. If it rejects, the
 * request fails.
 * @param step returns null if it has nothing to do for these filters
 */
export function beforeUnsubscribe(given: Client, step: (filters: readonly string[]) => Promise<void> | null): void {
  const client = given as PrivateClient
  const own = client.unsubscribe.bind(client)
  client.unsubscribe = (request, done = () => {}) => {
    const filters = [(request as Partial<UnsubscribePacket>).unsubscriptions ?? request].flat() as string[]
    const pending = step(filters)
    if (pending) pending.then(() => own(request, done), done)
    else own(request, done)
  }
}

/** aedes sets Session Present only if it has a subscription to restore. This one is never granted. */
export const SESSION_PRESENT: Subscription = Object.freeze({ topic: '$SYS/session-present', qos: 0 })

const SUBSCRIPTION_REFUSED = 0x80
const returnCodes = new WeakMap<Subscription, number>()
const whenAuthorized = new WeakMap<Subscription, Done>()
/** The answer of `authorizeSubscribe` that aedes is being given at this moment. */
let answering: { readonly client: Client; readonly asked: Subscription; readonly topic: string | undefined } | undefined
const originals = new WeakMap<Subscription, Subscription>()
/** From 1.3, aedes passes the persistence a copy of the subscription that was authorized. */
export const originalOf = (given: Subscription): Subscription => originals.get(given) ?? given
/** Each client's latest write of subscriptions. */
export const subscriptionWrites = new WeakMap<Client, Promise<void>>()
/** An application's hook may never answer for a client that has closed. */
const CLOSED_AUTHORIZE_MS = 5_000

/**
 * Wraps the callback of `authorizeSubscribe` to record the return code for SUBACK, where aedes would repeat the requested
 * QoS. Every wrapper of that hook must use it; the outermost is called last and decides.
 */
export const recordingGrant =
  (client: Client, asked: Subscription, done: SubscribeDone): SubscribeDone =>
  (error, granted) => {
    returnCodes.set(asked, granted ? (granted.qos ?? 0) : SUBSCRIPTION_REFUSED)
    const outer = answering
    answering = { client, asked, topic: granted?.topic }
    try {
      done(error, granted)
    } finally {
      answering = outer
    }
    whenAuthorized.get(asked)?.(error)
  }

export interface SubscriptionHandlers {
  granted(client: Client, asked: Subscription, granted: Subscription): void
  subscriptionsChanged(client: Client): void
  /** The application's listeners of `subscribe` have run. aedes opens the stream of retained messages in the same tick. */
  subscribed(client: Client): void
}

export function patchSubscriptions(broker: PrivateBroker, handlers: SubscriptionHandlers): void {
  wrapAnsweringHook(broker, 'authorizeSubscribe', (own) => (client, asked, done) => {
    if (asked === SESSION_PRESENT) return recordingGrant(client, asked, done)(null, null)
    own(client, asked, (error, answer) => {
      // A hook may refuse by setting the QoS to the return code.
      const granted = answer && answer.qos > 2 ? null : answer
      if (!error && granted) handlers.granted(client, asked, granted)
      recordingGrant(client, asked, done)(error, granted)
    })
  })
  wrapHook(broker.persistence, 'addSubscriptions', (own) => (client, given, ...rest) => {
    const [only] = given
    if (!only || given.length > 1 || answering?.client !== client || answering.topic !== only.topic)
      return own(client, given, ...rest)
    originals.set(only, answering.asked)
    return own(client, [answering.asked])
  })
  wrapHook(broker.persistence, 'removeSubscriptions', (own) => (client, ...rest) => {
    const isRefusedOnResume = answering?.client === client && !client.connackSent
    return isRefusedOnResume ? Promise.resolve() : own(client, ...rest)
  })
  broker.on('subscribe', (_subscriptions, client) => handlers.subscriptionsChanged(client))
  broker.on('unsubscribe', (_filters, client) => handlers.subscriptionsChanged(client))
  const emitter = broker as unknown as EventEmitter
  const emit = emitter.emit.bind(emitter)
  emitter.emit = (event, ...args) => {
    const hasListeners = emit(event, ...args)
    if (event === 'subscribe') handlers.subscribed(args[1] as Client)
    return hasListeners
  }
}

/**
 * `shareSubscriptions` rewrites a shared subscription in place, and the application may pass the same object for other
 * clients. Its hooks never see that object, so they cannot tell it from a copy.
 */
export function copySharedSubscriptions(client: PrivateClient): void {
  const own = client.subscribe.bind(client)
  const isShared = (one: Subscription): boolean => !whenAuthorized.has(one) && memberOf(one.topic, client) !== null
  client.subscribe = (request, done) => {
    const packet = (request as Partial<SubscribePacket>).subscriptions
      ? (request as SubscribePacket)
      : { subscriptions: [request].flat() }
    const given = packet.subscriptions as Subscription[]
    if (!given.some(isShared)) return own(request, done)
    own({ ...packet, subscriptions: given.map((one) => (isShared(one) ? { ...one } : one)) } as SubscribePacket, done)
  }
}

/** The versions of aedes that remove every filter of an UNSUBSCRIBE from the store. */
const REMOVES_ALL_FILTERS = /^1\.[0-2]\./

/** Passes one client's SUBSCRIBE and UNSUBSCRIBE packets to aedes. */
export class SubscriptionRequests {
  readonly #client: PrivateClient
  readonly #link: Pick<Link, 'write'>
  /** Completes the SUBSCRIBE in progress, because aedes does not call back once the client has closed. */
  #completeClosed: (() => Promise<void>) | null = null

  constructor(client: PrivateClient, link: Pick<Link, 'write'>) {
    this.#client = client
    this.#link = link
  }

  handle(packet: Packet, done: Done): void {
    const { subscriptions, unsubscriptions } = packet as Partial<
      Omit<SubscribePacket, 'cmd'> & Omit<UnsubscribePacket, 'cmd'>
    >
    const filters = subscriptions?.map(({ topic }) => topic) ?? unsubscriptions ?? []
    const error = filters.map((filter) => checkFilter(filter, passingTopicLimits)).find(Boolean)
    if (error) done(error)
    else if (packet.cmd === 'subscribe') this.#subscribe(packet as SubscribePacket, done)
    else this.#unsubscribe(packet as UnsubscribePacket).then(() => done(), done)
  }

  /** The connection has closed. */
  closed(): void {
    void this.#completeClosed?.()
  }

  /** From 1.3, aedes removes from the store only the filters that an open connection listens to. */
  async #unsubscribe(packet: UnsubscribePacket): Promise<void> {
    const client = this.#client
    const remove = async (filters: readonly string[]): Promise<void> => {
      if (filters.length > 0 && !client.clean) await client.broker.persistence.removeSubscriptions(client, filters)
    }
    if (!REMOVES_ALL_FILTERS.test(client.broker.version))
      await remove(packet.unsubscriptions.filter((filter) => !isListening(client, filter)))
    const error = await new Promise<Error | undefined>((resolve) => client.unsubscribe(packet, resolve))
    if (error && !client.closed) throw error
    if (error) await remove(packet.unsubscriptions)
  }

  /** aedes sends no SUBACK for a request without a packet identifier. Of a repeated filter, it handles the last. */
  #subscribe({ messageId = 0, subscriptions }: SubscribePacket, done: Done): void {
    const last = new Map(subscriptions.map((one) => [one.topic, one as Subscription]))
    // Copied first, because hooks may change a subscription in place.
    const requests = subscriptions.map((one) => ({ qos: one.qos, handled: last.get(one.topic), one }))
    const client = this.#client
    let failure: Error | undefined
    const authorized = Array.from(last.values(), (one) => this.#storeIfClosed(one).then((error) => (failure ??= error)))
    this.#completeClosed = async () => {
      await within(CLOSED_AUTHORIZE_MS, Promise.all(authorized))
      await Promise.resolve(subscriptionWrites.get(client)).then(() => done(failure), done)
    }
    if (client.closed) {
      // From 1.3, aedes would drop the request.
      if (subscriptions.some(({ topic }) => topic.split('/').length > client.broker.maxTopicLevels)) return done()
      for (const one of last.values()) client.broker.authorizeSubscribe(client, one, () => {})
      return void this.#completeClosed()
    }
    client.subscribe(subscriptions, (error) => {
      if (client.closed) return
      this.#completeClosed = null
      if (error) return done(error)
      const granted = requests.map(({ qos, handled, one }) => {
        const code = (handled && returnCodes.get(handled)) ?? SUBSCRIPTION_REFUSED
        return handled === one || code === SUBSCRIPTION_REFUSED ? code : Math.min(code, qos)
      })
      this.#link.write({ cmd: 'suback', messageId, granted } as Packet, done)
    })
  }

  /**
   * From 1.3, aedes does not store a subscription that is granted after its connection has closed.
   * @returns the hook's error, if any, once it has answered
   */
  #storeIfClosed(asked: Subscription): Promise<Error | undefined> {
    const client = this.#client
    return new Promise((resolve) => {
      whenAuthorized.set(asked, (error) => {
        // A failure is reported through `subscriptionWrites`.
        if (client.closed && !client.clean) client.broker.persistence.addSubscriptions(client, [asked]).catch(() => {})
        resolve(error ?? undefined)
      })
    })
  }
}
