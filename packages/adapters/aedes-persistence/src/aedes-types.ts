/** Arguments of the persistence interface, for which aedes declares no types. Objects of aedes's own types satisfy them. */
import type { Done, Packet, Subscription } from '@base-kv/mqtt-engine'

export type { Done, Packet, Subscription }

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
