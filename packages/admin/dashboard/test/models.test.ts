import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { showBytes } from '@base-kv/client'
import { bytes } from '../src/format.ts'
import { cellAt, heatModel } from '../src/heat/heat-model.ts'
import { keyBytes, keyLabel, rangeOfKey } from '../src/keys.ts'
import { nodeUrl } from '../src/node-url.ts'

/** Any code point except a surrogate. fast-check's `unit: 'binary'` takes seconds to set up. */
const codePoint = fc.oneof(fc.nat(0x7f), fc.nat(0xd7ff), fc.integer({ min: 0xe000, max: 0x10ffff }))

test('search finds the range of any key in byte order', () => {
  const key = fc.oneof(
    fc.uint8Array({ minLength: 1, maxLength: 3 }),
    fc.array(codePoint, { minLength: 1 }).map((points) => Buffer.from(String.fromCodePoint(...points))),
  )
  fc.assert(
    fc.property(fc.array(key), key, (splits, other) => {
      const bounds = [null, ...splits.sort(Buffer.compare).map(showBytes), null]
      const ranges = bounds.slice(1).map((endKey, i) => ({ startKey: bounds[i]!, endKey }))
      for (const sought of [other, ...splits]) {
        const expected = ranges[splits.filter((split) => Buffer.compare(split, sought) <= 0).length]
        expect(rangeOfKey(ranges, showBytes(sought))).toBe(expected)
        expect(rangeOfKey(ranges, `base64:${Buffer.from(sought).toString('base64')}`)).toBe(expected)
      }
    }),
  )
  expect(rangeOfKey([{ startKey: 'b', endKey: 'c' }], 'c')).toBeUndefined()
  expect(['hex:f', 'hex:zz', 'base64:%'].map(keyBytes)).toEqual([undefined, undefined, undefined])
})

test('labels keep both ends of a key, and reveal direction overrides', () => {
  expect(keyLabel('users/0000000042', 10)).toBe('user…00042')
  expect(keyLabel('a\u202eb', 20)).toBe('a\\u{202e}b')
  expect([0, 1_536, null].map(bytes)).toEqual(['0 B', '1.5 KiB', '–'])
})

test.each([
  ['n2.example:8091', 'https://n1.example:8091/ui/#/heat', 'https://n2.example:8091/ui/#/heat'],
  ['[::1]:8092', 'http://localhost:8091/ui/', 'http://[::1]:8092/ui/'],
  ['container2:8092', 'http://127.0.0.1:8091/ui/', 'http://127.0.0.1:8092/ui/'],
  ['127.0.0.1:8091', 'https://n1.example:8091/ui/', undefined],
  ['user@host/path', 'http://127.0.0.1:8091/ui/', undefined],
])('the link to %s from %s is %s', (address, page, url) => expect(nodeUrl(address, page)).toBe(url))

test('a span that reappears later does not lend its load to the past', () => {
  const columns = [[0], [0, 0], [0], [0], [0, 50]].map((loads, i) => ({
    atMs: 5_000 * i,
    spans: loads.map((load, row) => [row, load, 1] as const),
  }))
  const { cells } = heatModel({ intervalMs: 5_000, keys: ['', 'm'], columns })
  expect(cells.filter(({ load }) => load > 0)).toMatchObject([{ atMs: 20_000 }])
})

test('the heat map marks a split, and fills only the gap before the first measurement of a new range', () => {
  const loads = [[0], [90], [0, 0], [40, 0], [0, 0], [10, 50]]
  const columns = loads.map((column, i) => ({
    atMs: 5_000 * i,
    spans: column.map((load, row) => [row, load, 1] as const),
  }))
  const model = heatModel({ intervalMs: 5_000, keys: ['', 'm'], columns })
  const row = (at: number) => columns.map(({ atMs }) => cellAt(model, model.times.indexOf(atMs), at)?.load)
  expect(row(0)).toEqual([0, 90, 40, 40, 0, 10])
  expect(row(1)).toEqual([0, 90, 0, 0, 0, 50])
  expect(model.cells.filter(({ isSplit }) => isSplit)).toMatchObject([{ atMs: 10_000, row: 1 }])
})
