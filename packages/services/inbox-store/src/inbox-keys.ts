/**
 * Where a client's things lie: all behind one key of its own, which no split parts.
 *
 *   0x00                                     its will
 *   0x01                                     its session
 *   0x02, incarnation of the session, then
 *     f, filter                              a subscription
 *     i                                      identifiers of the packets on their way in;  j, identifier: one of them
 *     m0 or m1, number                       a message of quality 0, or of 1 and 2
 *     b, page                                who published the messages of quality 1 and 2 (origins.ts)
 *     p, packet identifier                   the numbers of the messages that have it
 *     r                                      receipts of incoming QoS 2 messages (receive.ts)
 *     s, bucket                              tokens of QoS 2 messages already enqueued (deduplicator.ts)
 *
 * Everything but the first two belongs to one incarnation. So a session ends with one write, however much it held: the next
 * one does not see what is left, and that is cleared away in steps.
 *
 * The keys of single pairs are texts here, one character a byte; where a scan begins or ends is given in bytes.
 */
import { prefixEnd } from '@base-kv/base'
import { entityText, nameText, type PathText, textOfBytes, topicOf } from '@base-kv/topics'

const bytes = (text: string): Uint8Array => Buffer.from(text, 'latin1')

const NUMBER_BYTES = 8
const SUBSCRIPTION = 'f'.charCodeAt(0)

/** Up to 2^53, in the order of numbers. */
function numberText(value: number): string {
  const [high, low] = [Math.floor(value / 0x1_0000_0000), value % 0x1_0000_0000]
  return wordText(high) + wordText(low)
}

/** A text of single bytes, without a buffer: each message has several numbers in its keys. */
const wordText = (word: number): string =>
  String.fromCharCode(word >>> 24, (word >>> 16) & 0xff, (word >>> 8) & 0xff, word & 0xff)

/** The number with which a key ends. */
export const numberAtEnd = (key: Uint8Array): number => {
  const view = new DataView(key.buffer, key.byteOffset + key.length - NUMBER_BYTES, NUMBER_BYTES)
  return view.getUint32(0) * 0x1_0000_0000 + view.getUint32(4)
}

/** Who published a message, and its number there. @param broker one character a byte */
export const originText = (broker: string, counter: number): string => `${broker}\0${numberText(counter)}`

export class ClientKeys {
  readonly #text: string

  /** @param text of the client's own key, one character a byte */
  constructor(text: string) {
    this.#text = text
  }

  static of(tenant: string, client: string): ClientKeys {
    return new ClientKeys(entityText(tenant, nameText(client)))
  }

  get entity(): Uint8Array {
    return bytes(this.#text)
  }

  get will(): string {
    return `${this.#text}\x00`
  }

  get session(): string {
    return `${this.#text}\x01`
  }

  /** Before all that belongs to an incarnation. */
  get contents(): Uint8Array {
    return bytes(`${this.#text}\x02`)
  }

  /** Of a subscription, in whatever incarnation; null: the key is of something else. */
  filterOf(key: Uint8Array): string | null {
    const kind = this.contents.length + NUMBER_BYTES
    return key[kind] === SUBSCRIPTION ? topicOf(textOfBytes(key, kind + 1)) : null
  }

  contentsOf(incarnation: number): SessionKeys {
    return new SessionKeys(`${this.#text}\x02${numberText(incarnation)}`)
  }
}

export class SessionKeys {
  readonly #text: string

  constructor(text: string) {
    this.#text = text
  }

  get start(): Uint8Array {
    return bytes(this.#text)
  }

  get subscriptions(): Uint8Array {
    return bytes(`${this.#text}f`)
  }

  subscription(filter: PathText): string {
    return `${this.#text}f${filter}`
  }

  get incoming(): string {
    return `${this.#text}i`
  }

  get receipts(): string {
    return `${this.#text}r`
  }

  seenTokens(bucket: number): string {
    return `${this.#text}s${numberText(bucket)}`
  }

  incomingPacket(messageId: number): string {
    return `${this.#text}j${numberText(messageId)}`
  }

  /** @param isQos0 which of the two queues */
  message(isQos0: boolean, sequence: number): string {
    return `${this.#text}m${isQos0 ? 0 : 1}${numberText(sequence)}`
  }

  /** All messages of a queue from this number on. */
  messagesFrom(isQos0: boolean, sequence: number): { readonly start: Uint8Array; readonly end: Uint8Array | null } {
    const queue = bytes(`${this.#text}m${isQos0 ? 0 : 1}`)
    return { start: bytes(this.message(isQos0, sequence)), end: prefixEnd(queue) }
  }

  /** @param page of `origins.ts` */
  origins(page: number): string {
    return `${this.#text}b${numberText(page)}`
  }

  places(messageId: number): string {
    return `${this.#text}p${numberText(messageId)}`
  }
}
