import { expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { wholeKeySpace } from '@base-kv/base'
import type { KeyValue } from '@base-kv/client/internal'
import { readFolderPage, type Scanner } from '../src/keys/folder-page.ts'
import { intervalOf } from '../src/keys/interval.ts'
import { measurePage } from '../src/keys/measure-page.ts'

const MIB = 1024 * 1024
const bytes = (text: string) => Buffer.from(text, 'latin1')
const text = (key: Uint8Array) => Buffer.from(key).toString('latin1')
const numbered = (prefix: string, count: number) => Array.from({ length: count }, (_, index) => `${prefix}${index}`)
const ROOT = { prefixBytes: 0, delimiter: bytes('/') }
const FIRST_PAGE = { span: wholeKeySpace, limit: 50, keysOnly: true, reverse: false }

/** Scans keys that all have one value, in pages that end as those of a range do, and counts what it reads. */
function storeOf(names: readonly string[], value = Buffer.alloc(3), pageKeys = 4_096) {
  const keys = names.toSorted().map(bytes)
  const cost = { reads: 0, keys: 0, bytes: 0 }
  const scan: Scanner = async function* ({ start, end, limit, keysOnly, reverse }) {
    cost.reads++
    const found = keys.filter(
      (key) => (!start || key.compare(start as Buffer) >= 0) && (!end || key.compare(end as Buffer) < 0),
    )
    const left = (reverse ? found.toReversed() : found).slice(0, limit)
    while (left.length > 0) {
      const size = keysOnly ? 0 : value.length
      const page = left.splice(0, Math.min(pageKeys, Math.ceil(MIB / 4 / size)))
      cost.keys += page.length
      cost.bytes += page.length * size
      yield page.map((key): KeyValue => ({ key, value: value.subarray(0, size) }))
    }
  }
  return { scan, cost }
}

test('the pages list each key and folder of a level once, in order', async () => {
  const word = (minLength: number, maxLength: number) =>
    fc.string({ unit: fc.constantFrom('a', '/', '0', '\0', '\xff'), minLength, maxLength })
  const cases = fc.record({
    names: fc.uniqueArray(word(1, 5), { maxLength: 80, size: 'max' }),
    prefix: word(0, 2),
    delimiter: word(1, 2),
    limit: fc.integer({ min: 1, max: 20 }),
    pageKeys: fc.integer({ min: 1, max: 20 }),
    reverse: fc.boolean(),
  })
  const listsLevel = fc.property(cases, async ({ names, prefix, delimiter, limit, pageKeys, reverse }) => {
    const rows = names
      .filter((name) => name.startsWith(prefix))
      .map((name) => {
        const at = name.indexOf(delimiter, prefix.length)
        return at < 0 ? name : name.slice(0, at + delimiter.length)
      })
    const left = reverse ? [...new Set(rows)].sort().reverse() : [...new Set(rows)].sort()
    const isFolder = (row: string) => row.includes(delimiter, prefix.length)
    const { scan } = storeOf(names, undefined, pageKeys)
    const request = { span: intervalOf({ prefix: bytes(prefix) }), limit, keysOnly: true, reverse }
    const grouping = { prefixBytes: prefix.length, delimiter: bytes(delimiter) }
    let after: Uint8Array | undefined
    do {
      const { items, folders, last } = await readFolderPage(scan, request, grouping, after)
      const expected = left.splice(0, limit)
      expect(folders.map(text)).toEqual(expected.filter(isFolder))
      expect(items.map(({ key }) => text(key))).toEqual(expected.filter((row) => !isFolder(row)))
      expect(last === null).toBe(left.length === 0)
      after = last ?? undefined
    } while (after)
  })
  await fc.assert(listsLevel, { numRuns: 500 })
})

test.each([false, true])('a large folder is skipped, not read (reverse: %s)', async (reverse) => {
  const { scan, cost } = storeOf([...numbered('app/', 20_000), 'readme', ...numbered('zoo/', 20_000)])
  const page = await readFolderPage(scan, { ...FIRST_PAGE, reverse }, ROOT)
  expect(page.folders.map(text).sort()).toEqual(['app/', 'zoo/'])
  expect(cost).toEqual({ reads: 3, keys: 18, bytes: 0 })
})

test('a page ends early after many reads or large values', async () => {
  const { scan, cost } = storeOf(numbered('', 400).flatMap((name) => numbered(`${name}/`, 20)))
  const many = await readFolderPage(scan, { ...FIRST_PAGE, limit: 1_000 }, ROOT)
  expect([many.folders.length, cost.reads, many.last]).toEqual([256, 256, many.folders.at(-1)])
  const large = storeOf(['a', 'b', 'c'], Buffer.alloc(MIB / 2))
  expect((await readFolderPage(large.scan, { ...FIRST_PAGE, keysOnly: false }, ROOT)).last).toEqual(bytes('b'))
})

async function measure(names: string[], value?: Buffer<ArrayBuffer>, span = wholeKeySpace) {
  const page = await readFolderPage(storeOf(names).scan, { ...FIRST_PAGE, span }, ROOT)
  const { scan, cost } = storeOf(names, value)
  return { ...(await measurePage(scan, page, span)), cost }
}

test('totals are exact up to 1,000 keys, and lower bounds after that', async () => {
  expect(await measure([...numbered('a/', 1_000), ...numbered('b/c/', 1_001), 'key'])).toMatchObject({
    folders: [
      { keys: 1_000, moreKeys: false, bytes: 3_000, moreBytes: false },
      { keys: 1_000, moreKeys: true, bytes: 3_000, moreBytes: true },
    ],
    items: [3],
  })
})

test('totals reveal nothing outside the span', async () => {
  const { folders } = await measure(numbered('a/', 9), undefined, { start: bytes('a/2'), end: bytes('a/5') })
  expect(folders).toEqual([{ keys: 3, moreKeys: false, bytes: 9, moreBytes: false }])
})

test('measuring a page reads a bounded number of keys and bytes', async () => {
  const foldersOf = (keys: number) => numbered('', 49).flatMap((name) => numbered(`${name}/`, keys))
  expect((await measure(foldersOf(600))).cost.keys).toBeLessThan(20_100)
  const { folders, items, cost } = await measure([...foldersOf(30), 'key'], Buffer.alloc(MIB))
  expect(cost.bytes).toBeLessThanOrEqual(32 * MIB)
  expect([folders[0], folders[48], items]).toEqual([
    { keys: 30, moreKeys: false, bytes: MIB, moreBytes: true },
    { keys: 30, moreKeys: false, bytes: 0, moreBytes: true },
    [undefined],
  ])
})
