/** The engine on LevelDB, through `level`. */
import { assert, type KvError } from '@base-kv/base'
import { syncDirectory } from './durable-file.ts'
import type { Engine, EngineBatch, EngineSlice, EngineView, Pace } from './engine.ts'
import { BatchKeys } from './level/batch-keys.ts'
import type { DeletedSpans } from './level/deleted-spans.ts'
import { Gaps } from './level/gaps.ts'
import { type DatabaseBatch, type DatabaseOptions, LevelDatabase } from './level/level-database.ts'
import { engineError } from './level/level-error.ts'
import { ReadViews, removeUndoLogs } from './level/read-views.ts'
import { TableVerifier } from './level/table-verifier.ts'
import type { MemoryBudget } from './memory-budget.ts'

export interface LevelEngineOptions extends DatabaseOptions {
  /** May flush this engine's memtable early, in favour of a busier engine. */
  readonly budget?: MemoryBudget
}

/** @throws KvError BadConfig (locked), Corrupt, StorageFailed */
export function openLevelEngine(options: LevelEngineOptions): Promise<Engine> {
  return openLevelDatabase(options)
}

/** `openLevelEngine` for this package, which also uses the maintenance operations. */
export async function openLevelDatabase(options: LevelEngineOptions): Promise<LevelEngine> {
  const database = await LevelDatabase.open(options)
  try {
    await removeUndoLogs(options.directory)
    // LevelDB has just replaced CURRENT, and does not sync that rename.
    await syncDirectory(options.directory)
    return new LevelEngine(options, database)
  } catch (thrown) {
    await database.close()
    throw engineError(`cannot open ${options.directory}`, thrown)
  }
}

export class LevelEngine implements Engine {
  readonly directory: string
  readonly tables: TableVerifier
  readonly views: ReadViews
  /** Is told of the deletes in each batch. */
  deletes: Pick<DeletedSpans, 'count' | 'sample' | 'add' | 'measure'> | null = null
  onReadError: (() => void) | null = null
  readonly #database: LevelDatabase
  readonly #gaps: Gaps
  readonly #budget: MemoryBudget | undefined
  /** Invariant: callers have at most one batch in flight. Two could be written in either order. */
  #hasBatch = false
  /** The write in flight, a caller's or the engine's own. It never rejects. */
  #writing: Promise<void> | null = null
  /** LevelDB accepts writes after a failed append and then loses them, so the first failure is final. */
  #failure: KvError | null = null

  constructor(options: LevelEngineOptions, database: LevelDatabase) {
    this.directory = options.directory
    this.#budget = options.budget
    this.tables = new TableVerifier(options.directory, database)
    this.#gaps = new Gaps(database)
    this.views = new ReadViews(options, database, this.#gaps)
    this.#database = database
    database.onCorrupt = () => this.onReadError?.()
  }

  /** The memtables and the block cache. */
  get memoryBytes(): number {
    return this.#database.isOpen ? Number(this.#database.property('approximate-memory-usage')) : 0
  }

  writeLimit(): number {
    return Math.min(this.#database.writeLimit(), this.views.writeLimit())
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.#database.get(key)
  }

  load(key: Uint8Array): Promise<Uint8Array | undefined> {
    return this.#database.load(key)
  }

  batch(): EngineBatch {
    return new LevelBatch(this.#database.batch(), this.deletes, this.#commit)
  }

  readView(slices?: readonly EngineSlice[]): EngineView {
    return this.views.open(slices)
  }

  /** @throws KvError Corrupt, StorageFailed */
  async compactRange(start: Uint8Array, end: Uint8Array): Promise<void> {
    await this.#database.compactRange(start, end)
    await this.throwIfCompactionFailed()
  }

  /**
   * LevelDB reports a failed compaction only by failing all later writes, so this writes.
   * @throws KvError Corrupt, StorageFailed
   */
  throwIfCompactionFailed(): Promise<void> {
    return this.#write(() => this.#database.writeNothing())
  }

  /**
   * `compactRange` including the deepest level, which LevelDB rewrites only where a newer table overlaps it. Writing both
   * boundary keys again, unchanged, creates such a table. Read views need no undo entry for that. Call
   * `throwIfCompactionFailed` after the last range; its write would widen the next range's table.
   */
  async rewriteRange(start: Uint8Array, end: Uint8Array): Promise<void> {
    await this.#write(async () => {
      const batch = this.#database.batch()
      for (const key of [start, end]) {
        const value = this.get(key)
        if (value === undefined) batch.del(key)
        else batch.put(key, value)
      }
      await batch.write({ sync: true })
    })
    await this.#database.compactRange(start, end)
  }

  flushMemtable(): Promise<void> {
    return this.#database.flushMemtable()
  }

  approximateSize(start: Uint8Array, end: Uint8Array): Promise<number> {
    return this.#database.approximateSize(start, end)
  }

  checkFiles(slices: readonly EngineSlice[], pace: Pace): Promise<void> {
    return this.tables.checkSlices(slices, pace)
  }

  async close(): Promise<void> {
    while (this.#writing !== null) await this.#writing
    await this.views.close()
    await this.#database.close()
  }

  readonly #commit: Commit = async (batch, write) => {
    assert(!this.#hasBatch, 'one write in flight at a time')
    this.#hasBatch = true
    this.#gaps.beginWrite(batch.keys)
    const logOldValues = this.views.beforeWrite(batch.keys)
    const measured = this.deletes?.measure()
    const writeMeasured = measured ? () => measured.then(write) : write
    try {
      await this.#write(logOldValues ? () => logOldValues().then(writeMeasured) : writeMeasured)
    } finally {
      this.#hasBatch = false
      this.#gaps.endWrite()
    }
    void this.#budget?.wrote(this, batch.bytes)
  }

  async #write(write: () => Promise<void>): Promise<void> {
    while (this.#writing !== null) await this.#writing
    if (this.#failure === null) {
      this.#writing = write().catch(async (thrown: unknown) => {
        this.#failure = engineError('a write failed', thrown)
        // A compaction has met a corrupt block, which LevelDB reports only by failing all later writes. The process is about to
        // exit, so the scrub would have no time to find the table.
        if (this.#failure.code === 'Corrupt') await this.tables.onCorrupt?.(this.#failure.message)
      })
      await this.#writing
      this.#writing = null
    }
    if (this.#failure !== null) throw this.#failure
  }
}

type Commit = (batch: LevelBatch, write: () => Promise<void>) => Promise<void>

class LevelBatch implements EngineBatch {
  readonly keys = new BatchKeys()
  readonly #batch: DatabaseBatch
  readonly #counter: LevelEngine['deletes']
  readonly #commit: Commit
  #deletes = 0
  bytes = 0

  constructor(batch: DatabaseBatch, counter: LevelEngine['deletes'], commit: Commit) {
    this.#batch = batch
    this.#counter = counter
    this.#commit = commit
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.#batch.put(key, value)
    this.keys.add(key)
    this.bytes += key.length + value.length
  }

  del(key: Uint8Array): void {
    this.#counter?.count(key, this.#deletes++)
    this.#batch.del(key)
    this.keys.add(key)
    this.bytes += key.length
  }

  mayFree(key: Uint8Array): void {
    this.#counter?.sample(key, this.#deletes++)
  }

  write(options: { readonly sync: boolean }): Promise<void> {
    return this.#commit(this, () => this.#batch.write(options))
  }
}
