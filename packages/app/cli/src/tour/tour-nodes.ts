/** The tour deletes the data of its nodes, so they need no compiled LevelDB. The mark holds only for its own child processes. */

export function markChildrenAsNodesOfTour(): void {
  process.env.BASE_KV_TOUR_PID = String(process.pid)
}

export const isNodeOfTour = (): boolean => process.env.BASE_KV_TOUR_PID === String(process.ppid)
