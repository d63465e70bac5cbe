/** What a seed draws before the run: the cluster, its limits (small, so that rare paths are common) and the faults. */
import { SERVING_LEVEL } from '@base-kv/landscape'
import type { StorageOptions } from '@base-kv/storage'
import type { LinkOptions } from '../network.ts'
import { Prng } from '../prng.ts'
import { type Fault, storeFaults } from './coverage.ts'
import type { Limits } from './limits.ts'

export interface Plan extends LinkOptions {
  /** The number of stores that start as voters of the first range. The others are empty. */
  readonly voters: number
  readonly faults: ReadonlySet<Fault>
  /** The mean interval between faults of one kind. */
  readonly faultGapMs: number
  readonly manageGapMs: number
  readonly faultyMs: number
  readonly syncMs: number
  /** The duration of a data write, as a multiple of a log write's. */
  readonly dataSlowness: number
  readonly drift: number
  readonly tickMs: number
  readonly raft: {
    readonly electionTimeoutMs: number
    readonly heartbeatIntervalMs: number
    readonly hibernate: boolean
  }
  readonly compaction: { readonly logBytesSoft: number; readonly logEntriesSoft: number; readonly patienceMs: number }
  readonly flushAgeMs: number
  readonly flushBytesSoft: number
  readonly segmentsMax: number
  readonly clients: number
  readonly thinkMs: number
  readonly valueBytesMax: number
  /** The number of keys in use at a time. */
  readonly keys: number
  readonly rangesMax: number
  readonly rangesAtFirst: number
  /** The busy share of each process's time. A busy process with writes to many ranges proposes them in rounds. */
  readonly loopBusyShare: number
  /** How long a process may delay events in order to batch them. */
  readonly pollMs: number
  /** How often replicas are compared; null: never. */
  readonly replicaCheckMs: number | null
  /** The stores limit the rate of writes from time to time. */
  readonly hasCompactionDebt?: boolean
  /** The mean duration of a read from the disk, which every get or scan needs that misses the write buffer. Default: 0. */
  readonly missMs?: number
  /** The feature level at which the cluster serves. Default: the latest. */
  readonly level?: number
  /**
   * The mean time for which a snapshot's sender pauses before a chunk, so that other events fall into its transfer. The
   * operator then also splits or merges the range.
   */
  readonly chunkGapMs?: number
  /** Without it, the stores keep all values in their databases. */
  readonly valueFiles?: Pick<StorageOptions, 'valueFileSizes' | 'reclaimCheckMs'>
  /** The faults end with a power failure, after which a bare majority must commit before the other stores return. */
  readonly majorityFirst: boolean
  /** No disk is lost or corrupted, so no replica may be reported as corrupt. */
  readonly keepsDisks: boolean
  /** For complete nodes: the `node.machine` of each. */
  readonly machineNames?: readonly string[]
  /** For complete nodes: the run ends with the permanent loss of a majority. */
  readonly losesMajority?: boolean
  /** For complete nodes: the rule of that name, if it is not the default. */
  readonly replaceDeadAfterMs?: number
  /** For complete nodes: the rules of those names, if they are not the defaults. */
  readonly votersPerRange?: number
  readonly learnersPerRange?: number
  /** Every message between nodes takes `latencyMs`, and every sync `syncMs`. */
  readonly isSteady?: boolean
  /** The limits that differ from those of the product. */
  readonly limits?: Limits
  /** A script makes replicas diverge on purpose, so the checks that compare them are off. */
  readonly mayDiverge?: boolean
}

/** The replica check stays off for lower seeds, so that the recorded seeds of mutants keep their runs. */
const CHECKS_FROM_SEED = 1_000_000

export function drawPlan(seed: number, prng: Prng): Plan {
  const faults = new Set<Fault>()
  const density = prng.pick([0.2, 0.35, 0.5, 0.7])
  for (const fault of storeFaults) if (fault !== 'quorumLost' && prng.chance(density)) faults.add(fault)
  for (const often of ['split', 'merge', 'move', 'transfer'] as const) if (prng.chance(0.7)) faults.add(often)
  if (faults.has('merge')) faults.add('split')
  const stores = prng.pick([3, 4, 4, 5])
  const electionTimeoutMs = prng.pick([150, 300, 500])
  const plan: Plan = {
    stores,
    voters: Math.min(stores, 3),
    faults,
    faultGapMs: electionTimeoutMs * prng.pick([4, 8, 16]),
    manageGapMs: electionTimeoutMs * prng.pick([1, 3, 6]),
    faultyMs: electionTimeoutMs * prng.pick([20, 30, 45]),
    latencyMs: prng.pick([0.5, 2, 5]),
    lossShare: faults.has('loss') ? prng.pick([0.005, 0.03, 0.1]) : 0,
    duplicateShare: faults.has('duplicate') || faults.has('replay') ? prng.pick([0.01, 0.05]) : 0,
    delayShare: faults.has('delay') ? prng.pick([0.005, 0.03]) : 0,
    syncMs: prng.pick([0.5, 2, 8]),
    dataSlowness: prng.pick([1, 1, 10]),
    drift: faults.has('drift') ? prng.pick([0.02, 0.1]) : 0,
    tickMs: Math.floor(electionTimeoutMs / prng.pick([6, 12])),
    raft: {
      electionTimeoutMs,
      heartbeatIntervalMs: Math.floor(electionTimeoutMs / prng.pick([3, 5])),
      hibernate: prng.chance(0.7),
    },
    compaction: {
      logBytesSoft: prng.pick([2_000, 20_000]),
      logEntriesSoft: prng.pick([10, 30, 100]),
      patienceMs: electionTimeoutMs * prng.pick([0.5, 2, 10]),
    },
    flushAgeMs: prng.pick([5, 20, 50]),
    flushBytesSoft: prng.pick([500, 4_000, 100_000]),
    segmentsMax: prng.pick([2, 4, 256]),
    clients: prng.integer(2, 6),
    thinkMs: prng.pick([5, 15, 40]),
    valueBytesMax: prng.pick([8, 60, 400]),
    keys: 12,
    rangesMax: prng.integer(2, 8),
    rangesAtFirst: 1,
    loopBusyShare: 0,
    pollMs: 0.05,
    // No mutant has one of these seeds.
    hasCompactionDebt: seed > 90 && seed % 10 === 3,
    missMs: seed > 90 && seed % 10 === 1 ? 4 : 0,
    ...(seed > 122 && seed % 8 === 2 && { chunkGapMs: electionTimeoutMs }),
    ...(seed % 8 === 7 && { level: SERVING_LEVEL }),
    replicaCheckMs: seed < CHECKS_FROM_SEED ? null : 5 * electionTimeoutMs,
    majorityFirst: false,
    keepsDisks: false,
  }
  // Rare, because it aborts most other activity.
  if (prng.chance(0.15)) faults.add('quorumLost')
  return withValueFiles(seed, plan)
}

/**
 * Gives some of the seeds above 100 value files, so small that they are rewritten all the time. This is drawn separately, from a
 * stream that chooses none of the seeds that other mutants had recorded.
 */
function withValueFiles(seed: number, plan: Plan): Plan {
  const prng = new Prng(seed ^ 0x76616f04)
  if (seed <= 100 || !prng.chance(0.3) || plan.level !== undefined) return plan
  const valueFileSizes = {
    valueBytesMin: prng.pick([4, 40]),
    logBatchBytesMin: prng.pick([1, 1, 300]),
    fileBytes: prng.pick([300, 1_000, 4_000]),
  }
  // The log separates only the entries that mostly consist of values.
  return { ...plan, valueBytesMax: 400, valueFiles: { valueFileSizes, reclaimCheckMs: prng.pick([5, 20, 100]) } }
}

/**
 * Every fourth seed has busy processes and many clients writing to many ranges. This is drawn separately, so that it does not
 * affect the other seeds.
 */
export function drawStoresPlan(seed: number, prng: Prng): Plan {
  const plan = drawPlan(seed, prng)
  const busy = new Prng(~seed)
  if (!busy.chance(0.25)) return plan
  return {
    ...plan,
    loopBusyShare: busy.between(0.3, 0.9),
    pollMs: busy.pick([2, 8]),
    clients: 20,
    thinkMs: 1,
    rangesAtFirst: busy.integer(6, 10),
    keys: 36,
    rangesMax: 12,
  }
}

/** The faults of every liveness run. */
export const livenessFaults: readonly Fault[] = [
  'crash',
  'crashAtEffect',
  'crashAll',
  'crashAtChange',
  'dataStall',
  'move',
  'split',
  'merge',
]
/** The first two lose disks. The third multiplies `dataSlowness`, so that one write could outlast the recovery. */
const NOT_IN_LIVENESS: ReadonlySet<Fault> = new Set(['wipe', 'quorumLost', 'slowDisk'])

/**
 * Short runs in which a restart takes the commit and applied indexes back across membership changes, splits and merges:
 * ranges start with one to three voters and change often, and the data reaches the disk long after the log. No disk is
 * lost, so no range may need an operator.
 */
export function drawLivenessPlan(seed: number, prng: Prng): Plan {
  const plan = drawPlan(seed, prng)
  const { electionTimeoutMs } = plan.raft
  const others = [...plan.faults].filter((fault) => !NOT_IN_LIVENESS.has(fault) && prng.chance(0.4))
  return {
    ...plan,
    voters: prng.pick([1, 1, 2, 3]),
    faults: new Set([...livenessFaults, ...others]),
    lossShare: others.includes('loss') ? plan.lossShare : 0,
    faultGapMs: electionTimeoutMs * prng.pick([4, 8]),
    manageGapMs: electionTimeoutMs * prng.pick([0.2, 0.5, 1]),
    faultyMs: electionTimeoutMs * prng.between(3, 25),
    syncMs: prng.pick([0.5, 1]),
    dataSlowness: prng.pick([1, 20, 100]),
    flushAgeMs: electionTimeoutMs * prng.pick([0.5, 2, 6]),
    flushBytesSoft: prng.pick([500, 100_000, 100_000]),
    clients: 2,
    thinkMs: electionTimeoutMs / 4,
    rangesMax: prng.pick([1, 2, 4]),
    majorityFirst: prng.chance(0.5),
    keepsDisks: true,
  }
}
