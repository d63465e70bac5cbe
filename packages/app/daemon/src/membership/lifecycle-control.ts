/** Drain, decommission, can-stop and recovery, for any node of the cluster, and the acceptance of a smaller cluster. */
import { KvError, toKvError } from '@base-kv/base'
import type { SnapshotClient } from '@base-kv/client/internal'
import {
  allMembers,
  assessHealth,
  type ClusterMember,
  type ClusterObservation,
  countMachines,
  decommissionObstacles,
  drainObstacles,
  incomingVoters,
  isFullyServed,
  isOutage,
  type NodeLifecycle,
  observeCluster,
  recoverCluster,
  type RecoveryReport,
  type RecoveryRequest,
  remainingNodes,
  repairStep,
  shortageOf,
  spareVoters,
  surveyServices,
} from '@base-kv/health'
import {
  type AcceptedSize,
  HttpError,
  type Lifecycle,
  type LifecycleProgress,
  type NodeNames,
  type NodeSelection,
  type StopCheck,
} from '@base-kv/http'
import { impairmentLimits, poorlyLinked } from '@base-kv/landscape'
import type { Overlay } from '@base-kv/overlay'
import {
  acceptanceRegister,
  acceptances,
  type LifecycleRequest,
  lifecycleRequests,
  lifecycleWrites,
  lostStores,
  retirementRegister,
  retirements,
} from './gossip-records.ts'
import type { HealthMonitor } from './health-monitor.ts'
import { ambiguousNames, RENAME_HINT, stoppedWith, supervisedNodes } from './related-nodes.ts'
import type { Roster } from './roster.ts'
import { judgeStop } from './stop-check.ts'

/** Maximum stores recorded per node name. A name keeps the stores of earlier recoveries. */
const DECOMMISSIONED_STORES_MAX = 64
/** Long enough to tell a stalled disk from a slow one. A healthy node answers at once. */
const PROBE_MS = impairmentLimits.stalledMs + 100
/** A node that needs longer than this after its probes counts as unreachable. */
const DESCRIBE_MS = 2_000

type FormerSize = Pick<LifecycleRequest, 'formerNodes' | 'formerMachines'>

interface LifecycleControlDeps {
  readonly overlay: Overlay
  readonly roster: Roster
  readonly monitor: HealthMonitor
  openClient(service: string, endpoints: readonly string[]): SnapshotClient
}

export class LifecycleControl implements Lifecycle {
  readonly #deps: LifecycleControlDeps

  constructor(deps: LifecycleControlDeps) {
    this.#deps = deps
  }

  select(selection: NodeSelection): NodeNames {
    const names =
      'node' in selection
        ? selection.node.split(',')
        : selection.machine.split(',').flatMap((one) => this.#nodesOf(one))
    for (const name of names) this.#requireKnown(name)
    const [first = '', ...others] = new Set(names)
    return [first, ...others]
  }

  async drain(...nodes: NodeNames): Promise<void> {
    const action = `drain ${nodes.join(', ')}`
    const { observation } = await this.#observeFor(nodes)
    refuse(action, ambiguousNames(observation, nodes), RENAME_HINT)
    for (const node of nodes) {
      if (observation.lifecycles?.get(node) !== 'decommissioning') continue
      refuse(`drain ${node}`, ['it is being decommissioned'], `cancel that with \`base-kv node undrain ${node}\``)
    }
    refuse(
      action,
      drainObstacles(observation, nodes),
      repairStep(this.#withRunning(observation), nodes)?.hint ?? 'start, undrain or add another node first',
    )
    await this.#requestFor(nodes, 'drain', observation)
  }

  async undrain(node: string): Promise<LifecycleProgress | void> {
    this.#requireKnown(node)
    const { roster } = this.#deps
    const wasLost = roster.lostNodes(roster.lifecycles()).has(node)
    const cancellation = new Map([[node, null]])
    await this.#request(cancellation)
    // A node can cancel only the requests that it knows. The confirming node may just have told it of one.
    if (lifecycleRequests(this.#deps.overlay.choices()).has(node)) await this.#request(cancellation)
    const lost = wasLost && { lost: [node] }
    if (roster.members().some((member) => member.node === node))
      return lost ? { ...this.progress(node), ...lost } : undefined
    // The request was all that the cluster remembered of a removed node.
    return { node, lifecycle: 'active', leaders: 0, replicas: 0, done: true, waitingFor: '', ...lost }
  }

  async decommission(...asked: NodeNames): Promise<void> {
    const action = `decommission ${asked.join(', ')}`
    const { observation } = await this.#observeFor(asked)
    refuse(action, ambiguousNames(observation, asked), RENAME_HINT)
    // The nodes of a dead machine may be removed one at a time.
    const running = new Set(this.#withRunning(observation).stores.map(({ id }) => id))
    const affected = observation.members.filter(({ id, node }) => running.has(id) || asked.includes(node))
    for (const [first, further] of supervisedNodes(affected)) {
      const staying = further.filter(
        (node) => !asked.includes(node) && observation.lifecycles?.get(node) !== 'decommissioning',
      )
      if (!asked.includes(first) || staying.length === 0) continue
      const hint = `remove all nodes of the machine with \`base-kv node decommission --machine ${observation.machines?.get(first)}\``
      refuse(action, [`the service and data directory of ${first} also hold ${staying.join(', ')}`], hint)
    }
    const members = allMembers(observation)
    const lost = lostStores(this.#deps.overlay.choices())
    // The others are already removed and forgotten, or a recovery has decommissioned them.
    const nodes = asked.filter((name) => members.some(({ node, id }) => node === name && !lost.has(id)))
    if (nodes.length === 0) return
    refuse(
      action,
      decommissionObstacles(observation, nodes),
      repairStep(this.#withRunning(observation), nodes)?.hint ??
        'add or undrain other nodes first; see `base-kv status`',
    )
    // A node without replicas needs no balancer.
    const empty = assessHealth(observation).nodes.flatMap(({ name, replicas }) => (replicas === 0 ? name : []))
    for (const { service } of members.filter(({ node }) => nodes.includes(node) && !empty.includes(node))) {
      if (observation.votersPerRange?.get(service) !== null) continue
      const hint = `run \`base-kv balancer enable replica-count --service ${service}\``
      refuse(action, [`the replica-count balancer of ${service} is disabled`], hint)
    }
    await this.#requestFor(nodes, 'decommission', observation)
  }

  async acceptSize(): Promise<AcceptedSize[]> {
    const observation = this.#deps.monitor.observe()
    const earlier = acceptances(this.#deps.overlay.choices())
    const accepted = surveyServices(observation).flatMap((survey): AcceptedSize[] => {
      const service = survey.name
      if (shortageOf(observation, survey))
        return [{ service, nodes: remainingNodes(observation, survey), changed: true }]
      const nodes = earlier.get(service)?.nodes
      return nodes ? [{ service, nodes, changed: false }] : []
    })
    const writes = accepted
      .filter(({ changed }) => changed)
      .map(({ service, nodes }) =>
        acceptanceRegister(service, {
          nodes,
          machines: countMachines(nodes, observation.machines),
          namedMachines: new Set(nodes.flatMap((node) => observation.machines?.get(node) ?? [])).size,
        }),
      )
    if (writes.length > 0) await this.#store(new Map(writes))
    return accepted
  }

  progress(name: string): LifecycleProgress {
    this.#requireKnown(name)
    const { monitor, overlay } = this.#deps
    const observation = monitor.observe()
    const { nodes, status, summary } = monitor.health()
    const { lifecycle = 'decommissioned', leaders = 0, replicas = 0 } = nodes.find((node) => node.name === name) ?? {}
    // Like a node that is down, one with bad links may never confirm.
    const unheard = surveyServices(observation).flatMap(({ stores }) => [...poorlyLinked(stores)])
    const isAnnounced = overlay
      .landscape()
      .stores.filter(
        ({ live, descriptor }) => live && descriptor.node === name && !unheard.includes(descriptor.id ?? ''),
      )
      .every(({ descriptor }) => (descriptor.leaving === 'no') === (lifecycle === 'active'))
    let waitingFor = ''
    if (lifecycle === 'decommissioning' && replicas > 0) {
      const isHeld = observation.stores.some(
        ({ node, ranges }) => node === name && ranges?.some((one) => one.replicasDiffer),
      )
      waitingFor = `${replicas} ${replicas === 1 ? 'replica' : 'replicas'} to move`
      if (isHeld) waitingFor += ', which a range with diverged replicas prevents; see `base-kv status`'
    } else if (lifecycle !== 'active' && leaders > 0)
      waitingFor = `${leaders} ${leaders === 1 ? 'leader' : 'leaders'} to move`
    else if (lifecycle !== 'active' && isReceiving(observation, name)) waitingFor = 'a move to the node to end'
    else if (!isAnnounced) waitingFor = 'the node to confirm the request'
    else if (isUnsettled(observation, name, lifecycle))
      waitingFor = status === 'unavailable' ? `every range to be served (${summary})` : 'the new leaders to take over'
    return { node: name, lifecycle, leaders, replicas, done: waitingFor === '', waitingFor }
  }

  async stopObstacles(node: string): Promise<string[]> {
    return (await this.checkStop(node)).reasons
  }

  async checkStop(...nodes: NodeNames): Promise<StopCheck> {
    const { observation: answers, connected } = await this.#observeFor(nodes)
    const machines = this.#deps.roster.machines()
    const supervised = stoppedWith(nodes, answers.members)
    const drained = [...machines].flatMap(([node, machine]) => {
      const isSibling = !nodes.includes(node) && nodes.some((asked) => machines.get(asked) === machine)
      return isSibling && !supervised.includes(node) && answers.lifecycles?.get(node) === 'drained' ? node : []
    })
    const withRunning = this.#withRunning(answers)
    const live = this.#deps.overlay.landscape().stores.flatMap((one) => (one.live ? one.descriptor : []))
    const running = new Set([...connected, ...[...live, ...withRunning.stores].map(({ id }) => id)])
    for (const { id } of answers.stores) running.delete(id)
    const silent = allMembers(withRunning).filter(({ id }) => running.has(id))
    const withLive = { ...answers, stores: [...answers.stores, ...live.filter(({ id }) => running.has(id))] }
    return judgeStop(nodes, { supervised, drained: drained.sort() }, { answers, withRunning, withLive, silent })
  }

  recover(request: RecoveryRequest): Promise<RecoveryReport> {
    const { overlay, roster, monitor } = this.#deps
    return this.#withClients(async (clients) => {
      const members = roster.members()
      const retired = retirements(overlay.choices())
      const isDone = (service: string) => retired.has(service) && !members.some((one) => one.service === service)
      const retire = (request.retire ?? []).filter((service) => !isDone(service))
      // A node that was started as a replacement has not been a voter yet.
      const empty = new Set(monitor.observe().stores.flatMap(({ id, ranges }) => (ranges?.length ? [] : id)))
      const formerSize = this.#formerSize(members.filter(({ id }) => !empty.has(id)))
      const epochOf = (service: string) => roster.epochOf(service)
      const deps = { clients, members, lifecycles: roster.lifecycles(), epochOf }
      const report = { ...(await recoverCluster({ ...request, retire }, deps)), retired: request.retire ?? [] }
      if (request.dryRun) return report
      const registers = this.#decommissionLost(report, formerSize)
      for (const service of retire) {
        const own = members.flatMap((member) => (member.service === service ? member.id : []))
        const stores = [...new Set([...own, ...(retired.get(service)?.stores ?? [])])]
        registers.set(...retirementRegister(service, { stores, epoch: epochOf(service) ?? '' }))
      }
      // The outcome is ignored: a sole survivor has no second node to confirm it.
      if (registers.size > 0) await overlay.choose(registers)
      return report
    })
  }

  /**
   * Without this, ranges that kept their quorum would wait for the lost stores. Those of an incomplete service stay
   * members, because its keys can only come back with them.
   */
  #decommissionLost({ lost, incomplete = [] }: RecoveryReport, formerSize: FormerSize): Map<string, Uint8Array> {
    const { overlay, roster } = this.#deps
    const members = roster.members()
    const needed = new Set(members.flatMap(({ id, service }) => (incomplete.includes(service) ? id : [])))
    const machines = roster.machines(members)
    const earlier = lifecycleRequests(overlay.choices())
    const requests = lost.flatMap(({ node, stores: all }): [string, LifecycleRequest][] => {
      const stores = all.filter((id) => !needed.has(id))
      const before = earlier.get(node)
      if (stores.length === 0) return []
      if (before?.kind === 'decommission') stores.push(...before.stores.filter((id) => !stores.includes(id)))
      const machine = machines.get(node)
      return [
        [
          node,
          {
            kind: 'decommission',
            stores: stores.slice(0, DECOMMISSIONED_STORES_MAX),
            ...formerSize,
            machine,
            lost: true,
          },
        ],
      ]
    })
    return lifecycleWrites(overlay.registers(), new Map(requests), members)
  }

  /** Has every node test its disk and links, because a safety check must not rely on gossip that may be seconds old. */
  async #observeFor(nodes: readonly string[]): Promise<{ observation: ClusterObservation; connected: string[] }> {
    for (const node of nodes) this.#requireKnown(node)
    const describe = (client: SnapshotClient) =>
      client.describe({ probeMs: PROBE_MS, timeoutMs: PROBE_MS + DESCRIBE_MS }).catch((thrown: unknown) => {
        if (isOutage(toKvError(thrown))) return { nodes: [], ranges: [] }
        throw thrown
      })
    const replies = await this.#withClients((clients) => Promise.all(clients.map(describe)))
    const peers = replies.flatMap((reply) => reply.nodes).flatMap((node) => node.peers ?? [])
    return {
      observation: { ...this.#deps.monitor.observe(), stores: observeCluster(replies).stores },
      // The stores to which some node that answered has an open connection.
      connected: peers.flatMap(({ storeId, connected }) => (connected && storeId ? storeId : [])),
    }
  }

  /**
   * Adds, from gossip, the stores that did not answer but are known to run, such as those whose open connections work while
   * new ones fail. Gossip is too old to allow an action, but explains a refusal better.
   */
  #withRunning(observation: ClusterObservation): ClusterObservation {
    const answered = new Set(observation.stores.map(({ id }) => id))
    const running = this.#deps.monitor.observe().stores.filter(({ id }) => !answered.has(id))
    return { ...observation, stores: [...observation.stores, ...running] }
  }

  /** @throws KvError NotFound if there are none */
  #nodesOf(machine: string): string[] {
    const nodes = this.#deps.roster.nodesOn(machine)
    if (nodes.length > 0) return nodes
    const known = [...new Set(this.#deps.roster.machines().values())].sort()
    const hint = known.length > 0 ? `machines: ${known.join(', ')}` : 'no node has the setting node.machine'
    throw new KvError('NotFound', `no node is on a machine named "${machine}"`, { hint })
  }

  /** Opens one client for each service that has a reachable store. */
  async #withClients<T>(work: (clients: readonly SnapshotClient[]) => Promise<T>): Promise<T> {
    const reachable = allMembers({ stores: this.#deps.monitor.observe().stores, members: [] })
    const clients = [...new Set(reachable.map(({ service }) => service))].map((name) =>
      this.#deps.openClient(
        name,
        reachable.flatMap(({ service, address }) => (service === name ? address : [])),
      ),
    )
    try {
      return await work(clients)
    } finally {
      for (const client of clients) client.close()
    }
  }

  #requireKnown(node: string): void {
    const { roster } = this.#deps
    const names = new Set(roster.members().map((member) => member.node))
    if (names.has(node) || roster.lifecycles().has(node)) return
    const isMachine = [...this.#deps.roster.machines().values()].includes(node)
    const hint = isMachine ? `select its nodes with --machine ${node}` : `nodes: ${[...names].sort().join(', ')}`
    throw new KvError('NotFound', `no node named "${node}"`, { hint })
  }

  #requestFor(
    nodes: readonly string[],
    kind: LifecycleRequest['kind'],
    observation: ClusterObservation,
  ): Promise<void> {
    const machines = this.#deps.roster.machines()
    const formerSize = this.#formerSize(this.#deps.roster.members())
    const requestOf = (node: string): LifecycleRequest => {
      const own = allMembers(observation).filter((one) => one.node === node)
      return {
        kind,
        stores: own.map(({ id }) => id),
        services: own.map(({ service }) => service),
        ...(kind === 'decommission' && formerSize),
        machine: machines.get(node),
      }
    }
    return this.#request(new Map(nodes.map((node) => [node, requestOf(node)])))
  }

  #formerSize(members: ClusterMember[]): FormerSize {
    const { roster } = this.#deps
    const machines = roster.formerMachines(members)
    return {
      formerNodes: Object.fromEntries(roster.formerNodes(members)),
      ...(machines.size > 0 && { formerMachines: Object.fromEntries(machines) }),
    }
  }

  #request(requests: ReadonlyMap<string, LifecycleRequest | null>): Promise<void> {
    const { overlay, roster } = this.#deps
    return this.#store(lifecycleWrites(overlay.registers(), requests, roster.members()))
  }

  async #store(writes: ReadonlyMap<string, Uint8Array>): Promise<void> {
    const { overlay } = this.#deps
    const outcome = await overlay.choose(writes)
    const hint = 'check `base-kv status`; the command is safe to repeat'
    if (outcome === 'overtaken') throw new KvError('BadVersion', 'a newer request took precedence', { hint })
    const hasLivePeer = overlay.members().some(({ state }, at) => at > 0 && (state === 'alive' || state === 'suspect'))
    if (outcome === 'notSpread' && hasLivePeer) {
      throw new KvError('OutcomeUnknown', 'no second node confirmed the request in time', { hint })
    }
  }
}

/** Whether a move is about to give the node a voter. The leader may not have cancelled it yet. */
function isReceiving(observation: ClusterObservation, name: string): boolean {
  const own = new Set(observation.stores.flatMap(({ id, node }) => (node === name ? id : [])))
  return surveyServices(observation).some(({ ranges }) =>
    ranges.flatMap(incomingVoters).some((store) => own.has(store)),
  )
}

/**
 * Whether the node's counts of leaders and replicas may yet change. Only its own services matter, and a drain waits only
 * for elections that can succeed.
 */
function isUnsettled(observation: ClusterObservation, name: string, lifecycle: NodeLifecycle): boolean {
  if (lifecycle === 'active') return false
  const own = new Set(allMembers(observation).flatMap(({ node, service }) => (node === name ? service : [])))
  const surveys = surveyServices(observation).filter((survey) => own.has(survey.name))
  if (lifecycle !== 'drained') return !surveys.every(isFullyServed)
  return surveys.some(({ ranges }) => ranges.some((range) => range.leader === null && spareVoters(range) >= 0))
}

/** @throws KvError TryLater if there is a reason */
function refuse(action: string, [first, ...rest]: readonly string[], hint: string): void {
  if (first === undefined) return
  const more = rest.length > 0 ? ` (and ${rest.length} more)` : ''
  throw new HttpError(409, 'TryLater', `cannot ${action}: ${first}${more}`, { hint })
}
