/**
 * A LevelDB table file, block by block against LevelDB's own checksums. LevelDB itself does not look at them when it
 * reads or compacts, so that a flipped bit makes keys vanish.
 *
 * Layout: blocks, each followed by a type byte and a masked CRC-32C; the last 48 bytes name the meta index block and the
 * index block and end with a magic number. The index block names every data block.
 */
import { uncompressSync } from 'snappy'
import { asBuffer } from '../byte-codec.ts'
import type { Pace } from '../engine.ts'
import { crc32c, unmask } from './crc32c.ts'
import { VarintReader } from './varint.ts'

const FOOTER = 48
const TRAILER = 5
const MAGIC_LOW = 0x8b80fb57
const MAGIC_HIGH = 0xdb477524

interface BlockHandle {
  readonly offset: number
  readonly size: number
}

export interface Block extends BlockHandle {
  /** At or after the block's last key and before the next block's first, with LevelDB's 8-byte suffix. */
  readonly limit: Uint8Array
}

/** Verifies the whole file. `pace` is awaited periodically with the bytes verified since. @returns the fault, or null */
export async function checkTableFile(bytes: Uint8Array, pace: Pace = async () => {}): Promise<string | null> {
  const file = asBuffer(bytes)
  const blocks = tableIndex(file)
  if (typeof blocks === 'string') return blocks
  let sinceBreak = 0
  for (const block of blocks) {
    const fault = blockFault(file, block)
    if (fault !== null) return fault
    sinceBreak += block.size
    if (sinceBreak > 256 * 1024) {
      await pace(sinceBreak)
      sinceBreak = 0
    }
  }
  await pace(sinceBreak)
  return null
}

/** Verifies the footer, the indexes and the filter. @returns the data blocks in key order, or the fault */
export function tableIndex(file: Buffer): Block[] | string {
  const roots = readRoots(file)
  if (roots === undefined) return 'its footer is invalid'
  const fault = blockFault(file, roots.index) ?? blockFault(file, roots.metaIndex)
  if (fault !== null) return `index ${fault}`
  const [blocks, filters] = [readIndex(file, roots.index), readIndex(file, roots.metaIndex)]
  if (blocks === undefined || filters === undefined) return 'an index block is invalid'
  return filters.map((filter) => blockFault(file, filter)).find((found) => found !== null) ?? blocks
}

function readRoots(file: Buffer): { readonly index: BlockHandle; readonly metaIndex: BlockHandle } | undefined {
  const footer = file.subarray(Math.max(0, file.length - FOOTER))
  if (footer.length < FOOTER || footer.readUInt32LE(40) !== MAGIC_LOW || footer.readUInt32LE(44) !== MAGIC_HIGH)
    return undefined
  const reader = new VarintReader(footer, 0, 40)
  const metaIndex = readHandle(reader)
  const index = readHandle(reader)
  return reader.overrun ? undefined : { index, metaIndex }
}

export function blockFault(file: Buffer, { offset, size }: BlockHandle): string | null {
  const end = offset + size
  if (end + TRAILER > file.length - FOOTER) return `block at ${offset} reaches over the end`
  const stored = unmask(file.readUInt32LE(end + 1))
  return stored === crc32c(file, offset, end + 1) ? null : `block at ${offset} fails its checksum`
}

/** The blocks that an index block names. */
function readIndex(file: Buffer, { offset, size }: BlockHandle): Block[] | undefined {
  const isCompressed = file[offset + size] === 1
  const raw = file.subarray(offset, offset + size)
  const block = isCompressed ? uncompress(raw) : raw
  if (block === undefined || block.length < 4) return undefined
  const restarts = asBuffer(block).readUInt32LE(block.length - 4)
  const end = block.length - 4 - 4 * restarts
  if (end < 0) return undefined
  const reader = new VarintReader(block, 0, end)
  const blocks: Block[] = []
  while (!reader.atEnd) {
    // The length of the prefix shared with the previous key, which is always 0 in an index block.
    reader.number()
    const keyLength = reader.number()
    const valueLength = reader.number()
    const limit = reader.raw(keyLength)
    const value = new VarintReader(reader.raw(valueLength))
    blocks.push({ ...readHandle(value), limit })
    if (reader.overrun || value.overrun) return undefined
  }
  return blocks
}

function uncompress(block: Buffer): Buffer | undefined {
  try {
    return uncompressSync(block, { asBuffer: true }) as Buffer
  } catch {
    return undefined
  }
}

function readHandle(reader: VarintReader): BlockHandle {
  return { offset: reader.number(), size: reader.number() }
}
