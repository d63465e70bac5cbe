/** The patched LevelDB verifies every block that it reads. */
import { createHash } from 'node:crypto'
import { readFile, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, test } from '@jest/globals'
import { toKvError } from '@base-kv/base'
import { LevelDatabase } from '../src/level/level-database.ts'
import { liveTables, tableName } from '../src/raw/check-database.ts'
import { FOOTER, readRoots } from '../src/raw/table-file.ts'
import { TableReader } from '../src/raw/table-reader.ts'
import { bytes, temporaryFolder, text } from './fixtures.ts'

const KEYS = Array.from({ length: 60 }, (_, at) => `key ${100 + at}`)
/** Only the first values can be compressed, so the table has blocks of both types. */
const valueOf = (version: string, at: number): string =>
  version + (at < 30 ? '.'.repeat(400) : createHash('shake256', { outputLength: 300 }).update(`${at}`).digest('base64'))
const NEWEST = KEYS.map((_, at) => (at % 10 === 0 ? undefined : valueOf('new', at)))
const PRESENT = NEWEST.filter((value) => value !== undefined)

const openIn = (directory: string): Promise<LevelDatabase> =>
  LevelDatabase.open({ directory, writeBufferBytes: 1 << 20, cacheBytes: 0, compression: true })

/** @returns the path of a table that overwrites or deletes every key of an older one */
async function writeTables(directory: string): Promise<string> {
  const database = await openIn(directory)
  for (const values of [KEYS.map((_, at) => valueOf('old', at)), NEWEST]) {
    const batch = database.batch()
    for (const [at, value] of values.entries()) {
      if (value === undefined) batch.del(bytes(KEYS[at]!))
      else batch.put(bytes(KEYS[at]!), bytes(value))
    }
    await batch.write({ sync: false })
    await database.flushMemtable()
  }
  await database.close()
  return join(directory, tableName(Math.max(...(await liveTables(directory)).keys())))
}

/** Bits in every part of the table, with the first and last bytes of each, and all those that name its indexes. */
function bitsToFlip(table: Buffer): (readonly [byte: number, bit: number])[] {
  const { metaIndex, index } = readRoots(table)!
  const footerAt = table.length - FOOTER
  const spread = (from: number, to: number, count: number): number[] =>
    Array.from({ length: count }, (_, at) => from + Math.round((at * (to - 1 - from)) / (count - 1)))
  const inBlocks = [
    ...spread(0, metaIndex.offset, 40),
    ...spread(metaIndex.offset - 120, metaIndex.offset, 20),
    ...spread(metaIndex.offset, index.offset, 10),
    ...spread(index.offset, footerAt, 20),
    ...spread(table.length - 8, table.length, 2),
  ]
  const handleBytes = table.indexOf(0, footerAt) - footerAt
  const inHandles = Array.from({ length: 8 * handleBytes }, (_, at) => [footerAt + (at >> 3), at % 8] as const)
  return [...inBlocks.map((byte, at) => [byte, at % 8] as const), ...inHandles]
}

async function isCorrupt(table: string): Promise<boolean> {
  await using reader = await TableReader.open(table, (await stat(table)).size)
  return (await reader.check()) !== null
}

/** @returns whether the read failed with Corrupt. Otherwise it must have had the expected result. */
async function fails(read: () => unknown, expected: unknown): Promise<boolean> {
  const outcome = await (async () => ({ result: await read() }))().catch(toKvError)
  if ('result' in outcome) expect(outcome.result).toEqual(expected)
  else expect(outcome.code).toBe('Corrupt')
  return !('result' in outcome)
}

async function scan(database: LevelDatabase, reverse: boolean): Promise<unknown[]> {
  const all = { start: bytes('k'), end: bytes('l'), limit: 1_000, keysOnly: false, fillCache: false, isFirst: true }
  const values = (await database.readRun({ ...all, reverse })).pairs.map(([, value]) => text(value))
  return reverse ? values.reverse() : values
}

describe('with one flipped bit anywhere in a table', () => {
  test('each kind of read reports it and returns nothing wrong, and no compaction hides it', async () => {
    await using folder = await temporaryFolder()
    const table = await writeTables(folder.path)
    const intact = await readFile(table)
    const tables = new Set((await liveTables(folder.path)).keys())
    let corruptCount = 0
    for (const [byte, bit] of bitsToFlip(intact)) {
      await writeFile(table, intact.with(byte, intact[byte]! ^ (1 << bit)))
      // The last byte of the handles may get a continuation of zeros, which changes no number.
      if (!(await isCorrupt(table))) continue
      corruptCount++
      const database = await openIn(folder.path)
      try {
        const anyKeyFails = async (get: (key: Uint8Array) => Promise<Uint8Array | undefined>): Promise<boolean> => {
          const reads = KEYS.map((key, at) => fails(async () => text(await get(bytes(key))), NEWEST[at]))
          return (await Promise.all(reads)).includes(true)
        }
        const reported = {
          get: await anyKeyFails(async (key) => database.get(key)),
          load: await anyKeyFails((key) => database.load(key)),
          scan: await fails(() => scan(database, false), PRESENT),
          reverse: await fails(() => scan(database, true), PRESENT),
        }
        await database.compactRange(bytes('k'), bytes('l'))
        const batch = database.batch()
        batch.put(bytes('other'), bytes('value'))
        const write = await batch.write({ sync: false }).catch((thrown: { code: string }) => thrown.code)
        const expected = { get: true, load: true, scan: true, reverse: true, write: 'LEVEL_CORRUPTION' }
        expect({ byte, bit, ...reported, write }).toEqual({ byte, bit, ...expected })
        expect(new Set((await liveTables(folder.path)).keys())).toEqual(tables)
      } finally {
        await database.close()
      }
    }
    expect(corruptCount).toBeGreaterThanOrEqual(bitsToFlip(intact).length - 1)
  }, 300_000)
})
