/** A copy of a landscape on which commands take effect at once and always succeed. */
import { parseRangeId, type RangeId, rangeId, type StoreId, term } from '@base-kv/base'
import {
  type ClusterConfig,
  type Command,
  type Landscape,
  landscapeOf,
  type RangeDescriptor,
  type StoreDescriptor,
} from '@base-kv/landscape'
import { rangeUsage } from '@base-kv/runtime/internal'
import { InventedKeys } from './invented-keys.ts'
import { busiestHints, continuedStatistics, mergedRange, splitRange } from './projected-range.ts'
import { ProjectedResources } from './projected-resources.ts'

export class ProjectedCluster {
  readonly inventedKeys = new InventedKeys()
  readonly #original: Landscape
  readonly #stores: ReadonlyMap<StoreId, StoreDescriptor>
  readonly #ranges = new Map<RangeId, RangeDescriptor>()
  readonly #resources: ProjectedResources
  #created = 0

  /** @param stores those that are live in the projection */
  constructor(landscape: Landscape, stores: readonly StoreDescriptor[]) {
    this.#original = landscape
    this.#stores = new Map(stores.map((store) => [store.id, store]))
    this.#resources = new ProjectedResources(landscape)
    const usage = rangeUsage(landscape)
    const hints = busiestHints(landscape, usage)
    for (const one of usage.values()) {
      const { target, ...range } = one.range
      const { config } = range
      // A membership change in progress completes if it still has its quorum, and its new members.
      const isJoint = config.nextVoters.length > 0
      const next = isJoint
        ? configOf(config.nextVoters, config.nextLearners)
        : target && configOf(target.voters, target.learners)
      const completes = this.#hasQuorum(config) && (isJoint || target?.voters.every((id) => this.#stores.has(id)))
      this.#set({
        ...range,
        statistics: continuedStatistics(one),
        hints: hints.get(range.id) ?? [],
        state: 'Normal',
        leader: one.leader,
        config: completes && next ? next : config,
      })
    }
  }

  get rangeCount(): number {
    return this.#ranges.size
  }

  withoutQuorum(): RangeDescriptor[] {
    return [...this.#ranges.values()].filter(({ leader }) => leader === null)
  }

  landscape(): Landscape {
    const hosted = new Map([...this.#stores.keys()].map((id) => [id, [] as RangeDescriptor[]]))
    for (const range of this.#ranges.values()) {
      const follower = { ...range, role: 'Follower', progress: [] } as const
      for (const id of membersOf(range.config)) hosted.get(id)?.push(id === range.leader ? range : follower)
    }
    const placed = landscapeOf([...this.#stores.values()].map((one) => ({ ...one, ranges: hosted.get(one.id) ?? [] })))
    return { ...this.#original, ...landscapeOf(this.#resources.storesOf(placed)) }
  }

  /** @returns the bytes that the command copies; null if it does not apply */
  apply(command: Command): number | null {
    const range = this.#ranges.get(command.range)
    if (range === undefined || range.leader !== command.store) return null
    const { ver } = range
    switch (command.kind) {
      case 'transferLeader':
        this.#set({ ...range, leader: command.target, term: term(range.term + 1) })
        return 0
      case 'changeReplicas': {
        const config = configOf(command.voters, command.learners)
        this.#set({ ...range, config, ver: { ...ver, low: ver.low + 1 } })
        return copiedBytes(range, config)
      }
      case 'split': {
        const [left, right] = splitRange(range, command.key, this.inventedKeys)
        this.#set(left)
        this.#set({ ...right, id: rangeId(parseRangeId(range.id)?.epoch ?? 0n, 2n ** 63n - BigInt(++this.#created)) })
        return 0
      }
      case 'merge': {
        const right = this.#ranges.get(command.right.range)
        if (right === undefined) return null
        this.#ranges.delete(right.id)
        this.#set(mergedRange(range, right, this.inventedKeys))
        return copiedBytes(right, range.config)
      }
    }
  }

  /** Stores a range with all live members caught up, and elects a leader if it needs one. */
  #set(range: RangeDescriptor): void {
    const live = range.config.voters.filter((id) => this.#stores.has(id))
    const leader = this.#hasQuorum(range.config) ? (live.find((id) => id === range.leader) ?? live[0] ?? null) : null
    const progress = membersOf(range.config)
      .filter((store) => this.#stores.has(store))
      .map((store) => ({ store, match: range.lastIndex, state: 'replicate', silentMs: 0 }) as const)
    this.#ranges.set(range.id, { ...range, role: 'Leader', damage: '', leader, progress, lags: [] })
  }

  #hasQuorum({ voters, nextVoters }: ClusterConfig): boolean {
    const hasMajority = (ids: readonly StoreId[]) => 2 * ids.filter((id) => this.#stores.has(id)).length > ids.length
    return hasMajority(voters) && (nextVoters.length === 0 || hasMajority(nextVoters))
  }
}

const configOf = (voters: readonly StoreId[], learners: readonly StoreId[]): ClusterConfig => ({
  voters,
  learners,
  nextVoters: [],
  nextLearners: [],
})
const membersOf = ({ voters, learners }: ClusterConfig): StoreId[] => [...voters, ...learners]

const copiedBytes = ({ config, statistics: { dataSize = 0 } }: RangeDescriptor, next: ClusterConfig): number =>
  dataSize * membersOf(next).filter((id) => !membersOf(config).includes(id)).length
