/** Adds the checks of packet-checks.ts to a parser of mqtt-packet, through its private members. */
import type { EventEmitter } from 'node:events'
import type { Packet as ParsedPacket } from 'mqtt-packet'
import { checkHeader, checkPacket, checkProtocolLevel, checkString, isSuspectString } from './packet-checks.ts'

export interface PrivateParser extends EventEmitter {
  /** The packet being parsed. Its length is -1 until the fixed header is complete. */
  readonly packet: ParsedPacket & { readonly length: number }
  /** The CONNECT packet, once it is parsed. */
  readonly settings: { readonly protocolVersion?: number }
  readonly error: Error | null
  /** Unparsed bytes. During `_parsePayload`, they start after the fixed header. */
  readonly _list: { readonly length: number; slice(start: number, end: number): Buffer }
  /** The offset of the next field in `_list`. */
  readonly _pos: number
  parse(bytes: Buffer): number
  /** Called after the fixed header, and again for each chunk. @returns false while the packet is incomplete */
  _parsePayload(): boolean
  _parseString(): string | null
  _emitError(error: Error): void
}

export const PARSER_MEMBERS = {
  function: ['parse', '_parsePayload', '_parseString', '_emitError'],
  object: ['packet', 'settings', 'error', '_list'],
}

/** The parser then emits one `error` for the first invalid packet, and discards all further input. */
export function makeStrict(parser: PrivateParser): void {
  const { parse, _parsePayload: parsePayload, _parseString: parseString } = parser
  let isFirst = true
  let badString: Error | null = null

  // After an error, mqtt-packet would take the next chunk for the start of a packet.
  parser.parse = (bytes) => (parser.error ? 0 : parse.call(parser, bytes))

  parser._parseString = () => {
    const start = parser._pos + 2
    const text = parseString.call(parser)
    if (text && isSuspectString(text)) badString ??= checkString(parser._list.slice(start, parser._pos))
    return text
  }

  const passes = (error: Error | null): boolean => {
    if (error) parser._emitError(error)
    return !error
  }

  parser._parsePayload = () => {
    const { packet, _list: list } = parser
    if (!passes(checkHeader(packet.cmd, packet.length, isFirst)) || list.length < packet.length) return false
    if (isFirst && !passes(checkProtocolLevel(list.slice(0, packet.length)))) return false
    isFirst = false
    parsePayload.call(parser)
    if (parser.error) return false
    return passes(badString ?? checkPacket(packet, packet.length - parser._pos, parser.settings.protocolVersion ?? 0))
  }
}
