import type { ClusterEvent, PlacedNode } from '@base-kv/history'

/** Newest first. */
export type Row = [ClusterEvent, ...ClusterEvent[]]

/** Only events of the same group can share a row. An event of a node always has its own. */
const groups: Partial<Record<ClusterEvent['kind'], string>> = {
  unavailable: 'outage',
  election: 'election',
  transfer: 'planned',
  split: 'planned',
  merge: 'planned',
  move: 'planned',
}

/**
 * While a node is down, similar events that follow its failure share a row, so that they do not push it out of view.
 *
 * @param events oldest first
 * @returns newest first
 */
export function timelineRows(events: readonly ClusterEvent[], nodes: readonly PlacedNode[]): Row[] {
  const failures = nodes
    .filter(({ up }) => !up)
    .map(({ name }) => events.findLast(({ kind, node }) => kind === 'down' && node === name))
  const rows: Row[] = []
  let isAfterFailure = false
  for (const event of events) {
    const row = rows.at(-1)
    const group = groups[event.kind]
    if (isAfterFailure && row && group && group === groups[row[0].kind]) row.unshift(event)
    else rows.push([event])
    isAfterFailure ||= failures.includes(event)
  }
  return rows.reverse()
}
