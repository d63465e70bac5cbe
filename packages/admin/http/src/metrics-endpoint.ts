/** What this node measures, for Prometheus. The number of series does not grow with the ranges. */
import { endpoint } from './endpoint.ts'
import { text } from './schema.ts'

export const metricsEndpoint = endpoint({
  method: 'GET',
  path: '/metrics',
  operationId: 'getMetrics',
  about: 'Get the metrics of this node in the Prometheus text format.',
  type: 'text/plain; version=0.0.4; charset=utf-8',
  answers: text('Metrics'),
  handle: async (node) => {
    // Loaded by those nodes only that somebody watches.
    const { default: prometheus } = await import('prom-client')
    const registry = new prometheus.Registry()
    // Figures are readings, not steps: each answer has series of its own.
    for (const { name, about, readings } of node.figures()) {
      const Series = name.endsWith('_total') ? prometheus.Counter : prometheus.Gauge
      const labelNames = Object.keys(readings[0]?.labels ?? {})
      const series = new Series({ name, help: about, labelNames, registers: [registry] })
      for (const { labels, value } of readings) series.inc({ ...labels }, value)
    }
    return registry.metrics()
  },
})
