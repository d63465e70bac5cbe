/**
 * The rules of MQTT for a client's packets that mqtt-packet does not enforce. Each check returns the reason to close the
 * connection, or null. Rules that are new in 3.1.1 do not apply to MQTT 3.1 clients.
 */
import { isUtf8 } from 'node:buffer'
import { checkFilter, checkName, passingTopicLimits } from '@base-kv/topics'
import type { IConnectPacket, Packet as ParsedPacket } from 'mqtt-packet'
import { checkMessage } from './message-limits.ts'
import type { Packet } from './packet.ts'
import { Reason, reasonOf, violation, withReason } from './reasons.ts'

/** The variable header of MQTT 3.1, and five fields of the greatest length. */
export const CONNECT_BYTES_MAX = 12 + 5 * (2 + 65_535)

export const MQTT_3_1 = 3
const MQTT_3_1_1 = 4
export const MQTT_5 = 5
/** Set in the protocol level by bridges, which mqtt-packet supports. */
export const BRIDGE_BIT = 0x80
const PROTOCOLS = [
  { name: Buffer.from('\0\x04MQTT'), levels: [MQTT_3_1, MQTT_3_1_1, MQTT_5] },
  { name: Buffer.from('\0\x06MQIsdp'), levels: [MQTT_3_1] },
]

const STRAY_WILDCARD = /[^/][+#]|\+[^/]|#[^]/

const UNACCEPTABLE_PROTOCOL_VERSION = 1
const IDENTIFIER_REJECTED = 2

/** A refusal of CONNECT that is reported in CONNACK. */
export class ConnectRefused extends Error {
  /** The return code of MQTT 3. */
  readonly errorCode: number

  constructor(returnCode: number, message: string) {
    super(message)
    this.errorCode = returnCode
  }
}

export const malformed = (problem: string): Error => violation(problem, Reason.malformedPacket)
export const noFilter = (cmd: string): Error => violation(`${cmd} has no filter`)
const badClientId = (message: string): Error =>
  withReason(Reason.clientIdInvalid, new ConnectRefused(IDENTIFIER_REJECTED, message))

/**
 * Needs only the fixed header, so the packet is refused before it is buffered.
 * @param level undefined before CONNECT
 */
export function checkHeader(cmd: string, length: number, level: number | undefined): Error | null {
  if (level === undefined) {
    if (cmd !== 'connect') return violation(`the first packet is ${cmd}, not connect`)
    return length > CONNECT_BYTES_MAX
      ? violation(`connect has ${length} bytes, the limit is ${CONNECT_BYTES_MAX}`)
      : null
  }
  switch (cmd) {
    case 'publish':
    case 'subscribe':
    case 'unsubscribe':
      return null
    case 'puback':
    case 'pubrec':
    case 'pubrel':
    case 'pubcomp':
      return length === 2 || (length > 2 && level === MQTT_5)
        ? null
        : malformed(`${cmd} has ${length} bytes instead of 2`)
    case 'pingreq':
    case 'disconnect':
      return length === 0 || (cmd === 'disconnect' && level === MQTT_5) ? null : malformed(`${cmd} has a payload`)
    default:
      return violation(`unexpected ${cmd} packet`)
  }
}

/** Runs before CONNECT is parsed, because another level may have another layout. The parser refuses unknown names. */
export function checkProtocolLevel(connect: Buffer, levelMax: number): Error | null {
  const protocol = PROTOCOLS.find(({ name }) => name.equals(connect.subarray(0, name.length)))
  const level = protocol && connect[protocol.name.length]
  if (level === undefined) return null
  if (protocol?.levels.includes(level & ~BRIDGE_BIT) && (level & ~BRIDGE_BIT) <= levelMax) return null
  return new ConnectRefused(UNACCEPTABLE_PROTOCOL_VERSION, 'unacceptable protocol version')
}

/** Decoding turns ill-formed UTF-8 into U+FFFD, so other strings need no `checkString`. */
export const isSuspectString = (text: string): boolean => text.includes('\0') || text.includes('\ufffd')

export function checkString(bytes: Buffer): Error | null {
  if (bytes.includes(0)) return malformed('a string contains U+0000')
  return isUtf8(bytes) ? null : malformed('a string is not valid UTF-8')
}

/**
 * @param unread the packet's length minus the bytes of its fields, not counting the payload of PUBLISH. Negative if the
 * parser has read into the next packet.
 */
export function checkPacket(packet: ParsedPacket, unread: number, level: number): Error | null {
  const { cmd, messageId } = packet
  if (unread < 0 || messageId === -1) return malformed(`${cmd} is truncated`)
  if (messageId === 0) return violation(`${cmd} has packet identifier 0`)
  switch (packet.cmd) {
    case 'publish':
      // `checkMessage` checks the topic.
      return packet.dup && packet.qos === 0 && level !== MQTT_3_1 ? violation('DUP is set at QoS 0') : null
    case 'subscribe':
      return checkFilters(
        cmd,
        packet.subscriptions.map(({ topic }) => topic),
      )
    case 'unsubscribe':
      return checkFilters(cmd, packet.unsubscriptions)
    case 'connect':
      if ((packet.will?.qos ?? 0) > 2) return malformed('the will has QoS 3')
      if (level === MQTT_3_1) return null
      if (packet.password !== undefined && packet.username === undefined && level !== MQTT_5)
        return violation('connect has a password but no user name')
      return unread > 0 ? malformed('connect has more fields than its flags announce') : null
    default:
      return unread > 0 ? malformed(`${cmd} has bytes after its properties`) : null
  }
}

/** Only the syntax. The host refuses a filter that it cannot serve. */
function checkFilters(cmd: string, filters: readonly string[]): Error | null {
  if (filters.length === 0) return noFilter(cmd)
  for (const filter of filters) {
    if (filter !== '' && !STRAY_WILDCARD.test(filter)) continue
    const error = checkFilter(filter, passingTopicLimits)
    if (error) return withReason(Reason.filterInvalid, error)
  }
  return null
}

/** Checks what a well-formed CONNECT asks for. */
export function checkConnect(packet: IConnectPacket, topicLevelsMax: number): Error | null {
  const { clientId, clean, protocolVersion } = packet
  const badWill = packet.will && checkMessage(packet.will as Packet, topicLevelsMax)
  if (badWill) {
    return withReason(
      reasonOf(badWill),
      new Error(`the will cannot be published: ${badWill.message}`, { cause: badWill }),
    )
  }
  // MQTT 5 tells the client which ID it was assigned.
  if (!clientId)
    return clean || protocolVersion === MQTT_5 ? null : badClientId('a persistent session needs a client ID')
  const badId = checkName('client ID', clientId)
  return badId && badClientId(badId.message)
}
