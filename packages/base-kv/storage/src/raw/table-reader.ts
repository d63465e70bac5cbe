/** Reads the blocks of a table file and verifies their checksums, with little memory: a table can be as large as a memtable. */
import { type FileHandle, open } from 'node:fs/promises'
import type { Pace } from '../engine.ts'
import { type Block, type BlockHandle, FOOTER, passesChecksum, readIndex, readRoots, TRAILER } from './table-file.ts'

/** A read that continues the previous one fetches this much. */
const READ_AHEAD_BYTES = 256 * 1024

export class TableReader implements AsyncDisposable {
  readonly #file: FileHandle
  readonly #size: number
  #window = { offset: 0, bytes: Buffer.alloc(0) }
  #lastEnd = 0

  /** `size` is the one that the MANIFEST states. */
  static async open(path: string, size: number): Promise<TableReader> {
    return new TableReader(await open(path), size)
  }

  private constructor(file: FileHandle, size: number) {
    this.#file = file
    this.#size = size
  }

  /** Verifies the footer, the indexes and the filter. @returns the data blocks in key order, or the fault */
  async dataBlocks(): Promise<Block[] | string> {
    if ((await this.#file.stat()).size < this.#size) return 'the file is truncated'
    const roots = readRoots(await this.#read(Math.max(0, this.#size - FOOTER), FOOTER))
    if (roots === undefined) return 'its footer is invalid'
    const filters = await this.#index(roots.metaIndex)
    if (typeof filters === 'string') return filters
    return (await this.#firstFault(filters)) ?? this.#index(roots.index)
  }

  /** @returns the block with its trailer, or the fault */
  async block({ offset, size }: BlockHandle): Promise<Buffer | string> {
    if (offset + size + TRAILER > this.#size - FOOTER) return `block at ${offset} reaches over the end`
    const bytes = await this.#read(offset, size + TRAILER)
    return passesChecksum(bytes) ? bytes : `block at ${offset} fails its checksum`
  }

  /** Verifies the whole file. `pace` is awaited periodically with the bytes verified since. @returns the fault, or null */
  async check(pace?: Pace): Promise<string | null> {
    const blocks = await this.dataBlocks()
    return typeof blocks === 'string' ? blocks : this.#firstFault(blocks, pace)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#file.close()
  }

  async #index(handle: BlockHandle): Promise<Block[] | string> {
    const bytes = await this.block(handle)
    return typeof bytes === 'string' ? `index ${bytes}` : (readIndex(bytes) ?? 'an index block is invalid')
  }

  async #firstFault(blocks: readonly BlockHandle[], pace?: Pace): Promise<string | null> {
    let sinceBreak = 0
    for (const block of blocks) {
      const bytes = await this.block(block)
      if (typeof bytes === 'string') return bytes
      sinceBreak += block.size
      if (sinceBreak < READ_AHEAD_BYTES) continue
      await pace?.(sinceBreak)
      sinceBreak = 0
    }
    await pace?.(sinceBreak)
    return null
  }

  /** Bytes past the end of the file are zeros, which fail their checksum. */
  async #read(offset: number, length: number): Promise<Buffer> {
    if (offset < this.#window.offset || offset + length > this.#window.offset + this.#window.bytes.length) {
      const bytes = Buffer.alloc(offset === this.#lastEnd ? Math.max(length, READ_AHEAD_BYTES) : length)
      for (let filled = 0, bytesRead = 1; filled < bytes.length && bytesRead > 0; filled += bytesRead)
        ({ bytesRead } = await this.#file.read(bytes, filled, bytes.length - filled, offset + filled))
      this.#window = { offset, bytes }
    }
    this.#lastEnd = offset + length
    return this.#window.bytes.subarray(offset - this.#window.offset, this.#lastEnd - this.#window.offset)
  }
}
