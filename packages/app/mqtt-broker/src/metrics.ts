/** The broker's Prometheus metrics. docs/mqtt-broker.md lists them. Only the label `client` holds text from a client. */
import { type OverflowedLimit, Reason } from '@base-kv/mqtt-engine'
import prometheus from 'prom-client'
import { DROP_REASONS } from './admission.ts'
import { safeText } from '@base-kv/rpc'

/** Bounds the number of time series for each limit. Further clients share an empty label. */
const NAMED_CLIENTS_MAX = 1_000
const OVERFLOWS = 'base_kv_mqtt_overflows_total'

/** By CONNACK return code. */
export const CONNECT_RESULTS = [
  'accepted',
  'bad_protocol',
  'bad_client_id',
  'unavailable',
  'bad_credentials',
  'not_authorized',
] as const

export const DISCARD_REASONS: Partial<Record<Reason, string>> = {
  [Reason.notAuthorized]: 'not_authorized',
  [Reason.topicInvalid]: 'bad_topic',
  [Reason.packetTooLarge]: 'too_large',
}

export type Metrics = ReturnType<typeof createMetrics>

export function createMetrics() {
  const registry = new prometheus.Registry()
  const gauge = (name: string, help: string, labelNames: string[] = []) =>
    new prometheus.Gauge({ name, help, labelNames, registers: [registry] })
  const counter = (name: string, help: string, label?: string, values: readonly string[] = []) => {
    const made = new prometheus.Counter({ name, help, labelNames: label ? [label] : [], registers: [registry] })
    for (const value of values) made.labels(value).inc(0)
    return made
  }
  // A broadcast can overflow thousands of queues, and a map counts faster than a labelled metric.
  const overflowsByClient = { queue: new Map([['', 0]]), memory: new Map([['', 0]]) }
  const overflows: prometheus.Counter = new prometheus.Counter({
    name: OVERFLOWS,
    help: "Messages that a client lost for lack of room in its queue or in the broker's memory",
    labelNames: ['client', 'limit'],
    registers: [registry],
    collect(): void {
      overflows.reset()
      for (const [limit, counts] of Object.entries(overflowsByClient))
        for (const [client, count] of counts) overflows.inc({ client: safeText(client), limit }, count)
    },
  })
  return {
    registry,
    render(namesClients: boolean): Promise<string> {
      const shown = prometheus.Registry.merge([registry])
      if (!namesClients) shown.removeSingleMetric(OVERFLOWS)
      return shown.metrics()
    },
    countOverflow(clientId: string, limit: OverflowedLimit): void {
      const counts = overflowsByClient[limit]
      const client = counts.size <= NAMED_CLIENTS_MAX || counts.has(clientId) ? clientId : ''
      counts.set(client, (counts.get(client) ?? 0) + 1)
    },
    ready: gauge('base_kv_mqtt_ready', '1 if /readyz answers 200'),
    connections: gauge('base_kv_mqtt_connections', 'Open sockets on all listeners'),
    clients: gauge('base_kv_mqtt_clients', 'Connected MQTT clients'),
    backlog: gauge('base_kv_mqtt_backlog_messages', 'Unsent messages in the queues of the connected clients'),
    filesLoaded: gauge('base_kv_mqtt_files_loaded', '0 while changed files cannot be loaded', ['setting']),
    certificateExpiry: gauge('base_kv_certificate_expiry_timestamp_seconds', 'First expiry in a chain, in Unix time', [
      'certificate',
    ]),
    connects: counter('base_kv_mqtt_connects_total', 'CONNACK packets sent', 'result', CONNECT_RESULTS),
    dropped: counter('base_kv_mqtt_dropped_connections_total', 'Sockets closed before CONNECT', 'reason', DROP_REASONS),
    published: counter('base_kv_mqtt_published_total', 'Messages published for clients'),
    delivered: counter('base_kv_mqtt_delivered_total', 'Messages sent to clients'),
    denied: counter('base_kv_mqtt_denied_total', 'Refusals by topic permissions', 'action', [
      'publish',
      'subscribe',
      'deliver',
    ]),
    discarded: counter(
      'base_kv_mqtt_discarded_total',
      'Refused messages whose client stayed connected',
      'reason',
      Object.values(DISCARD_REASONS),
    ),
    clientErrors: counter('base_kv_mqtt_client_errors_total', 'Connections that ended with an error'),
    clusterErrors: counter('base_kv_mqtt_cluster_errors_total', 'Failed background calls to the cluster'),
    cpuSeconds: counter('process_cpu_seconds_total', 'User and system CPU time'),
    residentBytes: gauge('process_resident_memory_bytes', 'Resident memory'),
  }
}
