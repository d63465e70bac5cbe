/** This node's Prometheus metrics. The number of series does not grow with the ranges. */
import { LATENCY_BOUNDS_MS } from '@base-kv/base'
import type { MetricFamily, Reading } from './admin-node.ts'
import { endpoint } from './endpoint.ts'
import { text } from './schema.ts'

export const metricsEndpoint = endpoint({
  method: 'GET',
  path: '/metrics',
  operationId: 'getMetrics',
  about: 'Get the metrics of this node in the Prometheus text format.',
  type: 'text/plain; version=0.0.4; charset=utf-8',
  answers: text('Metrics'),
  handle: (node) => render(node.figures()),
  handleUntrusted: (node) =>
    render(node.figures().filter(({ readings }) => !readings.some(({ labels }) => 'client' in labels))),
})

async function render(families: readonly MetricFamily[]): Promise<string> {
  // Imported on the first scrape, to keep start-up short.
  const { default: prometheus } = await import('prom-client')
  // The parts of a node keep their own totals. `aggregate` is prom-client's way to build a registry from such values.
  return prometheus.AggregatorRegistry.aggregate([families.map(metricOf)]).metrics()
}

function metricOf({ name, about, readings }: MetricFamily): object {
  const type = readings[0]?.histogram ? 'histogram' : name.endsWith('_total') ? 'counter' : 'gauge'
  return { name, help: about, type, aggregator: 'first', values: readings.flatMap((one) => samplesOf(name, one)) }
}

function samplesOf(name: string, { labels, value, histogram }: Reading): object[] {
  if (!histogram) return [{ labels, value }]
  let count = 0
  const buckets = LATENCY_BOUNDS_MS.map((boundMs, bucket) => {
    count += histogram.counts[bucket] ?? 0
    const le = boundMs === Infinity ? '+Inf' : boundMs / 1_000
    return { metricName: `${name}_bucket`, labels: { ...labels, le }, value: count }
  })
  return [
    ...buckets,
    { metricName: `${name}_sum`, labels, value },
    { metricName: `${name}_count`, labels, value: count },
  ]
}
