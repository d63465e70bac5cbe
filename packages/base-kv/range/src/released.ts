import { FIRST_LEVEL } from '@base-kv/landscape/internal'
import type { FoundRange } from '@base-kv/storage/internal'
import { divergedReason } from './check/replica-verdict.ts'
import { needsOwnEntry } from './log/command-batch.ts'
import { compactLog } from './log/compaction.ts'
import { type RequestId, validateRequestId } from './log/request-id.ts'
import { NewReplicaFailed } from './membership/replica-change.ts'
import { Range as WorkingRange, type RangeDeps as WorkingDeps } from './range.ts'
import { encodeState as encodeWorkingState, type ReplicatedState } from './range-state.ts'
import type { RangeOptions } from './replica-context.ts'
import { ReplicaCounters } from './replica-counters.ts'
import type { CycleTime } from './replica-host.ts'
import { throwUncaught } from './throw-uncaught.ts'

type Added =
  'levels' | 'counters' | 'checkLeader' | 'voterLowOnSpace' | 'nodeOf' | 'hasReplica' | 'mayInstall' | 'hasOutdatedCopy'
export interface RangeDeps extends Omit<WorkingDeps, Added>, Partial<Pick<WorkingDeps, Added>> {}

/** `deps` may be frozen or have private fields, so it is neither changed nor copied. */
function withDefaults(deps: RangeDeps): WorkingDeps {
  const defaults: Pick<WorkingDeps, Added> = {
    levels: { admits: () => true, delaysBootstrap: () => false },
    counters: new ReplicaCounters(),
    // Each range confirms its reads with its own ReadIndex round.
    checkLeader: (range) => range.driver.takeReads()?.fallBack(),
    voterLowOnSpace: () => null,
    nodeOf: () => null,
    hasReplica: () => false,
    mayInstall: () => true,
    hasOutdatedCopy: () => false,
  }
  return new Proxy(defaults as WorkingDeps, {
    get(target, name: keyof WorkingDeps) {
      const member = deps[name] ?? target[name]
      return typeof member === 'function' ? member.bind(deps) : member
    },
  })
}

type RangeArguments = [found: FoundRange, options: RangeOptions, deps: RangeDeps]
export type Range = WorkingRange
/** Not a subclass, because the ranges of a `Store` must be instances of it too. */
export const Range = new Proxy(WorkingRange, {
  construct: (target, [found, options, deps]: RangeArguments, newTarget) =>
    Reflect.construct(target, [found, options, withDefaults(deps)], newTarget),
}) as new (...args: RangeArguments) => Range

/** A state without `level` and `floor` is at the first level. */
export const encodeState = (state: Omit<ReplicatedState, 'level' | 'floor'> & Partial<ReplicatedState>): Uint8Array =>
  encodeWorkingState({ level: FIRST_LEVEL, floor: 0, ...state })

/** @deprecated Use `compactLog`. */
export const cutLog = compactLog
/** @deprecated Use `RequestId`. */
export type Stamp = RequestId
/** @deprecated Use `validateRequestId`. */
export const refuseStamp = validateRequestId
/** @deprecated Use `CycleTime`. */
export type TurnTime = CycleTime
/** @deprecated Use `throwUncaught`. */
export const throwAside = throwUncaught
/** @deprecated Use `NewReplicaFailed`. */
export const NewcomerFailed = NewReplicaFailed
/** @deprecated Use `NewReplicaFailed`. */
export type NewcomerFailed = NewReplicaFailed
/** @deprecated Use `divergedReason`. */
export const oddOneOut = divergedReason
/** @deprecated Use `needsOwnEntry`. */
export const ridesAlone = needsOwnEntry
