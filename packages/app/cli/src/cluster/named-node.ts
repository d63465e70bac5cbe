/** Resolves a name in a local cluster: n1, n2, …, b1, b2, … or `leader`. */
import { KvError } from '@base-kv/base'
import { poll } from '../poll.ts'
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
  const noLeader = (): KvError =>
    new KvError('TryLater', 'no leader found', { hint: 'see `base-kv cluster status`, then try again' })
  const findLeader = async (): Promise<string | undefined> => {
    const running = cluster.nodes.filter((node) => isAlive(node) && !isPaused(node))
    if (running.length === 0) throw noLeader()
    const view = await fetchView(running.map((node) => node.rpc)).catch(() => undefined)
    return view?.ranges[0]?.leader?.node
  }
  const leader = await poll(findLeader, { intervalMs: POLL_MS, timeoutMs: LEADER_WITHIN_MS })
  if (leader === undefined) throw noLeader()
  return findNode(cluster, leader)
}
