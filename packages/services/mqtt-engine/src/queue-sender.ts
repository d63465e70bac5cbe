/**
 * Sends a persistent session its QoS 1 and 2 messages in queue order. A live message only signals that the queue has
 * grown, so it cannot overtake the backlog, and missing it loses nothing.
 */
import type { v1 } from '@base-kv/protocol/internal'
import type { ExchangeRecord } from './exchange-record.ts'
import type { Host, Link } from './host.ts'
import type { LivePacket, Packet } from './packet.ts'
import { fromBytes } from './packet-bytes.ts'
import { bufferedBytes } from './message-limits.ts'
import type { QueueEntry, StoredQueue } from './stored-queue.ts'
import { retryWhileOpen } from './retry.ts'

/** Sent and not yet acknowledged. */
const WINDOW_MESSAGES = 1_000
const WINDOW_BYTES = 8 * 1024 * 1024
/** How long acknowledgements wait to share a write with the next delivery. */
const ACK_DELAY_MS = 100
/** This many are written without delay, because they occupy the queue. */
const ACK_BATCH = 128
/** Memory for messages that found the queue full. */
const OVERFLOW_BYTES = 16 * 1024 * 1024

export interface QueueSenderDeps {
  readonly broker: Host
  readonly link: Link
  readonly queue: StoredQueue
  readonly record: ExchangeRecord
  /** The highest QoS of the subscriptions that match the message now, if any does. */
  grantedQos(packet: Packet): number | undefined
  /** @param isResent it may have been sent before @returns the packet to send, or null to discard the message */
  prepare(packet: Packet, isResent: boolean): Packet | null
  send(packet: Packet): void
  sendUnqueued(packet: Packet): void
  /** What the Receive Maximum leaves for queued messages. The others stay in the queue, where they can expire. */
  receiveMax(): number
}

interface InFlight extends QueueEntry {
  readonly bytes: number
  packet: Packet
}

interface Fetched extends QueueEntry {
  readonly bytes: number
  readonly isResent: boolean
  readonly stored: LivePacket
}

const fetchedOf = ({ sequence, messageId, packet, dup }: v1.Delivery.$Properties): Fetched => ({
  sequence: sequence ?? 0,
  messageId: messageId ?? 0,
  bytes: packet?.length ?? 0,
  isResent: Boolean(dup),
  stored: fromBytes(packet ?? new Uint8Array(0)),
})

export class QueueSender {
  readonly #deps: QueueSenderDeps
  readonly #inFlight = new Map<number, InFlight>()
  #inFlightBytes = 0
  readonly #remove: QueueEntry[] = []
  /** PUBRELs to send, in PUBREC order [MQTT-4.6.0-4]. Null: the message is not in the queue. */
  readonly #release = new Map<number, InFlight | null>()
  /** By origin broker, in publishing order. */
  readonly #overflow = new Map<string | undefined, Packet[]>()
  #overflowBytes = 0
  #next = 0
  #mayHaveMore = false
  #hasReadAll = true
  #isPaused = true
  #areAcksDue = false
  #ackTimer: NodeJS.Timeout | undefined
  #round: Promise<void> | null = null
  #hasFailed = false
  /**
   * Whether to read beyond the limit of an MQTT 3 client, which is too small to be worth a write per round. The send buffer
   * holds the rest. The store takes them for sent, so this stops at messages whose QoS or expiry that would freeze.
   */
  #readsAhead = false

  constructor(deps: QueueSenderDeps) {
    this.#deps = deps
  }

  /** Resolves when the current round, if any, has ended. Never rejects. */
  async roundEnded(): Promise<void> {
    await this.#round
  }

  /** Whether unsent messages may remain, including some that an earlier connection had in flight. */
  get isBehind(): boolean {
    return this.#mayHaveMore || this.#round !== null
  }

  /** Whether the client lags: the queue holds more than the last round or the window could take. */
  get hasBacklog(): boolean {
    return !this.#hasReadAll || (this.#mayHaveMore && this.#room === 0)
  }

  isInFlight(messageId: number): boolean {
    return this.#inFlight.has(messageId)
  }

  wake(): void {
    this.#mayHaveMore = true
    this.#schedule()
  }

  /** Call it when `receiveMax` has risen. */
  roomGrew(): void {
    this.#schedule()
  }

  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    this.#isPaused = false
    this.wake()
  }

  /** Holds a message that found the queue full until the messages before it are sent. */
  addOverflow(packet: Packet): void {
    if (this.#overflowBytes > OVERFLOW_BYTES) return
    this.#overflowBytes += bufferedBytes(packet)
    const held = this.#overflow.get(packet.brokerId)
    if (held) held.push(packet)
    else this.#overflow.set(packet.brokerId, [packet])
  }

  /** The last packet that was sent of the queued message with this identifier. */
  exchangeOf(messageId: number): Packet | undefined {
    return this.#inFlight.get(messageId)?.packet
  }

  /**
   * Handles PUBACK, PUBREC or PUBCOMP.
   * @param isFinal the delivery has ended
   * @returns false if no queued message has that identifier
   */
  acknowledge(messageId: number, isFinal: boolean): boolean {
    const one = this.#inFlight.get(messageId)
    if (!one) return false
    if (!isFinal) this.#release.set(messageId, one)
    else {
      this.discard(messageId)
      this.#deps.broker.acknowledged?.(one.packet, this.#deps.link.client)
    }
    this.#schedule()
    return true
  }

  /** Removes a message in flight from the queue. */
  discard(messageId: number): void {
    const one = this.#inFlight.get(messageId)
    // It has occupied the Receive Maximum too.
    if (!one) return this.roomGrew()
    this.#inFlight.delete(messageId)
    this.#inFlightBytes -= one.bytes
    this.#release.delete(messageId)
    this.#remove.push(one)
    this.#schedule()
  }

  releaseUnqueued(messageId: number): void {
    this.#release.set(messageId, null)
    this.#schedule()
  }

  /** Stops sending and stores the remaining acknowledgements. */
  async finish(): Promise<void> {
    this.pause()
    clearTimeout(this.#ackTimer)
    const remove = this.#remove.splice(0)
    const release = [...this.#release.values()].flatMap((one) => one ?? [])
    this.#release.clear()
    if (remove.length + release.length === 0) return
    // If this fails, the messages are redelivered.
    await this.#deps.queue.advance({ remove, release, from: 0, limit: 0 }).catch(() => {})
  }

  get #room(): number {
    if (!this.#mayHaveMore || this.#isPaused || this.#inFlightBytes >= WINDOW_BYTES) return 0
    const window = this.#readsAhead ? WINDOW_MESSAGES : Math.min(WINDOW_MESSAGES, this.#deps.receiveMax())
    return Math.max(0, window - this.#inFlight.size)
  }

  #schedule(): void {
    if (this.#round || this.#hasFailed || this.#deps.link.client.closed) return
    this.#areAcksDue ||= this.#remove.length >= ACK_BATCH
    if (this.#room > 0 || this.#release.size > 0 || this.#areAcksDue) this.#round = this.#run()
    else if (this.#remove.length > 0) {
      this.#ackTimer ??= setTimeout(() => {
        this.#areAcksDue = true
        this.#schedule()
      }, ACK_DELAY_MS)
    }
  }

  async #run(): Promise<void> {
    // Lets the rest of a frame of live messages, or of a socket read, join this round.
    await Promise.resolve()
    try {
      await this.#advance()
    } catch (thrown) {
      this.#hasFailed = true
      this.#deps.link.fail(thrown)
    }
    this.#round = null
    this.#schedule()
  }

  async #advance(): Promise<void> {
    const { link, queue, record } = this.#deps
    const releases = [...this.#release]
    const release = releases.flatMap(([, one]) => one ?? [])
    const round = { remove: this.#remove.splice(0), release, from: this.#next, limit: this.#room }
    const overflowed = [...this.#overflow.values()].flatMap((held) => held.slice(-1))
    this.#release.clear()
    clearTimeout(this.#ackTimer)
    this.#ackTimer = undefined
    this.#areAcksDue = false
    if (round.limit > 0) this.#mayHaveMore = false
    const recorded = release.length < releases.length ? record.save() : null
    const { deliveries, next, isEnd } = await retryWhileOpen(link.client, () => queue.advance(round))
    if (recorded) await recorded
    const fetched = (deliveries ?? []).map(fetchedOf)
    // A subscription can change during the write too.
    while (!link.client.closed && fetched.some(this.#isAboveGrant)) await this.#lowerQos(fetched)
    if (link.client.closed) return
    for (const [messageId, one] of releases) {
      const pubrel = { cmd: 'pubrel', messageId }
      if (one) one.packet = pubrel
      link.write(pubrel)
    }
    if (round.limit === 0) return
    this.#next = next ?? 0
    this.#hasReadAll = Boolean(isEnd)
    if (fetched.length > 0 && !link.requestedSession)
      this.#readsAhead = fetched.every(({ stored }) => stored.qos === 1 && !stored.messageExpiry)
    for (const one of fetched) this.#send(one)
    if (isEnd) for (const last of overflowed) this.#sendOverflowUpTo(last)
    else this.#mayHaveMore = true
  }

  readonly #isAboveGrant = ({ stored, isResent }: Fetched): boolean =>
    !isResent && stored.qos === 2 && this.#deps.grantedQos(stored) === 1

  /** Stores the lower QoS before the exchange begins, because a resend must have the same [MQTT-4.4.0-1]. */
  async #lowerQos(fetched: readonly Fetched[]): Promise<void> {
    const { link, queue } = this.#deps
    const lower = ({ messageId, stored }: Fetched): Promise<void> => {
      stored.qos = 1
      return retryWhileOpen(link.client, () => queue.replace(messageId, stored))
    }
    await Promise.all(fetched.filter(this.#isAboveGrant).map(lower))
  }

  #send({ sequence, messageId, bytes, isResent, stored }: Fetched): void {
    // Possible only if the queue has dropped a message that was in flight.
    if (this.#inFlight.has(messageId)) throw new Error(`packet identifier ${messageId} was never acknowledged`)
    this.#sendOverflowUpTo(stored)
    const packet = stored.cmd === 'pubrel' ? stored : this.#deps.prepare(stored, isResent)
    if (packet) {
      packet.messageId = messageId
      packet.dup = packet !== stored && isResent && packet.qos !== 0
      this.#deps.send(packet)
    }
    // The client may hold the identifier of a message that it can no longer be sent.
    const mustRelease = !packet && isResent && stored.qos === 2
    if (!mustRelease && (!packet || packet.qos === 0)) return void this.#remove.push({ sequence, messageId })
    const one = { sequence, messageId, bytes, packet: packet ?? stored }
    this.#inFlight.set(messageId, one)
    this.#inFlightBytes += bytes
    if (mustRelease) this.#release.set(messageId, one)
  }

  #sendOverflowUpTo({ brokerId, brokerCounter = 0 }: Packet): void {
    const held = this.#overflow.get(brokerId)
    if (!held) return
    const later = held.findIndex((one) => (one.brokerCounter ?? 0) > brokerCounter)
    if (later < 0) this.#overflow.delete(brokerId)
    for (const packet of later < 0 ? held : held.splice(0, later)) {
      this.#overflowBytes -= bufferedBytes(packet)
      this.#deps.sendUnqueued(packet)
    }
  }
}
