/** Value files on a real disk: how their corruption is found, and what remains of them. */
import { createHook } from 'node:async_hooks'
import { randomBytes } from 'node:crypto'
import { mkdir, readdir, readFile, rm, truncate, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { salvageData } from '../src/index.ts'
import { ValueDirectory } from '../src/values/value-directory.ts'
import { open, temporaryFolder, text } from './fixtures.ts'
import {
  contentsOf,
  deletesOf,
  digests,
  disposable,
  keyOf,
  keysOf,
  KIB,
  logWrites,
  putsOf,
  SMALL_FILES,
  until,
  withRange,
  write,
} from './value-store.ts'

const OPTIONS = { valueFileSizes: SMALL_FILES }
const firstFile = (directory) => join(directory, 'data', 'values', '000001.val')

async function flip(path, offset = 5 * KIB) {
  const contents = await readFile(path)
  contents[offset]! ^= 1
  await writeFile(path, contents)
}

async function fill(directory) {
  await using storage = await withRange(open(directory, OPTIONS))
  await write(storage, putsOf(keysOf(40)))
  await logWrites(storage, putsOf(['unapplied']))
}

test('values survive a restart and a compaction, which removes the old files', async () => {
  await using folder = await temporaryFolder()
  await fill(folder.path)
  await using storage = await disposable(open(folder.path, OPTIONS))
  await write(storage, deletesOf(keysOf(30)))
  await storage.compact()
  expect(await readdir(join(folder.path, 'data', 'values'))).toEqual(['000004.val'])
  expect(await contentsOf(storage)).toEqual(digests(putsOf(keysOf(40).slice(30))))
})

test.each([
  ['a flipped bit', flip, {}],
  ['a truncated file', (path) => truncate(path, KIB), {}],
  ['a missing file in a large store', rm, { verifyAtStartBytesMax: 0 }],
  ['a missing directory', (path) => rm(join(path, '..'), { recursive: true }), {}],
])('a start finds %s, and the next one quarantines the data', async (_, damage, options) => {
  await using folder = await temporaryFolder()
  await fill(folder.path)
  await damage(firstFile(folder.path))
  await expect(open(folder.path, { ...OPTIONS, ...options })).rejects.toThrow(/database data is corrupt: .*000001\.val/)
  await using storage = await disposable(open(folder.path, OPTIONS))
  expect(storage.found).toMatchObject([{ state: 'damaged' }])
  expect(await readdir(folder.path)).toContain('data.damaged')
  // The log still names the first three files.
  expect(storage.values.files.nextId).toBe(4)
})

test('the scrub finds a flipped bit in a large store', async () => {
  await using folder = await temporaryFolder()
  await fill(folder.path)
  await flip(firstFile(folder.path))
  await using storage = await disposable(open(folder.path, { ...OPTIONS, verifyAtStartBytesMax: 0, onPoison() {} }))
  await until(() => storage.poison !== null)
  expect(storage.poison?.message).toMatch('the value at offset 4096 of 000001.val')
})

test('a flipped bit in a deleted value is harmless', async () => {
  await using folder = await temporaryFolder()
  await using storage = await withRange(open(folder.path, OPTIONS))
  await write(storage, putsOf(keysOf(8)))
  await write(storage, deletesOf([keyOf(1)]))
  await storage.close()
  await flip(firstFile(folder.path))
  await using again = await disposable(open(folder.path, OPTIONS))
  expect(again.found).toMatchObject([{ state: 'ok' }])
})

test('a salvage returns the intact values, and names the keys of the others', async () => {
  await using folder = await temporaryFolder()
  await fill(folder.path)
  await flip(firstFile(folder.path))
  await rm(join(folder.path, 'data', 'values', '000003.val'))
  const found = await Array.fromAsync(salvageData(join(folder.path, 'data')))
  const lost = [keyOf(1), ...keysOf(40).slice(32)]
  expect(found.flatMap((one) => (one.kind === 'lost' ? text(one.first!) : []))).toEqual(lost)
  expect(digests(found.flatMap((one) => (one.kind === 'pair' ? [[one.key, one.value] as const] : [])))).toEqual(
    digests(putsOf(keysOf(40).filter((key) => !lost.includes(key)))),
  )
})

test('a file that cannot be removed is reported as a storage failure', async () => {
  await using folder = await temporaryFolder()
  await using storage = await withRange(open(folder.path, { ...OPTIONS, reclaimCheckMs: 3_600_000 }))
  await write(storage, putsOf(keysOf(8)))
  await write(storage, deletesOf(keysOf(8)))
  await rm(firstFile(folder.path))
  await mkdir(firstFile(folder.path))
  await expect(storage.compact()).rejects.toMatchObject({
    code: 'StorageFailed',
    message: expect.stringMatching(/cannot remove .*000001\.val/),
  })
})

test('the values of a page share jobs of the thread pool, each of which waits for the event loop', async () => {
  await using folder = await temporaryFolder()
  const disk = new ValueDirectory(folder.path)
  const values = Array.from({ length: 64 }, () => randomBytes(4 * KIB))
  await disk.append(1, values)
  await disk.close()
  await disk.load(1, 0, Buffer.alloc(1), 'scan')
  let jobs = 0
  const hook = createHook({ init: (_, type) => void (jobs += Number(/^(FSREQ|FILEHANDLECLOSE|base_kv)/.test(type))) })
  hook.enable()
  const read = values.map(({ length }) => Buffer.alloc(length))
  const results = await Promise.all(read.map((into, at) => disk.load(1, at * 4 * KIB, into, 'scan')))
  hook.disable()
  expect(results).not.toContain(false)
  expect(Buffer.concat(read).equals(Buffer.concat(values))).toBe(true)
  expect(jobs).toBeGreaterThan(0)
  expect(jobs).toBeLessThanOrEqual(values.length / 4)
})

test('reads that share a job succeed or fail each by itself', async () => {
  await using folder = await temporaryFolder()
  const disk = new ValueDirectory(folder.path)
  await disk.append(1, [Buffer.from('abcd')])
  await disk.close()
  await mkdir(join(folder.path, 'values', '000003.val'))
  const load = (file, offset) =>
    disk.load(file, offset, Buffer.alloc(2), 'get').catch(({ code, message }) => `${code}: ${message}`)
  const rounds = Array.from({ length: 32 }, () => Promise.all([load(3, 0), load(1, 3), load(2, 0), load(1, 2)]))
  for (const results of await Promise.all(rounds))
    expect(results).toEqual([
      expect.stringMatching(/^StorageFailed: .*000003\.val: EISDIR: illegal/),
      false,
      false,
      true,
    ])
})
