/** The faults and rare events that a store run may draw, and the situations that they should cause. */
import { Tally } from '../faults.ts'

export const storeFaults = [
  'loss',
  'delay',
  'duplicate',
  'replay',
  'reorder',
  'isolate',
  'halves',
  'oneWay',
  'connectionReset',
  'crash',
  'crashAtEffect',
  'crashAll',
  'restart',
  'wipe',
  'diskError',
  'slowDisk',
  'hungDisk',
  'pause',
  'drift',
  'wallJump',
  'requestLost',
  'replyLost',
  'split',
  'merge',
  'move',
  'transfer',
  'quorumLost',
] as const
export type StoreFault = (typeof storeFaults)[number]

/** Faults that apply only to complete nodes. */
export const nodeFaults = [
  'partialCut',
  'clog',
  'corrupt',
  'stall',
  'suspend',
  'lowDisk',
  'fullDisk',
  'bitRot',
  'refusedConnections',
  'failedCall',
  'failingCalls',
] as const
/** Faults of complete nodes that keep answering. */
export const degradations = ['degradedDisk', 'allDisksSlow', 'diskHang', 'degradedLinks'] as const
/** Faults that only the runs with episodes draw, because they matter once they last. */
export const backlogs = ['debt', 'slowSnapshots'] as const
/** The last two are drawn only by the liveness profile. */
export type Fault =
  StoreFault | (typeof nodeFaults | typeof degradations | typeof backlogs)[number] | 'crashAtChange' | 'dataStall'

const storeSituations = [
  'election',
  'splitDone',
  'mergeDone',
  'mergeCancelled',
  'moveDone',
  'snapshotPulled',
  'snapshotBroken',
  'replicaRemoved',
  'replicaCreated',
  'storeReplaced',
  'rangeRecovered',
  'acknowledged',
  'readServed',
  'probeAnswered',
  'probedTwice',
  'unknownRetried',
  'unknownInTheEnd',
  'keyRetired',
  'crashedWhileOpening',
  'poisoned',
  'forwarded',
  'replicasCompared',
  'proposalRound',
  'startedAtLowLevel',
] as const
export type StoreSituation = (typeof storeSituations)[number]

/** What happens to snapshots that a replica other than the leader sends. */
export const delegatedCopySituations = [
  'copiedFromFollower',
  'copiedFromLearner',
  'delegatedCopyBroken',
  'splitDuringDelegatedCopy',
  'mergeDuringDelegatedCopy',
] as const

/** What happens to value files, in the plans that have them. */
export const valueFileSituations = [
  'valueShared',
  'logValuesMoved',
  'dataValuesMoved',
  'valueFileRemoved',
  'valueFileRetiredUnderView',
  'retiredValueRead',
] as const

/** What the episodes of complete nodes should meet. */
export const nodeSituations = [
  'callFailed',
  'logReadFailed',
  'faultsStayed',
  'stayedWhileHibernating',
  'stayedWhileLagging',
  'stayedBeforeSnapshot',
  'statusHealthy',
  'statusNotHealthy',
  'statusInOutage',
  'readWithoutCommits',
  'refusedByPacer',
  'readStalled',
  'askedDuringMove',
  'electedAtOnce',
  'leaderKeptLeading',
  'drained',
  'stopApproved',
  'stopRefused',
  'decommissioned',
  'decommissionRefused',
  'majorityLost',
  'rangeRecovered',
  'recoveredLargeTables',
  'keysRecreated',
] as const

/** Counted, but too rare to expect in a short search. */
type RareSituation = 'machineStopped' | 'majorityMoved' | 'stoppedAnyway' | 'readAhead'

/** Beside the changes that runs with faults make too. */
type PlannedChange = 'join' | 'decommission' | 'rollingRestart'

export type Counted =
  | PlannedChange
  | Fault
  | StoreSituation
  | (typeof delegatedCopySituations)[number]
  | (typeof valueFileSituations)[number]
  | (typeof nodeSituations)[number]
  | RareSituation

/** What a sweep of store runs must cover. */
export const allOfStores: readonly Counted[] = [...storeFaults, ...storeSituations]

export class StoreCoverage extends Tally<Counted> {
  missing(wanted: readonly Counted[]): Counted[] {
    return wanted.filter((name) => !this.counts.get(name))
  }
}
