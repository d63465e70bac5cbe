/** Writes one client's messages in order, as its socket, its Receive Maximum and the packet identifiers have room. */
import { randomInt } from 'node:crypto'
import { SlidingList } from '@base-kv/base/internal'
import type { Link } from './host.ts'
import type { Packet } from './packet.ts'
import { bufferedBytes } from './message-limits.ts'
import { UnreleasedTopics } from './unreleased-topics.ts'

const ID_MAX = 65_535
/** Unacknowledged retained messages at which no further page is read. */
const RETAINED_WINDOW = 1_000

export interface SendBufferDeps {
  readonly link: Link
  /** Whether a message from the session's queue has this identifier. */
  isTaken(messageId: number): boolean
  /** A message from the session's queue has expired while it waited here. */
  expired(messageId: number): void
}

const isExpired = ({ messageExpiry }: Packet): boolean => Boolean(messageExpiry && messageExpiry <= Date.now())

export class SendBuffer {
  readonly #deps: SendBufferDeps
  readonly #waiting = new SlidingList<Packet>()
  #bytes = 0
  #isSocketFull = false
  /** The identifiers assigned here that await an acknowledgement; true for a retained message. */
  readonly #inFlight = new Map<number, boolean>()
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

  /** Size of the messages that are not yet written. The callers bound it. */
  get bytes(): number {
    return this.#bytes
  }

  /** The number of unacknowledged messages that are not from the queue. */
  get unqueuedInFlight(): number {
    return this.#inFlight.size
  }

  /** Adds a message that gets its identifier here. */
  addUnqueued(packet: Packet): void {
    packet.messageId = 0
    this.add(packet)
  }

  add(packet: Packet): void {
    if (this.#deps.link.client.closed) return
    if (this.#waiting.length === 0 && this.#tryWrite(packet)) return
    this.#waiting.push(packet)
    this.#bytes += bufferedBytes(packet)
  }

  /** Call it when the delivery of any message has ended. */
  completed(messageId: number): void {
    if (this.#inFlight.get(messageId)) this.#retainedInFlight--
    this.#inFlight.delete(messageId)
    this.#receiving.delete(messageId)
    this.#unreleased.completed(messageId)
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

  /** Call it when the connection has closed. */
  close(): void {
    this.#waiting.clear()
    this.#bytes = 0
    this.#drained()
  }

  #drained(): void {
    this.#isSocketFull = false
    for (const done of this.#whenDrained.splice(0)) queueMicrotask(done)
    this.#flush()
  }

  get #hasRoom(): boolean {
    return this.#deps.link.client.closed || (this.#waiting.length === 0 && this.#retainedInFlight < RETAINED_WINDOW)
  }

  #flush(): void {
    for (let first; (first = this.#waiting.at(0)) && (this.#dropsQueued(first) || this.#tryWrite(first));) {
      // A failed write closes the connection, which empties the list.
      if (this.#waiting.shift()) this.#bytes -= bufferedBytes(first)
    }
    if (this.#whenRoom.length > 0 && this.#hasRoom) for (const resolve of this.#whenRoom.splice(0)) resolve()
  }

  /** The store has checked the expiry only up to the time of the read. A delivery that has begun is completed. */
  #dropsQueued(packet: Packet): boolean {
    if (!packet.messageId || !packet.qos || packet.dup || !isExpired(packet)) return false
    this.#deps.expired(packet.messageId)
    return true
  }

  /** @returns false if the message must wait */
  #tryWrite(packet: Packet): boolean {
    const { link } = this.#deps
    if (packet.messageId === 0 && isExpired(packet)) return true
    if (this.#isSocketFull || this.#unreleased.wouldOvertake(packet)) return false
    const isCounted = Boolean(packet.qos) && link.receiveMax < ID_MAX
    if (isCounted && this.#receiving.size >= link.receiveMax) return false
    if (packet.qos && packet.messageId === 0 && !this.#identify(packet)) return false
    if (isCounted) this.#receiving.add(packet.messageId ?? 0)
    this.#unreleased.sent(packet)
    let fillsSocket = false
    link.write(packet, () => fillsSocket && this.#drained())
    this.#isSocketFull = fillsSocket = link.isFull
    return true
  }

  #identify(packet: Packet): boolean {
    const count = ID_MAX - this.#firstId + 1
    for (let left = this.#inFlight.size < count ? count : 0; left > 0; left--) {
      const id = (this.#lastId = this.#lastId === ID_MAX ? this.#firstId : this.#lastId + 1)
      if (this.#inFlight.has(id) || this.#deps.isTaken(id)) continue
      packet.messageId = id
      this.#inFlight.set(id, Boolean(packet.retain))
      if (packet.retain) this.#retainedInFlight++
      return true
    }
    return false
  }
}
