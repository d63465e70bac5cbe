import { FIRST_LEVEL } from '@base-kv/landscape/internal'
import { divergedReason } from './check/replica-verdict.ts'
import { needsOwnEntry } from './log/command-batch.ts'
import { compactLog } from './log/compaction.ts'
import { type RequestId, validateRequestId } from './log/request-id.ts'
import { NewReplicaFailed } from './membership/replica-change.ts'
import { encodeState as encodeWorkingState, type ReplicatedState } from './range-state.ts'
import type { CycleTime } from './replica-host.ts'
import { throwUncaught } from './throw-uncaught.ts'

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
