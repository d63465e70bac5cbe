/** Formats the survey of one service for display. */
import { shortStore, storeNames } from '@base-kv/landscape'
import type { v1 } from '@base-kv/protocol'
import { assessHealth } from './assess-health.ts'
import type { ClusterDescription } from './description.ts'
import { observeCluster } from './observe.ts'
import { surveyRoutes } from './survey.ts'

export interface StoreRef {
  readonly node: string
  readonly store: string
}

export interface NodeView extends StoreRef {
  readonly address: string
  readonly state: 'up' | 'unreachable'
  readonly role: string
  readonly appliedIndex: number | null
  readonly uptimeMs: number | null
  readonly pid: number | null
  readonly version: string
  /** The store is draining and accepts no new replicas. */
  readonly isLeaving: boolean
  /** Why the node is unreachable; empty if it responded. */
  readonly error: string
}

export interface ReplicaView extends StoreRef {
  readonly role: string
  readonly member: 'voter' | 'learner' | 'none'
  readonly term: number
  readonly appliedIndex: number
  readonly commitIndex: number
  readonly lastIndex: number
  /** Term of the last log entry. */
  readonly lastTerm: number
  readonly flushedIndex: number
  readonly snapshotIndex: number
  /** Why the replica is out of service; empty if it is healthy. */
  readonly damage: string
}

export interface HintView {
  readonly type: string
  readonly load: Readonly<Record<string, number>>
  readonly splitKey: Uint8Array | null
}

export interface RangeView {
  readonly id: string
  readonly leader: StoreRef | null
  readonly startKey: Uint8Array | null
  readonly endKey: Uint8Array | null
  readonly ver: { readonly high: number; readonly low: number }
  readonly state: string
  /** A consistency check found that the replicas have diverged. */
  readonly replicasDiffer: boolean
  readonly term: number
  readonly voters: readonly StoreRef[]
  readonly learners: readonly StoreRef[]
  /** Estimated size; null until first measured. */
  readonly sizeBytes: number | null
  readonly keys: number | null
  /** Set until the leader has scanned the range. Meanwhile, `sizeBytes` and `keys` can be far too low. */
  readonly isCounting?: true
  /** Replication state of each follower by store ID, using Apache BifroMQ's names. */
  readonly syncState: Readonly<Record<string, string>>
  readonly hints: readonly HintView[]
  readonly fact: Uint8Array
  readonly hlc: string
  /** The leader's applied index, or the highest one if there is no leader. */
  readonly appliedIndex: number
  readonly replicas: readonly ReplicaView[]
  /** Number of reachable voters. */
  readonly votersUp: number
}

export interface ClusterView {
  readonly nodes: readonly NodeView[]
  readonly ranges: readonly RangeView[]
  readonly healthy: boolean
  /** One-sentence health summary. */
  readonly health: string
}

export function clusterView(description: ClusterDescription): ClusterView {
  const nameOf = storeNames(description)
  const ref = (store: string): StoreRef => ({ node: nameOf.get(store) ?? '?', store })
  const ranges = surveyRoutes(description).map((range) => rangeView(range, ref))
  const known = knownByAddress(description)
  const nodes = description.nodes
    .filter(({ error }) => error?.reason !== 'serviceNotHosted')
    .map((node) => nodeView(node, nameOf, known.get(node.address)))
    .filter((node) => node.state === 'up' || node.store === '' || isMember(node, ranges))
  const { status, summary } = assessHealth(observeCluster([description]))
  return { nodes, ranges, healthy: status !== 'unavailable', health: summary }
}

/** An unreachable store that no range refers to has left the cluster. */
const isMember = ({ store }: StoreRef, ranges: readonly RangeView[]): boolean =>
  ranges.some(({ voters, learners }) => [...voters, ...learners].some((member) => member.store === store))

/** The names and store IDs that peers report, for nodes that do not answer. */
function knownByAddress({ nodes }: ClusterDescription): Map<string, StoreRef> {
  const peers = nodes.flatMap((node) => node.peers ?? [])
  return new Map(
    peers.map(({ address, node, storeId }) => [address ?? '', { node: node ?? '?', store: storeId ?? '' }]),
  )
}

function nodeView(
  node: ClusterDescription['nodes'][number],
  nameOf: ReadonlyMap<string, string>,
  known: StoreRef = { node: '?', store: '' },
): NodeView {
  const { store, address, error } = node
  if (!store) {
    return {
      ...known,
      address,
      state: 'unreachable',
      role: '',
      appliedIndex: null,
      uptimeMs: null,
      pid: null,
      version: '',
      isLeaving: false,
      error: error?.message ?? 'unreachable',
    }
  }
  const roles = (store.ranges ?? []).map((range) => range.role ?? '')
  const leads = roles.filter((role) => role === 'Leader').length
  return {
    node: store.node ?? nameOf.get(store.id ?? '') ?? '?',
    store: store.id ?? '',
    address,
    state: 'up',
    role: roles.length > 1 ? `leads ${leads} of ${roles.length}` : (roles[0] ?? 'holds nothing'),
    appliedIndex: store.ranges?.[0]?.appliedIndex ?? null,
    uptimeMs: store.uptimeMs ?? null,
    pid: store.pid ?? null,
    version: store.version ?? '',
    isLeaving: store.leaving === 'forGood',
    error: '',
  }
}

function rangeView(
  { id, route, descriptor, leader, voterSets, replicas }: ReturnType<typeof surveyRoutes>[number],
  ref: (store: string) => StoreRef,
): RangeView {
  const voters = new Set(voterSets.flat())
  const learners = new Set([...(descriptor.config?.learners ?? []), ...(descriptor.config?.nextLearners ?? [])])
  const refs = (stores: ReadonlySet<string>) => [...stores].map(ref).sort((a, b) => (a.node < b.node ? -1 : 1))
  return {
    id,
    leader: leader === null ? null : ref(leader),
    startKey: route.boundary.start,
    endKey: route.boundary.end,
    ver: { high: route.verHigh, low: route.verLow },
    state: descriptor.state ?? '',
    replicasDiffer: [...replicas.values()].some((replica) => replica.replicasDiffer),
    term: descriptor.term ?? 0,
    voters: refs(voters),
    learners: refs(learners),
    sizeBytes: descriptor.statistics?.dataSize ?? null,
    keys: descriptor.statistics?.keys ?? null,
    ...(descriptor.statistics?.sizeEstimated ? { isCounting: true } : {}),
    syncState: syncState(descriptor),
    hints: (descriptor.hints ?? []).map(({ type, load, splitKey }) => ({
      type: type ?? '',
      load: load ?? {},
      splitKey: splitKey ?? null,
    })),
    fact: descriptor.fact ?? new Uint8Array(0),
    hlc: descriptor.hlc ?? '0',
    appliedIndex: descriptor.appliedIndex ?? 0,
    replicas: [...replicas].map(([store, replica]) => ({
      ...ref(store),
      role: replica.role ?? '',
      member: voters.has(store) ? 'voter' : learners.has(store) ? 'learner' : 'none',
      term: replica.term ?? 0,
      appliedIndex: replica.appliedIndex ?? 0,
      commitIndex: replica.commitIndex ?? 0,
      lastIndex: replica.lastIndex ?? 0,
      lastTerm: replica.lastTerm ?? 0,
      flushedIndex: replica.flushedIndex ?? 0,
      snapshotIndex: replica.snapshotIndex ?? 0,
      damage: replica.damage ?? '',
    })),
    votersUp: [...replicas].filter(([store, { damage }]) => voters.has(store) && !damage).length,
  }
}

const SYNC_STATES: Readonly<Record<string, string>> = {
  probe: 'Probing',
  replicate: 'Replicating',
  snapshot: 'SnapshotSyncing',
}

const syncState = ({ progress }: v1.RangeDescriptor.$Properties): Record<string, string> =>
  Object.fromEntries((progress ?? []).map(({ storeId, state }) => [storeId ?? '', SYNC_STATES[state ?? ''] ?? '']))

export { shortStore }

export const showRef = (ref: StoreRef | null): string => (ref ? `${ref.node} ${shortStore(ref.store)}` : '')
