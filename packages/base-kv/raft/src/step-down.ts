/** Records why a leader steps down, and how long its process had stalled before, so that the driver can report both. */
import type { Core, LeaderState } from './core.ts'
import type { StepDown, StepDownReason } from './types.ts'

/** Notes the time since the last tick. Call it before the pause detector learns of a new tick. */
export function noteStall({ nowMs, hibernating, pauses }: Core, { stalls }: LeaderState): void {
  stalls.add(nowMs, hibernating ? 0 : pauses.sinceCallMs(nowMs))
}

/** @param reason absent if the leader has learned of a newer term */
export function describeStepDown(core: Core, leading: LeaderState, reason?: StepDownReason): StepDown {
  // After a stall, the message with the newer term can arrive before the next tick.
  noteStall(core, leading)
  return { reason: reason ?? causeOfNewerTerm(core, leading), stallMs: leading.stalls.longestMs }
}

function causeOfNewerTerm(core: Core, { leaseRevoked, silentUntilMs }: LeaderState): StepDownReason {
  if (core.nowMs < silentUntilMs + core.checkQuorumMs) return 'stuck'
  // The target of a transfer may campaign after the transfer's deadline, so `transfer` may be null already.
  return leaseRevoked ? 'transfer' : 'newerTerm'
}
