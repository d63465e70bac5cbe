/** What to do about each problem. A hint is built once, from the problem's cause or code, and no decision depends on its text. */
import { forService } from '@base-kv/base'
import {
  type ClusterObservation,
  type HealthProblem,
  healthSeverities,
  isRemoved,
  type NodeHealth,
  type ProblemCause,
  type ServiceHealth,
  type Shortage,
} from './health-types.ts'
import { planServices } from './recovery/recover-plan.ts'
import { allMembers, type ServiceSurvey } from './survey.ts'

/** A problem before its hint is built. One that a node has reported has its hint already. */
export type Finding = Omit<HealthProblem, 'hint'> & { readonly hint?: string | undefined }

interface AssessedCluster {
  readonly observation: ClusterObservation
  readonly surveys: readonly ServiceSurvey[]
  readonly services: readonly ServiceHealth[]
  readonly nodes: readonly NodeHealth[]
}

/** The facts about the cluster on which hints depend. */
interface Situation {
  readonly nodes: readonly NodeHealth[]
  /** The nodes of the services that have unavailable keys. */
  readonly inOutage: ReadonlySet<string>
  /** The command that previews a recovery, in backticks. */
  preview(): string
  /** A final clause that says what to do if the node cannot be repaired. */
  lastResort(node: string): string
}

type Hint = string | ((node: string, situation: Situation) => string)

export const NODE_DOWN_HINT = 'start it; if it is running, check its network and whether it is paused'
const BOOTSTRAP_HINT =
  'start the nodes that have data, if there are any, or else as many as bootstrap.expect requires, and check cluster.seeds; remove a service that you do not need from `stores`'
const LINK_HINT = 'check the network, the firewall and rpc.advertise; stop no node until it is repaired'

/** The entry of a problem's cause applies, or that of its code if it has no cause. */
const hints: Readonly<Record<HealthProblem['code'] | ProblemCause, Hint>> = {
  NotBootstrapped: BOOTSTRAP_HINT,
  RangeUnavailable: (_, { preview }) =>
    `start the missing nodes; if they are permanently lost or their replicas corrupt, run ${preview()}`,
  KeysUnserved: (_, { preview }) =>
    `start the missing nodes; if all their disks are lost, restore a backup, or run ${preview()} to continue without the keys`,
  ReplicasDiffer:
    'keep its nodes running; unless a replica is replaced within minutes, choose the correct one as in docs/backup.md#diverged-replicas',
  IdentityConflict:
    'stop the node that does not belong, keep its data directory elsewhere, and give it an empty one and a unique name',
  CannotConnect: 'see the logs of both nodes',
  NodeDown: (node, { inOutage, lastResort }) => NODE_DOWN_HINT + (inOutage.has(node) ? '' : lastResort(node)),
  LinkDown: LINK_HINT,
  NodeDegraded: (node, { inOutage, lastResort }) =>
    inOutage.has(node)
      ? 'check its disk, network and CPU, and stop no other node'
      : `check its disk, network and CPU, and ask \`base-kv node can-stop ${node}\` before you stop another node${lastResort(node)}`,
  LowDisk:
    'free disk space, delete keys or add a node; the settings storage.diskFreeBytesMin and storage.diskFreePercentMin say how much must be free',
  ReplicaCorrupt: 'check the disk; the leader replaces it automatically, as long as the range has a quorum',
  UnderReplicated: 'stop no further node until it is repaired; see `base-kv balancer plan`',
  ClockSkew: 'synchronize the clock of its machine with NTP',
  BrokerDown:
    'restart it, or check its connection to the nodes; if it is permanently gone, run `base-kv mqtt forget ID`',
  CertificateExpiring:
    'renew it; after its expiry, every new connection fails; see docs/security.md#renew-certificates',
  AccessFilesDiffer: 'give every node the same auth.file',
  CannotReload: 'the node keeps what it has loaded before; repair the file or the JWKS server before you restart it',
  BootstrapsAlone: 'set bootstrap.expect to 0 and list other nodes in cluster.seeds',
  SharedMachine: 'add machines if there are fewer than voters; otherwise see `base-kv balancer why`',
  BalancerConflict: 'disable one of the two balancers, or change its rules; see `base-kv balancer why`',
  NoPreferredZone: 'compare the rule preferredZones with the setting node.zone, or start a node in one of those zones',

  bootstrap: BOOTSTRAP_HINT,
  changing: 'this is normal during a transfer, split or merge; requests wait for the new leader',
  corrupt: (_, { preview }) =>
    `start a node with an intact replica, restore a backup, or extract the intact keys with \`base-kv node salvage DIRECTORY\`; then run ${preview()}`,
  election: 'a quorum of its voters is running, so an election should end this within seconds; if not, see their logs',
  frozen: 'the merge needs every replica of both ranges; start the missing nodes, or repair the degraded ones',
  partitioned: LINK_HINT,
  removed: (node, { inOutage }) =>
    inOutage.has(node)
      ? 'start it; but never start a node that a recovery has declared lost'
      : 'it is being removed, and need not be started',
  replaced: (_, { preview }) =>
    `those nodes run with new, empty stores; put the old store directories back, or run ${preview()}`,
  stalled: 'repair the disk or the network of its voters, start those that are missing, or wait while they catch up',
  starting:
    'this is normal for a few seconds after a node starts; ask `base-kv node can-stop NAME` before you stop another',
  tooFewMachines: (_, { nodes }) => shortageHint('machines', nodes),
  tooFewNodes: (_, { nodes }) => shortageHint('nodes', nodes),
}

const previewCommand = (lost: readonly string[]): string =>
  lost.length > 0
    ? `\`base-kv cluster recover --dry-run --lost ${lost.join()}\``
    : '`base-kv cluster recover --dry-run`'

const UNKNOWN: Situation = { nodes: [], inOutage: new Set(), preview: () => previewCommand([]), lastResort: () => '' }

/** A finding with the severity of its code. */
export const finding = (code: Finding['code'], message: string, details: Partial<Finding> = {}): Finding => ({
  code,
  severity: healthSeverities[code],
  message,
  ...details,
})

/** A problem with the severity and hint of its code. */
export const healthProblem = (
  code: HealthProblem['code'],
  message: string,
  details: Partial<HealthProblem> = {},
): HealthProblem => withHint(finding(code, message, details), UNKNOWN)

export function withHints(findings: readonly Finding[], cluster: AssessedCluster): HealthProblem[] {
  const { observation, services, nodes } = cluster
  const failing = services.flatMap((one) => (one.unavailableRanges + one.unservedSpans > 0 ? one.name : []))
  let preview: string | undefined
  const situation: Situation = {
    nodes,
    inOutage: new Set(allMembers(observation).flatMap(({ node, service }) => (failing.includes(service) ? node : []))),
    preview: () => (preview ??= previewCommand(missingNodes(observation))),
    lastResort: (node) =>
      `; if it cannot be repaired, ${isReplaceable(node, cluster) ? `remove it with \`base-kv node decommission ${node}\`` : 'add a node to take its replicas'}`,
  }
  return findings.map((one) => withHint(one, situation))
}

function withHint({ code, severity, message, hint, ...details }: Finding, situation: Situation): HealthProblem {
  const { cause, node = 'NAME' } = details
  const entry = hints[cause ?? code]
  const build = (): string => (typeof entry === 'string' ? entry : entry(node, situation))
  return { code, severity, message, hint: hint ?? forService(build(), details.service), ...details }
}

/** A recovery covers all services, and refuses to plan unless --lost names the missing members of the ranges without a quorum. */
const missingNodes = (observation: ClusterObservation): string[] =>
  [...new Set(planServices(observation, new Set()).flatMap(({ unnamed }) => unnamed))].sort()

/** Whether other nodes can take the node's place, so that its decommission leaves no range with fewer voters. */
function isReplaceable(node: string, { nodes, surveys }: AssessedCluster): boolean {
  const own = new Set(nodes.find(({ name }) => name === node)?.stores.map(({ id }) => id))
  const others = nodes.filter(({ name, lifecycle, lowDisk }) => name !== node && lifecycle === 'active' && !lowDisk)
  return surveys.every(({ stores, ranges }) => {
    const usable = stores.filter((store) => others.some(({ name }) => name === store.node)).length
    return ranges.every(({ voterSets }) =>
      voterSets.every((set) => set.length <= usable || !set.some((id) => own.has(id))),
    )
  })
}

/** What to do if services lack nodes or machines. It names only running nodes, because the others may have been gone for years. */
export function shortageHint(unit: Shortage, nodes: readonly NodeHealth[]): string {
  const idle = nodes.flatMap(({ name, state, lifecycle, isLost }) =>
    state === 'up' && isRemoved(lifecycle) && !isLost ? name : [],
  )
  const undo = idle.length > 0 ? `, or run \`base-kv node undrain ${idle.join(' ')}\`` : ''
  return `the cluster has fewer ${unit} than it had; add a ${unit === 'nodes' ? 'node' : 'machine'}${undo}; to stay at this size, run \`base-kv cluster accept-size\``
}
