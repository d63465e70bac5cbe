/** Encodes range descriptors. */
import type { RangeDescriptor, ReplicaDescriptor } from '@base-kv/landscape'
import type { v1 } from '@base-kv/protocol'

/** Only the fields that routing needs. */
export const routeToWire = (range: ReplicaDescriptor): v1.RangeDescriptor.$Properties => ({
  id: range.id,
  verHigh: range.ver.high,
  verLow: range.ver.low,
  ...(range.boundary.start ? { startKey: range.boundary.start } : {}),
  ...(range.boundary.end ? { endKey: range.boundary.end } : {}),
  state: range.state,
  role: range.role,
  term: range.term,
  leader: range.leader ?? '',
  requestPosition: range.requestPosition,
  ...(range.level ? { level: range.level } : {}),
})

/** Includes the statistics. */
export const describedToWire = (range: RangeDescriptor): v1.RangeDescriptor.$Properties => ({
  ...rangeToWire(range),
  statistics: { ...range.statistics },
  ...(range.middleKey && { middleKey: range.middleKey }),
  sizeBytes: range.statistics.dataSize ?? 0,
  hlc: String(range.hlc),
})

export function rangeToWire(range: ReplicaDescriptor): v1.RangeDescriptor.$Properties {
  const { config } = range
  return {
    ...routeToWire(range),
    config: {
      voters: [...config.voters],
      learners: [...config.learners],
      nextVoters: [...config.nextVoters],
      nextLearners: [...config.nextLearners],
    },
    ...(range.target && { target: { voters: [...range.target.voters], learners: [...range.target.learners] } }),
    commitIndex: range.commit,
    appliedIndex: range.applied,
    lastIndex: range.lastIndex,
    lastTerm: range.lastTerm,
    progress: range.progress.map((peer) => ({
      storeId: peer.store,
      matchIndex: peer.match,
      state: peer.state,
      silentMs: peer.silentMs,
    })),
    lags: [...(range.lags ?? [])],
    applyLagMs: range.applyLagMs ?? null,
    stalled: range.stalled ?? null,
    failoverMs: range.failover?.ms ?? null,
    failoverWasIdle: range.failover?.wasIdle ?? null,
    snapshotIndex: range.snapshotIndex,
    flushedIndex: range.flushed,
    replicasDiffer: range.replicasDiffer,
    damage: range.damage,
    fact: range.fact,
    hints: range.hints.map(({ type, load, splitKey, thirdKey }) => ({
      type,
      load: { ...load },
      ...(splitKey ? { splitKey } : {}),
      ...(thirdKey && { thirdKey }),
    })),
  }
}
