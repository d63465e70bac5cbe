/** Reads the blocks of a table file and verifies their checksums, with little memory: a table can be as large as a memtable. */
import { type FileHandle, open } from 'node:fs/promises'
import type { Pace } from '../engine.ts'
import { poolReads, type ReadLine } from '../level/pool-reads.ts'
import { type Block, type BlockHandle, FOOTER, passesChecksum, readIndex, readRoots, TRAILER } from './table-file.ts'

/** A read that continues the previous one fetches this much. */
const READ_AHEAD_BYTES = 256 * 1024
/** A check reads this much at a time. Each read waits for a pass of the event loop, which is slow on a busy node. */
const CHECK_BYTES = 1024 * 1024

/** All readers share one line, so that many checks get no larger share of the disk than one. */
const queued: ReadLine = poolReads.line()

export class TableReader implements AsyncDisposable {
  readonly #file: FileHandle
  readonly #size: number
  readonly #isTruncated: boolean
  #window = { offset: 0, bytes: Buffer.alloc(0) }
  #lastEnd = 0

  /** `size` is the one that the MANIFEST states, or null for a table that it no longer lists. */
  static async open(path: string, size: number | null): Promise<TableReader> {
    const file = await open(path)
    try {
      const fileSize = (await file.stat()).size
      return new TableReader(file, size ?? fileSize, fileSize)
    } catch (thrown) {
      await file.close()
      throw thrown
    }
  }

  private constructor(file: FileHandle, size: number, fileSize: number) {
    this.#file = file
    this.#size = size
    this.#isTruncated = fileSize < size
  }

  /**
   * Verifies the footer, the indexes and the filter.
   * @returns the data blocks in key order, or the fault
   */
  async dataBlocks(): Promise<Block[] | string> {
    if (this.#isTruncated) return 'the file is truncated'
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

  /**
   * Verifies the whole file. `pace` is awaited periodically with the bytes verified since.
   * @returns the fault, or null
   */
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

  /** Reuses one buffer and awaits nothing for each block, because this loop reads much of what compactions read. */
  async #firstFault(blocks: readonly BlockHandle[], pace?: Pace): Promise<string | null> {
    let buffer = Buffer.alloc(0)
    // The part of the file that is in the buffer.
    let start = 0
    let end = 0
    for (const { offset, size } of blocks) {
      const blockEnd = offset + size + TRAILER
      if (blockEnd > this.#size - FOOTER) return `block at ${offset} reaches over the end`
      if (offset < start || blockEnd > end) {
        if (end > start) await pace?.(end - start)
        start = offset
        end = Math.max(blockEnd, Math.min(offset + CHECK_BYTES, this.#size))
        if (buffer.length < end - start) buffer = Buffer.allocUnsafe(end - start)
        await this.#fill(buffer.subarray(0, end - start), start)
      }
      if (!passesChecksum(buffer.subarray(offset - start, blockEnd - start)))
        return `block at ${offset} fails its checksum`
    }
    await pace?.(end - start)
    return null
  }

  async #read(offset: number, length: number): Promise<Buffer> {
    if (offset < this.#window.offset || offset + length > this.#window.offset + this.#window.bytes.length) {
      const bytes = Buffer.allocUnsafe(offset === this.#lastEnd ? Math.max(length, READ_AHEAD_BYTES) : length)
      await this.#fill(bytes, offset)
      this.#window = { offset, bytes }
    }
    this.#lastEnd = offset + length
    return this.#window.bytes.subarray(offset - this.#window.offset, this.#lastEnd - this.#window.offset)
  }

  /** Bytes past the end of the file are zeros, which fail their checksum. */
  async #fill(bytes: Buffer, offset: number): Promise<void> {
    let filled = 0
    for (let bytesRead = 1; filled < bytes.length && bytesRead > 0; filled += bytesRead)
      ({ bytesRead } = await queued(() => this.#file.read(bytes, filled, bytes.length - filled, offset + filled)))
    bytes.fill(0, filled)
  }
}
