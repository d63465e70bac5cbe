/** Implements `Storage` over any two engines, and orders the writes of operations that span both. */
import { assert, killPoint, KvError, limits, type RangeId, type ReplicaId } from '@base-kv/base'
import { BatchNumber, checkFormat, lostTail } from './batch-number.ts'
import { recoverData } from './data/data-recovery.ts'
import { dataKeys, slotRange } from './data/data-keys.ts'
import { allSegments } from './data/range-record.ts'
import { BufferedDataStore } from './data/data-store.ts'
import { joinProvenance } from './data/provenance.ts'
import { FORMAT_VERSION, missingIdentity, OPENING_LEVEL, withLevel } from './identity.ts'
import { logKeys } from './log/log-keys.ts'
import { recoverLogs } from './log/log-recovery.ts'
import { GroupLogStore } from './log/log-store.ts'
import { Poison } from './poison.ts'
import { stopOnFailedReads } from './read-failures.ts'
import type {
  Compacted,
  DiskSpace,
  FoundRange,
  Installation,
  Merge,
  NewReplica,
  Renewal,
  Split,
  Storage,
  StorageDeps,
  StorageOptions,
  StoreIdentity,
} from './ports.ts'
import type { Engine, EngineSlice, LogEngine } from './engine.ts'
import type { RangeData } from './data/data-port.ts'
import { describeReplica, reconcile } from './recovery.ts'
import type { ValueDisk } from './values/value-disk.ts'
import { VALUE_FILE_SIZES, ValueSeparation } from './values/value-separation.ts'

const SEGMENTS_MAX = 256

/** Everything in the store directory other than the two databases. */
export interface Disk {
  readonly identity: StoreIdentity
  readonly saveIdentity: (identity: StoreIdentity) => Promise<void>
  readonly isNew: boolean
  readonly space: { readonly newest: DiskSpace; check(): Promise<DiskSpace> }
  readonly keepAside: (data: RangeData, replica: ReplicaId) => Promise<void>
  /** Records store-wide corruption, so that it survives a crash before every replica is marked. */
  readonly recordCorruption: (reasons: readonly string[]) => Promise<void>
  readonly compact: (slices: readonly EngineSlice[], onStep: (bytes: number) => void) => Promise<Compacted>
  /** Stops background work on the databases, before they are closed. */
  readonly stopMaintenance: () => Promise<void>
  readonly release: () => Promise<void>
}

export interface Engines {
  readonly log: LogEngine
  readonly data: Engine
  /** Without it, all values stay in the engines. */
  readonly values?: ValueDisk | undefined
}

interface Parts {
  readonly engines: Engines
  readonly disk: Disk
  readonly deps: StorageDeps
  readonly poison: Poison
  readonly values: ValueSeparation | null
  readonly log: GroupLogStore
  readonly data: BufferedDataStore
  readonly found: readonly FoundRange[]
}

export class EngineStorage implements Storage {
  /** The requested compactions that have not ended, and the bytes rewritten since there was none. */
  readonly #compactions = { count: 0, bytes: 0 }
  readonly #parts: Parts
  #identity: StoreIdentity
  /** Serializes writes of the identity. Never rejects. */
  #savingIdentity = Promise.resolve()
  #closing: Promise<void> | null = null
  /** Ranges that are installing a snapshot. */
  readonly #installing = new Set<RangeId>()

  static async open(
    engines: Engines,
    storeCorruption: readonly string[],
    disk: Disk,
    options: Omit<StorageOptions, 'directory'>,
    deps: StorageDeps,
  ): Promise<EngineStorage> {
    const formats = {
      log: checkFormat('log', logKeys.format, FORMAT_VERSION, engines.log),
      data: checkFormat('data', dataKeys.format, FORMAT_VERSION, engines.data),
    }
    const logNumber = new BatchNumber(logKeys.number, engines.log)
    const dataNumber = new BatchNumber(dataKeys.number, engines.data)
    const tail = lostTail(logNumber, dataNumber)
    const allReasons = tail === null ? storeCorruption : [...storeCorruption, tail]
    if (tail !== null) await disk.recordCorruption(allReasons)
    const poison = new Poison(options.onPoison)
    const guarded = stopOnFailedReads(engines, poison)
    const values = engines.values
      ? await ValueSeparation.open(options, {
          ...deps,
          engines: guarded,
          disk: engines.values,
          poison,
          space: disk.space,
        })
      : null
    values?.setLevel(disk.identity.level ?? 1)
    const whole = values?.engines ?? guarded
    const sizes = options.valueFileSizes ?? VALUE_FILE_SIZES
    const logs = await recoverLogs(whole.log)
    const stored = await recoverData(engines.data)
    if (disk.isNew && (logs.logs.size > 0 || stored.ranges.size > 0)) throw missingIdentity()
    const { clock, timers } = deps
    const log = new GroupLogStore({ engine: whole.log, poison, clock, number: logNumber, dataNumber, sizes }, logs)
    const data = new BufferedDataStore(
      {
        engine: whole.data,
        poison,
        clock,
        timers,
        number: dataNumber,
        logNumber,
        ageMs: options.flushAgeMs ?? limits.flushAgeMaxMs,
        bytesSoft: options.flushBytesSoft ?? limits.flushBytesSoft,
        bytesMax: options.flushBytesMax ?? limits.flushBytesMax,
        valueBytesMin: sizes.valueBytesMin,
        segmentsMax: options.segmentsMax ?? SEGMENTS_MAX,
        log: deps.log,
      },
      stored,
    )
    try {
      if (formats.log !== null) await log.writeFormat(formats.log)
      if (formats.data !== null) await data.writeFormat(formats.data)
      const found = await reconcile({
        log,
        data,
        logRanges: [...logs.logs.keys()],
        installations: logs.installations,
        halves: logs.halves,
        absorbed: stored.absorbed,
        corrupt: new Map([...stored.corrupt, ...logs.corrupt]),
        storeCorruption: allReasons,
      })
      for (const { range, state, reason } of found) {
        if (state === 'damaged') deps.log.error('a replica is corrupt', { range, reason })
      }
      values?.reclaimer.start()
      return new EngineStorage({ engines: guarded, disk, deps, poison, values, log, data, found })
    } catch (thrown) {
      await Promise.all([log.stop(), data.stop()])
      throw thrown
    }
  }

  private constructor(parts: Parts) {
    this.#parts = parts
    this.#identity = parts.disk.identity
  }

  get identity(): StoreIdentity {
    return this.#identity
  }

  get level(): number {
    return this.#identity.level ?? 1
  }

  enableLevel(level: number): Promise<void> {
    return this.#changeIdentity(() => (level > this.level ? withLevel(this.#identity, level) : null))
  }

  resetLevel(): Promise<void> {
    return this.#changeIdentity(() => (this.level > OPENING_LEVEL ? withLevel(this.#identity, OPENING_LEVEL) : null))
  }

  /** @param change runs after the earlier writes, and returns null if there is nothing to write */
  async #changeIdentity(change: () => StoreIdentity | null): Promise<void> {
    const { disk, poison } = this.#parts
    if (this.#closing) throw new KvError('TryLater', 'this node is stopping')
    const save = async (): Promise<void> => {
      const identity = change()
      if (!identity || poison.error) return
      await disk.saveIdentity(identity)
      this.#identity = identity
      this.#parts.values?.setLevel(this.level)
    }
    this.#savingIdentity = this.#savingIdentity
      .then(save)
      .catch((cause: unknown) =>
        poison.fail(new KvError('StorageFailed', `cannot write identity.json: ${String(cause)}`, { cause })),
      )
    await this.#savingIdentity
    poison.check()
  }

  get log(): GroupLogStore {
    return this.#parts.log
  }

  get data(): BufferedDataStore {
    return this.#parts.data
  }

  get values(): ValueSeparation | null {
    return this.#parts.values
  }

  get found(): readonly FoundRange[] {
    return this.#parts.found
  }

  get space(): DiskSpace {
    return this.#parts.disk.space.newest
  }

  writeLimit(): number {
    const { log, data } = this.#parts.engines
    return Math.min(log.writeLimit?.() ?? Infinity, data.writeLimit?.() ?? Infinity)
  }

  get poison(): KvError | null {
    return this.#parts.poison.error
  }

  checkSpace(): Promise<DiskSpace> {
    return this.#parts.disk.space.check()
  }

  async compact(range?: RangeId): Promise<Compacted> {
    await this.data.flushNow()
    if (range === undefined) return this.#compact([dataKeys.slots])
    const stored = this.data.stored(range)
    if (stored === undefined) throw new KvError('NotFound', `no data of range ${range} on this store`)
    const slices = allSegments(stored).map(({ slot, boundary }) => slotRange(slot, boundary.start, boundary.end))
    return this.#compact([...slices, slotRange(stored.localSlot, null, null)])
  }

  compactedBytes(): number {
    return this.#compactions.bytes
  }

  async #compact(slices: readonly EngineSlice[]): Promise<Compacted> {
    const compactions = this.#compactions
    compactions.count++
    try {
      const onStep = (bytes: number): void => void (compactions.bytes += bytes)
      // Moving a value replaces its reference, so the tables come last.
      const values = (await this.values?.reclaimer.compact(slices, onStep)) ?? { bytesBefore: 0, bytesAfter: 0 }
      const tables = await this.#parts.disk.compact(slices, onStep)
      return { bytesBefore: values.bytesBefore + tables.bytesBefore, bytesAfter: values.bytesAfter + tables.bytesAfter }
    } finally {
      if (--compactions.count === 0) compactions.bytes = 0
    }
  }

  /** Stops the store as a failed write does. */
  fail(error: KvError): void {
    this.#parts.poison.fail(error)
  }

  async createReplica(range: RangeId, { replica, hardState, snapshot, data }: NewReplica): Promise<void> {
    assert(!this.log.has(range), () => `range ${range} has a replica here already`)
    assert(replica > (this.log.tombstone(range) ?? -1), () => `replica ${replica} of range ${range} was destroyed here`)
    if (data === null) {
      assert(snapshot.index === 0, 'a replica without data begins at index 0')
      await this.log.createReplica(range, { replica, snapshot, newHardState: hardState })
      return
    }
    assert(data.applied.index === snapshot.index, 'the data of a new replica is at its snapshot point')
    const slots = await this.data.allocate()
    const installing = { replica, slot: slots.user, snapshot, newHardState: hardState }
    await this.log.beginInstall(range, installing)
    await this.data.swap(range, replica, data, slots, [this.#identity.store])
    await this.log.finishInstall(range, installing)
  }

  async install(range: RangeId, installation: Installation): Promise<void> {
    assert(!this.#installing.has(range), () => `two installations of ${range} at once`)
    this.#installing.add(range)
    try {
      await this.#install(range, installation)
    } finally {
      this.#installing.delete(range)
    }
  }

  async #install(range: RangeId, { snapshot, load, record, replaces = [], copiedFrom }: Installation): Promise<void> {
    const log = this.log.log(range)
    const { replica, corruption } = log
    assert(corruption === '', () => `replica of ${range} is corrupt: it is replaced under a new id, never refilled`)
    const { index, term } = record.applied
    assert(index === snapshot.index && term === snapshot.term, 'the loaded state is at its snapshot point')
    assert(!log.holds(snapshot) || log.last === index, () => `range ${range} holds entries after snapshot ${index}`)
    assert(index >= (this.data.stored(range)?.record.applied.index ?? 0), 'a snapshot never takes a replica back')
    const slots = this.data.slotsOf(load)
    const installing = { replica, slot: slots.user, snapshot, newHardState: null }
    await this.log.beginInstall(range, installing)
    killPoint('snapshot.install')
    const own = [this.#identity.store]
    await this.data.swap(range, replica, record, slots, joinProvenance(own, copiedFrom ?? own), replaces)
    killPoint('snapshot.swapped')
    await this.log.finishInstall(range, installing)
    killPoint('snapshot.installed')
    for (const one of replaces) {
      await this.log.destroyReplica(one, this.log.log(one).replica, true)
      await this.data.forgetAbsorbed(one)
    }
  }

  split(left: RangeId, split: Split): FoundRange | null {
    const { range, replica, snapshot, hardState, state, local = [] } = split.right
    const creates = !this.#installing.has(range) && !this.data.has(range) && this.log.takesHalf(range, replica)
    if (!creates) {
      this.data.split(left, split, null).release()
      return null
    }
    const { index, term } = snapshot
    assert(hardState.commit === index && hardState.term >= term, 'a half begins at its snapshot point')
    const onDurable = (): void => {
      killPoint('split.flushed')
      this.log.finishHalf(range)
      split.onDurable?.()
    }
    const half = { range, replica, applied: { index, term }, state, local }
    const { release } = this.data.split(left, { ...split, onDurable }, half)
    this.log.beginHalf(range, { replica, snapshot, newHardState: hardState }, () => {
      killPoint('split.logged')
      release()
    })
    return describeReplica(this.log, this.data, range)
  }

  merge(left: RangeId, merge: Merge): void {
    const { right } = merge
    const { replica, corruption } = this.log.log(right)
    assert(corruption === '', () => `replica of ${right} is corrupt: its keys must not be taken over`)
    const onDurable = (): void => {
      killPoint('merge.flushed')
      merge.onDurable?.()
      // A failed write has already poisoned the store, which reports it.
      this.#forgetAbsorbed(right, replica).catch(() => {})
    }
    this.data.merge(left, { ...merge, onDurable })
  }

  async #forgetAbsorbed(range: RangeId, replica: ReplicaId): Promise<void> {
    await this.log.destroyReplica(range, replica, true)
    killPoint('merge.entombed')
    await this.data.forgetAbsorbed(range)
    killPoint('merge.finished')
  }

  replica(range: RangeId): FoundRange {
    return describeReplica(this.log, this.data, range)
  }

  async renewReplica(range: RangeId, renewal: Renewal): Promise<FoundRange> {
    await this.log.renew(range, renewal)
    // If this is lost in a crash, recovery.ts repeats it.
    this.data.adopt(range, renewal.replica)
    return this.replica(range)
  }

  async destroyReplica(range: RangeId, replica: ReplicaId): Promise<void> {
    // Flush a pending split or merge first, or the tombstone would also delete the other range's data after a crash.
    if (this.data.isReshaping(range)) await this.data.flushNow()
    killPoint('replica.destroy')
    await this.log.destroyReplica(range, replica)
    killPoint('replica.entombed')
    await this.data.destroy(range)
    killPoint('replica.destroyed')
  }

  async keepAside(range: RangeId, replica: ReplicaId): Promise<void> {
    if (this.data.has(range)) await this.#parts.disk.keepAside(this.data.range(range), replica)
  }

  async markDamaged(range: RangeId, reason: string): Promise<void> {
    this.#parts.deps.log.error('a replica is corrupt', { range, reason })
    await this.log.markDamaged(range, reason)
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  async #close(): Promise<void> {
    const { engines, values, log, data, poison } = this.#parts
    if (values) await values.reclaimer.stop()
    if (poison.error === null) await Promise.all([log.flush(), data.flushNow()]).catch(() => {})
    await Promise.all([log.stop(), data.stop()])
    await this.#parts.disk.stopMaintenance()
    await Promise.all([engines.log.close(), engines.data.close(), values?.files.disk.close()])
    await this.#savingIdentity
    await this.#parts.disk.release()
  }
}
