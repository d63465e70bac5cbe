/**
 * Encodes packets for one client, within its limits. PUBLISH is encoded here, because mqtt-packet cannot keep the order
 * of user properties.
 */
import { type LinkPacket, type ReadProperties, Reason, reasonOf, SHARED_PAYLOAD_BYTES } from '@base-kv/mqtt-engine'
import * as mqtt from 'mqtt-packet'

export const MQTT_5 = 5
/** In each direction. */
export const TOPIC_ALIASES_MAX = 64

const MESSAGE_EXPIRY = 0x02
const SUBSCRIPTION_IDENTIFIER = 0x0b
const TOPIC_ALIAS = 0x23
const ACK_HEADERS: Readonly<Record<string, number>> = { puback: 0x40, pubrec: 0x50, pubrel: 0x62, pubcomp: 0x70 }
const REASON_STRING_MAX = 256
/** What an MQTT string should not contain. */
const UNPRINTABLE = /[\p{Cc}\p{Noncharacter_Code_Point}]/gu

/** A packet other than PUBLISH. `explanation` becomes its Reason String, if the client takes one. */
export type Reply = Partial<Exclude<mqtt.Packet, mqtt.IPublishPacket>> & { readonly explanation?: Error | undefined }

/** A packet, or the head of a PUBLISH and its payload, which other clients share. */
export type Encoded = Uint8Array | readonly [head: Uint8Array, payload: Uint8Array]

export class PacketEncoder {
  readonly version: number
  readonly #packetBytesMax: number
  readonly #aliasesMax: number
  readonly #requestsProblemInformation: boolean
  /** The first topics that are sent keep their aliases. */
  readonly #aliases = new Map<string, number>()

  constructor(version: number, { packetBytesMax, topicAliasMax, requestsProblemInformation }: ReadProperties = {}) {
    this.version = version
    this.#packetBytesMax = packetBytesMax ?? Infinity
    this.#aliasesMax = Math.min(topicAliasMax ?? 0, TOPIC_ALIASES_MAX)
    this.#requestsProblemInformation = requestsProblemInformation !== 0
  }

  fits(packet: LinkPacket, extraBytes = 0): boolean {
    if (this.#packetBytesMax === Infinity) return true
    const length = this.#lengthOf(packet, packet.topic ?? '', propertyBytes(packet) + extraBytes)
    return 1 + varintBytes(length) + length <= this.#packetBytesMax
  }

  /** @returns null if the packet exceeds the client's Maximum Packet Size [MQTT-3.1.2-25] */
  encode(packet: LinkPacket): Encoded | null {
    const { cmd = '', messageId = 0, refusal } = packet
    if (cmd === 'publish') return this.#publish(packet)
    const header = ACK_HEADERS[cmd]
    if (!header) return this.reply(packet as Reply)
    if (!refusal || this.version !== MQTT_5) return Buffer.from([header, 2, messageId >> 8, messageId & 0xff])
    const reason = reasonOf(refusal)
    // An acknowledgement has no code for the size.
    const reasonCode = reason === Reason.packetTooLarge ? Reason.quotaExceeded : reason
    return this.reply({ cmd, messageId, reasonCode, explanation: refusal } as Reply)
  }

  /** @returns as `encode` */
  reply(reply: Reply): Buffer | null {
    const generate = (packet: object): Buffer | null => {
      const bytes = mqtt.generate(packet as mqtt.Packet, { protocolVersion: this.version })
      return bytes.length <= this.#packetBytesMax ? bytes : null
    }
    const { cmd, explanation } = reply
    const mayExplain = this.#requestsProblemInformation || cmd === 'connack' || cmd === 'disconnect'
    if (!explanation || !mayExplain || this.version !== MQTT_5) return generate(reply)
    const reasonString = explanation.message.slice(0, REASON_STRING_MAX).toWellFormed().replaceAll(UNPRINTABLE, '?')
    return generate({ ...reply, properties: { reasonString } }) ?? generate(reply)
  }

  #lengthOf({ qos, payload }: LinkPacket, topic: string, properties: number): number {
    const variable = 2 + Buffer.byteLength(topic) + (qos ? 2 : 0)
    return (
      variable + (this.version === MQTT_5 ? varintBytes(properties) + properties : 0) + Buffer.byteLength(payload ?? '')
    )
  }

  #publish(packet: LinkPacket): Encoded {
    const { qos = 0, dup, retain, messageId = 0, payload = '' } = packet
    let topic = packet.topic ?? ''
    let alias = 0
    if (this.#aliasesMax > 0 && this.fits(packet, 3)) {
      alias = this.#aliases.get(topic) ?? 0
      if (alias > 0) topic = ''
      else if (this.#aliases.size < this.#aliasesMax) this.#aliases.set(topic, (alias = this.#aliases.size + 1))
    }
    const properties = propertyBytes(packet) + (alias > 0 ? 3 : 0)
    const length = this.#lengthOf(packet, topic, properties)
    const isShared = typeof payload !== 'string' && payload.length >= SHARED_PAYLOAD_BYTES
    const bytes = Buffer.allocUnsafe(1 + varintBytes(length) + length - (isShared ? payload.length : 0))
    bytes[0] = 0x30 | (dup ? 8 : 0) | (qos << 1) | (retain ? 1 : 0)
    let at = bytes.writeUInt16BE(Buffer.byteLength(topic), writeVarint(bytes, length, 1))
    at += bytes.write(topic, at)
    if (qos > 0) at = bytes.writeUInt16BE(messageId, at)
    if (this.version === MQTT_5) at = writeProperties(bytes, packet, writeVarint(bytes, properties, at))
    if (alias > 0) at = bytes.writeUInt16BE(alias, bytes.writeUInt8(TOPIC_ALIAS, at))
    if (isShared) return [bytes, payload]
    if (typeof payload === 'string') bytes.write(payload, at)
    else bytes.set(payload, at)
    return bytes
  }
}

function propertyBytes({ properties, subscriptionIds = [] }: LinkPacket): number {
  let bytes = (properties?.forwarded?.length ?? 0) + (properties?.expirySeconds ? 5 : 0)
  for (const id of subscriptionIds) bytes += 1 + varintBytes(id)
  return bytes
}

/** @returns the offset after them */
function writeProperties(
  bytes: Buffer,
  { properties, messageExpiry, subscriptionIds = [] }: LinkPacket,
  from: number,
): number {
  const { forwarded, expirySeconds } = properties ?? {}
  let at = from
  if (expirySeconds) {
    // What is left of the interval [MQTT-3.3.2-6]. The bounds hold if the brokers' clocks differ.
    const left = Math.ceil(((messageExpiry ?? Infinity) - Date.now()) / 1_000)
    at = bytes.writeUInt32BE(Math.min(Math.max(left, 1), expirySeconds), bytes.writeUInt8(MESSAGE_EXPIRY, at))
  }
  for (const id of subscriptionIds) at = writeVarint(bytes, id, bytes.writeUInt8(SUBSCRIPTION_IDENTIFIER, at))
  if (forwarded) bytes.set(forwarded, at)
  return at + (forwarded?.length ?? 0)
}

const varintBytes = (value: number): number => (value < 0x80 ? 1 : value < 0x4000 ? 2 : value < 0x20_0000 ? 3 : 4)

/** @returns the offset after it */
export function writeVarint(bytes: Buffer, value: number, from: number): number {
  let at = from
  let rest = value
  for (; rest >= 0x80; rest >>= 7) bytes[at++] = (rest & 0x7f) | 0x80
  bytes[at] = rest
  return at + 1
}
