/** Estimates how many bytes of each value file one database still refers to, from a sample of the file's references. */
import { compressedShare } from './compression.ts'
import type { IndexEntry } from './reverse-index.ts'
import type { SeparatedDatabase } from './separated-database.ts'
import type { ValueDisk } from './value-disk.ts'
import type { ValueFile } from './value-files.ts'

/** The standard error of a file's estimate is then at most a tenth of the file. */
const SAMPLES_PER_FILE = 32
/** Strides that vary by the multiples of this number cannot keep step with a pattern in the writes. */
const GOLDEN_RATIO = 0.618_033_988_75

interface Sample {
  /** The database's `batchesByFile` when the sample was drawn. */
  readonly batches: number
  readonly hasIndex: boolean
  /** The entries that were live at the latest look, each with the bytes that it stands for. A dead one stays dead. */
  weights: ReadonlyMap<IndexEntry, number>
  compressedShare?: number
}

export interface FileUse {
  readonly liveBytes: number
  /** The share of those bytes that compression would leave. */
  readonly compressedShare: number
  /** Whether the database has a reverse index of the file. */
  readonly hasIndex: boolean
}

export class LiveSamples {
  readonly #database: SeparatedDatabase
  readonly #disk: ValueDisk
  readonly #samples = new WeakMap<ValueFile, Sample>()
  /** Counts the keys that it has looked up. */
  lookups = 0

  constructor(database: SeparatedDatabase, disk: ValueDisk) {
    this.#disk = disk
    this.#database = database
  }

  /** @throws KvError Corrupt, StorageFailed */
  async estimate(file: ValueFile): Promise<FileUse> {
    const database = this.#database
    const batches = database.batchesByFile.get(file.id) ?? 0
    let sample = this.#samples.get(file)
    if (sample?.batches !== batches) {
      const { entries } = await database.index.read(file.id)
      sample = { batches, hasIndex: entries.length > 0, weights: draw(entries, file.bytes / SAMPLES_PER_FILE) }
      this.#samples.set(file, sample)
    }
    const { weights, hasIndex } = sample
    this.lookups += weights.size
    const live = await database.live([...weights.keys()])
    sample.weights = new Map(live.map(({ entry }) => [entry, weights.get(entry) as number]))
    sample.compressedShare ??= database.name === 'data' ? await compressedShare(this.#disk, live) : 1
    const liveBytes = sample.weights.values().reduce((sum, bytes) => sum + bytes, 0)
    return { liveBytes, compressedShare: sample.compressedShare, hasIndex }
  }

  /** Call it when the database has left the file. */
  forget(file: ValueFile): void {
    this.#samples.delete(file)
  }
}

/** Picks an entry about every `strideBytes`, and the last one. The weights add up to the bytes of all entries. */
function draw(entries: readonly IndexEntry[], strideBytes: number): Map<IndexEntry, number> {
  const weights = new Map<IndexEntry, number>()
  let bytes = 0
  for (const entry of entries) {
    bytes += entry.length
    if (bytes < strideBytes * (0.5 + ((weights.size * GOLDEN_RATIO) % 1)) && entry !== entries.at(-1)) continue
    weights.set(entry, bytes)
    bytes = 0
  }
  return weights
}
