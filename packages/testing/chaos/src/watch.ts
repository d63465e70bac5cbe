/** Monitors the cluster during faults, for leader changes and for nodes that exit by themselves. */
import { setTimeout as sleep } from 'node:timers/promises'
import { isAlive, fetchView, type TemporaryCluster } from '@base-kv/cli'

const EVERY_MS = 400
const DESCRIBE_TIMEOUT_MS = 1_000

export interface Watch {
  /** How often a range of kv.store was seen with another leader. A leader that is elected again does not count. */
  readonly leaderChanges: number
  /** How often a store was seen to have become a voter of an existing range. */
  readonly replicaMoves: number
  /** Nodes that exited without a fault. */
  readonly endedAlone: ReadonlySet<string>
  stop(): Promise<void>
}

/** `isFree`: whether no fault keeps a node from running. `supervise` is awaited before each look at the cluster. */
export function watchCluster(
  cluster: TemporaryCluster,
  isFree: (name: string) => boolean,
  supervise?: () => Promise<void>,
): Watch {
  const leaders = new Map<string, string>()
  const endedAlone = new Set<string>()
  const votersByRange = new Map<string, ReadonlySet<string>>()
  let leaderChanges = 0
  let replicaMoves = 0
  let isRunning = true
  const look = async (): Promise<void> => {
    for (const node of cluster.nodes()) if (isFree(node.name) && !isAlive(node)) endedAlone.add(node.name)
    const view = await fetchView(cluster.endpoints, DESCRIBE_TIMEOUT_MS).catch(() => undefined)
    for (const { id, leader, voters } of view?.ranges ?? []) {
      if (leader === null) continue
      const before = leaders.get(id)
      if (before !== undefined && before !== leader.store) leaderChanges++
      leaders.set(id, leader.store)
      const known = votersByRange.get(id)
      if (known) replicaMoves += voters.filter(({ store }) => !known.has(store)).length
      votersByRange.set(id, new Set(voters.map(({ store }) => store)))
    }
  }
  const watching = (async () => {
    while (isRunning) {
      await supervise?.()
      await look()
      await sleep(EVERY_MS)
    }
  })()
  watching.catch(() => {})
  return {
    endedAlone,
    get leaderChanges() {
      return leaderChanges
    },
    get replicaMoves() {
      return replicaMoves
    },
    async stop() {
      isRunning = false
      await watching
    },
  }
}
