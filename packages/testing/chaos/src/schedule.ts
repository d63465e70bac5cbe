/**
 * The fault schedule, drawn from the seed before the run. A target is drawn as a number (`dice`), because leaders and ranges
 * are known only at run time.
 */
import type { Random } from '@base-kv/base'
import { seededRandom } from '@base-kv/test-kit'

/** The infrastructure that a fault needs. */
export type Need = 'networks' | 'links' | 'disks' | 'clocks'

interface Fault {
  readonly needs?: Need
  readonly about: string
}

/** Node faults have a duration and can overlap. */
const nodeFaults = {
  'kill one': { about: 'kill -9' },
  'kill leader': { about: 'kill -9' },
  'kill majority': { about: 'kill -9' },
  'kill all': { about: 'kill -9' },
  'pause one': { about: 'pause the process; its connections stay open' },
  'pause leader': { about: 'pause the process; its connections stay open' },
  restart: { about: 'restart gracefully' },
  'wipe one': { about: 'kill -9 and restart with an empty disk; once per run' },
  'corrupt one': { about: 'kill -9, corrupt a data file and restart; once per run' },
  'flip a bit': { about: 'kill -9, flip a bit of a key in a table without a trace in its metadata, and restart' },
  'copy one': { about: 'kill -9; it restarts, and a copy of its data directory starts beside it and must exit' },
  'drain one': { about: 'it is drained, then undrained' },
  'isolate one': { needs: 'networks', about: 'partition a node from the others' },
  'isolate leader': { needs: 'networks', about: 'partition a node from the others' },
  'partition halves': { needs: 'networks', about: 'partition the cluster into two halves' },
  'one-way partition': { needs: 'links', about: 'the node sends but does not receive' },
  'lossy link': { needs: 'links', about: 'drop 20% of incoming packets' },
  'slow link': { needs: 'links', about: 'delay packets by up to 300 ms' },
  'duplicating link': { needs: 'links', about: 'duplicate a third of outgoing packets' },
  'full disk': { needs: 'disks', about: 'fill the disk completely' },
  'nearly full disk': { needs: 'disks', about: 'fill the disk past the low-space threshold' },
  'hung disk': { needs: 'disks', about: 'stall disk writes' },
  'hung disk of leader': { needs: 'disks', about: 'stall disk writes' },
  'power cut': { needs: 'disks', about: 'kill the process and discard unsynced writes' },
  'power cut for all': { needs: 'disks', about: 'power loss on every node at once' },
  'clock jump': { needs: 'clocks', about: 'its wall clock jumps by up to an hour, and back' },
  'clock drift': { needs: 'clocks', about: 'kill -9 and restart with clocks up to 20% fast or slow' },
} as const satisfies Readonly<Record<string, Fault>>
/** Each range change is one command. */
const rangeChanges = ['split', 'merge', 'move', 'transfer'] as const

export type NodeFault = keyof typeof nodeFaults
export type RangeChange = (typeof rangeChanges)[number]
export type FaultKind = NodeFault | RangeChange

export interface PlannedFault {
  readonly kind: FaultKind
  readonly beginMs: number
  /** 0 for a change of ranges. */
  readonly lastsMs: number
  readonly dice: number
}

const toProcesses = [
  'kill one',
  'kill leader',
  'kill majority',
  'kill all',
  'pause one',
  'pause leader',
  'restart',
] as const satisfies readonly NodeFault[]

const corrupts = (kind: FaultKind): boolean => kind === 'corrupt one' || kind === 'flip a bit'

/** What each profile mixes. */
export const profiles = {
  mixed: [...toProcesses, ...rangeChanges],
  /** Unsupported faults are skipped. Corruption is excluded, because with a wiped disk it could destroy a majority. */
  all: [...(Object.keys(nodeFaults) as NodeFault[]).filter((kind) => !corrupts(kind)), ...rangeChanges],
  kills: ['kill one', 'kill leader', 'kill majority', 'kill all', 'restart'],
  operations: ['kill leader', 'copy one', 'drain one', 'split', 'transfer'],
  'bad-file': ['corrupt one', 'kill leader', 'restart', 'split', 'transfer'],
  pauses: ['pause one', 'pause leader'],
  ranges: ['kill leader', ...rangeChanges],
  networks: [
    'isolate one',
    'isolate leader',
    'partition halves',
    'one-way partition',
    'lossy link',
    'slow link',
    'duplicating link',
  ],
  disks: [
    'full disk',
    'nearly full disk',
    'hung disk',
    'hung disk of leader',
    'power cut',
    'power cut for all',
    'kill leader',
    'wipe one',
  ],
  clocks: ['clock jump', 'clock drift', 'kill leader', 'transfer'],
  /** Has its own workload and node settings; see compaction/run-compaction.ts. */
  compaction: ['kill leader', 'kill one', 'kill all', 'pause one', 'restart', ...rangeChanges],
  /** Has the workload of `compaction`. */
  corruption: ['flip a bit', ...rangeChanges],
} as const satisfies Readonly<Record<string, readonly FaultKind[]>>

export type ProfileName = keyof typeof profiles

export const hasCompactionWorkload = (profile: ProfileName): boolean =>
  profile === 'compaction' || profile === 'corruption'

export interface ScheduleOptions {
  readonly seed: number
  readonly seconds: number
  readonly profile: ProfileName
}

const DICE_SIDES = 1_000_000
/** The load has begun by then. */
const FIRST_MS = 1_000
/** Long enough that the others elect a leader. */
const LASTS_MS = { least: 1_500, most: 5_000 } as const
/** The interval between fault starts: sometimes shorter than a fault, sometimes long enough for progress in between. */
const NODE_GAP_MS = { least: 1_000, most: 8_000 } as const
/** The recovery time after a total outage. Without it, a run would mostly wait. */
export const CALM_MS = 4_000
const RANGE_GAP_MS = { least: 300, most: 1_500 } as const
/** Faults are rarer in the compaction profile, because they close the read views that it needs to keep open. */
const COMPACTION_GAPS_MS = { node: { least: 15_000, most: 35_000 }, range: { least: 1_500, most: 5_000 } } as const

/** Returns the faults by start time. All end within the run. */
export function planFaults({ seed, seconds, profile }: ScheduleOptions): readonly PlannedFault[] {
  const endMs = seconds * 1_000
  const random = seededRandom(seed)
  const mix: readonly FaultKind[] = profiles[profile]
  const gaps = hasCompactionWorkload(profile) ? COMPACTION_GAPS_MS : { node: NODE_GAP_MS, range: RANGE_GAP_MS }
  const lanes = [
    { kinds: mix.filter((kind) => !isRangeChange(kind)), gap: gaps.node, lasts: LASTS_MS },
    { kinds: mix.filter(isRangeChange), gap: gaps.range, lasts: { least: 0, most: 0 } },
  ]
  const faults = lanes.flatMap(({ kinds, gap, lasts }) => {
    if (kinds.length === 0) return []
    const planned: PlannedFault[] = []
    // Hit the leader first, because a run without a leader change proves nothing.
    let deck = kinds.filter((kind) => kind.endsWith('leader')).slice(0, 1)
    // There are no tables to corrupt at first.
    let beginMs = kinds.some((kind) => kind === 'flip a bit') ? gap.least : FIRST_MS
    while (beginMs + lasts.least <= endMs) {
      // Draw from a shuffled deck, so that every kind occurs.
      if (deck.length === 0) deck = shuffled(random, kinds).filter((kind) => !isOver(kind, planned))
      const kind = deck.pop()
      if (kind === undefined) break
      const lastsMs = Math.min(between(random, lasts), endMs - beginMs)
      planned.push({ kind, beginMs, lastsMs, dice: random.below(DICE_SIDES) })
      beginMs += between(random, gap) + (stopsEverything(kind) ? lastsMs + CALM_MS : 0)
    }
    return planned
  })
  return faults.sort((a, b) => a.beginMs - b.beginMs)
}

export const needOf = (kind: FaultKind): Need | null => {
  const fault: Fault | undefined = isRangeChange(kind) ? undefined : nodeFaults[kind]
  return fault?.needs ?? null
}

export const needsNetworks = (profile: ProfileName): boolean =>
  profiles[profile].some((kind) => needOf(kind) === 'networks')

/** Each kind with its description. */
export const faultsInWords: readonly (readonly [NodeFault, string])[] = Object.entries(nodeFaults).map(
  ([kind, { about }]) => [kind as NodeFault, about],
)

export const isRangeChange = (kind: FaultKind): kind is RangeChange =>
  (rangeChanges as readonly string[]).includes(kind)

const stopsEverything = (kind: FaultKind): boolean =>
  kind === 'kill majority' || kind === 'kill all' || kind === 'power cut for all'

export const losesData = (kind: FaultKind): boolean => kind === 'wipe one' || kind === 'corrupt one'

/** Two lost disks may be the majority that held the newest write. */
const isOver = (kind: FaultKind, planned: readonly PlannedFault[]): boolean =>
  losesData(kind) && planned.some((one) => one.kind === kind)

const between = (random: Random, { least, most }: { readonly least: number; readonly most: number }): number =>
  least + random.below(most - least + 1)

function shuffled<T>(random: Random, items: readonly T[]): T[] {
  const rest = [...items]
  return items.flatMap(() => rest.splice(random.below(rest.length), 1))
}
