/** Loads the ranges of one service from a backup into an empty store. Every voter of a range ends with the same state. */
import {
  assert,
  compareStarts,
  KvError,
  logIndex,
  parseRangeId,
  type RangeId,
  rangeId,
  replicaId,
  type StoreId,
  term,
} from '@base-kv/base'
import { SERVING_LEVEL } from '@base-kv/landscape'
import { initialConfig } from '@base-kv/raft'
import {
  decodeState,
  DetachedRecords,
  emptyRequestTable,
  encodeState,
  firstState,
  type ReplicatedState,
  type SnapshotPart,
} from '@base-kv/range'
import { emptySnapshot, type Pair, type PairMeta, type SnapshotLoad, type Storage } from '@base-kv/storage'
import { readRangeFile } from './backup-directory.ts'
import { gapsBetween } from './key-gaps.ts'
import type { RangeEntry } from './manifest.ts'
import type { Progress } from './range-checker.ts'

/** The log of a restored range begins after this position, as that of any new range does. */
const START = { index: logIndex(1), term: term(1) }
/** Chunks that share a sync. */
const WRITES_IN_FLIGHT_MAX = 8

interface RangePlan {
  /** The service records to keep. */
  readonly local: readonly Pair[]
  /** Changes to the range's keys; a null value deletes. */
  readonly writes: readonly {
    readonly key: Uint8Array
    readonly value: Uint8Array | null
    readonly meta?: PairMeta | undefined
  }[]
}

/** Settles what was in flight at the instant of the backup, from the service records of all ranges. Keeps their order. */
export type RestorePlanner = (ranges: readonly { readonly local: readonly Pair[] }[]) => readonly RangePlan[]

interface ServiceOptions {
  /** A new epoch, which keeps the nodes and clients of the original cluster out. */
  readonly epoch: bigint
  /** Above every revision and request position that the original cluster has issued. */
  readonly floor: number
  /** Absent: the service records are kept as they are. */
  readonly plan?: RestorePlanner | undefined
}

interface RestoreOptions extends ServiceOptions {
  readonly directory: string
  readonly ranges: readonly RangeEntry[]
  readonly progress: Progress
}

interface RestoredRange {
  readonly id: RangeId
  readonly voters: readonly StoreId[]
  readonly state: ReplicatedState
  readonly local: Pair[]
  /** Null if this store is not a voter. The range's service records still count, since they decide transactions. */
  readonly load: SnapshotLoad | null
}

/**
 * Restores from a directory, with this store as the only voter. See `StoreRestore`.
 * @throws KvError
 */
export async function restoreStore(storage: Storage, options: RestoreOptions): Promise<void> {
  const { directory, ranges, progress } = options
  const restore = new StoreRestore(storage, options)
  const voters = [storage.identity.store]
  for (const entry of ranges)
    for await (const part of readRangeFile(directory, entry, progress)) await restore.add(entry.id, voters, part)
  await restore.finish({ voters, level: SERVING_LEVEL })
}

/** The service's records among pairs of a `local` key space. They are copies, because each would keep its whole chunk in memory. */
export const copyServiceRecords = (pairs: readonly Pair[]): Pair[] =>
  new DetachedRecords(pairs).pairs().map(([key, value]) => [key, Buffer.from(value)])

/** After a failure the store is incomplete, and must be deleted. */
export class StoreRestore {
  readonly #storage: Storage
  readonly #options: ServiceOptions
  /** By their IDs in the backup. */
  readonly #ranges = new Map<RangeId, RestoredRange>()
  readonly #writes: Promise<void>[] = []

  constructor(storage: Storage, options: ServiceOptions) {
    this.#storage = storage
    this.#options = options
  }

  /** The highest feature level among the ranges so far, and at least the serving level. */
  get level(): number {
    return [...this.#ranges.values()].reduce((level, { state }) => Math.max(level, state.level), SERVING_LEVEL)
  }

  /**
   * Call it with every part of every range of the service, one call at a time.
   * @throws KvError
   */
  async add(savedId: RangeId, voters: readonly StoreId[], part: SnapshotPart): Promise<void> {
    if ('state' in part) {
      const saved = parseRangeId(savedId)
      assert(saved, 'a backup has valid range IDs')
      const id = rangeId(this.#options.epoch, saved.id)
      this.#ranges.set(savedId, await this.#begin(id, voters, decodeState(part.state)))
      // The level decides whether large values go to value files.
      return this.#storage.enableLevel(this.level)
    }
    const range = this.#ranges.get(savedId)
    assert(range, 'a range begins with its header')
    if (part.space === 'local') range.local.push(...copyServiceRecords(part.pairs))
    else if (range.load) {
      if (this.#writes.length === WRITES_IN_FLIGHT_MAX) await this.#writes.shift()
      const write = range.load.add('user', part.pairs)
      // A failure surfaces when the write is awaited.
      write.catch(() => {})
      this.#writes.push(write)
    }
  }

  /**
   * Installs the ranges. Keys that the backup lacks get empty ones, with these voters; `level` applies if that is all keys.
   * Durable when resolved.
   * @throws KvError
   */
  async finish(empty: { readonly voters: readonly StoreId[]; readonly level: number }): Promise<void> {
    const storage = this.#storage
    await Promise.all(this.#writes)
    const ranges = [...this.#ranges.values()].sort((a, b) =>
      compareStarts(a.state.boundary.start, b.state.boundary.start),
    )
    const gaps = gapsBetween(ranges.map(({ state }) => state.boundary))
    if (gaps === null) throw new KvError('Corrupt', 'the ranges of the backup overlap')
    await storage.enableLevel(ranges.length > 0 ? this.level : empty.level)
    const template = ranges[0]?.state ?? { ...firstState(initialConfig(empty.voters)), level: empty.level }
    for (const boundary of gaps)
      ranges.push(await this.#begin(this.#unusedId(ranges), empty.voters, { ...template, confirmed: true, boundary }))
    const plans = this.#options.plan?.(ranges)
    for (const [index, range] of ranges.entries())
      if (range.load) await this.#install(range, range.load, plans?.[index] ?? { local: range.local, writes: [] })
    await storage.data.flushNow()
  }

  #unusedId(ranges: readonly RestoredRange[]): RangeId {
    for (let number = 0n; ; number++) {
      const id = rangeId(this.#options.epoch, number)
      if (ranges.every((range) => range.id !== id)) return id
    }
  }

  async #begin(id: RangeId, voters: readonly StoreId[], state: ReplicatedState): Promise<RestoredRange> {
    const storage = this.#storage
    if (!voters.includes(storage.identity.store)) return { id, voters, state, local: [], load: null }
    const hardState = { term: START.term, vote: null, commit: logIndex(0) }
    await storage.createReplica(id, { replica: replicaId(1), hardState, snapshot: emptySnapshot, data: null })
    return { id, voters, state, local: [], load: await storage.data.beginLoad(id) }
  }

  async #install(
    { id, voters, state: saved }: RestoredRange,
    load: SnapshotLoad,
    { local, writes }: RangePlan,
  ): Promise<void> {
    const storage = this.#storage
    const { floor } = this.#options
    const config = initialConfig(voters)
    const state = encodeState({
      ...saved,
      config,
      state: 'Normal',
      merge: null,
      repair: null,
      replicasDiffer: false,
      // A backup has no log that would have to be applied at its own level.
      level: Math.max(saved.level, SERVING_LEVEL),
      floor: Math.max(saved.floor, floor),
    })
    const record = { boundary: saved.boundary, applied: START, state }
    await storage.install(id, { snapshot: { ...START, config }, load, record })
    if (!storage.data.hasRoom) await storage.data.whenRoom()
    const data = storage.data.range(id)
    for (const [key, value] of [emptyRequestTable(floor), ...local]) data.put('local', key, value)
    for (const { key, value, meta } of writes) {
      if (value === null) data.delete('user', key)
      else data.put('user', key, value, meta)
    }
    data.setApplied(START)
  }
}
