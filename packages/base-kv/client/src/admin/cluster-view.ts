/** A summary of the cluster for display, built from the nodes' descriptors. */
import type { v1 } from '@base-kv/protocol'
import { assessHealth, observeCluster } from './health/index.ts'
import type { ClusterPicture } from './describe-cluster.ts'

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

export function clusterView(picture: ClusterPicture): ClusterView {
  const nameOf = storeNames(picture)
  const ref = (store: string): StoreRef => ({ node: nameOf.get(store) ?? '?', store })
  const ranges = rangesOf(picture, ref)
  const known = knownByAddress(picture)
  const nodes = picture.nodes
    .map((node) => nodeView(node, nameOf, known.get(node.address)))
    .filter((node) => node.state === 'up' || node.store === '' || isMissed(node, ranges))
  const { status, summary } = assessHealth(observeCluster([picture]))
  return { nodes, ranges, healthy: status !== 'unavailable', health: summary }
}

/** One that is gone and of which nothing is wanted any more has left the cluster. */
const isMissed = ({ store }: StoreRef, ranges: readonly RangeView[]): boolean =>
  ranges.some(({ voters, learners }) => [...voters, ...learners].some((member) => member.store === store))

/** Node names by store id, from every node's own words and what it knows of its peers. */
function storeNames({ nodes }: ClusterPicture): Map<string, string> {
  const names = new Map<string, string>()
  for (const { peers } of nodes) for (const peer of peers ?? []) names.set(peer.storeId ?? '', peer.node ?? '')
  for (const { store } of nodes) if (store) names.set(store.id ?? '', store.node ?? '')
  return names
}

/** What the others know of a node that does not answer itself. */
function knownByAddress({ nodes }: ClusterPicture): Map<string, StoreRef> {
  const peers = nodes.flatMap((node) => node.peers ?? [])
  return new Map(
    peers.map(({ address, node, storeId }) => [address ?? '', { node: node ?? '?', store: storeId ?? '' }]),
  )
}

function nodeView(
  node: ClusterPicture['nodes'][number],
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

function rangesOf(picture: ClusterPicture, ref: (store: string) => StoreRef): RangeView[] {
  const replicas = new Map<string, { store: string; range: v1.RangeDescriptor.$Properties }[]>()
  for (const { store } of picture.nodes) {
    for (const range of store?.ranges ?? []) {
      const id = range.id ?? ''
      replicas.set(id, [...(replicas.get(id) ?? []), { store: store?.id ?? '', range }])
    }
  }
  return picture.ranges.flatMap((route) => {
    const own = replicas.get(route.rangeId) ?? []
    // The leader's word counts; without one, that of the replica furthest along.
    const chief =
      own.find(({ store, range }) => store === route.leader && range.role === 'Leader') ??
      own.toSorted((a, b) => (b.range.appliedIndex ?? 0) - (a.range.appliedIndex ?? 0))[0]
    if (!chief) return []
    const config = chief.range.config
    const voters = [...new Set([...(config?.voters ?? []), ...(config?.nextVoters ?? [])])]
    const learners = [...new Set([...(config?.learners ?? []), ...(config?.nextLearners ?? [])])]
    const refs = (stores: readonly string[]) => stores.map(ref).sort((a, b) => (a.node < b.node ? -1 : 1))
    const member = (store: string) =>
      voters.includes(store) ? 'voter' : learners.includes(store) ? 'learner' : ('none' as const)
    return [
      {
        id: route.rangeId,
        leader: chief.range.role === 'Leader' ? ref(chief.store) : null,
        startKey: route.boundary.start,
        endKey: route.boundary.end,
        ver: { high: route.verHigh, low: route.verLow },
        state: chief.range.state ?? '',
        replicasDiffer: own.some(({ range }) => range.replicasDiffer),
        term: chief.range.term ?? 0,
        voters: refs(voters),
        learners: refs(learners),
        sizeBytes: chief.range.statistics?.dataSize ?? null,
        keys: chief.range.statistics?.keys ?? null,
        syncState: syncState(chief.range),
        hints: (chief.range.hints ?? []).map(({ type, load, splitKey }) => ({
          type: type ?? '',
          load: load ?? {},
          splitKey: splitKey ?? null,
        })),
        fact: chief.range.fact ?? new Uint8Array(0),
        hlc: chief.range.hlc ?? '0',
        appliedIndex: chief.range.appliedIndex ?? 0,
        replicas: own.map(({ store, range }) => ({
          ...ref(store),
          role: range.role ?? '',
          member: member(store),
          term: range.term ?? 0,
          appliedIndex: range.appliedIndex ?? 0,
          commitIndex: range.commitIndex ?? 0,
          lastIndex: range.lastIndex ?? 0,
          lastTerm: range.lastTerm ?? 0,
          flushedIndex: range.flushedIndex ?? 0,
          snapshotIndex: range.snapshotIndex ?? 0,
          damage: range.damage ?? '',
        })),
        votersUp: own.filter(({ store, range }) => voters.includes(store) && !range.damage).length,
      },
    ]
  })
}

const SYNC_WORDS: Readonly<Record<string, string>> = {
  probe: 'Probing',
  replicate: 'Replicating',
  snapshot: 'SnapshotSyncing',
}

const syncState = ({ progress }: v1.RangeDescriptor.$Properties): Record<string, string> =>
  Object.fromEntries((progress ?? []).map(({ storeId, state }) => [storeId ?? '', SYNC_WORDS[state ?? ''] ?? '']))

/** Abbreviates a store ID for display. */
export const shortStore = (store: string): string => store.slice(0, 8)

export const showRef = (ref: StoreRef | null): string => (ref ? `${ref.node} ${shortStore(ref.store)}` : '')
