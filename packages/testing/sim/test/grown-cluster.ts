/** A model cluster that has grown from three nodes and converged, and what it copies when one node leaves or joins. */
import { builtInFactories } from '@base-kv/balancers'
import { configure, FactoryRegistry, type Rules, settingsOf } from '@base-kv/runtime/internal'
import {
  BalancerHarness,
  ModelCluster,
  ModelNodes,
  type ModelStore,
  seededRandom,
  VirtualTime,
} from '@base-kv/test-kit'
import { leastChanges } from '../src/balance/least-changes.ts'

export const MIB = 1_048_576
/** Longer than a cool-down, and than the wait for a dead node. */
const QUIET_MS = 120_000

export const topologies = {
  flat: () => ({}),
  zones: (n) => ({ zone: `z${n % 3}` }),
  machines: (n) => ({ machine: `m${n % 4}` }),
} satisfies Record<string, (n: number) => Partial<ModelStore>>

export interface ClusterSetting {
  readonly nodes: number
  readonly ranges: number
  readonly seed?: number
  readonly storeOf?: (n: number) => Partial<ModelStore>
  /** The smallest and largest size of a range. */
  readonly rangeBytes?: readonly [number, number]
  readonly rules?: Rules
  /** One balancer's commands take effect at once. Otherwise each node runs a controller, and gossip is delayed. */
  readonly isInstant?: boolean
}

export class GrownCluster extends ModelCluster {
  /** Since the last event. */
  copiedBytes = 0
  readonly #setting: ClusterSetting
  readonly #driver: ModelNodes | BalancerHarness<unknown>
  #commands = 0

  constructor(setting: ClusterSetting) {
    super(0)
    this.#setting = setting
    const { nodes, ranges, seed = 1, rangeBytes: [least, most] = [32 * MIB, 32 * MIB], rules = {} } = setting
    const random = seededRandom(seed)
    for (let n = 1; n <= nodes; n++) this.addStore(n)
    this.addRanges(ranges, (i) => [0, 1, 2].map((n) => 1 + ((i + n) % 3)))
    for (const range of this.ranges) range.size = least + random.below(most - least + 1)
    const { balancers } = configure(new FactoryRegistry(builtInFactories(2)), 'kv.store', {
      named: { 'replica-count': rules, 'range-leader': {} },
    })
    const replicaCount = balancers.find(({ factory }) => factory.shortName === 'replica-count')!
    this.#driver = setting.isInstant
      ? new BalancerHarness(replicaCount.factory.make(), settingsOf(replicaCount, { rules }).rules)
      : new ModelNodes(
          this,
          { balancers, gossipMs: 500, copyMs: 4_000 },
          {
            time: new VirtualTime(),
            random,
            onEnd: ({ range }, _result, copies) => this.#record(this.range(Number(range.split('_')[1])).size * copies),
          },
        )
    this.#settle()
  }

  override addStore(n: number): void {
    super.addStore(n)
    Object.assign(this.stores.get(n)!, { diskBytes: 1e10 }, this.#setting.storeOf?.(n))
  }

  bytesOn(n: number): number {
    return this.ranges.reduce((sum, { voters, size }) => sum + (voters.includes(n) ? size : 0), 0)
  }

  /** The distinct sets of voters. */
  sets(): string[] {
    return [...new Set(this.ranges.map(({ voters }) => voters.toSorted((a, b) => a - b).join()))].sort()
  }

  /** The fewest copies after which the other nodes have even counts, as a multiple of the node's replicas. */
  leastWithout(n: number): number {
    const allowed = [...this.stores.keys()].filter((other) => other !== n)
    const copies = leastChanges(
      this.ranges.map(({ voters }) => ({ places: 3, now: voters, allowed })),
      (store) => this.stores.get(store)!.machine ?? this.stores.get(store)!.zone ?? store,
    )
    return copies / this.ranges.filter(({ voters }) => voters.includes(n)).length
  }

  /** @returns the bytes copied, as a multiple of what the node held */
  lose(n: number): number {
    const held = this.bytesOn(n)
    this.copiedBytes = 0
    this.#stop(n)
    return this.#settle() / held
  }

  /** The node stops as soon as it is empty. @returns the bytes copied, as a multiple of what it held */
  decommission(n: number): number {
    const held = this.bytesOn(n)
    this.copiedBytes = 0
    this.stores.get(n)!.leaving = 'forGood'
    if (this.#driver instanceof ModelNodes) this.#driver.says(n)
    for (let ms = 0; ms < QUIET_MS && this.bytesOn(n) > 0; ms += 1_000) this.#pass(1_000)
    this.#stop(n)
    return this.#settle() / held
  }

  /** @returns the bytes copied, as a multiple of what the node ends with */
  join(n: number): number {
    this.copiedBytes = 0
    if (this.#driver instanceof ModelNodes) this.#driver.start(n)
    else this.addStore(n)
    return this.#settle() / this.bytesOn(n)
  }

  #stop(n: number): void {
    if (this.#driver instanceof ModelNodes) this.#driver.kill(n)
    else this.kill(n)
  }

  #settle(): number {
    for (let round = 0; round < 20; round++) {
      this.#commands = 0
      for (let step = 0; step < 3; step++) this.#pass(QUIET_MS / 3)
      if (this.#commands === 0) return this.copiedBytes
    }
    throw new Error('the balancers do not converge')
  }

  #pass(ms: number): void {
    if (this.#driver instanceof ModelNodes) return this.#driver.pass(ms)
    for (const { command } of this.#driver.look(this).moves) {
      const range = this.addressed(command)!
      const { voters } = range
      this.carryOut(command)
      this.#record(range.size * range.voters.filter((n) => !voters.includes(n)).length)
    }
    this.nowMs += ms
  }

  #record(bytes: number): void {
    this.#commands++
    this.copiedBytes += bytes
  }
}
