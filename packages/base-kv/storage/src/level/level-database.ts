/**
 * One LevelDB database. Only this file has the `level` handle, so every snapshot, write and manual compaction passes
 * through the `SnapshotGate`. A get on the event loop takes no snapshot; every other read does, after its wait in `PoolReads`.
 */
import { assert, keyAfter } from '@base-kv/base'
import type { ClassicLevel, Iterator } from 'classic-level'
import { asBuffer } from '../byte-codec.ts'
import type { EngineSlice, Pair } from '../engine.ts'
import { parseLevels, writeLimitOf } from './compaction-debt.ts'
import { engineError } from './level-error.ts'
import { loadLevelDb } from './level-library.ts'
import type { PageNotes } from './patched/iterator-edits.ts'
import { type GetMany, poolReads, type ReadLine } from './pool-reads.ts'
import { SnapshotGate } from './snapshot-gate.ts'

type Handle = ClassicLevel<Uint8Array, Uint8Array>

export interface DatabaseOptions {
  readonly directory: string
  readonly writeBufferBytes: number
  readonly cacheBytes: number
  readonly compression: boolean
  /** Size of the tables that compactions write: 1 to 80 MiB (LevelDB multiplies it by 25 in 32 bits), by default 8 MiB. */
  readonly tableBytes?: number
  /** How many tables stay open; default 1,000. Each keeps its index and filter in memory (docs/adr/0016-tables-are-not-mapped.md). */
  readonly openTablesMax?: number
  /**
   * The process's compaction thread that serves this database; default `log`. A compaction of the data takes seconds, and a
   * Raft log on the same thread could not flush its memtable meanwhile (docs/adr/0015-log-on-leveldb.md).
   */
  readonly thread?: 'log' | 'data'
}

/** The first pairs of a slice, or the last ones in reverse. */
export interface RunRequest extends EngineSlice {
  readonly limit: number
  readonly reverse: boolean
  readonly keysOnly: boolean
  readonly fillCache: boolean
  /** Whether this request starts a scan, or follows a seek in one that has the hint `jumps`. */
  readonly isFirst: boolean
}

/** All pairs of the requested slice that lie outside `rest`, in the requested order. */
export interface Run {
  readonly pairs: readonly Pair[]
  /** The part of the slice that was not read, or null. */
  readonly rest: EngineSlice | null
}

export interface DatabaseRun extends Run {
  /** See `PageNotes`. */
  readonly tombstones: readonly Uint8Array[]
}

export interface DatabaseBatch {
  put(key: Uint8Array, value: Uint8Array): void
  del(key: Uint8Array): void
  /** Rejects with LevelDB's own error. */
  write(options: { readonly sync: boolean }): Promise<void>
}

/** Four times LevelDB's default: each open table costs memory, and creating one costs more than filling it. */
const TABLE_BYTES = 8 * 1024 * 1024
/** Twice LevelDB's default, which halves the index that each open table keeps in memory. Larger blocks slow down gets. */
const BLOCK_BYTES = 8 * 1024
/** Bounds of one native read of a first run. A closed iterator keeps its last read in memory, unseen by V8, until it is collected. */
const PAGE_PAIRS_MAX = 128
const PAGE_BYTES_MAX = 32 * 1024
/** A run that exceeds this before its limit is repeated with a lower limit. */
const RUN_BYTES_MAX = 512 * 1024
/** A run of keys ends once their values exceed this. LevelDB reads the blocks that hold both, while a flush may be waiting. */
const PASSED_BYTES_MAX = 4 * 1024 * 1024
/**
 * abstract-level stops at `limit` without calling the addon again, so the status would never be fetched. The addon reads
 * only the low 32 bits of the limit. With this offset it ends the iterator itself and reports the status.
 */
const NATIVE_LIMIT_OFFSET = 2 ** 32
/** What a memtable needs for an entry, beside its key and value. */
const MEMTABLE_ENTRY_BYTES = 40
/** Sorts before every stored key. */
const NO_KEY = Uint8Array.of(0)
/**
 * The input tables of a manual compaction may have gaps between them, which its output spans. LevelDB can place a memtable
 * that fits such a gap in the output level meanwhile, and then aborts the process. So during a manual compaction every
 * batch also deletes this key, which follows NO_KEY and precedes every stored key. Such a memtable fits no gap.
 */
const ANCHOR_KEY = Buffer.from('\0anchor')
/**
 * LevelDB repeats a manual compaction's pass over level 0 while a table there reaches the largest key of the last input. Under
 * steady writes one always does, and each pass rewrites a larger level 1. So during a manual compaction every batch also deletes
 * this key, which follows every stored key and is lower for each batch. A new table then cannot reach the largest key of an
 * earlier such table, and the repetition stops.
 */
function upperAnchorKey(batchNumber: number): Buffer {
  const key = Buffer.from('\xff000000anchor', 'latin1')
  key.writeUIntBE(2 ** 48 - 1 - batchNumber, 1, 6)
  return key
}
const WITH_VALUES = { packs: true }
const KEYS_ONLY = { packs: true, values: false, valueBytesMax: PASSED_BYTES_MAX }
const UNCACHED = { fillCache: false }
export const NO_VALUE = new Uint8Array(0)

export const pairBytes = ([key, value]: Pair): number => key.length + value.length

/** What remains of a request after the pair with this key. */
export const restAfter = ({ start, end, reverse }: RunRequest, key: Uint8Array): EngineSlice =>
  reverse ? { start, end: key } : { start: keyAfter(key), end }

type Page = readonly Pair[] & PageNotes

function pairsOf(page: Page, keysOnly: boolean): readonly Pair[] {
  if (!page.isPacked) return keysOnly ? page.map(([key]) => [key, NO_VALUE]) : page
  const packed = asBuffer((page[0] as Pair)[0])
  let end = 0
  const next = (): Uint8Array => {
    const start = end + 4
    end = start + packed.readUInt32LE(end)
    return end === start ? NO_VALUE : packed.subarray(start, end)
  }
  const pairs: Pair[] = []
  while (end < packed.length) pairs.push([next(), next()])
  return pairs
}

interface Iterated extends Omit<DatabaseRun, 'rest'> {
  /** `unchecked`: the iterator was abandoned, and has reported no status. `cut`: it ended before its limit and its bound. */
  readonly end: 'checked' | 'cut' | 'unchecked'
}

export class LevelDatabase {
  /** Called when a read meets corruption. */
  onCorrupt: (() => void) | null = null
  readonly #options: DatabaseOptions
  readonly #handle: Handle
  readonly #gate = new SnapshotGate()
  readonly #load = poolReads.lineOfGets((keys: Uint8Array[]) => this.#readMany(keys, true), this.#gate)
  readonly #loadUncached = poolReads.lineOfGets((keys: Uint8Array[]) => this.#readMany(keys, false), this.#gate)
  readonly #queued: ReadLine = poolReads.line(this.#gate)
  #compactions = 0
  #batchesDuringCompactions = 0
  #lastBatchBytes = 0

  /** @throws KvError BadConfig (locked), Corrupt, StorageFailed */
  static async open(options: DatabaseOptions): Promise<LevelDatabase> {
    const { Level } = await loadLevelDb()
    const patchOptions = { dataThread: options.thread === 'data' }
    const handle: Handle = new Level(options.directory, {
      ...patchOptions,
      keyEncoding: 'view',
      valueEncoding: 'view',
      writeBufferSize: options.writeBufferBytes,
      cacheSize: options.cacheBytes,
      compression: options.compression,
      maxOpenFiles: options.openTablesMax ?? 1_000,
      blockSize: BLOCK_BYTES,
      maxFileSize: options.tableBytes ?? TABLE_BYTES,
    })
    try {
      await handle.open()
    } catch (thrown) {
      throw engineError(`cannot open ${options.directory}`, thrown)
    }
    return new LevelDatabase(options, handle)
  }

  private constructor(options: DatabaseOptions, handle: Handle) {
    this.#options = options
    this.#handle = handle
  }

  get isOpen(): boolean {
    return this.#handle.status === 'open'
  }

  /** See `Engine.writeLimit`. */
  writeLimit(): number {
    if (!this.isOpen) return Infinity
    const { writeBufferBytes: memtableBytes, cacheBytes } = this.#options
    // A batch may overfill the memtable by any amount, and LevelDB begins to flush that only at the next write.
    const bufferedBytes = Math.max(
      0,
      Number(this.property('approximate-memory-usage')) - cacheBytes - this.#lastBatchBytes,
    )
    return writeLimitOf({ memtableBytes, bufferedBytes, ...parseLevels(this.property('stats')) })
  }

  property(name: string): string {
    return this.#handle.getProperty(`leveldb.${name}`)
  }

  /** @throws KvError Corrupt, StorageFailed */
  get(key: Uint8Array, fillCache = true): Uint8Array | undefined {
    try {
      return fillCache ? this.#handle.getSync(key) : this.#handle.getSync(key, UNCACHED)
    } catch (thrown) {
      throw this.#readError(thrown)
    }
  }

  /**
   * `get` on the thread pool.
   * @throws KvError Corrupt, StorageFailed
   */
  load(key: Uint8Array, fillCache = true): Promise<Uint8Array | undefined> {
    return fillCache ? this.#load(key) : this.#loadUncached(key)
  }

  /**
   * Reads at most `limit` pairs of the current state. LevelDB skips a block that it cannot read, which exposes older
   * versions and deleted keys from other tables, and classic-level reports that error only when an iterator ends. So a
   * run is a native iterator with a limit, which is read to its end.
   * @throws KvError Corrupt, StorageFailed
   */
  async readRun(request: RunRequest): Promise<DatabaseRun> {
    for (let { limit } = request; ;) {
      const { pairs, tombstones, end } = await this.#queued(() => this.#iterate(request, limit))
      assert(pairs.length <= limit, 'classic-level applies the limit of an iterator')
      if (end !== 'unchecked') {
        const last = end === 'cut' ? pairs.at(-1) : pairs[limit - 1]
        return { pairs, tombstones, rest: last === undefined ? null : restAfter(request, last[0]) }
      }
      limit = pairs.length
    }
  }

  /** The caller writes one batch at a time. */
  batch(): DatabaseBatch {
    const batch = this.#handle.batch()
    let bytes = 0
    return {
      put(key, value) {
        batch.put(key, value)
        bytes += key.length + value.length + MEMTABLE_ENTRY_BYTES
      },
      del(key) {
        batch.del(key)
        bytes += key.length + MEMTABLE_ENTRY_BYTES
      },
      write: (options) =>
        this.#gate.write(() => {
          // A memtable wastes up to a quarter of its blocks.
          this.#lastBatchBytes = (bytes * 4) / 3
          if (this.#compactions > 0) {
            batch.del(ANCHOR_KEY)
            batch.del(upperAnchorKey(this.#batchesDuringCompactions++))
          }
          return batch.write(options)
        }),
    }
  }

  /** Does nothing once the database is closing. */
  async compactRange(start: Uint8Array, end: Uint8Array): Promise<void> {
    this.#compactions++
    try {
      await this.#compact(start, end)
    } finally {
      this.#compactions--
    }
  }

  /** Writes a batch that changes no stored key, unless the database is closing. classic-level would skip an empty one. */
  async writeNothing(): Promise<void> {
    if (!this.isOpen) return
    const batch = this.batch()
    batch.del(ANCHOR_KEY)
    await batch.write({ sync: true })
  }

  /** Writes the memtable to a table. LevelDB does that before any manual compaction, even of an empty range. */
  flushMemtable(): Promise<void> {
    return this.#compact(NO_KEY, NO_KEY)
  }

  /** Reads the indexes of tables that are not open. */
  approximateSize(start: Uint8Array, end: Uint8Array): Promise<number> {
    return this.#queued(() => this.#handle.approximateSize(start, end))
  }

  close(): Promise<void> {
    return this.#handle.close()
  }

  #compact(start: Uint8Array, end: Uint8Array): Promise<void> {
    return this.#gate.compact(async () => {
      if (this.isOpen) await this.#handle.compactRange(start, end)
    })
  }

  async #readMany(keys: Uint8Array[], fillCache: boolean): ReturnType<GetMany<Uint8Array, Uint8Array | undefined>> {
    try {
      return await (fillCache ? this.#handle.getMany(keys) : this.#handle.getMany(keys, UNCACHED))
    } catch (thrown) {
      throw this.#readError(thrown)
    }
  }

  async #iterate(request: RunRequest, limit: number): Promise<Iterated> {
    const { start, end, reverse, keysOnly, fillCache } = request
    // A first run asks for one pair too many, which fetches the status in the same call. Later runs end with an empty
    // read instead, which frees the addon's copy of the pairs.
    const total = request.isFirst ? limit + 1 : limit
    // Each native read waits for a pass of the event loop, which on a saturated node takes longer than the read.
    const [pagePairs, pageBytes] = request.isFirst ? [PAGE_PAIRS_MAX, PAGE_BYTES_MAX] : [total, RUN_BYTES_MAX]
    const pairs: Pair[] = []
    let tombstones: readonly Uint8Array[] = []
    let isCut = false
    let bytes = 0
    let iterator: Iterator<Handle, Uint8Array, Uint8Array> | undefined
    try {
      iterator = this.#handle.iterator({
        ...(keysOnly ? KEYS_ONLY : WITH_VALUES),
        gte: start,
        lt: end,
        reverse,
        limit: NATIVE_LIMIT_OFFSET + limit,
        highWaterMarkBytes: pageBytes,
        fillCache,
      })
      while (bytes <= RUN_BYTES_MAX || pairs.length === limit) {
        const size = Math.max(1, Math.min(total - pairs.length, pagePairs))
        const page: Page = await iterator.nextv(size)
        if (page.tombstones) tombstones = tombstones.concat(page.tombstones)
        isCut ||= page.isCut === true
        if (page.length === 0) return { pairs, tombstones, end: isCut ? 'cut' : 'checked' }
        for (const pair of pairsOf(page, keysOnly)) {
          pairs.push(pair)
          bytes += pairBytes(pair)
        }
      }
      return { pairs, tombstones, end: 'unchecked' }
    } catch (thrown) {
      throw this.#readError(thrown)
    } finally {
      await iterator?.close()
    }
  }

  #readError(thrown: unknown): Error {
    const error = engineError('a read failed', thrown)
    if (error.code === 'Corrupt') this.onCorrupt?.()
    return error
  }
}
