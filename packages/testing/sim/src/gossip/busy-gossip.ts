/** The gossip of nodes under load, with busy replicas whose measurements vary by chance. */
import { HINT_WINDOW_MS, loadStatistics } from '@base-kv/landscape'
import { type DescribedRange, type DescribedStore, LandscapeWriter } from '@base-kv/overlay'
import type { Prng } from '../prng.ts'
import type { GossipScenario } from './gossip-scenarios.ts'
import { type GossipMember, GossipWorld } from './gossip-world.ts'

const MEASURED_SECONDS = 60
const WINDOW_S = HINT_WINDOW_MS / 1_000

interface Case {
  readonly metric: string
  readonly count: number
  readonly replicas: number
  /** Clients as a whole are this much faster or slower from one window to the next. */
  readonly drift: number
  /** In bytes per second. */
  readonly limit: number
}

const CASES: readonly Case[] = [
  { metric: 'bytesPerSecondOf50', count: 50, replicas: 10, drift: 0.05, limit: 30_000 },
  { metric: 'bytesPerSecondOf50Varying', count: 50, replicas: 24, drift: 0.2, limit: 60_000 },
  { metric: 'bytesPerSecondOf200', count: 200, replicas: 10, drift: 0.05, limit: 100_000 },
]

export const busy: GossipScenario = {
  name: 'busy',
  promise:
    'under steady load a node sends under 30 kB/s among 50, and 100 kB/s among 200; under varying load 60 kB/s among 50',
  run(seed, scale) {
    const cases = CASES.filter(({ count }) => scale !== 'test' || count <= 50)
    const results = cases.map((one) => ({ ...one, bytes: busyGossipCost(one, seed) }))
    const over = results.find(({ bytes, limit }) => bytes > limit)
    return {
      violation: over ? `one of ${over.count} nodes sends ${over.bytes} bytes a second` : null,
      metrics: Object.fromEntries(results.map(({ metric, bytes }) => [metric, bytes])),
    }
  },
}

/** Bytes per second and node. The nodes have had their load for different times, so they do not publish in step. */
function busyGossipCost(setting: Case, seed: number): number {
  const { count } = setting
  const world = new GossipWorld(seed)
  for (let i = 1; i <= count; i++) world.start(`m${i}:1`, ['m1:1', 'm2:1'])
  world.acquaint()
  const nodes = world.members.map((member) => new BusyNode(world, member, setting))
  const run = (forSeconds: number): void => {
    for (let step = 0; step < (forSeconds / WINDOW_S) * count; step++) {
      nodes[step % count]?.report()
      world.run(HINT_WINDOW_MS / count)
    }
  }
  run(2 * WINDOW_S)
  const before = world.packetBytes + world.callBytes
  run(MEASURED_SECONDS)
  return Math.round((world.packetBytes + world.callBytes - before) / count / MEASURED_SECONDS)
}

class BusyNode {
  readonly #writer: LandscapeWriter
  readonly #random: Prng
  readonly #setting: Case
  /** Reads, and as many writes, per second. */
  readonly #rates: readonly number[]
  #ageMs = 0

  constructor(world: GossipWorld, member: GossipMember, setting: Case) {
    let isConnected = false
    this.#setting = setting
    this.#random = world.prng.fork()
    this.#rates = Array.from({ length: setting.replicas }, () => this.#random.between(50, 500))
    // Entries that have not changed cause no traffic, so those from before the measurement need not spread.
    this.#writer = new LandscapeWriter((key, value) => {
      if (isConnected && /^[tu]/.test(key)) world.write(member, key, value)
      return true
    })
    const untilMs = this.#random.between(10, 40) * 60_000
    while (this.#ageMs < untilMs) this.report()
    isConnected = true
  }

  report(): void {
    this.#ageMs += HINT_WINDOW_MS
    const factor = this.#random.between(1 - this.#setting.drift, 1 + this.#setting.drift)
    const store: DescribedStore = {
      diskFreeBytes: 5e11,
      statistics: {
        'cpu.usage': 0.5 * factor,
        'cpu.cores': 2,
        'disk.free': 5e11,
        'disk.freeMin': 5e8,
        'disk.total': 1e12,
        'disk.stalledMs': 0,
        'disk.syncMs': 0,
        'node.delayMs': 5 * this.#random.below(2),
        'placement.version': 4,
      },
      ranges: this.#rates.map((rate, at) => this.#replica(at, rate, factor)),
    }
    this.#writer.report([store], this.#ageMs, this.#setting.count)
  }

  #replica(at: number, rate: number, factor: number): DescribedRange {
    const random = this.#random
    const isLeader = at % 3 === 0
    const key = (): Uint8Array => Buffer.from(`user/${random.uint32().toString(16)}`)
    const hint = (type: string) => {
      // The standard deviation is that of random arrivals.
      const count = WINDOW_S * rate * factor + random.between(-1, 1) * Math.sqrt(3 * WINDOW_S * rate)
      const smoothed = (rate + count / WINDOW_S) / 2
      const load = {
        ioDensity: 1 + random.below(4),
        ioLatencyNanos: random.between(2_000, 4_000),
        avgLatencyNanos: random.between(5_000, 20_000),
        reads: type === 'kv_io_query' ? count : 0,
        writes: type === 'kv_io_query' ? 0 : count,
        bytes: 100 * count,
        keys: 128,
        rate: smoothed,
        sustainedRate: smoothed - Math.sqrt(rate) * random.between(0.5, 1.5),
        splitShare: random.between(0.4, 0.5),
        costPerKey: 1,
        cost: count,
        sustainedCostPerKey: 1,
      }
      return { type, load, splitKey: key() }
    }
    const means = [15e3, 12e4, 9e5, 72e5, 576e5].map((scaleMs) => rate * (1 - Math.exp(-this.#ageMs / scaleMs)))
    const index = this.#ageMs / 10
    const follower = (n: number) => ({ storeId: String(n).repeat(36), state: 'replicate', matchIndex: index })
    return {
      id: `117872448120977524_${String(at).repeat(19)}`,
      role: isLeader ? 'Leader' : 'Follower',
      commitIndex: index,
      appliedIndex: index,
      lastIndex: index,
      sizeBytes: 1e8,
      middleKey: key(),
      progress: isLeader ? [follower(1), follower(2)] : [],
      hints: [hint('kv_io_mutation'), ...(isLeader ? [hint('kv_io_query')] : [])],
      statistics: {
        dataSize: 1e8,
        keys: 1e6,
        walSize: random.between(1e6, 8e6),
        ...(isLeader && loadStatistics({ reads: means, writes: means })),
      },
    }
  }
}
