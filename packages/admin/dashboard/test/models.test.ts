import { expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { showBytes } from '@base-kv/base'
import type { ClusterHealth } from '@base-kv/health'
import type { Placement } from '@base-kv/history'
import { bytes, ruleValue } from '../src/format.ts'
import { cellAt, heatModel } from '../src/heat/heat-model.ts'
import { viewOf, zoomed } from '../src/heat/heat-view.ts'
import { keyBytes, keyLabel, rangeOfKey } from '../src/keys.ts'
import { nodeUrl } from '../src/node-url.ts'
import { headline } from '../src/overview/headline.ts'
import { searchForKey } from '../src/range-ids.ts'
import { selectRanges } from '../src/ranges/select-ranges.ts'

/** Any code point except a surrogate. fast-check's `unit: 'binary'` takes seconds to set up. */
const codePoint = fc.oneof(fc.nat(0x7f), fc.nat(0xd7ff), fc.integer({ min: 0xe000, max: 0x10ffff }))

test('search finds the range of any key in byte order', async () => {
  const key = fc.oneof(
    fc.uint8Array({ minLength: 1, maxLength: 3 }),
    fc.array(codePoint, { minLength: 1 }).map((points) => Buffer.from(String.fromCodePoint(...points))),
  )
  await fc.assert(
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

test('rule values have human units', () => {
  expect(ruleValue('coldForMs', 90_000)).toBe('1 min 30 s')
  expect(ruleValue('maxSizePerRange', 67_108_864)).toBe('64 MiB')
})

test('a zoomed heat map keeps the range that covered its keys before a split, and its outage', () => {
  const map = {
    intervalMs: 5_000,
    keys: ['', 'g', 'm', 't'],
    columns: [
      { atMs: 0, spans: [[0, 9, 1] as const], writes: [4], unavailable: [0] },
      {
        atMs: 5_000,
        spans: [0, 1, 2, 3].map((row) => [row, 9, 1] as const),
        writes: [0, 1, 2, 3],
        unavailable: [0, 2],
      },
    ],
  }
  const span = zoomed(map.keys, map.keys, { center: 'm', factor: 0.5 })
  expect(span).toEqual({ from: 'g', to: 't' })
  const view = viewOf(map, { ...span, measure: 'writes' })
  expect(view).toMatchObject({ keys: ['g', 'm'], endKey: 't' })
  expect(heatModel(view).cells).toMatchObject([
    { row: 0, endRow: 2, load: 4, isUnavailable: true },
    { row: 0, load: 1, isUnavailable: false },
    { row: 1, load: 2, isUnavailable: true },
  ])
  expect(zoomed(map.keys, view.keys, { center: undefined, factor: 2 })).toEqual({ from: '', to: '' })
})

test('search finds a range by either ID, and the range of a key that looks like an ID', () => {
  const ranges = [
    { id: '7_0', startKey: null, endKey: 'g' },
    { id: '7_109551615', startKey: 'g', endKey: 'm' },
    { id: '7_209551615', startKey: 'm', endKey: null },
  ]
  const search = (key: string) => selectRanges({ ranges } as unknown as Placement, { key }).map(({ id }) => id)
  expect(search('r0')).toEqual(['7_0'])
  expect(search('7_109551615')).toEqual(['7_109551615'])
  expect(search('r09551615')).toEqual(['7_109551615', '7_209551615'])
  expect(search(searchForKey('r0'))).toEqual(['7_209551615'])
  expect(search(searchForKey(''))).toEqual(['7_0'])
})

test.each(['info', 'warning'])('the headline claims no leader that is still awaited, with severity %s', (severity) => {
  const health = {
    services: [{ name: 'kv.store', ranges: 4, unavailableRanges: 0, underReplicatedRanges: 0 }],
    problems: [{ service: 'kv.store', code: 'RangeUnavailable', severity, message: 'r0 has not reported its leader' }],
  } as unknown as ClusterHealth
  expect(headline(health, 'kv.store')).not.toContain('every range has a leader')
})

test('the headline counts the ranges of the selected service, and only names the others', () => {
  const health = {
    services: [
      { name: 'dist.worker', ranges: 3, unavailableRanges: 3, underReplicatedRanges: 3 },
      { name: 'kv.store', ranges: 4, unavailableRanges: 0, underReplicatedRanges: 2 },
    ],
    problems: ['dist.worker', 'kv.store'].map((service) => ({ service, severity: 'warning', message: '' })),
  } as unknown as ClusterHealth
  expect(headline(health, 'kv.store')).toBe(
    'kv.store: 2 of 4 ranges are under-replicated. Other services have problems: dist.worker.',
  )
  expect(headline(health, 'dist.worker')).toBe(
    'dist.worker: 3 of 3 ranges are unavailable. Other services have problems: kv.store.',
  )
})

test('the headline of a cluster that is forming does not suggest that data is missing', () => {
  const health = {
    services: [{ name: 'kv.store', ranges: 0, unservedSpans: 1, unavailableRanges: 0 }],
    problems: [
      { code: 'NotBootstrapped', severity: 'critical', service: 'kv.store', message: 'bootstrap is incomplete' },
    ],
  } as unknown as ClusterHealth
  expect(headline(health, 'kv.store')).toBe('kv.store: bootstrap is incomplete.')
})
