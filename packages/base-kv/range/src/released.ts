import { withArguments, withMembers, type WithOptional } from '@base-kv/base/internal'
import { FIRST_LEVEL } from '@base-kv/landscape/internal'
import { completeStorage, type FoundRange, poolReads, type ReleasedStorage } from '@base-kv/storage/internal'
import { divergedReason } from './check/replica-verdict.ts'
import * as batch from './log/command-batch.ts'
import { compactLog } from './log/compaction.ts'
import { type RequestId, validateRequestId } from './log/request-id.ts'
import * as change from './membership/replica-change.ts'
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
  | 'roundTripMs'
  | 'stalledVoter'
  | 'rankSources'
  | 'reportSends'
  | 'isLogNearLimit'
export interface RangeDeps extends Omit<
  WithOptional<WorkingDeps, Added>,
  'storage' | 'corrupted' | 'sendMergeMessage'
> {
  readonly storage: ReleasedStorage
  damaged: WorkingDeps['corrupted']
  tell: WorkingDeps['sendMergeMessage']
}

const withDefaults = (deps: RangeDeps): WorkingDeps =>
  withMembers<WorkingDeps>(
    deps,
    {
      corrupted: (...args) => deps.damaged(...args),
      sendMergeMessage: (...args) => deps.tell(...args),
      levels: { admits: () => true, delaysBootstrap: () => false },
      counters: new ReplicaCounters(),
      // Each range confirms its reads with its own ReadIndex round.
      checkLeader: (range) => range.driver.takeReads()?.fallBack(),
      voterLowOnSpace: () => null,
      successors: ({ driver }, isStopping) => [
        driver.config.voters
          .filter((voter) => isStopping || !deps.voterLowOnSpace?.([voter]))
          .map(({ store }) => store),
      ],
      nodeOf: () => null,
      hasReplica: () => false,
      mayInstall: () => true,
      hasOutdatedCopy: () => false,
      poolReads,
      roundTripMs: () => null,
      stalledVoter: () => null,
      // The leader sends every snapshot itself.
      rankSources: (_range, _receiver, candidates) =>
        candidates.flatMap(({ member }) => (member.store === deps.storage.identity.store ? member : [])),
      reportSends() {},
      isLogNearLimit: () => false,
    },
    { storage: completeStorage(deps.storage) },
  )

export type Range = WorkingRange
export const Range = withArguments(WorkingRange, (found: FoundRange, options: RangeOptions, deps: RangeDeps) => [
  found,
  options,
  withDefaults(deps),
])

export interface ReplicaChangeHost extends WithOptional<change.ReplicaChangeHost, 'sendProgress' | 'cancellation'> {}
export const changeReplicas = (host: ReplicaChangeHost, target: change.ReplicaTarget): Promise<void> =>
  change.changeReplicas(
    withMembers<change.ReplicaChangeHost>(host, {
      sendProgress: () => ({ begun: 0, atMs: -Infinity }),
      cancellation: () => null,
    }),
    target,
  )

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
export const NewcomerFailed = change.NewReplicaFailed
/** @deprecated Use `NewReplicaFailed`. */
export type NewcomerFailed = change.NewReplicaFailed
/** @deprecated Use `divergedReason`. */
export const oddOneOut = divergedReason
/** @deprecated Use `needsOwnEntry`. */
export const ridesAlone = batch.needsOwnEntry
