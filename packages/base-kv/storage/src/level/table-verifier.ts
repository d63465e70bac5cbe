/** Verifies the tables of an open database against their block checksums. */
import { setTimeout as sleep } from 'node:timers/promises'
import { KvError } from '@base-kv/base/internal'
import type { EngineSlice, Pace } from '../engine.ts'
import { checkTable } from '../raw/check-database.ts'
import { LiveManifest } from '../raw/live-manifest.ts'
import { overlaps } from '../raw/manifest.ts'
import type { LevelDatabase } from './level-database.ts'
import type { TableLinks } from './table-links.ts'

/** Thousands of small ranges can share one table. A check of slices skips tables that were verified this recently. */
const TRUSTED_MS = 60_000
/** Consumed tables are verified this many at a time, so that a slow event loop does not make them fall behind compaction. */
const CONSUMED_AT_ONCE = 4
/**
 * Limits how fast consumed tables are deleted, because freeing space delays the syncs of the Raft log. No compaction
 * consumes tables as fast.
 */
const FREED_BYTES_PER_MS = 1024 * 1024

export class TableVerifier {
  readonly manifest: LiveManifest
  readonly links: TableLinks
  /** The file number at which `checkAll` continues. */
  position = { nextTable: 0 }
  readonly #directory: string
  readonly #database: LevelDatabase
  /** By file number, which LevelDB never reuses. */
  readonly #verifiedMs = new Map<number, number>()
  /** The last call of `checkConsumed`. It never rejects. */
  #checkingConsumed: Promise<unknown> = Promise.resolve()
  #isStopped = false
  /** Awaited before a check or write that found a corrupt table rejects. It never rejects. */
  onCorrupt: ((reason: string) => Promise<void>) | null = null

  constructor(directory: string, database: LevelDatabase, links: TableLinks) {
    this.links = links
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
    await this.checkConsumed()
    for (const [number, size] of tables) {
      if (number < this.position.nextTable) continue
      this.position.nextTable = number
      await this.#check(number, size, pace)
    }
    this.position.nextTable = 0
  }

  /**
   * Verifies the tables that may hold keys of these slices, and those that they were compacted from.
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
    await this.checkConsumed()
  }

  /**
   * Verifies the linked tables that compactions have consumed so far, and frees their space. It takes no `Pace`: it has to
   * keep up with compaction, which has just brought those tables into the page cache.
   * @returns their number
   * @throws KvError Corrupt, StorageFailed, TryLater (stopped)
   */
  checkConsumed(): Promise<number> {
    const done = this.#checkingConsumed.then(() => this.#releaseConsumed())
    this.#checkingConsumed = done.catch(() => {})
    return done
  }

  /** Aborts `checkConsumed`. The next start continues it. */
  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#checkingConsumed
  }

  async #releaseConsumed(): Promise<number> {
    if (this.links.numbers.size === 0) return 0
    const consumed = await this.manifest.withTables((live) => this.links.consumed(live))
    for (let at = 0; at < consumed.length; at += CONSUMED_AT_ONCE) {
      const checks = consumed.slice(at, at + CONSUMED_AT_ONCE).map((number) => this.#checkLink(number))
      await Promise.allSettled(checks)
      for (const check of checks) {
        const { number, bytes } = await check
        await this.links.remove(number)
        if (!this.#isStopped) await sleep(bytes / FREED_BYTES_PER_MS)
      }
    }
    return consumed.length
  }

  async #checkLink(number: number): Promise<{ readonly number: number; readonly bytes: number }> {
    let bytes = 0
    const fault = await this.links.checkConsumed(number, async (verified) => {
      if (this.#isStopped) throw new KvError('TryLater', 'the store is shutting down')
      bytes += verified
    })
    return fault === null ? { number, bytes } : this.#fail(fault)
  }

  async #check(number: number, size: number, pace: Pace): Promise<void> {
    const fault = await checkTable(this.#directory, number, size, pace)
    if (fault === null) return
    // A compaction may have consumed the table since it was listed.
    if (fault.isMissing && !this.#liveSizes().has(number)) await this.checkConsumed()
    else await this.#fail(fault.reason)
  }

  async #fail(reason: string): Promise<never> {
    await this.onCorrupt?.(reason)
    throw new KvError('Corrupt', reason)
  }

  /** Table sizes by file number, from LevelDB's memory: the MANIFEST grows for as long as the database is open. */
  #liveSizes(): Map<number, number> {
    if (!this.#database.isOpen) return new Map()
    const lines = this.#database.property('sstables').matchAll(/^ (\d+):(\d+)\[/gm)
    return new Map(Array.from(lines, ([, number, size]) => [Number(number), Number(size)]))
  }
}
