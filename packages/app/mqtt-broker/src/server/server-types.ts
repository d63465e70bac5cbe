/** The settings of an MQTT server, and what it asks of and tells the program around it. */
import type { Duplex } from 'node:stream'
import type { AccessRules, Client, OverflowedLimit, Reason, SessionOptions } from '@base-kv/mqtt-engine'

/** The emitter's matcher takes no more. */
export const TOPIC_LEVELS_MAX = 100
/** A client's QoS 2 messages that await PUBREL. */
export const INCOMING_MAX = 1_000

export interface ServerOptions extends SessionOptions {
  readonly id: string
  readonly heartbeatMs: number
  readonly drainTimeoutMs: number
  readonly sharedSubscriptions: boolean
  /** The memory limit of the process. Default: that of its cgroup, or the machine's memory. */
  readonly memoryBytes?: number
  /** Stands in for the Receive Maximum of an MQTT 3 client. */
  readonly inFlightMax: number
  /** The longest Keep Alive of an MQTT 5 client; 0: no limit. */
  readonly keepAliveMaxSeconds: number
  /** Close an MQTT 3 connection over every refused request, and not only over a QoS 1 or 2 message that exceeds a limit. */
  readonly disconnectOnRefusal: boolean
}

export interface ServerClient extends Client {
  /** Empty until CONNECT has arrived. */
  readonly id: string
  /** The name that the client gave, whether or not it proved it. */
  readonly user: string | undefined
  /** The protocol level; 0 until CONNECT has arrived. */
  readonly version: number
  readonly stream: Duplex
  /** @param reason for an MQTT 5 client */
  close(reason?: Error): void
}

export interface ListedSubscription {
  readonly filter: string
  readonly qos: number
}

/** An accepted connection, as an operator sees it. */
export interface ConnectedClient {
  readonly client: ServerClient
  readonly connectedMs: number
  readonly subscriptions: readonly ListedSubscription[]
  /** Messages that were sent and are not yet acknowledged. */
  readonly inFlight: number
  /** Messages that wait in this broker's memory. */
  readonly buffered: number
}

export interface Permissions extends AccessRules {
  /** @throws an error with the reason code for CONNACK */
  authenticate(client: ServerClient, password: Uint8Array): Promise<void>
  mayPublish(client: ServerClient, topic: string): boolean
  maySubscribe(client: ServerClient, filter: string, isShared: boolean): boolean
  mayReceive(client: ServerClient, topic: string): boolean
  principalOf(client: ServerClient): string | undefined
  onRulesChanged(run: () => void): void
}

export type Action = 'publish' | 'subscribe' | 'deliver'

export interface ServerEvents {
  connectArrived(client: ServerClient): void
  /** @param returnCode as in MQTT 3, for every version */
  connackSent(client: ServerClient, returnCode: number): void
  /** An accepted connection has closed. */
  disconnected(client: ServerClient): void
  connectionFailed(client: ServerClient, error: Error): void
  /** A call to the cluster has failed in the background. */
  callFailed(error: Error): void
  denied(action: Action, client: ServerClient, topic: string): void
  /** A refused message was discarded, and its client stays connected. */
  discarded(client: ServerClient, reason: Reason, error: Error): void
  /** A filter is over a limit. */
  filterRefused(client: ServerClient, error: Error): void
  /** A message is over the client's Maximum Packet Size. */
  skipped(client: ServerClient, topic: string): void
  /** A message found no room. The client may be offline, or connected to another broker. */
  overflowed(clientId: string, limit: OverflowedLimit): void
  published(): void
  delivered(): void
}
