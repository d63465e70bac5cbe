/** One client connection: dispatches its packets, and checks that it still owns its session. */
import type { Semaphore } from '@base-kv/base'
import type { Readable } from 'node:stream'
import { type Inboxes, publishedTopic } from '@base-kv/state-client'
import { matches } from '@base-kv/topics'
import type { Link } from '../host.ts'
import type { LinkPacket, LivePacket, Packet } from '../packets/packet.ts'
import { Reason, reasonError, violation } from '../packets/reasons.ts'
import { ExchangeRecord } from '../delivery/exchange-record.ts'
import { Inbound, type InboundDeps } from '../publishing/inbound.ts'
import { Outbound, type OutboundDeps } from '../delivery/outbound.ts'
import { checkOwned, SessionLost } from './owned-session.ts'
import { LocalReceipts, StoredReceipts } from '../publishing/receipts.ts'
import type { Backlog } from '../delivery/send-buffer.ts'
import type { AttachedSession } from './session-life.ts'
import { StoredQueue } from '../delivery/stored-queue.ts'
import { within } from '../within.ts'

/** How long QoS 0 messages wait for the ownership check, so that they keep flowing without a quorum. */
const VERIFY_MS = 1_000
/** How long other messages wait for the retained messages of a new subscription. */
const RETAINED_MS = 5_000
/** PINGRESP and PUBREL packets that may wait for a client that does not read. More than it has identifiers. */
const REPLIES_MAX = 100_000

export interface ConnectionDeps extends InboundDeps, OutboundDeps {
  readonly inboxes: Inboxes
  readonly throttle: Semaphore
}

export class Connection {
  readonly link: Link
  readonly #deps: ConnectionDeps
  readonly #inbound: Inbound
  readonly #closed = Promise.withResolvers<Packet | null>()
  #session: AttachedSession | null = null
  #outbound: Outbound | null = null
  /** Packets that arrived before CONNACK. */
  #early: Packet[] | null = []
  #isRestored = false
  #hasDisconnected = false
  /**
   * A clean client has sent everything and left before CONNACK. Its messages need no session, so they are published even if
   * its next connection has taken that over meanwhile.
   */
  #hasLeftEarly = false
  #hasWill = true
  #retainedSent: Promise<unknown> = Promise.resolve()
  #unsentReplies = 0
  /** A violation that followed early packets, which take effect first. */
  #earlyViolation: Error | null = null

  constructor(link: Link, deps: ConnectionDeps) {
    const { broker } = deps
    this.link = link
    this.#deps = deps
    this.#inbound = new Inbound(link, deps)
    link.intercept({
      packet: (packet) => {
        if (this.#hasDisconnected) return
        this.#hasDisconnected = packet.cmd === 'disconnect'
        // In MQTT 5, only a normal disconnection discards the will.
        if (this.#hasDisconnected && !packet.reasonCode) this.discardWill()
        link.refreshKeepAlive()
        if (!this.#early) this.#dispatch(packet)
        else if (this.#early.push(packet) > broker.earlyPacketsMax && !this.#session)
          link.fail(reasonError(Reason.quotaExceeded, 'Client queue limit reached'))
        else if (this.#early.length > broker.earlyPacketsMax) link.pause()
      },
      malformed: (error) => this.#refuse(error),
      mayStall: () => this.#outbound?.mayStall ?? true,
      closed: (will) => {
        this.#outbound?.close()
        this.#closed.resolve(this.#hasWill ? will : null)
      },
    })
  }

  get session(): AttachedSession | null {
    return this.#session
  }

  get isStarted(): boolean {
    return this.#early === null
  }

  attach(session: AttachedSession): void {
    this.#session = session
    const { owned, isClean, recorded, queue } = session
    const { inboxes, throttle, memory } = this.#deps
    const stored = isClean
      ? null
      : {
          queue: new StoredQueue(owned, { inboxes, throttle }),
          attached: queue,
          record: new ExchangeRecord(owned, recorded, { inboxes, memory, link: this.link }),
        }
    this.#outbound = new Outbound(this.link, stored, this.#deps)
  }

  /** The session as it was attached. Returned once, to the host, which restores the subscriptions. */
  restore(): AttachedSession | null {
    if (this.#isRestored || !this.#session) return null
    this.#isRestored = true
    return this.#session
  }

  /**
   * Call it before `start` if the client has lost groups. Their unsent jobs move even if they are still allowed, because
   * without the subscription no scan would find them after a further change of the rules.
   * @param filters the member's private filters
   */
  async passOnJobs(filters: readonly string[]): Promise<void> {
    const { broker, jobs } = this.#deps
    const isDenied = (topic: string, wasSent: boolean): boolean =>
      broker.access?.mayReceive(this.link.client, publishedTopic(topic)) === false ||
      (!wasSent && filters.some((filter) => matches(filter.split('/'), topic.split('/'))))
    if (this.#session) await jobs.moveDenied(this.#session.owned, isDenied)
  }

  /** Called after CONNACK. Resolves when the first page of the backlog is sent. */
  async start(): Promise<void> {
    const session = this.#session
    const outbound = this.#outbound
    const early = this.#early
    if (!session || !outbound || !early) return
    this.#early = null
    this.#hasLeftEarly = session.isClean && (this.#hasDisconnected || Boolean(this.link.isLingering))
    outbound.subscriptions.restored(session.subscriptions.map(({ filter }) => filter ?? ''))
    outbound.resend(session.recorded.exchanges)
    outbound.resume()
    for (const packet of early) this.#dispatch(packet)
    this.#inbound.start({
      receipts: session.isClean ? new LocalReceipts() : new StoredReceipts(session.owned, this.#deps.inboxes),
      verify: (isRequired) => this.#verify(isRequired).catch(this.#throwUnlessLeftEarly),
      changeSubscriptions: (packet) => this.#changeSubscriptions(packet, outbound).catch(this.#throwUnlessLeftEarly),
      disconnect: async () => {
        await outbound.finish()
        this.link.close()
      },
    })
    if (this.#earlyViolation) this.#refuse(this.#earlyViolation)
    await outbound.sender?.settled()
  }

  /** Resolves when the connection has closed and its work is done, with the will to publish. */
  async ended(): Promise<Packet | null> {
    const will = await this.#closed.promise
    await Promise.all([this.#inbound.idle(), this.#outbound?.finish()])
    return will
  }

  /** See `Outbound.unfinishedJobs`. */
  get unfinishedJobs(): readonly LivePacket[] {
    return this.#outbound?.unfinishedJobs ?? []
  }

  /** Messages that the client has not acknowledged, and those that wait in this broker to be sent. */
  get backlog(): Backlog {
    return this.#outbound?.backlog ?? { inFlight: 0, buffered: 0 }
  }

  /** The messages in the session's queue that have not been sent, as far as this broker knows. */
  get queued(): number {
    const ahead = this.#outbound?.sender?.ahead
    return ahead ? Math.max(0, ahead.end - ahead.next) : 0
  }

  /** Reads the queue again, and closes the connection if it has lost its session. Never rejects. */
  async recheck(): Promise<void> {
    this.#outbound?.sender?.wake()
    await this.#verify(false).catch((lost: Error) => this.link.close(lost))
  }

  discardWill(): void {
    this.#hasWill = false
  }

  /** See `Outbound.deliverLive`. */
  deliverLive(packet: LivePacket): void {
    this.#outbound?.deliverLive(packet)
  }

  /** See `Outbound.deliver`. */
  deliver(packet: LivePacket, atQos0: boolean, done: () => void): void {
    if (this.#outbound) this.#outbound.deliver(packet, atQos0, done)
    else done()
  }

  subscriptionsChanged(): void {
    this.#outbound?.subscriptions.invalidate()
  }

  sendRetained(filters: readonly string[]): void {
    this.#retainedSent = this.#outbound?.retained.subscribed(filters) ?? Promise.resolve()
  }

  /** Like `sendRetained`, for a stream that the host sends. */
  sendingRetained(stream: Readable): void {
    this.#retainedSent = new Promise((resolve) => void stream.once('close', () => setImmediate(resolve)))
  }

  #dispatch(packet: LinkPacket): void {
    switch (packet.cmd) {
      case 'publish':
      case 'pubrel':
      case 'subscribe':
      case 'unsubscribe':
        return this.#inbound.add(packet)
      case 'disconnect':
        // A message that is taken from the queue now would count as sent.
        this.#outbound?.sender?.pause()
        return this.#inbound.add(packet)
      case 'puback':
      case 'pubrec':
      case 'pubcomp':
        this.link.refreshDrainTimeout()
        return this.#reply(this.#outbound?.acknowledge(packet))
      case 'pingreq':
        this.#deps.broker.pinged?.(packet, this.link.client)
        return this.#reply({ cmd: 'pingresp' })
      default:
        this.link.fail(violation(`unexpected ${packet.cmd} packet`))
    }
  }

  #reply(packet: Packet | null | undefined): void {
    if (!packet) return
    if (++this.#unsentReplies > REPLIES_MAX)
      this.link.fail(reasonError(Reason.quotaExceeded, 'the client sends requests but does not read'))
    else this.link.write(packet, () => this.#unsentReplies--)
  }

  /** Earlier messages are acknowledged first, or the client would retransmit them on every attempt. */
  #refuse(error: Error): void {
    this.link.pause()
    if (this.#early?.length) this.#earlyViolation = error
    else void this.#inbound.idle().then(() => this.link.fail(error))
  }

  readonly #throwUnlessLeftEarly = (thrown: unknown): void => {
    if (!(this.#hasLeftEarly && thrown instanceof SessionLost)) throw thrown
  }

  async #verify(isRequired: boolean): Promise<void> {
    const owned = this.#session?.owned
    if (!owned) return
    // The cheapest linearizable read that compares the session version.
    const check = this.#deps.inboxes.getIncoming(owned).then((reply) => checkOwned(owned, reply))
    try {
      await (isRequired ? check : within(VERIFY_MS, check))
    } catch (thrown) {
      if (isRequired || thrown instanceof SessionLost) throw thrown
    }
  }

  /** Delivery pauses meanwhile, so that retained messages come first unless they take long. */
  async #changeSubscriptions(packet: Packet, outbound: Outbound): Promise<void> {
    await (outbound.sender?.settled() ?? this.#verify(false))
    const { client } = this.link
    if (client.closed && client.clean) return
    outbound.pause()
    await new Promise<void>((resolve, reject) => {
      this.link.changeSubscriptions(packet, (error) => (error ? reject(error) : resolve()))
    })
    if (client.closed) return
    await within(RETAINED_MS, this.#retainedSent)
    outbound.resume()
  }
}
