/** Samples one node's view of the cluster. Sampling does no I/O, and reuses the placement while the view is unchanged. */
import { type Clock, KvError } from '@base-kv/base'
import { surveyServices } from '@base-kv/health'
import type { ReplicaDescriptor } from '@base-kv/landscape'
import { type ClusterEvent, eventsBetween } from './events.ts'
import { HEAT_INTERVAL_MS, HeatLog, type HeatMap } from './heat.ts'
import { LeaderChanges } from './leader-changes.ts'
import { type NodeResources, type ProcessUsage, resourcesOf } from './node-resources.ts'
import { Outages, type Stretch, withGaps } from './outages.ts'
import { place, type Placement, type PlacementSource } from './placement.ts'
import { type RequestCounts, type Traffic, TrafficLog, type TrafficReport } from './traffic.ts'

export const SAMPLE_INTERVAL_MS = 1_000
const EVENTS_MAX = 500
/** With more ranges, the placement is rebuilt only for each heat map column, and on request. */
const FREQUENT_RANGES_MAX = 200

export interface HistoryDeps {
  readonly clock: Clock
  /** Must return the same object for as long as nothing changes. */
  source(): PlacementSource
  /** The live stores, with current statistics. Those in `source` may be old. */
  stores(): PlacementSource['stores']
  usage(): Partial<ProcessUsage>
  /** Requests that this node has answered since it started. */
  requests(service: string): RequestCounts | undefined
  /** This node's replicas, now. */
  replicas(service: string): readonly Pick<ReplicaDescriptor, 'id' | 'commit' | 'progress'>[]
}

export interface ReplicaLag {
  readonly range: string
  readonly store: string
  /** Committed entries that the replica has not acknowledged. */
  readonly entries: number
  readonly state: 'probe' | 'replicate' | 'snapshot'
}

interface ServiceHistory {
  readonly placement: Placement
  readonly stretches: readonly Stretch[]
  events: readonly ClusterEvent[]
  readonly leaders: LeaderChanges
  readonly outages: Outages
  readonly heat: HeatLog
  readonly traffic: TrafficLog
}

/** Methods that take a service throw KvError TryLater until one of its stores has been seen. */
export class History {
  readonly #host: string
  readonly #deps: HistoryDeps
  #services = new Map<string, ServiceHistory>()
  #source: PlacementSource | undefined
  #version = 0
  #columnMs = Number.NaN

  constructor({ host }: { readonly host: string }, deps: HistoryDeps) {
    this.#host = host
    this.#deps = deps
  }

  /** Call it every `SAMPLE_INTERVAL_MS`. */
  sample(): void {
    const nowMs = this.#deps.clock.wallMs()
    const columnMs = nowMs - (nowMs % HEAT_INTERVAL_MS)
    const startsColumn = columnMs !== this.#columnMs
    this.#columnMs = columnMs
    const ranges = [...this.#services.values()].reduce((sum, { placement }) => sum + placement.ranges.length, 0)
    const isPending = [...this.#services.values()].some(({ leaders }) => leaders.isPending)
    const refreshes = startsColumn || isPending || ranges <= FREQUENT_RANGES_MAX
    if (refreshes) this.#refresh()
    for (const [service, history] of this.#services) {
      const { placement, stretches, leaders, outages, heat, traffic } = history
      if (leaders.isPending) this.#recordEvents(service, history, placement, nowMs)
      traffic.record(nowMs, this.#deps.requests(service))
      if (startsColumn) heat.record(columnMs, stretches)
      if (refreshes)
        heat.markUnavailable(outages.observe(stretches, () => this.#deps.stores().some(({ starting }) => starting)))
    }
  }

  /** Includes services whose stores are all down. */
  knows(service: string): boolean {
    if (!this.#services.has(service)) this.#refresh()
    return this.#services.has(service)
  }

  placement(service: string): Placement & { readonly version: string; readonly servedBy: string | null } {
    this.#refresh()
    const servedBy = this.#source?.stores.find(({ hostId }) => hostId === this.#host)?.node ?? null
    return { version: `${this.#host}.${this.#version}`, servedBy, ...this.#of(service).placement }
  }

  /** Oldest first. */
  events(service: string): readonly ClusterEvent[] {
    return this.#of(service).events
  }

  heat(service: string): HeatMap {
    return this.#of(service).heat.read()
  }

  traffic(service: string, fetchOthers: (sinceMs: number) => Promise<readonly TrafficReport[]>): Promise<Traffic> {
    return this.#of(service).traffic.read(this.#deps.clock.wallMs(), fetchOthers)
  }

  trafficReport(service: string, sinceMs: number): TrafficReport {
    return this.#of(service).traffic.report(sinceMs)
  }

  /** The live nodes of a service. Only this one has its uptime and memory. */
  resources(service: string): NodeResources[] {
    return this.#deps
      .stores()
      .filter(({ name }) => name === service)
      .map((store) => ({ ...resourcesOf(store), ...(store.hostId === this.#host && this.#deps.usage()) }))
  }

  /** The lagging replicas of the ranges that this node leads. Gossiped indexes are too coarse to subtract. */
  lag(service: string): ReplicaLag[] {
    return this.#deps
      .replicas(service)
      .flatMap(({ id, commit, progress }) =>
        progress.flatMap(({ store, match, state }) =>
          match < commit ? { range: id, store, entries: commit - match, state } : [],
        ),
      )
  }

  #refresh(): void {
    const source = this.#deps.source()
    if (source === this.#source) return
    const nowMs = this.#deps.clock.wallMs()
    const services = new Map<string, ServiceHistory>()
    for (const survey of surveyServices(source)) {
      const old = this.#services.get(survey.name)
      const placement = place(survey, source, old?.placement)
      const history: ServiceHistory = {
        placement,
        stretches: withGaps(placement.ranges),
        events: old?.events ?? [],
        leaders: old?.leaders ?? new LeaderChanges(),
        outages: old?.outages ?? new Outages(),
        heat: old?.heat ?? new HeatLog(),
        traffic: old?.traffic ?? new TrafficLog(this.#host, nowMs),
      }
      this.#recordEvents(survey.name, history, old?.placement ?? placement, nowMs, source)
      services.set(survey.name, history)
    }
    this.#services = services
    this.#source = source
    this.#version++
  }

  #recordEvents(
    service: string,
    history: ServiceHistory,
    before: Placement,
    nowMs: number,
    source = this.#source,
  ): void {
    const { placement, leaders, events } = history
    const changes = leaders.observe(placement, source ?? { stores: [] }, nowMs)
    const departing = new Set([
      ...(this.#source?.stores.flatMap(({ id, leaving }) => (id && leaving === 'forGood' ? id : [])) ?? []),
      ...(source?.landscapes.get(service)?.retired ?? []),
    ])
    history.events = [...events, ...eventsBetween(before, placement, changes, nowMs, departing)].slice(-EVENTS_MAX)
  }

  #of(service: string): ServiceHistory {
    const history = this.#services.get(service)
    if (history) return history
    throw new KvError('TryLater', `no store of ${service} has reported yet`)
  }
}
