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

export interface MqttOverview {
  /** Sorted by tenant and ID. */
  brokers(): readonly MqttBroker[]
  /** Unlists a broker on all nodes, until its next heartbeat. */
  forget(tenant: string, id: string): Promise<void>
  tenants(): Promise<readonly MqttTenant[]>
}
