import { expect, test } from '@jest/globals'
import type { RegisterOperation } from '@base-kv/test-kit/internal'
import { longestSilence, timesWithoutMajority } from '../src/silence.ts'

const read = (key: string, endMs: number): RegisterOperation => {
  return { kind: 'get', key, client: 'c', beginMs: endMs - 1, found: null, endMs }
}
const lost = (key: string, beginMs: number): RegisterOperation => {
  return { kind: 'put', key, client: 'c', beginMs, value: 'v', endMs: null }
}
const run = { fromMs: 0, toMs: 20_000 }

test('the longest unavailability is measured per letter, over the entire run', () => {
  const steady = Array.from({ length: 20 }, (_, second) => read('b/0', second * 1_000))
  expect(longestSilence(steady, run, [])).toEqual({ letter: 'b', fromMs: 0, toMs: 1_000, lastedMs: 1_000 })
  const silent = [...steady, read('d/0', 12_000), read('d/1', 5_000)]
  expect(longestSilence(silent, run, [])).toEqual({ letter: 'd', fromMs: 12_000, toMs: 20_000, lastedMs: 8_000 })
  // A request that never got a response.
  expect(longestSilence([...steady, lost('f/0', 3)], run, [])).toMatchObject({ letter: 'f', lastedMs: 20_000 })
  expect(longestSilence([], run, [])).toBeNull()
})

test('excused periods do not count', () => {
  const history = [read('b/0', 1_000), read('b/0', 16_000)]
  const excused = [
    { fromMs: 500, toMs: 2_000 },
    { fromMs: 10_000, toMs: 13_000 },
  ]
  expect(longestSilence(history, run, excused)).toMatchObject({ fromMs: 1_000, lastedMs: 11_000 })
})

test('a majority may be lost while two nodes are impaired, but not while one has several faults', () => {
  const times = timesWithoutMajority([
    { name: 'n1', fromMs: 0, toMs: 10 },
    { name: 'n1', fromMs: 5, toMs: 20 },
    { name: 'n2', fromMs: 15, toMs: 30 },
    { name: 'n3', fromMs: 30, toMs: 40 },
    { name: 'n4', fromMs: 35, toMs: 50 },
  ])
  expect(times).toEqual([
    { fromMs: 15, toMs: 20 },
    { fromMs: 35, toMs: 40 },
  ])
})
