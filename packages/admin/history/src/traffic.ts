/** Request rates and latency over time. Nodes exchange histograms, because percentiles cannot be added up. */
import { LATENCY_BOUNDS_MS } from '@base-kv/base'

const INTERVAL_MS = 2_000
const KEPT_MS = 15 * 60_000
/** Time for every node to finish an interval before it is reported. */
const SETTLE_MS = 1_000
/** Between full fetches from the other nodes, only this much is requested. */
const REFETCH_MS = 60_000

type Kind = 'reads' | 'writes'

/** `reads` and `writes` include failures, and have one number for each of `LATENCY_BOUNDS_MS`. */
export interface RequestCounts {
  readonly reads: readonly number[]
  readonly writes: readonly number[]
  readonly errors: number
  /** The part of `reads` and `writes` that succeeded. */
  readonly succeeded: Readonly<Record<Kind, number>>
}

/** Requests per second in the interval that ends at `atMs`. */
interface Sample extends RequestCounts {
  readonly atMs: number
}

/** What one process measured. Intervals without requests are omitted. */
export interface TrafficReport {
  readonly host: string
  readonly samples: readonly Sample[]
}

export interface Traffic {
  readonly intervalMs: number
  /** `reads` and `writes` count successes; `allReads`, `allWrites` and the percentiles include failures. */
  readonly points: readonly (Record<'atMs' | Kind | 'allReads' | 'allWrites' | 'errors', number> &
    Record<`${'read' | 'write'}P${50 | 99}Ms`, number | null>)[]
}

export class TrafficLog {
  readonly #host: string
  readonly #startedMs: number
  /** By end of interval, then by host. Fetched samples stay, so that a node's past survives its death. */
  readonly #samples = new Map<number, Map<string, Sample>>()
  #last: { readonly nowMs: number; readonly totals: RequestCounts } | undefined
  #fetchedAllMs = -Infinity
  /** The hosts that answered the last full fetch. */
  readonly #complete = new Set<string>()

  constructor(host: string, nowMs: number) {
    this.#host = host
    this.#startedMs = nowMs
  }

  /** @param totals counted since the process started; undefined if this node does not host the service */
  record(nowMs: number, totals: RequestCounts | undefined): void {
    const last = this.#last
    if (last && floor(last.nowMs) === floor(nowMs)) return
    for (const atMs of this.#samples.keys()) if (Math.abs(nowMs - atMs) > KEPT_MS) this.#samples.delete(atMs)
    this.#last = totals && { nowMs, totals }
    if (!last || !totals || countOf(totals) === countOf(last.totals)) return
    const rate = (count: number, before = 0) => round(((count - before) * 1_000) / (nowMs - last.nowMs))
    const rates = {
      reads: totals.reads.map((count, bucket) => rate(count, last.totals.reads[bucket])),
      writes: totals.writes.map((count, bucket) => rate(count, last.totals.writes[bucket])),
      errors: rate(totals.errors, last.totals.errors),
      succeeded: {
        reads: rate(totals.succeeded.reads, last.totals.succeeded.reads),
        writes: rate(totals.succeeded.writes, last.totals.succeeded.writes),
      },
    }
    // After a stall, the average applies to every interval that was missed.
    for (let atMs = floor(nowMs); atMs > Math.max(last.nowMs, nowMs - KEPT_MS); atMs -= INTERVAL_MS) {
      this.#add(this.#host, { atMs, ...rates })
    }
  }

  report(sinceMs: number): TrafficReport {
    const samples = [...this.#samples.values()].flatMap((byHost) => byHost.get(this.#host) ?? [])
    return { host: this.#host, samples: samples.filter(({ atMs }) => atMs >= sinceMs) }
  }

  /** The traffic of the whole cluster. */
  async read(nowMs: number, fetchOthers: (sinceMs: number) => Promise<readonly TrafficReport[]>): Promise<Traffic> {
    const fetchesAll = Math.abs(nowMs - this.#fetchedAllMs) > REFETCH_MS
    if (fetchesAll) {
      this.#fetchedAllMs = nowMs
      this.#complete.clear()
    }
    for (const { host, samples } of await fetchOthers(fetchesAll ? 0 : nowMs - REFETCH_MS - INTERVAL_MS)) {
      for (const sample of samples) this.#add(host, sample)
      if (fetchesAll) this.#complete.add(host)
      else if (!this.#complete.has(host)) this.#fetchedAllMs = -Infinity
    }
    const firstMs = Math.max(nowMs - KEPT_MS + INTERVAL_MS, Math.min(this.#startedMs, ...this.#samples.keys()))
    const points: Traffic['points'][number][] = []
    for (let atMs = floor(firstMs); atMs <= nowMs - SETTLE_MS; atMs += INTERVAL_MS) {
      points.push(pointOf(atMs, [...(this.#samples.get(atMs)?.values() ?? [])]))
    }
    return { intervalMs: INTERVAL_MS, points }
  }

  #add(host: string, sample: Sample): void {
    this.#samples.getOrInsertComputed(sample.atMs, () => new Map()).set(host, sample)
  }
}

function pointOf(atMs: number, samples: readonly Sample[]): Traffic['points'][number] {
  const merged = (kind: Kind) =>
    LATENCY_BOUNDS_MS.map((_, bucket) => samples.reduce((total, sample) => total + (sample[kind][bucket] ?? 0), 0))
  const reads = merged('reads')
  const writes = merged('writes')
  return {
    atMs,
    reads: round(sum(samples.map((sample) => sample.succeeded.reads))),
    writes: round(sum(samples.map((sample) => sample.succeeded.writes))),
    allReads: round(sum(reads)),
    allWrites: round(sum(writes)),
    errors: round(sum(samples.map(({ errors }) => errors))),
    readP50Ms: quantile(reads, 0.5),
    readP99Ms: quantile(reads, 0.99),
    writeP50Ms: quantile(writes, 0.5),
    writeP99Ms: quantile(writes, 0.99),
  }
}

/** Interpolates linearly within a bucket. Null without requests. */
function quantile(buckets: readonly number[], share: number): number | null {
  let rank = share * sum(buckets)
  for (const [bucket, count] of buckets.entries()) {
    if (count > 0 && rank <= count) {
      const low = LATENCY_BOUNDS_MS[bucket - 1] ?? 0
      const high = LATENCY_BOUNDS_MS[bucket] ?? Infinity
      return high === Infinity ? low : round(low + ((high - low) * rank) / count)
    }
    rank -= count
  }
  return null
}

const floor = (timeMs: number): number => Math.floor(timeMs / INTERVAL_MS) * INTERVAL_MS
const round = (value: number): number => Math.round(value * 100) / 100
const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0)
const countOf = ({ reads, writes }: RequestCounts): number => sum(reads) + sum(writes)
