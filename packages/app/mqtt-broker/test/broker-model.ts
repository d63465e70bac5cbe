/** A reference model of a cluster of MQTT brokers: what each client must receive. It knows nothing of brokers or stores. */
import assert from 'node:assert/strict'

export interface Message {
  readonly topic: string
  /** Unique, unless it is empty. */
  readonly payload: string
  readonly qos: number
  readonly retain: boolean
  readonly from: string
  /** Infinity if it does not expire. */
  readonly expiresMs: number
}

export interface Subscription {
  readonly qos: number
  readonly nl: boolean
  readonly rap: boolean
  readonly rh: number
  /** 0 for none. */
  readonly id: number
}

/** A message as one client gets it. */
export interface Delivery extends Message {
  readonly ids: readonly number[]
}

export interface Connect {
  readonly cleanStart: boolean
  readonly expiryMs: number
  readonly will: { readonly message: Message; readonly delayMs: number } | null
}

interface Session {
  readonly subscriptions: Map<string, Subscription>
  /** What the client has yet to receive. */
  queue: Delivery[]
  expiryMs: number
  /** Null while the client is connected. */
  endsMs: number | null
  will: Connect['will']
  willDueMs: number
}

/** A message that exactly one member of a group gets. */
interface Job {
  /** The members that may still get it. */
  readonly copies: Map<Session, Delivery>
  /** It may have gone to a member that can never receive it. */
  mayBeLost: boolean
}

const SHARED = /^\$share\/\w+\//
const matches = (filter: string, topic: string): boolean =>
  new RegExp(`^${filter.replace(SHARED, '').replaceAll('+', '[^/]*').replace('/#', '(/.*)?')}$`).test(topic)

/** Times are those of `Date.now()`. A topic must match either plain filters or one group. */
export class BrokerModel {
  readonly #sessions = new Map<string, Session>()
  readonly #retained = new Map<string, Message>()
  /** By payload. */
  readonly #jobs = new Map<string, Job>()

  /** The times at which the outcome of a step may change. */
  get deadlines(): number[] {
    const sessions = [...this.#sessions.values()]
    const shared = [...this.#jobs.values()].flatMap(({ copies }) => [...copies.values()])
    const messages = [...this.#retained.values(), ...sessions.flatMap(({ queue }) => queue), ...shared]
    return [
      ...sessions.flatMap(({ endsMs, willDueMs }) => [endsMs ?? Infinity, willDueMs]),
      ...messages.map(({ expiresMs }) => expiresMs),
    ]
  }

  /** @returns Session Present */
  connect(client: string, { cleanStart, expiryMs, will }: Connect): boolean {
    if (this.#sessions.get(client)?.endsMs === null) this.disconnect(client, { keepsWill: true })
    if (cleanStart) this.#end(client)
    const earlier = this.#sessions.get(client)
    const subscriptions = earlier?.subscriptions ?? new Map()
    const queue = earlier?.queue.filter(({ expiresMs }) => expiresMs > Date.now()) ?? []
    const session = { subscriptions, queue, expiryMs, endsMs: null, will, willDueMs: Infinity }
    this.#sessions.set(client, Object.assign(earlier ?? {}, session))
    return earlier !== undefined
  }

  /** @param detectionMs how long the brokers take at least to notice it */
  disconnect(client: string, { keepsWill = false, expiryMs = null as number | null, detectionMs = 0 }): void {
    const session = this.#sessions.get(client)!
    const lifeMs = expiryMs ?? session.expiryMs
    session.endsMs = Date.now() + Math.max(lifeMs, detectionMs)
    if (!keepsWill) session.will = null
    if (session.will)
      session.willDueMs = Math.min(Date.now() + Math.max(session.will.delayMs, detectionMs), session.endsMs)
    this.passTime()
  }

  subscribe(client: string, filter: string, subscription: Subscription): void {
    const { subscriptions, queue } = this.#sessions.get(client)!
    const getsRetained = subscription.rh === 0 || (subscription.rh === 1 && !subscriptions.has(filter))
    subscriptions.set(filter, subscription)
    if (!getsRetained || SHARED.test(filter)) return
    for (const message of this.#retained.values()) {
      if (!matches(filter, message.topic) || message.expiresMs <= Date.now()) continue
      if (subscription.nl && message.from === client) continue
      const overlapping = [...subscriptions].filter(([other]) => matches(other, message.topic))
      const { qos } = deliveryOf(
        message,
        overlapping.map(([, one]) => one),
      )
      queue.push({ ...deliveryOf(message, [subscription]), qos, retain: true })
    }
  }

  unsubscribe(client: string, filter: string): void {
    this.#sessions.get(client)!.subscriptions.delete(filter)
  }

  publish(message: Message): void {
    if (message.retain && message.payload) this.#retained.set(message.topic, message)
    else if (message.retain) this.#retained.delete(message.topic)
    const job: Job = { copies: new Map(), mayBeLost: false }
    for (const [client, session] of this.#sessions) {
      const matching = [...session.subscriptions].filter(
        ([filter, { nl }]) => matches(filter, message.topic) && !(nl && message.from === client),
      )
      if (matching.length === 0) continue
      const delivery = deliveryOf(
        message,
        matching.map(([, one]) => one),
      )
      const isShared = matching.some(([filter]) => SHARED.test(filter))
      if (session.endsMs !== null && delivery.qos === 0) job.mayBeLost ||= isShared
      else if (isShared) job.copies.set(session, delivery)
      else session.queue.push(delivery)
    }
    if (job.copies.size > 0) this.#jobs.set(message.payload, job)
  }

  /** Publishes the wills that are due, and ends the sessions that have expired. */
  passTime(): void {
    for (const [client, session] of this.#sessions) {
      if (session.willDueMs <= Date.now()) this.#publishWill(session)
      if ((session.endsMs ?? Infinity) <= Date.now()) this.#end(client)
    }
  }

  /** Removes and returns what a connected client must have got. @param payloads what it got, which settles groups' choices */
  takeDeliveries(client: string, payloads: readonly string[]): Delivery[] {
    const session = this.#sessions.get(client)!
    const deliveries = session.queue.splice(0)
    for (const [payload, { copies }] of this.#jobs) {
      const copy = copies.get(session)
      copies.delete(session)
      if (!copy || !payloads.includes(payload)) continue
      deliveries.push(copy)
      this.#jobs.delete(payload)
    }
    return deliveries
  }

  /** Call it after `takeDeliveries` for all connected clients. */
  checkGroups(): void {
    for (const [payload, { copies, mayBeLost }] of this.#jobs) {
      const hasExpired = [...copies.values()].some(({ expiresMs }) => expiresMs <= Date.now())
      assert.ok(copies.size > 0 || mayBeLost, `no member of the group got ${payload}`)
      if (copies.size === 0 || hasExpired) this.#jobs.delete(payload)
    }
  }

  #publishWill(session: Session): void {
    const { will } = session
    Object.assign(session, { will: null, willDueMs: Infinity })
    if (will) this.publish(will.message)
  }

  #end(client: string): void {
    const session = this.#sessions.get(client)
    if (!session) return
    this.#sessions.delete(client)
    this.#publishWill(session)
    for (const job of this.#jobs.values()) if (job.copies.delete(session)) job.mayBeLost = true
  }
}

/** One copy for all matching subscriptions. */
const deliveryOf = (message: Message, matching: readonly Subscription[]): Delivery => ({
  ...message,
  qos: Math.min(message.qos, Math.max(...matching.map(({ qos }) => qos))),
  retain: message.retain && matching.some(({ rap }) => rap),
  ids: matching.flatMap(({ id }) => id || []),
})
