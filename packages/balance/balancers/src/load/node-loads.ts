/**
 * Estimates the CPU time that a placement of ranges costs each store, in units of load per second.
 *
 * A leader pays for each request, and a follower for each write. A call of plain gRPC or HTTP also costs the node that receives it,
 * wherever the leader is. Requests are served in rounds, which round-rates.ts defines. In every round, a store pays for each busy
 * range that it holds, and for each link: a leader and a follower that share a busy range. So more ranges and more leaders cost
 * more for the same requests. The weights are fitted to `npm run bench -- --suite scale`.
 */
import type { StoreId } from '@base-kv/base'
import {
  leaderWorkOf,
  type LoadMeasure,
  nodeWorkOf,
  type RangeUsage,
  rangeUsage,
  type View,
  workOf,
} from '@base-kv/runtime/internal'
import { futureMembers } from '../replicas/move-targets.ts'
import { speedWeights } from '../placement/store-weights.ts'

/** A follower's part of the leader's cost of a write. */
const FOLLOWER_SHARE = 0.75
const RANGE_COST_PER_ROUND = 16
const LINK_COST_PER_ROUND = 38
/**
 * The requests in flight gather at the leader that is slowest at the moment, so the others run smaller rounds. The same rate needs
 * this share more rounds if each request goes to another leader.
 */
const SPREAD_ROUNDS_SHARE = 0.5
/** A range or link with less than this share of the busiest store's load misses rounds in proportion. */
const BUSY_SHARE = 1 / 256

/** The load and the placement of a range. It may be one that a split or merge would make. */
export interface RangeLoad {
  readonly reads: number
  readonly writes: number
  readonly bytes: number
  readonly leader: StoreId
  readonly voters: readonly StoreId[]
  readonly learners: readonly StoreId[]
}

interface StoreLoad {
  /** As a share of the fastest store's. */
  readonly speed: number
  work: number
  /** The cost of the calls that it receives. No placement changes it. */
  calls: number
  /** The load as `replica-count` weighs it, wherever the leaders are. */
  held: number
  /** The load of the ranges that this store leads. */
  led: number
  /** Its busy ranges and links. Those with little load count as a fraction. */
  ranges: number
  links: number
  /** The load that this store leads and each other one follows. */
  readonly flows: Map<StoreId, number>
}

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0)

export const loadOf = ({ reads, writes }: RangeLoad): number => reads + writes

/** What each voter of a range counts for in `replica-count`. */
export const replicaShareOf = ({ reads, writes, voters }: RangeLoad): number => writes + reads / voters.length

export class NodeLoads {
  /** The ranges that have load, by their usage. */
  readonly ranges = new Map<RangeUsage, RangeLoad>()
  /** The cost of all requests with the calls that bring them, as a multiple of their load. */
  readonly callFactor: number = 1
  readonly #loads = new Map<StoreId, StoreLoad>()
  readonly #held = new Map<StoreId, RangeLoad[]>()
  readonly #busyLoad: number

  constructor({ landscape, nodes }: Pick<View, 'landscape' | 'nodes'>, measure: LoadMeasure) {
    const speeds = speedWeights(landscape)
    const fastest = Math.max(1, ...(speeds?.values() ?? []))
    const led = new Map<StoreId, number>()
    for (const { id, host } of landscape.stores) {
      const work = Math.max(
        ...(['leader', 'replica'] as const).map((role) => nodeWorkOf(nodes?.get(host), role, measure)),
      )
      const held = nodeWorkOf(nodes?.get(host), 'replica', measure)
      this.#loads.set(id, {
        held,
        led: 0,
        speed: (speeds?.get(id) ?? 1) / fastest,
        work,
        calls: 0,
        ranges: 0,
        links: 0,
        flows: new Map(),
      })
      this.#held.set(id, [])
    }
    for (const usage of rangeUsage(landscape).values()) {
      const range = rangeLoadOf(usage, measure)
      if (range === null || loadOf(range) === 0) continue
      this.ranges.set(usage, range)
      led.set(range.leader, (led.get(range.leader) ?? 0) + loadOf(range))
      for (const id of range.voters) this.#held.get(id)?.push(range)
    }
    // Only the current rate of calls is known. At other measures, the same share of the load is assumed to come by calls.
    const current = sum([...this.ranges.keys()].map((usage) => leaderWorkOf(usage, 'current')))
    for (const { id, statistics } of current > 0 ? landscape.stores : []) {
      const share = (statistics['calls.load'] ?? 0) / current
      ;(this.#loads.get(id) as StoreLoad).calls = share * sum([...led.values()])
      this.callFactor += share
    }
    this.#busyLoad = Math.max(1, BUSY_SHARE * Math.max(...led.values()))
    for (const range of this.ranges.values()) this.add(range)
  }

  /** The ranges that a store had a voter of at first. */
  heldBy(store: StoreId): readonly RangeLoad[] {
    return this.#held.get(store) ?? []
  }

  /** The sum of `replicaShareOf` over the ranges that a store has now. */
  replicaLoadOf(store: StoreId): number {
    return this.#loads.get(store)?.held ?? 0
  }

  speedOf(store: StoreId): number {
    return this.#loads.get(store)?.speed ?? 1
  }

  /** The cost of the requests alone, which is what moves of leaders and replicas even out. It counts for more on a slower store. */
  workOf(store: StoreId): number {
    return (this.#loads.get(store)?.work ?? 0) / this.speedOf(store)
  }

  /**
   * The same with the calls and the rounds.
   * @param rounds per second
   */
  of(store: StoreId, rounds: number): number {
    const load = this.#loads.get(store)
    if (load === undefined) return 0
    const perRound = RANGE_COST_PER_ROUND * load.ranges + LINK_COST_PER_ROUND * load.links
    return (load.work + load.calls + rounds * perRound) / load.speed
  }

  /** The share of the cost of a store's requests that is in the calls that it receives. */
  callShareOf(store: StoreId): number {
    const { calls = 0, work = 0 } = this.#loads.get(store) ?? {}
    return calls > 0 ? calls / (calls + work) : 0
  }

  /** The highest cost of the calls on any store. No placement takes the busiest store below it. */
  callsMax(): number {
    return Math.max(0, ...[...this.#loads.values()].map(({ calls, speed }) => calls / speed))
  }

  /** The rounds that saturated stores need with the present leaders, as a multiple of those with one leader. */
  spreadFactor(): number {
    let total = 0
    let squares = 0
    for (const { led } of this.#loads.values()) {
      total += led
      squares += led ** 2
    }
    return total < 1 ? 1 : 1 + SPREAD_ROUNDS_SHARE * (1 - squares / total ** 2)
  }

  /** @param sign -1 to remove the range */
  add(range: RangeLoad, sign = 1): void {
    const leader = this.#loads.get(range.leader)
    if (leader === undefined) return
    const total = loadOf(range)
    leader.led += sign * total
    for (const members of [range.voters, range.learners]) {
      for (const id of members) {
        const load = this.#loads.get(id)
        if (load === undefined) continue
        load.held += sign * replicaShareOf(range)
        load.ranges += sign * this.#activity(total)
        load.work += sign * (load === leader ? total : FOLLOWER_SHARE * range.writes)
        if (load === leader) continue
        const before = leader.flows.get(id) ?? 0
        const change = this.#activity(before + sign * total) - this.#activity(before)
        leader.flows.set(id, before + sign * total)
        leader.links += change
        load.links += change
      }
    }
  }

  #activity(load: number): number {
    return Math.min(1, load / this.#busyLoad)
  }
}

/** Null without voters. A range that is moving counts at its target. The first voter stands in for a leader that is unknown or leaving. */
export function rangeLoadOf(usage: RangeUsage, measure: LoadMeasure): RangeLoad | null {
  const { statistics } = usage.range
  const { voters, learners } = futureMembers(usage.range)
  const leader = voters.find((id) => id === usage.leader) ?? voters[0]
  if (leader === undefined) return null
  // The replicas of a range that has just moved have measured nothing yet.
  const known = usage.work?.isRecorded && usage.range.ver.low > 0 && workOf(usage, measure, 1) === 0 ? 0 : measure
  const writes = workOf(usage, known, 0)
  return { reads: workOf(usage, known, 1) - writes, writes, bytes: statistics.dataSize ?? 0, leader, voters, learners }
}
