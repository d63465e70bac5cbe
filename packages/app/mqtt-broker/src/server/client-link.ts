/** One client's connection as the engine sees it: its packets in and out, its keep-alive and its end. */
import type { Duplex } from 'node:stream'
import { withOwnBuffers } from '@base-kv/cluster-emitter'
import {
  type Done,
  type Link,
  type LinkHandlers,
  type LinkPacket,
  type LivePacket,
  type Packet,
  type ReadProperties,
  Reason,
  reasonError,
  reasonOf,
  type SessionRequest,
  type Subscription,
  violation,
} from '@base-kv/mqtt-engine'
import type * as mqtt from 'mqtt-packet'
import { ClientSocket } from './client-socket.ts'
import { type Encoded, MQTT_5, PacketEncoder, type Reply, TOPIC_ALIASES_MAX } from './packet-encoder.ts'
import { PacketReader, type PublishFlags } from './packet-reader.ts'
import type { ServerClient, ServerOptions } from './server-types.ts'
import type { WriteTurns } from './write-turns.ts'

const NEVER = 0xffff_ffff

export interface ClientLinkDeps {
  readonly turns: WriteTurns
  /** Runs while CONNECT is parsed, and must call `intercept` or refuse the client. */
  connect(link: ClientLink, packet: mqtt.IConnectPacket): void
  /** An invalid first packet. */
  refuse(link: ClientLink, error: Error): void
  changeSubscriptions(link: ClientLink, packet: Packet): Promise<void>
  skipsOversized(link: ClientLink, flags: PublishFlags): boolean
  /** Whether a connection that should close may first complete its handshake. */
  mayLinger(link: ClientLink): boolean
  failed(link: ClientLink, error: Error): void
  closed(link: ClientLink): void
}

export const propertiesOf = (packet: object): ReadProperties =>
  (packet as { properties?: ReadProperties }).properties ?? {}

export const replyTooLarge = (cmd: string): Error =>
  reasonError(Reason.packetTooLarge, `${cmd} exceeds the client's Maximum Packet Size`)

export class ClientLink implements Link, ServerClient {
  readonly client = this
  readonly stream: Duplex
  id = ''
  user: string | undefined
  version = 0
  clean = true
  closed = false
  /** The connection was accepted. */
  connackSent = false
  requestedWill: LivePacket | null = null
  requestedSession: SessionRequest | null = null
  readonly openedMs = Date.now()
  receiveMax = Infinity
  packetBytesMax = Infinity
  /** Without a prototype, because the keys come from the client. */
  readonly subscriptions: Record<string, Omit<Subscription, 'topic'> | undefined> = Object.create(null)
  readonly #options: ServerOptions
  readonly #deps: ClientLinkDeps
  readonly #socket: ClientSocket
  readonly #reader: PacketReader
  #encoder = new PacketEncoder(0)
  #handlers: LinkHandlers | null = null
  #keepAliveTimer: NodeJS.Timeout | undefined
  /** One and a half keep-alive intervals. */
  #silenceMaxMs = 0
  /** The client's topic aliases. */
  readonly #topics: (string | undefined)[] = []
  #isReading = false
  /** Packets have followed CONNECT, and wait for the end of the handshake. */
  #hasEarlyPackets = false
  #deferredClose: (() => void) | null = null

  constructor(stream: Duplex, options: ServerOptions, deps: ClientLinkDeps) {
    this.stream = stream
    this.#options = options
    this.#deps = deps
    this.#socket = new ClientSocket(options, {
      stream,
      turns: deps.turns,
      // The kernel reports room only after a large part of its buffers has been read, so a slow reader can look stalled for long.
      graceMs: () => (this.#handlers?.mayStall() ? this.#silenceMaxMs - options.drainTimeoutMs : 0),
      timedOut: (error) => this.fail(error),
    })
    this.#reader = new PacketReader({
      packet: (packet) => this.closed || this.#receive(packet),
      malformed: (error, version) => this.#malformed(error, version),
      skipsOversized: (flags) => this.#handlers !== null && deps.skipsOversized(this, flags),
    })
    stream.on('data', this.#read)
    stream.on('error', (error) => {
      if (!this.closed) deps.failed(this, error)
      this.close()
    })
    stream.on('end', () => this.close()).on('close', () => this.close())
  }

  get isFull(): boolean {
    return this.#socket.isFull
  }

  get isLingering(): boolean {
    return this.#deferredClose !== null
  }

  /** Takes the client's version and limits from CONNECT. */
  configure(packet: mqtt.IConnectPacket): void {
    // The parser keeps the whole packet as its settings, down to the properties of the will.
    const { protocolVersion = 0, username, clean = false, will } = withOwnBuffers(packet, 3)
    const properties = propertiesOf(packet)
    this.version = protocolVersion
    this.user = username || undefined
    this.clean = clean
    this.#encoder = new PacketEncoder(protocolVersion, properties)
    this.receiveMax = protocolVersion === MQTT_5 ? (properties.receiveMax ?? Infinity) : this.#options.inFlightMax
    this.packetBytesMax = properties.packetBytesMax ?? Infinity
    this.requestedWill = (will as LivePacket | undefined) ?? null
    if (protocolVersion !== MQTT_5) return
    this.requestedSession = {
      cleanStart: clean,
      expirySeconds: this.#grantExpiry(properties.sessionExpirySeconds ?? 0),
    }
  }

  startKeepAlive(seconds: number): void {
    if (seconds === 0 || this.closed) return
    const timeOut = (): void => this.fail(reasonError(Reason.keepAliveTimeout, 'keep alive timeout'))
    // [MQTT-3.1.2-24]
    this.#silenceMaxMs = seconds * 1_500
    this.#keepAliveTimer = setTimeout(timeOut, this.#silenceMaxMs + 1)
  }

  intercept(handlers: LinkHandlers): void {
    this.#handlers = handlers
  }

  fits(packet: LinkPacket): boolean {
    return this.#encoder.fits(packet)
  }

  write(packet: LinkPacket, done?: () => void): void {
    this.#write(this.closed ? null : this.#encoder.encode(packet), done)
  }

  /** @returns false if the reply exceeds the client's Maximum Packet Size, or the connection has closed */
  reply(reply: Reply, done?: () => void): boolean {
    const bytes = this.closed ? null : this.#encoder.reply(reply)
    this.#write(bytes, done)
    return bytes !== null
  }

  changeSubscriptions(packet: Packet, done: Done): void {
    this.#deps.changeSubscriptions(this, packet).then(() => done(), done)
  }

  refreshKeepAlive(): void {
    this.#keepAliveTimer?.refresh()
  }

  refreshDrainTimeout(): void {
    this.#socket.refreshDrainTimeout()
  }

  pause(): void {
    if (!this.closed) this.stream.pause()
  }

  resume(): void {
    this.stream.resume()
  }

  /** Call it when the engine has taken the packets that followed CONNECT. */
  handshakeEnded(): void {
    this.#hasEarlyPackets = false
    this.#deferredClose?.()
  }

  /**
   * If the client has hung up or connected again, the packets that have arrived still take effect. For those that followed
   * CONNECT, the handshake must end first, so the connection counts as open until then.
   */
  close(reason?: Error): void {
    if (reason && reasonOf(reason) !== Reason.sessionTakenOver) return this.#closeNow(reason)
    this.#readBuffered()
    if (this.#hasEarlyPackets && !this.closed && this.#deps.mayLinger(this))
      this.#deferredClose ??= () => this.close(reason)
    else this.#closeNow(reason)
  }

  fail(thrown: unknown): void {
    if (this.closed) return
    const error = thrown instanceof Error ? thrown : new Error(String(thrown))
    this.#deps.failed(this, error)
    this.#closeNow(error)
  }

  #closeNow(reason: Error | undefined): void {
    if (this.closed) return
    // A server sends no DISCONNECT before it has accepted the connection [MQTT-3.14.0-1].
    if (reason && this.version === MQTT_5 && this.connackSent) {
      this.reply({ cmd: 'disconnect', reasonCode: reasonOf(reason), explanation: reason })
    }
    this.closed = true
    clearTimeout(this.#keepAliveTimer)
    this.#keepAliveTimer = undefined
    this.#socket.close()
    this.#handlers?.closed(this.connackSent ? this.requestedWill : null)
    this.#deps.closed(this)
  }

  readonly #read = (chunk: Buffer): void => {
    this.#isReading = true
    if (!this.closed) this.#reader.read(chunk)
    this.#isReading = false
    // A client cannot ping in the middle of a long message, and would retransmit it after every timeout.
    if (this.#reader.isWithinPublish) this.refreshKeepAlive()
  }

  /** Parses what a paused stream holds. After an error, `read` still returns it but emits no `data`. */
  #readBuffered(): void {
    if (this.closed || this.#isReading || !this.#handlers) return
    this.stream.off('data', this.#read)
    for (let chunk: Buffer | null; (chunk = this.stream.read() as Buffer | null);) this.#read(chunk)
    this.stream.on('data', this.#read)
  }

  #write(bytes: Encoded | null, done: (() => void) | undefined): void {
    if (bytes) this.#socket.write(bytes, done)
    else if (done) queueMicrotask(done)
  }

  #malformed(error: Error, version: number | undefined): void {
    if (this.#handlers) return this.#handlers.malformed(error)
    // Only MQTT 5 has a CONNACK for a malformed CONNECT.
    if (version === MQTT_5) this.#encoder = new PacketEncoder((this.version = version))
    this.#deps.refuse(this, error)
  }

  #receive(packet: mqtt.Packet): void {
    if (packet.cmd === 'connect') return this.#deps.connect(this, packet)
    const error =
      packet.cmd === 'publish'
        ? this.#resolveTopic(packet)
        : packet.cmd === 'disconnect'
          ? this.#changeExpiry(packet)
          : null
    if (error) return this.#reader.fail(error)
    this.#hasEarlyPackets ||= !this.connackSent
    this.#handlers?.packet(packet as LinkPacket)
  }

  #resolveTopic(packet: mqtt.IPublishPacket): Error | null {
    const { topicAlias, ...message } = propertiesOf(packet)
    if (topicAlias !== undefined) {
      if (topicAlias === 0 || topicAlias > TOPIC_ALIASES_MAX) {
        return violation(`topic alias ${topicAlias} is not from 1 to ${TOPIC_ALIASES_MAX}`, Reason.topicAliasInvalid)
      }
      packet.topic = this.#topics[topicAlias] = packet.topic || (this.#topics[topicAlias] ?? '')
      Object.assign(packet, { properties: message })
    }
    if (packet.topic === '') return violation('the topic is empty')
    return /[+#]/.test(packet.topic) ? violation('the topic has a wildcard', Reason.topicInvalid) : null
  }

  #changeExpiry(packet: mqtt.IDisconnectPacket): Error | null {
    const { sessionExpirySeconds } = propertiesOf(packet)
    const before = this.requestedSession
    if (sessionExpirySeconds === undefined || !before) return null
    if (before.expirySeconds === 0 && sessionExpirySeconds > 0) {
      return violation('disconnect sets a session expiry interval, but connect had none')
    }
    this.requestedSession = { ...before, expirySeconds: this.#grantExpiry(sessionExpirySeconds) }
    return null
  }

  #grantExpiry(seconds: number): number {
    return Math.min(seconds === NEVER ? Infinity : seconds, this.#options.expirySeconds || Infinity)
  }
}
