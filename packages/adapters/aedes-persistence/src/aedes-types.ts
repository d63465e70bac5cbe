/** Arguments of the persistence interface, for which aedes declares no types. Objects of aedes's own types satisfy them. */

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

export interface Client {
  readonly id: string
  readonly brokerId?: string
  /** The session ends with the connection. */
  readonly clean?: boolean
  readonly closed?: boolean
  close?(): void
  readonly conn?: { readonly writableNeedDrain?: boolean }
  readonly connackSent?: boolean
  will?: Packet | null
}

export type Done = (error?: Error | null) => void

export interface Subscription {
  topic: string
  qos: number
  rh?: number
  rap?: boolean
  nl?: boolean
  subscriptionIdentifier?: number
}

export interface ClientSubscription extends Subscription {
  clientId: string
}

export type SubscribeDone = (error: Error | null, subscription?: Subscription | null) => void

export interface SubscribingBroker {
  authorizeSubscribe(client: Client, subscription: Subscription, done: SubscribeDone): void
}

export interface Broker {
  id: string
}
