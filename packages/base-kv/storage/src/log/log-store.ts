/**
 * The Raft logs and hard state of all replicas in a store: its write-ahead log (WAL). Entries are readable as soon as
 * they are appended; log-flush.ts persists them with group commit.
 */
import { assert, fail, killPoint, type LogIndex, type RangeId, type ReplicaId } from '@base-kv/base'
import type { Entry, HardState, LogReader, SnapshotMeta } from '@base-kv/raft'
import { ByteWriter, encodeRecord } from '../byte-codec.ts'
import type { LogBatch } from '../engine.ts'
import type { Renewal, ValueFileSizes } from '../ports.ts'
import { LogFlush, type LogFlushDeps, type LogGarbage } from './log-flush.ts'
import { entryKey, logKeys } from './log-keys.ts'
import {
  emptySnapshot,
  EntryEncoder,
  encodeHalf,
  encodeInstalling,
  encodeReplica,
  encodeTombstone,
  largeEntry,
  type InstallingRecord,
  type Tombstone,
} from './log-records.ts'
import type { EntryTest, LogAppend, LogStats, LogStore } from './log-port.ts'
import { RangeLog } from './range-log.ts'

export const NEXT_LOG_ID_VERSION = 1

/** Log state recovered at startup. */
export interface FoundLogs {
  readonly logs: Map<RangeId, RangeLog>
  readonly tombstones: Map<RangeId, Tombstone>
  readonly nextLogId: number
  readonly garbage: readonly LogGarbage[]
}

export interface LogStoreDeps extends LogFlushDeps {
  readonly sizes: ValueFileSizes
}

export class GroupLogStore implements LogStore {
  readonly #deps: LogStoreDeps
  readonly #logs: Map<RangeId, RangeLog>
  readonly #tombstones: Map<RangeId, Tombstone>
  readonly #encoder = new EntryEncoder()
  readonly #entryKey = entryKey(0, 0)
  readonly #flush: LogFlush
  #nextLogId: number
  #entries = 0
  /** Replicas whose record must be written with the next batch. */
  readonly #changed = new Set<RangeLog>()
  /** The entries of the next batch that have large values, and their size. */
  readonly #large = new Set<Entry>()
  #largeBytes = 0

  constructor(deps: LogStoreDeps, found: FoundLogs) {
    this.#deps = deps
    this.#logs = found.logs
    this.#tombstones = found.tombstones
    this.#nextLogId = found.nextLogId
    this.#flush = new LogFlush(deps, found.garbage, (batch) => {
      if (this.#largeBytes > 0) this.#large.clear()
      this.#largeBytes = 0
      if (this.#changed.size === 0) return
      for (const log of this.#changed) batch.put(log.key, encodeReplica(log.key, log.record))
      this.#changed.clear()
    })
  }

  get stats(): LogStats {
    return { ...this.#flush.stats, entries: this.#entries }
  }

  get busySinceMs(): number | null {
    return this.#flush.busySinceMs
  }

  get recentSyncsMs(): readonly [last: number, previous: number] {
    return this.#flush.recentSyncsMs
  }

  probe(): Promise<void> {
    return this.#flush.write((batch) => this.#putNextLogId(batch))
  }

  get beforeFlush(): (() => void) | null {
    return this.#flush.beforeFlush
  }

  set beforeFlush(run: (() => void) | null) {
    this.#flush.beforeFlush = run
  }

  append(range: RangeId, change: LogAppend, onDurable: () => void, hasLargeValues?: EntryTest): void {
    if (this.#deps.poison.error !== null) return
    const log = this.log(range)
    if (log.corruption !== '') fail(`replica of ${range} is corrupt and must not write its log`)
    if (change.hardState) this.#changeHardState(log, change.hardState)
    const { truncateFrom, entries } = change
    const logId = log.logId
    const truncateTo = log.last
    const truncatedBytes = truncateFrom == null ? 0 : log.sizes.since(truncateFrom - 1)
    if (truncateFrom != null) log.truncate(truncateFrom)
    if (entries !== undefined) for (const entry of entries) this.#push(log, entry, hasLargeValues)
    const writes = truncateFrom != null || (entries !== undefined && entries.length > 0)
    const encode = !writes
      ? null
      : (batch: LogBatch) => {
          if (truncateFrom != null) batch.delEntries(logId, truncateFrom, truncateTo, truncatedBytes)
          if (entries !== undefined) this.#putEntries(batch, log, logId, entries)
        }
    this.#flush.enqueue({
      encode,
      onDurable,
      owner: log,
      log: writes ? log : null,
      rewrites: log.rewrites,
      last: log.last,
    })
  }

  reader(range: RangeId): LogReader {
    return this.log(range)
  }

  lastIndex(range: RangeId): LogIndex {
    return this.log(range).last as LogIndex
  }

  snapshot(range: RangeId): SnapshotMeta {
    return this.log(range).snapshot
  }

  get count(): number {
    return this.#logs.size
  }

  bytes(range: RangeId): number {
    return this.log(range).bytes
  }

  bytesAfter(range: RangeId, index: number): number {
    const log = this.log(range)
    return log.sizes.since(Math.max(index, log.snapshot.index))
  }

  tombstone(range: RangeId): ReplicaId | undefined {
    return this.#tombstones.get(range)?.replica
  }

  wasAbsorbed(range: RangeId): boolean {
    return this.#tombstones.get(range)?.isAbsorbed === true
  }

  get destroyed(): Iterable<RangeId> {
    return this.#tombstones.keys()
  }

  compact(range: RangeId, point: SnapshotMeta): void {
    if (this.#deps.poison.error !== null) return
    this.#compact(this.log(range), point)
    killPoint('log.cut')
    this.#flush.step(null, () => killPoint('log.shortened'))
  }

  flush(): Promise<void> {
    return this.#flush.write(null)
  }

  // Replica lifecycle. Each operation is one atomic batch.

  get ranges(): readonly RangeId[] {
    return [...this.#logs.keys()]
  }

  writeFormat(record: Uint8Array): Promise<void> {
    return this.#flush.write((batch) => batch.put(logKeys.format, record))
  }

  has(range: RangeId): boolean {
    return this.#logs.has(range)
  }

  log(range: RangeId): RangeLog {
    return this.#logs.get(range) ?? fail(`no replica of range ${range} here`)
  }

  createReplica(range: RangeId, start: Omit<InstallingRecord, 'slot'> & { newHardState: HardState }): Promise<void> {
    this.#add(range, start.replica, start.newHardState, start.snapshot)
    return this.#flush.write((batch) => this.#putNextLogId(batch))
  }

  beginInstall(range: RangeId, installing: InstallingRecord): Promise<void> {
    return this.#flush.write((batch) => batch.put(logKeys.installing(range), encodeInstalling(range, installing)))
  }

  /** Moves the log to a snapshot whose data is already durable. */
  finishInstall(range: RangeId, installing: InstallingRecord): Promise<void> {
    const { snapshot, replica, newHardState } = installing
    const log = this.#logs.get(range)
    if (log === undefined) {
      assert(newHardState !== null, 'only a new replica begins without a log')
      this.#add(range, replica, newHardState, snapshot)
    } else if (log.holds(snapshot)) {
      this.#compact(log, snapshot)
    } else {
      this.#flush.discard({ logId: log.logId, from: log.snapshot.index + 1, to: log.last, bytes: log.bytes })
      log.reset(snapshot, this.#nextLogId++)
      this.#changed.add(log)
    }
    return this.#flush.write((batch) => {
      this.#putNextLogId(batch)
      batch.del(logKeys.installing(range))
    })
  }

  undoInstall(range: RangeId): Promise<void> {
    return this.#flush.write((batch) => batch.del(logKeys.installing(range)))
  }

  /** Whether a split may create this replica: it must be new here or have done nothing but vote. */
  takesHalf(range: RangeId, replica: ReplicaId): boolean {
    if (replica <= (this.tombstone(range) ?? -1)) return false
    const log = this.#logs.get(range)
    return log === undefined || (log.replica === replica && log.last === 0 && log.corruption === '')
  }

  /** Creates the log of a split's right half, keeping any earlier vote. `onDurable` runs after the sync. */
  beginHalf(
    range: RangeId,
    start: Omit<InstallingRecord, 'slot'> & { newHardState: HardState },
    onDurable: () => void,
  ): void {
    const { replica, snapshot, newHardState } = start
    const log = this.#logs.get(range) ?? this.#add(range, replica, newHardState, snapshot)
    if (log.last < snapshot.index) {
      const given = newHardState.term > log.hardState.term ? newHardState : log.hardState
      this.#changeHardState(log, { ...given, commit: newHardState.commit })
      log.reset(snapshot, this.#nextLogId++)
    }
    log.held = []
    this.#flush.step((batch) => {
      this.#putNextLogId(batch)
      batch.put(logKeys.half(range), encodeHalf(range, replica))
    }, onDurable)
  }

  /** Releases the right half's held acknowledgements once the split's data is durable. */
  finishHalf(range: RangeId): void {
    const log = this.log(range)
    const held = log.held ?? []
    log.held = null
    this.#flush.step(
      (batch) => batch.del(logKeys.half(range)),
      () => killPoint('split.finished'),
    )
    for (const onDurable of held) onDurable()
  }

  /** At startup, rolls back the right half of a split whose data was not persisted. Keeps its vote. */
  undoHalf(range: RangeId): Promise<void> {
    const log = this.log(range)
    this.#flush.discard({ logId: log.logId, from: log.snapshot.index + 1, to: log.last, bytes: log.bytes })
    log.reset(emptySnapshot, this.#nextLogId++)
    log.hardState = { ...log.hardState, commit: emptySnapshot.index }
    this.#changed.add(log)
    return this.#flush.write((batch) => {
      this.#putNextLogId(batch)
      batch.del(logKeys.half(range))
    })
  }

  destroyReplica(range: RangeId, replica: ReplicaId, isAbsorbed = this.wasAbsorbed(range)): Promise<void> {
    const log = this.#logs.get(range)
    const highest = Math.max(replica, log?.replica ?? 0, this.tombstone(range) ?? 0) as ReplicaId
    const tombstone = { replica: highest, isAbsorbed }
    if (log !== undefined) {
      this.#flush.discard({ logId: log.logId, from: log.snapshot.index + 1, to: log.last, bytes: log.bytes })
      log.reset(log.snapshot, log.logId)
      this.#changed.delete(log)
    }
    this.#logs.delete(range)
    this.#tombstones.set(range, tombstone)
    return this.#flush.write((batch) => {
      batch.del(logKeys.replica(range))
      batch.del(logKeys.installing(range))
      batch.del(logKeys.half(range))
      batch.put(logKeys.tombstone(range), encodeTombstone(range, tombstone))
    })
  }

  /** Atomically writes the new replica ID, hard state and entries of a recovery. */
  renew(range: RangeId, { replica, hardState, entries, barred = [] }: Renewal): Promise<void> {
    const log = this.log(range)
    assert(replica > log.replica, () => `replica ${log.replica} of ${range} cannot become the older ${replica}`)
    // Writes that are queued together share a batch. A failure rejects the append too.
    for (const one of barred) this.destroyReplica(one.range, one.replica).catch(() => {})
    log.replica = replica
    this.#changed.add(log)
    return this.#deps.poison.promise((onDurable) => this.append(range, { hardState, entries }, onDurable))
  }

  markDamaged(range: RangeId, reason: string): Promise<void> {
    const log = this.log(range)
    log.corruption = log.corruption === '' ? reason : log.corruption
    this.#changed.add(log)
    return this.#flush.write(null)
  }

  /** Records a replica that has data but no log as corrupt. */
  addCorrupt(range: RangeId, replica: ReplicaId, snapshot: SnapshotMeta, reason: string): Promise<void> {
    this.#add(range, replica, { term: snapshot.term, vote: null, commit: snapshot.index }, snapshot).corruption = reason
    return this.#flush.write((batch) => this.#putNextLogId(batch))
  }

  /** Waits for the write in flight and prevents further writes. */
  stop(): Promise<void> {
    return this.#flush.stop()
  }

  // ---- parts ---------------------------------------------------------------------------------------------------------

  #add(range: RangeId, replica: ReplicaId, hardState: HardState, snapshot: SnapshotMeta): RangeLog {
    assert(!this.#logs.has(range), () => `range ${range} has a replica here already`)
    assert(replica > (this.tombstone(range) ?? -1), () => `replica ${replica} of range ${range} was destroyed here`)
    const logId = this.#nextLogId++
    const log = new RangeLog(this.#deps.engine, range, { replica, logId, hardState, snapshot, corruption: '' })
    this.#logs.set(range, log)
    this.#changed.add(log)
    return log
  }

  #changeHardState(log: RangeLog, next: HardState): void {
    const now = log.hardState
    assert(next.term >= now.term, () => `term of ${log.range} goes back from ${now.term} to ${next.term}`)
    assert(
      next.term > now.term || now.vote === null || sameVote(now, next),
      () => `range ${log.range} changes its vote in term ${now.term}`,
    )
    log.hardState = next
    this.#changed.add(log)
  }

  #compact(log: RangeLog, point: SnapshotMeta): void {
    const from = log.snapshot.index + 1
    const { bytes } = log
    log.compact(point)
    this.#changed.add(log)
    this.#flush.discard({ logId: log.logId, from, to: point.index, bytes: bytes - log.bytes })
  }

  #push(log: RangeLog, entry: Entry, hasLargeValues: EntryTest | undefined): void {
    const { valueBytesMin } = this.#deps.sizes
    log.push(entry)
    if (entry.data.length < valueBytesMin || !hasLargeValues?.(entry, valueBytesMin)) return
    this.#large.add(entry)
    this.#largeBytes += entry.data.length
  }

  #putEntries(batch: LogBatch, log: RangeLog, logId: number, entries: readonly Entry[]): void {
    const separates = this.#largeBytes >= this.#deps.sizes.logBatchBytesMin
    for (const entry of entries) {
      const key = entryKey(logId, entry.index, this.#entryKey)
      if (separates && this.#large.has(entry) && batch.putLarge) batch.putLarge(key, largeEntry(log.rangeBytes, entry))
      else batch.put(key, this.#encoder.encode(log.rangeBytes, entry))
    }
    this.#entries += entries.length
  }

  #putNextLogId(batch: LogBatch): void {
    const body = new ByteWriter().u64(this.#nextLogId).take()
    batch.put(logKeys.nextLogId, encodeRecord(NEXT_LOG_ID_VERSION, logKeys.nextLogId, body))
  }
}

function sameVote(a: HardState, b: HardState): boolean {
  return a.vote?.store === b.vote?.store && a.vote?.replica === b.vote?.replica
}
