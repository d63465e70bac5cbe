/** The journal keeps acknowledged writes through relocation, deletion and torn writes. */
import { readFile, rm, truncate, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { describe, expect, test } from '@jest/globals'
import { Journal } from '../src/journal/journal.ts'
import { memoryEngine, type LogEngine } from '../src/index.ts'
import { entryKey } from '../src/log/log-keys.ts'
import { bytes, temporaryFolder } from './fixtures.ts'
import {
  checkAgainstModel,
  checkTornWrite,
  contents,
  type File,
  filesOf,
  Load,
  logsAlone,
  logsTogether,
  openSmall,
  write,
} from './journal-checks.ts'

test.each([1, 2])('seed %d: the journal agrees with a map across restarts, and its files stay small', (seed) =>
  checkAgainstModel(seed),
)

// After 50 batches, the torn write begins a new file.
test.each([3, 17, 50])('a torn write after %d batches is atomic, and the next write succeeds', (batches) =>
  checkTornWrite(batches),
)

test('a batch may be far larger than those before it', async () => {
  await using folder = await temporaryFolder()
  const model: LogEngine = memoryEngine()
  const journal = await openSmall(folder.path)
  for (const [entries, records] of [
    [1, 300],
    [3000, 1],
    [3000, 3000],
    [1, 1],
  ] as const) {
    for (const batch of [journal.batch(), model.batch()]) {
      for (let i = 1; i <= entries; i++) batch.put(entryKey(1, i), Buffer.alloc(50, i))
      for (let i = 0; i < records; i++) batch.put(bytes(`r${i}`), Buffer.alloc(40, i + entries))
      await batch.write({ sync: true })
    }
  }
  await journal.close()
  const again = await openSmall(folder.path)
  expect(again.corruptions).toEqual([])
  expect(await contents(again)).toEqual(await contents(model))
  await again.close()
})

async function prepare(directory: string): Promise<File[]> {
  const journal = await openSmall(directory)
  await write(journal, new Load(3), 60)
  await journal.close()
  const files = await filesOf(directory)
  expect(files.length).toBeGreaterThan(3)
  return files
}

describe('a flipped bit', () => {
  async function flip(path: string, at: number): Promise<void> {
    const content = await readFile(path)
    content[at] = (content[at] as number) ^ (1 << (at % 8))
    await writeFile(path, content)
  }

  test('anywhere is found, and records count as lost only if no later file has a checkpoint', async () => {
    await using folder = await temporaryFolder()
    const files = await prepare(folder.path)
    const lacking = { older: 0, newest: 0 }
    for (const { path, size } of files) {
      const isNewest = path === files.at(-1)?.path
      for (let at = 5; at < size; at += isNewest ? 11 : 97) {
        await flip(path, at)
        const journal = await openSmall(folder.path)
        expect({ at, corruption: journal.corruptions[0] }).toEqual({ at, corruption: expect.stringContaining(path) })
        if (journal.lacksRecords) lacking[isNewest ? 'newest' : 'older']++
        await journal.close()
        await flip(path, at)
      }
    }
    expect(lacking.older).toBe(0)
    expect(lacking.newest).toBeGreaterThan(0)
    const journal = await openSmall(folder.path)
    expect(journal.corruptions).toEqual([])
    await journal.close()
  })

  test('in a record of the newest file is reported by every later start, also when that file is gone', async () => {
    await using folder = await temporaryFolder()
    const files = await prepare(folder.path)
    const { path } = files.at(-1) as { path: string }
    // The first frame begins with the entries; its records are the last thing in front of the next frame.
    await flip(path, (await readFile(path)).indexOf('bkvj', 4) - 3)
    for (let start = 0; start < 3; start++) {
      const journal = await openSmall(folder.path)
      expect(journal.lacksRecords).toBe(true)
      expect(journal.corruptions.join()).toContain('records')
      const batch = journal.batch()
      batch.put(bytes('m'), bytes(`${start}`))
      await batch.write()
      await journal.close()
    }
  })
})

test.each([
  ['gone', 0],
  ['gone', 1],
  ['cut short', 1],
])('a file that is %s is corrupt if others follow (number %d)', async (how, number) => {
  await using folder = await temporaryFolder()
  const { path, size } = (await prepare(folder.path))[number] as File
  if (how === 'gone') await rm(path)
  else await truncate(path, size - 5)
  const journal = await openSmall(folder.path)
  expect(journal.corruptions.length).toBeGreaterThan(0)
  expect(journal.lacksRecords).toBe(false)
  await journal.close()
})

test('a value that holds another journal, or a copy of this one, can be torn like any other', async () => {
  await using folder = await temporaryFolder()
  const [own, other] = [join(folder.path, 'own'), join(folder.path, 'other')]
  const [journal, foreign] = await Promise.all([own, other].map((path) => openSmall(path, { segmentBytes: 1 << 20 })))
  await write(journal!, new Load(5), 20)
  await write(foreign!, new Load(6), 60)
  const before = await contents(journal!)
  const [{ path, size }, { path: foreignPath }] = (await Promise.all([own, other].map(filesOf))).flat() as [File, File]
  const batch = journal!.batch()
  const both = Buffer.concat([await readFile(path), await readFile(foreignPath), Buffer.alloc(3000, 1)])
  batch.put(entryKey(77, 1), both)
  await batch.write()
  await Promise.all([journal!.close(), foreign!.close()])
  const whole = await readFile(path)
  // By the end of the process; by a power cut, which left its first sectors unwritten, or its last ones.
  const first = size - (size % 512) + 512
  const remains = [
    whole.subarray(0, whole.length - 1000),
    Buffer.concat([whole.subarray(0, size), Buffer.alloc(first + 512 - size), whole.subarray(first + 512)]),
    Buffer.concat([whole.subarray(0, whole.length - 2000), Buffer.alloc(2000)]),
  ]
  for (const remain of remains) {
    await writeFile(path, remain)
    const again = await openSmall(own)
    expect(again.corruptions).toEqual([])
    expect(await contents(again)).toEqual(before)
    await again.close()
  }
})

test('entries are read from the first on up to one that is missing', async () => {
  await using folder = await temporaryFolder()
  const journal = await openSmall(folder.path)
  for (const log of [1, 2]) {
    for (let i = 1; i <= 100; i++) {
      const batch = journal.batch()
      batch.put(entryKey(log, i), Buffer.alloc(60, i))
      await batch.write()
    }
  }
  const batch = journal.batch()
  batch.delEntries(1, 50, 50)
  await batch.write()
  const firstBytes = (from: number, to: number, bytesMax = Infinity) =>
    journal.entries(1, { from, to, bytesMax }).map(([first]) => first)
  expect(firstBytes(3, 6)).toEqual([3, 4, 5, 6])
  expect(firstBytes(47, 60)).toEqual([47, 48, 49])
  expect(firstBytes(90, 200)).toHaveLength(11)
  expect(firstBytes(50, 60)).toEqual([])
  expect(firstBytes(3, 9, 180)).toEqual([3, 4, 5])
  expect(firstBytes(3, 9, 179)).toEqual([3, 4])
  expect(firstBytes(3, 9, 1)).toEqual([3])
  await journal.close()
})

test('logs that are read together are what each is alone, however long', async () => {
  await using folder = await temporaryFolder()
  const journal = await Journal.open({ directory: folder.path, segmentBytes: 1024 * 1024 })
  // More than is read at once, and two entries that are as much by themselves.
  for (let i = 1; i <= 300; i++) {
    const batch = journal.batch()
    for (const log of [1, 2, 4]) if (log !== 2 || i < 3) batch.put(entryKey(log, i), Buffer.alloc(12_000, log * i))
    if (i === 150) for (const log of [1, 3]) batch.put(entryKey(log, i), Buffer.alloc(4_200_000, log))
    await batch.write()
  }
  const alone = await logsAlone(journal, 5)
  expect(alone).toHaveLength(603)
  expect(await logsTogether(journal, 5)).toEqual(alone)
  await journal.close()
})

test('a newest file that is truncated after a crash lacks records, at this start and at the next', async () => {
  await using folder = await temporaryFolder()
  const files = await prepare(folder.path)
  const { path, size } = files.at(-1) as File
  await truncate(path, size - 5)
  // The next file had just been made.
  const next = String(Number(basename(path).slice(0, 16)) + 1_000).padStart(16, '0')
  await writeFile(join(folder.path, `${next}-00000001.log`), '')
  for (let start = 0; start < 3; start++) {
    const journal = await openSmall(folder.path)
    expect(journal.lacksRecords).toBe(true)
    if (start === 1) await write(journal, new Load(3))
    await journal.close()
  }
})
