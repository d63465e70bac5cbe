/** What `range-leader` and `replica-count` remember from one evaluation to the next. */
import type { Outcome } from '@base-kv/runtime/internal'
import { CoolDowns, type CoolDownState } from '../cool-downs.ts'
import { LoadGate, type LoadGateState } from '../load/load-gate.ts'
import type { MoveTargets } from '../replicas/move-targets.ts'

export interface PlacementState {
  readonly coolDowns: CoolDownState
  readonly load: LoadGateState
  /** This and the next are kept by `replica-count` only. */
  readonly targets?: MoveTargets
  /** Since when no live store has reported some part of the key space. */
  readonly gapSinceMs?: number | undefined
}

export const initialPlacementState: PlacementState = { coolDowns: CoolDowns.none, load: LoadGate.none }

/** The state to keep, and the part of it to gossip. */
export const remembered = (
  coolDowns: CoolDowns,
  gate: LoadGate,
): Required<Pick<Outcome<PlacementState>, 'state' | 'timestamps'>> => ({
  state: { coolDowns: coolDowns.state, load: gate.state },
  timestamps: new Map([...coolDowns.timestamps, ...gate.timestamps]),
})
