/** A record of LevelDB's write-ahead log: the sequence number of the first operation, their count, and the operations. */
import { VarintReader } from './varint.ts'

export const BATCH_HEADER = 12
/** The type of an operation, and of a key in a table. A delete is 0. */
export const TYPE_PUT = 1

export function readBatchHeader(record: Buffer): { readonly first: number; readonly count: number } {
  return { first: Number(record.readBigUInt64LE(0)), count: record.readUInt32LE(8) }
}

export function* batchKeys(record: Buffer): Generator<Uint8Array> {
  const reader = new VarintReader(record, BATCH_HEADER)
  while (!reader.atEnd) {
    const type = reader.number()
    yield reader.bytes()
    if (type === TYPE_PUT) reader.bytes()
  }
}

/** A batch of one put, or of one delete if `value` is null. */
export function encodeBatch(sequence: number, key: Uint8Array, value: Uint8Array | null): Buffer {
  const header = Buffer.alloc(BATCH_HEADER + 1)
  header.writeBigUInt64LE(BigInt(sequence))
  header.writeUInt32LE(1, 8)
  header[BATCH_HEADER] = value === null ? 0 : TYPE_PUT
  const fields = value === null ? [key] : [key, value]
  return Buffer.concat([header, ...fields.flatMap((field) => [varint(field.length), field])])
}

function varint(value: number): Uint8Array {
  const bytes: number[] = []
  let rest = value
  for (; rest >= 0x80; rest >>>= 7) bytes.push((rest & 0x7f) | 0x80)
  return Uint8Array.of(...bytes, rest)
}
