/** What the shared suites need from a host of the engine. The broker's server and the aedes adapter each provide it. */
import type { startMqttStores } from '../stores.ts'
import type { clientsOf } from '../test-client.ts'

type Stores = Awaited<ReturnType<typeof startMqttStores>>

export interface BrokerOptions {
  readonly queueMax?: number
  readonly dropOldest?: boolean
  readonly expirySeconds?: number
  readonly heartbeatMs?: number
  readonly drainTimeoutMs?: number
}

/** A test may replace these at any time. */
export const defaultHooks = () => ({
  mayConnect: (_user: string | undefined): boolean => true,
  maySubscribe: (_filter: string): boolean => true,
  mayReceive: (_topic: string): boolean => true,
  connackSent: (_returnCode: number): unknown => undefined,
})

export interface Broker extends ReturnType<Stores['access']>, ReturnType<typeof clientsOf> {
  readonly id: string
  readonly hooks: ReturnType<typeof defaultHooks>
  /** The messages of connection errors and of failed background calls. */
  readonly errors: string[]
  clientCount(): number
  close(): Promise<void>
}

export interface Services extends Stores {
  /** The broker closes a connection over a refused request. */
  broker(options?: BrokerOptions): Promise<Broker>
  twoBrokers(): Promise<readonly [Broker, Broker]>
}

export type StartServices = () => Promise<Services>
