/**
 * A session has two queues: one for QoS 0 and one for QoS 1 and 2. Each message is a separate record, so messages can
 * be removed in any order. The second queue is also indexed by origin and by packet identifier.
 */
import { acceptsBacklog, backlogLimits, isLongAbsent, QUEUED_ID_MAX, usualIdOf } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import type { RangeWriter } from '@base-kv/range'
import { byteText, textOfBytes } from '@base-kv/topics'
import { originText, type SessionKeys } from './inbox-keys.ts'
import { Origins } from './origins.ts'
import { excessBytesOf, hasBacklogs, type Queue, type Session } from './session.ts'

/** How many sequence numbers a full queue checks for an expired message. */
const EXPIRED_STEP = 1_000
/**
 * How many unexpired messages end that check in a backlog that is longer than `EXPIRED_STEP`. Its check is incomplete, and so is
 * repeated for every new message.
 */
const BACKLOG_EXPIRED_STEP = 16
/** How many unused sequence numbers one removal skips to advance the start of the queue. */
const GAP_STEP = 1_000

/** MQTT packet identifiers run from 1 to this. */
const ID_MAX = 65_535
/**
 * Step between probes. Used identifiers form runs, which a long stride escapes; being coprime to ID_MAX, it reaches
 * all.
 */
const ID_STRIDE = 40_501
const ID_PROBES = 1_000

/** A message as it is stored, once in the log and once in each queue, with the fields that a queue needs. */
export interface EncodedMessage {
  readonly isQos0: boolean
  /** See `originText`. Empty if the message is never looked up by origin. */
  readonly origin: string
  /** 0: never. */
  readonly expiresMs: number
  readonly encoded: Uint8Array
}

/** A message that was read from a queue. */
type ReadMessage = v1.QueuedMessage & { readonly storedBytes: number }

export function parseHead(encoded: Uint8Array): EncodedMessage {
  const { qos, broker, brokerCounter, expiresMs } = v1.MessageHead.decode(encoded)
  const isQos0 = qos === 0
  const origin = isQos0 || broker.length === 0 ? '' : originText(textOfBytes(broker), brokerCounter)
  return { isQos0, origin, expiresMs, encoded }
}

/** A message below `Session.sentEnd` has a packet identifier, and no longer expires [MQTT-3.3.2-5], [MQTT-4.3.3-7]. */
export function markSent(message: v1.QueuedMessage, sequence: number): v1.QueuedMessage {
  message.messageId ??= usualIdOf(sequence)
  message.expiresMs = 0
  return message
}

/** What decides whether a queue has room, besides the session. */
export type Admission = Pick<v1.RawInsertRequest, 'nowMs' | 'backlogBytesMax' | 'absentBacklogBytesMax'>

export class MessageQueue {
  readonly #session: Session
  readonly #queue: Queue
  readonly #isQos0: boolean
  readonly #origins: Origins
  readonly #keys: SessionKeys
  readonly #state: RangeWriter

  constructor(session: Session, isQos0: boolean, keys: SessionKeys, state: RangeWriter) {
    this.#session = session
    this.#queue = isQos0 ? session.qos0 : session.qos12
    this.#isQos0 = isQos0
    this.#origins = new Origins(session, keys, state)
    this.#keys = keys
    this.#state = state
  }

  /**
   * @param hasAlternative a refusal does not lose the message
   * @returns false if the queue was full and has refused the message
   */
  add({ origin, expiresMs, encoded }: EncodedMessage, admission: Admission, hasAlternative: boolean): boolean {
    const queue = this.#queue
    const { dropOldest } = this.#session
    const { count } = queue
    if (this.#isFull(admission)) this.#dropExpired(admission.nowMs)
    // A backlog stays above its limit when a message expires, but the new one can take that place.
    if (!(queue.count < count && hasBacklogs(this.#state)) && this.#isFull(admission)) {
      if (dropOldest || !hasAlternative) queue.dropped++
      if (!dropOldest) return false
      this.#dropFirst()
    }
    const sequence = queue.next++
    queue.count++
    this.#countBytes(encoded.length)
    if (expiresMs > 0 && (queue.expiresMs === 0 || expiresMs < queue.expiresMs)) queue.expiresMs = expiresMs
    this.#state.put(this.#keys.message(this.#isQos0, sequence), encoded)
    if (!this.#isQos0) this.#origins.add(sequence, origin)
    return true
  }

  get(sequence: number): ReadMessage | null {
    const value = this.#state.get(this.#keys.message(this.#isQos0, sequence))
    if (value === undefined) return null
    const message = Object.assign(v1.QueuedMessage.decode(value), { sequence, storedBytes: value.length })
    if (!this.#isQos0 && sequence < this.#session.sentEnd) markSent(message, sequence)
    return message
  }

  replace(message: ReadMessage): void {
    const { sequence, storedBytes, ...rest } = message
    const encoded = v1.QueuedMessage.encode(rest).finish()
    this.#countBytes(encoded.length - storedBytes)
    this.#state.put(this.#keys.message(this.#isQos0, sequence), encoded)
  }

  remove({ sequence, messageId, storedBytes }: ReadMessage): void {
    const queue = this.#queue
    this.#state.delete(this.#keys.message(this.#isQos0, sequence))
    if (messageId != null) this.#unindexId(messageId, sequence)
    queue.count--
    this.#countBytes(queue.count === 0 ? -Infinity : -storedBytes)
    if (queue.count === 0) {
      queue.start = queue.next
      queue.expiresMs = 0
    } else {
      const isGap = (): boolean => this.#state.get(this.#keys.message(this.#isQos0, queue.start)) === undefined
      for (let left = GAP_STEP; left > 0 && isGap(); left--) queue.start++
    }
    if (!this.#isQos0) this.#origins.trimBefore(queue.start)
  }

  /**
   * Removes messages through `upTo`, examining at most `stepMax` sequence numbers.
   * @returns whether it finished
   */
  removeUpTo(upTo: number, stepMax: number): boolean {
    const queue = this.#queue
    const last = Math.min(upTo, queue.next - 1)
    for (let left = stepMax; queue.start <= last; left--) {
      if (left === 0) return false
      const sequence = queue.start
      const message = this.get(sequence)
      if (message) this.remove(message)
      queue.start = Math.max(queue.start, sequence + 1)
    }
    return true
  }

  /** Removes the message if it exists and has expired. */
  expire(sequence: number, nowMs: number): void {
    const message = this.get(sequence)
    if (message && isPastExpiry(message.expiresMs, nowMs)) this.remove(message)
  }

  /** Looks a message up by origin. */
  find(broker: string, counter: number): ReadMessage | null {
    for (const sequence of this.#origins.find(originText(byteText(broker), counter))) {
      const message = this.get(sequence)
      if (message?.broker === broker && message.brokerCounter === counter) return message
    }
    return null
  }

  /** The oldest message with this packet identifier. */
  findById(messageId: number): ReadMessage | null {
    const [first] = this.#holdersOf(messageId)
    return first === undefined ? null : this.get(first)
  }

  /**
   * Returns `preferred` if no message other than `sequence` has it, otherwise a free identifier, or null if all probes
   * fail. A new connection may start counting anywhere while unacknowledged messages keep their identifiers, and an
   * acknowledgement must not match two messages.
   */
  freeId(preferred: number, sequence?: number): number | null {
    let id = preferred
    for (let left = ID_PROBES; left > 0; left--) {
      if (this.#holdersOf(id).every((one) => one === sequence)) return id
      id = ((id + ID_STRIDE - 1) % ID_MAX) + 1
    }
    return null
  }

  assignId(message: v1.QueuedMessage, messageId: number): void {
    if (message.messageId === messageId) return
    if (message.messageId != null) this.#unindexId(message.messageId, message.sequence)
    message.messageId = messageId
    const sequences = [...this.#sequencesWithId(messageId), message.sequence].sort((a, b) => a - b)
    this.#state.put(this.#keys.idIndex(messageId), v1.StoredPlaces.encode({ sequences }).finish())
  }

  #isFull({ nowMs, backlogBytesMax, absentBacklogBytesMax }: Admission): boolean {
    const session = this.#session
    const { count } = this.#queue
    if (count < session.queueMax) return false
    const roomBytes = session.detachedMs ? absentBacklogBytesMax : backlogBytesMax
    const hasRoom =
      count < backlogLimits.messagesMax &&
      excessBytesOf(session) < backlogLimits.bytesMax &&
      session.queuedBytes < roomBytes
    return this.#isQos0 || !hasRoom || !acceptsBacklog(session) || isLongAbsent(session, nowMs)
  }

  #countBytes(change: number): void {
    const session = this.#session
    if (!this.#isQos0 && hasBacklogs(this.#state)) session.queuedBytes = Math.max(0, session.queuedBytes + change)
  }

  /**
   * Removes an expired message from among the oldest, so that no unexpired one is dropped instead. It removes only one,
   * so a fast clock loses no more messages than the full queue would.
   */
  #dropExpired(nowMs: number): void {
    const queue = this.#queue
    if (!isPastExpiry(queue.expiresMs, nowMs)) return
    const isLong = this.#session.allowsBacklog && queue.count > Math.max(EXPIRED_STEP, this.#session.queueMax)
    const start = this.#isQos0 ? queue.start : Math.max(queue.start, this.#session.sentEnd)
    const end = Math.min(start + EXPIRED_STEP, queue.next)
    let expiresMs = 0
    for (let sequence = start, unexpired = 0; sequence < end; sequence++) {
      const message = this.get(sequence)
      if (message === null) continue
      if (isPastExpiry(message.expiresMs, nowMs)) return this.remove(message)
      if (isLong && ++unexpired === BACKLOG_EXPIRED_STEP) return
      if (message.expiresMs > 0 && (expiresMs === 0 || message.expiresMs < expiresMs)) expiresMs = message.expiresMs
    }
    // After a partial scan, an unexamined message may expire sooner.
    if (end === queue.next) queue.expiresMs = expiresMs
  }

  #dropFirst(): void {
    const queue = this.#queue
    for (; queue.start < queue.next; queue.start++) {
      const message = this.get(queue.start)
      if (message) {
        this.remove(message)
        return
      }
    }
  }

  /** The messages with this identifier, oldest first. Those that only the cursor marks as sent are not in the index. */
  #holdersOf(messageId: number): readonly number[] {
    const holders = new Set(this.#sequencesWithId(messageId))
    const { start } = this.#queue
    const first = start + ((messageId - usualIdOf(start) + QUEUED_ID_MAX) % QUEUED_ID_MAX)
    for (let sequence = first; sequence < this.#session.sentEnd; sequence += QUEUED_ID_MAX)
      if (this.get(sequence)?.messageId === messageId) holders.add(sequence)
    return [...holders].sort((a, b) => a - b)
  }

  #sequencesWithId(messageId: number): readonly number[] {
    const value = this.#state.get(this.#keys.idIndex(messageId))
    return value === undefined ? [] : v1.StoredPlaces.decode(value).sequences
  }

  #unindexId(messageId: number, sequence: number): void {
    const indexed = this.#sequencesWithId(messageId)
    if (indexed.length === 0) return
    const sequences = indexed.filter((one) => one !== sequence)
    const key = this.#keys.idIndex(messageId)
    if (sequences.length === 0) this.#state.delete(key)
    else this.#state.put(key, v1.StoredPlaces.encode({ sequences }).finish())
  }
}

export const isPastExpiry = (expiresMs: number, nowMs: number): boolean => expiresMs > 0 && expiresMs <= nowMs
