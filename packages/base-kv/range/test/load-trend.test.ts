import { expect, test } from '@jest/globals'
import { seededRandom } from '@base-kv/test-kit'
import { LoadWindow } from '../src/load/load-window.ts'

/** The load that a range reports after ten seconds of writes. */
function measure(rateAt: (second: number) => number, keyOf: (sequence: number, random: number) => number) {
  let nowMs = 0
  let sequence = 0
  const random = seededRandom(1)
  const window = new LoadWindow({ monotonicMs: () => nowMs, wallMs: () => 0 }, random)
  for (let second = 0; second < 10; second++, nowMs += 1_000) {
    const begun = window.beginRequest()
    for (let i = 0; i < rateAt(second); i++) {
      const key = keyOf(sequence++, random.below(1_000))
      if (window.writes(1)) window.accessed(Buffer.from(String(key).padStart(8, '0')))
    }
    window.endRequest(begun)
  }
  return window.last()!.load
}
const steady = () => 2_000
const uniform = (_: number, random: number) => random

test('steady uniform load is sustained and divisible', () => {
  const load = measure(steady, uniform)
  expect(load).toMatchObject({ rate: 2_000, sustainedRate: 2_000 })
  expect(load.splitShare).toBeGreaterThan(0.35)
})

test('a burst across two windows is not sustained, but load with a short pause is', () => {
  expect(measure((second) => (second >= 3 && second < 8 ? 9_000 : 0), uniform).sustainedRate).toBe(0)
  expect(measure((second) => (second === 6 ? 0 : 2_000), uniform).sustainedRate).toBe(2_000)
})

test.each<[string, typeof uniform]>([
  ['ascending keys', (sequence) => sequence],
  ['descending keys', (sequence) => 99_999 - sequence],
  ['one key', () => 7],
  ['one hot key among others', (sequence, random) => (sequence % 10 === 0 ? random : 500)],
])('a split would not divide the load of %s', (_name, keyOf) => {
  expect(measure(steady, keyOf).splitShare).toBeLessThan(0.15)
})

test('rates and costs continue through a split and a merge in the middle of a window', () => {
  let nowMs = 0
  const random = seededRandom(1)
  const open = () => new LoadWindow({ monotonicMs: () => nowMs, wallMs: () => 0 }, random)
  const [left, right] = [open(), open()]
  /** Writes ten keys every 100 ms, and checks both windows after each round. */
  const run = (ms: number, isSplit: boolean, expected?: number[]): void => {
    for (const endMs = nowMs + ms; nowMs < endMs; nowMs += 100) {
      for (let key = 0; key < 10; key++) {
        const window = isSplit && key >= 3 ? right : left
        const begun = window.beginRequest()
        if (window.writes(1)) window.accessed(Buffer.from(String(key)))
        window.spent(2)
        window.endRequest(begun)
      }
      for (const [at, perSecond] of (expected ?? []).entries()) {
        const { rate, sustainedRate, cost, sustainedCostPerKey } = [left, right][at]!.last()!.load
        for (const one of [rate!, sustainedRate!, cost! / 10]) expect(Math.abs(one - perSecond)).toBeLessThan(8)
        expect(sustainedCostPerKey).toBeCloseTo(2, 0)
      }
    }
  }
  run(17_500, false)
  left.divide(Buffer.from('3'), right)
  expect([left.last()!.middle, right.last()!.middle]).toEqual([null, null])
  run(15_000, true, [30, 70])
  expect(right.last()!.middle).not.toBeNull()
  left.absorb(right)
  run(15_000, false, [100])
})
