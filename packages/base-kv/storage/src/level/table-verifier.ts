/** Verifies the tables of an open database against their block checksums. */
import { KvError } from '@base-kv/base'
import type { EngineSlice, Pace } from '../engine.ts'
import { checkTable } from '../raw/check-database.ts'
import { LiveManifest } from '../raw/live-manifest.ts'
import { overlaps } from '../raw/manifest.ts'
import type { LevelDatabase } from './level-database.ts'

/** Thousands of small ranges can share one table. A check of slices skips tables that were verified this recently. */
const TRUSTED_MS = 60_000

export class TableVerifier {
  readonly manifest: LiveManifest
  /** The file number at which `checkAll` continues. */
  position = { nextTable: 0 }
  readonly #directory: string
  readonly #database: LevelDatabase
  /** By file number, which LevelDB never reuses. */
  readonly #verifiedMs = new Map<number, number>()
  /** Awaited before a check or write that found a corrupt table rejects. It never rejects. */
  onCorrupt: ((reason: string) => Promise<void>) | null = null

  constructor(directory: string, database: LevelDatabase) {
    this.manifest = new LiveManifest(directory)
    this.#directory = directory
    this.#database = database
  }

  /**
   * Verifies every table, oldest first, or the rest of an interrupted pass.
   * @throws KvError Corrupt
   */
  async checkAll(pace: Pace): Promise<void> {
    const tables = [...this.#liveSizes()].sort(([a], [b]) => a - b)
    for (const [number, size] of tables) {
      if (number < this.position.nextTable) continue
      this.position.nextTable = number
      await this.#check(number, size, pace)
    }
    this.position.nextTable = 0
  }

  /**
   * Verifies the tables that may hold keys of these slices.
   * @throws KvError Corrupt
   */
  async checkSlices(slices: readonly EngineSlice[], pace: Pace): Promise<void> {
    const nowMs = performance.now()
    for (const [number, atMs] of this.#verifiedMs) if (nowMs - atMs > TRUSTED_MS) this.#verifiedMs.delete(number)
    for (const [number, table] of await this.manifest.tables()) {
      if (this.#verifiedMs.has(number) || !slices.some((slice) => overlaps(table, slice))) continue
      await this.#check(number, table.size, pace)
      this.#verifiedMs.set(number, performance.now())
    }
  }

  async #check(number: number, size: number, pace: Pace): Promise<void> {
    const fault = await checkTable(this.#directory, number, size, pace)
    // A compaction may have consumed the table since it was listed, and has then verified it.
    if (fault === null || (fault.isMissing && !this.#liveSizes().has(number))) return
    await this.onCorrupt?.(fault.reason)
    throw new KvError('Corrupt', fault.reason)
  }

  /** Table sizes by file number, from LevelDB's memory: the MANIFEST grows for as long as the database is open. */
  #liveSizes(): Map<number, number> {
    if (!this.#database.isOpen) return new Map()
    const lines = this.#database.property('sstables').matchAll(/^ (\d+):(\d+)\[/gm)
    return new Map(Array.from(lines, ([, number, size]) => [Number(number), Number(size)]))
  }
}
