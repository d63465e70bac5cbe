/** `cluster up` does not reshape a running cluster, so it refuses flags that ask for a different one. */
import { KvError } from '@base-kv/base'
import { clusterCommand, type ClusterFile } from './cluster-folder.ts'
import { portOf, portsOfBroker } from './ports.ts'
import { isPreSplit } from './pre-split.ts'
import { fetchView } from './readiness.ts'

const DESCRIBE_TIMEOUT_MS = 10_000

export interface ClusterShape {
  readonly folder: string
  /** Default: the saved value, or 3. */
  readonly nodes: number | undefined
  /** Default: the saved value, or 7700. */
  readonly basePort: number | undefined
  /** Whether each node gets an MQTT broker. Default: the saved brokers, if any. */
  readonly mqtt?: boolean | undefined
  /** The port of b1. Default: the saved value, or one derived from the base port. */
  readonly mqttPort?: number | undefined
  readonly fresh: boolean
  /** The minimum number of ranges. */
  readonly ranges: number
}

/** @throws KvError BadConfig for the first flag that the running cluster does not satisfy */
export function refuseUnmetFlags(asked: ClusterShape, cluster: ClusterFile): void {
  const { folder, nodes, basePort, mqttPort } = asked
  const command = (words: string): string => `\`${clusterCommand(folder, words)}\``
  const restart = restartHint(folder)
  const refuse = (flag: string, state: string, hint = restart): never => {
    throw refusal(folder, flag, state, hint)
  }
  if (asked.fresh) refuse('--fresh', '')
  const count = cluster.nodes.length
  if (nodes !== undefined && nodes !== count) {
    const hint = `omit --nodes, or use ${command(nodes > count ? 'add' : 'remove NODE')}`
    refuse(`--nodes ${nodes}`, ` with ${count} ${count === 1 ? 'node' : 'nodes'}`, hint)
  }
  if (basePort !== undefined && basePort !== cluster.basePort) {
    const hint = `choose another --data for a second cluster, or ${restart}`
    refuse(`--base-port ${basePort}`, ` with base port ${cluster.basePort}`, hint)
  }
  if (cluster.brokers?.length) {
    if (asked.mqtt === false) refuse('--no-mqtt', ' with brokers')
    const port = portOf(portsOfBroker(cluster, 1).mqtt)
    if (mqttPort !== undefined && mqttPort !== port) refuse(`--mqtt-port ${mqttPort}`, ` with MQTT port ${port}`)
  }
}

/**
 * Call it when the cluster is available: an outage can hide ranges.
 * @throws KvError BadConfig
 */
export async function refuseUnmetRanges({ folder, ranges }: ClusterShape, endpoints: readonly string[]): Promise<void> {
  if (ranges > 1 && !isPreSplit(await fetchView(endpoints, DESCRIBE_TIMEOUT_MS), ranges))
    throw refusal(
      folder,
      `--ranges ${ranges}`,
      ' with other ranges',
      `use \`base-kv range split --key KEY\`, or ${restartHint(folder)}`,
    )
}

const restartHint = (folder: string): string =>
  `stop it with \`${clusterCommand(folder, 'down')}\`, then repeat this command`

const refusal = (folder: string, flag: string, state: string, hint: string): KvError =>
  new KvError('BadConfig', `cannot apply ${flag}: a cluster is already running in ${folder}${state}`, { hint })
