/** The MQTT brokers of a local cluster, as their processes and readiness endpoints show them. */
import { table } from '../output/table.ts'
import type { ClusterBroker } from './cluster-folder.ts'
import { lastLogLine, type NodeExit, readExit, showStopped } from './node-exit.ts'
import type { BrokerPorts } from './ports.ts'
import { isAlive, isPaused } from './process-identity.ts'

/** A broker gives up on the cluster after 2 seconds. */
const ANSWER_MS = 3_000

export interface LocalBroker extends BrokerPorts {
  readonly state: 'up' | 'not ready' | 'paused' | 'stopped'
  /** Why a running broker is not ready. */
  readonly problem: string | null
  readonly pid: number
  /** How the broker exited, if it has stopped. */
  readonly exit: NodeExit | null
  readonly lastLogLine: string
}

/** @returns why the broker is not ready, or null */
export async function brokerProblem({ admin }: ClusterBroker): Promise<string | null> {
  try {
    const response = await fetch(`http://${admin}/readyz`, { signal: AbortSignal.timeout(ANSWER_MS) })
    const { detail = 'not ready' } = (await response.json()) as { detail?: string }
    return response.ok ? null : detail
  } catch {
    return 'its admin port does not answer'
  }
}

export async function localBroker(folder: string, broker: ClusterBroker): Promise<LocalBroker> {
  const { name, mqtt, admin } = broker
  const alive = isAlive(broker)
  const paused = isPaused(broker)
  const problem = alive && !paused ? await brokerProblem(broker) : null
  return {
    name,
    state: !alive ? 'stopped' : paused ? 'paused' : problem === null ? 'up' : 'not ready',
    problem,
    pid: alive ? broker.pid : 0,
    mqtt,
    admin,
    exit: alive ? null : (readExit(folder, name) ?? null),
    lastLogLine: alive ? '' : lastLogLine(folder, name),
  }
}

export function brokerTable(brokers: readonly LocalBroker[]): string {
  const rows = brokers.map(({ name, state, mqtt, admin, pid }) => [name, state, mqtt, admin, pid || undefined])
  const notes = brokers.map((broker) => {
    if (broker.state === 'stopped') return showStopped(broker)
    return broker.problem === null ? '' : `${broker.name}: ${broker.problem}\n`
  })
  return table(['BROKER', 'STATE', 'MQTT', 'ADMIN', 'PID'], rows) + notes.join('')
}
