/**
 * Distinguishes planned transfers from elections. Descriptors do not say why a term began, so it is inferred: in a transfer, the former
 * leader stays reachable and steps down as another voter wins the very next term.
 */
import type { PlacedRange, Placement, PlacementSource } from './placement.ts'

/** How far apart the reports of the former and the new leader may arrive. */
const TRANSFER_WITHIN_MS = 2_500

export interface LeaderChange {
  readonly kind: 'election' | 'transfer'
  readonly range: PlacedRange
  readonly from: string | null
  readonly to: string
}

type Store = PlacementSource['stores'][number]

interface Leadership {
  readonly node: string | null
  readonly term: number
  /** The leader's process. */
  readonly host: Store['hostId']
  /** When the range was first seen without this leader. */
  endedMs?: number
  hasFailed?: boolean
  /** A stopping node hands over its ranges, and may be gone before their new leaders are reported. */
  isLeaving?: boolean
}

export class LeaderChanges {
  #known = new Map<string, Leadership>()
  /** True while a change waits for the former leader's report. `observe` must then be called even if nothing changes. */
  isPending = false

  observe({ nodes, ranges }: Placement, stores: readonly Store[], nowMs: number): LeaderChange[] {
    const byNode = new Map(nodes.map(({ name, store }) => [name, stores.find(({ id }) => id === store)]))
    const storeOf = (node: string | null): Store | undefined => (node === null ? undefined : byNode.get(node))
    const claims = new Set(
      stores.flatMap(({ id: store, ranges: replicas }) =>
        (replicas ?? []).flatMap(({ id, role }) => (role === 'Leader' ? `${store} ${id}` : [])),
      ),
    )
    const changes: LeaderChange[] = []
    const known = new Map<string, Leadership>()
    this.isPending = false
    for (const range of ranges) {
      const { id, leader, term } = range
      const current: Leadership = { node: leader, term, host: storeOf(leader)?.hostId }
      const last = this.#known.get(id) ?? current
      const former = storeOf(last.node)
      known.set(id, last)
      if (former) last.isLeaving = former.leaving === 'pauses'
      if (leader === last.node && (leader === null || term === last.term)) {
        last.hasFailed = false
        delete last.endedMs
        continue
      }
      last.endedMs ??= nowMs
      last.hasFailed ||= former ? former.hostId !== last.host : !last.isLeaving
      if (leader === null) continue
      const isTransfer =
        !last.hasFailed && leader !== last.node && term === last.term + 1 && nowMs - last.endedMs <= TRANSFER_WITHIN_MS
      // A stalled leader also looks reachable, but does not step down.
      if (isTransfer && claims.has(`${former?.id} ${id}`)) {
        this.isPending = true
        continue
      }
      changes.push({ kind: isTransfer ? 'transfer' : 'election', range, from: last.node, to: leader })
      known.set(id, current)
    }
    this.#known = known
    return changes
  }
}
