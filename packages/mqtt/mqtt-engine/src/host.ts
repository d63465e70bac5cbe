/** What the engine needs from the broker that runs it. The host owns the sockets, CONNECT and SUBSCRIBE. */
import type { Client, Done, LinkPacket, Packet, Subscription } from './packets/packet.ts'

export type Listener = (packet: Packet, done: () => void) => void

/** Carries live messages between all brokers of a tenant. */
export interface Emitter {
  emit(packet: Packet, done: Done): unknown
  on(topic: string, listener: Listener, done?: Done): unknown
  removeListener(topic: string, listener: Listener): unknown
  /** Reports that live messages may have been missed. */
  onGap?(run: () => void): unknown
}

/** What one client may receive under the host's current rules. */
export interface Rights {
  readonly topics: {
    hasTopic(topic: string): boolean
    /** Whether the client may subscribe to the filter. */
    hasFilter(filter: string): boolean
    deniesPartOf(filter: string): boolean
  }
  /** The client had the same rules when its subscription was stored. */
  readonly areAsAtLogin: boolean
}

export interface AccessRules {
  /** Rises when the rules change. It is 0 if there are none. */
  rulesVersion(): number
  /** Equal on brokers that have the same subscribe rules. Undefined if there are none. */
  rulesDigest(): string | undefined
  /**
   * Returns the same object until the rules change, as memory permits.
   * @param principal from a stored subscription
   */
  rightsOf(clientId: string, principal: string): Rights | null
  /** The name of the client's login for `rightsOf`. Undefined if there are no rules. */
  principalOf(client: Client): string | undefined
  mayReceive(client: Client, topic: string): boolean
}

/** What had no room for a message, which the client has therefore lost. */
export type OverflowedLimit = 'queue' | 'memory'

export interface Host {
  readonly id: string
  readonly mq: Emitter
  /** The host publishes its ID on `$SYS/ID/birth` at start, and on `$SYS/ID/heartbeat` at this interval. */
  readonly heartbeatMs: number
  readonly topicLevelsMax: number
  /** A client's QoS 2 messages that await PUBREL; 0: no limit. */
  readonly incomingMax: number
  /** Packets that may follow CONNECT before the client is authenticated. */
  readonly earlyPacketsMax: number
  /** Absent if only `authorizeForward` can tell what a client may receive. */
  readonly access?: AccessRules
  /** The next `brokerCounter`. It must also rise across restarts. */
  nextNumber(): number
  /** @param client null for a will that is published after its connection has gone */
  authorizePublish(client: Client | null, packet: Packet, done: Done): void
  /** @returns the packet to send, or nothing to discard it */
  authorizeForward(client: Client, packet: Packet): Packet | null | void
  /** Must lead to `Engine.publish`. */
  publish(packet: Packet, client: Client | null, done: Done): void
  /** The message is stored and emitted. It is acknowledged when this calls back. */
  published(packet: Packet, client: Client | null, done: Done): void
  /** Whether a refused message is discarded and, above QoS 0, acknowledged. Otherwise it closes the client's connection. */
  discardsRefused(client: Client, packet: Pick<Packet, 'qos'>, refusal: Error): boolean
  /** A call to the cluster has failed in the background. */
  failed(error: unknown): void
  /** @param packet undefined unless it came from the queue */
  acknowledged?(packet: Packet | undefined, client: Client): void
  pinged?(packet: Packet, client: Client): void
  /** A message is over the client's Maximum Packet Size. */
  skipped?(packet: Packet, client: Client): void
  /** Called for each message. The client may be offline, or connected to another broker. */
  overflowed?(clientId: string, limit: OverflowedLimit): void
  discarded?(packet: Packet, client: Client, refusal: Error): void
}

/** The part of a host that storing and emitting a message needs. */
export type PublishingHost = Pick<Host, 'id' | 'mq' | 'heartbeatMs' | 'access' | 'nextNumber' | 'failed' | 'overflowed'>

export interface SessionRequest {
  /** Discards an existing session. */
  readonly cleanStart: boolean
  /** How long the session outlives the connection. May be 0 or infinite. */
  readonly expirySeconds: number
}

export interface LinkHandlers {
  /** Any packet after the first CONNECT. */
  packet(packet: LinkPacket): void
  /** A packet violates the protocol or is too large, and no more will be parsed. */
  malformed(error: Error): void
  /** Whether a full socket may outlast the drain timeout, because it keeps no other client waiting. */
  mayStall(): boolean
  /** @param will null if there is none or the connection was never accepted */
  closed(will: Packet | null): void
}

/** One client's socket and subscriptions. */
export interface Link {
  readonly client: Client
  /** The protocol level: 3 for MQTT 3.1, 4 for 3.1.1, and 5 for MQTT 5. */
  readonly version: number
  readonly requestedWill: Packet | null
  /** The client has hung up, and the connection stays open only to finish its handshake. */
  readonly isLingering?: boolean
  /** Null in MQTT 3, where `client.clean` decides. DISCONNECT may change it. */
  readonly requestedSession: SessionRequest | null
  /** By filter. */
  readonly subscriptions: Readonly<Record<string, Omit<Subscription, 'topic'> | undefined>>
  /** The client's Receive Maximum, or the host's limit for an MQTT 3 client. */
  readonly receiveMax: number
  /** Whether the socket has asked to wait. */
  readonly isFull: boolean
  /** Whether a message is within the client's Maximum Packet Size. */
  fits(packet: LinkPacket): boolean
  intercept(handlers: LinkHandlers): void
  /**
   * Does nothing on a closed connection.
   * @param done called when the socket can take more
   */
  write(packet: LinkPacket, done?: () => void): void
  /** Handles and answers SUBSCRIBE or UNSUBSCRIBE. It must store the change and call back on a closed connection too. */
  changeSubscriptions(packet: Packet, done: Done): void
  refreshKeepAlive(): void
  /** Call it when the client proves that it reads, although its socket has reported no room. */
  refreshDrainTimeout(): void
  pause(): void
  /** Reads on. Must not be called while a packet is being parsed. */
  resume(): void
  /**
   * Closes the connection after pending writes have been handed to the socket.
   * @param reason for an MQTT 5 client
   */
  close(reason?: Error): void
  /** Like `close`, and reports the error. */
  fail(error: unknown): void
}
