import { expect, test } from '@jest/globals'
import { seededRandom } from '@base-kv/test-kit'
import { keyPatterns } from '../src/load/key-patterns.ts'

function draw(pattern: keyof typeof keyPatterns, elapsedMs = 0) {
  const random = seededRandom(1)
  const pick = keyPatterns[pattern]({ keys: 1_000, moveEveryMs: 100, random: () => random.below(1e9) / 1e9 })
  const keys = Array.from({ length: 5_000 }, () => pick(elapsedMs, true))
  expect(keys.filter((key) => !(Number.isInteger(key) && key >= 0 && key < 1_000))).toEqual([])
  return keys
}
const share = (keys: number[], from: number, to: number) =>
  keys.filter((key) => key >= from && key < to).length / keys.length

test('each pattern stays within the keys and has its shape', () => {
  expect(share(draw('uniform'), 0, 500)).toBeCloseTo(0.5, 1)
  // The ratio of the 10th to the 1,000th harmonic number.
  expect(share(draw('zipfian'), 0, 10)).toBeCloseTo(0.39, 1)
  expect(draw('sequential').slice(998, 1_002)).toEqual([998, 999, 0, 1])
  expect(share(draw('hotspot'), 0, 100)).toBeCloseTo(0.91, 1)
  expect(share(draw('hotspot', 450), 200, 300)).toBeCloseTo(0.91, 1)
})
