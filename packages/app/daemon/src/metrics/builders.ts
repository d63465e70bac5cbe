import { LatencyHistogram } from '@base-kv/base'
import type { MetricFamily, Reading } from '@base-kv/http'

export const reading = (labels: Reading['labels'], value: number | LatencyHistogram): Reading =>
  value instanceof LatencyHistogram ? { labels, value: value.sumMs / 1_000, histogram: value } : { labels, value }

/** A metric with one series. */
export const metric = (name: string, about: string, value: number, labels: Reading['labels'] = {}): MetricFamily => ({
  name,
  about,
  readings: [{ labels, value }],
})

type Row<Part> = readonly [name: string, about: string, read: (part: Part) => number | LatencyHistogram]

/** One metric per row, with one series per store. */
export const ofEach = <Part>(parts: ReadonlyMap<string, Part>, rows: readonly Row<Part>[]): MetricFamily[] =>
  rows.map(([name, about, read]) => ({
    name,
    about,
    readings: [...parts].map(([store, part]) => reading({ store }, read(part))),
  }))
