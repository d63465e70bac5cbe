/**
 * Decodes store descriptors. They may come from another release or be forged, so missing fields get defaults and
 * invalid parts are dropped.
 */
import { hostId, logIndex, parseRangeId, parseStoreId, type RangeId, type StoreId, term } from '@base-kv/base'
import {
  type ClusterConfig,
  type Leaving,
  type MemberLag,
  type MemberProgress,
  noLoad,
  type RangeDescriptor,
  type RangeRole,
  type RangeState,
  type SplitHint,
  type SplitHintType,
  type StoreDescriptor,
} from '@base-kv/landscape'
import type { v1 } from '@base-kv/protocol'

// Gossip reuses the objects of unchanged descriptors, so each is decoded only once.
const storesRead = new WeakMap<v1.StoreDescriptor.$Properties, StoreDescriptor | null>()
const rangesRead = new WeakMap<v1.RangeDescriptor.$Properties, RangeDescriptor | null>()

/**
 * @param wire must not be modified afterwards
 * @returns undefined if it is not a valid store descriptor
 */
export const storeFromWire = (wire: v1.StoreDescriptor.$Properties): StoreDescriptor | undefined =>
  once(storesRead, wire, readStore)

function once<Wire extends object, T>(read: WeakMap<Wire, T | null>, wire: Wire, how: (wire: Wire) => T | undefined) {
  let found = read.get(wire)
  if (found === undefined) read.set(wire, (found = how(wire) ?? null))
  return found ?? undefined
}

function readStore(wire: v1.StoreDescriptor.$Properties): StoreDescriptor | undefined {
  const id = parseStoreId(wire.id ?? '')
  const { hostId: host, name, address } = wire
  if (!id || !host || host.length > HOST_LENGTH_MAX || !name || !address) return undefined
  return {
    id,
    host: hostId(host),
    name,
    node: wire.node ?? '',
    address,
    attributes: wire.attributes ?? {},
    leaving: leavings.get(wire.leaving ?? '') ?? 'no',
    lowSpace: wire.lowSpace ?? false,
    ...(wire.slowLinks?.length ? { slowLinks: storeIds(wire.slowLinks) } : {}),
    ...(wire.supportedLevel ? { supportedLevel: wire.supportedLevel } : {}),
    ...(wire.level ? { level: wire.level } : {}),
    statistics: { 'cpu.usage': 0, 'disk.free': 0, 'disk.total': 0, 'disk.stalledMs': 0, ...wire.statistics },
    hlc: hlcOf(wire.hlc),
    ranges: (wire.ranges ?? []).flatMap((range) => once(rangesRead, range, readRange) ?? []),
  }
}

const HOST_LENGTH_MAX = 64

function readRange(wire: v1.RangeDescriptor.$Properties): RangeDescriptor | undefined {
  const id = wire.id ?? ''
  const state = states.get(wire.state ?? '')
  const role = roles.get(wire.role ?? '')
  if (!parseRangeId(id) || !state || !role) return undefined
  return {
    id: id as RangeId,
    ver: { high: wire.verHigh ?? 0, low: wire.verLow ?? 0 },
    boundary: { start: wire.startKey ?? null, end: wire.endKey ?? null },
    state,
    role,
    config: configFromWire(wire.config ?? {}),
    ...(wire.target?.voters?.length ? { target: configFromWire(wire.target) } : {}),
    term: term(unsigned(wire.term)),
    leader: parseStoreId(wire.leader ?? '') ?? null,
    commit: logIndex(unsigned(wire.commitIndex)),
    applied: logIndex(unsigned(wire.appliedIndex)),
    flushed: logIndex(unsigned(wire.flushedIndex)),
    lastIndex: logIndex(unsigned(wire.lastIndex)),
    lastTerm: term(unsigned(wire.lastTerm)),
    snapshotIndex: logIndex(unsigned(wire.snapshotIndex)),
    requestPosition: unsigned(wire.requestPosition),
    progress: (wire.progress ?? []).flatMap((member) => progressFromWire(member) ?? []),
    ...(wire.lags?.length ? { lags: wire.lags.flatMap(lagFromWire) } : {}),
    ...(typeof wire.applyLagMs === 'number' ? { applyLagMs: wire.applyLagMs } : {}),
    ...(typeof wire.stalled === 'boolean' ? { stalled: wire.stalled } : {}),
    ...(typeof wire.failoverMs === 'number' && {
      failover: { ms: wire.failoverMs, wasIdle: wire.failoverWasIdle ?? false },
    }),
    fact: wire.fact ?? new Uint8Array(0),
    hints: (wire.hints ?? []).map(hintFromWire),
    replicasDiffer: wire.replicasDiffer ?? false,
    ...(wire.level ? { level: wire.level } : {}),
    damage: wire.damage ?? '',
    statistics: wire.statistics ?? {},
    ...(wire.middleKey?.length ? { middleKey: wire.middleKey } : {}),
    hlc: hlcOf(wire.hlc),
  }
}

export const configFromWire = (wire: v1.ClusterConfig.$Properties): ClusterConfig => ({
  voters: storeIds(wire.voters),
  learners: storeIds(wire.learners),
  nextVoters: storeIds(wire.nextVoters),
  nextLearners: storeIds(wire.nextLearners),
})

function progressFromWire(wire: v1.MemberProgress.$Properties): MemberProgress | undefined {
  const store = parseStoreId(wire.storeId ?? '')
  const state = progresses.get(wire.state ?? '')
  if (!store || !state) return undefined
  return { store, state, match: logIndex(unsigned(wire.matchIndex)), silentMs: unsigned(wire.silentMs) }
}

const lagFromWire = ({ store, ms, bytes }: v1.MemberLag.$Properties): MemberLag[] =>
  storeIds([store ?? '']).map((id) => ({ store: id, ms: unsigned(ms), bytes: unsigned(bytes) }))

const hintFromWire = ({ type, load, splitKey, thirdKey }: v1.SplitHint.$Properties): SplitHint => ({
  type: type as SplitHintType,
  load: { ...noLoad, ...load },
  splitKey: splitKey ?? null,
  ...(thirdKey?.length && { thirdKey }),
})

const words = <Word extends string>(...all: readonly Word[]): ReadonlyMap<string, Word> =>
  new Map(all.map((word) => [word, word]))

const states = words<RangeState>(
  'Normal',
  'ConfigChanging',
  'PreparedMerging',
  'WaitingForMerge',
  'Removed',
  'ToBePurged',
)
const leavings = words<Leaving>('no', 'pauses', 'forGood')
const roles = words<RangeRole>('Leader', 'Follower', 'Candidate')
const progresses = words<MemberProgress['state']>('probe', 'replicate', 'snapshot')

const storeIds = (list: readonly string[] | null | undefined): StoreId[] =>
  (list ?? []).flatMap((one) => parseStoreId(one) ?? [])

const unsigned = (value: number | null | undefined): number =>
  Number.isSafeInteger(value) ? Math.max(0, value ?? 0) : 0

const hlcOf = (text: string | null | undefined): bigint => (/^\d{1,20}$/.test(text ?? '') ? BigInt(text ?? 0) : 0n)
