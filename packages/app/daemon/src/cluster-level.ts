/**
 * Decides which feature level this node's stores enable. A level spreads by itself only within a service. Across services
 * it needs an operator's request, because a node can join with a service that reached its level outside this cluster.
 */
import { KvError, type Log, type RangeId, sleep, type StoreId, type Timers } from '@base-kv/base'
import type { NodeIdentity } from '@base-kv/identity'
import { commonLevel, SERVING_LEVEL, highestLevel, levelOf } from '@base-kv/landscape'
import type { DescribedStore, Overlay } from '@base-kv/overlay'
import type { Store } from '@base-kv/store'
import { requestedLevel, upgradeRegister } from './membership/gossip-records.ts'
import type { Roster } from './membership/roster.ts'

/** How long a bootstrap waits to learn from gossip which levels the other nodes support. */
const GOSSIP_WAIT_MS = 5_000
const GOSSIP_POLL_MS = 10

interface ClusterLevelDeps {
  readonly stores: ReadonlyMap<string, Store>
  readonly identity: Pick<NodeIdentity, 'epochOf' | 'members'>
  readonly timers: Timers
  readonly log: Log
  readonly overlay: Pick<Overlay, 'landscape' | 'members' | 'choices' | 'choose'>
  readonly roster: Pick<Roster, 'members' | 'epochOf'>
}

export class ClusterLevel {
  readonly #deps: ClusterLevelDeps
  #isStopped = false

  constructor(deps: ClusterLevelDeps) {
    this.#deps = deps
  }

  /** Each store follows its service. Call it when descriptors or registers change. */
  landscapeChanged(): void {
    if (!this.#isStopped) this.#run(this.#follow(), 'could not enable a feature level')
  }

  /**
   * An operator's request to raise every service, including those that are down. Durable when resolved.
   * @throws KvError
   */
  async upgrade(level: number): Promise<void> {
    const { overlay, roster } = this.#deps
    const services = new Set(roster.members().map(({ service }) => service))
    const epochs = [...services].flatMap((service) => roster.epochOf(service) ?? [])
    await overlay.choose(new Map([upgradeRegister(level, epochs)])).catch((thrown: unknown) => {
      if (!(thrown instanceof KvError) || thrown.code !== 'NoSpace') throw thrown
      this.#deps.log.warn('cannot record the upgrade, so it covers only the services of this node', {
        hint: 'run `base-kv cluster upgrade` against a node of each other service',
      })
    })
    const own = [...this.#deps.stores].filter(([service]) => roster.epochOf(service) !== null)
    await Promise.all(own.map(([, store]) => store.enableLevel(level)))
  }

  /**
   * Creates the first range of a service. A new cluster starts at the highest level that all its nodes support. A service
   * that is added to a cluster gets that cluster's level.
   */
  bootstrap(store: Store, range: RangeId, voters: readonly StoreId[]): void {
    this.#run(this.#bootstrap(store, range, voters), 'could not bootstrap the first range')
  }

  /**
   * Gives a service that has lost all its stores the cluster's level, before its keys are re-created.
   * @throws KvError
   */
  async prepareRecreation(service: string): Promise<void> {
    const store = this.#deps.stores.get(service)
    if (store) await enableUpTo(store, this.#inheritedLevel(service) ?? SERVING_LEVEL)
  }

  stop(): void {
    this.#isStopped = true
  }

  async #follow(): Promise<void> {
    // A store that does not know its epoch has joined no cluster yet.
    const lagging = [...this.#deps.stores].filter(
      ([service, store]) => store.level < store.supportedLevel && this.#epochOf(service) !== null,
    )
    await Promise.all(lagging.map(([service, store]) => enableUpTo(store, this.#levelOf(service))))
  }

  #epochOf(service: string): string | null {
    return this.#deps.identity.epochOf(service) ?? this.#deps.roster.epochOf(service)
  }

  #described(): DescribedStore[] {
    const { stores } = this.#deps.overlay.landscape()
    return stores.map(({ descriptor }) => descriptor)
  }

  /** This cluster's stores. A node with a store of another epoch does not count. Gossip may lag behind the local ones. */
  #ofThisCluster(): DescribedStore[] {
    const { stores } = this.#deps.overlay.landscape()
    const isForeign = ({ name, epoch }: DescribedStore): boolean =>
      Boolean(epoch) && epoch !== (this.#deps.identity.epochOf(name ?? '') ?? epoch)
    const foreign = new Set(stores.flatMap(({ host, descriptor }) => (isForeign(descriptor) ? host : [])))
    return [
      ...stores.flatMap(({ host, descriptor }) => (foreign.has(host) ? [] : descriptor)),
      ...[...this.#deps.stores].map(([name, { level, epoch }]) => ({
        name,
        level,
        epochConfirmed: epoch?.confirmed ?? false,
      })),
    ]
  }

  /**
   * The highest level that an operator has requested for the service, or that one of its stores has enabled. A store without
   * replicas counts: the upgrade may have begun on its node, or every range may be lost.
   */
  #levelOf(service: string): number {
    const enabled = highestLevel(this.#ofThisCluster().filter(({ name }) => name === service))
    return Math.max(enabled, requestedLevel(this.#deps.overlay.choices(), this.#epochOf(service)))
  }

  /** The service's level if a store knows it, or else the lowest of the other services. Null if none has one yet. */
  #inheritedLevel(service: string): number | null {
    const informed = this.#ofThisCluster().filter((store) => store.epochConfirmed || levelOf(store) > SERVING_LEVEL)
    const services = new Set(informed.map(({ name }) => name ?? ''))
    if (services.has(service)) return this.#levelOf(service)
    return services.size > 0 ? Math.min(...[...services].map((other) => this.#levelOf(other))) : null
  }

  async #bootstrap(store: Store, range: RangeId, voters: readonly StoreId[]): Promise<void> {
    const knowsVoters = (): boolean =>
      voters.every((voter) => voter === store.id || this.#described().some(({ id }) => id === voter))
    const isInformed = (): boolean => knowsVoters() && this.#knowsLiveHosts() && !this.#hasUnseenRanges()
    for (let waitedMs = 0; waitedMs < GOSSIP_WAIT_MS && !isInformed(); waitedMs += GOSSIP_POLL_MS) {
      await sleep(this.#deps.timers, GOSSIP_POLL_MS)
      if (this.#isStopped) return
    }
    // Adding a service to an existing cluster must not take away its rollback.
    const isNewCluster =
      knowsVoters() && !this.#hasUnseenRanges() && !this.#described().some(({ epochConfirmed }) => epochConfirmed)
    const level = this.#inheritedLevel(store.options.name)
    await enableUpTo(store, level ?? (isNewCluster ? commonLevel(this.#described()) : SERVING_LEVEL))
    // Another voter's first message may have created the replica meanwhile.
    if (store.epoch === null && !this.#isStopped) await store.bootstrap(voters, range)
  }

  #knowsLiveHosts(): boolean {
    const { overlay } = this.#deps
    const hosts = new Set(overlay.landscape().stores.map(({ host }) => host))
    return overlay.members().every(({ host, state }) => state !== 'alive' || hosts.has(host))
  }

  /** Whether a member is known to hold ranges, while gossip shows none. */
  #hasUnseenRanges(): boolean {
    return this.#deps.identity.members.some(({ epoch }) => epoch) && !this.#described().some(({ epoch }) => epoch)
  }

  /** These tasks fail only at shutdown or on a write error, which stops the process by itself. */
  #run(task: Promise<void>, failure: string): void {
    task.catch((thrown: unknown) => {
      if (!(thrown instanceof KvError)) throw thrown
      if (!this.#isStopped) this.#deps.log.error(failure, { error: thrown.message })
    })
  }
}

const enableUpTo = (store: Store, level: number): Promise<void> =>
  store.enableLevel(Math.min(level, store.supportedLevel))
