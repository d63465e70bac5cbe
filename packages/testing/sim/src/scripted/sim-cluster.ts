import { assert, type Clock, type Timers } from '@base-kv/base'
import { LATEST_LEVEL } from '@base-kv/landscape'
import type { Range } from '@base-kv/range'
import { until } from '@base-kv/test-kit'
import { Prng } from '../prng.ts'
import { type Limits, setLimits } from '../stores/limits.ts'
import { drawPlan, type Plan } from '../stores/plan.ts'
import type { Stage } from '../stores/stage.ts'
import { checkChoice } from './check-choice.ts'
import type { SimNode } from './sim-node.ts'
import { currentSimulation } from './simulation.ts'

const NODES_MAX = 32
const SHARED_OPTIONS: readonly (keyof SimClusterOptions)[] = [
  'latencyMs',
  'syncMs',
  'isSteady',
  'limits',
  'mayDiverge',
  'level',
  'valueFiles',
]

export interface SimClusterOptions {
  /** Mean one-way latency. Default: 0.5. */
  readonly latencyMs?: number
  /** Mean duration of a synced write. Default: 1. */
  readonly syncMs?: number
  /** Connections and syncs always take their mean time, so that measurements depend little on the seed. */
  readonly isSteady?: boolean
  /** Replaces limits of the product. The clusters of one simulation share them, and the last one created decides. */
  readonly limits?: Limits
  /**
   * After every event, the simulator checks log matching, one leader per term, equal applied entries and that ranges tile
   * the key space. Set this to turn the checks off, if the script breaks one of these invariants on purpose.
   */
  readonly mayDiverge?: boolean
  /** The feature level at which the cluster serves. Default: the latest. */
  readonly level?: number
  /** Gives the stores value files with these settings. By default they have none. */
  readonly valueFiles?: Plan['valueFiles']
}

export interface Leader<Node> {
  readonly node: Node
  readonly range: Range
}

/** What scripted clusters of stores and of complete nodes share: the machines and the network between them. */
export abstract class SimCluster<Node extends SimNode = SimNode> {
  readonly nodes: Node[] = []
  readonly stage: Stage
  /** The clock, timers and randomness of the script. */
  readonly clock: Clock
  readonly timers: Timers
  readonly random: Prng

  /** @param ownOptions the names of the options that the subclass adds */
  constructor(options: SimClusterOptions, electionTimeoutMs: number, ownOptions: readonly string[]) {
    for (const name of Object.keys(options)) checkChoice('option', name, [...SHARED_OPTIONS, ...ownOptions])
    const simulation = currentSimulation()
    this.stage = simulation.addStage(faultFreePlan(options, electionTimeoutMs))
    if (options.limits) simulation.defer(() => setLimits({}))
    this.clock = simulation.guest.clock
    this.timers = simulation.guest.timers
    this.random = simulation.guest.random
  }

  protected abstract createNode(index: number): Node

  /** Adds a node that has not started. */
  add(): Node {
    assert(this.nodes.length < NODES_MAX, `a cluster has at most ${NODES_MAX} nodes`)
    const node = this.createNode(this.nodes.length)
    this.nodes.push(node)
    return node
  }

  get running(): Node[] {
    return this.nodes.filter((node) => node.up)
  }

  /** Drops everything from one node or group to another. The nodes notice it only after a while. */
  partitionOneWay(from: Node | readonly Node[], to: Node | readonly Node[]): void {
    const { trace, network } = this.stage.world
    for (const { machine: sender } of [from].flat() as Node[]) {
      for (const { machine: receiver } of [to].flat() as Node[]) {
        trace.add('partition', sender.number, receiver.number)
        network.cut(sender.number, receiver.number)
      }
    }
  }

  /** Separates two nodes, or two groups, in both directions. Other nodes and clients still reach both. */
  partition(one: Node | readonly Node[], other: Node | readonly Node[]): void {
    this.partitionOneWay(one, other)
    this.partitionOneWay(other, one)
  }

  /** Separates a node from all others that have been added. */
  isolate(node: Node): void {
    this.partition(node, this.others(node))
  }

  /** Ends all partitions. */
  heal(): void {
    this.stage.world.trace.add('heal')
    this.stage.world.network.mendAll()
  }

  /** Tells the checks that every replica of the ranges with these keys is lost, so that they may be re-created. */
  giveUp(...keys: readonly string[]): void {
    for (const key of keys) this.stage.ownership.giveUp(Buffer.from(key))
  }

  others(...excluded: readonly Node[]): Node[] {
    return this.nodes.filter((node) => !excluded.includes(node))
  }

  /** Waits for a leader of the range that contains `key`. Of several, it returns the newest. */
  leaderOf(key: string | Uint8Array, among?: readonly Node[]): Promise<Leader<Node>> {
    return until(`a leader of ${JSON.stringify(Buffer.from(key).toString())}`, () =>
      this.findLeader(
        (among ?? this.nodes).flatMap((node) => {
          const range = node.rangeAt(key)
          return range?.confirmed ? [{ node, range }] : []
        }),
      ),
    )
  }

  /** Waits for a leader of the first range. */
  async leader(among?: readonly Node[]): Promise<Node> {
    return (await this.leaderOf('', among)).node
  }

  /** The newest leader among these replicas: a deposed leader may not know it yet. */
  findLeader(replicas: readonly Leader<Node>[]): Leader<Node> | undefined {
    return replicas
      .filter(({ range }) => range.isLeader)
      .sort((a, b) => b.range.ver.high - a.range.ver.high || b.range.describe().term - a.range.describe().term)[0]
  }

  /** Another running node that has a replica. */
  follower(leader: Node): Node {
    const found = this.others(leader).find((node) => node.hasRange)
    if (!found) throw new Error('no follower')
    return found
  }
}

/** Only the script injects faults, so the fields for the nemesis and its workload are unused. */
function faultFreePlan(
  {
    latencyMs = 0.5,
    syncMs = 1,
    isSteady = false,
    limits = {},
    mayDiverge = false,
    level = LATEST_LEVEL,
    valueFiles,
  }: SimClusterOptions,
  electionTimeoutMs: number,
): Plan {
  return {
    ...drawPlan(0, new Prng(0)),
    stores: NODES_MAX,
    faults: new Set(),
    latencyMs,
    lossShare: 0,
    duplicateShare: 0,
    delayShare: 0,
    syncMs,
    dataSlowness: 1,
    drift: 0,
    raft: { electionTimeoutMs, heartbeatIntervalMs: electionTimeoutMs / 6, hibernate: true },
    isSteady,
    limits,
    mayDiverge,
    level,
    ...(valueFiles && { valueFiles }),
  }
}
