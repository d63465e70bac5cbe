/**
 * Key layout. All keys of a client share a prefix, its entity key, and a split never separates them.
 *
 *   0x00                                     the will
 *   0x01                                     the session record
 *   0x02, incarnation of the session, then
 *     f, filter                              a subscription
 *     i                                      identifiers of incoming QoS 2 packets;  j, identifier: one such packet
 *     m0 or m1, sequence number              a QoS 0 message, or a QoS 1 or 2 message
 *     b, page                                index of QoS 1 and 2 messages by origin (origins.ts)
 *     p, packet identifier                   sequence numbers of the messages with that identifier
 *     r                                      receipts of incoming QoS 2 messages (receive.ts)
 *     s, bucket                              tokens of QoS 2 messages already enqueued (deduplicator.ts)
 *
 * All keys except the first two include the incarnation, so a session of any size ends with one write. Its successor
 * does not see the old keys, which are garbage-collected in steps.
 *
 * Single keys are Latin-1 strings, one character per byte. Scan bounds are byte arrays.
 */
import { prefixEnd } from '@base-kv/base'
import { entityText, nameText, type PathText, textOfBytes, topicOf } from '@base-kv/topics'

const bytes = (text: string): Uint8Array => Buffer.from(text, 'latin1')

const NUMBER_BYTES = 8
const SUBSCRIPTION = 'f'.charCodeAt(0)

/** Big-endian, so that keys sort numerically. At most 2^53. */
function numberText(value: number): string {
  const high = Math.floor(value / 0x1_0000_0000)
  const low = value % 0x1_0000_0000
  return wordText(high) + wordText(low)
}

/** Avoids allocating a buffer, because each message has several numbers in its keys. */
const wordText = (word: number): string =>
  String.fromCharCode(word >>> 24, (word >>> 16) & 0xff, (word >>> 8) & 0xff, word & 0xff)

/** Decodes the last eight bytes of a key. */
export const numberAtEnd = (key: Uint8Array): number => {
  const view = new DataView(key.buffer, key.byteOffset + key.length - NUMBER_BYTES, NUMBER_BYTES)
  return view.getUint32(0) * 0x1_0000_0000 + view.getUint32(4)
}

/**
 * Identifies a message by its publishing broker and that broker's counter.
 * @param broker in Latin-1
 */
export const originText = (broker: string, counter: number): string => `${broker}\0${numberText(counter)}`

export class ClientKeys {
  readonly #text: string

  /** @param text the client's entity key, in Latin-1 */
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

  /** The prefix of the keys of all incarnations. */
  get contents(): Uint8Array {
    return bytes(`${this.#text}\x02`)
  }

  /** The filter in a subscription key of any incarnation, or null for another kind of key. */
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

  message(isQos0: boolean, sequence: number): string {
    return `${this.#text}m${isQos0 ? 0 : 1}${numberText(sequence)}`
  }

  /** Scan bounds for a queue's messages, starting at `sequence`. */
  messagesFrom(isQos0: boolean, sequence: number): { readonly start: Uint8Array; readonly end: Uint8Array | null } {
    const queue = bytes(`${this.#text}m${isQos0 ? 0 : 1}`)
    return { start: bytes(this.message(isQos0, sequence)), end: prefixEnd(queue) }
  }

  /** A page of the index in origins.ts. */
  origins(page: number): string {
    return `${this.#text}b${numberText(page)}`
  }

  idIndex(messageId: number): string {
    return `${this.#text}p${numberText(messageId)}`
  }
}
