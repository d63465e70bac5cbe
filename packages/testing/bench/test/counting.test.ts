import { expect, test } from '@jest/globals'
import { parseSummary } from '../src/h2load.ts'
import { median, percentile, slope } from '../src/statistics.ts'

test("h2load's summary: what was answered, what broke, and how many bytes the answers had", () => {
  const printed = `finished in 2.00s, 8959.50 req/s, 660.11KB/s
requests: 17919 total, 17927 started, 17919 done, 17910 succeeded, 9 failed, 9 errored, 0 timeout
status codes: 17919 2xx, 0 3xx, 0 4xx, 0 5xx
traffic: 1.29MB (1351905) total, 35.02KB (35862) headers (space savings 94.73%), 578.85KB (592738) data
`
  expect(parseSummary(printed)).toEqual({ answered: 17_910, broken: 9, replyBytes: 592_738 })
  expect(() => parseSummary('could not connect')).toThrow(/could not connect/)
})

test('statistics', () => {
  expect(median([3, 1, 2])).toBe(2)
  expect(percentile([5], 0.99)).toBe(5)
  expect(percentile([], 0.5)).toBeNaN()
  expect(
    slope([
      [0, 1],
      [1, 3],
      [2, 5],
    ]),
  ).toBeCloseTo(2)
})
