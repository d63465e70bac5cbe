/** The node's side of the MQTT routes. mqtt-endpoints.ts describes the fields. */

interface MqttBroker {
  readonly id: string
  readonly tenant: string
  readonly state: 'up' | 'down' | 'stopped'
  readonly version: string
  readonly listeners: readonly string[]
  readonly clients: number
  readonly startedMs: number
  readonly heartbeatAgeMs: number
}

interface BoundedCount {
  readonly count: number
  readonly isComplete: boolean
}

interface MqttTenant {
  readonly tenant: string
  readonly sessions: BoundedCount
  readonly retainedTopics: BoundedCount
}

interface MqttConnection {
  readonly address: string
  readonly transport: string
  readonly user: string | null
  readonly protocol: string
  readonly connectedMs: number
  readonly inFlight: number
  readonly buffered: number
}

export interface MqttClient {
  readonly client: string
  readonly tenant: string
  readonly broker: string
  readonly state: 'connected' | 'offline' | 'unknown'
  readonly session: 'clean' | 'persistent'
  readonly connection: MqttConnection | null
  readonly subscriptions: readonly { readonly filter: string; readonly qos: number }[]
  readonly subscriptionCount: number
  readonly queue: { readonly messages: number; readonly capacity: number; readonly dropped: number } | null
}

export type ListedMqttClient = Pick<MqttClient, 'client' | 'tenant' | 'broker' | 'state' | 'session' | 'connection'>

export interface MqttClientPage {
  readonly clients: readonly ListedMqttClient[]
  readonly next: string | null
}

export interface MqttOverview {
  /** Sorted by tenant and ID. */
  brokers(): readonly MqttBroker[]
  /** Unlists a broker on all nodes, until its next heartbeat. */
  forget(tenant: string, id: string): Promise<void>
  tenants(): Promise<readonly MqttTenant[]>
  /** @param after a client ID; empty for the first page */
  clients(tenant: string, after: string, limit: number): Promise<MqttClientPage>
  /** @throws KvError NotFound if the client has neither a connection nor a session */
  client(tenant: string, id: string): Promise<MqttClient>
  /**
   * @returns the client as it was before
   * @throws KvError NotFound if it is not connected
   */
  disconnect(tenant: string, id: string): Promise<MqttClient>
}
