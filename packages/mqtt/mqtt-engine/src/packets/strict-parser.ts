/**
 * Adds the checks of packet-checks.ts and properties.ts to a parser of mqtt-packet, through its private members. The parser is of
 * version 10, or of version 9 in aedes.
 */
import type { EventEmitter } from 'node:events'
import type { Packet as ParsedPacket } from 'mqtt-packet'
import {
  BRIDGE_BIT,
  checkHeader,
  checkPacket,
  checkProtocolLevel,
  checkString,
  isSuspectString,
  malformed,
  MQTT_3_1,
  noFilter,
} from './packet-checks.ts'
import { readProperties, type ReadProperties } from './properties.ts'

const DUP = 0x08
const USER_NAME_FLAG = 0x80
const PASSWORD_FLAG = 0x40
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
  _parseBuffer(): Buffer | null
  _parseProperties(): ReadProperties
  _emitError(error: Error): void
}

export const PARSER_MEMBERS = {
  function: [
    'parse',
    '_parseHeader',
    '_parsePayload',
    '_parseString',
    '_parseBuffer',
    '_parseProperties',
    '_emitError',
  ],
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
    // mqtt-packet would call this packet malformed, but it is a protocol error.
    if (kind.endsWith('subscribe') && parser._pos === packet.length) throw noFilter(kind)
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
      const hasLonePassword = level === undefined && takeLonePasswordFlag(parser)
      parsePayload.call(parser)
      if (hasLonePassword && !parser.error) readPassword(parser)
    } catch (thrown) {
      return passes(thrown as Error)
    }
    if (parser.error) return false
    return passes(badString ?? checkPacket(packet, packet.length - parser._pos, parser.settings.protocolVersion ?? 0))
  }
}

/**
 * mqtt-packet refuses a password without a user name even in MQTT 3.1, which allows it.
 * @returns whether the CONNECT has such a password. Its flag is then cleared.
 */
function takeLonePasswordFlag({ _list: list, packet }: PrivateParser): boolean {
  const levelAt = packet.length < 2 ? Infinity : 2 + list.slice(0, 2).readUInt16BE()
  if (levelAt + 2 > packet.length) return false
  const [level = 0, flags = 0] = list.slice(levelAt, levelAt + 2)
  if ((level & ~BRIDGE_BIT) !== MQTT_3_1 || (flags & (USER_NAME_FLAG | PASSWORD_FLAG)) !== PASSWORD_FLAG) return false
  // A single byte is always a view.
  list.slice(levelAt + 1, levelAt + 2).writeUInt8(flags & ~PASSWORD_FLAG)
  return true
}

/** @throws if the packet ends before the password does */
function readPassword(parser: PrivateParser): void {
  const password = parser._parseBuffer()
  if (!password) throw malformed('connect is truncated')
  Object.assign(parser.packet, { password })
}
