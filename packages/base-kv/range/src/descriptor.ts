/** Builds a replica's descriptor from its Raft status and replicated state. */
import type { LogIndex, RangeId, StoreId } from '@base-kv/base'
import type { ClusterConfig, Failover, ReplicaDescriptor, RangeRole, SplitHint } from '@base-kv/landscape'
import type { Config, Member, RaftStatus } from '@base-kv/raft'
import type { ReplicatedState } from './range-state.ts'
import type { Lags } from './replica-lag.ts'

export interface ReplicaPicture extends Lags {
  readonly id: RangeId
  readonly status: RaftStatus
  readonly state: ReplicatedState | null
  readonly applied: LogIndex
  readonly flushed: LogIndex
  readonly requestPosition: number
  readonly fact: Uint8Array
  readonly hints: readonly SplitHint[]
  readonly stalled: boolean
  readonly failover: Failover | null
  readonly target?: ReplicaDescriptor['target']
}

export function replicaDescriptor({
  id,
  status,
  state,
  applied,
  flushed,
  requestPosition,
  fact,
  hints,
  lags,
  applyLagMs,
  stalled,
  failover,
  target,
}: ReplicaPicture): ReplicaDescriptor {
  return {
    id,
    ver: state?.ver ?? { high: 0, low: 0 },
    boundary: state?.boundary ?? { start: null, end: null },
    state: state?.state ?? 'Normal',
    role: roleName(status),
    config: clusterConfig(status.config),
    ...(target && status.role === 'leader' && { target }),
    term: status.term,
    leader: status.leader?.store ?? null,
    commit: status.commit,
    applied,
    flushed,
    lastIndex: status.lastIndex,
    lastTerm: status.lastTerm,
    snapshotIndex: status.snapshotIndex,
    requestPosition,
    progress: status.progress.map((peer) => ({
      store: peer.member.store,
      match: peer.match,
      state: peer.state,
      silentMs: Math.round(peer.silentMs),
    })),
    lags,
    applyLagMs,
    stalled,
    ...(failover && { failover }),
    fact,
    hints,
    replicasDiffer: state?.replicasDiffer ?? false,
    ...(state ? { level: state.level } : {}),
    damage: '',
  }
}

/** The public form of a configuration, which identifies members by store ID only. */
export const clusterConfig = (config: Config): ClusterConfig => ({
  voters: storesOf(config.voters),
  learners: storesOf(config.learners),
  nextVoters: storesOf(config.nextVoters),
  nextLearners: storesOf(config.nextLearners),
})

function roleName(status: RaftStatus): RangeRole {
  if (status.role === 'leader') return 'Leader'
  return status.role === 'follower' ? 'Follower' : 'Candidate'
}

const storesOf = (members: readonly Member[]): StoreId[] => members.map((member) => member.store)
