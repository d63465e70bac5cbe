import { expect, test } from '@jest/globals'
import { longestSilence, timesWithoutMajority } from '../src/silence.ts'

const served = (key: string, beginMs: number, endMs: number) => ({ key, beginMs, endMs })
const failed = (key: string, beginMs: number, endMs: number) => ({ key, beginMs, endMs, hasFailed: true })
const run = { fromMs: 0, toMs: 20_000 }
const lastedMs = (...requests: ReturnType<typeof served>[]) => longestSilence(requests, run, [])?.lastedMs

test('an outage lasts while requests for one letter wait and none succeeds', () => {
  const requests = [failed('d/0', 1_000, 11_000), served('d/1', 5_000, 13_000), served('b/0', 6_000, 6_010)]
  expect(longestSilence(requests, run, [])).toEqual({ letter: 'd', fromMs: 1_000, toMs: 13_000, lastedMs: 12_000 })
  expect(lastedMs(...requests, served('d/2', 7_990, 8_000))).toBe(7_000)
  expect(longestSilence([], run, [])).toBeNull()
})

test('time in which no client asked does not count, and separates two outages', () => {
  expect(lastedMs(served('d/0', 0, 10), served('d/0', 19_000, 19_020))).toBe(20)
  expect(lastedMs(failed('d/0', 0, 6_000), served('d/0', 9_000, 16_000))).toBe(7_000)
})

test('requests that keep failing at once are an outage', () => {
  expect(lastedMs(...Array.from({ length: 30 }, (_, at) => failed('d/0', 500 * at, 500 * at + 1)))).toBe(14_501)
})

test.each([
  ['put', 'get'],
  ['put', 'delete'],
  ['get', 'put'],
])('an outage of every %s counts although every %s succeeds', (failing, working) => {
  const requests = Array.from({ length: 30 }, (_, at) => [
    { ...failed('d/0', 500 * at, 500 * at + 1), kind: failing },
    { ...served('d/0', 500 * at + 2, 500 * at + 3), kind: working },
  ])
  expect(lastedMs(...requests.flat())).toBe(14_501)
})

test('excused periods do not count, and count once where they overlap', () => {
  const excused = [
    { fromMs: 500, toMs: 2_000 },
    { fromMs: 11_000, toMs: 12_000 },
    { fromMs: 10_000, toMs: 13_000 },
  ]
  expect(longestSilence([served('b/0', 1_000, 16_000)], run, excused)).toMatchObject({
    fromMs: 1_000,
    lastedMs: 11_000,
  })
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
