/** Predicts the replicated state after a logged entry, without applying it. */
import { KvError, type RangeId } from '@base-kv/base'
import { type Entry, EntryType } from '@base-kv/raft'
import { decodeCommands, RangeCommand } from '../log/command-batch.ts'
import type { ReplicatedState } from '../range-state.ts'
import { changeConfig, changeRange } from './range-change.ts'
import type { SplitPlan } from './split.ts'

const CARRY_VERSION: ReadonlySet<number> = new Set([RangeCommand.split, RangeCommand.prepareMerge, RangeCommand.freeze])

interface Effect {
  state: ReplicatedState
  split: SplitPlan | null
  /** Whether a leader appends this entry only after the earlier splits and merges have committed. */
  provesEarlier: boolean
}

/** What applying the entry would do to `state`; null if it cannot be applied. */
export function effectOf(id: RangeId, state: ReplicatedState, entry: Entry): Effect | null {
  if (entry.type === EntryType.config)
    return { state: changeConfig(state, entry.data), split: null, provesEarlier: true }
  const effect: Effect = { state, split: null, provesEarlier: false }
  if (entry.type !== EntryType.command) return effect
  try {
    decodeCommands(entry.data, (kind, body) => {
      if (kind < RangeCommand.confirmEpoch) return
      const change = changeRange(id, effect.state, kind, body, entry)
      if (change instanceof KvError) return
      effect.state = change.state
      effect.split = change.split
      effect.provesEarlier = CARRY_VERSION.has(kind)
    })
  } catch (thrown) {
    if (!(thrown instanceof KvError)) throw thrown
    return null
  }
  return effect
}
