/**
 * Writes one client's messages as its socket, its Receive Maximum and the packet identifiers have room. It also
 * keeps the exchanges of the messages that are not from the session's queue.
 */
import { randomInt } from 'node:crypto'
import type { ExchangeRecord } from './exchange-record.ts'
import type { Link } from '../host.ts'
import type { LinkPacket, LivePacket, Packet } from '../packets/packet.ts'
import { LARGE_MESSAGE_BYTES } from '../packets/message-limits.ts'
import type { MemoryAccount } from './message-memory.ts'
import { SendOrder } from './send-order.ts'
import { UnreleasedTopics } from './unreleased-topics.ts'

const ID_MAX = 65_535
/** Unacknowledged retained messages at which no further page is read. */
const RETAINED_WINDOW = 1_000
/** Exchanges that are recorded beyond the Receive Maximum, so that a small one does not cost a write per message. */
const RECORDED_AHEAD = 100

export interface SendBufferDeps {
  readonly link: Link
  /** Null for a clean session. */
  readonly record: ExchangeRecord | null
  /** Gets the messages that are not yet written, and the unacknowledged jobs. The callers bound it. */
  readonly memory: MemoryAccount
  /** Gets the message that has filled the socket, and the large ones from the queue that wait for it. */
  readonly writing: MemoryAccount
  /** Whether a message from the session's queue has this identifier. */
  isTaken(messageId: number): boolean
  /** The highest QoS of the subscriptions that match the message now, if any does. */
  grantedQos(packet: Packet): number | undefined
  /** A message with an identifier has expired while it waited here. */
  expired(messageId: number): void
  /** `hasUnwritten` has become false. */
  allWritten(): void
}

export interface Backlog {
  readonly inFlight: number
  readonly buffered: number
}

/** The delivery of a message that is not from the queue. */
interface Exchange {
  /** The last packet that was sent. */
  cmd: string
  qos: number
  readonly retain: boolean
  /** Only at QoS 1. A QoS 2 message that was sent must not go to another member [MQTT-4.8.2-5]. */
  readonly job: LivePacket | undefined
}

export const isExpired = ({ messageExpiry }: Packet): boolean => Boolean(messageExpiry && messageExpiry <= Date.now())

export class SendBuffer {
  readonly #deps: SendBufferDeps
  readonly #waiting = new SendOrder({
    isSocketFull: () => this.#isSocketFull,
    trySend: (packet) => this.#trySend(packet),
  })
  #waitingCount = 0
  /** The packet that `add` is trying to send. Only a packet that has to wait is counted. */
  #added: LinkPacket | null = null
  /** The identifiers of the waiting packets that have one. */
  readonly #unwritten = new Set<number>()
  #isSocketFull = false
  /** The packet that has filled the socket. */
  #filling: LinkPacket | null = null
  #isRecording = false
  /** By the identifiers that are assigned here. */
  readonly #exchanges = new Map<number, Exchange>()
  #retainedInFlight = 0
  /** The identifiers that count against a Receive Maximum, queued ones included. */
  readonly #receiving = new Set<number>()
  readonly #unreleased = new UnreleasedTopics()
  readonly #firstId: number
  #lastId: number
  #whenDrained: (() => void)[] = []
  #whenRoom: (() => void)[] = []

  /** @param firstId the lowest identifier to assign */
  constructor(firstId: number, deps: SendBufferDeps) {
    this.#deps = deps
    this.#firstId = firstId
    this.#lastId = randomInt(firstId, ID_MAX)
  }

  get backlog(): Backlog {
    return { inFlight: this.#receiving.size, buffered: this.#waitingCount }
  }

  /** The number of unacknowledged messages that are not from the queue. */
  get unqueuedInFlight(): number {
    return this.#exchanges.size
  }

  /** Whether any packet waits that already has its identifier, or the socket is still taking a large one from the queue. */
  get hasUnwritten(): boolean {
    return this.#unwritten.size > 0 || (this.#filling !== null && this.#isLargeAndQueued(this.#filling))
  }

  /** Whether the packet with this identifier has yet to be sent on this connection. */
  isUnwritten(messageId: number): boolean {
    return this.#unwritten.has(messageId)
  }

  exchangeOf(messageId: number): Pick<Packet, 'cmd' | 'qos'> | undefined {
    return this.#exchanges.get(messageId)
  }

  /** Adds a message that gets its identifier here. */
  addUnqueued(packet: LinkPacket): void {
    packet.messageId = 0
    this.add(packet)
  }

  /** Adds the PUBLISH or PUBREL of an exchange that an earlier connection has recorded. */
  addRecorded(packet: LinkPacket): void {
    this.#begin(packet)
    if (packet.isUnsent) void this.#recordWaiting(true)
    this.add(packet)
  }

  add(packet: LinkPacket): void {
    if (this.#deps.link.client.closed) return
    this.#waiting.push((this.#added = packet))
    this.#flush()
    if (!this.#added) return
    this.#added = null
    this.#waitingCount++
    this.#accountOf(packet).add(packet)
    if (packet.messageId) this.#unwritten.add(packet.messageId)
  }

  /** Call it when PUBREC has arrived for a message that is not from the queue. */
  received(messageId: number): void {
    const exchange = this.#exchanges.get(messageId)
    if (!exchange) return
    exchange.cmd = 'pubrel'
    this.#deps.record?.set({ cmd: 'pubrel', messageId })
  }

  /** Frees the places of queued messages in the window, although their PUBCOMP has not arrived. */
  free(messageIds: readonly number[]): void {
    for (const id of messageIds) this.#receiving.delete(id)
  }

  /** Call it when the delivery of any message has ended. */
  completed(messageId: number): void {
    this.#end(messageId)
    this.#receiving.delete(messageId)
    const topic = this.#unreleased.completed(messageId)
    if (topic !== undefined) this.#waiting.unblock(topic)
    this.#flush()
  }

  /** Calls back when the socket can take more, or the connection has closed. */
  afterDrain(done: () => void): void {
    if (this.#isSocketFull) this.#whenDrained.push(done)
    else queueMicrotask(done)
  }

  /** Resolves when more retained messages may be added, or the connection has closed. */
  async room(): Promise<void> {
    if (!this.#hasRoom) await new Promise<void>((resolve) => this.#whenRoom.push(resolve))
  }

  /** Drops the QoS 0 messages that wait for the socket, and returns their number. */
  dropQos0(): number {
    const dropped = this.#waiting.dropQos0()
    this.#waitingCount -= dropped.length
    for (const packet of dropped) this.#accountOf(packet).remove(packet)
    return dropped.length
  }

  /**
   * Call it when the connection has closed.
   * @returns the jobs that another member can take
   */
  close(): LivePacket[] {
    const waiting = this.#waiting.clear()
    for (const packet of waiting) if (this.#isRecordedAhead(packet)) this.#deps.record?.set(packet, true)
    const jobs = [...this.#exchanges.values(), ...waiting].flatMap(({ job }) => job ?? [])
    this.#waitingCount = 0
    this.#drained()
    return jobs
  }

  #drained(): void {
    const wasBlocked = this.hasUnwritten
    this.#isSocketFull = false
    if (this.#filling) this.#deps.writing.remove(this.#filling)
    this.#filling = null
    for (const done of this.#whenDrained.splice(0)) queueMicrotask(done)
    this.#flush()
    if (wasBlocked && !this.hasUnwritten) this.#deps.allWritten()
  }

  #isLargeAndQueued({ messageId = 0, payload = '' }: LinkPacket): boolean {
    return payload.length > LARGE_MESSAGE_BYTES && messageId > 0 && messageId < this.#firstId
  }

  /** Of a packet that waits. */
  #accountOf(packet: LinkPacket): MemoryAccount {
    return this.#isLargeAndQueued(packet) ? this.#deps.writing : this.#deps.memory
  }

  get #hasRoom(): boolean {
    return (
      this.#deps.link.client.closed || (this.#waiting.hasRoomForRetained && this.#retainedInFlight < RETAINED_WINDOW)
    )
  }

  #flush(): void {
    this.#waiting.flush()
    if (this.#whenRoom.length > 0 && this.#hasRoom) for (const resolve of this.#whenRoom.splice(0)) resolve()
  }

  #trySend(packet: LinkPacket): boolean {
    if (packet === this.#added) {
      if (this.#tryWrite(packet)) this.#added = null
      return !this.#added
    }
    const account = this.#accountOf(packet)
    if (!this.#dropsExpired(packet) && !this.#tryWrite(this.#lowered(packet))) return false
    // A failed write closes the connection, which resets the counts.
    if (this.#deps.link.client.closed) return true
    this.#waitingCount--
    account.remove(packet)
    if (this.#unwritten.delete(packet.messageId ?? 0) && !this.hasUnwritten) this.#deps.allWritten()
    return true
  }

  /** Whether a waiting message has an exchange here, although no connection has sent it. */
  #isRecordedAhead({ cmd, messageId = 0, dup }: LinkPacket): boolean {
    return cmd === 'publish' && !dup && this.#exchanges.has(messageId)
  }

  /** The client may have lowered its subscription while a message that is not from the queue waited [MQTT-3.8.4-6]. */
  #lowered(packet: LinkPacket): LinkPacket {
    const { qos, messageId = 0 } = packet
    if (!qos || this.#isRecording || (messageId && !this.#isRecordedAhead(packet))) return packet
    packet.qos = Math.min(qos, this.#deps.grantedQos(packet.job ?? packet) ?? 2)
    const exchange = this.#exchanges.get(messageId)
    if (!exchange || packet.qos === qos) return packet
    if (packet.qos === 0) this.#end(messageId)
    else {
      exchange.qos = packet.qos
      this.#deps.record?.set(packet)
      void this.#recordWaiting(true)
    }
    return packet
  }

  /** For a message that has waited with its identifier. A delivery that has begun is completed [MQTT-4.3.3-7]. */
  #dropsExpired(packet: Packet): boolean {
    if (!packet.messageId || !packet.qos || packet.dup || !isExpired(packet)) return false
    this.#end(packet.messageId)
    this.#deps.expired(packet.messageId)
    return true
  }

  /** @returns false if the message must wait */
  #tryWrite(packet: LinkPacket): boolean {
    const { link } = this.#deps
    if (packet.messageId === 0 && isExpired(packet)) return true
    if (this.#isSocketFull || this.#unreleased.wouldOvertake(packet)) return false
    if (packet.qos) {
      // [MQTT-3.3.4-9]
      if (this.#receiving.size >= link.receiveMax || !this.#mayBegin(packet)) return false
      this.#receiving.add(packet.messageId ?? 0)
    }
    this.#unreleased.sent(packet)
    let fillsSocket = false
    link.write(packet, () => fillsSocket && this.#drained())
    this.#isSocketFull = fillsSocket = link.isFull
    if (fillsSocket && !link.client.closed) this.#deps.writing.add((this.#filling = packet))
    return true
  }

  /** Whether the message has its identifier, and a persistent session has stored that. Otherwise it starts to do so. */
  #mayBegin(packet: LinkPacket): boolean {
    const { record } = this.#deps
    if (packet.messageId) return !(this.#isRecording && this.#exchanges.has(packet.messageId))
    if (!record) return this.#identify(packet)
    if (record.hasRoom) void this.#recordWaiting(false)
    return false
  }

  /** @param hasChanged the entry of a waiting message has changed, and must be stored before that message is sent */
  async #recordWaiting(hasChanged: boolean): Promise<void> {
    const { record } = this.#deps
    if (!record || this.#isRecording) return
    this.#isRecording = true
    // Lets the rest of a page join.
    await Promise.resolve()
    let mustSave = hasChanged
    for (let at = 0, packet; (packet = this.#waiting.windowed.at(at)); at++) {
      if (!packet.qos || packet.messageId) continue
      // A recorded message no longer expires once the client has left.
      const room = this.#deps.link.receiveMax + (packet.messageExpiry ? 0 : RECORDED_AHEAD) - this.#exchanges.size
      if (room <= 0 || !record.fits(packet) || !this.#identify(packet)) break
      this.#unwritten.add(packet.messageId ?? 0)
      mustSave = true
    }
    if (mustSave) await record.save()
    this.#isRecording = false
    if (mustSave) this.#flush()
  }

  #identify(packet: LinkPacket): boolean {
    const count = ID_MAX - this.#firstId + 1
    for (let left = this.#exchanges.size < count ? count : 0; left > 0; left--) {
      const id = (this.#lastId = this.#lastId === ID_MAX ? this.#firstId : this.#lastId + 1)
      if (this.#exchanges.has(id) || this.#deps.isTaken(id)) continue
      packet.messageId = id
      this.#begin(packet)
      return true
    }
    return false
  }

  #begin(packet: LinkPacket): void {
    const { cmd = '', messageId = 0, qos = 0, retain = false } = packet
    const job = qos === 1 ? packet.job : undefined
    this.#exchanges.set(messageId, { cmd, qos, retain, job })
    if (retain) this.#retainedInFlight++
    if (job) this.#deps.memory.add(job)
    this.#deps.record?.set(packet)
  }

  #end(messageId: number): void {
    const exchange = this.#exchanges.get(messageId)
    if (!exchange) return
    this.#exchanges.delete(messageId)
    if (exchange.retain) this.#retainedInFlight--
    if (exchange.job) this.#deps.memory.remove(exchange.job)
    this.#deps.record?.delete(messageId)
  }
}
