/**
 * Places replicas by the priorities in criteria.ts.
 * It first repairs ranges (replica-repair.ts), then rebalances the healthy ones (replica-rebalance.ts).
 */
import type { RouteEntry } from '@base-kv/landscape'
import type { Balancer, Outcome, RuleSpec } from '@base-kv/runtime/internal'
import { notNegative, oddFrom1, wholeFrom } from '@base-kv/runtime/internal'
import { JOINING, joiningMs } from '../eligible.ts'
import { copysetModes } from '../placement/copysets.ts'
import { initialPlacementState, type PlacementState, remembered } from '../placement/placement-state.ts'
import { COOL_DOWN_MS, ReplicaPlan } from './replica-plan.ts'
import { explainBalance, rebalance } from './replica-rebalance.ts'
import { repair } from './replica-repair.ts'

/** Gossip reports a range that exists within this time. One that is still missing is on no live store, and changes no count. */
const UNREPORTED_MS = 30_000

export interface ReplicaCountDefaults {
  readonly votersPerRange: number
  readonly learnersPerRange: number
}

export const replicaCountRules = (defaults: ReplicaCountDefaults): readonly RuleSpec[] => [
  { key: 'votersPerRange', initial: defaults.votersPerRange, ...oddFrom1, about: 'Target number of voters per range.' },
  {
    key: 'learnersPerRange',
    initial: defaults.learnersPerRange,
    ...wholeFrom(-1),
    about: 'Target number of learners per range. -1 puts a learner on every live store that is not a voter.',
  },
  {
    key: 'replaceDeadAfterMs',
    automatic: 'the wait depends on the amount of data',
    initial: 60_000,
    initialText: '1 to 30 minutes',
    ...notNegative,
    about:
      'How long a node must be down before its replicas are rebuilt on other nodes. By default, the wait is 1 to 10 minutes, depending on the amount of data. It can be 30 minutes if a whole machine is down.',
  },
  {
    key: 'copysets',
    initial: copysetModes.prefer,
    allows: (value: number): boolean => Object.values<number>(copysetModes).includes(value),
    allowed: '0, 1 or 2',
    about:
      'Groups the nodes into sets that hold the same ranges, which saves CPU time. 0 disables this. With 1, a range moves to such a set when it has to move anyway. With 2, the balancer also moves ranges that have no other reason to move. The rule has no effect if ranges have learners or only one voter.',
  },
]

export const replicaCount: Balancer<PlacementState> = {
  initial: initialPlacementState,
  balance(before, view): Outcome<PlacementState> {
    const plan = new ReplicaPlan(before, view)
    const { findings, coolDowns, placement, moves } = plan
    // Largest first, so that the small ones can even out what the large ones leave.
    const bytesOf = ({ range }: RouteEntry): number => range.statistics.dataSize ?? 0
    for (const entry of view.route.toSorted((a, b) => bytesOf(b) - bytesOf(a))) repair(plan, entry)
    const isComplete = placement.isComplete()
    const gapSinceMs = isComplete ? undefined : (before.gapSinceMs ?? view.nowMs)
    const gapWaitMs = (gapSinceMs ?? Number.NEGATIVE_INFINITY) + UNREPORTED_MS - view.nowMs
    if (gapWaitMs > 0) plan.uncertainty = 'part of the key space has no live replica'
    findings.wakeIn(gapWaitMs)
    // A range that moved to the first of several new stores would have to move again.
    const joinWaitMs = joiningMs(view)
    if (joinWaitMs > 0) plan.uncertainty ??= JOINING
    findings.wakeIn(joinWaitMs)
    if (plan.uncertainty === null) rebalance(plan)
    if (view.explain) explainBalance(plan)
    findings.wakeIn(coolDowns.waitMs(COOL_DOWN_MS))
    const allOk = isComplete
      ? 'every range has its target number of replicas'
      : 'part of the key space has no live replica'
    const { state, timestamps } = remembered(coolDowns, plan.gate)
    return { ...findings.outcome({ ...state, targets: plan.targets, gapSinceMs }, moves, allOk), timestamps }
  },
}
