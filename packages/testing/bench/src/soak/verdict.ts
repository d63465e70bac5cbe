/**
 * Decides whether a soak's measurements keep growing. The first quarter of the run is ignored, because caches and logs fill
 * then. A series keeps growing if it rises from the second quarter to the third, and again to the fourth.
 * Old values make the disk use grow for hours, so that is judged after a compaction instead.
 */
import { percentile } from '../statistics.ts'
import type { CompactedDisk } from './compacted-disk.ts'
import { type Sample, slowestMs } from './sample.ts'

/** How long an expired MQTT session stays on the disk, in case a clock is wrong. The first sweep can come half an hour later. */
const KEPT_SECONDS = 3_600
/** What the workloads add in that time: each second a session that expires with two messages of 4 kB, and the IDs of their writes. */
const KEPT_MB_PER_SECOND = 0.01

/** A shorter run would mistake the kept records for growth. */
export const SOAK_SECONDS = 2 * KEPT_SECONDS

/** A rise counts if it exceeds `amount`, and also `share` of the earlier value. */
interface Tolerance {
  readonly amount: number
  readonly share?: number
  /** The percentile that stands for a quarter. The default is the median, which ignores the spikes that kills cause. */
  readonly rank?: number
}

const TOLERANCES = {
  liveMb: { amount: 0.05 },
  memoryMb: { amount: 10 },
  openFiles: { amount: 4 },
  // A quarter has only a few compactions of the log, at irregular times. What they leave is steadier than the median.
  lowestLogMb: { amount: 20, rank: 0 },
  compactedMb: { amount: 10, share: 0.01 },
  latencyMs: { amount: 2, share: 0.25 },
  // The slowest step waits for an election after a kill, whose length varies by about this amount.
  slowestMs: { amount: 1_000, share: 0.25, rank: 1 },
  // A slower machine is no fault of the product, so this is only shown.
  referenceMs: { amount: Infinity },
} as const satisfies Record<string, Tolerance>

const rises = (from: number, to: number, { amount, share = 0 }: Tolerance): boolean =>
  to - from > Math.max(amount, share * from)

export interface Replacement {
  /** When the decommission began. */
  readonly second: number
  readonly name: string
  readonly tookSeconds: number
}

export interface Observations {
  /** How long the load ran. */
  readonly seconds: number
  readonly samples: readonly Sample[]
  readonly kills: readonly { readonly second: number; readonly name: string }[]
  /** The nodes that left. */
  readonly replacements: readonly Replacement[]
  /** Before the load and after it. The second is null if the run has failed. */
  readonly compacted: { readonly first: CompactedDisk; readonly last: CompactedDisk | null }
  /** Broken guarantees, stalls and unexpected exits. */
  readonly failures: readonly string[]
}

export interface Trend {
  readonly name: string
  /** A value for each quarter of the run, or NaN if it has no sample. */
  readonly quarters: readonly number[]
  readonly keepsGrowing: boolean
}

export function trendsOf({ seconds, samples, kills, replacements }: Observations): Trend[] {
  const trends: Trend[] = []
  function add(
    name: string,
    tolerance: Tolerance,
    read: (sample: Sample) => number | null | undefined,
    unit = 1,
  ): void {
    const values: number[][] = [[], [], [], []]
    for (const sample of samples) {
      const value = read(sample) ?? null
      if (value !== null) values[Math.min(3, Math.floor((4 * sample.second) / seconds))]?.push(value / unit)
    }
    const quarters = values.map((some) => percentile(some, tolerance.rank ?? 0.5)) as [number, number, number, number]
    trends.push({
      name,
      quarters,
      keepsGrowing: rises(quarters[1], quarters[2], tolerance) && rises(quarters[2], quarters[3], tolerance),
    })
  }
  add('live data, MB', TOLERANCES.liveMb, ({ liveBytes }) => liveBytes, 1e6)
  for (const [name, { logBytes }] of Object.entries(samples[0]?.processes ?? {})) {
    if (replacements.some((replacement) => replacement.name === name)) continue
    // A kill resets memory and open files, but not the disk.
    if (!kills.some((kill) => kill.name === name)) {
      add(`${name} memory, MB`, TOLERANCES.memoryMb, ({ processes }) => processes[name]?.memoryBytes, 1e6)
      add(`${name} open files`, TOLERANCES.openFiles, ({ processes }) => processes[name]?.openFiles)
    }
    if (logBytes !== null)
      add(
        `${name} lowest size of the Raft logs, MB`,
        TOLERANCES.lowestLogMb,
        ({ processes }) => processes[name]?.logBytes,
        1e6,
      )
  }
  for (const name of Object.keys(samples[0]?.workloads ?? {})) {
    add(`${name} p50, ms`, TOLERANCES.latencyMs, ({ workloads }) => workloads[name]?.p50Ms)
    add(`${name} p99, ms`, TOLERANCES.latencyMs, ({ workloads }) => workloads[name]?.p99Ms)
  }
  add('slowest step, ms', TOLERANCES.slowestMs, ({ workloads }) => slowestMs(workloads))
  add('CPU time of a fixed computation, ms', TOLERANCES.referenceMs, ({ referenceMs }) => referenceMs)
  return trends
}

export interface DiskChange {
  readonly name: string
  readonly firstMb: number
  readonly lastMb: number
  readonly isLeak: boolean
}

/** Every node holds all the data, so one that has joined is compared with the first node that has left. */
export function diskChangesOf({ seconds, compacted: { first, last }, replacements }: Observations): DiskChange[] {
  const { amount, share } = TOLERANCES.compactedMb
  const keptSeconds = seconds < SOAK_SECONDS ? Math.min(seconds, 1.5 * KEPT_SECONDS) : KEPT_SECONDS
  const tolerance = { amount: amount + KEPT_MB_PER_SECOND * keptSeconds, share }
  return Object.entries(last ?? {}).map(([name, bytes]) => {
    const [firstMb, lastMb] = [(first[name] ?? first[replacements[0]?.name ?? ''] ?? 0) / 1e6, bytes / 1e6]
    return { name, firstMb, lastMb, isLeak: rises(firstMb, lastMb, tolerance) }
  })
}

export interface Verdict {
  readonly passed: boolean
  readonly line: string
}

/** The workloads bound their live data, so its growth excuses no other growth and is a failure itself. */
export function judge(observations: Observations): Verdict {
  const { seconds, kills, replacements, failures } = observations
  const judgesGrowth = seconds >= SOAK_SECONDS
  const problems = [...failures]
  for (const { name, firstMb, lastMb, isLeak } of diskChangesOf(observations)) {
    if (isLeak)
      problems.push(`${name} has ${lastMb.toFixed(0)} MB after a compaction, and had ${firstMb.toFixed(0)} MB`)
  }
  for (const { name, quarters, keepsGrowing } of judgesGrowth ? trendsOf(observations) : []) {
    if (keepsGrowing) problems.push(`"${name}" keeps growing`)
    if (quarters.some(Number.isNaN)) problems.push(`"${name}" was not measured in every quarter`)
  }
  if (problems.length > 0) return { passed: false, line: `verdict: FAIL after ${seconds} s (${problems.join('; ')})` }
  const growth = judgesGrowth ? 'nothing keeps growing' : `other growth is not judged in less than ${SOAK_SECONDS} s`
  const replaced = replacements.length > 0 ? `, ${replacements.length} replaced nodes` : ''
  return {
    passed: true,
    line: `verdict: PASS ${seconds} s${replaced} and ${kills.length} kills without a loss, a stall or a leak on the disk; ${growth}`,
  }
}
