/** Decides when this node's stores enable the latest feature level without an operator's call. */
import { KvError, type Log, type RangeId, type StoreId, type Timers } from '@base-kv/base'
import { LATEST_LEVEL, levelOf } from '@base-kv/landscape'
import type { LandscapePicture } from '@base-kv/overlay'
import type { Store } from '@base-kv/store'

/** How long a bootstrap waits for gossip to tell which release the other voters run. */
const GOSSIP_WAIT_MS = 5_000
const GOSSIP_POLL_MS = 10

interface ClusterLevelDeps {
  readonly stores: ReadonlyMap<string, Store>
  readonly timers: Timers
  readonly log: Log
  landscape(): LandscapePicture
}

export class ClusterLevel {
  readonly #deps: ClusterLevelDeps
  #isFollowing = false
  #isStopped = false

  constructor(deps: ClusterLevelDeps) {
    this.#deps = deps
  }

  /** Once any store of the cluster has enabled the level, all do: other services and joining nodes too. */
  landscapeChanged(): void {
    if (this.#isFollowing || this.#isStopped) return
    const { stores } = this.#deps
    this.#isFollowing = this.#deps.landscape().stores.some(({ descriptor }) => {
      const ownEpoch = stores.get(descriptor.name ?? '')?.epoch?.epoch ?? descriptor.epoch
      return levelOf(descriptor) >= LATEST_LEVEL && descriptor.epoch && descriptor.epoch === ownEpoch
    })
    if (!this.#isFollowing) return
    for (const store of stores.values()) this.#run(store.enableLevel(LATEST_LEVEL), 'could not enable a feature level')
  }

  /** Creates the first range of a service: at the latest level if the cluster is new and all its nodes support it. */
  bootstrap(store: Store, range: RangeId, voters: readonly StoreId[]): void {
    this.#run(this.#bootstrap(store, range, voters), 'could not bootstrap the first range')
  }

  stop(): void {
    this.#isStopped = true
  }

  async #bootstrap(store: Store, range: RangeId, voters: readonly StoreId[]): Promise<void> {
    const described = () => this.#deps.landscape().stores.map(({ descriptor }) => descriptor)
    const knowsVoters = () => voters.every((voter) => voter === store.id || described().some(({ id }) => id === voter))
    for (let waitedMs = 0; waitedMs < GOSSIP_WAIT_MS && !knowsVoters(); waitedMs += GOSSIP_POLL_MS) {
      await new Promise<void>((resolve) => void this.#deps.timers.after(GOSSIP_POLL_MS, resolve))
      if (this.#isStopped) return
    }
    const allSupportIt =
      knowsVoters() && described().every(({ supportedLevel }) => (supportedLevel ?? 0) >= LATEST_LEVEL)
    // Adding a service to an existing cluster must not take away its rollback.
    const isExisting =
      described().some((other) => other.epochConfirmed && levelOf(other) < LATEST_LEVEL) ||
      [...this.#deps.stores.values()].some(({ epoch, level }) => epoch?.confirmed && level < LATEST_LEVEL)
    if (allSupportIt && !isExisting) await store.enableLevel(LATEST_LEVEL)
    // Another voter's first message may have created the replica meanwhile.
    if (store.epoch === null && !this.#isStopped) await store.bootstrap(voters, range)
  }

  /** These tasks fail only at shutdown or on a write error, which stops the process by itself. */
  #run(task: Promise<void>, failure: string): void {
    task.catch((thrown: unknown) => {
      if (!(thrown instanceof KvError)) throw thrown
      if (!this.#isStopped) this.#deps.log.error(failure, { error: thrown.message })
    })
  }
}
