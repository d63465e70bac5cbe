/** Starts and stops the MQTT brokers of a local cluster. Broker bN is added and removed with node nN, and uses every node. */
import { rmSync } from 'node:fs'
import { KvError } from '@base-kv/base'
import { poll } from '../poll.ts'
import { writeBrokerConfig } from './broker-config-file.ts'
import { brokerProblem } from './broker-status.ts'
import {
  type ClusterFile,
  clusterCommand,
  findBroker,
  needCluster,
  nodeFolder,
  withFolderLock,
  writeCluster,
} from './cluster-folder.ts'
import { requireAllAlive } from './node-exit.ts'
import { StallTimer } from './stall-timer.ts'
import { type BrokerPorts, requireFreePorts } from './ports.ts'
import { isAlive } from './process-identity.ts'
import { type SpawnedNode, spawnNode } from './spawn-node.ts'
import { stopNodes } from './stop-nodes.ts'

const POLL_MS = 50
/** Without a quorum a broker would wait longer, and the nodes must have their turn within 10 seconds. */
const STOP_BEFORE_NODES_MS = 3_000

/**
 * Starts those that are not running, and adds new ones to the cluster's file.
 * @throws KvError BadConfig if a port is taken
 */
export function spawnBrokers(folder: string, ports: readonly BrokerPorts[]): Promise<Map<string, SpawnedNode>> {
  return withFolderLock(folder, async () => {
    const cluster = needCluster(folder)
    const brokers = new Map(cluster.brokers?.map((broker) => [broker.name, broker]))
    const stopped = ports.filter(({ name }) => !isAlive(brokers.get(name) ?? { pid: 0, startTicks: 0 }))
    await requireFreePorts(stopped)
    const supervisor = cluster.supervisor && isAlive(cluster.supervisor) ? cluster.supervisor : null
    const endpoints = cluster.nodes.map(({ rpc }) => rpc)
    const spawned = new Map<string, SpawnedNode>()
    try {
      for (const { name, mqtt, admin } of stopped) {
        writeBrokerConfig(folder, { name, mqtt, admin }, endpoints)
        const one = spawnNode(folder, name, supervisor)
        spawned.set(name, one)
        brokers.set(name, { name, mqtt, admin, pid: one.pid, startTicks: one.startTicks })
      }
      writeCluster(folder, { ...cluster, brokers: [...brokers.values()] })
    } catch (thrown) {
      for (const { child } of spawned.values()) child.kill('SIGKILL')
      throw thrown
    }
    return spawned
  })
}

/**
 * @param check throws if waiting has become pointless
 * @throws KvError if a broker exits or does not become ready
 */
export async function untilBrokersReady(
  folder: string,
  spawned: ReadonlyMap<string, SpawnedNode>,
  check: () => void = () => {},
): Promise<void> {
  for (const name of spawned.keys()) {
    const broker = findBroker(needCluster(folder), name)
    const stall = new StallTimer(() => {})
    const isReady = async (): Promise<boolean> => {
      check()
      requireAllAlive(folder, spawned)
      const problem = await brokerProblem(broker)
      if (problem === null) return true
      if (!stall.isOver()) return false
      throw new KvError('TryLater', `${name} is not ready: ${problem}`, {
        hint: `see \`${clusterCommand(folder, 'status')}\` and \`${clusterCommand(folder, `logs ${name}`)}\``,
      })
    }
    await poll(isReady, { intervalMs: POLL_MS })
  }
}

/**
 * Brokers first, because they need the nodes to publish wills.
 * @returns the names that had to be killed
 */
export async function stopBrokersAndNodes({
  brokers = [],
  nodes,
}: Pick<ClusterFile, 'brokers' | 'nodes'>): Promise<string[]> {
  return [...(await stopNodes(brokers, STOP_BEFORE_NODES_MS)), ...(await stopNodes(nodes))]
}

/**
 * Stops the broker, and deletes its directory.
 * @throws KvError BadRequest if there is none of that name
 */
export async function removeBroker(folder: string, name: string, say: (text: string) => void): Promise<void> {
  await withFolderLock(folder, async () => {
    const cluster = needCluster(folder)
    const broker = findBroker(cluster, name)
    writeCluster(folder, { ...cluster, removingPid: broker.pid })
    await stopNodes([broker])
    writeCluster(folder, { ...cluster, brokers: (cluster.brokers ?? []).filter((one) => one !== broker) })
    rmSync(nodeFolder(folder, name), { recursive: true, force: true })
  })
  say(`removed ${name} and deleted its directory\n`)
}
