/** Distinguishes torn writes from corruption in LevelDB's log format. */
import { describe, expect, test } from '@jest/globals'
import { crc32c } from '../src/raw/crc32c.ts'
import { encodeLogFile, parseLogFile } from '../src/raw/log-file.ts'

const SECTOR = 512
const HEADER = 7
const FULL = 1

function record(payload: Buffer): Buffer {
  const bytes = Buffer.alloc(HEADER + payload.length)
  bytes.writeUInt16LE(payload.length, 4)
  bytes[6] = FULL
  payload.copy(bytes, HEADER)
  const crc = crc32c(bytes, 6, bytes.length)
  bytes.writeUInt32LE((((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0, 0)
  return bytes
}

/** Of `length` bytes in all; the last 8 of its payload are a number, lowest byte first. */
function fileOf(length: number): Buffer {
  const first = record(Buffer.alloc(100, 'a'))
  const payload = Buffer.alloc(length - first.length - HEADER, 'b')
  payload.writeBigUInt64LE(3n, payload.length - 8)
  return Buffer.concat([first, record(payload)])
}

const parse = (file: Buffer) => {
  let records = 0
  return { ...parseLogFile(file, () => records++), records }
}

describe('a file whose length leaves some bytes to its last sector', () => {
  const lengths = Array.from({ length: 24 }, (_, i) => 2 * SECTOR + i)

  test.each(lengths)('%d: a flipped bit of the newest batch is corruption', (length) => {
    const file = fileOf(length)
    expect(parse(file)).toEqual({ torn: false, corruption: null, records: 2 })
    for (let at = 107; at < file.length; at += 13) {
      const flipped = Buffer.from(file)
      flipped[at] = (flipped[at] as number) ^ 4
      const { corruption, torn } = parse(flipped)
      // A flipped length may point past the end of the file.
      if (at < 107 + HEADER && torn) continue
      expect({ at, corruption }).toEqual({ at, corruption: expect.stringContaining('record at 107') })
    }
  })

  test.each(lengths)('%d: whole sectors of zeros in the newest batch are what a power cut leaves', (length) => {
    const file = fileOf(length)
    file.fill(0, SECTOR)
    expect(parse(file)).toEqual({ torn: true, corruption: null, records: 1 })
    const middle = fileOf(length)
    middle.fill(0, SECTOR, 2 * SECTOR)
    expect(parse(middle)).toEqual({ torn: true, corruption: null, records: 1 })
  })

  test.each(lengths)('%d: zeros in front of a good batch are corruption', (length) => {
    const file = Buffer.concat([fileOf(length), record(Buffer.alloc(50, 'c'))])
    file.fill(0, SECTOR, 2 * SECTOR)
    expect(parse(file)).toMatchObject({ torn: false, corruption: expect.stringContaining('record at 107') })
  })
})

test('encoded records are read back wherever they meet the end of a block', () => {
  for (let spare = -9; spare <= 9; spare++) {
    const records = [Buffer.alloc(32 * 1024 - HEADER - spare, 'a'), Buffer.alloc(70_000, 'b'), Buffer.from('c')]
    const found: Buffer[] = []
    expect(parseLogFile(encodeLogFile(records), (one) => found.push(one))).toEqual({ torn: false, corruption: null })
    expect(found.map(String)).toEqual(records.map(String))
  }
})
