/** Counts what happens to the snapshots that a replica other than the leader sends. */
import { covers } from '@base-kv/base/internal'
import type { Range } from '@base-kv/range/internal'
import type { World } from './world.ts'

export interface DelegatedCopy {
  /** The last chunk has arrived. */
  completed(): void
}

/** @returns null if the sender is the leader */
export function watchDelegatedCopy(
  { coverage, delegatedCopyBegan }: World,
  sender: Range | undefined,
): DelegatedCopy | null {
  const before = sender?.boundary
  if (!sender || !before || sender.isLeader) return null
  delegatedCopyBegan?.(sender.id)
  const isVoter = sender.driver.mayBeVoter(sender.self.store)
  return {
    completed() {
      const after = sender.boundary ?? before
      coverage.add(isVoter ? 'copiedFromFollower' : 'copiedFromLearner')
      if (!covers(after, before)) coverage.add('splitDuringDelegatedCopy')
      if (!covers(before, after)) coverage.add('mergeDuringDelegatedCopy')
    },
  }
}
