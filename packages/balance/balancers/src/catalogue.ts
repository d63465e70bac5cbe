/** The built-in balancers of each service: their names, their default rules, and which are on by default. */
import type { BalancerFactory, StoreView, UnfitStores } from '@base-kv/runtime/internal'
import { evacuationProblem, isDecommissioning, leaderProblems } from './eligible.ts'
import { inactiveMergeRules, inactiveReplicaRules, inactiveSplitRules } from './inactive-rules.ts'
import { preferredZonesRule } from './placement/preferred-zones.ts'
import { rangeLeader } from './range-leader.ts'
import { rangeMerge, rangeMergeRules } from './boundaries/range-merge.ts'
import { defaultRangesPerStore, rangeSplit, rangeSplitRules } from './boundaries/range-split.ts'
import { replicaCount, type ReplicaCountDefaults, replicaCountRules } from './replicas/replica-count.ts'
import { unreachableReplica, unreachableReplicaRules } from './replicas/unreachable-replica.ts'

interface ServiceDefaults {
  readonly replicas: ReplicaCountDefaults
  /** Whether ranges split and merge by default. Every node serves dist.worker's reads, so it gains little. */
  readonly isSplitOn: boolean
  readonly splitAliases: readonly string[]
}

const services: Readonly<Record<string, ServiceDefaults>> = {
  'dist.worker': {
    replicas: { votersPerRange: 3, learnersPerRange: -1 },
    isSplitOn: false,
    splitAliases: ['org.apache.bifromq.dist.worker.balance.DistWorkerSplitBalancerFactory'],
  },
  'inbox.store': { replicas: { votersPerRange: 3, learnersPerRange: 0 }, isSplitOn: true, splitAliases: [] },
  'retain.store': { replicas: { votersPerRange: 3, learnersPerRange: -1 }, isSplitOn: true, splitAliases: [] },
  'kv.store': { replicas: { votersPerRange: 3, learnersPerRange: 0 }, isSplitOn: true, splitAliases: [] },
}

/** @param cores of this machine */
export const builtInFactories = (cores: number): BalancerFactory[] => [
  unreachable,
  ...Object.entries(services).flatMap(([service, defaults]) => factoriesOf(service, defaults, cores)),
]

const unreachable: BalancerFactory = {
  className: 'org.apache.bifromq.basekv.balance.UnreachableReplicaRemovalBalancerFactory',
  aliases: [],
  shortName: 'unreachable-replica',
  services: null,
  step: 'repair',
  specs: unreachableReplicaRules,
  isBuiltin: true,
  isEnabledByDefault: true,
  make: () => unreachableReplica,
}

const unfitToLead = (view: StoreView): UnfitStores => ({ toLead: new Set(leaderProblems(view).keys()) })

function unfitToHost(view: StoreView): UnfitStores {
  const unfit = view.landscape.stores.filter(
    (store) => isDecommissioning(store, view) || evacuationProblem(store, view),
  )
  return { toHost: new Set(unfit.map(({ id }) => id)) }
}

function factoriesOf(service: string, defaults: ServiceDefaults, cores: number): BalancerFactory[] {
  const common = { services: [service], aliases: [], isBuiltin: false, isEnabledByDefault: true }
  const className = (name: string) => `org.apache.bifromq.${service}.balance.${name}`
  return [
    {
      ...common,
      className: className('ReplicaCntBalancerFactory'),
      shortName: 'replica-count',
      step: 'replicas',
      specs: replicaCountRules(defaults.replicas),
      make: () => replicaCount,
      inactiveRules: inactiveReplicaRules,
      unfitStores: unfitToHost,
    },
    {
      ...common,
      className: className('RangeLeaderBalancerFactory'),
      shortName: 'range-leader',
      step: 'leaders',
      specs: [],
      listSpecs: [preferredZonesRule],
      make: () => rangeLeader,
      unfitStores: unfitToLead,
    },
    {
      ...common,
      className: className('RangeSplitBalancerFactory'),
      aliases: defaults.splitAliases,
      shortName: 'range-split',
      step: 'split',
      specs: rangeSplitRules(defaultRangesPerStore(cores)),
      isEnabledByDefault: defaults.isSplitOn,
      make: () => rangeSplit,
      inactiveRules: inactiveSplitRules,
    },
    {
      ...common,
      className: className('RangeMergeBalancerFactory'),
      shortName: 'range-merge',
      step: 'merge',
      specs: rangeMergeRules,
      isEnabledByDefault: defaults.isSplitOn,
      make: () => rangeMerge,
      inactiveRules: inactiveMergeRules,
    },
  ]
}
