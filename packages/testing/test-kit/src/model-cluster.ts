/**
 * A model of a cluster as balancers see it, in which commands execute immediately. It is healthy by default: stores have space
 * and no member lags. Stores and ranges are numbers, and their IDs sort in the same order.
 */
import { hostId, logIndex, type RangeId, rangeId, type StoreId, storeId, term, wholeKeySpace } from '@base-kv/base'
import {
  type ChangeReplicas,
  type Command,
  impairmentLimits,
  type Landscape,
  landscapeOf,
  type Leaving,
  MACHINE_ATTRIBUTE,
  type MergeRanges,
  noLoad,
  type RangeDescriptor,
  type RangeStatistics,
  type RangeVersion,
  SERVING_LEVEL,
  type SplitHint,
  type SplitLoad,
  type SplitRange,
  type StoreDescriptor,
} from '@base-kv/landscape'

const storeIds: StoreId[] = []
const rangeIds: RangeId[] = []

export const modelStore = (n: number): StoreId =>
  (storeIds[n] ??= storeId(`00000000-0000-4000-8000-${String(n).padStart(12, '0')}`))
export const modelStoreNumber = (id: StoreId): number => Number(id.slice(-12))

/** Steady, evenly spread writes at `rate` keys per second. */
export const modelLoad = (rate: number, splitKey = '', changed: Partial<SplitLoad> = {}): SplitHint => ({
  type: 'kv_io_mutation',
  load: { ...noLoad, writes: 5 * rate, keys: 128, rate, sustainedRate: rate, splitShare: 0.5, ...changed },
  splitKey: key(splitKey),
})

export interface ModelMembers {
  voters: number[]
  learners: number[]
}

export interface ModelRange extends ModelMembers {
  readonly id: number
  /** 0 if the range has no quorum. */
  leader: number
  /** Low and high half of its version. */
  ver: number
  high: number
  /** The low half of the version that it reports, if that is stale. */
  shownVer: number | null
  term: number
  /** The target of the membership change in progress, or null. */
  next: ModelMembers | null
  /** The target that the leader of that term publishes, from the start of its change. */
  target?: (ModelMembers & { readonly term: number }) | undefined
  /** The learners that do not have the data yet. */
  copying?: readonly number[] | undefined
  hints: SplitHint[]
  size: number
  /** What its leader reports besides the size. */
  statistics?: RangeStatistics | undefined
  middleKey?: string
  /** Whether its replicas have diverged. */
  differ?: boolean
  level?: number
  /** Commands for this range never take effect. */
  isStuck?: boolean
  /** Boundary, as keys of text; '' is open. */
  start: string
  end: string
}

export interface ModelStore {
  zone?: string
  machine?: string
  cpu: number
  stalledMs: number
  free: number
  diskBytes?: number
  /** The setting `storage.diskFreePercentMin`, if it is not the default. */
  freePercentMin?: number
  delayMs?: number
  /** The statistics `calls.load` and `reads.checks`. */
  callLoad?: number
  readChecks?: number
  /** Relative to a usual node. */
  speed?: number
  lowSpace: boolean
  /** Counts the restarts of its node. */
  run: number
  leaving: Leaving
  home?: boolean
  /** The store is alive, but no new replica reaches it. */
  isDeaf: boolean
}

const EMPTY_REPLICA: Partial<ModelRange> = {
  voters: [],
  learners: [],
  next: null,
  high: 0,
  ver: 0,
  shownVer: null,
  size: 0,
}

export class ModelCluster {
  /** The live stores. */
  readonly stores = new Map<number, ModelStore>()
  readonly ranges: ModelRange[] = []
  /** Lagging members, as `range/store`. */
  readonly behind = new Set<string>()
  /** Replicas that a live store does not have: `range/store`. */
  readonly lost = new Set<string>()
  nowMs = 1_000_000
  readonly #runs = new Map<number, number>()
  #nextRange = 1

  constructor(stores: number) {
    for (let n = 1; n <= stores; n++) this.addStore(n)
  }

  /** Adds a new or returning store. */
  addStore(n: number, zone?: string): void {
    const run = (this.#runs.get(n) ?? 0) + 1
    this.#runs.set(n, run)
    this.stores.set(n, {
      cpu: 0.1,
      stalledMs: 0,
      free: 1,
      lowSpace: false,
      run,
      leaving: 'no',
      isDeaf: false,
      ...(zone ? { zone } : {}),
    })
    for (const range of this.ranges) if (range.leader === 0 && range.voters.includes(n)) this.elect(range)
  }

  /** Whether there has ever been such a store. */
  hasKnown(n: number): boolean {
    return this.#runs.has(n)
  }

  /** Adds ranges of equal width. The first voter of each leads. */
  addRanges(count: number, members: (i: number) => number[], learners: (i: number) => number[] = () => []): void {
    const edge = (i: number) => (i === 0 || i === count ? '' : String(i).padStart(6, '0'))
    for (let i = 0; i < count; i++) {
      const voters = members(i)
      this.ranges.push({
        id: this.#nextRange++,
        leader: voters[0] as number,
        voters,
        learners: learners(i),
        next: null,
        ver: 0,
        high: 1,
        shownVer: null,
        term: 1,
        hints: [],
        size: 0,
        start: edge(i),
        end: edge(i + 1),
      })
    }
  }

  range(id: number): ModelRange {
    const range = this.ranges.find((one) => one.id === id)
    if (range === undefined) throw new Error(`no range ${id}`)
    return range
  }

  /** Kills a store. Other voters take over its ranges, and a leader without a quorum steps down. */
  kill(n: number): void {
    this.stores.delete(n)
    for (const range of this.ranges) {
      if (range.leader === n || (range.voters.includes(n) && !this.#hasMajority(range))) this.elect(range)
    }
  }

  /** The first live voter leads, if a majority is alive. */
  elect(range: ModelRange): void {
    range.leader = this.#hasMajority(range) ? (range.voters.find((n) => this.stores.has(n)) as number) : 0
    range.term++
  }

  healthyVoters({ voters }: ModelRange): number {
    return voters.filter((n) => this.stores.has(n)).length
  }

  landscape(): Landscape {
    return landscapeOf([...this.stores.keys()].map((n) => this.describe(n)))
  }

  /** The descriptor of a live store. */
  describe(n: number): StoreDescriptor {
    const one = this.stores.get(n)
    if (one === undefined) throw new Error(`no store ${n} lives`)
    return {
      id: modelStore(n),
      host: hostId(`host-${n}-${one.run}`),
      name: 'kv.store',
      node: `n${n}`,
      address: `127.0.0.1:${7700 + n}`,
      attributes: {
        ...(one.zone === undefined ? {} : { zone: one.zone }),
        ...(one.machine && { [MACHINE_ATTRIBUTE]: one.machine }),
        ...(one.home ? { home: 'yes' } : {}),
      },
      leaving: one.leaving,
      lowSpace: one.lowSpace,
      statistics: {
        'cpu.usage': one.cpu,
        'disk.free': one.free * (one.diskBytes ?? 1e9),
        'disk.total': one.diskBytes ?? 1e9,
        ...(one.freePercentMin !== undefined && { 'disk.freePercentMin': one.freePercentMin }),
        'node.delayMs': one.delayMs ?? 0,
        'disk.stalledMs': one.stalledMs,
        'disk.syncMs': one.stalledMs >= impairmentLimits.lagMs ? one.stalledMs : 0,
        ...(one.speed && { 'cpu.speed': one.speed }),
        ...(one.callLoad && { 'calls.load': one.callLoad }),
        ...(one.readChecks && { 'reads.checks': one.readChecks }),
      },
      hlc: 0n,
      ranges: this.ranges
        .filter((range) => isMember(range, n) && !this.lost.has(`${range.id}/${n}`))
        .map((range) => this.#describeRange(range.copying?.includes(n) ? { ...range, ...EMPTY_REPLICA } : range, n)),
    }
  }

  versionOf(id: RangeId): RangeVersion {
    const range = this.ranges.find((one) => idOf(one) === id)
    if (range === undefined) throw new Error(`no range ${id}`)
    return { high: range.high, low: range.ver }
  }

  /** The command's range, if the version matches and the addressed store leads it. */
  addressed({ range: id, store, ver }: Command): ModelRange | undefined {
    return this.ranges.find(
      (one) => idOf(one) === id && modelStore(one.leader) === store && one.ver === ver.low && one.high === ver.high,
    )
  }

  /**
   * Executes a command as the store layer would.
   * @returns whether it was accepted
   */
  carryOut(command: Command): boolean {
    const range = this.addressed(command)
    if (range === undefined) return false
    switch (command.kind) {
      case 'transferLeader': {
        const target = modelStoreNumber(command.target)
        if (!range.voters.includes(target) || !this.stores.has(target)) return false
        range.leader = target
        range.term++
        return true
      }
      case 'changeReplicas':
        return this.#changeReplicas(range, command)
      case 'split':
        return this.#split(range, command)
      case 'merge':
        return this.#merge(range, command)
    }
  }

  #changeReplicas(range: ModelRange, command: ChangeReplicas): boolean {
    const voters = command.voters.map(modelStoreNumber)
    const learners = command.learners.map(modelStoreNumber)
    if (voters.length === 0 || voters.some((n) => learners.includes(n))) return false
    Object.assign(range, { voters, learners, ver: range.ver + 1 })
    for (const key of this.lost) if (key.startsWith(`${range.id}/`)) this.lost.delete(key)
    if (!voters.includes(range.leader)) this.elect(range)
    return true
  }

  #split(range: ModelRange, { key }: SplitRange): boolean {
    const start = new TextDecoder().decode(key)
    const right = {
      ...range,
      id: this.#nextRange++,
      high: range.high + 1,
      ver: 0,
      start,
      hints: [],
      copying: undefined,
    }
    Object.assign(range, { high: right.high, ver: 0, end: start, hints: [] })
    this.ranges.splice(this.ranges.indexOf(range) + 1, 0, right)
    return true
  }

  #merge(range: ModelRange, { right: { range: id, ver } }: MergeRanges): boolean {
    const right = this.ranges.find((one) => idOf(one) === id)
    if (right === undefined || right.ver !== ver.low || right.high !== ver.high) return false
    Object.assign(range, { high: Math.max(range.high, right.high) + 1, ver: 0, end: right.end })
    this.ranges.splice(this.ranges.indexOf(right), 1)
    return true
  }

  #hasMajority(range: ModelRange): boolean {
    return 2 * this.healthyVoters(range) > range.voters.length
  }

  #describeRange(range: ModelRange, n: number): RangeDescriptor {
    const isLeader = range.leader === n
    const { next } = range
    const target = isLeader && range.target?.term === range.term && range.target
    return {
      id: idOf(range),
      ver: { high: range.high, low: range.shownVer ?? range.ver },
      boundary: { ...wholeKeySpace, start: key(range.start), end: key(range.end) },
      state: next === null ? 'Normal' : 'ConfigChanging',
      role: isLeader ? 'Leader' : 'Follower',
      config: {
        voters: range.voters.map(modelStore),
        learners: range.learners.map(modelStore),
        nextVoters: next?.voters.map(modelStore) ?? [],
        nextLearners: next?.learners.map(modelStore) ?? [],
      },
      ...(target && { target: { voters: target.voters.map(modelStore), learners: target.learners.map(modelStore) } }),
      term: term(range.term),
      leader: range.leader === 0 ? null : modelStore(range.leader),
      commit: logIndex(100),
      applied: logIndex(100),
      flushed: logIndex(100),
      lastIndex: logIndex(100),
      lastTerm: term(1),
      snapshotIndex: logIndex(1),
      requestPosition: 0,
      progress: isLeader ? [...range.voters, ...range.learners].map((member) => this.#progress(range, member)) : [],
      fact: new Uint8Array(),
      hints: isLeader ? range.hints : [],
      replicasDiffer: range.differ ?? false,
      damage: '',
      statistics:
        isLeader && range.statistics ? { dataSize: range.size, ...range.statistics } : { dataSize: range.size },
      level: range.level ?? SERVING_LEVEL,
      ...(range.middleKey && { middleKey: new TextEncoder().encode(range.middleKey) }),
      hlc: 0n,
    }
  }

  #progress({ id }: ModelRange, member: number) {
    const isUp = this.stores.has(member) && !this.behind.has(`${id}/${member}`) && !this.lost.has(`${id}/${member}`)
    return {
      store: modelStore(member),
      match: logIndex(isUp ? 100 : 1),
      state: isUp ? ('replicate' as const) : ('probe' as const),
      silentMs: this.stores.has(member) ? 0 : 60_000,
    }
  }
}

/** The number of ranges that each live store leads. */
export const leaderCounts = ({ stores, ranges }: ModelCluster): number[] =>
  [...stores.keys()].map((n) => ranges.filter(({ leader }) => leader === n).length)
export const voterCounts = ({ stores, ranges }: ModelCluster): number[] =>
  [...stores.keys()].map((n) => ranges.filter(({ voters }) => voters.includes(n)).length)

export const spread = (counts: readonly number[]): number => Math.max(...counts) - Math.min(...counts)

const isMember = ({ voters, learners, next }: ModelRange, n: number): boolean =>
  voters.includes(n) || learners.includes(n) || next?.voters.includes(n) === true

const idOf = ({ id }: ModelRange): RangeId => (rangeIds[id] ??= rangeId(1n, BigInt(id)))

const key = (text: string): Uint8Array | null => (text === '' ? null : new TextEncoder().encode(text))
