import { expect, test } from '@jest/globals'
import { type FailoverResults, failoverTable, longestGapMs } from '../src/failover-suite.ts'
import { parseOptions } from '../src/options.ts'

test('the outage is the longest gap that ends after the fault', () => {
  expect(longestGapMs([0, 90, 95, 140, 145], 100)).toBe(45)
  expect(longestGapMs([0, 90, 95, 105, 400, 405], 100)).toBe(295)
  expect(longestGapMs([130], 100)).toBe(30)
})

test('the table compares medians with etcd', () => {
  const outages = { Killed: { etcd: [1_000, 1_200, 2_000], ours: [900, 30, 40] } }
  expect(failoverTable({ outages } as unknown as FailoverResults).slice(1)).toEqual([
    ['Killed', '1,200 (1,000 to 2,000)', '40 (30 to 900)', '30'],
  ])
})

test('the suite measures etcd, one range and 32 ranges', () => {
  const expected = { sides: ['ours', 'etcd'], rangeCounts: [1, 32], output: 'bench/failover.json' }
  expect(parseOptions(['--suite', 'failover'])).toMatchObject(expected)
})
