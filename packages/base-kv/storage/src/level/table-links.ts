/**
 * Hard links to a database's tables. The stock LevelDB compacts a table without verifying it, gives the result valid checksums and
 * deletes the table. A link keeps such a consumed table, which is the only evidence of its corruption, until it is verified.
 */
import { linkSync, mkdirSync, statSync, unlinkSync } from 'node:fs'
import { link, mkdir, unlink } from 'node:fs/promises'
import { join } from 'node:path'
import { syncDirectory } from '../durable-file.ts'
import type { Pace } from '../engine.ts'
import { checkTable, namesIn, tableName } from '../raw/check-database.ts'
import type { Manifest } from '../raw/manifest.ts'
import { engineError } from './level-error.ts'

/**
 * The links lie among the undo logs, because releases 0.2.0 to 0.4.0 delete that directory when they start. After a rollback,
 * links in any other place would hold the space of their tables for ever.
 */
export const LINKS_PATH = ['undo', 'tables'] as const

const codeOf = (thrown: unknown): string | undefined => (thrown as NodeJS.ErrnoException | undefined)?.code

export class TableLinks {
  readonly #database: string
  readonly #directory: string
  readonly #numbers = new Set<number>()

  /** @param database the directory of a LevelDB database */
  static async read(database: string): Promise<TableLinks> {
    const links = new TableLinks(database)
    for (const name of await namesIn(links.#directory))
      if (/^\d+\.ldb$/.test(name)) links.#numbers.add(Number.parseInt(name, 10))
    return links
  }

  private constructor(database: string) {
    this.#database = database
    this.#directory = join(database, ...LINKS_PATH)
  }

  /** The file numbers of the linked tables. */
  get numbers(): ReadonlySet<number> {
    return this.#numbers
  }

  /** The linked tables that are not among the live ones. */
  consumed(live: ReadonlyMap<number, unknown>): number[] {
    const numbers: number[] = []
    for (const number of this.#numbers) if (!live.has(number)) numbers.push(number)
    return numbers
  }

  /**
   * Links these tables of the open database, unless they are gone.
   * @throws the error of the file system
   */
  async add(numbers: Iterable<number>): Promise<void> {
    const unlinked = [...numbers].filter((number) => !this.#numbers.has(number))
    if (unlinked.length === 0) return
    await mkdir(this.#directory, { recursive: true })
    for (const number of unlinked) {
      try {
        await link(join(this.#database, tableName(number)), this.#pathOf(number))
        this.#numbers.add(number)
      } catch (thrown) {
        if (codeOf(thrown) !== 'ENOENT') throw thrown
      }
    }
    await syncDirectory(this.#directory)
  }

  /**
   * Links all tables of the closed database, since LevelDB begins to compact as soon as it opens. The calls are synchronous,
   * because a round trip to the thread pool costs several times as much as each.
   * @throws the error of the file system
   */
  async addBeforeOpening({ tables, nextFileNumber }: Manifest): Promise<void> {
    for (const number of this.#numbers) {
      // LevelDB reuses the number of a table whose entry in the MANIFEST was lost in a power cut. Copying a data directory
      // turns its links into separate files.
      const isOtherFile = tables.has(number) ? statSync(this.#pathOf(number)).nlink === 1 : number >= nextFileNumber
      if (!isOtherFile) continue
      unlinkSync(this.#pathOf(number))
      this.#numbers.delete(number)
    }
    const unlinked = [...tables.keys()].filter((number) => !this.#numbers.has(number))
    if (unlinked.length === 0) return
    mkdirSync(this.#directory, { recursive: true })
    for (const number of unlinked) {
      linkSync(join(this.#database, tableName(number)), this.#pathOf(number))
      this.#numbers.add(number)
    }
    await syncDirectory(this.#directory)
  }

  /**
   * Verifies a linked table.
   * @returns its fault, or null if it is intact or its link is gone
   * @throws KvError StorageFailed
   */
  async check(number: number, pace?: Pace): Promise<string | null> {
    const fault = await checkTable(this.#directory, number, null, pace)
    return fault === null || fault.isMissing ? null : fault.reason
  }

  /** `check` for a consumed table, whose link the caller then removes. */
  checkConsumed(number: number, pace?: Pace): Promise<string | null> {
    return this.check(number, pace).catch(async (thrown: unknown) => {
      // The compaction read this table without an error. If a sector has failed since, the link would stay for ever.
      if (codeOf((thrown as Error).cause) === 'EIO') await this.remove(number)
      throw thrown
    })
  }

  /** @throws KvError StorageFailed */
  async remove(number: number): Promise<void> {
    await unlink(this.#pathOf(number)).catch((thrown: unknown) => {
      if (codeOf(thrown) !== 'ENOENT') throw engineError('cannot delete a link to a table', thrown)
    })
    this.#numbers.delete(number)
  }

  #pathOf(number: number): string {
    return join(this.#directory, tableName(number))
  }
}
