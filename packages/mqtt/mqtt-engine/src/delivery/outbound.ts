/** Sends messages to one client: from its queue if it has one and the QoS is above 0, otherwise directly. */
import { isMembersTopic, publishedTopic, QUEUED_ID_MAX, recordToken, type SeenTokens } from '@base-kv/state-client'
import { checkAcknowledgement } from '../packets/acknowledgements.ts'
import type { ExchangeRecord } from './exchange-record.ts'
import type { Host, Link } from '../host.ts'
import type { JobHandover } from '../groups/job-handover.ts'
import type { LinkPacket, LivePacket, Packet } from '../packets/packet.ts'
import {
  BURST_BYTES_MAX,
  BURST_MESSAGES_MAX,
  MemoryAccount,
  type MessageMemory,
  type MemoryHolder,
  UNSENT_BYTES_MAX,
} from './message-memory.ts'
import { QueuedCopies } from '../packets/queued-copies.ts'
import { QueueSender } from './queue-sender.ts'
import { Reason, reasonError } from '../packets/reasons.ts'
import type { RetainedMessages } from '../retained/retained-messages.ts'
import { NO_MESSAGE, RetainedSender } from '../retained/retained-sender.ts'
import { RetainedVersions, type VersionsMark } from '../retained/retained-versions.ts'
import { type Backlog, SendBuffer } from './send-buffer.ts'
import type { AttachedQueue } from '../sessions/session-life.ts'
import { fetchedOf, type StoredQueue } from './stored-queue.ts'
import { type Match, SubscriptionIndex } from './subscription-index.ts'

/** Publishers whose live QoS 2 messages are deduplicated. */
const PUBLISHERS_MAX = 1_024
/** Topics whose retained version a persistent session remembers. */
const SESSION_TOPICS = 2_048

export interface OutboundDeps {
  readonly broker: Host
  readonly memory: MessageMemory
  readonly jobs: JobHandover
  readonly retained: RetainedMessages
  /** Shared by the clean sessions, which all get live messages in the order of their arrival. */
  readonly liveVersions: RetainedVersions
}

/** Where a persistent session keeps its deliveries. */
export interface StoredDeliveries {
  readonly queue: StoredQueue
  readonly attached: AttachedQueue
  readonly record: ExchangeRecord
}

export class Outbound implements MemoryHolder {
  /** After the close: the messages of shared subscriptions that are unfinished, and that no session has stored. */
  unfinishedJobs: LivePacket[] = []
  readonly subscriptions: SubscriptionIndex
  /** Null for a clean session. */
  readonly sender: QueueSender | null
  readonly retained: RetainedSender
  readonly #deps: OutboundDeps
  readonly #link: Link
  readonly #buffer: SendBuffer
  /** Of the persistent session. */
  readonly #incarnation: number | undefined
  /** The messages of the send buffer, and the deferred ones. */
  readonly #unsent: MemoryAccount
  /** The message that the socket has not taken completely. */
  readonly #writing: MemoryAccount
  readonly #record: ExchangeRecord | null
  readonly #versions: RetainedVersions
  /** When a retained message first overtook the messages that are waiting in the queue. */
  #overtaken: VersionsMark | null = null
  #previous: Pick<Packet, 'brokerId' | 'brokerCounter'> = {}
  readonly #seen = new Map<string, SeenTokens>()
  /** Live messages that wait while delivery is paused, as it is until CONNACK. */
  #deferred: (readonly [LivePacket, atQos0: boolean])[] | null = []

  constructor(link: Link, stored: StoredDeliveries | null, deps: OutboundDeps) {
    const { broker, memory } = deps
    this.#deps = deps
    this.#link = link
    this.#unsent = new MemoryAccount(memory)
    this.#writing = new MemoryAccount(memory, { isWriting: true })
    this.#incarnation = stored?.attached.incarnation
    this.subscriptions = new SubscriptionIndex(link)
    const record = (this.#record = stored?.record ?? null)
    this.#versions = stored ? new RetainedVersions(SESSION_TOPICS) : deps.liveVersions
    const isTaken = (id: number): boolean => Boolean(this.sender?.exchangeOf(id))
    const expired = (id: number): void => this.sender?.discard(id)
    const grantedQos = (packet: Packet): number | undefined => this.subscriptions.find(packet)?.qos
    const buffer = (this.#buffer = new SendBuffer(stored ? QUEUED_ID_MAX + 1 : 1, {
      link,
      record,
      memory: this.#unsent,
      writing: this.#writing,
      isTaken,
      expired,
      allWritten: () => this.sender?.schedule(),
      grantedQos,
    }))
    this.sender =
      stored &&
      new QueueSender({
        broker,
        link,
        memory,
        ...stored,
        grantedQos,
        prepare: (packet, isResent) => this.#prepareQueued(packet, isResent),
        send: (packet) => buffer.add(packet),
        free: (ids) => buffer.free(ids),
        isUnwritten: (id) => buffer.isUnwritten(id),
        receiveMax: () => (buffer.hasUnwritten ? 0 : link.receiveMax - buffer.unqueuedInFlight),
        passOn: (job) => deps.jobs.afterRefusal(link.client.id, this.#refused(job)),
      })
    this.retained = new RetainedSender({
      broker,
      link,
      messages: deps.retained,
      room: () => buffer.room(),
      hasBacklog: () => this.sender?.hasBacklog ?? false,
      isSubscribed: (topic) => Boolean(this.subscriptions.find({ topic })),
      send: (packet, version) => this.#sendRetained(packet, version),
    })
    if (link.client.closed) this.#releaseMemory()
    else memory.addHolder(this)
  }

  get backlog(): Backlog {
    const { inFlight, buffered } = this.#buffer.backlog
    return { inFlight, buffered: buffered + (this.#deferred?.length ?? 0) }
  }

  /** Continues the exchanges that an earlier connection has recorded. */
  resend(exchanges: readonly LinkPacket[]): void {
    for (const one of exchanges) {
      const { cmd, messageId = 0, qos = 0, topic = '', properties } = one
      const packet = cmd === 'publish' ? this.#authorize(one, qos, null) : null
      if (packet) this.#buffer.addRecorded({ ...packet, messageId, qos, dup: !one.isUnsent })
      else if (qos !== 1) this.#buffer.addRecorded({ cmd: 'pubrel', messageId })
      else this.#record?.delete(messageId)
      if (packet && properties?.retainedVersion) this.retained.check(topic, properties.retainedVersion)
    }
  }

  /** Stops sending from the queue, and stores the remaining acknowledgements. Never rejects. */
  async finish(): Promise<void> {
    await Promise.all([this.sender?.finish(), this.#record?.save()])
  }

  /** Defers everything except retained messages. */
  pause(): void {
    this.#deferred ??= []
    this.sender?.pause()
  }

  resume(): void {
    const deferred = this.#deferred ?? []
    this.#deferred = null
    for (const [packet] of deferred) this.#unsent.remove(packet)
    for (const [packet, atQos0] of deferred) this.#deliver(packet, atQos0, true)
    this.sender?.resume()
  }

  close(): void {
    const deferred = (this.#deferred ?? []).map(([packet]) => packet)
    this.#deferred = null
    this.unfinishedJobs = [
      ...this.#buffer.close(),
      ...deferred.filter((one) => this.#isJob(one)),
      ...this.unfinishedJobs,
    ]
    this.#releaseMemory()
  }

  get heldBytes(): number {
    return this.#unsent.bytes + this.#writing.sharedBytes + (this.sender?.ahead.held.bytes ?? 0)
  }

  get mayStall(): boolean {
    return this.#deps.memory.mayStall(this.#writing.bytes)
  }

  /** Begins with what the client loses least by. */
  shed(): void {
    if (this.sender?.ahead.held.bytes) return this.sender.ahead.clear()
    const dropped = this.#buffer.dropQos0()
    for (let left = dropped; left > 0; left--) this.#deps.broker.overflowed?.(this.#link.client.id, 'memory')
    if (dropped === 0) this.#disconnectSlow()
  }

  /** Takes a message from the emitter, and leaves it unchanged for other clients. */
  deliverLive(shared: LivePacket): void {
    const found = !this.#link.client.closed && !this.#offer(shared) && this.subscriptions.find(shared)
    if (!found) return
    const packet = { ...shared, qos: Math.min(shared.qos ?? 0, found.qos), retain: Boolean(shared.retain) && found.rap }
    // The publisher's broker may have another time.
    if (shared.properties?.expirySeconds) packet.messageExpiry = Date.now() + shared.properties.expirySeconds * 1_000
    this.#accept(packet, false)
  }

  /**
   * Takes the client's own copy of a message. It may come once for each matching filter.
   * @param atQos0 the filter has QoS 0
   * @param done called when the socket can take more
   */
  deliver(packet: LivePacket, atQos0: boolean, done: () => void): void {
    if (!this.#link.client.closed && !this.#offer(packet)) this.#accept(packet, atQos0)
    this.#buffer.afterDrain(done)
  }

  /**
   * Handles PUBACK, PUBREC or PUBCOMP.
   * @returns the PUBREL to send at once, if any
   */
  acknowledge(packet: LinkPacket): Packet | null {
    const { cmd, messageId = 0, reasonCode = 0 } = packet
    // A PUBREC that refuses the message ends its delivery [MQTT-4.4.0-2].
    const isFinal = cmd !== 'pubrec' || reasonCode >= Reason.unspecified
    // It answers an earlier connection. Releasing a message that is about to be resent would deliver it twice.
    if (this.#buffer.isUnwritten(messageId)) return null
    const sent = this.sender?.exchangeOf(messageId) ?? this.#buffer.exchangeOf(messageId)
    const error = sent && checkAcknowledgement(sent, packet)
    if (error) {
      this.#link.fail(error)
      return null
    }
    const isQueued = this.sender?.acknowledge(messageId, isFinal)
    if (isFinal) this.#buffer.completed(messageId)
    else this.#buffer.received(messageId)
    if (isQueued) return null
    if (isFinal) {
      this.sender?.schedule()
      this.#deps.broker.acknowledged?.(undefined, this.#link.client)
    } else if (!this.sender) {
      return { cmd: 'pubrel', messageId }
    } else if (messageId > QUEUED_ID_MAX || !this.sender.ahead.isBehind) {
      // Otherwise it may belong to a queued message that is not yet read.
      this.sender.releaseUnqueued(messageId)
    }
    return null
  }

  /** Gives the sender a live message whose position in this session's queue is known. */
  #offer(packet: LivePacket): boolean {
    if (this.#overtaken && !this.sender?.ahead.isBehind) this.#overtaken = null
    const copies = this.sender && QueuedCopies.of(packet)
    const copy = copies?.find(this.#link.client.id)
    if (!copies || !copy || copy.incarnation !== this.#incarnation) return false
    this.sender?.offer(fetchedOf(copy.sequence, copies.storedOf(packet, copy.qos)))
    return true
  }

  #accept(given: LivePacket, atQos0: boolean): void {
    const copies = QueuedCopies.of(given)
    const packet = copies ? { ...given, properties: copies.properties } : given
    const qos = (): number => qosOf(packet, this.subscriptions.find(packet), atQos0)
    // Retained messages have no origin.
    const deferred = packet.brokerId || !this.#link.client.connackSent ? this.#deferred : null
    if (this.sender && copies?.skips(this.#link.client.id) && qos() > 0) this.#countDenied(packet)
    else if (!deferred) this.#deliver(packet, atQos0)
    else if (this.#admit(packet, qos())) {
      this.#unsent.add(packet)
      deferred.push([packet, atQos0])
    }
    this.#deps.memory.enforce()
  }

  #deliver(packet: LivePacket, atQos0: boolean, wasDeferred = false): void {
    const { brokerId, brokerCounter = 0 } = packet
    const { client } = this.#link
    const found = this.subscriptions.find(packet)
    if (client.closed && this.#isJob(packet) && wasDeferred) this.unfinishedJobs.push(packet)
    if (client.closed || found === null) return
    const qos = qosOf(packet, found, atQos0)
    if (brokerId) {
      // Overlapping filters deliver the same message consecutively.
      const isRepeat = brokerId === this.#previous.brokerId && brokerCounter === this.#previous.brokerCounter
      this.#previous = { brokerId, brokerCounter }
      if (isRepeat) return
      if (qos > 0 && this.sender) return this.sender.wake()
      if (this.#isRetransmission(packet)) return
    }
    if (!this.#admit(packet, qos)) return
    if (packet.properties?.retainedVersion) this.#noteOvertaking()
    this.#noteSent(packet)
    const job = this.#isJob(packet) ? { ...packet } : null
    const sent = this.#authorize(packet, qos, found)
    if (job && !sent) void this.#deps.jobs.reassign(client.id, [this.#refused(job)])
    this.#send(sent && job ? { ...sent, job } : sent)
  }

  /** Lets the host count a message that the publisher's broker has kept out of the queue. */
  #countDenied(packet: LivePacket): void {
    const mayReceive = this.#deps.broker.access?.mayReceive(this.#link.client, publishedTopic(packet.topic ?? ''))
    if (mayReceive === false) this.#authorize(packet, 0, null)
  }

  /** A job must not circle among members that all refuse it. */
  #refused(job: LivePacket): LivePacket {
    if (!this.subscriptions.find(job)) return job
    const refusedBy = [...(job.properties?.refusedBy ?? []), this.#link.client.id]
    return { ...job, properties: { ...job.properties, refusedBy } }
  }

  /** A member that has lost its group keeps the jobs that it may still receive, if the host has rules for topics. */
  #isRevoked({ topic = '' }: Packet): boolean {
    return this.subscriptions.isRevoked(topic) && !(this.#deps.broker.access && isMembersTopic(topic))
  }

  #isJob({ qos, topic = '' }: Packet): boolean {
    return !this.sender && Boolean(qos) && isMembersTopic(topic)
  }

  /**
   * Whether the client's limits leave room for a live message. Otherwise it drops the message, and ends a clean session that
   * loses one above QoS 0, so that the client knows.
   */
  #admit(packet: LivePacket, qos: number): boolean {
    const { bytes } = this.#unsent
    if (qos === 0 ? bytes <= UNSENT_BYTES_MAX : bytes < BURST_BYTES_MAX && this.backlog.buffered < BURST_MESSAGES_MAX)
      return true
    const isQueued = qos > 0 && this.sender && packet.brokerId
    if (!isQueued) this.#deps.broker.overflowed?.(this.#link.client.id, 'memory')
    if (qos > 0 && this.#isJob(packet)) this.unfinishedJobs.push(packet)
    if (qos > 0 && !this.sender) this.#disconnectSlow()
    return false
  }

  #disconnectSlow(): void {
    const message = `the client is too slow: ${this.#unsent.bytes + this.#writing.bytes} bytes of messages are waiting for it`
    this.#link.fail(reasonError(Reason.quotaExceeded, message))
    this.#releaseMemory()
  }

  #releaseMemory(): void {
    this.sender?.ahead.clear()
    for (const account of [this.#unsent, this.#writing, this.sender?.ahead.held]) account?.close()
    this.#deps.memory.removeHolder(this)
  }

  #noteSent(packet: LivePacket, isQueued = false): void {
    const isLate = !this.#versions.record(packet)
    this.retained.noteSent(packet, isLate)
    const version = packet.properties?.retainedVersion
    if (!isQueued || isLate || !version || !this.#overtaken || this.#versions.remembersSince(this.#overtaken)) return
    this.retained.check(packet.topic ?? '', packet.payload?.length ? version : NO_MESSAGE)
  }

  /** Call it before a retained message is sent that is not from the queue. */
  #noteOvertaking(): void {
    if (this.sender?.ahead.isBehind) this.#overtaken ??= this.#versions.mark()
  }

  #sendRetained(packet: LinkPacket, retainedVersion: number): void {
    const found = this.subscriptions.find(packet)
    this.#noteOvertaking()
    this.#versions.record({ ...packet, properties: { retainedVersion } })
    // For the record, so that a resend can be checked against the current version.
    if (this.#record) packet.properties = { ...packet.properties, retainedVersion }
    this.#send(this.#authorize(packet, qosOf(packet, found, false), found))
    this.#deps.memory.enforce()
  }

  #isRetransmission({ properties }: LivePacket): boolean {
    const id = properties?.publishId
    if (!id) return false
    const seen = this.#seen.get(id.publisher) ?? { floor: 0, tokens: [] }
    this.#seen.delete(id.publisher)
    const [oldest = ''] = this.#seen.set(id.publisher, seen).keys()
    if (this.#seen.size > PUBLISHERS_MAX) this.#seen.delete(oldest)
    return !recordToken(seen, id)
  }

  #prepareQueued(packet: LivePacket, isResent: boolean): Packet | null {
    const found = this.subscriptions.find(packet)
    if ((found === null && !isResent) || (!found && this.#isRevoked(packet))) return null
    if (found) this.#noteSent(packet, true)
    // [MQTT-3.3.1-9]
    packet.retain = Boolean(packet.retain && found?.rap)
    const { qos = 1, isGranted } = packet
    // A resend keeps its QoS, whatever has happened to the subscription [MQTT-4.4.0-1], [MQTT-3.10.4-3].
    const keepsQos = isResent && (qos === 1 || isGranted)
    return this.#authorize(packet, keepsQos ? qos : Math.min(qos, found?.qos ?? 2), found)
  }

  /** @returns the packet to send, or null if the client may not or cannot receive it */
  #authorize(packet: LinkPacket, qos: number, found: Match | null | undefined): Packet | null {
    packet.topic = publishedTopic(packet.topic ?? '')
    if (found?.ids) packet.subscriptionIds ??= found.ids
    const allowed = this.#deps.broker.authorizeForward(this.#link.client, packet)
    if (!allowed) return null
    const sent = { ...allowed, cmd: 'publish', qos: Math.min(qos, allowed.qos ?? 0), dup: false }
    if (this.#link.fits(sent)) return sent
    this.#deps.broker.skipped?.(sent, this.#link.client)
    return null
  }

  #send(packet: LinkPacket | null): void {
    if (packet) this.#buffer.addUnqueued(packet)
  }
}

const qosOf = ({ qos = 0 }: Packet, found: Match | null | undefined, atQos0: boolean): number =>
  Math.min(qos, found?.qos ?? (atQos0 ? 0 : 2))
