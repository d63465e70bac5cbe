/**
 * A model cluster under a workload. The replicas measure their load with a `Meter`, the leaders keep its history
 * with the real `LoadRecorder`, and the metrics are published by the rules of gossip: rarely, and only after a clear change.
 * Nodes have limited CPU time (cpu-model.ts), and measure only the load that they serve.
 */
import type { Clock, Random, RangeId } from '@base-kv/base'
import { CALL_LOAD, type Command, type Landscape, type RangeDescriptor, type StoreDescriptor } from '@base-kv/landscape'
import { isReplicaDue, isStoreDue } from '@base-kv/overlay'
import { LoadRecorder } from '@base-kv/runtime/internal'
import { ModelCluster, type ModelRange } from '@base-kv/test-kit'
import { type Service, serviceOf, WHOLE_CORE } from './cpu-model.ts'
import { type Demands, demandsOf, servedRange } from './demand.ts'
import { costSplit, Meter } from './meter.ts'
import { PacedCopies } from './paced-copies.ts'
import { keyAt, positionOf, quantile } from './positions.ts'
import type { Stream, Workload } from './workloads.ts'

type LoadMetrics = Pick<RangeDescriptor, 'hints' | 'statistics' | 'middleKey'>

interface Measured {
  readonly high: number
  demands: Demands
  /** Every replica applies the writes. Only the leader serves reads. */
  readonly writes: Meter
  readonly reads: Map<number, Meter>
}

interface Reporter {
  readonly recorder: LoadRecorder
  own?: { readonly statistics: Record<string, number>; readonly atMs: number }
  published: Map<RangeId, { readonly high: number; readonly atMs: number; readonly metrics: LoadMetrics }>
}

export class LoadedCluster extends ModelCluster {
  /** Called with the right range of a merge, and the number of stores that had to copy it first. */
  onMerge: (right: ModelRange, newcomers: number) => void = () => {}
  readonly copies: PacedCopies
  readonly #workload: Workload
  readonly #clock: Clock
  readonly #random: Random
  readonly #measured = new WeakMap<ModelRange, Measured>()
  readonly #reporters = new Map<number, Reporter>()
  /** The latest results of the CPU model, by whether they count the copies. */
  readonly #served = new Map<boolean, { readonly key: string; readonly service: Service }>()
  #phase = 0
  #streams: readonly Stream[]

  constructor(workload: Workload, { clock, random }: { clock: Clock; random: Random }) {
    super(0)
    this.#workload = workload
    this.#clock = clock
    this.#random = random
    this.#streams = workload.streams(0)
    const { nodes, ranges, size = WHOLE_CORE } = workload
    this.copies = new PacedCopies(size, {
      isLive: (n) => this.stores.has(n),
      usageOf: (n) => this.settledService().usage.get(n) ?? 0,
      writesOf: (range) => {
        const { share } = this.service()
        const { keysPerSecond, work } = this.#measuredOf(range).demands.kv_io_mutation
        return { keysPerSecond: share * keysPerSecond, work: share * work }
      },
    })
    for (let n = 1; n <= nodes; n++) this.addStore(n)
    const triple = (i: number): number[] =>
      [0, 1, 2].map((n) => 3 * Math.floor((i * nodes) / 3 / ranges) + ((i + n) % 3) + 1)
    this.addRanges(ranges, (i) => triple(i).filter((n) => n <= nodes))
    for (const [i, range] of this.ranges.entries())
      Object.assign(range, { start: keyAt(i / ranges), end: keyAt((i + 1) / ranges) })
    for (const range of this.ranges) this.#measuredOf(range)
  }

  /** A restarted node has forgotten its load history. */
  override addStore(n: number): void {
    const { zones } = this.#workload
    super.addStore(n, zones ? `zone-${(n - 1) % zones}` : undefined)
    Object.assign(this.stores.get(n) ?? {}, {
      diskBytes: 1e12,
      speed: this.#workload.speedOf?.(n),
    })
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

  /** What clients get at the moment. */
  service(): Service {
    return this.#serviceWith(this.copies.usage)
  }

  /** What clients would get from this layout if its copies took no CPU time. */
  settledService(): Service {
    return this.#serviceWith(new Map())
  }

  #serviceWith(copying: ReadonlyMap<number, number>): Service {
    const called = this.#called()
    const key = `${this.#phase} ${[...this.stores.keys()]} ${called} ${[...copying]} ${this.ranges.map((one) => [one.high, one.ver, one.leader, one.copying])}`
    const known = this.#served.get(copying.size > 0)
    if (known?.key === key) return known.service
    const ranges = this.ranges.map((range) => {
      const members = [...range.voters, ...range.learners].filter((n) => !range.copying?.includes(n))
      return servedRange(this.#measuredOf(range).demands, range.leader, members)
    })
    const otherUsage = (n: number): number => copying.get(n) ?? 0
    const service = serviceOf(ranges, { ...this.#workload, nodes: [...this.stores.keys()], called, otherUsage })
    this.#served.set(copying.size > 0, { key, service })
    return service
  }

  /** Clients of plain gRPC call every node that is not being removed. */
  #called(): number[] {
    if (!this.#workload.hasPlainCalls) return []
    return [...this.stores].flatMap(([n, { leaving }]) => (leaving === 'forGood' ? [] : n))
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
    const { share, usage, keysPerSecond, roundsPerSecond } = this.service()
    const called = this.#called()
    for (const [n, store] of this.stores) {
      const reads = this.ranges.reduce(
        (sum, range) => sum + (range.leader === n ? this.#measuredOf(range).demands.kv_io_query.keysPerSecond : 0),
        0,
      )
      store.cpu = Math.round(20 * (usage.get(n) ?? 0)) / 20
      store.callLoad = called.includes(n) ? Math.round((CALL_LOAD.grpc * keysPerSecond) / called.length) : 0
      store.readChecks = Math.round(Math.min(share * reads, roundsPerSecond))
    }
    const served = { share, roundsPerSecond }
    for (const range of this.ranges) {
      const { demands, reads, writes } = this.#measuredOf(range)
      if (!reads.has(range.leader)) reads.set(range.leader, new Meter('kv_io_query', second))
      const error = () => 1 + noise * (this.#random.below(2_001) / 1_000 - 1)
      writes.count(second, range.leader === 0 ? null : demands.kv_io_mutation, served, error)
      for (const [n, meter] of reads)
        meter.count(second, n === range.leader ? demands.kv_io_query : null, served, error)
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
      const { demands, reads, writes } = byStart.get(decoder.decode(boundary.start ?? undefined)) as Measured
      const hints = [writes.hint, reads.get(n)?.hint].flatMap((hint) => hint ?? [])
      if (role === 'Leader') hints.push(...costSplit(demands, hints, this.#workload.splitError))
      return { range, id, high: ver.high, boundary, isLeader: role === 'Leader', hints }
    })
    const histories = reporter.recorder.record(replicas, nowMs)
    const published: Reporter['published'] = new Map()
    const members = this.stores.size
    let hasChanged = false
    const ranges = replicas.map(({ range, id, high, hints }) => {
      const inherited = reporter.recorder.inheritedHints(id)
      const own = hints.filter((hint) => !inherited.some(({ type }) => type === hint.type))
      const metrics = { hints: [...inherited, ...own], statistics: { ...range.statistics, ...histories.get(id) } }
      let last = reporter.published.get(id)
      if (last?.high !== high || isReplicaDue(last.metrics, metrics, { ageMs: nowMs - last.atMs, members })) {
        last = { high, atMs: nowMs, metrics }
        hasChanged = true
      }
      published.set(id, last)
      return { ...range, ...last.metrics }
    })
    reporter.published = published
    const { statistics, atMs } = reporter.own ?? { statistics: {}, atMs: Number.NEGATIVE_INFINITY }
    hasChanged ||= isStoreDue(statistics, { ...store.statistics }, { ageMs: nowMs - atMs, members })
    if (hasChanged) reporter.own = { statistics: { ...store.statistics }, atMs: nowMs }
    return { descriptor: { ...store, ranges }, hasChanged }
  }

  #measuredOf(range: ModelRange): Measured {
    const known = this.#measured.get(range)
    if (known?.high === range.high) return known
    const second = Math.floor(this.#clock.monotonicMs() / 1_000)
    const writes = new Meter('kv_io_mutation', second)
    const measured = { high: range.high, demands: this.#demandsOf(range), writes, reads: new Map<number, Meter>() }
    const service = this.#served.get(false)?.service
    if (service && range.high > 1) {
      const { demands, reads } = measured
      writes.inherit(second, demands.kv_io_mutation, service)
      reads.set(range.leader, new Meter('kv_io_query', second).inherit(second, demands.kv_io_query, service))
    }
    this.#measured.set(range, measured)
    return measured
  }

  /** Also updates the range's size. */
  #demandsOf(range: ModelRange): Demands {
    const from = positionOf(range.start, 0)
    const to = positionOf(range.end, 1)
    const before = (position: number): number => this.#workload.dataBefore?.(this.#phase, position) ?? position
    const middle = this.#workload.dataBefore && quantile(before, (before(from) + before(to)) / 2)
    range.size = Math.round(this.#workload.bytes(this.#phase) * (before(to) - before(from)))
    range.middleKey = keyAt(middle && range.size > 0 ? middle : (from + to) / 2)
    return demandsOf(this.#streams, from, to)
  }
}

const decoder = new TextDecoder()
