/**
 * Distinguishes planned transfers from elections. Descriptors do not say why a term began, so it is inferred: a change of leader is
 * an election if the former leader failed or did not step down, or if the range was unavailable meanwhile.
 */
import { sharedTimes } from '@base-kv/base'
import type { Failover } from '@base-kv/landscape'
import type { PlacedRange, Placement, PlacementSource } from './placement.ts'

/** How late the former leader's report can be: the longest pause between two reports of a node, and a second for gossip. */
const GRACE_MS = sharedTimes.idleReportIntervalMs + 1_000

export interface LeaderChange {
  readonly kind: 'election' | 'transfer'
  readonly range: PlacedRange
  readonly from: string | null
  readonly to: string
  /** As measured by the new leader; see `ReplicaDescriptor.failover`. */
  readonly failover: Failover | undefined
}

type Store = PlacementSource['stores'][number]

interface Leadership {
  /** Null until the first leader of the range is reported, as after a split. */
  readonly node: string | null
  readonly term: number
  /** The leader's process. */
  readonly host: Store['hostId']
  /** When the range was first seen without this leader. */
  endedMs?: number
  hasFailed?: boolean
}

export class LeaderChanges {
  #known = new Map<string, Leadership>()
  /** True while a change waits for the former leader's report. `observe` must then be called even if nothing changes. */
  isPending = false

  observe(
    { nodes, ranges }: Placement,
    { stores, leftHosts }: Pick<PlacementSource, 'stores' | 'leftHosts'>,
    nowMs: number,
  ): LeaderChange[] {
    const byNode = new Map(nodes.map(({ name, store }) => [name, stores.find(({ id }) => id === store)]))
    const storeOf = (node: string | null): Store | undefined => (node === null ? undefined : byNode.get(node))
    const claims = new Map(
      stores.flatMap(({ id: store, ranges: replicas }) =>
        (replicas ?? []).flatMap((replica) =>
          replica.role === 'Leader' ? [[`${store} ${replica.id}`, replica] as const] : [],
        ),
      ),
    )
    const changes: LeaderChange[] = []
    const known = new Map<string, Leadership>()
    this.isPending = false
    for (const range of ranges) {
      const { id, leader, term, available } = range
      const current: Leadership = { node: leader, term, host: storeOf(leader)?.hostId }
      const last = this.#known.get(id) ?? current
      const former = storeOf(last.node)
      known.set(id, last)
      if (leader !== null && leader === last.node && term === last.term) {
        last.hasFailed = false
        delete last.endedMs
        continue
      }
      last.endedMs ??= nowMs
      const isGone = last.node !== null && (!former || former.hostId !== last.host)
      last.hasFailed ||= !available || (isGone && !leftHosts?.has(last.host ?? ''))
      // The late report of an earlier leader is no change.
      if (leader === null || (term < last.term && !last.hasFailed)) continue
      const isSameNode = leader === last.node
      // A stalled leader also looks reachable, but does not step down.
      const stillClaims = !isSameNode && claims.has(`${former?.id} ${id}`)
      if (stillClaims && !last.hasFailed && nowMs - last.endedMs < GRACE_MS) {
        this.isPending = true
        continue
      }
      // Transfers to another node and back take at least two terms.
      const isElection = last.hasFailed || stillClaims || (isSameNode && term === last.term + 1)
      const { failoverMs, failoverWasIdle } = claims.get(`${storeOf(leader)?.id} ${id}`) ?? {}
      const failover =
        typeof failoverMs === 'number' ? { ms: failoverMs, wasIdle: failoverWasIdle ?? false } : undefined
      if (isElection || (last.node !== null && !isSameNode))
        changes.push({ kind: isElection ? 'election' : 'transfer', range, from: last.node, to: leader, failover })
      known.set(id, current)
    }
    this.#known = known
    return changes
  }
}
