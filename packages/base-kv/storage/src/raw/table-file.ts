/**
 * The format of a LevelDB table file.
 *
 * Layout: blocks, each followed by a type byte and a masked CRC-32C; the last 48 bytes name the meta index block and the
 * index block and end with a magic number. The index block names every data block.
 */
import { createRequire } from 'node:module'
import { asBuffer } from '../byte-codec.ts'
import type { Pair } from '../engine.ts'
import { crc32c, unmask } from './crc32c.ts'
import { VarintReader } from './varint.ts'

// The library has no type declarations. `uncompress` throws for a block that is not valid Snappy.
const snappy = createRequire(import.meta.url)('snappyjs') as { uncompress(block: Buffer): Buffer }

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

/** `stored` is one block with its trailer, as in the functions below. */
export const passesChecksum = (stored: Buffer): boolean =>
  unmask(stored.readUInt32LE(stored.length - 4)) === crc32c(stored, 0, stored.length - 4)

/** The blocks that an index block names. */
export function readIndex(stored: Buffer): Block[] | undefined {
  const entries = readEntries(stored)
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
export function readEntries(stored: Buffer): Pair[] | undefined {
  const isCompressed = stored.at(-TRAILER) === 1
  const raw = stored.subarray(0, -TRAILER)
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
    const shared = reader.number()
    const restLength = reader.number()
    const valueLength = reader.number()
    const rest = reader.raw(restLength)
    key = shared === 0 ? rest : Buffer.concat([key.subarray(0, shared), rest])
    entries.push([key, reader.raw(valueLength)])
    if (reader.overrun) return undefined
  }
  return entries
}

function uncompress(block: Buffer): Buffer | undefined {
  try {
    return snappy.uncompress(block)
  } catch {
    return undefined
  }
}

function readHandle(reader: VarintReader): BlockHandle {
  return { offset: reader.number(), size: reader.number() }
}
