/** The engine on LevelDB (classic-level). The only file that knows it. */
import { assert, KvError } from '@base-kv/base'
import type { ClassicLevel, Iterator as NativeIterator } from 'classic-level'
import { Level } from 'level'
import type {
  Engine,
  EngineBatch,
  EngineIterator,
  EngineSlice,
  EngineView,
  IterateOptions,
  Pace,
  Pair,
  Step,
} from './engine.ts'
import { SoundTables } from './raw/sound-tables.ts'

export interface LevelEngineOptions {
  readonly directory: string
  readonly writeBufferBytes: number
  readonly cacheBytes: number
  readonly compression: boolean
}

/** Of each file something stays in memory, and making one costs more than writing to it: with 2 MiB a fifth more CPU time went into them. */
const TABLE_BYTES = 8 * 1024 * 1024

/**
 * A closed iterator keeps a copy of its last page, of which V8 knows nothing, until the garbage collector comes to it: with pages of a
 * thousand pairs a node had 900 MB where 150 were needed. Whoever wants more at once gets it in parts.
 */
const PAGE_PAIRS_MAX = 128
const PAGE_BYTES_MAX = 32 * 1024

type Database = ClassicLevel<Uint8Array, Uint8Array>
type PairIterator = NativeIterator<Database, Uint8Array, Uint8Array>
type Snapshot = ReturnType<Database['snapshot']>

/** @throws KvError BadConfig (locked), Corrupt, StorageFailed */
export async function openLevelEngine(options: LevelEngineOptions): Promise<Engine> {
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
  return new LevelEngine(options.directory, database)
}

class LevelEngine implements Engine {
  readonly #tables: SoundTables
  readonly #database: Database
  /** Invariant: at most one write in flight; two batches not awaited may land in the other order. */
  #writing: Promise<void> | null = null

  constructor(directory: string, database: Database) {
    this.#tables = new SoundTables(directory)
    this.#database = database
  }

  get(key: Uint8Array): Uint8Array | undefined {
    try {
      return this.#database.getSync(key)
    } catch (thrown) {
      throw engineError('a read failed', thrown)
    }
  }

  batch(): EngineBatch {
    return new LevelBatch(this.#database.batch(), (write) => this.#exclusive(write))
  }

  readView(): EngineView {
    return new LevelView(this.#database)
  }

  async compactRange(start: Uint8Array, end: Uint8Array): Promise<void> {
    await this.#database.compactRange(start, end)
  }

  approximateSize(start: Uint8Array, end: Uint8Array): Promise<number> {
    return this.#database.approximateSize(start, end)
  }

  async checkFiles(slices: readonly EngineSlice[], pace: Pace): Promise<void> {
    const flaws = await this.#tables.check(slices, pace)
    if (flaws.length > 0) throw new KvError('Corrupt', flaws.join('; '))
  }

  async close(): Promise<void> {
    await this.#writing?.catch(() => {})
    await this.#database.close()
  }

  async #exclusive(write: () => Promise<void>): Promise<void> {
    assert(this.#writing === null, 'one write in flight at a time')
    const running = write()
    this.#writing = running
    try {
      await running
    } catch (thrown) {
      throw engineError('a write failed', thrown)
    } finally {
      this.#writing = null
    }
  }
}

class LevelBatch implements EngineBatch {
  readonly #batch: ReturnType<Database['batch']>
  readonly #exclusive: (write: () => Promise<void>) => Promise<void>
  bytes = 0

  constructor(batch: ReturnType<Database['batch']>, exclusive: (write: () => Promise<void>) => Promise<void>) {
    this.#batch = batch
    this.#exclusive = exclusive
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.#batch.put(key, value)
    this.bytes += key.length + value.length
  }

  del(key: Uint8Array): void {
    this.#batch.del(key)
    this.bytes += key.length
  }

  write(options: { readonly sync: boolean }): Promise<void> {
    return this.#exclusive(() => this.#batch.write(options))
  }
}

class LevelView implements EngineView {
  readonly #database: Database
  readonly #snapshot: Snapshot
  readonly #iterators = new Set<LevelIterator>()

  constructor(database: Database) {
    this.#database = database
    this.#snapshot = database.snapshot()
  }

  get(key: Uint8Array): Uint8Array | undefined {
    try {
      return this.#database.getSync(key, { snapshot: this.#snapshot })
    } catch (thrown) {
      throw engineError('a read failed', thrown)
    }
  }

  iterate(options: IterateOptions): EngineIterator {
    const iterator = this.#database.iterator({
      gte: options.start,
      lt: options.end,
      reverse: options.reverse ?? false,
      values: options.keysOnly !== true,
      snapshot: this.#snapshot,
      highWaterMarkBytes: Math.min(options.pageBytes ?? PAGE_BYTES_MAX, PAGE_BYTES_MAX),
      // Whoever reads everything would leave nothing in the cache that is wanted again.
      fillCache: options.jumps === true,
    })
    const wrapped = new LevelIterator(iterator, options, () => this.#iterators.delete(wrapped))
    this.#iterators.add(wrapped)
    return wrapped
  }

  async close(): Promise<void> {
    await Promise.all([...this.#iterators].map((iterator) => iterator.close()))
    await this.#snapshot.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}

const NOTHING = new Uint8Array(0)

class LevelIterator implements EngineIterator {
  readonly #iterator: PairIterator
  readonly #options: IterateOptions
  readonly #onClose: () => void

  constructor(iterator: PairIterator, options: IterateOptions, onClose: () => void) {
    this.#iterator = iterator
    this.#options = options
    this.#onClose = onClose
  }

  async next({ from, pairs }: Step = {}): Promise<readonly Pair[]> {
    const { pagePairs = 1000, keysOnly } = this.#options
    try {
      if (from !== undefined) this.#iterator.seek(from)
      const page = await this.#iterator.nextv(Math.min(pairs ?? pagePairs, PAGE_PAIRS_MAX))
      return keysOnly ? page.map(([key]): Pair => [key, NOTHING]) : page
    } catch (thrown) {
      throw engineError('an iteration failed', thrown)
    }
  }

  async close(): Promise<void> {
    this.#onClose()
    await this.#iterator.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}

function engineError(doing: string, thrown: unknown): KvError {
  const messages = causes(thrown)
  const text = `${doing}: ${messages.map((cause) => cause.message).join(': ')}`
  if (messages.some((cause) => cause.code === 'LEVEL_LOCKED')) return new KvError('BadConfig', text, { cause: thrown })
  if (messages.some((cause) => cause.code === 'LEVEL_CORRUPTION'))
    return new KvError('Corrupt', text, { cause: thrown })
  return new KvError('StorageFailed', text, { cause: thrown })
}

interface EngineFailure {
  readonly message: string
  readonly code: unknown
}

/** The error and what lies below it: abstract-level wraps the engine's own. */
function causes(thrown: unknown): readonly EngineFailure[] {
  const found: EngineFailure[] = []
  let error = thrown
  while (typeof error === 'object' && error !== null && found.length < 8) {
    const { message, code, cause } = error as { message?: unknown; code?: unknown; cause?: unknown }
    found.push({ message: String(message), code })
    error = cause
  }
  return found.length > 0 ? found : [{ message: String(thrown), code: undefined }]
}
