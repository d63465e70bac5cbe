import type { MetricFamily } from './admin-node.ts'

/** @deprecated Use `MetricFamily`. */
export type Figure = MetricFamily
