/** The workload library: clusters, and the load on them over time. Positions in the key space run from 0 to 1. */
import { CAPPED_CORE, type NodeSize } from './cpu-model.ts'

/** Requests of one kind on a part of the key space. */
export interface Stream {
  readonly keysPerSecond: number
  readonly writeShare: number
  /** Relative to a get of a small value. */
  readonly costPerKey: number
  /** The share of the accesses that go to keys before a position. */
  shareBefore(position: number): number
}

export type WorkloadEvent = { readonly atS: number } & (
  | { readonly start: readonly number[] }
  | { readonly kill: readonly number[] }
  | { readonly decommission: readonly number[] }
)

export interface Workload {
  readonly name: string
  readonly about: string
  readonly nodes: number
  /** Ranges of equal width. They start with even counts, on disjoint triples of nodes that hold adjacent keys. */
  readonly ranges: number
  readonly zones?: number
  /** Of each node; a whole core by default. */
  readonly size?: NodeSize
  /** The share of that capacity which a node has; by default all. */
  readonly speedOf?: (node: number) => number
  /** The most requests that the clients keep in flight; 512 by default. */
  readonly inFlight?: number
  /** The clients spread calls of plain gRPC over all nodes. By default they use the library. */
  readonly hasPlainCalls?: boolean | undefined
  readonly seconds: number
  /** The load changes only at multiples of this. */
  readonly phaseS: number
  /** Set if the load is even over a cycle of this length. */
  readonly cycleS?: number
  /** How many replicas may be copied after the first two cycles; none by default. */
  readonly lateCopiesMax?: number
  /** Set if a lasting hot spot appears, with the times when one does. */
  readonly hotSpotsAtS?: readonly number[]
  /** Each measurement deviates from the true load by up to this share. */
  readonly noise?: number
  /** Split keys come from a sample. They leave this much more of the load on the left than intended. */
  readonly splitError?: number
  readonly events?: readonly WorkloadEvent[]
  streams(phase: number): readonly Stream[]
  /** The size of the data set. */
  bytes(phase: number): number
  /** The share of it before a position. By default the data is spread evenly. */
  dataBefore?(phase: number, position: number): number
}

const MIB = 1_048_576
const ZIPF_KEYS = 100_000
const MINUTE = 60
const HOUR = 3_600
const DAY = 86_400

type Mix = Partial<Pick<Stream, 'writeShare' | 'costPerKey'>>

const uniform = (keysPerSecond: number, [from, to] = [0, 1], mix: Mix = {}): Stream => ({
  keysPerSecond,
  writeShare: 0.2,
  costPerKey: 1,
  ...mix,
  shareBefore: (position) => Math.min(1, Math.max(0, (position - from) / (to - from))),
})

const zipfian = (keysPerSecond: number): Stream => ({
  ...uniform(keysPerSecond),
  writeShare: 0.5,
  shareBefore: (position) => Math.log(2 * position * ZIPF_KEYS + 1) / Math.log(2 * ZIPF_KEYS + 1),
})

/** One of `count` equal parts of the key space; the index wraps around. */
const part = (index: number, count: number): [number, number] => [
  (index % count) / count,
  ((index % count) + 1) / count,
]

const common = { seconds: 10 * MINUTE, phaseS: Number.POSITIVE_INFINITY, noise: 0.15, bytes: () => 576 * MIB }
const threeNodes = { ...common, nodes: 3, ranges: 9 }
const sixNodes = { ...common, nodes: 6, ranges: 24 }

/** Each range in rotation is read for 3 s in every 18. */
const bursts = (keysPerSecond: number, second: number): Stream[] =>
  [second >> 1, ...(second % 2 === 0 && second > 0 ? [(second >> 1) - 1] : [])].map((burst) =>
    // This order gives each node three bursts in a row.
    uniform(keysPerSecond, part(3 * (burst % 3) + (Math.floor(burst / 3) % 3), 9), { writeShare: 0 }),
  )

/** The busy part of the key space rotates, so every range has the same load over a cycle. */
const cycle = (label: string, cycleS: number, parts: number): Workload => ({
  ...sixNodes,
  name: `cycle-${label}`,
  about: `the busy one of ${parts} parts of the keys rotates`,
  seconds: Math.max((cycleS < HOUR ? 4 : 3) * cycleS, common.seconds),
  phaseS: cycleS / parts,
  cycleS,
  noise: cycleS > 10 * MINUTE ? 0 : cycleS > MINUTE ? 0.04 : common.noise,
  streams: (phase) => [uniform(1_200), uniform(4_800, part(phase, parts))],
})

/** As in `npm run bench -- --suite elastic`: nodes with a fifth of a core, and clients that send all that they can. */
const saturated = (name: string, about: string, writeShare: number, changes: Partial<Workload> = {}): Workload => ({
  ...threeNodes,
  name,
  about,
  ranges: 1,
  size: CAPPED_CORE,
  seconds: 20 * MINUTE,
  noise: 0.1,
  bytes: () => 13 * MIB,
  streams: () => [uniform(100_000, [0, 1], { writeShare, costPerKey: 1.08 + 0.37 * writeShare })],
  ...changes,
})

/** Equally many, of which the puts cost more. */
export const getsAndPuts = (): Stream[] => [
  uniform(50_000, [0, 1], { writeShare: 0, costPerKey: 1.08 }),
  uniform(50_000, [0, 1], { writeShare: 1, costPerKey: 1.45 }),
]

/** Nodes that are started together become visible one after another. */
const joining = (...nodes: number[]): Partial<Workload> => ({
  events: nodes.map((node, at) => ({ atS: 5 * MINUTE + at, start: [node] })),
})

export const workloads: readonly Workload[] = [
  { ...sixNodes, name: 'steady', about: 'even load', cycleS: 1, noise: 0.3, streams: () => [uniform(9_000)] },
  {
    ...threeNodes,
    name: 'zipfian',
    about: 'skewed load on one range',
    ranges: 1,
    hotSpotsAtS: [0],
    bytes: () => 32 * MIB,
    streams: () => [zipfian(4_000)],
  },
  {
    ...sixNodes,
    name: 'zipfian-6',
    about: 'skewed load on six nodes',
    seconds: HOUR / 2,
    streams: () => [zipfian(8_000)],
  },
  {
    ...threeNodes,
    name: 'bursts',
    about: 'each range is read for 3 s in every 18',
    phaseS: 1,
    cycleS: 18,
    streams: (second) => bursts(2_000, second),
  },
  {
    ...threeNodes,
    name: 'bursts-strong',
    about: 'the same, ten times as strong',
    phaseS: 1,
    cycleS: 18,
    streams: (second) => bursts(20_000, second),
  },
  {
    ...threeNodes,
    name: 'bursts-hot-key',
    about: 'bursts beside one hot key, which no move spreads',
    phaseS: 1,
    streams: (second) => [...bursts(2_000, second), uniform(5_000, [0.05, 0.050_000_1], { writeShare: 0 })],
  },
  {
    ...threeNodes,
    name: 'bursts-skewed',
    about: 'the ranges of one node are read for 4 s in every 20',
    phaseS: 4,
    streams: (phase) => (phase % 5 > 0 ? [] : [0, 3, 6].map((at) => uniform(3_000, part(at, 9), { writeShare: 0 }))),
  },
  {
    ...threeNodes,
    name: 'bursts-hot-spot',
    about: 'a lasting hot spot appears among bursts',
    phaseS: 1,
    hotSpotsAtS: [300],
    streams: (second) => [...bursts(300, second), uniform(second < 300 ? 0 : 6_000, part(4, 9))],
  },
  cycle('10s', 10, 2),
  cycle('30s', 30, 3),
  cycle('1m', MINUTE, 4),
  cycle('2m', 2 * MINUTE, 4),
  cycle('3m', 3 * MINUTE, 3),
  cycle('5m', 5 * MINUTE, 3),
  cycle('10m', 10 * MINUTE, 2),
  cycle('1h', HOUR, 6),
  cycle('1d', DAY, 3),
  {
    ...sixNodes,
    name: 'cycle-small',
    about: 'as cycle-1h, with ranges that are idle in between and small enough to merge',
    seconds: 3 * HOUR,
    phaseS: HOUR / 3,
    cycleS: HOUR,
    // A late split can leave the nodes with uneven counts, which the move of one or two ranges corrects.
    lateCopiesMax: 6,
    noise: 0,
    bytes: () => 48 * MIB,
    streams: (phase) => [uniform(6_000, part(phase, 3))],
  },
  {
    ...threeNodes,
    name: 'moving-hot-spot',
    about: 'a hot spot moves to another range every five minutes',
    seconds: 25 * MINUTE,
    phaseS: 5 * MINUTE,
    hotSpotsAtS: [0, 300, 600, 900, 1_200],
    streams: (phase) => [uniform(900), uniform(6_000, part(4 * phase, 9))],
  },
  {
    ...threeNodes,
    name: 'scans',
    about: 'one node reads the most keys, in cheap scans; another serves the gets',
    hotSpotsAtS: [0],
    streams: () => [
      ...[0, 3, 6].map((at) => uniform(900, part(at, 9), { writeShare: 0, costPerKey: 0.1 })),
      ...[1, 4, 7].map((at) => uniform(800, part(at, 9), { writeShare: 0 })),
    ],
  },
  {
    ...sixNodes,
    name: 'large-values',
    about: 'even key rates, but half of the keys have large values',
    seconds: HOUR / 2,
    streams: () => [uniform(600, part(0, 2), { writeShare: 0.5, costPerKey: 12 }), uniform(600, part(1, 2))],
  },
  {
    ...sixNodes,
    name: 'growth',
    about: 'data and load grow fourfold, and three nodes join three',
    nodes: 3,
    ranges: 12,
    seconds: HOUR,
    phaseS: MINUTE,
    events: [{ atS: 20 * MINUTE, start: [4, 5, 6] }],
    bytes: (minute) => (300 + 15 * minute) * MIB,
    streams: (minute) => [uniform(2_000 + 100 * minute)],
  },
  {
    ...sixNodes,
    name: 'zone-outage',
    about: 'one of three zones is down for five minutes',
    zones: 3,
    seconds: HOUR / 2,
    events: [
      { atS: 5 * MINUTE, kill: [1, 4] },
      { atS: 10 * MINUTE, start: [1, 4] },
    ],
    streams: () => [uniform(9_000)],
  },
  {
    ...threeNodes,
    name: 'wandering',
    about: 'a hot spot moves every two minutes over little data',
    ranges: 1,
    seconds: 40 * MINUTE,
    phaseS: 2 * MINUTE,
    noise: 0.02,
    bytes: () => 50 * MIB,
    streams(phase) {
      const from = ((phase * 37) % 90) / 100
      return [uniform(900), uniform(3_000, [from, from + 0.1], { writeShare: 0.5 })]
    },
  },
  {
    ...threeNodes,
    name: 'one-burst',
    about: 'an idle range is read for 20 s',
    ranges: 1,
    seconds: 3 * MINUTE,
    phaseS: 20,
    bytes: () => 32 * MIB,
    streams: (phase) => (phase === 1 ? [uniform(8_000, [0, 1], { writeShare: 0 })] : []),
  },
  saturated('saturated-reads', 'three nodes are saturated by gets', 0),
  saturated('saturated-mix', 'the same by gets and puts', 0.5),
  saturated('saturated-writes', 'the same by puts', 1),
  saturated('saturated-few', 'the same by few gets and puts in flight', 0.5, { inFlight: 64 }),
  saturated('oversplit', 'the same, starting with 12 ranges', 0.5, { inFlight: 64, ranges: 12, seconds: HOUR / 2 }),
  saturated('oversplit-large', 'three saturated nodes start with 1.5 GB in 8 ranges', 1, {
    ranges: 8,
    seconds: HOUR / 2,
    bytes: () => 1.5e9,
  }),
  saturated('oversplit-six', 'six saturated nodes start with 400 MB in 8 ranges', 0.5, {
    nodes: 6,
    ranges: 8,
    inFlight: 64,
    seconds: HOUR / 2,
    bytes: () => 400e6,
  }),
  saturated('grow-reads', 'three nodes join three that gets saturate', 0, joining(4, 5, 6)),
  saturated('grow-uneven', 'the same with gets and puts, and the costs and uneven split keys of real nodes', 0.5, {
    ...joining(4, 5, 6),
    splitError: 0.05,
    streams: getsAndPuts,
  }),
  saturated('grow-writes', 'the same with puts', 1, joining(4, 5, 6)),
]
