/**
 * Verifies a LevelDB table file against its block checksums. LevelDB itself does not verify them when it
 * reads or compacts, so that a flipped bit makes keys vanish.
 *
 * Layout: blocks, each followed by a type byte and a masked CRC-32C; the last 48 bytes name the meta index block and the
 * index block and end with a magic number. The index block names every data block.
 */
import { asBuffer } from '../byte-codec.ts'
import type { Pace, Pair } from '../engine.ts'
import { crc32c, unmask } from './crc32c.ts'
import { uncompressSnappy } from './native-or-portable.ts'
import { VarintReader } from './varint.ts'

export const FOOTER = 48
export const TRAILER = 5
const MAGIC_LOW = 0x8b80fb57
const MAGIC_HIGH = 0xdb477524

export interface BlockHandle {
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

/** `file` may be only the end of the table. */
export function readRoots(file: Buffer): { readonly index: BlockHandle; readonly metaIndex: BlockHandle } | undefined {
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
  return passesChecksum(file, { offset, size }) ? null : `block at ${offset} fails its checksum`
}

export const passesChecksum = (file: Buffer, { offset, size }: BlockHandle): boolean =>
  unmask(file.readUInt32LE(offset + size + 1)) === crc32c(file, offset, offset + size + 1)

/** The blocks that an index block names. */
export function readIndex(file: Buffer, handle: BlockHandle): Block[] | undefined {
  const entries = readEntries(file, handle)
  if (entries === undefined) return undefined
  const blocks: Block[] = []
  for (const [limit, value] of entries) {
    const reader = new VarintReader(value)
    blocks.push({ ...readHandle(reader), limit })
    if (reader.overrun) return undefined
  }
  return blocks
}

/** The keys and values of a block, in order; undefined if it is malformed. */
export function readEntries(file: Buffer, { offset, size }: BlockHandle): Pair[] | undefined {
  const isCompressed = file[offset + size] === 1
  const raw = file.subarray(offset, offset + size)
  const block = isCompressed ? uncompress(raw) : raw
  if (block === undefined || block.length < 4) return undefined
  const restarts = asBuffer(block).readUInt32LE(block.length - 4)
  const end = block.length - 4 - 4 * restarts
  if (end < 0) return undefined
  const reader = new VarintReader(block, 0, end)
  const entries: Pair[] = []
  let key: Uint8Array = new Uint8Array(0)
  while (!reader.atEnd) {
    // A key is stored as the length of the prefix that it shares with the previous key, and the rest.
    const [shared, restLength, valueLength] = [reader.number(), reader.number(), reader.number()]
    const rest = reader.raw(restLength)
    key = shared === 0 ? rest : Buffer.concat([key.subarray(0, shared), rest])
    entries.push([key, reader.raw(valueLength)])
    if (reader.overrun) return undefined
  }
  return entries
}

function uncompress(block: Buffer): Buffer | undefined {
  try {
    return uncompressSnappy(block)
  } catch {
    return undefined
  }
}

function readHandle(reader: VarintReader): BlockHandle {
  return { offset: reader.number(), size: reader.number() }
}
