/** Feeds the health model with what this node knows. */
import {
  assessHealth,
  type ClusterHealth,
  type ClusterObservation,
  type HealthProblem,
  healthProblem,
  isFullyServed,
  missingReplicas,
  surveyServices,
} from '@base-kv/client'
import type { DescribedStore, Overlay } from '@base-kv/overlay'
import { movesOfAspect } from '@base-kv/runtime'
import type { NodePeers } from '@base-kv/server'
import type { Steering } from '@base-kv/steering'
import type { Roster } from './roster.ts'

interface HealthMonitorOptions {
  readonly node: string
  /** The node held no replica when it started. */
  readonly startedEmpty: boolean
}

interface HealthMonitorDeps {
  readonly overlay: Overlay
  readonly peers: NodePeers
  readonly roster: Roster
  readonly steering: Steering
  /** This node's stores, now. */
  describe(): readonly DescribedStore[]
}

export class HealthMonitor {
  readonly #options: HealthMonitorOptions
  readonly #deps: HealthMonitorDeps
  #isJoining: boolean

  constructor(options: HealthMonitorOptions, deps: HealthMonitorDeps) {
    this.#options = options
    this.#deps = deps
    this.#isJoining = options.startedEmpty
  }

  observe(): ClusterObservation {
    const { overlay, peers, roster } = this.#deps
    // A broken link shows a crash seconds before gossip declares it.
    const connected = new Set(peers.known().flatMap((peer) => (peer.connected ? peer.host : [])))
    const others = overlay.landscape().stores.filter(({ live, host }) => live && connected.has(host))
    const members = roster.members()
    const services = new Set(members.map(({ service }) => service))
    return {
      stores: [...this.#deps.describe(), ...others.map(({ descriptor }) => descriptor)],
      members,
      lifecycles: roster.lifecycles(),
      votersPerRange: new Map([...services].map((service) => [service, this.#votersPerRange(service)])),
      reported: [...roster.reportedProblems(), ...[...services].flatMap((service) => this.#conflicts(service))],
    }
  }

  health(): ClusterHealth {
    return assessHealth(this.observe())
  }

  missingReplicas(): string[] {
    return missingReplicas(this.observe(), this.#options.node, this.#isJoining)
  }

  /** Once no range needs this node, a later failure of another node no longer makes it unready. */
  checkJoined(): void {
    if (!this.#isJoining) return
    const observation = this.observe()
    this.#isJoining =
      !surveyServices(observation).every(isFullyServed) ||
      missingReplicas(observation, this.#options.node, true).length > 0
  }

  /** Every store reports the same conflicts; the health model removes the duplicates. */
  #conflicts(service: string): HealthProblem[] {
    const { steering } = this.#deps
    const nameOf = (name: string): string =>
      steering.balancers(service).find(({ className }) => className === name)?.shortName ?? name
    return [...steering.states(service)].flatMap(([loser, byStore]) =>
      [...byStore.values()]
        .flatMap(({ conflicts = [] }) => conflicts)
        .map(({ winnerName, aspect }) => {
          const message = `${service}: ${movesOfAspect(aspect)} of ${nameOf(loser)} are suppressed, because they conflict with ${winnerName}`
          return healthProblem('BalancerConflict', message, { service })
        }),
    )
  }

  #votersPerRange(service: string): number | null {
    const counts = [...this.#deps.steering.states(service).values()]
      .flatMap((byStore) => [...byStore.values()])
      .flatMap(({ disable, loadRules }) => (disable ? [] : (loadRules.votersPerRange ?? [])))
    return counts.length > 0 ? Math.max(...counts) : null
  }
}
