/** From CONNECT to CONNACK. */
import { randomUUID } from 'node:crypto'
import {
  checkConnect,
  type Connection,
  ConnectRefused,
  type Engine,
  MESSAGE_BYTES_MAX,
  type ReadProperties,
  Reason,
  reasonError,
  reasonOf,
  violation,
  withReason,
} from '@base-kv/mqtt-engine'
import type * as mqtt from 'mqtt-packet'
import { type ClientLink, propertiesOf, replyTooLarge } from './client-link.ts'
import { MQTT_5, TOPIC_ALIASES_MAX } from './packet-encoder.ts'
import { isBridgeState, isReserved } from './reserved-topics.ts'
import {
  INCOMING_MAX,
  type Permissions,
  type ServerEvents,
  type ServerOptions,
  TOPIC_LEVELS_MAX,
} from './server-types.ts'

/** The return codes of MQTT 3. For any other reason, the connection is closed without CONNACK. */
const RETURN_CODES: Partial<Record<Reason, number>> = {
  [Reason.clientIdInvalid]: 2,
  [Reason.serverUnavailable]: 3,
  [Reason.badCredentials]: 4,
  [Reason.notAuthorized]: 5,
}
const UNACCEPTABLE_PROTOCOL = 1

export interface HandshakeDeps {
  readonly engine: Engine
  readonly permissions: Permissions
  readonly events: ServerEvents
  /** Restores the session's subscriptions. */
  restore(link: ClientLink, connection: Connection): Promise<void>
  accepted(link: ClientLink): void
}

export class Handshake {
  readonly #options: ServerOptions
  readonly #deps: HandshakeDeps

  constructor(options: ServerOptions, deps: HandshakeDeps) {
    this.#options = options
    this.#deps = deps
  }

  begin(link: ClientLink, packet: mqtt.IConnectPacket): void {
    const { engine, events } = this.#deps
    link.configure(packet)
    events.connectArrived(link)
    const error = checkConnect(packet, TOPIC_LEVELS_MAX) ?? checkAuthentication(propertiesOf(packet))
    if (error) return this.refuse(link, error)
    link.id = packet.clientId || `auto-${randomUUID()}`
    const connection = engine.connections.accept(link)
    link.pause()
    this.#complete(link, packet, connection).catch((thrown: Error) => this.refuse(link, thrown))
  }

  /** Closes the connection, after a CONNACK if its version has one for the error. */
  refuse(link: ClientLink, error: Error): void {
    if (link.closed) return
    const reasonCode = reasonOf(error)
    const returnCode = error instanceof ConnectRefused ? error.errorCode : RETURN_CODES[reasonCode]
    if (!link.connackSent && (returnCode !== undefined || link.version === MQTT_5)) {
      const code = returnCode ?? UNACCEPTABLE_PROTOCOL
      link.reply({ cmd: 'connack', sessionPresent: false, returnCode: code, reasonCode, explanation: error })
      this.#deps.events.connackSent(link, code)
    }
    link.fail(error)
  }

  async #complete(link: ClientLink, packet: mqtt.IConnectPacket, connection: Connection): Promise<void> {
    const { engine, permissions, events } = this.#deps
    await permissions.authenticate(link, packet.password ?? Buffer.alloc(0))
    this.#authorizeWill(link)
    if (link.closed) return
    try {
      await engine.connections.open(link)
      link.clean = connection.session?.isClean ?? true
      await this.#deps.restore(link, connection)
    } catch (cause) {
      const { code, message } = cause as NodeJS.ErrnoException
      const text = code === 'Unauthenticated' ? `the cluster refuses the broker's credentials: ${message}` : message
      throw withReason(Reason.serverUnavailable, new Error(text, { cause }))
    }
    if (link.closed) return
    const keepAlive = this.#keepAliveOf(packet)
    const properties = link.version === MQTT_5 ? this.#announced(link, packet, keepAlive) : {}
    const sessionPresent = connection.session?.wasPresent ?? false
    if (!link.reply({ cmd: 'connack', returnCode: 0, reasonCode: 0, sessionPresent, properties }))
      throw replyTooLarge('connack')
    link.connackSent = true
    events.connackSent(link, 0)
    link.startKeepAlive(keepAlive)
    this.#deps.accepted(link)
    link.resume()
    const started = connection.start()
    link.handshakeEnded()
    await started
  }

  #authorizeWill(link: ClientLink): void {
    const { permissions, events } = this.#deps
    const topic = link.requestedWill?.topic
    if (topic === undefined || (!isReserved(topic) && permissions.mayPublish(link, topic))) return
    if (!isBridgeState(topic))
      throw reasonError(Reason.notAuthorized, 'not authorized to publish to the topic of the will')
    // A bridge has this will by default, and works without it.
    events.denied('publish', link, topic)
    link.requestedWill = null
  }

  #keepAliveOf({ keepalive = 0, protocolVersion }: mqtt.IConnectPacket): number {
    const max = this.#options.keepAliveMaxSeconds
    // Earlier versions cannot be told of a change.
    return protocolVersion === MQTT_5 && max > 0 ? Math.min(keepalive || max, max) : keepalive
  }

  /** The broker's limits, and where it departs from what the client asked for. */
  #announced(
    link: ClientLink,
    packet: mqtt.IConnectPacket,
    keepAlive: number,
  ): NonNullable<mqtt.IConnackPacket['properties']> {
    const granted = link.requestedSession?.expirySeconds ?? 0
    return {
      receiveMaximum: INCOMING_MAX,
      maximumPacketSize: MESSAGE_BYTES_MAX,
      topicAliasMaximum: TOPIC_ALIASES_MAX,
      ...(granted < (propertiesOf(packet).sessionExpirySeconds ?? 0) && { sessionExpiryInterval: granted }),
      ...(keepAlive !== packet.keepalive && { serverKeepAlive: keepAlive }),
      ...(!packet.clientId && { assignedClientIdentifier: link.id }),
      ...(!this.#options.sharedSubscriptions && { sharedSubscriptionAvailable: false }),
    }
  }
}

function checkAuthentication({ authenticationMethod, authenticationData }: ReadProperties): Error | null {
  if (authenticationMethod) {
    return reasonError(Reason.badAuthenticationMethod, 'enhanced authentication is not supported; use a password')
  }
  return authenticationData ? violation('connect has authentication data but no method') : null
}
