/** The faults and rare events that a seed may draw. Their names appear in the swarm, the trace and the coverage table. */
export const faults = [
  'loss',
  'delay',
  'duplicate',
  'replay',
  'reorder',
  'isolate',
  'halves',
  'oneWay',
  'bridge',
  'clog',
  'crash',
  'crashBetweenEffects',
  'crashMany',
  'lostWrites',
  'tornWrite',
  'diskError',
  'slowDisk',
  'hungDisk',
  'pause',
  'drift',
  'members',
  'transfer',
  'campaign',
  'stepDown',
  'unreachable',
  'compaction',
  'snapshotFailed',
  'snapshotDuplicated',
  'leaseReads',
  'hibernation',
] as const
export type Fault = (typeof faults)[number]

/** Situations that faults must lead to; a sweep that never got there proves little. */
export const situations = [
  'election',
  'jointEntered',
  'jointLeft',
  'learnerAdded',
  'voterRemoved',
  'storeReturned',
  'replicaDestroyed',
  'snapshotInstalled',
  'conflictTruncated',
  'transferDone',
  'readServed',
  'leaseReadServed',
  'writeAcknowledged',
  'outcomeUnknown',
  'asleep',
  'singleVoter',
  'sevenVoters',
  'crashedLeader',
  'crashedWhileJoint',
  'crashedWhileInstalling',
  'tornRecordDropped',
] as const
export type Situation = (typeof situations)[number]

/** How often each fault and situation occurred. */
export class Tally<Name> {
  readonly counts = new Map<Name, number>()

  add(name: Name, count = 1): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + count)
  }

  merge(other: ReadonlyMap<Name, number>): void {
    for (const [name, count] of other) this.add(name, count)
  }
}

export class Coverage extends Tally<Fault | Situation> {
  /** What never happened. */
  get missing(): (Fault | Situation)[] {
    return [...faults, ...situations].filter((name) => !this.counts.get(name))
  }
}
