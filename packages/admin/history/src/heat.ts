/** Load by key span over time. Its size is independent of the number of ranges and the length of their keys. */
import { compareKeys, showBytes } from '@base-kv/base'
import { parseBytes } from '@base-kv/client/internal'
import type { Stretch } from './outages.ts'

export const HEAT_INTERVAL_MS = 5_000
const COLUMNS_MAX = 180
const SPANS_MAX = 128
/** When ranges must be grouped, this many of the busiest keep a span of their own. */
const HOT_SPANS = 32
const KEY_BYTES_MAX = 256

export interface HeatMap {
  readonly intervalMs: number
  /** The start keys of all spans, in key order. The empty string is the start of the key space. */
  readonly keys: readonly string[]
  /** Oldest first. A span ends where the next one starts; its load is that of its busiest range. */
  readonly columns: readonly {
    readonly atMs: number
    readonly spans: readonly (readonly [keyIndex: number, load: number, ranges: number])[]
    /** For each span, the keys per second of the range with the most reads, and of the one with the most writes. */
    readonly reads?: readonly number[]
    readonly writes?: readonly number[]
    /** Indexes of the spans with keys that were not served at some time in the interval. */
    readonly unavailable?: readonly number[]
  }[]
}

interface Span {
  readonly key: string
  load: number
  reads: number
  writes: number
  ranges: number
}

export class HeatLog {
  #columns: { readonly atMs: number; readonly spans: readonly Span[]; readonly unavailable: Set<number> }[] = []
  #latest: { readonly ranges: readonly Stretch[]; readonly spans: readonly Span[] } | undefined

  record(atMs: number, ranges: readonly Stretch[]): void {
    if (this.#latest?.ranges !== ranges) this.#latest = { ranges, spans: spansOf(ranges) }
    // The upper bound matters if the clock was set back.
    this.#columns = this.#columns.filter((old) => old.atMs < atMs && old.atMs > atMs - COLUMNS_MAX * HEAT_INTERVAL_MS)
    this.#columns.push({ atMs, spans: this.#latest.spans, unavailable: new Set() })
  }

  /** Marks the spans of the latest column that contain these keys, which must be in order. */
  markUnavailable(keys: readonly string[]): void {
    const column = this.#columns.at(-1)
    if (!column || column.spans.length === 0 || keys.length === 0) return
    const starts = column.spans.map(({ key }) => parseBytes(key))
    let index = 0
    for (const key of keys.map((one) => parseBytes(one))) {
      while (index + 1 < starts.length && compareKeys(starts[index + 1] as Uint8Array, key) <= 0) index++
      column.unavailable.add(index)
    }
  }

  read(): HeatMap {
    const keys = [...new Set(this.#columns.flatMap(({ spans }) => spans.map(({ key }) => key)))]
      .map((key) => ({ key, bytes: parseBytes(key) }))
      .sort((a, b) => compareKeys(a.bytes, b.bytes))
      .map(({ key }) => key)
    const indexes = new Map(keys.map((key, index) => [key, index]))
    return {
      intervalMs: HEAT_INTERVAL_MS,
      keys,
      columns: this.#columns.map(({ atMs, spans, unavailable }) => ({
        atMs,
        spans: spans.map(({ key, load, ranges }) => [indexes.get(key) ?? 0, load, ranges]),
        reads: spans.map(({ reads }) => reads),
        writes: spans.map(({ writes }) => writes),
        ...(unavailable.size > 0 && { unavailable: [...unavailable] }),
      })),
    }
  }
}

function spansOf(ranges: readonly Stretch[]): Span[] {
  const stride = ranges.length <= SPANS_MAX ? 1 : Math.ceil(ranges.length / (SPANS_MAX - 2 * HOT_SPANS))
  const busy = ranges.filter(({ load }) => load > 0).sort((a, b) => b.load - a.load)
  const hot = new Set<Stretch | undefined>(busy.slice(0, HOT_SPANS))
  const spans: Span[] = []
  for (const [index, range] of ranges.entries()) {
    if (index % stride === 0 || hot.has(range) || hot.has(ranges[index - 1])) {
      const key = truncate(range.startKey ?? '')
      if (key !== spans.at(-1)?.key) spans.push({ key, load: 0, reads: 0, writes: 0, ranges: 0 })
    }
    const span = spans.at(-1) as Span
    span.load = Math.max(span.load, range.load)
    span.reads = Math.max(span.reads, range.reads)
    span.writes = Math.max(span.writes, range.writes)
    span.ranges++
  }
  return spans
}

const truncate = (key: string): string =>
  Buffer.byteLength(key) <= KEY_BYTES_MAX ? key : showBytes(parseBytes(key).subarray(0, KEY_BYTES_MAX))
