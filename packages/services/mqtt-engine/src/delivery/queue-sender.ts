/**
 * Sends a persistent session its QoS 1 and 2 messages in queue order. A live message only signals that the queue has
 * grown, so it cannot overtake the backlog, and missing it loses nothing.
 *
 * A message is taken from the queue only when the client's window has room for it. Usually a write does that. If the backlog
 * exceeds the window, QoS 1 messages come from the read-ahead instead, and are marked as sent only if the connection
 * ends before they are acknowledged.
 */
import { isMembersTopic } from '@base-kv/broker-state/internal'
import type { ExchangeRecord } from './exchange-record.ts'
import type { Host, Link } from '../host.ts'
import { Overflow } from './overflow.ts'
import { MQTT_5 } from '../packets/packet-checks.ts'
import type { Packet } from '../packets/packet.ts'
import { needsNoWrite, ReadAhead } from './read-ahead.ts'
import type { AttachedQueue } from '../sessions/session-life.ts'
import { type Fetched, fetchedOf, type QueueEntry, type StoredQueue } from './stored-queue.ts'
import { retryWhileOpen } from '../retry.ts'

/** Sent and not yet acknowledged. */
const WINDOW_MESSAGES = 1_000
const WINDOW_BYTES = 8 * 1024 * 1024
/** How long acknowledgements wait to share a write with the next delivery. */
const ACK_DELAY_MS = 100
/** This many are written without delay, because they occupy the queue. */
const ACK_BATCH = 128

export interface QueueSenderDeps {
  readonly broker: Host
  readonly link: Link
  readonly queue: StoredQueue
  readonly attached: AttachedQueue
  readonly record: ExchangeRecord
  /** The highest QoS of the subscriptions that match the message now, if any does. */
  grantedQos(packet: Packet): number | undefined
  /**
   * @param isResent it may have been sent before
   * @returns the packet to send, or null to discard the message
   */
  prepare(packet: Packet, isResent: boolean): Packet | null
  send(packet: Packet): void
  sendUnqueued(packet: Packet): void
  /** Gives a job that `prepare` has discarded to another member of its group. */
  passOn(job: Packet): Promise<void>
  /** These messages no longer take a place in the window. */
  free(messageIds: readonly number[]): void
  isUnwritten(messageId: number): boolean
  /** What the Receive Maximum and the socket leave for queued messages. The others stay in the queue, where they can expire. */
  receiveMax(): number
}

interface InFlight extends QueueEntry {
  readonly bytes: number
  readonly isJob: boolean
  packet: Packet
  /** The store has its packet identifier. */
  isMarked: boolean
}

/**
 * Whether messages may be sent. A sender starts `paused`, in which it still stores acknowledgements and sends PUBREL.
 * `failed` is final, and starts no further round.
 */
type Flow = 'paused' | 'sending' | 'failed'

/**
 * What the queue may have beyond the messages that were sent. `new`: it may have grown since a round last reached its end.
 * `backlog`: the last round that took messages did not reach its end.
 */
type Unsent = 'none' | 'new' | 'backlog'

/** One write to the queue, and the sending of what it returns. At most one round runs at a time. */
interface RunningRound {
  readonly ended: Promise<void>
  /** What it takes from the queue. Unless that is `none`, only this round may send queued messages, which keeps their order. */
  takes: Unsent
}

export class QueueSender {
  readonly #deps: QueueSenderDeps
  readonly #inFlight = new Map<number, InFlight>()
  #inFlightBytes = 0
  readonly #remove: QueueEntry[] = []
  /** PUBRELs to send, in PUBREC order [MQTT-4.6.0-4]. Null: the message is not in the queue. */
  readonly #release = new Map<number, InFlight | null>()
  /** The jobs that are being passed on. They stay in the queue until then. */
  readonly #passing = new Set<Promise<void>>()
  readonly #overflow = new Overflow()
  readonly #ahead: ReadAhead
  /** The sequence number of the next message to send. */
  #next: number
  /** The end of the queue, as estimated from the live messages. A round that reaches the end corrects it. */
  #end: number
  #flow: Flow = 'paused'
  /** A round that takes messages moves this to its `takes`, so that a message that arrives meanwhile causes another round. */
  #unsent: Unsent = 'none'
  #round: RunningRound | null = null
  /** The timer while acknowledgements wait to share a write, and `due` once they need a round of their own. */
  #ackWait: NodeJS.Timeout | 'due' | null = null
  /** A microtask is about to send from the read-ahead. */
  #isSendingAhead = false

  constructor(deps: QueueSenderDeps) {
    const { link, queue, attached, record } = (this.#deps = deps)
    this.#ahead = new ReadAhead({ link, queue, record, pageRead: () => this.#schedule() })
    this.#next = attached.start
    this.#end = attached.end
  }

  /** Resolves when the current round, if any, has ended. Never rejects. */
  async roundEnded(): Promise<void> {
    await this.#round?.ended
  }

  /** Whether unsent messages may remain, including some that an earlier connection had in flight. */
  get isBehind(): boolean {
    return this.#unsent !== 'none' || this.#round !== null
  }

  /** Whether the client lags: the queue holds more than the last round or the window could take. */
  get hasBacklog(): boolean {
    if (this.#unsent === 'backlog' || this.#round?.takes === 'backlog') return true
    return this.#unsent === 'new' && this.#room === 0
  }

  /** The messages that wait in memory because they are not in the queue. */
  get overflow(): Pick<Overflow, 'count' | 'bytes' | 'takeArrived'> {
    return this.#overflow
  }

  isInFlight(messageId: number): boolean {
    return this.#inFlight.has(messageId)
  }

  wake(): void {
    if (this.#unsent === 'none') this.#unsent = 'new'
    this.#schedule()
  }

  /** Call it when `receiveMax` has risen. */
  roomGrew(): void {
    this.#schedule()
  }

  pause(): void {
    if (this.#flow === 'sending') this.#flow = 'paused'
  }

  resume(): void {
    if (this.#flow === 'paused') this.#flow = 'sending'
    this.wake()
  }

  /**
   * Call it for each live message above QoS 0.
   * @param unqueued the message, if it was not added to the queue
   */
  published(unqueued: Packet | null): void {
    if (unqueued) this.#overflow.add(unqueued)
    else this.#end++
    this.wake()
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

  /** Stops sending and stores the remaining acknowledgements and marks. */
  async finish(): Promise<void> {
    this.pause()
    if (this.#passing.size > 0) await Promise.all(this.#passing)
    this.#endAckWait()
    const remove = this.#remove.splice(0)
    const release = [...this.#release.values()].flatMap((one) => one ?? [])
    this.#release.clear()
    // If this fails, the messages are redelivered.
    await Promise.allSettled([
      this.#markSent().then(() => this.#resetUnmarkedEnd()),
      remove.length + release.length > 0 && this.#deps.queue.advance({ remove, release, from: 0, limit: 0 }),
    ])
  }

  /** Once a closed connection has marked all that it sent, only an earlier one can have left messages unmarked. */
  async #resetUnmarkedEnd(): Promise<void> {
    const { link, attached, record } = this.#deps
    if (link.client.closed) await record.saveUnmarkedEnd(attached.unmarkedEnd > this.#next ? attached.unmarkedEnd : 0)
  }

  get #hasDeliveredAll(): boolean {
    // A round that ends after the close does not note what the queue still holds.
    if (this.#deps.link.client.closed) return false
    return this.#unsent === 'none' && this.#ahead.isIdle && this.#inFlight.size + this.#remove.length === 0
  }

  /** The number of messages that the client can be sent now. */
  get #room(): number {
    return this.#roomWith(0)
  }

  #roomWith(freed: number): number {
    if (this.#unsent === 'none' || this.#flow !== 'sending' || this.#inFlightBytes >= WINDOW_BYTES) return 0
    return Math.max(
      0,
      Math.min(WINDOW_MESSAGES, this.#deps.receiveMax() + freed) - this.#inFlight.size - this.#passing.size,
    )
  }

  /** With a larger window, one write delivers as much as a read. */
  get #readsAhead(): boolean {
    return this.#deps.link.receiveMax < WINDOW_MESSAGES
  }

  get #firstAhead(): Fetched | undefined {
    const { first } = this.#ahead
    return first && !this.#inFlight.has(first.messageId) ? first : undefined
  }

  /** The number of messages that the next round should take. */
  get #limit(): number {
    return this.#firstAhead || this.#ahead.isAwaited ? 0 : this.#roomWith(this.#freedByRelease.length)
  }

  /**
   * A client holds a QoS 2 message only until PUBREL, so the next message can follow that packet and share its write. MQTT 5
   * forbids this. It is done only if a quarter of the queue is waiting, and never after a job, because a hung worker would
   * lose twice as many.
   */
  get #freedByRelease(): number[] {
    const { link, attached } = this.#deps
    if (link.version === MQTT_5 || 4 * (this.#end - this.#next) <= attached.capacity) return []
    return [...this.#release].flatMap(([messageId, one]) => (one && !one.isJob ? messageId : []))
  }

  #schedule(): void {
    const { link } = this.#deps
    if (this.#flow === 'failed' || link.client.closed) return
    if (this.#readsAhead && !this.#isTaking) this.#ahead.fill(this.#end, link.receiveMax)
    if (!this.#isSendingAhead && this.#maySendAhead) void this.#sendAhead()
    if (this.#round) return
    if (this.#limit > 0 || this.#release.size > 0 || this.#ackWait === 'due' || this.#remove.length >= ACK_BATCH) {
      this.#round = { ended: this.#run(), takes: 'none' }
    } else if (this.#remove.length > 0) {
      this.#ackWait ??= setTimeout(() => {
        this.#ackWait = 'due'
        this.#schedule()
      }, ACK_DELAY_MS)
    }
  }

  #endAckWait(): void {
    if (this.#ackWait && this.#ackWait !== 'due') clearTimeout(this.#ackWait)
    this.#ackWait = null
  }

  get #isTaking(): boolean {
    return this.#round !== null && this.#round.takes !== 'none'
  }

  /** A failure repeats the messages whose acknowledgements are not stored, so their number is bounded too. */
  get #maySendAhead(): boolean {
    if (!this.#firstAhead || this.#isTaking || this.#deps.link.client.closed) return false
    return this.#room > 0 && this.#inFlight.size + this.#passing.size + this.#remove.length < WINDOW_MESSAGES
  }

  async #sendAhead(): Promise<void> {
    this.#isSendingAhead = true
    // Lets the rest of a socket read make room.
    await Promise.resolve()
    try {
      for (let one; this.#maySendAhead && (one = this.#firstAhead);) {
        this.#ahead.removeFirst()
        this.#next = one.sequence + 1
        this.#send(one)
      }
    } catch (thrown) {
      this.#fail(thrown)
    }
    this.#isSendingAhead = false
    this.#schedule()
  }

  async #markSent(): Promise<void> {
    const { link, queue, isUnwritten } = this.#deps
    const sent = [...this.#inFlight.values()].filter(({ isMarked, messageId }) => !isMarked && !isUnwritten(messageId))
    if (sent.length > 0) await retryWhileOpen(link.client, () => queue.markSent(sent))
    for (const one of sent) one.isMarked = true
  }

  readonly #fail = (thrown: unknown): void => {
    this.#flow = 'failed'
    this.#deps.link.fail(thrown)
  }

  async #run(): Promise<void> {
    // Lets the rest of a frame of live messages, or of a socket read, join this round.
    await Promise.resolve()
    try {
      await this.#advance()
      if (this.#hasDeliveredAll) void this.#deps.record.saveUnmarkedEnd(0)
    } catch (thrown) {
      this.#fail(thrown)
    }
    this.#round = null
    this.#schedule()
  }

  async #advance(): Promise<void> {
    const { link, queue, record } = this.#deps
    const releases = [...this.#release]
    const freed = this.#freedByRelease
    const release = releases.flatMap(([, one]) => one ?? [])
    const round = { remove: this.#remove.splice(0), release, from: this.#next, limit: this.#limit }
    // The read-ahead has taken over since the round was scheduled.
    if (round.limit + round.remove.length + releases.length === 0) return
    const { arrivals } = this.#overflow
    const endBefore = this.#end
    this.#release.clear()
    this.#endAckWait()
    if (this.#round && round.limit > 0) {
      this.#round.takes = this.#unsent
      this.#unsent = 'none'
    }
    const recorded = release.length < releases.length ? record.save() : null
    const { deliveries, next, isEnd } = await retryWhileOpen(link.client, () => queue.advance(round))
    if (recorded) await recorded
    const fetched = (deliveries ?? []).map((one) => fetchedOf(one))
    // A subscription can change during the write too.
    while (!link.client.closed && fetched.some(this.#isAboveGrant)) await this.#lowerQos(fetched)
    if (link.client.closed) return
    for (const [messageId, one] of releases) {
      const pubrel = { cmd: 'pubrel', messageId }
      if (one) one.packet = pubrel
      link.write(pubrel)
    }
    if (round.limit === 0) return
    this.#deps.free(freed)
    this.#next = next ?? 0
    if (isEnd) this.#end += this.#next - endBefore
    // Live messages were missed, so the backlog can have any size.
    else if (this.#end <= this.#next) this.#end = this.#next + fetched.length + 1
    this.#ahead.delivered(fetched, this.#next)
    for (const one of fetched) this.#send(one)
    if (isEnd) this.#sendUnqueued(this.#overflow.takeArrived(arrivals))
    else this.#unsent = 'backlog'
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

  #send({ sequence, messageId, origin, bytes, isResent: isMarked, stored }: Fetched): void {
    const isResent = isMarked || this.#mayLackMark(sequence, stored)
    // Possible only if the queue has dropped a message that was in flight.
    if (this.#inFlight.has(messageId)) throw new Error(`packet identifier ${messageId} was never acknowledged`)
    this.#sendUnqueued(this.#overflow.takeBefore(stored))
    // `prepare` changes the message.
    const job = isMembersTopic(stored.topic ?? '') ? { ...stored } : null
    const packet = stored.cmd === 'pubrel' ? stored : this.#deps.prepare(stored, isResent)
    if (packet) {
      packet.messageId = messageId
      packet.dup = packet !== stored && packet.qos !== 0 && isResent
      this.#deps.send(packet)
    }
    // The client may hold the identifier of a message that it can no longer be sent.
    const mustRelease = !packet && isResent && stored.qos === 2
    if (!mustRelease && !packet && job) return this.#passOn(job, { sequence, messageId, origin })
    if (!mustRelease && (!packet || packet.qos === 0)) return void this.#remove.push({ sequence, messageId, origin })
    const one = { sequence, messageId, origin, bytes, isJob: job !== null, packet: packet ?? stored, isMarked: !origin }
    this.#inFlight.set(messageId, one)
    this.#inFlightBytes += bytes
    if (mustRelease) this.#release.set(messageId, one)
  }

  #passOn(job: Packet, entry: QueueEntry): void {
    const { link, passOn } = this.#deps
    const passed: Promise<void> = retryWhileOpen(link.client, () => passOn(job))
      .then(() => void this.#remove.push(entry), this.#fail)
      .finally(() => {
        this.#passing.delete(passed)
        this.#schedule()
      })
    this.#passing.add(passed)
  }

  /** Whether a failed broker may have sent the message from its read-ahead [MQTT-3.3.1-1]. */
  #mayLackMark(sequence: number, stored: Packet): boolean {
    return sequence < this.#deps.attached.unmarkedEnd && needsNoWrite({ stored })
  }

  #sendUnqueued(packets: readonly Packet[]): void {
    for (const packet of packets) this.#deps.sendUnqueued(packet)
  }
}
