/** Verifies the values that the data refers to. The log's are verified by each start and each read, like its other entries. */
import { crc32 } from 'node:zlib'
import { KvError } from '@base-kv/base'
import { keyBytes } from '../data/key-text.ts'
import { decodeValue } from '../data/value-codec.ts'
import type { Engine, EngineSlice, Pace } from '../engine.ts'
import { pairs } from '../view-reads.ts'
import type { IndexEntry } from './reverse-index.ts'
import type { SeparatedDatabase } from './separated-database.ts'
import { valueFileName } from './value-disk.ts'
import { missingValue, type ValueFiles } from './value-files.ts'

const READ_BYTES = 1024 * 1024

export class ValueVerifier {
  /** The file at which `checkAll` continues. */
  position = { nextValueFile: 0 }
  /** Awaited before a check that found corruption rejects. It never rejects. */
  onCorrupt: ((reason: string) => Promise<void>) | null = null
  readonly #data: SeparatedDatabase
  readonly #files: ValueFiles

  constructor(data: SeparatedDatabase, files: ValueFiles) {
    this.#data = data
    this.#files = files
  }

  /**
   * Verifies every file, oldest first, or the rest of an interrupted pass.
   * @throws KvError Corrupt
   */
  checkAll(pace: Pace): Promise<void> {
    return this.#reporting(async () => {
      for (const file of await this.#data.index.files()) {
        if (file < this.position.nextValueFile) continue
        this.position.nextValueFile = file
        await this.#checkFile(file, pace)
      }
      this.position.nextValueFile = 0
    })
  }

  /**
   * Verifies only that the files exist.
   * @throws KvError Corrupt
   */
  checkPresence(): Promise<void> {
    return this.#reporting(async () => {
      const present = new Set(this.#files.all.map(({ id }) => id))
      for (const file of await this.#data.index.files())
        if (!present.has(file) && !this.#files.find(file)) throw missingValue(file)
    })
  }

  /**
   * Reads the pairs of these slices, which share their files with other ranges.
   * @param engine resolves references
   * @throws KvError Corrupt
   */
  checkSlices(engine: Engine, slices: readonly EngineSlice[], pace: Pace): Promise<void> {
    return this.#reporting(async () => {
      await using view = engine.readView(slices)
      let bytes = 0
      for (const slice of slices) {
        for await (const [key, stored] of pairs(view, slice)) {
          decodeValue(key, stored)
          bytes += stored.length
          if (bytes < READ_BYTES) continue
          await pace(bytes)
          bytes = 0
        }
      }
    })
  }

  /** Looks up a key only if its value is wrong, which is harmless once the value is dead or has been moved. */
  async #checkFile(file: number, pace: Pace): Promise<void> {
    const { entries } = await this.#data.index.read(file)
    for (const group of Map.groupBy(entries, ({ offset }) => Math.floor(offset / READ_BYTES)).values()) {
      const start = Math.min(...group.map(({ offset }) => offset))
      const bytes = Buffer.alloc(Math.max(...group.map(({ offset, length }) => offset + length)) - start)
      await this.#files.disk.load(file, start, bytes, 'scan')
      const isWrong = ({ key, offset, length, checksum }: IndexEntry): boolean =>
        crc32(bytes.subarray(offset - start, offset - start + length), crc32(keyBytes(key))) !== checksum
      const [live] = await this.#data.live(group.filter(isWrong))
      if (live) {
        const place = `at offset ${live.entry.offset} of ${valueFileName(file)}`
        throw new KvError('Corrupt', `the value ${place} is missing or fails its checksum`)
      }
      await pace(bytes.length)
    }
  }

  async #reporting(check: () => Promise<void>): Promise<void> {
    try {
      await check()
    } catch (thrown) {
      if (thrown instanceof KvError && thrown.code === 'Corrupt') await this.onCorrupt?.(thrown.message)
      throw thrown
    }
  }
}
