/** Packets, clients and subscriptions as the engine sees them. The stores and other brokers get the same fields. */
import type { PublishId } from '@base-kv/state-client'

export interface Packet {
  cmd?: string
  topic?: string
  payload?: Uint8Array | string
  qos?: number
  retain?: boolean
  /** The publishing broker and its counter, which together identify the message. */
  brokerId?: string
  brokerCounter?: number
  /** The MQTT packet identifier. */
  messageId?: number
  dup?: boolean
  /** The No Local option of the matching subscription. */
  nl?: boolean
  /** The publisher. */
  clientId?: string
  /** Unix time in milliseconds. */
  messageExpiry?: number
}

/** What a publisher has set in MQTT 5. */
export interface MessageProperties {
  /** The properties that subscribers get unaltered, as they were encoded. */
  readonly forwarded?: Uint8Array | undefined
  /** Message Expiry Interval. */
  readonly expirySeconds?: number | undefined
  /** Will Delay Interval. */
  readonly delaySeconds?: number | undefined
}

/** A message on the emitter or in a store. New fields belong in `properties`, which every broker copies. */
export interface LivePacket extends Packet {
  properties?: MessageProperties & {
    readonly publishId?: PublishId | undefined
    /** Set if the message was published with RETAIN: its version in retain.store, or 0 if it was stored without one. */
    readonly retainedVersion?: number | undefined
    /** See queued-copies.ts. A subscriber that is in neither list reads its queue. */
    readonly queued?: readonly (string | number)[]
    /** Clients for which the message was not queued, because there was no room or the access rules deny it. */
    readonly overflowed?: readonly string[]
    /** In a heartbeat: see `AccessRules.rulesDigest`. */
    readonly rulesDigest?: string
    /** In the announcement of a connection: when it was opened, as Unix time, and whether its session is clean. */
    readonly connection?: { readonly openedMs: number; readonly isClean: boolean }
    /** In the copy for a clean group member: the incarnation of its route. */
    readonly membership?: number
    /** In a job: the members that could not be sent it although they subscribe. It does not return to them. */
    readonly refusedBy?: readonly string[]
  }
  /** In a queue, at QoS 2: the subscriber was granted that QoS. Brokers up to 0.3.0 queued at the publisher's QoS. */
  isGranted?: boolean
}

/** A packet between the engine and a link. */
export interface LinkPacket extends LivePacket {
  /** Of a client's acknowledgement or DISCONNECT. */
  readonly reasonCode?: number
  /** Why a PUBLISH is refused. A link sets it on one that it could not read, and the engine on the reply. */
  readonly refusal?: Error | undefined
  /** Subscription Identifiers for the client. */
  subscriptionIds?: readonly number[]
  /** For a clean group member: the message on its private topic, which another member gets if this one leaves. */
  job?: LivePacket
  /** In an exchange record: the connection ended before the message was sent. */
  isUnsent?: boolean | undefined
}

export interface Client {
  readonly id: string
  /** The session has no queue, and ends with the connection. */
  readonly clean?: boolean
  readonly closed?: boolean
  readonly connackSent?: boolean
}

export type Done = (error?: Error | null) => void

export interface Subscription {
  topic: string
  qos: number
  /** Retain Handling. */
  rh?: number
  /** Retain As Published. */
  rap?: boolean
  /** No Local. */
  nl?: boolean
  subscriptionIdentifier?: number
}

/** IDs of QoS 2 messages from persistent sessions, keyed by the packet that is passed to `Host.publish`. */
export const publishIds = new WeakMap<Packet, PublishId>()
