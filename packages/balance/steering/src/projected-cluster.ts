/** A copy of a landscape on which commands take effect at once and always succeed. */
import { hostId, parseRangeId, type RangeId, rangeId, type StoreId, storeId, term } from '@base-kv/base/internal'
import {
  type ClusterConfig,
  type Command,
  type Landscape,
  landscapeOf,
  LATEST_LEVEL,
  type LoadHistory,
  loadHistoryOf,
  loadStatistics,
  PLACEMENT_VERSION,
  type RangeDescriptor,
  type RangeStatistics,
  scaledHistory,
  type StoreDescriptor,
  summedHistory,
} from '@base-kv/landscape/internal'
import { rangeUsage, type RangeWork } from '@base-kv/runtime/internal'

export class ProjectedCluster {
  readonly #original: Landscape
  readonly #stores: Map<StoreId, StoreDescriptor>
  readonly #ranges = new Map<RangeId, RangeDescriptor>()
  #created = 0

  constructor(landscape: Landscape, lost: ReadonlySet<StoreId>) {
    this.#original = landscape
    this.#stores = new Map(landscape.stores.filter(({ id }) => !lost.has(id)).map((store) => [store.id, store]))
    for (const { range, leader, work } of rangeUsage(landscape).values()) {
      const { config } = range
      // A membership change in progress completes if it still has its quorum.
      const completes = config.nextVoters.length > 0 && this.#hasQuorum(config)
      this.#set({
        ...range,
        ...(work?.isRecorded && { statistics: withHistory(range.statistics, continued(work)) }),
        state: 'Normal',
        leader,
        config: completes ? configOf(config.nextVoters, config.nextLearners) : config,
      })
    }
  }

  /** Adds an empty, healthy node on a machine of its own, in the zone that has the fewest, if zones are in use. */
  addNode(node: string): void {
    const zones = [...this.#stores.values()].flatMap(({ attributes }) => attributes.zone ?? [])
    const size = (zone: string) => zones.filter((other) => other === zone).length
    const [zone] = [...new Set(zones)].sort((a, b) => size(a) - size(b) || (a < b ? -1 : 1))
    const id = storeId(`ffffffff-ffff-4fff-8fff-${String(++this.#created).padStart(12, '0')}`)
    this.#stores.set(id, {
      id,
      host: hostId(id),
      name: this.#original.stores[0]?.name ?? '',
      node,
      address: '',
      attributes: zone === undefined ? {} : { zone },
      leaving: 'no',
      lowSpace: false,
      supportedLevel: LATEST_LEVEL,
      statistics: {
        'cpu.usage': 0,
        'disk.free': 0,
        'disk.total': 0,
        'disk.stalledMs': 0,
        'disk.syncMs': 0,
        'placement.version': PLACEMENT_VERSION,
      },
      hlc: 0n,
      ranges: [],
    })
  }

  withoutQuorum(): RangeDescriptor[] {
    return [...this.#ranges.values()].filter(({ leader }) => leader === null)
  }

  landscape(): Landscape {
    const hosted = new Map([...this.#stores.keys()].map((id) => [id, [] as RangeDescriptor[]]))
    for (const range of this.#ranges.values()) {
      const follower = { ...range, role: 'Follower', progress: [] } as const
      for (const id of membersOf(range.config)) hosted.get(id)?.push(id === range.leader ? range : follower)
    }
    return {
      ...this.#original,
      ...landscapeOf([...this.#stores.values()].map((store) => ({ ...store, ranges: hosted.get(store.id) ?? [] }))),
    }
  }

  /** @returns the bytes that the command copies; null if it does not apply */
  apply(command: Command): number | null {
    const range = this.#ranges.get(command.range)
    if (range === undefined || range.leader !== command.store) return null
    const { ver, boundary, statistics } = range
    switch (command.kind) {
      case 'transferLeader':
        this.#set({ ...range, leader: command.target, term: term(range.term + 1) })
        return 0
      case 'changeReplicas': {
        const config = configOf(command.voters, command.learners)
        this.#set({ ...range, config, ver: { ...ver, low: ver.low + 1 } })
        return this.#copy(range, config)
      }
      case 'split': {
        const half = halfOf(range)
        const id = rangeId(parseRangeId(range.id)?.epoch ?? 0n, 2n ** 63n - BigInt(++this.#created))
        this.#set({ ...half, boundary: { ...boundary, end: command.key } })
        this.#set({ ...half, id, boundary: { ...boundary, start: command.key } })
        return 0
      }
      case 'merge': {
        const right = this.#ranges.get(command.right.range)
        if (right === undefined) return null
        const sum = (of: 'dataSize' | 'keys') => (statistics[of] ?? 0) + (right.statistics[of] ?? 0)
        const histories = [statistics, right.statistics].flatMap((one) => loadHistoryOf(one) ?? [])
        this.#ranges.delete(right.id)
        this.#set({
          ...range,
          ver: { high: Math.max(ver.high, right.ver.high) + 1, low: 0 },
          boundary: { ...boundary, end: right.boundary.end },
          statistics: {
            dataSize: sum('dataSize'),
            keys: sum('keys'),
            ...(histories.length > 0 && loadStatistics(summedHistory(histories))),
          },
        })
        return this.#copy(right, range.config)
      }
    }
  }

  /** Charges the new members' disks. @returns the bytes copied */
  #copy({ config, statistics: { dataSize = 0 } }: RangeDescriptor, next: ClusterConfig): number {
    const added = membersOf(next).filter((id) => !membersOf(config).includes(id))
    for (const store of added.flatMap((id) => this.#stores.get(id) ?? [])) {
      const free = Math.max(0, store.statistics['disk.free'] - dataSize)
      this.#stores.set(store.id, { ...store, statistics: { ...store.statistics, 'disk.free': free } })
    }
    return dataSize * added.length
  }

  /** Stores a range with all live members caught up, and elects a leader if it needs one. */
  #set(range: RangeDescriptor): void {
    const live = range.config.voters.filter((id) => this.#stores.has(id))
    const leader = this.#hasQuorum(range.config) ? (live.find((id) => id === range.leader) ?? live[0] ?? null) : null
    const progress = membersOf(range.config)
      .filter((store) => this.#stores.has(store))
      .map((store) => ({ store, match: range.lastIndex, state: 'replicate', silentMs: 0 }) as const)
    this.#ranges.set(range.id, { ...range, role: 'Leader', damage: '', leader, progress, lags: [] })
  }

  #hasQuorum({ voters, nextVoters }: ClusterConfig): boolean {
    const hasMajority = (ids: readonly StoreId[]) => 2 * ids.filter((id) => this.#stores.has(id)).length > ids.length
    return hasMajority(voters) && (nextVoters.length === 0 || hasMajority(nextVoters))
  }
}

const configOf = (voters: readonly StoreId[], learners: readonly StoreId[]): ClusterConfig => ({
  voters,
  learners,
  nextVoters: [],
  nextLearners: [],
})
const membersOf = ({ voters, learners }: ClusterConfig): StoreId[] => [...voters, ...learners]

/** The time scales that catch up with the load while the balancers work. */
const SHORT_SCALES = 3

/** The history after the load has stayed as it is for a while. Load that comes in bursts continues at its mean. */
function continued({ reads, writes, sustainedReads, sustainedWrites, history }: RangeWork): LoadHistory {
  const isSteady = 2 * (sustainedReads + sustainedWrites) > reads + writes
  const at = (current: number, means: readonly number[]): number[] =>
    means.map((mean, scale) => (scale >= SHORT_SCALES ? mean : isSteady ? current : (means[1] as number)))
  return { reads: at(reads, history.reads), writes: at(writes, history.writes) }
}

const withHistory = (
  { dataSize, walSize, keys, sizeEstimated }: RangeStatistics,
  history: LoadHistory,
): RangeStatistics => ({
  ...Object.fromEntries(
    Object.entries({ dataSize, walSize, keys, sizeEstimated }).filter(([, one]) => one !== undefined),
  ),
  ...loadStatistics(history),
})

/** Half the size and load. The halves' own split keys are unknown, so they are not split again. */
function halfOf({ middleKey: _middleKey, ...range }: RangeDescriptor): RangeDescriptor {
  const { dataSize = 0, keys = 0 } = range.statistics
  const history = loadHistoryOf(range.statistics)
  return {
    ...range,
    ver: { high: range.ver.high + 1, low: 0 },
    statistics: {
      dataSize: Math.round(dataSize / 2),
      keys: Math.round(keys / 2),
      ...(history && loadStatistics(scaledHistory(history, 0.5))),
    },
    hints: range.hints.map(({ type, load }) => ({
      type,
      splitKey: null,
      load: {
        ...load,
        reads: load.reads / 2,
        writes: load.writes / 2,
        rate: (load.rate ?? 0) / 2,
        sustainedRate: (load.sustainedRate ?? 0) / 2,
      },
    })),
  }
}
