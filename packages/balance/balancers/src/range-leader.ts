/**
 * Places leaders by health, pins, preferred zones, load and count, in that order of priority.
 *
 * A range accepts no writes during a transfer, so the target must be a responsive voter with nearly the whole log.
 */
import type { Balancer, Outcome } from '@base-kv/runtime/internal'
import { LeaderPlan } from './leaders/leader-plan.ts'
import { explainRest, summaryOf } from './leaders/leader-reasons.ts'
import { initialPlacementState, type PlacementState, remembered } from './placement/placement-state.ts'

export const rangeLeader: Balancer<PlacementState> = {
  initial: initialPlacementState,
  balance(before, view): Outcome<PlacementState> {
    const plan = new LeaderPlan(before, view)
    plan.choose()
    if (plan.moves.length === 0 || view.explain) explainRest(plan)
    const { state, timestamps } = remembered(plan.coolDowns, plan.gate)
    return { ...plan.findings.outcome(state, plan.moves, summaryOf(plan)), timestamps }
  },
}
