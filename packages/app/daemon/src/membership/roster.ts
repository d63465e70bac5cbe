/**
 * The cluster's members, including those that are down, and their lifecycles. Combines gossip, which forgets a stopped
 * node, with the durable member lists of this node and the others.
 */
import { type HostId, parseStoreId, type StoreId } from '@base-kv/base'
import {
  type ClusterMember,
  countMachines,
  type HealthProblem,
  healthProblem,
  type NodeLifecycle,
} from '@base-kv/health'
import type { NodeIdentity } from '@base-kv/identity'
import { MACHINE_ATTRIBUTE } from '@base-kv/landscape'
import type { Overlay, LandscapeStore } from '@base-kv/overlay'
import { acceptances, decodeReport, lifecycleRequests, type NodeReport, retirements } from './gossip-records.ts'

export class Roster {
  readonly #overlay: Overlay
  readonly #identity: NodeIdentity
  readonly #decoded = new WeakMap<Uint8Array, NodeReport>()

  constructor(deps: { readonly overlay: Overlay; readonly identity: NodeIdentity }) {
    this.#overlay = deps.overlay
    this.#identity = deps.identity
  }

  /** Each store once, the live ones first. */
  members(stores = this.#overlay.landscape().stores): ClusterMember[] {
    const remembered = [...this.#identity.members, ...[...this.#reports().values()].flatMap(({ absent }) => absent)]
    const retired = this.ofRetiredServices()
    const members = new Map<string, ClusterMember>()
    for (const member of [...liveMembers(stores), ...remembered.filter(({ id }) => !retired.has(id))]) {
      if (!members.has(member.id)) members.set(member.id, member)
    }
    return [...members.values()]
  }

  /** The stores whose latest process announced its shutdown. */
  leftStores(): Set<string> {
    const left = new Set(this.#overlay.members().flatMap(({ host, state }) => (state === 'left' ? host : [])))
    return new Set(
      this.#overlay.landscape().stores.flatMap(({ host, descriptor: { id } }) => (id && left.has(host) ? id : [])),
    )
  }

  /** The stores of services that an operator has retired. */
  ofRetiredServices(): Set<string> {
    return new Set([...retirements(this.#overlay.choices()).values()].flatMap(({ stores }) => stores))
  }

  /** The epoch of a service, even if all its stores are lost. Null if no node remembers one. */
  epochOf(service: string): string | null {
    const candidates = [
      this.#identity.epochOf(service),
      ...this.#identity.members.map((member) => (member.service === service ? member.epoch : '')),
      ...[...this.#reports().values()].map(({ epochs }) => epochs?.[service]),
      retirements(this.#overlay.choices()).get(service)?.epoch,
      // A single node has no members. Only its record of the bootstrap outlives a store.
      this.#overlay.epochOf(service),
    ]
    return candidates.find((epoch) => epoch) ?? null
  }

  /** Stores that were decommissioned, or whose node has come back with a new store. */
  retired(stores: readonly LandscapeStore[]): StoreId[] {
    const live = liveMembers(stores)
    const liveIds = new Set(live.map(({ id }) => id))
    const occupied = new Set(live.map(({ node, service }) => `${node} ${service}`))
    const replaced = this.members(stores).flatMap(({ id, node, service }) =>
      !liveIds.has(id) && occupied.has(`${node} ${service}`) ? id : [],
    )
    const decommissioned = [...lifecycleRequests(this.#overlay.choices()).values()].flatMap((request) =>
      request.kind === 'decommission' ? request.stores : [],
    )
    return [...new Set([...replaced, ...decommissioned])].sort().flatMap((id) => parseStoreId(id) ?? [])
  }

  /** By node name. Active nodes are omitted. */
  lifecycles(): Map<string, NodeLifecycle> {
    const lifecycles = new Map<string, NodeLifecycle>()
    const members = this.members()
    for (const [name, request] of lifecycleRequests(this.#overlay.choices())) {
      const own = members.filter(({ node }) => node === name)
      // Live stores come first, so this is false once the node runs on a new disk.
      const applies = own[0] ? request.stores.includes(own[0].id) : request.kind === 'decommission'
      if (applies) lifecycles.set(name, request.kind === 'drain' ? 'drained' : 'decommissioning')
    }
    return lifecycles
  }

  /** The nodes whose present stores a recovery has declared lost. */
  lostNodes(lifecycles: ReadonlyMap<string, NodeLifecycle>): Set<string> {
    const requests = [...lifecycleRequests(this.#overlay.choices())]
    return new Set(requests.flatMap(([node, { lost }]) => (lost && lifecycles.has(node) ? node : [])))
  }

  /**
   * By service, the most nodes that it has had. A node stays a member until it is decommissioned, and that request then records the
   * number. Releases up to 0.6.0 record none, so a node that they decommissioned counts like a member. After their recoveries, the
   * members may be replacements, so only the lost nodes and one survivor are certain.
   */
  formerNodes(members = this.members(), lifecycles = this.lifecycles()): Map<string, number> {
    const requests = [...lifecycleRequests(this.#overlay.choices())]
    const removed = requests.filter(([node]) => lifecycles.get(node) === 'decommissioning')
    const beforeRecovery = requests.filter(([, { lost, formerNodes }]) => lost && !formerNodes).length + 1
    const countOf = (service: string): number => {
      const names = new Set(members.flatMap((member) => (member.service === service ? member.node : [])))
      let recorded = 0
      for (const [node, { formerNodes, lost, services = [service] }] of removed) {
        if (formerNodes || lost) {
          names.delete(node)
          recorded = Math.max(recorded, formerNodes ? (formerNodes[service] ?? 0) : beforeRecovery)
        } else if (services.includes(service)) names.add(node)
      }
      return Math.max(names.size, recorded)
    }
    return new Map([...new Set(members.map(({ service }) => service))].map((service) => [service, countOf(service)]))
  }

  /**
   * By service, the most machines that it has had, which is recorded like the number of nodes. Only named machines count, because a
   * node that names none may turn out to share one.
   */
  formerMachines(members = this.members(), lifecycles = this.lifecycles()): Map<string, number> {
    const machines = this.machines(members)
    const recorded = new Map(
      [...lifecycleRequests(this.#overlay.choices())].flatMap(([node, { formerMachines = {} }]) =>
        lifecycles.get(node) === 'decommissioning' ? [[node, formerMachines]] : [],
      ),
    )
    const counts = [...new Set(members.map(({ service }) => service))].map((service): [string, number] => {
      const nodes = members.flatMap((one) => (one.service === service && !recorded.has(one.node) ? one.node : []))
      const present = new Set(nodes.flatMap((node) => machines.get(node) ?? [])).size
      return [service, Math.max(present, ...Array.from(recorded.values(), (former) => former[service] ?? 0))]
    })
    return new Map(counts.filter(([, count]) => count > 0))
  }

  /** As `formerNodes` and `formerMachines`, but with the lower numbers that an operator has accepted. */
  expectedSize(
    members: ClusterMember[],
    lifecycles: Map<string, NodeLifecycle>,
  ): Record<'expectedNodes' | 'expectedMachines', Map<string, number>> {
    const expectedNodes = this.formerNodes(members, lifecycles)
    const expectedMachines = this.formerMachines(members, lifecycles)
    for (const [service, { nodes, namedMachines = 0 }] of acceptances(this.#overlay.choices())) {
      expectedNodes.set(service, nodes.length)
      expectedMachines.set(service, namedMachines)
    }
    return { expectedNodes, expectedMachines }
  }

  /** The services to which a node or a machine has been added since an operator accepted their size. */
  grownServices(): string[] {
    const accepted = [...acceptances(this.#overlay.choices())]
    if (accepted.length === 0) return []
    const lifecycles = this.lifecycles()
    const staying = liveMembers(
      this.#overlay.landscape().stores.filter(({ descriptor }) => descriptor.leaving !== 'forGood'),
    ).filter(({ node }) => lifecycles.get(node) !== 'decommissioning')
    return accepted.flatMap(([service, { nodes, machines = Infinity }]) => {
      const present = staying.flatMap((one) => (one.service === service ? one.node : []))
      return present.some((node) => !nodes.includes(node)) || countMachines(present, this.machines()) > machines
        ? service
        : []
    })
  }

  /** The machine of each node that names one, whether or not it runs. */
  machines(members = this.members()): Map<string, string> {
    const machines = new Map(
      [...lifecycleRequests(this.#overlay.choices())].map(([node, { machine = '' }]) => [node, machine]),
    )
    for (const { node, machine } of members) if (machine) machines.set(node, machine)
    // A running process comes last, and so replaces what an earlier one of its name published.
    for (const { descriptor } of this.#overlay.landscape().stores.toSorted((a, b) => Number(a.live) - Number(b.live)))
      machines.set(descriptor.node ?? '', descriptor.attributes?.[MACHINE_ATTRIBUTE] ?? '')
    const names = new Set(members.map(({ node }) => node))
    return new Map([...machines].filter(([node, machine]) => machine !== '' && names.has(node)))
  }

  /** The sorted names of a machine's nodes. If all have been removed, those names, so that their removal can be repeated. */
  nodesOn(machine: string): string[] {
    const remembered = [...this.machines()].flatMap(([node, one]) => (one === machine ? node : []))
    // Two machines may each run a node of one name.
    const running = liveMembers(this.#overlay.landscape().stores).flatMap((one) =>
      one.machine === machine ? one.node : [],
    )
    if (remembered.length + running.length > 0) return [...new Set([...remembered, ...running])].sort()
    const names = new Set(this.members().map(({ node }) => node))
    return [...lifecycleRequests(this.#overlay.choices())]
      .flatMap(([node, request]) =>
        request.kind === 'decommission' && request.machine === machine && !names.has(node) ? node : [],
      )
      .sort()
  }

  reportedProblems(): HealthProblem[] {
    const reports = [...this.#reports()].map(([host, report]) => ({ ...report, node: this.#overlay.nodeName(host) }))
    const ofNodes = reports.flatMap(({ node, conflicts, bootstrapsAlone, problems: own = [] }) => {
      const problems = [...own, ...conflicts.map((conflict) => healthProblem('IdentityConflict', conflict))]
      if (!bootstrapsAlone) return problems
      const message = `node ${node} has bootstrap.expect 1 and can bootstrap a second cluster if it loses its disk while no other node can reach it`
      return [...problems, healthProblem('BootstrapsAlone', message, { node })]
    })
    return [...ofNodes, ...accessDifferences(reports)]
  }

  #reports(): Map<HostId, NodeReport> {
    return new Map(
      [...this.#overlay.nodeReports()].map(([host, bytes]) => {
        const report = this.#decoded.get(bytes) ?? decodeReport(bytes)
        this.#decoded.set(bytes, report)
        return [host, report]
      }),
    )
  }
}

function accessDifferences(reports: readonly (NodeReport & { readonly node: string })[]): HealthProblem[] {
  const nodesByDigest = new Map<string, string[]>()
  for (const { node, accessDigest } of reports.toSorted((a, b) => (a.node < b.node ? -1 : 1))) {
    if (accessDigest !== undefined) nodesByDigest.getOrInsertComputed(accessDigest, () => []).push(node)
  }
  if (nodesByDigest.size < 2) return []
  const groups = [...nodesByDigest].map(
    ([digest, nodes]) => `${digest ? 'one version' : 'none'} on ${nodes.join(', ')}`,
  )
  return [healthProblem('AccessFilesDiffer', `the nodes use different access files: ${groups.join('; ')}`)]
}

const liveMembers = (stores: readonly LandscapeStore[]): ClusterMember[] =>
  stores.flatMap(({ live, descriptor: { id, name, node, address, attributes } }) =>
    live && id
      ? { id, service: name ?? '', node: node ?? '', address: address ?? '', machine: attributes?.[MACHINE_ATTRIBUTE] }
      : [],
  )
