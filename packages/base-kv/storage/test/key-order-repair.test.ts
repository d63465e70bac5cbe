/** Databases in which an earlier release let LevelDB divide the versions of a key between two tables. */
import { readFile, writeFile } from 'node:fs/promises'
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { describe, expect, test } from '@jest/globals'
import { ClassicLevel } from 'classic-level'
import { checkDatabase, dividedKeys } from '../src/raw/check-database.ts'
import { repairKeyOrder } from '../src/raw/key-order-repair.ts'
import { open, temporaryFolder, text } from './fixtures.ts'

const [FIRST, KEY, NEXT, LAST] = ['xa', 'xk', 'xm', 'xz']
/** Fills a table, so that the next version of the key begins another. */
const large = randomBytes(600_000).toString('hex')

async function withLevel<T>(directory: string, use: (level: ClassicLevel) => Promise<T>): Promise<T> {
  const level = new ClassicLevel(directory, { maxFileSize: 1 << 20, compression: false })
  await level.open()
  try {
    return await use(level)
  } finally {
    await level.close()
  }
}

const flush = (level: ClassicLevel) => level.compactRange('\0', '\0')

/** Leaves two tables in level 1: one ends with the newest version of KEY, and the next begins with the oldest. */
const divide = (directory: string, newest: string | undefined, afterwards?: (level: ClassicLevel) => Promise<void>) =>
  withLevel(directory, async (level) => {
    // Two tables in level 2, so that LevelDB never widens a compaction to both tables of level 1.
    for (const key of [FIRST, LAST]) await level.put(key, '').then(() => flush(level))
    await level.batch().put(FIRST, '').put(KEY, 'old').put(LAST, '').write()
    await flush(level)
    const snapshot = level.snapshot()
    await level.batch().put(KEY, large).put(NEXT, '').write()
    await (newest === undefined ? level.del(KEY) : level.put(KEY, newest))
    await level.compactRange(NEXT, NEXT)
    expect((await dividedKeys(directory)).map(text)).toEqual([KEY])
    await afterwards?.(level)
    await snapshot.close()
  })

const moveFirstTableDown = (level: ClassicLevel) => level.compactRange(FIRST, FIRST)

/** The key's value before and after each compaction that could revert it. */
const readAcrossCompactions = (directory: string) =>
  withLevel(directory, async (level) => {
    const values = [await level.get(KEY)]
    for (const [start, end] of [
      [FIRST, FIRST],
      [LAST, LAST],
      [FIRST, LAST],
    ]) {
      await level.compactRange(start!, end!)
      values.push(await level.get(KEY))
    }
    return [...new Set(values)]
  })

describe.each([
  { change: 'a delete', newest: undefined },
  { change: 'an overwrite', newest: 'new'.repeat(30_000) },
])('$change', ({ newest }) => {
  const states = [
    { state: 'in the same level as', afterwards: undefined },
    { state: 'already deeper than', afterwards: moveFirstTableDown },
  ]

  test.each(states)('that is $state the old value is reverted without the repair', async ({ afterwards }) => {
    await using folder = await temporaryFolder()
    await divide(folder.path, newest, afterwards)
    expect(await readAcrossCompactions(folder.path)).toContain('old')
  })

  test.each(states)('that is $state the old value is repaired once', async ({ afterwards }) => {
    await using folder = await temporaryFolder()
    await divide(folder.path, newest, afterwards)
    expect(await repairKeyOrder(folder.path)).toBe(1)
    expect(await checkDatabase(folder.path)).toEqual([])
    expect(await repairKeyOrder(folder.path)).toBe(0)
    await withLevel(folder.path, async () => {})
    expect(await repairKeyOrder(folder.path)).toBe(0)
    expect(await readAcrossCompactions(folder.path)).toEqual([newest])
  })
})

test('a repair follows the writes in the write-ahead log, and never hides one', async () => {
  for (const [key, repairs, expected] of [
    [LAST, 1, 'new'],
    [KEY, 0, 'logged'],
  ] as const) {
    await using folder = await temporaryFolder()
    await divide(folder.path, 'new', (level) => level.put(key, 'logged'))
    expect(await repairKeyOrder(folder.path)).toBe(repairs)
    expect(await checkDatabase(folder.path)).toEqual([])
    expect(await withLevel(folder.path, (level) => level.get(key))).toBe('logged')
    expect(await readAcrossCompactions(folder.path)).toEqual([expected])
  }
})

test.each(['data', 'log', 'log-mirror'])(
  'a store of format 3 repairs database %s, and records level 5',
  async (name) => {
    await using folder = await temporaryFolder()
    await (await open(folder.path)).close()
    const path = join(folder.path, 'identity.json')
    const identity = JSON.parse(await readFile(path, 'utf8'))
    expect(identity).toMatchObject({ formatVersion: 6, level: 5 })
    await writeFile(path, JSON.stringify({ ...identity, formatVersion: 3, level: 2 }))
    const directory = join(folder.path, name)
    await divide(directory, undefined)
    await (await open(folder.path)).close()
    expect(await readAcrossCompactions(directory)).toEqual([undefined])
    expect(JSON.parse(await readFile(path, 'utf8'))).toEqual(identity)
  },
)
