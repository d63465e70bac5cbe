/**
 * Reads the `log` database at startup. A log must continue from its snapshot point without gaps, bad checksums or
 * decreasing terms. Anything else is reported as corruption, and never repaired or treated as an empty log.
 */
import { KvError, logIndex, rangeIdFromBytes, term, type RangeId, type ReplicaId } from '@base-kv/base'
import { asBuffer, decodeRecord } from '../byte-codec.ts'
import { entryKey, logKeys, readEntryKey } from './log-keys.ts'
import {
  emptySnapshot,
  decodeEntry,
  decodeHalf,
  decodeInstalling,
  decodeReplica,
  decodeTombstone,
  type InstallingRecord,
  type ReplicaRecord,
  type Tombstone,
} from './log-records.ts'
import type { LogGarbage } from './log-flush.ts'
import { NEXT_LOG_ID_VERSION, type FoundLogs } from './log-store.ts'
import type { EngineView, LogEngine, Pair } from '../engine.ts'
import { firstKey, pairs } from '../view-reads.ts'
import { RangeLog } from './range-log.ts'

/**
 * Stands for an unreadable replica ID. It could be any, so no replica of that range may return until the store is
 * wiped.
 */
export const UNKNOWN_REPLICA = Number.MAX_SAFE_INTEGER as ReplicaId

export interface RecoveredLogs extends FoundLogs {
  readonly installations: Map<RangeId, InstallingRecord>
  /** Replicas that began with a split whose data may be missing. */
  readonly halves: Set<RangeId>
  /** Newly found corruption, by range. */
  readonly corrupt: Map<RangeId, string>
}

/** @throws KvError BadConfig for a format newer than this build's */
export async function recoverLogs(engine: LogEngine): Promise<RecoveredLogs> {
  await using view = engine.readView()
  const logs = new Map<RangeId, RangeLog>()
  const tombstones = new Map<RangeId, Tombstone>()
  const installations = new Map<RangeId, InstallingRecord>()
  const halves = new Set<RangeId>()
  const corrupt = new Map<RangeId, string>()
  const garbage: LogGarbage[] = []
  let nextLogId = readNextLogId(engine)

  for await (const [key, value] of pairs(view, logKeys.replicas)) {
    const range = rangeOf(key)
    const record = readOr(corrupt, range, () => decodeReplica(range, value)) ?? unknownReplica(nextLogId++)
    logs.set(range, new RangeLog(engine, range, record))
  }
  for (const { log, fault } of await readEntries(view, [...logs.values()])) {
    if (fault !== null && !corrupt.has(log.range)) corrupt.set(log.range, fault)
    garbage.push(...(await compactedEntries(view, log)))
  }
  for await (const [key, value] of pairs(view, logKeys.tombstones)) {
    const range = rangeOf(key)
    const unreadable: Tombstone = { replica: UNKNOWN_REPLICA, isAbsorbed: false }
    tombstones.set(range, readOr(corrupt, range, () => decodeTombstone(range, value)) ?? unreadable)
  }
  for await (const [key, value] of pairs(view, logKeys.installations)) {
    const range = rangeOf(key)
    const installing = readOr(corrupt, range, () => decodeInstalling(range, value))
    if (installing !== undefined) installations.set(range, installing)
  }
  for await (const [key, value] of pairs(view, logKeys.halves)) {
    const range = rangeOf(key)
    if (readOr(corrupt, range, () => decodeHalf(range, value)) !== undefined) halves.add(range)
  }
  for (const { logId } of logs.values()) nextLogId = Math.max(nextLogId, logId + 1)
  const orphans = await orphanLogs(view, new Set([...logs.values()].map((log) => log.logId)))
  for (const { logId } of orphans) nextLogId = Math.max(nextLogId, logId + 1)
  garbage.push(...orphans)
  return { logs, tombstones, installations, halves, corrupt, garbage, nextLogId }
}

async function readEntries(view: EngineView, logs: readonly RangeLog[]): Promise<FoundEntries[]> {
  const found = logs.map((log) => new FoundEntries(log))
  for (const entries of found) {
    const { logId, snapshot } = entries.log
    await using iterator = view.iterate({ start: entryKey(logId, snapshot.index + 1), end: entryKey(logId + 1, 0) })
    try {
      for (let page = await iterator.next(); page.length > 0; page = await iterator.next())
        for (const pair of page) entries.add(pair)
    } catch (thrown) {
      // A value file is missing.
      entries.fault ??= corruptionReason(thrown)
    }
  }
  return found
}

/** Validates one log's entries in order. */
class FoundEntries {
  readonly log: RangeLog
  /** The first fault, or null. The log is loaded up to it. */
  fault: string | null = null
  #newest: number

  constructor(log: RangeLog) {
    this.log = log
    this.#newest = log.snapshot.term
  }

  add([key, value]: Pair): void {
    if (this.fault !== null) return
    try {
      this.fault = this.#take(readEntryKey(asBuffer(key)).index, value)
    } catch (thrown) {
      this.fault = corruptionReason(thrown)
    }
  }

  #take(index: number, value: Uint8Array): string | null {
    const { log } = this
    if (index !== log.last + 1) return `log entries ${log.last + 1} to ${index - 1} are missing`
    const entry = decodeEntry(log.rangeBytes, index, value)
    if (entry.term < this.#newest) return `log entry ${index} has term ${entry.term} after term ${this.#newest}`
    if (entry.term > log.hardState.term)
      return `log entry ${index} has term ${entry.term}, the replica knows only ${log.hardState.term}`
    this.#newest = entry.term
    log.found(entry)
    return null
  }
}

/** Entries that were compacted but not yet deleted. */
async function compactedEntries(view: EngineView, log: RangeLog): Promise<LogGarbage[]> {
  const { logId, snapshot } = log
  const first = await firstKey(view, { start: entryKey(logId, 0), end: entryKey(logId, snapshot.index + 1) })
  return first === undefined ? [] : [{ logId, from: readEntryKey(asBuffer(first)).index, to: snapshot.index, bytes: 0 }]
}

/** Logs that no replica owns: left over by a destroyed replica or an installed snapshot. */
async function orphanLogs(view: EngineView, owned: ReadonlySet<number>): Promise<LogGarbage[]> {
  const garbage: LogGarbage[] = []
  let start: Uint8Array = logKeys.entries.start
  for (;;) {
    const first = await firstKey(view, { start, end: logKeys.entries.end })
    if (first === undefined) return garbage
    const { logId, index: from } = readEntryKey(asBuffer(first))
    start = entryKey(logId + 1, 0)
    if (owned.has(logId)) continue
    const last = await firstKey(view, { start: first, end: start, reverse: true })
    garbage.push({ logId, from, to: readEntryKey(asBuffer(last ?? first)).index, bytes: 0 })
  }
}

function readNextLogId(engine: LogEngine): number {
  const record = engine.get(logKeys.nextLogId)
  if (record === undefined) return 1
  return decodeRecord('the next log id', NEXT_LOG_ID_VERSION, logKeys.nextLogId, record).u64()
}

function unknownReplica(logId: number): ReplicaRecord {
  const hardState = { term: term(0), vote: null, commit: logIndex(0) }
  return { replica: UNKNOWN_REPLICA, logId, hardState, snapshot: emptySnapshot, corruption: '' }
}

function readOr<T>(corrupt: Map<RangeId, string>, range: RangeId, read: () => T): T | undefined {
  try {
    return read()
  } catch (thrown) {
    corrupt.set(range, corruptionReason(thrown))
    return undefined
  }
}

/** Rethrows any error other than corruption. */
function corruptionReason(thrown: unknown): string {
  if (thrown instanceof KvError && thrown.code === 'Corrupt') return thrown.message
  throw thrown
}

function rangeOf(key: Uint8Array): RangeId {
  return rangeIdFromBytes(key, 1)
}
