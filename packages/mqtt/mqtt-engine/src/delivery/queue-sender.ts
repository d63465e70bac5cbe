/**
 * Sends a persistent session its QoS 1 and 2 messages in queue order, as the client's window has room for them.
 *
 * Progress is stored in rounds of one write each. A message waits for a round only if the store must know that its delivery has
 * begun. The others are sent at once, as far as the stored cursor allows (sent-cursor.ts).
 */
import { isMembersTopic, QUEUED_ID_MAX } from '@base-kv/state-client'
import type { ExchangeRecord } from './exchange-record.ts'
import type { Host, Link } from '../host.ts'
import type { MessageMemory } from './message-memory.ts'
import { MQTT_5 } from '../packets/packet-checks.ts'
import type { Packet } from '../packets/packet.ts'
import { PrefetchBuffer } from './prefetch-buffer.ts'
import { SentCursor } from './sent-cursor.ts'
import type { AttachedQueue } from '../sessions/session-life.ts'
import type { Fetched, QueueEntry, StoredQueue } from './stored-queue.ts'
import { retryWhileOpen } from '../retry.ts'

/** Sent and not yet acknowledged. */
const WINDOW_MESSAGES = 1_000
const WINDOW_BYTES = 8 * 1024 * 1024
/** How long acknowledgements wait to share a write. */
const PROGRESS_MS = 500
/** A queue that drops its oldest messages counts those too whose acknowledgements are not stored yet. */
const DROP_OLDEST_PROGRESS_MS = 100
/** This many are written without delay, because they occupy the queue. */
const PROGRESS_MESSAGES = 256

export interface QueueSenderDeps {
  readonly broker: Host
  readonly link: Link
  readonly queue: StoredQueue
  readonly attached: AttachedQueue
  readonly record: ExchangeRecord
  readonly memory: MessageMemory
  /** The highest QoS of the subscriptions that match the message now, if any does. */
  grantedQos(packet: Packet): number | undefined
  /**
   * @param isResent it may have been sent before
   * @returns the packet to send, or null to discard the message
   */
  prepare(packet: Packet, isResent: boolean): Packet | null
  send(packet: Packet): void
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
}

/**
 * Whether a message may be sent before the store knows of it. If the broker then fails, a QoS 1 message is simply sent
 * again. A QoS 2 message could reach a second member of its group, and one with an expiry might not be resent.
 */
const isRepeatable = ({ qos, messageExpiry }: Packet): boolean => qos === 1 && !messageExpiry

export class QueueSender {
  readonly ahead: PrefetchBuffer
  readonly #deps: QueueSenderDeps
  readonly #cursor: SentCursor
  readonly #inFlight = new Map<number, InFlight>()
  #inFlightBytes = 0
  readonly #remove: QueueEntry[] = []
  /** PUBRELs to send, in PUBREC order [MQTT-4.6.0-4]. Null: the message is not in the queue. */
  readonly #release = new Map<number, InFlight | null>()
  /** The jobs that are being passed on. They stay in the queue until then. */
  readonly #passing = new Set<Promise<void>>()
  /** A `paused` sender still stores acknowledgements and sends PUBREL. `ended` is final. */
  #flow: 'paused' | 'sending' | 'ended' = 'paused'
  /** The write in flight. While it marks messages, no others are sent, which keeps their order. */
  #round: { readonly ended: Promise<void>; readonly marks: boolean } | null = null
  /** The timer while acknowledgements wait to share a write, and `due` once they need a round of their own. */
  #progressWait: NodeJS.Timeout | 'due' | null = null
  /** The `#step` that is about to run. */
  #stepped: Promise<void> | null = null

  constructor(deps: QueueSenderDeps) {
    this.#deps = deps
    this.ahead = new PrefetchBuffer(deps.attached, {
      ...deps,
      pageRead: () => this.schedule(),
      handedOver: () => this.settled(),
    })
    this.#cursor = new SentCursor(deps.attached, { record: deps.record, moved: () => this.schedule() })
  }

  /** Resolves when the messages that are being read or marked now have been sent. Never rejects. */
  async settled(): Promise<void> {
    // A message passes these stages in order, and a step starts each of them.
    for (const stage of [() => this.ahead.reading, () => this.#cursor.saved, () => this.#round?.ended]) {
      await this.#stepped
      await stage()
    }
  }

  /** Whether the client lags: the queue holds more than the window can take, or messages that are not read yet. */
  get hasBacklog(): boolean {
    const { isBehind, first, next, end } = this.ahead
    return isBehind && (this.#room === 0 || end - next > (first ? this.#room : 0))
  }

  /** Call it for a live message that is in the queue. */
  offer(one: Fetched): void {
    // An earlier connection may have begun to deliver it, which only the queue shows.
    if (one.sequence < this.#deps.attached.end || this.#flow === 'ended') return
    this.ahead.offer(one, this.#room)
    this.schedule()
  }

  /** Call it if the queue may have grown by messages whose sequence numbers are unknown. */
  wake(): void {
    this.ahead.wake()
    this.schedule()
  }

  pause(): void {
    if (this.#flow === 'sending') this.#flow = 'paused'
  }

  resume(): void {
    if (this.#flow === 'paused') this.#flow = 'sending'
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
    this.schedule()
    return true
  }

  /** Removes a message in flight from the queue. */
  discard(messageId: number): void {
    const one = this.#inFlight.get(messageId)
    this.schedule()
    if (!one) return
    this.#inFlight.delete(messageId)
    this.#inFlightBytes -= one.bytes
    this.#release.delete(messageId)
    this.#remove.push(one)
  }

  releaseUnqueued(messageId: number): void {
    this.#release.set(messageId, null)
    this.schedule()
  }

  /** Call it when `receiveMax` has risen. The step waits, so that the rest of a socket read or of a frame can join it. */
  schedule(): void {
    this.#stepped ??= Promise.resolve().then(this.#step).catch(this.#fail)
  }

  /** Stops sending, and stores the remaining acknowledgements and the exact cursor. If that fails, messages are redelivered. */
  async finish(): Promise<void> {
    const { queue, isUnwritten } = this.#deps
    this.#flow = 'ended'
    if (this.#passing.size > 0) await Promise.all(this.#passing)
    this.#endProgressWait()
    const remove = this.#remove.splice(0)
    const release = [...this.#release.values()].flatMap((one) => one ?? [])
    this.#release.clear()
    const writtenEnd =
      [...this.#inFlight.values()].find((one) => isUnwritten(one.messageId))?.sequence ?? this.ahead.next
    await Promise.allSettled([
      this.#cursor.saveExact(writtenEnd),
      remove.length + release.length > 0 && queue.advance({ remove, release }),
      this.#round?.ended,
    ])
  }

  /** The number of messages that the client can be sent now. */
  get #room(): number {
    return this.#roomWith(0)
  }

  #roomWith(freed: number): number {
    if (this.#flow !== 'sending' || this.#inFlightBytes >= WINDOW_BYTES) return 0
    const window = Math.min(WINDOW_MESSAGES, this.#deps.receiveMax() + freed)
    return Math.max(0, window - this.#inFlight.size - this.#passing.size)
  }

  /**
   * A client holds a QoS 2 message only until PUBREL, so the next message can follow that packet and share its write. MQTT 5
   * forbids this. It is done only if a quarter of `queueMax` is waiting, and never after a job, because a hung worker would
   * lose twice as many.
   */
  get #freedByRelease(): number[] {
    const { link, attached } = this.#deps
    if (link.version === MQTT_5 || 4 * (this.ahead.end - this.ahead.next) <= attached.queueMax) return []
    return [...this.#release].flatMap(([messageId, one]) => (one && !one.isJob ? messageId : []))
  }

  #needsRound({ sequence, messageId, isResent, stored }: Fetched): boolean {
    const { dropsOldest, queueMax } = this.#deps.attached
    const mayBeDropped = dropsOldest && this.ahead.end - sequence > queueMax
    return mayBeDropped || this.#inFlight.has(messageId) || !(isResent || isRepeatable(stored))
  }

  readonly #step = (): void => {
    this.#stepped = null
    if (this.#flow === 'ended' || this.#deps.link.client.closed) return
    if (!this.#round?.marks) this.#sendRepeatable()
    if (this.#flow === 'sending') this.ahead.fill(this.#room)
    if (!this.#round) this.#startRound()
    this.#deps.memory.enforce()
  }

  /** A failure repeats the messages whose acknowledgements are not stored, so their number is bounded too. */
  #sendRepeatable(): void {
    for (let one; (one = this.ahead.first) && this.#room > 0 && !this.#needsRound(one);) {
      if (this.#inFlight.size + this.#passing.size + this.#remove.length >= WINDOW_MESSAGES) return
      if (!one.isResent && !this.#cursor.covers(one.sequence)) return
      this.ahead.removeBefore(one.sequence + 1)
      this.#cursor.noteSent(one.sequence, one.isResent)
      this.#send(one)
    }
  }

  #startRound(): void {
    const { first } = this.ahead
    const freed = this.#freedByRelease
    const room = first && this.#needsRound(first) ? this.#roomWith(freed.length) : 0
    // A round would return the unread messages that it marks, but a large one needs a reservation.
    const limit = this.ahead.firstOnes(room).length
    const isFull = this.#remove.length >= Math.min(PROGRESS_MESSAGES, this.#deps.attached.queueMax / 4)
    if (limit > 0 || this.#release.size > 0 || this.#progressWait === 'due' || (isFull && this.#remove.length > 0)) {
      const ended = this.#advance(limit, freed)
        .catch(this.#fail)
        .then(() => {
          this.#round = null
          this.schedule()
        })
      this.#round = { ended, marks: limit > 0 }
    } else if (this.#remove.length > 0) {
      this.#progressWait ??= setTimeout(
        () => {
          this.#progressWait = 'due'
          this.schedule()
        },
        this.#deps.attached.dropsOldest ? DROP_OLDEST_PROGRESS_MS : PROGRESS_MS,
      )
    }
  }

  #endProgressWait(): void {
    if (this.#progressWait && this.#progressWait !== 'due') clearTimeout(this.#progressWait)
    this.#progressWait = null
  }

  readonly #fail = (thrown: unknown): void => {
    this.#flow = 'ended'
    this.#deps.link.fail(thrown)
  }

  /** @param limit the number of messages to mark and send */
  async #advance(limit: number, freed: readonly number[]): Promise<void> {
    const { link, queue, record } = this.#deps
    const releases = [...this.#release]
    const release = releases.flatMap(([, one]) => one ?? [])
    const round = { remove: this.#remove.splice(0), release, mark: { known: this.ahead.firstOnes(limit), limit } }
    this.#cursor.checkRemoval(round.remove)
    this.#release.clear()
    this.#endProgressWait()
    const recorded = release.length < releases.length ? record.save() : null
    const { marked, next } = await retryWhileOpen(link.client, () => queue.advance(round))
    if (recorded) await recorded
    // A subscription can change during these writes too.
    for (let changed; !link.client.closed && (changed = this.#adjust(marked)).length > 0;)
      await Promise.all(changed.map((one) => retryWhileOpen(link.client, () => queue.replace(one))))
    if (link.client.closed) return
    for (const [messageId, one] of releases) {
      const pubrel = { cmd: 'pubrel', messageId }
      if (one) one.packet = pubrel
      link.write(pubrel)
    }
    if (limit === 0) return
    this.#deps.free(freed)
    this.ahead.removeBefore(next)
    for (const one of marked) {
      this.#cursor.noteSent(one.sequence, true)
      this.#send(one)
    }
  }

  /**
   * Lowers a message to the QoS that is granted now, and replaces an identifier that the client has not acknowledged since its last use.
   * @returns the changed messages. They must be stored before they are sent, because a resend must not differ [MQTT-4.4.0-1].
   */
  #adjust(marked: Fetched[]): Fetched[] {
    const taken = new Set<number>()
    return marked.flatMap((one, at) => {
      let { messageId, stored } = one
      if (!one.isResent && stored.qos === 2 && this.#deps.grantedQos(stored) === 1) stored = { ...stored, qos: 1 }
      while (this.#inFlight.has(messageId) || taken.has(messageId))
        messageId = ((messageId + (QUEUED_ID_MAX >> 1)) % QUEUED_ID_MAX) + 1
      taken.add(messageId)
      return messageId === one.messageId && stored === one.stored ? [] : (marked[at] = { ...one, messageId, stored })
    })
  }

  #send({ sequence, messageId, bytes, isResent: isMarked, stored }: Fetched): void {
    const { broker, prepare, send } = this.#deps
    const isResent = isMarked || (this.#cursor.mayHaveBeenSent(sequence) && isRepeatable(stored))
    const isJob = isMembersTopic(stored.topic ?? '')
    const packet = stored.cmd === 'pubrel' ? stored : prepare({ ...stored }, isResent)
    if (packet) {
      packet.messageId = messageId
      packet.dup = packet !== stored && packet.qos !== 0 && isResent
      send(packet)
    }
    // The client may hold the identifier of a message that it can no longer be sent.
    const mustRelease = !packet && isResent && stored.qos === 2
    if (!mustRelease && !packet && isJob) return this.#passOn(stored, { sequence, messageId })
    if (!mustRelease && (!packet || packet.qos === 0)) return void this.#remove.push({ sequence, messageId })
    const sent = packet ?? stored
    // The payload stays in memory only for a host that asks for it.
    const kept = broker.acknowledged ? sent : { cmd: sent.cmd ?? '', qos: sent.qos ?? 0 }
    const one = { sequence, messageId, bytes, isJob, packet: kept }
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
        this.schedule()
      })
    this.#passing.add(passed)
  }
}
