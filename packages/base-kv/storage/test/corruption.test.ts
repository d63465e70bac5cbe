/** Corrupt files must be reported, and never cause a wrong answer. */
import { createHash } from 'node:crypto'
import { readdir, readFile, rm, truncate, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, test } from '@jest/globals'
import { logIndex, type RangeId, replicaId } from '@base-kv/base'
import { dataKeys } from '../src/data/data-keys.ts'
import { MemoryDisk, openMemoryStorage, type Storage } from '../src/index.ts'
import { logKeys } from '../src/log/log-keys.ts'
import { checkDatabase } from '../src/raw/check-database.ts'
import { parseLogFile } from '../src/raw/log-file.ts'
import {
  all,
  append,
  applied,
  bytes,
  deps,
  entry,
  hard,
  newReplica,
  open,
  R1,
  R2,
  SELF,
  temporaryFolder,
  text,
} from './fixtures.ts'

const ENTRIES = 300

const shortValue = (index: number): string => `value ${index}`
/** Mostly random, so that LevelDB does not compress the block and the value can be found in the file. */
const noisyValue = (index: number): string =>
  `value ${index} ${createHash('shake256', { outputLength: 300 }).update(`${index}`).digest('base64')}`

interface Prepared {
  /** LevelDB's logs have been turned into tables. */
  readonly tables: boolean
  readonly madeOf?: (index: number) => string
}

/** A folder with a log and data, closed. */
async function prepare(directory: string, { tables, madeOf = shortValue }: Prepared): Promise<void> {
  const storage = await open(directory)
  await storage.createReplica(R1, newReplica())
  storage.log.append(R1, { hardState: hard(1, SELF) }, () => {})
  for (let index = 2; index <= ENTRIES; index++) {
    await append(storage, R1, entry(index, 1, madeOf(index)))
    storage.data.range(R1).put('user', bytes(`key${index}`), bytes(madeOf(index)))
    storage.data.range(R1).setApplied(applied(index, 1))
    if (index % 10 === 0) await storage.data.flushNow()
  }
  await storage.close()
  // LevelDB turns its logs into tables when it opens.
  if (tables) await open(directory).then((again) => again.close())
}

async function filesOf(directory: string, pattern: RegExp): Promise<string[]> {
  const found: string[] = []
  for (const name of await readdir(directory)) {
    const path = join(directory, name)
    if (pattern.test(name) && (await readFile(path)).length > 0) found.push(path)
  }
  return found
}

async function flip(path: string, at: number): Promise<void> {
  const content = await readFile(path)
  content[at] = (content[at] as number) ^ (1 << (at % 8))
  await writeFile(path, content, { flag: 'r+' })
}

/** Positions spread over a file of `length` bytes, the same every time. */
const spread = (length: number, count: number): number[] =>
  Array.from({ length: count }, (_, i) => Math.floor(((i + 0.37) * length) / count))

describe('a flipped bit', () => {
  test('anywhere in the newest log file of database data is found at start, and stays on record', async () => {
    await using folder = await temporaryFolder()
    const origin = join(folder.path, 'origin')
    await prepare(origin, { tables: false })
    const [file] = (await filesOf(join(origin, 'data'), /\.log$/)) as [string]
    const { length } = await readFile(file)
    const positions = spread(length, 60)
    const last = positions.at(-1)
    for (const at of positions) {
      await flip(file, at)
      const corruptions = await checkDatabase(join(origin, 'data'))
      expect({ at, corruptions }).toMatchObject({ corruptions: [expect.stringContaining(file)] })
      if (at !== last) await flip(file, at)
    }
    const storage = await open(origin)
    expect(storage.found).toMatchObject([
      { range: R1, state: 'damaged', reason: expect.stringContaining('.log: record at') },
    ])
    await storage.close()
    const again = await open(origin)
    expect(again.found).toMatchObject([{ range: R1, state: 'damaged' }])
    await again.close()
  })

  test('in the length of a record, which then exceeds the file, is not taken for a torn tail', async () => {
    await using folder = await temporaryFolder()
    await prepare(folder.path, { tables: false })
    const [path] = (await filesOf(join(folder.path, 'data'), /\.log$/)) as [string]
    const file = await readFile(path)
    const block = file.length - (file.length % 32_768)
    const records: number[] = []
    for (let at = block; at < file.length; at += 7 + file.readUInt16LE(at + 4)) records.push(at)
    const last = records.pop() as number
    expect(records.length).toBeGreaterThan(10)
    for (const at of [...records.slice(0, 5), ...records.slice(-5), last]) {
      const changed = Buffer.from(file)
      changed.writeUInt16LE(file.length - at - 6, at + 4)
      const { torn, corruption } = parseLogFile(changed, () => {})
      expect({ at, torn, isDamaged: corruption !== null }).toEqual({ at, torn: at === last, isDamaged: at !== last })
    }
  })

  test('in a value is an error, never an answer', async () => {
    await using folder = await temporaryFolder()
    await prepare(folder.path, { tables: true, madeOf: noisyValue })
    const [file] = (await filesOf(join(folder.path, 'data'), /\.ldb$/)) as [string]
    const storage = await open(folder.path, { onPoison: () => {} })
    // Not in the first block, which opening the store has cached.
    await flip(file, (await readFile(file)).indexOf('value 200') + 3)
    expect(storage.found).toMatchObject([{ state: 'ok' }])
    const range = storage.data.range(R1)
    expect(() => range.get('user', bytes('key200'))).toThrow(expect.objectContaining({ code: 'Corrupt' }))
    expect(text(range.get('user', bytes('key101')))).toBe(noisyValue(101))
    await using view = range.readView()
    await expect(all(view.scan('user', { start: null, end: null }))).rejects.toMatchObject({ code: 'Corrupt' })
    await storage.close()
  })

  test('in the table with the records of ranges is found at start', async () => {
    await using folder = await temporaryFolder()
    await prepare(folder.path, { tables: true })
    const [file] = (await filesOf(join(folder.path, 'data'), /\.ldb$/)) as [string]
    const bytesOf = await readFile(file)
    // They are in the first block, which is compressed and starts with its length.
    bytesOf[0] = 0
    await writeFile(file, bytesOf)
    const storage = await open(folder.path)
    expect(storage.found).toMatchObject([{ range: R1, state: 'damaged', data: null }])
    await storage.close()
    expect(await readdir(join(folder.path, 'data.damaged'))).toContain('CURRENT')
  })

  test('anywhere in a table of database data is found at start; the database is quarantined', async () => {
    await using folder = await temporaryFolder()
    const origin = join(folder.path, 'origin')
    await prepare(origin, { tables: true })
    const [file] = (await filesOf(join(origin, 'data'), /\.ldb$/)) as [string]
    const { length } = await readFile(file)
    for (const at of spread(length - 48, 60)) {
      await flip(file, at)
      const corruptions = await checkDatabase(join(origin, 'data'))
      expect({ at, corruptions }).toMatchObject({ corruptions: [expect.stringContaining(file)] })
      await flip(file, at)
    }
    await flip(file, length - 100)
    for (let start = 0; start < 2; start++) {
      const storage = await open(origin)
      expect(storage.found).toMatchObject([
        { range: R1, replica: 1, state: 'damaged', hardState: hard(1, SELF), data: null },
      ])
      await storage.close()
    }
    expect(await readdir(join(origin, 'data.damaged'))).toContain('CURRENT')
    // The same store takes a new replica of the range.
    const storage = await open(origin)
    await storage.destroyReplica(R1, replicaId(1))
    await storage.createReplica(R1, newReplica(8))
    await storage.close()
    const again = await open(origin)
    expect(again.found).toMatchObject([{ range: R1, replica: 8, state: 'ok' }])
    await again.close()
  })

  test('in a table of data is found while the store runs, for the ranges that lie in it', async () => {
    await using folder = await temporaryFolder()
    await prepare(folder.path, { tables: true, madeOf: noisyValue })
    const [file] = (await filesOf(join(folder.path, 'data'), /\.ldb$/)) as [string]
    let storage = await open(folder.path)
    await storage.createReplica(R2, newReplica())
    const check = async (range: RangeId): Promise<number> => {
      let read = 0
      await storage.data.range(range).checkFiles(async (count) => void (read += count))
      return read
    }
    expect(await check(R1)).toBeGreaterThan(0)
    // Files never change: it is not read again at once, whichever range asks.
    expect(await check(R1)).toBe(0)
    await storage.close()
    storage = await open(folder.path, { onPoison: () => {} })
    await flip(file, (await readFile(file)).indexOf('value 100') + 3)
    await expect(check(R1)).rejects.toMatchObject({
      code: 'Corrupt',
      message: expect.stringContaining('fails its checksum'),
    })
    expect(await check(R2)).toBe(0)
    await storage.close()
  })
})

describe('a lost tail', () => {
  test('a torn last record is not corruption', async () => {
    await using folder = await temporaryFolder()
    const directory = join(folder.path, 'node')
    await prepare(directory, { tables: false })
    let storage = await open(directory)
    await storage.data.flushNow()
    await append(storage, R1, entry(ENTRIES + 1, 1, 'the last sync never returned'))
    const [file] = (await filesOf(join(directory, 'log'), /\.log$/)) as [string]
    const { length } = await readFile(file)
    await storage.close()
    await truncate(file, length - 5)
    storage = await open(directory)
    expect(storage.found).toMatchObject([{ state: 'ok', lastIndex: ENTRIES }])
    await storage.close()
  })

  test.each(['log', 'data'])('lost batches of %s are detected through the other database', async (database) => {
    await using folder = await temporaryFolder()
    let storage = await open(folder.path)
    await storage.createReplica(R1, newReplica())
    const lengths = { log: 0, data: 0 }
    for (const name of ['log', 'data'] as const) {
      const [file] = (await filesOf(join(folder.path, name), /\.log$/)) as [string]
      lengths[name] = (await readFile(file)).length
    }
    for (const index of [2, 3]) {
      await append(storage, R1, entry(index, 1, 'x'))
      storage.data.range(R1).setApplied(applied(index, 1))
      await storage.data.flushNow()
    }
    await append(storage, R1, entry(4, 1, 'x'))
    await storage.close()
    const [file] = (await filesOf(join(folder.path, database), /\.log$/)) as [string]
    // Truncated between two records, which LevelDB takes for a healthy, shorter log.
    await truncate(file, lengths[database as 'log' | 'data'])
    storage = await open(folder.path)
    expect(storage.found).toMatchObject([{ state: 'damaged', reason: expect.stringMatching(/ends at batch \d+/) }])
    await storage.close()
  })

  test('a missing database is corruption, not an empty store', async () => {
    await using folder = await temporaryFolder()
    await prepare(folder.path, { tables: true, madeOf: noisyValue })
    await rm(join(folder.path, 'log'), { recursive: true })
    const storage = await open(folder.path)
    expect(storage.found).toMatchObject([
      { range: R1, replica: 1, state: 'damaged', reason: expect.stringContaining('database log is gone') },
    ])
    expect(() => storage.log.append(R1, { hardState: hard(9, SELF) }, () => {})).toThrow('is corrupt')
    await storage.close()
  })
})

test('a corrupt replica comes back only under a new id', async () => {
  await using folder = await temporaryFolder()
  let storage = await open(folder.path)
  await storage.createReplica(R1, newReplica(3))
  await storage.markDamaged(R1, 'told by a test')
  await storage.close()
  storage = await open(folder.path)
  expect(storage.found).toMatchObject([{ replica: 3, state: 'damaged', reason: 'told by a test' }])
  await storage.destroyReplica(R1, replicaId(3))
  await storage.createReplica(R1, newReplica(8))
  await storage.close()
  storage = await open(folder.path)
  expect(storage.found).toMatchObject([{ replica: 8, state: 'ok', lastIndex: logIndex(1) }])
  await storage.close()
})

describe('one record that cannot be read', () => {
  const disks = () => ({ log: new MemoryDisk(), data: new MemoryDisk() })
  const start = (on: ReturnType<typeof disks>): Promise<Storage> =>
    openMemoryStorage(on, { cluster: 'test', onPoison: () => {} }, deps)
  const spoil = (disk: MemoryDisk, key: Uint8Array): void => {
    const value = disk.current.get(Buffer.from(key).toString('latin1')) as Uint8Array
    value[value.length - 1]! ^= 1
  }

  test('of a range is gone with its replica, which may come back under a new id; the others never notice', async () => {
    const on = disks()
    let storage = await start(on)
    for (const range of [R1, R2]) await storage.createReplica(range, newReplica())
    await storage.close()
    spoil(on.data, dataKeys.range(R1))
    storage = await start(on)
    expect(storage.found).toMatchObject([{ state: 'damaged' }, { state: 'ok' }])
    await storage.destroyReplica(R1, replicaId(1))
    await storage.close()
    storage = await start(on)
    expect(storage.found).toMatchObject([{ range: R2, state: 'ok' }])
    await storage.createReplica(R1, newReplica(2))
    await storage.close()
    storage = await start(on)
    expect(storage.found).toMatchObject([{ state: 'ok' }, { state: 'ok' }])
    await storage.close()
  })

  test('of a destroyed replica is ignored', async () => {
    const on = disks()
    let storage = await start(on)
    await storage.createReplica(R1, newReplica())
    const record = on.data.current.get(Buffer.from(dataKeys.range(R1)).toString('latin1')) as Uint8Array
    await storage.destroyReplica(R1, replicaId(1))
    await storage.close()
    // As an earlier release left it.
    on.data.current.set(Buffer.from(dataKeys.range(R1)).toString('latin1'), Uint8Array.from(record))
    spoil(on.data, dataKeys.range(R1))
    for (let i = 0; i < 2; i++) {
      storage = await start(on)
      expect(storage.found).toEqual([])
      await storage.close()
    }
  })

  test('of a tombstone keeps its range out, and nothing else', async () => {
    const on = disks()
    let storage = await start(on)
    for (const range of [R1, R2]) await storage.createReplica(range, newReplica())
    await storage.destroyReplica(R1, replicaId(1))
    await storage.close()
    spoil(on.log, logKeys.tombstone(R1))
    storage = await start(on)
    expect(storage.found).toMatchObject([{ range: R2, state: 'ok' }])
    expect(storage.log.tombstone(R1)).toBeGreaterThan(1)
    await storage.close()
  })
})
