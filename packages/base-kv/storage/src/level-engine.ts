/** The engine on LevelDB, through `level`. */
import { setImmediate } from 'node:timers/promises'
import { assert, type KvError } from '@base-kv/base'
import type { ClassicLevel } from 'classic-level'
import { Level } from 'level'
import type { Engine, EngineBatch, EngineIterator, EngineSlice, EngineView, IterateOptions, Pace } from './engine.ts'
import { CheckedIterator, type Database, type ReadSource, type Snapshot } from './level/checked-iterator.ts'
import { engineError } from './level/level-error.ts'
import { TableVerifier } from './level/table-verifier.ts'
import type { MemoryBudget } from './memory-budget.ts'

export interface LevelEngineOptions {
  readonly directory: string
  readonly writeBufferBytes: number
  readonly cacheBytes: number
  readonly compression: boolean
  /** May flush this engine's memtable early, in favour of a busier engine. */
  readonly budget?: MemoryBudget
}

/** Four times LevelDB's default: each open table costs memory, and creating one costs more than filling it. */
const TABLE_BYTES = 8 * 1024 * 1024
/** Sorts before every stored key. */
const NO_KEY = Uint8Array.of(0)

/** @throws KvError BadConfig (locked), Corrupt, StorageFailed */
export function openLevelEngine(options: LevelEngineOptions): Promise<Engine> {
  return openLevelDatabase(options)
}

/** `openLevelEngine` for this package, which also uses the maintenance operations. */
export async function openLevelDatabase(options: LevelEngineOptions): Promise<LevelEngine> {
  // On Node.js `Level` is ClassicLevel, but its type lists only the methods that also exist in browsers.
  const database: Database = new (Level as unknown as typeof ClassicLevel)(options.directory, {
    keyEncoding: 'view',
    valueEncoding: 'view',
    writeBufferSize: options.writeBufferBytes,
    cacheSize: options.cacheBytes,
    compression: options.compression,
    maxFileSize: TABLE_BYTES,
  })
  try {
    await database.open()
  } catch (thrown) {
    throw engineError(`cannot open ${options.directory}`, thrown)
  }
  return new LevelEngine(options.directory, database, options.budget)
}

export class LevelEngine implements Engine {
  readonly directory: string
  readonly tables: TableVerifier
  /** The open read views. Compaction keeps every version that one of them can see. */
  readonly views = new Set<EngineView>()
  /** Called when a delete is added to a batch, with the number of earlier deletes in that batch. */
  onDelete: ((key: Uint8Array, ordinal: number) => void) | null = null
  onReadError: (() => void) | null = null
  readonly #database: Database
  readonly #budget: MemoryBudget | undefined
  readonly #source: ReadSource
  /** Invariant: callers have at most one batch in flight. Two could be written in either order. */
  #hasBatch = false
  /** The write in flight, a caller's or the engine's own. It never rejects. */
  #writing: Promise<void> | null = null
  /** LevelDB accepts writes after a failed append and then loses them, so the first failure is final. */
  #failure: KvError | null = null

  constructor(directory: string, database: Database, budget?: MemoryBudget) {
    this.directory = directory
    this.#budget = budget
    this.tables = new TableVerifier(directory, database)
    this.#database = database
    this.#source = {
      database,
      pairBytes: 1,
      readError: (thrown) => {
        const error = engineError('a read failed', thrown)
        if (error.code === 'Corrupt') this.onReadError?.()
        return error
      },
    }
  }

  /** The memtables and the block cache. */
  get memoryBytes(): number {
    if (this.#database.status !== 'open') return 0
    return Number(this.#database.getProperty('leveldb.approximate-memory-usage'))
  }

  get levelZeroTables(): number {
    return Number(this.#database.getProperty('leveldb.num-files-at-level0'))
  }

  get(key: Uint8Array): Uint8Array | undefined {
    try {
      return this.#database.getSync(key)
    } catch (thrown) {
      throw this.#source.readError(thrown)
    }
  }

  batch(): EngineBatch {
    const commit = async (write: () => Promise<void>): Promise<void> => {
      await this.#exclusive(write)
      void this.#budget?.wrote(this, batch.bytes)
    }
    const batch: LevelBatch = new LevelBatch(this.#database.batch(), commit, this.onDelete)
    return batch
  }

  readView(): EngineView {
    const view: EngineView = new LevelView(this.#source, () => this.views.delete(view))
    this.views.add(view)
    return view
  }

  /** Verifies the tables first: compaction would copy corrupt bytes into new blocks with valid checksums. */
  async compactRange(start: Uint8Array, end: Uint8Array): Promise<void> {
    await this.tables.checkSlices([{ start, end }], () => setImmediate())
    if (this.#database.status === 'open') await this.#database.compactRange(start, end)
  }

  /**
   * `compactRange` including the deepest level, which LevelDB rewrites only where a newer table overlaps it. Writing both
   * boundary keys again, unchanged, creates such a table.
   */
  async rewriteRange(start: Uint8Array, end: Uint8Array): Promise<void> {
    await this.tables.checkSlices([{ start, end: Buffer.concat([end, NO_KEY]) }], () => setImmediate())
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

  /** Writes the memtable to a table. LevelDB does that before any manual compaction, even of an empty range. */
  flushMemtable(): Promise<void> {
    return this.#database.compactRange(NO_KEY, NO_KEY)
  }

  approximateSize(start: Uint8Array, end: Uint8Array): Promise<number> {
    return this.#database.approximateSize(start, end)
  }

  checkFiles(slices: readonly EngineSlice[], pace: Pace): Promise<void> {
    return this.tables.checkSlices(slices, pace)
  }

  async close(): Promise<void> {
    while (this.#writing !== null) await this.#writing
    await this.#database.close()
  }

  async #exclusive(write: () => Promise<void>): Promise<void> {
    assert(!this.#hasBatch, 'one write in flight at a time')
    this.#hasBatch = true
    try {
      await this.#write(write)
    } finally {
      this.#hasBatch = false
    }
  }

  async #write(write: () => Promise<void>): Promise<void> {
    while (this.#writing !== null) await this.#writing
    if (this.#failure === null) {
      this.#writing = write().catch((thrown: unknown) => {
        this.#failure = engineError('a write failed', thrown)
      })
      await this.#writing
      this.#writing = null
    }
    if (this.#failure !== null) throw this.#failure
  }
}

class LevelBatch implements EngineBatch {
  readonly #batch: ReturnType<Database['batch']>
  readonly #exclusive: (write: () => Promise<void>) => Promise<void>
  readonly #onDelete: LevelEngine['onDelete']
  #deletes = 0
  bytes = 0

  constructor(
    batch: ReturnType<Database['batch']>,
    exclusive: (write: () => Promise<void>) => Promise<void>,
    onDelete: LevelEngine['onDelete'],
  ) {
    this.#onDelete = onDelete
    this.#batch = batch
    this.#exclusive = exclusive
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.#batch.put(key, value)
    this.bytes += key.length + value.length
  }

  del(key: Uint8Array): void {
    this.#onDelete?.(key, this.#deletes++)
    this.#batch.del(key)
    this.bytes += key.length
  }

  write(options: { readonly sync: boolean }): Promise<void> {
    return this.#exclusive(() => this.#batch.write(options))
  }
}

class LevelView implements EngineView {
  readonly #source: ReadSource
  readonly #snapshot: Snapshot
  readonly #onClose: () => void
  readonly #iterators = new Set<EngineIterator>()

  constructor(source: ReadSource, onClose: () => void) {
    this.#source = source
    this.#snapshot = source.database.snapshot()
    this.#onClose = onClose
  }

  get(key: Uint8Array): Uint8Array | undefined {
    try {
      return this.#source.database.getSync(key, { snapshot: this.#snapshot })
    } catch (thrown) {
      throw this.#source.readError(thrown)
    }
  }

  iterate(options: IterateOptions): EngineIterator {
    const iterator: EngineIterator = new CheckedIterator(this.#source, this.#snapshot, options, () =>
      this.#iterators.delete(iterator),
    )
    this.#iterators.add(iterator)
    return iterator
  }

  async close(): Promise<void> {
    await Promise.all([...this.#iterators].map((iterator) => iterator.close()))
    await this.#snapshot.close()
    this.#onClose()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}
