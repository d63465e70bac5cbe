import { expect, test } from '@jest/globals'
import { defaultsTable } from '../src/defaults-suite.ts'
import { DEFAULT_KEYS, scattered } from '../src/load/data-set.ts'
import { parseOptions } from '../src/options.ts'
import { summarizePoint } from '../src/results.ts'
import { point } from '../src/suites.ts'
import { measurement } from './measurement.ts'

test('the suite compares both systems after two minutes of each workload', () => {
  expect(parseOptions(['--suite', 'defaults'])).toMatchObject({
    sides: ['ours', 'etcd'],
    warmUpSeconds: 120,
    output: 'bench/defaults.json',
  })
})

test('the fill in random order writes every key once', () => {
  const indexes = Array.from({ length: DEFAULT_KEYS }, (_, index) => scattered(index, DEFAULT_KEYS))
  expect(new Set(indexes).size).toBe(DEFAULT_KEYS)
})

test('the table has a column for each data set, and says where the balancers have split', () => {
  const result = (kind, inFlight, ours, etcd, ranges) => ({
    ...summarizePoint(point(kind, inFlight), measurement({ perSecond: ours }), measurement({ perSecond: etcd })),
    ranges,
  })
  const table = defaultsTable({
    dataSets: [
      { megabytes: 54, points: [result('put', 64, 3_000, 2_000, 1), result('scan', 8, 500, 1_000, 1)] },
      {
        megabytes: 4_000,
        fillBytesPerSecond: { ours: 20e6, etcd: 40e6 },
        points: [result('put', 64, 1_000, 2_000, 3)],
      },
    ],
  })
  expect(table[0].slice(1)).toEqual(['54 MB of data', '4 GB of data'])
  expect(table).toContainEqual(['Put, 64 in flight', '3,000 / 2,000 = 1.5', '1,000 / 2,000 = 0.50 (3 ranges)'])
  expect(table).toContainEqual(['Scan of 100 keys, 8 in flight', '500 / 1,000 = 0.50', '-'])
  expect(table).toContainEqual(['Bulk load of large values, MB/s', '-', '20 / 40 = 0.50'])
})
