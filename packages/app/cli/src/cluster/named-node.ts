/** Resolves a name in a local cluster: n1, n2, …, b1, b2, … or `leader`. */
import { setTimeout as sleep } from 'node:timers/promises'
import { KvError } from '@base-kv/base/internal'
import {
  type ClusterFile,
  type ClusterNode,
  type ClusterProcess,
  findBroker,
  findNode,
  isBrokerName,
} from './cluster-folder.ts'
import { isAlive, isPaused } from './process-identity.ts'
import { fetchView } from './readiness.ts'

const LEADER_WITHIN_MS = 5_000
const POLL_MS = 50

/** @throws KvError BadRequest for an unknown name, TryLater if no leader is found */
export function namedNode(cluster: ClusterFile, target: string): Promise<ClusterNode> | ClusterProcess {
  if (isBrokerName(target)) return findBroker(cluster, target)
  return target === 'leader' ? leaderOf(cluster) : findNode(cluster, target)
}

async function leaderOf(cluster: ClusterFile): Promise<ClusterNode> {
  const deadline = performance.now() + LEADER_WITHIN_MS
  for (;;) {
    const running = cluster.nodes.filter((node) => isAlive(node) && !isPaused(node))
    const view =
      running.length === 0 ? undefined : await fetchView(running.map((node) => node.rpc)).catch(() => undefined)
    const leader = view?.ranges[0]?.leader
    if (leader) return findNode(cluster, leader.node)
    if (running.length === 0 || performance.now() > deadline) {
      throw new KvError('TryLater', 'no leader found', { hint: 'see `base-kv cluster status`, then try again' })
    }
    await sleep(POLL_MS)
  }
}
