import { withMembers } from '@base-kv/base/internal'
import { FIRST_LEVEL } from '@base-kv/landscape/internal'
import { type FoundRange, poolReads } from '@base-kv/storage/internal'
import { divergedReason } from './check/replica-verdict.ts'
import * as batch from './log/command-batch.ts'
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
  | 'levels'
  | 'counters'
  | 'checkLeader'
  | 'voterLowOnSpace'
  | 'successors'
  | 'nodeOf'
  | 'hasReplica'
  | 'mayInstall'
  | 'hasOutdatedCopy'
  | 'poolReads'
export interface RangeDeps
  extends Omit<WorkingDeps, Added | 'corrupted' | 'sendMergeMessage'>, Partial<Pick<WorkingDeps, Added>> {
  damaged: WorkingDeps['corrupted']
  tell: WorkingDeps['sendMergeMessage']
}

const withDefaults = (deps: RangeDeps): WorkingDeps =>
  withMembers<WorkingDeps>(deps, {
    corrupted: (...args) => deps.damaged(...args),
    sendMergeMessage: (...args) => deps.tell(...args),
    levels: { admits: () => true, delaysBootstrap: () => false },
    counters: new ReplicaCounters(),
    // Each range confirms its reads with its own ReadIndex round.
    checkLeader: (range) => range.driver.takeReads()?.fallBack(),
    voterLowOnSpace: () => null,
    successors: ({ driver }, isStopping) => [
      driver.config.voters.filter((voter) => isStopping || !deps.voterLowOnSpace?.([voter])).map(({ store }) => store),
    ],
    nodeOf: () => null,
    hasReplica: () => false,
    mayInstall: () => true,
    hasOutdatedCopy: () => false,
    poolReads,
  })

type RangeArguments = [found: FoundRange, options: RangeOptions, deps: RangeDeps]
export type Range = WorkingRange
/** Not a subclass, because the ranges of a `Store` must be instances of it too. */
export const Range = new Proxy(WorkingRange, {
  construct: (target, [found, options, deps]: RangeArguments, newTarget) =>
    Reflect.construct(target, [found, options, withDefaults(deps)], newTarget),
}) as unknown as new (...args: RangeArguments) => Range

export interface Command extends Omit<batch.Command, 'requestId'> {
  readonly stamp: RequestId | null
}
const toWorking = ({ kind, body, stamp }: Command): batch.Command => ({ kind, body, requestId: stamp })
export const commandBytes = (command: Command): number => batch.commandBytes(toWorking(command))
export const encodeCommands = (commands: readonly Command[], bytesMax: number): Uint8Array =>
  batch.encodeCommands(commands.map(toWorking), bytesMax)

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
export const ridesAlone = batch.needsOwnEntry
