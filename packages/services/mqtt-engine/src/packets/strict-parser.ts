/** Adds the checks of packet-checks.ts and properties.ts to a parser of mqtt-packet, through its private members. */
import type { EventEmitter } from 'node:events'
import type { Packet as ParsedPacket } from 'mqtt-packet'
import {
  checkHeader,
  checkPacket,
  checkProtocolLevel,
  checkString,
  isSuspectString,
  MQTT_3_1,
} from './packet-checks.ts'
import { readProperties, type ReadProperties } from './properties.ts'

const DUP = 0x08
/** PUBREL, SUBSCRIBE and UNSUBSCRIBE with DUP, which MQTT 3.1 sets when it repeats them. Later versions forbid it [MQTT-2.2.2-1]. */
const REPEATED_IN_MQTT_3_1 = [0x6a, 0x8a, 0xaa]

export interface PrivateParser extends EventEmitter {
  /** The packet being parsed. Its length is -1 until the fixed header is complete. */
  readonly packet: ParsedPacket & { readonly length: number }
  /** The CONNECT packet, once it is parsed. */
  readonly settings: { readonly protocolVersion?: number }
  readonly error: Error | null
  /** Unparsed bytes. During `_parsePayload`, they start after the fixed header. */
  readonly _list: { readonly length: number; slice(start: number, end: number): Buffer }
  /** The offset of the next field in `_list`. */
  _pos: number
  parse(bytes: Buffer): number
  _parseHeader(): boolean
  /**
   * Called after the fixed header, and again for each chunk.
   * @returns false while the packet is incomplete
   */
  _parsePayload(): boolean
  _parseString(): string | null
  _parseProperties(): ReadProperties
  _emitError(error: Error): void
}

export const PARSER_MEMBERS = {
  function: ['parse', '_parseHeader', '_parsePayload', '_parseString', '_parseProperties', '_emitError'],
  object: ['packet', 'settings', 'error', '_list'],
}

/**
 * The parser then emits one `error` for the first invalid packet, and discards all further input. The `properties` of its
 * packets are `ReadProperties`.
 * @param levelMax the highest protocol level to accept
 */
export function makeStrict(parser: PrivateParser, levelMax: number): void {
  const { parse, _parseHeader: parseHeader, _parsePayload: parsePayload, _parseString: parseString } = parser
  let badString: Error | null = null

  // After an error, mqtt-packet would take the next chunk for the start of a packet.
  parser.parse = (bytes) => (parser.error ? 0 : parse.call(parser, bytes))

  parser._parseHeader = () => {
    // A view, so the flag is cleared before mqtt-packet refuses it.
    const first = parser.settings.protocolVersion === MQTT_3_1 ? parser._list.slice(0, 1) : null
    if (first && REPEATED_IN_MQTT_3_1.includes(first.readUInt8())) first.writeUInt8(first.readUInt8() & ~DUP)
    return parseHeader.call(parser)
  }

  parser._parseString = () => {
    const start = parser._pos + 2
    const text = parseString.call(parser)
    if (text && isSuspectString(text)) badString ??= checkString(parser._list.slice(start, parser._pos))
    return text
  }

  parser._parseProperties = () => {
    const { packet } = parser
    // DISCONNECT may end before its properties, or before the reason code that mqtt-packet has read.
    if (packet.cmd === 'disconnect' && packet.length < 2) return {}
    const kind = packet.cmd === 'connect' && packet.clientId !== undefined ? 'will' : packet.cmd
    const [properties, bytes] = readProperties(parser._list.slice(parser._pos, packet.length), kind)
    parser._pos += bytes
    return properties
  }

  const passes = (error: Error | null): boolean => {
    if (error) parser._emitError(error)
    return !error
  }

  parser._parsePayload = () => {
    const { packet, _list: list } = parser
    const level = parser.settings.protocolVersion
    if (!passes(checkHeader(packet.cmd, packet.length, level)) || list.length < packet.length) return false
    if (level === undefined && !passes(checkProtocolLevel(list.slice(0, packet.length), levelMax))) return false
    try {
      parsePayload.call(parser)
    } catch (thrown) {
      return passes(thrown as Error)
    }
    if (parser.error) return false
    return passes(badString ?? checkPacket(packet, packet.length - parser._pos, parser.settings.protocolVersion ?? 0))
  }
}
