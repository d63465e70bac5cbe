/** What `range-leader` and `replica-count` remember from one evaluation to the next. */
import type { Outcome } from '@base-kv/runtime'
import { CoolDowns, type CoolDownState } from './cool-downs.ts'
import { Imbalances, type ImbalanceState } from './imbalances.ts'

export interface PlacementState {
  readonly coolDowns: CoolDownState
  readonly imbalances: ImbalanceState
}

export const initialPlacementState: PlacementState = { coolDowns: CoolDowns.none, imbalances: Imbalances.none }

/** The state to keep, and the part of it to gossip. */
export const remembered = (
  coolDowns: CoolDowns,
  imbalances: Imbalances,
): Required<Pick<Outcome<PlacementState>, 'state' | 'timestamps'>> => ({
  state: { coolDowns: coolDowns.state, imbalances: imbalances.state },
  timestamps: new Map([...coolDowns.timestamps, ...imbalances.timestamps]),
})
