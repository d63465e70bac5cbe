/** Decides which feature level this node's stores enable without an operator's call. */
import { type HostId, KvError, type Log, type RangeId, type StoreId, type Timers } from '@base-kv/base'
import type { NodeIdentity } from '@base-kv/identity'
import { commonLevel, FIRST_LEVEL, highestLevel, LATEST_LEVEL } from '@base-kv/landscape'
import type { DescribedStore, LandscapeView } from '@base-kv/overlay'
import type { Store } from '@base-kv/store'

/** How long a bootstrap waits to learn from gossip which releases the other nodes run. */
const GOSSIP_WAIT_MS = 5_000
const GOSSIP_POLL_MS = 10

interface ClusterLevelDeps {
  readonly stores: ReadonlyMap<string, Store>
  readonly identity: Pick<NodeIdentity, 'epochOf' | 'members'>
  readonly timers: Timers
  readonly log: Log
  landscape(): LandscapeView
  /** The members that gossip considers alive, including this node. */
  liveHosts(): readonly HostId[]
}

export class ClusterLevel {
  readonly #deps: ClusterLevelDeps
  #followedLevel = FIRST_LEVEL
  #isStopped = false

  constructor(deps: ClusterLevelDeps) {
    this.#deps = deps
  }

  /** Once any store of the cluster has enabled a level, all do: other services and joining nodes too. */
  landscapeChanged(): void {
    if (this.#followedLevel >= LATEST_LEVEL || this.#isStopped) return
    const level = this.#clusterLevel()
    if (level <= this.#followedLevel) return
    this.#followedLevel = level
    for (const store of this.#deps.stores.values())
      this.#run(enableUpTo(store, level), 'could not enable a feature level')
  }

  /**
   * Creates the first range of a service. A new cluster starts at the highest level that all its nodes support. A service
   * that is added to a cluster gets that cluster's level.
   */
  bootstrap(store: Store, range: RangeId, voters: readonly StoreId[]): void {
    this.#run(this.#bootstrap(store, range, voters), 'could not bootstrap the first range')
  }

  stop(): void {
    this.#isStopped = true
  }

  #described(): DescribedStore[] {
    return this.#deps.landscape().stores.map(({ descriptor }) => descriptor)
  }

  /**
   * The highest level that a store of this cluster has enabled. A node with a store of another epoch does not count. A store
   * without replicas has no epoch and does: the upgrade may have begun on its node, or every range may be lost.
   */
  #clusterLevel(): number {
    const { stores } = this.#deps.landscape()
    const isForeign = ({ name, epoch }: DescribedStore): boolean =>
      Boolean(epoch) && epoch !== (this.#deps.identity.epochOf(name ?? '') ?? epoch)
    const foreign = new Set(stores.flatMap(({ host, descriptor }) => (isForeign(descriptor) ? host : [])))
    return highestLevel(stores.flatMap(({ host, descriptor }) => (foreign.has(host) ? [] : descriptor)))
  }

  async #bootstrap(store: Store, range: RangeId, voters: readonly StoreId[]): Promise<void> {
    const knowsVoters = (): boolean =>
      voters.every((voter) => voter === store.id || this.#described().some(({ id }) => id === voter))
    const isInformed = (): boolean => knowsVoters() && this.#knowsLiveHosts() && !this.#hasUnseenRanges()
    for (let waitedMs = 0; waitedMs < GOSSIP_WAIT_MS && !isInformed(); waitedMs += GOSSIP_POLL_MS) {
      await new Promise<void>((resolve) => void this.#deps.timers.after(GOSSIP_POLL_MS, resolve))
      if (this.#isStopped) return
    }
    // Adding a service to an existing cluster must not take away its rollback.
    const stores = [...this.#deps.stores.values()]
    const level = Math.max(this.#clusterLevel(), highestLevel(stores))
    const isExisting =
      level > FIRST_LEVEL ||
      this.#hasUnseenRanges() ||
      this.#described().some(({ epochConfirmed }) => epochConfirmed) ||
      stores.some(({ epoch }) => epoch?.confirmed)
    await enableUpTo(store, isExisting || !knowsVoters() ? level : commonLevel(this.#described()))
    // Another voter's first message may have created the replica meanwhile.
    if (store.epoch === null && !this.#isStopped) await store.bootstrap(voters, range)
  }

  #knowsLiveHosts(): boolean {
    const hosts = new Set(this.#deps.landscape().stores.map(({ host }) => host))
    return this.#deps.liveHosts().every((host) => hosts.has(host))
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
