/** Feeds the health model with what this node knows. */
import type { Clock } from '@base-kv/base'
import {
  assessHealth,
  brokerProblems,
  type ClusterHealth,
  type ClusterObservation,
  type HealthProblem,
  healthProblem,
  isFullyServed,
  missingReplicas,
  surveyServices,
} from '@base-kv/health'
import { highestLevel, supportedLevelOf } from '@base-kv/landscape'
import type { BrokerMonitor } from '@base-kv/pubsub'
import type { DescribedStore, LandscapeStore, Overlay } from '@base-kv/overlay'
import { movesOfAspect, ZONES_RULE } from '@base-kv/runtime/internal'
import type { NodePeers } from '@base-kv/server'
import type { BalancerControl, BalancerState } from '@base-kv/control'
import type { NodeConfig } from '../config/index.ts'
import type { Roster } from './roster.ts'

/**
 * Gossip suspects a crashed node sooner than this, so one that is still alive by then is partitioned from only this
 * node.
 */
const LINK_FAULT_AFTER_MS = 10_000
/** Nodes learn a new epoch before its first range reports. This much later, a missing range is an outage. */
const BOOTSTRAP_MS = 10_000

interface HealthMonitorOptions {
  readonly node: string
  /** The node held no replica when it started. */
  readonly startedEmpty: boolean
  readonly siblings: NonNullable<NodeConfig['siblings']>
}

interface HealthMonitorDeps {
  readonly overlay: Overlay
  readonly peers: NodePeers
  readonly roster: Roster
  readonly balancers: BalancerControl
  readonly brokers: Pick<BrokerMonitor, 'list'>
  readonly clock: Clock
  /** This node's stores, now. */
  describe(): readonly DescribedStore[]
}

export class HealthMonitor {
  readonly #options: HealthMonitorOptions
  readonly #deps: HealthMonitorDeps
  /** By host, for live members without a connection. */
  #disconnectedMs = new Map<string, number>()
  #isJoining: boolean

  constructor(options: HealthMonitorOptions, deps: HealthMonitorDeps) {
    this.#options = options
    this.#deps = deps
    this.#isJoining = options.startedEmpty
  }

  observe(): ClusterObservation {
    const { overlay, roster, clock } = this.#deps
    // A broken link shows a crash seconds before gossip declares it.
    const reachable = this.noteLinks()
    for (const [host, sinceMs] of this.#disconnectedMs)
      if (clock.monotonicMs() - sinceMs >= LINK_FAULT_AFTER_MS) reachable.add(host)
    const live = overlay.landscape().stores.filter((store) => store.live)
    const others = live.filter(({ host }) => reachable.has(host))
    const members = roster.members()
    const services = new Set(members.map(({ service }) => service))
    const stores = [...this.#deps.describe(), ...others.map(({ descriptor }) => descriptor)]
    const lifecycles = roster.lifecycles()
    return {
      stores,
      members,
      lifecycles,
      lostNodes: roster.lostNodes(lifecycles),
      ...roster.expectedSize(members, lifecycles),
      machines: roster.machines(members),
      epochs: this.#epochs(services),
      leftStores: roster.leftStores(),
      startingNodes: new Set(live.flatMap(({ descriptor: { starting, node } }) => (starting && node ? node : []))),
      votersPerRange: new Map([...services].map((service) => [service, this.#votersPerRange(service)])),
      reported: [
        ...roster.reportedProblems(),
        ...outdatedNodes(stores),
        ...brokerProblems(this.#deps.brokers.list()),
        ...[...services].flatMap((service) => this.#conflicts(service)),
        ...[...services].flatMap((service) => this.#emptyZones(service, live)),
      ],
    }
  }

  /**
   * Call it when a connection comes or goes.
   * @returns the connected hosts
   */
  noteLinks(): Set<string> {
    const { overlay, peers, clock } = this.#deps
    const connected = new Set(peers.known().flatMap((peer) => (peer.connected ? peer.host : [])))
    const [, ...members] = overlay.members()
    const unconnected = members.filter(({ host, state }) => state === 'alive' && !connected.has(host))
    this.#disconnectedMs = new Map(
      unconnected.map(({ host }) => [host, this.#disconnectedMs.get(host) ?? clock.monotonicMs()]),
    )
    return connected
  }

  /** Whether this node was removed from the cluster, and holds no replica any more. */
  get isDecommissioned(): boolean {
    const { roster } = this.#deps
    if (roster.lifecycles().get(this.#options.node) !== 'decommissioning') return false
    return this.health().nodes.some(
      ({ name, lifecycle }) => name === this.#options.node && lifecycle === 'decommissioned',
    )
  }

  health(): ClusterHealth {
    return assessHealth(this.observe())
  }

  /** The replicas that this node, or a sibling, has yet to receive or catch up on. */
  missingReplicas(): string[] {
    const observation = this.observe()
    const ofSiblings = this.#options.siblings.flatMap(({ name }) =>
      missingReplicas(observation, name, false).map((reason) => `${reason} (${name})`),
    )
    return [...missingReplicas(observation, this.#options.node, this.#isJoining), ...ofSiblings]
  }

  /** The names of the siblings that are unreachable, except those that are being removed. */
  missingSiblings(): string[] {
    const { siblings } = this.#options
    if (siblings.length === 0) return []
    const { stores, lifecycles } = this.observe()
    const reachable = new Set(stores.map(({ address }) => address))
    return siblings.flatMap(({ name, address }) =>
      reachable.has(address) || lifecycles?.get(name) === 'decommissioning' ? [] : name,
    )
  }

  /** Once no range needs this node, a later failure of another node no longer makes it unready. */
  clusterChanged(): void {
    if (!this.#isJoining) return
    const observation = this.observe()
    this.#isJoining =
      !surveyServices(observation).every(isFullyServed) ||
      missingReplicas(observation, this.#options.node, true).length > 0
  }

  #epochs(services: ReadonlySet<string>): Map<string, string> {
    const { overlay, roster, clock } = this.#deps
    const { stores } = overlay.landscape()
    const epochs = new Map<string, string>()
    for (const service of services) {
      const epoch = roster.epochOf(service)
      if (!epoch) continue
      // An epoch is the HLC timestamp of its bootstrap.
      const isOld = Math.abs(clock.wallMs() - Number(epoch) / 2 ** 16) >= BOOTSTRAP_MS
      if (isOld || stores.some(({ descriptor }) => descriptor.name === service && descriptor.epochConfirmed))
        epochs.set(service, epoch)
    }
    return epochs
  }

  /** Every store reports the same conflicts; the health model removes the duplicates. */
  #conflicts(service: string): HealthProblem[] {
    const { balancers } = this.#deps
    const nameOf = (name: string): string =>
      balancers.balancers(service).find(({ className }) => className === name)?.shortName ?? name
    return [...balancers.states(service)].flatMap(([loser, byStore]) =>
      [...byStore.values()]
        .flatMap(({ conflicts = [] }) => conflicts)
        .map(({ winnerName, aspect }) => {
          const message = `${service}: ${movesOfAspect(aspect)} of ${nameOf(loser)} are suppressed, because they conflict with ${winnerName}`
          return healthProblem('BalancerConflict', message, { service })
        }),
    )
  }

  /** A list in which no zone has a node has no effect, and is usually misspelt. */
  #emptyZones(service: string, live: readonly LandscapeStore[]): HealthProblem[] {
    const zones = this.#activeStates(service).find(({ listRules }) => listRules?.[ZONES_RULE])?.listRules?.[ZONES_RULE]
    const isInZones = ({ descriptor: { name, attributes } }: LandscapeStore): boolean =>
      name === service && zones?.includes(attributes?.['zone'] ?? '') === true
    if (!zones || live.some(isInZones)) return []
    return [
      healthProblem('NoPreferredZone', `${service}: no live node is in a preferred zone (${zones.join(', ')})`, {
        service,
      }),
    ]
  }

  #activeStates(service: string): BalancerState[] {
    const states = [...this.#deps.balancers.states(service).values()].flatMap((byStore) => [...byStore.values()])
    return states.filter(({ disable }) => !disable)
  }

  #votersPerRange(service: string): number | null {
    const counts = this.#activeStates(service).flatMap(({ loadRules }) => loadRules.votersPerRange ?? [])
    return counts.length > 0 ? Math.max(...counts) : null
  }
}

/** Nodes whose release lacks the feature level of one of their services. */
function outdatedNodes(stores: readonly DescribedStore[]): HealthProblem[] {
  return stores.flatMap((store) => {
    const { node } = store
    const level = highestLevel(stores.filter(({ name }) => name === store.name))
    if (!node || supportedLevelOf(store) >= level) return []
    const message = `node ${node} receives no replicas: its release does not support feature level ${level}`
    return healthProblem('IdentityConflict', message, { node, hint: 'install the current release on that node' })
  })
}
