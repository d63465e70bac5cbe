/** The hard links to tables that releases up to 0.8.0 leave in a store. */
import { existsSync } from 'node:fs'
import { link, mkdir, readdir } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { expect, jest, test } from '@jest/globals'
import { salvageData } from '../src/index.ts'
import { checkDatabase } from '../src/raw/check-database.ts'
import { TableReader } from '../src/raw/table-reader.ts'
import { open, temporaryFolder } from './fixtures.ts'
import { hideKey, writeTwoVersions } from './two-versions.ts'

const LARGE = { verifyAtStartBytesMax: 1 }

async function addLink(table: string, database = dirname(table)): Promise<string> {
  const path = join(database, 'undo', 'tables', basename(table))
  await mkdir(dirname(path), { recursive: true })
  await link(table, path)
  return path
}

/** Leaves a closed store with links to its live tables and to a consumed one. @returns the latter link */
async function prepare(directory: string): Promise<string> {
  const table = await writeTwoVersions(directory)
  const kept = join(directory, basename(table))
  await link(table, kept)
  const storage = await open(directory)
  await storage.compact()
  await storage.close()
  expect(existsSync(table)).toBe(false)
  const data = dirname(table)
  for (const name of await readdir(data)) if (name.endsWith('.ldb')) await addLink(join(data, name))
  return addLink(kept, data)
}

async function foundAtStart(directory: string, options = {}): Promise<unknown> {
  const storage = await open(directory, options)
  await storage.close()
  return storage.found
}

test('a start deletes the links of both databases if their tables are intact', async () => {
  await using folder = await temporaryFolder()
  await addLink(await prepare(folder.path), join(folder.path, 'log'))
  expect(await foundAtStart(folder.path, LARGE)).toMatchObject([{ state: 'ok' }])
  expect(['data', 'log'].filter((name) => existsSync(join(folder.path, name, 'undo')))).toEqual([])
})

test.each([
  ['small', {}],
  ['large', LARGE],
])('a %s store is quarantined if a corrupt table was compacted, and its salvage warns', async (_, options) => {
  await using folder = await temporaryFolder()
  const consumed = await prepare(folder.path)
  await hideKey(consumed)
  expect(await checkDatabase(join(folder.path, 'data'))).toEqual([])
  expect(await foundAtStart(folder.path, options)).toMatchObject([
    { state: 'damaged', reason: expect.stringContaining(`${consumed}: block at`) },
  ])
  const items = await Array.fromAsync(salvageData(join(folder.path, 'data.damaged')))
  expect(items.filter(({ kind }) => kind === 'warning')).toMatchObject([
    { message: expect.stringContaining('a corrupt table was compacted') },
  ])
})

test('a consumed table with an unreadable sector is deleted, but one that cannot be opened is kept', async () => {
  await using folder = await temporaryFolder()
  const consumed = await prepare(folder.path)
  const openTable = TableReader.open.bind(TableReader)
  let code = 'EMFILE'
  using _ = jest
    .spyOn(TableReader, 'open')
    .mockImplementation((path, size) =>
      path === consumed
        ? Promise.reject(Object.assign(new Error(code), { code, syscall: 'read' }))
        : openTable(path, size),
    )
  await expect(foundAtStart(folder.path)).rejects.toMatchObject({ code: 'StorageFailed' })
  expect(existsSync(consumed)).toBe(true)
  code = 'EIO'
  expect(await foundAtStart(folder.path)).toMatchObject([{ state: 'ok' }])
  expect(existsSync(consumed)).toBe(false)
})
