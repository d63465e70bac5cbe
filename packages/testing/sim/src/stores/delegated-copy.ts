/** Checks the offers of, and counts what happens to, the snapshots that a replica other than the leader sends. */
import { covers, logIndex, rangeIdFromBytes } from '@base-kv/base'
import { MessageType } from '@base-kv/raft'
import type { Range } from '@base-kv/range'
import type { Storage } from '@base-kv/storage'
import { type Incoming, toProtobuf } from '@base-kv/store'
import { must } from '../checkers/violation.ts'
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

/**
 * A source may have applied entries that a later leader has committed. The leader that offers the snapshot must not count those
 * as its own, which a random run would almost never show. The offer itself is therefore checked.
 */
export function checkOffer({ log }: Storage, message: Incoming): void {
  if (message.type !== MessageType.snapshotOffer) return
  const { range, term, snapshot } = toProtobuf(message)
  const index = logIndex(snapshot?.sourceIndexMin ?? 0)
  const id = rangeIdFromBytes(range)
  if (index === 0 || index > log.lastIndex(id) || index < log.snapshot(id).index) return
  const found = index === log.snapshot(id).index ? log.snapshot(id).term : log.reader(id).term(index)
  must(
    "a delegated snapshot reaches the leader's term",
    found >= term,
    () => `${id}: the leader of term ${term} accepts entry ${index} of term ${found}`,
  )
}
