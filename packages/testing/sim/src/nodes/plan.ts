import { Prng } from '../prng.ts'
import { degradations, type Fault, nodeFaults } from '../stores/coverage.ts'
import { drawPlan, type Plan } from '../stores/plan.ts'

/** These runs have no operator to recover ranges, balancers move the replicas, and the network itself loses client traffic. */
export const drawsNever: ReadonlySet<Fault> = new Set(['quorumLost', 'move', 'requestLost', 'replyLost'])

/** The plan for complete nodes, with production timeouts and longer faults. */
export function drawNodesPlan(seed: number, prng: Prng): Plan {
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
    // Longer runs get less load, to avoid millions of events.
    thinkMs: Math.max(prng.pick([50, 300, 1_500]), faultyMs / 1_000),
    replicaCheckMs: 60_000,
  }
}
