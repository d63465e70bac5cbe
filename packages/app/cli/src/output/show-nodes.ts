/** The cells that the node tables share. */
import type { ClusterHealth, ClusterView } from '@base-kv/health'
import type { Cell } from './table.ts'

export const nodeState = (node: string, state: string, health: ClusterHealth | undefined): string =>
  state === 'up' && health?.nodes.some(({ name, lowDisk }) => name === node && lowDisk) ? 'up, low disk' : state

interface ReplicaColumns {
  readonly header: readonly string[]
  cells(node: { readonly role: string; readonly appliedIndex: number | null }): Cell[]
}

/** Raft roles and applied indexes belong to a range, so nodes can be compared by them only if there is just one. */
export const replicaColumns = (view: ClusterView | undefined): ReplicaColumns =>
  view && view.ranges.length > 1
    ? { header: ['ROLE'], cells: ({ role }) => [asLeaderCount(role)] }
    : { header: ['ROLE', 'APPLIED'], cells: ({ role, appliedIndex }) => [role, appliedIndex] }

/** A node with one replica has that replica's role, which is a single word. */
const asLeaderCount = (role: string): string => (/^\w+$/.test(role) ? `leads ${role === 'Leader' ? 1 : 0} of 1` : role)
