/** Adds the load history and the inherited load of each range that this node leads to the descriptors that it gossips. */
import type { Clock, RangeId } from '@base-kv/base'
import type { Landscape, SplitHint } from '@base-kv/landscape'
import type { DescribedRange, DescribedStore } from '@base-kv/overlay'
import { LoadRecorder, type RecordedReplica } from '@base-kv/runtime/internal'

export class LoadHistories {
  readonly #recorders: ReadonlyMap<string, LoadRecorder>
  readonly #clock: Clock

  constructor(services: Iterable<string>, clock: Clock) {
    this.#recorders = new Map(Array.from(services, (name) => [name, new LoadRecorder()]))
    this.#clock = clock
  }

  observe(service: string, landscape: Landscape): void {
    this.#recorders.get(service)?.observe(landscape, this.#clock.monotonicMs())
  }

  addTo(store: DescribedStore): DescribedStore {
    const ranges = store.ranges ?? []
    const recorder = this.#recorders.get(store.name ?? '')
    const histories = recorder?.record(ranges.map(replicaOf), this.#clock.monotonicMs())
    if (!recorder || !histories?.size) return store
    return {
      ...store,
      ranges: ranges.map((range) => {
        const history = histories.get(range.id as RangeId)
        if (!history) return range
        const hints = withInherited(range.hints ?? [], recorder.inheritedHints(range.id as RangeId))
        return { ...range, hints, statistics: { ...range.statistics, ...history } }
      }),
    }
  }
}

type Hints = NonNullable<DescribedRange['hints']>

const withInherited = (own: Hints, inherited: readonly SplitHint[]): Hints => [
  ...inherited.map(({ type, load }) => ({ type, load: { ...load } })),
  ...own.filter((hint) => !inherited.some(({ type }) => type === hint.type)),
]

const replicaOf = ({ id, verHigh, startKey, endKey, role, hints }: DescribedRange): RecordedReplica => ({
  id: id as RangeId,
  high: verHigh ?? 0,
  boundary: { start: startKey ?? null, end: endKey ?? null },
  isLeader: role === 'Leader',
  hints: (hints ?? []).map(({ type, load }) => ({ type: type ?? '', load: load ?? {} })),
})
