import { limits } from '@base-kv/base'
import { defaultCompactionOptions } from '@base-kv/range'
import { Prng } from '../prng.ts'
import { backlogs, degradations, type Fault, nodeFaults } from '../stores/coverage.ts'
import { drawLimits } from '../stores/limits.ts'
import { drawPlan, type Plan } from '../stores/plan.ts'

/** Episodes lose the quorums, balancers move the replicas, and the network itself loses client traffic. */
export const drawsNever: ReadonlySet<Fault> = new Set(['quorumLost', 'move', 'requestLost', 'replyLost'])

/** A copy, because each run sets the original. */
const productionCompaction = { ...defaultCompactionOptions }

/** Minutes of faults on complete nodes with production settings. */
export function drawLongPlan(seed: number, prng: Prng): Plan {
  const plan = drawPlan(seed, prng)
  const faults = new Set(plan.faults)
  for (const fault of drawsNever) faults.delete(fault)
  for (const fault of nodeFaults) if (prng.chance(0.4)) faults.add(fault)
  // From their own stream, so that a mutant's recorded seed keeps the rest of its plan.
  const degrading = new Prng(~seed)
  for (const fault of degradations) if (degrading.chance(0.4)) faults.add(fault)
  const electionTimeoutMs = 500
  const faultyMs = 60_000 * prng.pick([2, 5, 20])
  return {
    ...plan,
    faults,
    faultGapMs: electionTimeoutMs * prng.pick([10, 30, 90]),
    manageGapMs: electionTimeoutMs * prng.pick([20, 60]),
    faultyMs,
    syncMs: prng.pick([0.5, 2, 8]),
    tickMs: 50,
    raft: { electionTimeoutMs, heartbeatIntervalMs: 100, hibernate: true },
    compaction: productionCompaction,
    flushAgeMs: limits.flushAgeMaxMs,
    // Longer runs get less load, to avoid millions of events.
    thinkMs: Math.max(prng.pick([50, 300, 1_500]), faultyMs / 1_000),
    replicaCheckMs: 60_000,
  }
}

/** Every seed that is a multiple of this is a long run. */
const LONG_EVERY = 500

/**
 * The plan of `--nodes`. A fault that needs a certain state is found sooner by many short runs than by few long ones, so
 * most last seconds, with dense faults, short logs and early replacement of dead stores.
 */
export function drawNodesPlan(seed: number, prng: Prng, lostMajorityShare: number = 0.25): Plan {
  const long = drawLongPlan(seed, prng)
  // The episodes require that their load is served, so it must not fill a queue.
  const limits = drawLimits(seed, { keepsQueues: true })
  const plan = { ...long, limits, faults: new Set([...long.faults, ...backlogs.filter(() => prng.chance(0.3))]) }
  const losesMajority = prng.chance(lostMajorityShare)
  // That episode inspects the survivors' keys synchronously.
  if (losesMajority) plan.missMs = 0
  const stores = prng.pick(losesMajority ? [3, 3, 5, 5, 6] : [3, 3, 3, 4, 4, 5, 5, 6])
  const machines = prng.pick([0, 2, 2, 3])
  const machineNames = machines > 0 ? Array.from({ length: stores }, (_, at) => `box${at % machines}`) : []
  if (seed % LONG_EVERY === 0) return { ...plan, stores, machineNames, losesMajority }
  const short: Plan = {
    ...plan,
    stores,
    machineNames,
    losesMajority,
    faultyMs: prng.pick([2_000, 4_000, 8_000]),
    faultGapMs: plan.faults.size * prng.pick([400, 1_000, 2_500]),
    manageGapMs: prng.pick([300, 1_000, 4_000]),
    clients: prng.integer(1, 3),
    thinkMs: prng.pick([60, 150, 400]),
    flushAgeMs: prng.pick([50, 200, 1_000, 10_000]),
    compaction: prng.chance(0.7)
      ? { ...productionCompaction, logEntriesSoft: prng.pick([4, 10]), patienceMs: prng.pick([0, 1_000]) }
      : productionCompaction,
    replicaCheckMs: prng.pick([5_000, 60_000]),
    replaceDeadAfterMs: prng.pick([2_000, 8_000, 60_000]),
  }
  if (!losesMajority) {
    const votersPerRange = stores >= 5 && prng.chance(0.6) ? 5 : 3
    return { ...short, votersPerRange, learnersPerRange: Number(stores > votersPerRange && prng.chance(0.3)) }
  }
  // The survivors should hold replicas from different times, so ranges change and move all the time.
  const faults = new Set<Fault>([...plan.faults, 'split', 'merge', 'move'])
  return { ...short, faults, faultyMs: prng.pick([1_000, 3_000]), manageGapMs: prng.pick([300, 600]) }
}
