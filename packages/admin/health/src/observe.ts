import type { ClusterDescription } from './description.ts'
import type { ClusterHealth, ClusterObservation } from './health-types.ts'
import { healthProblem } from './hints.ts'

const REPORTED_BY_NODES: ReadonlySet<string> = new Set([
  'IdentityConflict',
  'ClockSkew',
  'CannotConnect',
  'CertificateExpiring',
  'AccessFilesDiffer',
  'CannotReload',
  'BootstrapsAlone',
  'BalancerConflict',
  'NoPreferredZone',
])

/**
 * Builds an observation from the nodes' own answers, which are fresher than gossip.
 * @param descriptions the result of `describe()` for each service
 * @param context a node's health report, for what descriptors lack: absent members, rules, lifecycles and conflicts
 */
export function observeCluster(
  descriptions: readonly ClusterDescription[],
  context?: ClusterHealth,
): ClusterObservation {
  const answers = descriptions.flatMap(({ nodes }) => nodes)
  const stores = answers.flatMap(({ store }) => store ?? [])
  const peers = answers.flatMap(({ store, peers: known }) =>
    (known ?? []).map(({ storeId, node, address }) => ({
      id: storeId ?? '',
      service: store?.name ?? '',
      node: node ?? '',
      address: address ?? '',
    })),
  )
  const members = context?.nodes.flatMap(({ name, address, stores: own }) =>
    own.map((store) => ({ ...store, node: name, address })),
  )
  const foreign = answers.filter(({ error }) => error?.reason === 'foreignCluster')
  return {
    stores,
    members: members ?? peers,
    lifecycles: new Map(context?.nodes.map(({ name, lifecycle }) => [name, lifecycle])),
    lostNodes: new Set(context?.nodes.flatMap(({ name, isLost }) => (isLost ? name : []))),
    shrunkServices: new Set(context?.services.flatMap(({ name, lacksNodes }) => (lacksNodes ? name : []))),
    expectedMachines: new Map(context?.services.map(({ name, lacksMachines }) => [name, lacksMachines ? Infinity : 0])),
    machines: new Map(context?.nodes.flatMap(({ name, machine }) => (machine ? [[name, machine]] : []))),
    votersPerRange: new Map(context?.services.map(({ name, votersPerRange }) => [name, votersPerRange])),
    ...(context && { epochs: epochsOf(context) }),
    reported: [
      ...foreign.map(({ address }) => healthProblem('IdentityConflict', `${address} belongs to another cluster`)),
      ...(context?.problems.filter(({ code }) => REPORTED_BY_NODES.has(code)) ?? []),
    ],
  }
}

function epochsOf({ services, problems }: ClusterHealth): Map<string, string> {
  const forming = new Set(
    problems.flatMap(({ code, cause, service }) =>
      code === 'NotBootstrapped' || cause === 'bootstrap' ? service : [],
    ),
  )
  return new Map(services.flatMap(({ name, epoch }) => (epoch && !forming.has(name) ? [[name, epoch]] : [])))
}
