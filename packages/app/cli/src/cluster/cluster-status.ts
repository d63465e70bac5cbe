/** The status of a local cluster, from its directory, its processes and the nodes that respond. */
import { formatDuration } from '@base-kv/base'
import { type ClusterHealth, type ClusterView, shortStore } from '@base-kv/health'
import { table } from '../output/table.ts'
import { nodeState, replicaColumns } from '../output/show-nodes.ts'
import { brokerTable, type LocalBroker, localBroker } from './broker-status.ts'
import type { ClusterFile } from './cluster-folder.ts'
import { lastLogLine, type NodeExit, readExit, showStopped } from './node-exit.ts'
import { clusterHealth } from '../cluster-health.ts'
import type { NodePorts } from './ports.ts'
import { isAlive, isPaused } from './process-identity.ts'

interface LocalNode extends NodePorts {
  readonly store: string
  readonly state: 'up' | 'starting' | 'paused' | 'stopped'
  readonly role: string
  readonly appliedIndex: number | null
  readonly uptimeMs: number | null
  readonly pid: number
  /** How the node exited, if it has stopped. */
  readonly exit: NodeExit | null
  readonly lastLogLine: string
}

export interface LocalCluster {
  readonly nodes: readonly LocalNode[]
  readonly brokers: readonly LocalBroker[]
  readonly view: ClusterView | undefined
  /** The report that `health` summarizes. */
  readonly details?: ClusterHealth | undefined
  readonly health: string
  readonly healthy: boolean
}

export async function localCluster(
  folder: string,
  cluster: Pick<ClusterFile, 'nodes' | 'brokers'>,
): Promise<LocalCluster> {
  const brokers = Promise.all((cluster.brokers ?? []).map((broker) => localBroker(folder, broker)))
  const running = cluster.nodes.filter((node) => isAlive(node) && !isPaused(node))
  const endpoints = running.map((node) => node.rpc)
  const flags = { endpoints: endpoints.join(), timeout: '2s' }
  const report = endpoints.length === 0 ? undefined : await clusterHealth(flags).catch(() => undefined)
  const view = report?.view
  const nodes = cluster.nodes.map((node): LocalNode => {
    const seen = view?.nodes.find((one) => one.node === node.name && one.state === 'up')
    const alive = isAlive(node)
    return {
      name: node.name,
      store: seen?.store ?? storeOf(view, node.name),
      state: !alive ? 'stopped' : isPaused(node) ? 'paused' : seen ? 'up' : 'starting',
      role: seen?.role ?? '',
      appliedIndex: seen?.appliedIndex ?? null,
      uptimeMs: seen?.uptimeMs ?? null,
      pid: alive ? node.pid : 0,
      rpc: node.rpc,
      admin: node.admin,
      exit: alive ? null : (readExit(folder, node.name) ?? null),
      lastLogLine: alive ? '' : lastLogLine(folder, node.name),
    }
  })
  const down = nodes.filter((node) => node.state !== 'up').length
  const unreachable = { healthy: false, health: running.length === 0 ? 'no node is running' : 'no node is reachable' }
  const { healthy, health } = report
    ? { healthy: report.health.status !== 'unavailable', health: report.health.summary }
    : unreachable
  return {
    nodes,
    brokers: await brokers,
    view,
    details: report?.health,
    healthy,
    health: view && down > 0 ? `${down} of ${nodes.length} nodes down; ${health}` : health,
  }
}

function storeOf(view: ClusterView | undefined, name: string): string {
  return view?.ranges.flatMap((range) => range.voters).find((voter) => voter.node === name)?.store ?? ''
}

export function localClusterTable({ nodes, brokers, view, details }: LocalCluster, { hasWide = false } = {}): string {
  const replicas = replicaColumns(view)
  const lines = table(
    ['NODE', 'STORE', 'STATE', ...replicas.header, 'GRPC', 'ADMIN', 'PID', 'UPTIME'],
    nodes.map((node) => [
      node.name,
      shortStore(node.store),
      nodeState(node.name, node.state, details),
      ...replicas.cells(node),
      node.rpc,
      node.admin,
      node.pid || undefined,
      node.uptimeMs === null ? undefined : formatDuration(node.uptimeMs),
    ]),
    { optional: ['STORE', 'APPLIED', 'UPTIME'], hasWide },
  )
  const stopped = nodes.filter((node) => node.state === 'stopped').map(showStopped)
  const scope = details && details.services.length > 1 ? '(ROLE covers only kv.store)\n' : ''
  return lines + scope + stopped.join('') + (brokers.length > 0 ? `\n${brokerTable(brokers)}` : '')
}
