/**
 * Crash recovery across both databases. Completes or rolls back interrupted operations, and durably marks as corrupt
 * any replica whose log and data disagree, before it is reported.
 */
import type { RangeId, ReplicaId } from '@base-kv/base'
import { generationOf } from '@base-kv/raft'
import type { BufferedDataStore } from './data/data-store.ts'
import { emptySnapshot, type InstallingRecord } from './log/log-records.ts'
import { UNKNOWN_REPLICA } from './log/log-recovery.ts'
import type { GroupLogStore } from './log/log-store.ts'
import type { FoundRange } from './ports.ts'

export interface RecoveryInput {
  readonly log: GroupLogStore
  readonly data: BufferedDataStore
  readonly logRanges: readonly RangeId[]
  readonly installations: ReadonlyMap<RangeId, InstallingRecord>
  readonly halves: ReadonlySet<RangeId>
  readonly absorbed: ReadonlyMap<RangeId, ReplicaId>
  /** Corruption found while reading either database, by range. */
  readonly corrupt: ReadonlyMap<RangeId, string>
  /** Corruption that cannot be attributed to a range, and so affects every replica. */
  readonly storeCorruption: readonly string[]
}

export async function reconcile(input: RecoveryInput): Promise<readonly FoundRange[]> {
  const { log, data, installations } = input
  for (const [range, installing] of installations) {
    const swapped = data.stored(range)?.segments[0]?.slot === installing.slot
    await (swapped ? log.finishInstall(range, installing) : log.undoInstall(range))
  }
  for (const range of data.ranges) {
    const destroyed = log.tombstone(range)
    const stored = data.stored(range)
    if (stored !== undefined && destroyed !== undefined && stored.replica <= destroyed) await data.destroy(range)
  }
  const leftovers = [...input.corrupt.keys()].filter((range) => isLeftover(input, range))
  for (const range of leftovers) await data.destroy(range)
  finishRenewals(input)
  await finishMerges(input)
  await finishSplits(input)
  const ranges = new Set([...input.logRanges, ...installations.keys(), ...data.ranges, ...input.corrupt.keys()])
  const present = [...ranges].sort().filter((range) => {
    const isCorrupt = input.corrupt.has(range) && !input.absorbed.has(range) && !leftovers.includes(range)
    return log.has(range) || data.has(range) || isCorrupt
  })
  // Concurrently, so that all marks share one batch.
  await Promise.all(present.map((range) => markIfCorrupt(input, range)))
  return present.map((range) => describeReplica(log, data, range))
}

/**
 * Whether an unreadable record only remains from a destroyed replica. With store-wide corruption, a later replica may
 * have existed, so this holds only if the tombstone already bars every ID.
 */
function isLeftover({ log, data, storeCorruption }: RecoveryInput, range: RangeId): boolean {
  const destroyed = log.tombstone(range)
  if (log.has(range) || data.has(range) || destroyed === undefined) return false
  return storeCorruption.length === 0 || destroyed === UNKNOWN_REPLICA
}

/** A recovery writes the new replica ID to the log first. Copies it to the data if a crash prevented that. */
function finishRenewals({ log, data, corrupt }: RecoveryInput): void {
  for (const range of data.ranges) {
    if (!log.has(range) || corrupt.has(range)) continue
    const { replica } = log.log(range)
    const stored = data.stored(range)
    if (stored !== undefined && generationOf(stored.replica) < generationOf(replica)) data.adopt(range, replica)
  }
}

/** Deletes what remains of absorbed replicas. */
async function finishMerges({ log, data, absorbed }: RecoveryInput): Promise<void> {
  for (const [range, replica] of absorbed) {
    const isNewer = log.has(range) && log.log(range).replica > replica
    if (!isNewer) await log.destroyReplica(range, replica, true)
    await data.forgetAbsorbed(range)
  }
}

/** Completes a split whose data is durable, and otherwise rolls it back to be replayed. Skips corrupt replicas. */
async function finishSplits({ log, data, halves, corrupt, storeCorruption }: RecoveryInput): Promise<void> {
  for (const range of halves) {
    if (!log.has(range) || corrupt.has(range) || storeCorruption.length > 0) continue
    if (data.has(range)) log.finishHalf(range)
    else await log.undoHalf(range)
  }
}

async function markIfCorrupt(input: RecoveryInput, range: RangeId): Promise<void> {
  const { log, data } = input
  const stored = data.stored(range)
  const reasons = [input.corrupt.get(range), ...input.storeCorruption, mismatch(input, range)].filter(
    (reason) => reason !== undefined,
  )
  if (reasons.length === 0) return
  const reason = reasons.join('; ')
  if (log.has(range)) {
    await log.markDamaged(range, reason)
    return
  }
  const point = stored === undefined ? emptySnapshot : { ...emptySnapshot, ...stored.record.applied }
  await log.addCorrupt(range, stored?.replica ?? UNKNOWN_REPLICA, point, reason)
}

/** Describes a contradiction between log and data, if any. */
function mismatch({ log, data }: RecoveryInput, range: RangeId): string | undefined {
  const stored = data.stored(range)
  if (!log.has(range)) return 'term, vote and log are missing beside the data'
  const { snapshot, last, replica } = log.log(range)
  if (stored === undefined)
    return snapshot.index > 0 ? `the log starts after ${snapshot.index}, but there is no data` : undefined
  const { index, term } = stored.record.applied
  if (stored.replica !== replica) return `the data is of replica ${stored.replica}, the log of ${replica}`
  if (index < snapshot.index) return `the log starts after ${snapshot.index}, the data ends at ${index}`
  if (index > last) return `the data is applied up to ${index}, the log ends at ${last}`
  const logTerm = index === snapshot.index ? snapshot.term : log.log(range).term(index)
  return logTerm === term ? undefined : `entry ${index} was applied in term ${term} and has term ${logTerm}`
}

export function describeReplica(log: GroupLogStore, data: BufferedDataStore, range: RangeId): FoundRange {
  const { replica, corruption, hardState, snapshot } = log.log(range)
  return {
    range,
    replica,
    state: corruption === '' ? 'ok' : 'damaged',
    reason: corruption,
    hardState,
    snapshot,
    lastIndex: log.lastIndex(range),
    data: data.stored(range)?.record ?? null,
  }
}
