/** Implements the admin API's view of the MQTT brokers and their tenants. */
import type { Clock } from '@base-kv/base'
import type { MqttClient, MqttClientPage, MqttOverview } from '@base-kv/http'
import type { BrokerMonitor, KnownBroker } from '@base-kv/pubsub'
import type { TenantCounts } from '@base-kv/service-common'
import type { MqttClients } from './mqtt-clients.ts'

const TENANTS_MAX = 8
/** All callers share the counts for this long, which bounds the work of any number of dashboards. */
const COUNTS_KEPT_MS = 5_000

interface MqttViewDeps {
  readonly monitor: BrokerMonitor
  readonly clock: Clock
  readonly clients: MqttClients
  count(tenant: string): Promise<TenantCounts>
}

export class MqttView implements MqttOverview {
  readonly #deps: MqttViewDeps
  #counts: { readonly atMs: number; readonly result: Promise<TenantCounts[]> } | null = null

  constructor(deps: MqttViewDeps) {
    this.#deps = deps
  }

  brokers(): KnownBroker[] {
    return this.#deps.monitor.list()
  }

  forget(tenant: string, id: string): Promise<void> {
    return this.#deps.monitor.forget(tenant, id)
  }

  clients(tenant: string, after: string, limit: number): Promise<MqttClientPage> {
    return this.#deps.clients.list(tenant, after, limit)
  }

  client(tenant: string, id: string): Promise<MqttClient> {
    return this.#deps.clients.describe(tenant, id)
  }

  disconnect(tenant: string, id: string): Promise<MqttClient> {
    return this.#deps.clients.disconnect(tenant, id)
  }

  async tenants(): Promise<TenantCounts[]> {
    const tenants = [...new Set(this.brokers().map(({ tenant }) => tenant))].slice(0, TENANTS_MAX)
    if (tenants.length === 0) return []
    const atMs = this.#deps.clock.monotonicMs()
    if (!this.#counts || atMs - this.#counts.atMs >= COUNTS_KEPT_MS)
      this.#counts = { atMs, result: Promise.all(tenants.map((tenant) => this.#deps.count(tenant))) }
    return this.#counts.result
  }
}
