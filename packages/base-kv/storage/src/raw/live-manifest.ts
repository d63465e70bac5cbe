/** Follows the MANIFEST of an open database. That file grows with every compaction, so each part of it is read only once. */
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { KvError } from '@base-kv/base'
import { manifestName } from './check-database.ts'
import { BLOCK } from './log-file.ts'
import { type LiveTable, ManifestEdits } from './manifest.ts'

export class LiveManifest {
  readonly #directory: string
  readonly #edits = new ManifestEdits()
  /** The offset after the last complete edit. */
  #readBytes = 0
  #reading: Promise<unknown> = Promise.resolve()

  constructor(directory: string) {
    this.#directory = directory
  }

  /**
   * The tables at this moment, by file number.
   * @throws KvError Corrupt
   */
  async tables(): Promise<ReadonlyMap<number, LiveTable>> {
    await this.#update()
    return new Map(this.#edits.tables)
  }

  #update(): Promise<void> {
    const read = this.#reading.then(() => this.#readOn())
    this.#reading = read.catch(() => {})
    return read
  }

  async #readOn(): Promise<void> {
    // LevelDB 1.20 begins a new MANIFEST only when it opens.
    const path = join(this.#directory, await manifestName(this.#directory))
    const blockAt = this.#readBytes - (this.#readBytes % BLOCK)
    const file = await open(path)
    try {
      const length = Math.max(0, (await file.stat()).size - blockAt)
      const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(length), 0, length, blockAt)
      this.#readBytes = blockAt + this.#edits.read(buffer.subarray(0, bytesRead), this.#readBytes - blockAt)
    } finally {
      await file.close()
    }
    if (this.#edits.corruption !== null) throw new KvError('Corrupt', `${path}: ${this.#edits.corruption}`)
  }
}
