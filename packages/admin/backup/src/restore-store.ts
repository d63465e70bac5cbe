/** Loads the ranges of one service from a backup into an empty store, which becomes their only voter. */
import {
  assert,
  type Boundary,
  KvError,
  logIndex,
  parseRangeId,
  type RangeId,
  rangeId,
  replicaId,
  term,
} from '@base-kv/base/internal'
import { FIRST_LEVEL } from '@base-kv/landscape/internal'
import { initialConfig } from '@base-kv/raft/internal'
import {
  decodeState,
  DetachedRecords,
  emptyRequestTable,
  encodeState,
  firstState,
  type ReplicatedState,
} from '@base-kv/range/internal'
import { emptySnapshot, type Pair, type PairMeta, type Storage } from '@base-kv/storage/internal'
import { gapsBetween } from './key-gaps.ts'
import type { RangeEntry } from './manifest.ts'
import { type Progress, readRangeFile } from './range-file.ts'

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

interface RestoreOptions {
  readonly directory: string
  readonly ranges: readonly RangeEntry[]
  /** A new epoch, which keeps the nodes and clients of the original cluster out. */
  readonly epoch: bigint
  /** Above every revision and request position that the original cluster has issued. */
  readonly floor: number
  /** The feature level of a service that has no range in the backup. */
  readonly level?: number
  /** Absent: the service records are kept as they are. */
  readonly plan?: RestorePlanner | undefined
  readonly progress: Progress
}

interface LoadedRange {
  readonly id: RangeId
  readonly state: ReplicatedState
  readonly local: Pair[]
}

/**
 * Keys that the backup lacks get empty ranges. Durable when resolved. On failure the store is incomplete and must be deleted.
 * @throws KvError
 */
export async function restoreStore(storage: Storage, options: RestoreOptions): Promise<void> {
  const loaded: LoadedRange[] = []
  for (const entry of options.ranges) loaded.push(await loadRange(storage, entry, options))
  const gaps = gapsBetween(loaded.map(({ state }) => state.boundary))
  if (gaps === null) throw new KvError('Corrupt', 'the ranges of the backup overlap')
  for (const boundary of gaps) loaded.push(await createEmptyRange(storage, boundary, loaded, options))
  const plans = options.plan?.(loaded)
  for (const [index, range] of loaded.entries()) {
    const { local, writes } = plans?.[index] ?? { local: range.local, writes: [] }
    if (!storage.data.hasRoom) await storage.data.whenRoom()
    const data = storage.data.range(range.id)
    for (const [key, value] of [emptyRequestTable(options.floor), ...local]) data.put('local', key, value)
    for (const { key, value, meta } of writes) {
      if (value === null) data.delete('user', key)
      else data.put('user', key, value, meta)
    }
    data.setApplied(START)
  }
  await storage.data.flushNow()
}

async function createEmptyRange(
  storage: Storage,
  boundary: Boundary,
  others: readonly LoadedRange[],
  { epoch, floor, level = FIRST_LEVEL }: RestoreOptions,
): Promise<LoadedRange> {
  let number = 0n
  while (others.some(({ id }) => id === rangeId(epoch, number))) number++
  const id = rangeId(epoch, number)
  const template = others[0]?.state ?? { ...firstState(initialConfig([storage.identity.store])), level }
  const state = { ...template, confirmed: true, boundary }
  await install(storage, { id, saved: state, floor, load: await beginLoad(storage, id) })
  return { id, state, local: [] }
}

type Load = Awaited<ReturnType<Storage['data']['beginLoad']>>

async function beginLoad(storage: Storage, id: RangeId): Promise<Load> {
  const hardState = { term: START.term, vote: null, commit: logIndex(0) }
  await storage.createReplica(id, { replica: replicaId(1), hardState, snapshot: emptySnapshot, data: null })
  return storage.data.beginLoad(id)
}

/** Installs the range's keys. */
async function loadRange(
  storage: Storage,
  entry: RangeEntry,
  { directory, epoch, floor, progress }: RestoreOptions,
): Promise<LoadedRange> {
  const original = parseRangeId(entry.id)
  assert(original, 'the manifest has valid range IDs')
  const id = rangeId(epoch, original.id)
  const load = await beginLoad(storage, id)
  const local: Pair[] = []
  const writes: Promise<void>[] = []
  let saved: ReplicatedState | undefined
  for await (const part of readRangeFile(directory, entry, progress)) {
    if ('state' in part) saved = decodeState(part.state)
    // Copy the values, or each would keep its whole chunk in memory.
    else if (part.space === 'local')
      for (const [key, value] of new DetachedRecords(part.pairs).pairs()) local.push([key, Buffer.from(value)])
    else {
      if (writes.length === WRITES_IN_FLIGHT_MAX) await writes.shift()
      const write = load.add('user', part.pairs)
      // A failure surfaces when the write is awaited.
      write.catch(() => {})
      writes.push(write)
    }
  }
  await Promise.all(writes)
  if (!saved) throw new KvError('Corrupt', `${entry.file} has no range state`)
  await install(storage, { id, saved, floor, load })
  return { id, state: saved, local }
}

async function install(
  storage: Storage,
  { id, saved, floor, load }: { id: RangeId; saved: ReplicatedState; floor: number; load: Load },
): Promise<void> {
  const config = initialConfig([storage.identity.store])
  const state = encodeState({
    ...saved,
    config,
    state: 'Normal',
    merge: null,
    repair: null,
    replicasDiffer: false,
    floor: saved.level > FIRST_LEVEL ? Math.max(saved.floor, floor) : saved.floor,
  })
  await storage.enableLevel(saved.level)
  await storage.install(id, {
    snapshot: { ...START, config },
    load,
    record: { boundary: saved.boundary, applied: START, state },
  })
}
