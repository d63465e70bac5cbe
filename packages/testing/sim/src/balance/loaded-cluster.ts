/**
 * A model cluster under a workload. The replicas measure their load with the real `LoadTrend`, the leaders keep its history
 * with the real `LoadRecorder`, and the metrics are published by the rules of gossip: rarely, and only after a clear change.
 */
import type { Clock, Random, RangeId } from '@base-kv/base/internal'
import {
  type Command,
  HINT_WINDOW_MS,
  type Landscape,
  noLoad,
  type RangeDescriptor,
  type SplitHint,
  type StoreDescriptor,
} from '@base-kv/landscape/internal'
import { differsForGossip } from '@base-kv/overlay/internal'
import { LoadTrend } from '@base-kv/range/internal'
import { LoadRecorder } from '@base-kv/runtime/internal'
import { ModelCluster, type ModelRange } from '@base-kv/test-kit/internal'
import type { Stream, Workload } from './workloads.ts'

const WINDOW_S = HINT_WINDOW_MS / 1_000
/** Keys are numbers below this, with leading zeros. */
const KEYS = 1_000_000

type Kind = 'kv_io_query' | 'kv_io_mutation'
type LoadMetrics = Pick<RangeDescriptor, 'hints' | 'statistics' | 'middleKey'>

/** One kind of access to one range. */
interface Demand {
  readonly keysPerSecond: number
  readonly work: number
  /** The share of the accesses before a position. */
  readonly shareBefore: (position: number) => number
  median?: number
}

interface Measured {
  readonly high: number
  demands: Readonly<Record<Kind, Demand>>
  /** Every replica applies the writes. Only the leader serves reads. */
  readonly writes: Meter
  readonly reads: Map<number, Meter>
}

interface Reporter {
  readonly recorder: LoadRecorder
  published: Map<RangeId, { readonly high: number; readonly atMs: number; readonly metrics: LoadMetrics }>
}

export class LoadedCluster extends ModelCluster {
  /** Called with the right range of a merge, and the number of stores that had to copy it first. */
  onMerge: (right: ModelRange, newcomers: number) => void = () => {}
  readonly #workload: Workload
  readonly #clock: Clock
  readonly #random: Random
  readonly #measured = new WeakMap<ModelRange, Measured>()
  readonly #reporters = new Map<number, Reporter>()
  #phase = 0
  #streams: readonly Stream[]

  constructor(workload: Workload, { clock, random }: { clock: Clock; random: Random }) {
    super(0)
    this.#workload = workload
    this.#clock = clock
    this.#random = random
    this.#streams = workload.streams(0)
    const { nodes, ranges } = workload
    for (let n = 1; n <= nodes; n++) this.addStore(n)
    this.addRanges(ranges, (i) => [0, 1, 2].map((n) => 3 * Math.floor((i * nodes) / 3 / ranges) + ((i + n) % 3) + 1))
    for (const [i, range] of this.ranges.entries())
      Object.assign(range, { start: keyAt(i / ranges), end: keyAt((i + 1) / ranges), level: 2 })
    for (const range of this.ranges) this.#measuredOf(range)
  }

  /** A restarted node has forgotten its load history. */
  override addStore(n: number): void {
    const { zones } = this.#workload
    super.addStore(n, zones ? `zone-${(n - 1) % zones}` : undefined)
    Object.assign(this.stores.get(n) ?? {}, { diskBytes: 1e12 })
    this.#reporters.set(n, { recorder: new LoadRecorder(), published: new Map() })
  }

  rangeOf(id: RangeId): ModelRange | undefined {
    return this.ranges.find((range) => id.endsWith(`_${range.id}`))
  }

  override carryOut(command: Command): boolean {
    const right = command.kind === 'merge' ? this.rangeOf(command.right.range) : undefined
    const isDone = super.carryOut(command)
    const voters = this.rangeOf(command.range)?.voters ?? []
    if (isDone && right) this.onMerge(right, voters.filter((n) => !right.voters.includes(n)).length)
    return isDone
  }

  observe(n: number, landscape: Landscape): void {
    this.#reporters.get(n)?.recorder.observe(landscape, this.#clock.monotonicMs())
  }

  /** Serves the load of one second. */
  serve(second: number): void {
    const phase = Math.floor(second / this.#workload.phaseS)
    if (phase !== this.#phase) {
      this.#phase = phase
      this.#streams = this.#workload.streams(phase)
      for (const range of this.ranges) this.#measuredOf(range).demands = this.#demandsOf(range)
    }
    const { noise = 0 } = this.#workload
    for (const range of this.ranges) {
      const { demands, reads, writes } = this.#measuredOf(range)
      if (!reads.has(range.leader)) reads.set(range.leader, new Meter('kv_io_query', second))
      const error = () => 1 + noise * (this.#random.below(2_001) / 1_000 - 1)
      writes.count(second, range.leader === 0 ? null : demands.kv_io_mutation, error)
      for (const [n, meter] of reads) meter.count(second, n === range.leader ? demands.kv_io_query : null, error)
    }
  }

  /** The true load of each live node: reads on the leader, and writes on every replica or only on the leader. */
  loads(writesOn: 'replicas' | 'leader' = 'replicas'): number[] {
    const loads = new Map([...this.stores.keys()].map((n) => [n, 0]))
    const add = (n: number, work: number) => loads.has(n) && loads.set(n, (loads.get(n) ?? 0) + work)
    for (const range of this.ranges) {
      const { demands } = this.#measuredOf(range)
      add(range.leader, demands.kv_io_query.work)
      for (const n of writesOn === 'leader' ? [range.leader] : [...range.voters, ...range.learners])
        add(n, demands.kv_io_mutation.work)
    }
    return [...loads.values()]
  }

  override describe(n: number): StoreDescriptor {
    return this.report(n).descriptor
  }

  /** @returns the store's descriptor, and whether it has new metrics for gossip */
  report(n: number): { readonly descriptor: StoreDescriptor; readonly hasChanged: boolean } {
    const nowMs = this.#clock.monotonicMs()
    const reporter = this.#reporters.get(n) as Reporter
    const byStart = new Map(this.ranges.map((range) => [range.start, this.#measuredOf(range)]))
    const store = super.describe(n)
    const replicas = store.ranges.map((range) => {
      const { id, ver, boundary, role } = range
      const { reads, writes } = byStart.get(decoder.decode(boundary.start ?? undefined)) as Measured
      const hints = [writes.hint, reads.get(n)?.hint].flatMap((hint) => hint ?? [])
      return { range, id, high: ver.high, boundary, isLeader: role === 'Leader', hints }
    })
    const histories = this.#workload.oldNodes?.includes(n) ? null : reporter.recorder.record(replicas, nowMs)
    const published: Reporter['published'] = new Map()
    let hasChanged = false
    const ranges = replicas.map(({ range, id, high, hints }) => {
      const metrics = { hints, statistics: { ...range.statistics, ...histories?.get(id) } }
      let last = reporter.published.get(id)
      if (last?.high !== high || (nowMs - last.atMs >= HINT_WINDOW_MS && differsForGossip(last.metrics, metrics))) {
        last = { high, atMs: nowMs, metrics }
        hasChanged = true
      }
      published.set(id, last)
      return { ...range, ...last.metrics }
    })
    reporter.published = published
    return { descriptor: { ...store, ranges }, hasChanged }
  }

  /** A split or merge resets the measurements, as in a real replica. */
  #measuredOf(range: ModelRange): Measured {
    const known = this.#measured.get(range)
    if (known?.high === range.high) return known
    const writes = new Meter('kv_io_mutation', Math.floor(this.#clock.monotonicMs() / 1_000))
    const measured = { high: range.high, demands: this.#demandsOf(range), writes, reads: new Map<number, Meter>() }
    this.#measured.set(range, measured)
    return measured
  }

  /** Also updates the range's size. */
  #demandsOf(range: ModelRange): Record<Kind, Demand> {
    const [from, to] = [Number(range.start) / KEYS, range.end === '' ? 1 : Number(range.end) / KEYS]
    range.size = Math.round(this.#workload.bytes(this.#phase) * (to - from))
    range.middleKey = keyAt((from + to) / 2)
    const demandOf = (shareOf: (stream: Stream) => number): Demand => {
      const before = (position: number, weigh: (stream: Stream) => number = () => 1): number =>
        this.#streams.reduce((sum, stream) => {
          const share = stream.shareBefore(Math.min(to, Math.max(from, position))) - stream.shareBefore(from)
          return sum + stream.keysPerSecond * shareOf(stream) * share * weigh(stream)
        }, 0)
      const keysPerSecond = before(to)
      const work = before(to, ({ costPerKey }) => costPerKey)
      return { keysPerSecond, work, shareBefore: (position) => before(position) / keysPerSecond }
    }
    return {
      kv_io_query: demandOf(({ writeShare }) => 1 - writeShare),
      kv_io_mutation: demandOf(({ writeShare }) => writeShare),
    }
  }
}

/** Stands in for a `LoadWindow`, with rates instead of single accesses. */
class Meter {
  /** Of the last complete window; null if it had no accesses. */
  hint: SplitHint | null = null
  readonly #type: Kind
  readonly #trend = new LoadTrend()
  #accesses = 0
  #work = 0
  #error: number | null = null
  #demand: Demand | null = null
  #median: number | null = null

  constructor(type: Kind, second: number) {
    this.#type = type
    this.#trend.reset(second * 1_000)
  }

  /** @param drawError the factor by which a window's measurement is off */
  count(second: number, demand: Demand | null, drawError: () => number): void {
    if (demand !== null && demand.keysPerSecond > 1e-6) {
      this.#error ??= drawError()
      this.#accesses += demand.keysPerSecond * this.#error
      this.#work += demand.work * this.#error
      this.#demand = demand
    }
    if (this.#accesses > 0) this.#trend.endSecond(second, this.#accesses)
    if ((second + 1) % WINDOW_S === 0) this.#endWindow(Math.floor(second / WINDOW_S))
  }

  #endWindow(window: number): void {
    const [demand, previous] = [this.#demand, this.#median]
    this.#median = demand && (demand.median ??= medianOf(demand))
    if (demand === null || this.#median === null) {
      if (this.hint !== null) this.#trend.reset()
      this.hint = null
      return
    }
    const left = previous === null ? 0 : demand.shareBefore(previous)
    const load = {
      ...noLoad,
      [this.#type === 'kv_io_query' ? 'reads' : 'writes']: this.#accesses,
      keys: 128,
      ...this.#trend.endWindow(window),
      splitShare: Math.min(left, 1 - left),
      costPerKey: this.#work / this.#accesses,
    }
    this.hint = { type: this.#type, load, splitKey: encoder.encode(keyAt(this.#median)) }
    this.#accesses = 0
    this.#work = 0
    this.#error = null
    this.#demand = null
  }
}

/** The first key that has at least half of the accesses before it. */
function medianOf({ shareBefore }: Demand): number {
  let [low, high] = [0, KEYS]
  while (low < high) {
    const middle = (low + high) >> 1
    if (shareBefore(middle / KEYS) < 0.5) low = middle + 1
    else high = middle
  }
  return low / KEYS
}

const encoder = new TextEncoder()
const decoder = new TextDecoder()

/** The ends of the key space are empty. */
const keyAt = (position: number): string =>
  position <= 0 || position >= 1 ? '' : String(Math.round(position * KEYS)).padStart(6, '0')
