/** Everything bad, or merely rare, that a seed of whole stores may draw, and what it should lead to. */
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

/** What only whole nodes go through. */
export const nodeFaults = [
  'partialCut',
  'clog',
  'corrupt',
  'stall',
  'suspend',
  'lowDisk',
  'fullDisk',
  'bitRot',
] as const
/** The last two are drawn only by the liveness profile. */
export type Fault = StoreFault | (typeof nodeFaults)[number] | 'crashAtChange' | 'dataStall'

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
  'upgradeLogged',
] as const
export type StoreSituation = (typeof storeSituations)[number]

export type Counted = Fault | StoreSituation

/** What a sweep of whole stores should have seen. */
export const allOfStores: readonly Counted[] = [...storeFaults, ...storeSituations]

export class StoreCoverage {
  readonly counts = new Map<Counted, number>()

  add(name: Counted, count = 1): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + count)
  }

  merge(other: ReadonlyMap<Counted, number>): void {
    for (const [name, count] of other) this.add(name, count)
  }

  missing(wanted: readonly Counted[]): Counted[] {
    return wanted.filter((name) => !this.counts.get(name))
  }
}
