import { expect, test } from '@jest/globals'
import { keyText, SizeSample } from '../src/index.ts'

const keyOf = (i: number) => String(i).padStart(16, '0')
const expectNear = (found: number, exact: number) => expect(Math.abs(found / exact - 1)).toBeLessThan(0.15)

function write(sample: SizeSample, count: number, size: number): SizeSample {
  for (let i = 0; i < count; i++) sample.set(keyOf(i), size)
  return sample
}

const complete = (count: number, size: number) =>
  Object.assign(write(new SizeSample(), count, size), { isComplete: true })

test.each([
  [50_000, 272],
  [50_000, 20_000],
  [20, 1_000_000],
  [5_000, 1_000_000],
])('estimates %i pairs of %i bytes', (count, size) => {
  const sample = complete(count, size)
  expect(sample.isPrecise).toBe(true)
  expectNear(sample.bytes, count * size)
  expectNear(sample.keys, count)
  expectNear(Number(keyText(sample.middleKey!)), count / 2)
})

test('overwrites of the same size change nothing, and deletes are subtracted', () => {
  const sample = complete(20_000, 5_000)
  const { bytes } = sample
  expect(write(sample, 20_000, 5_000).bytes).toBe(bytes)
  expectNear(write(sample, 10_000, 0).bytes, 50e6)
  expectNear(Number(keyText(sample.middleKey!)), 15_000)
  write(sample, 20_000, 0)
  expect([sample.bytes, sample.middleKey, sample.isPrecise, sample.isImprovable]).toEqual([0, null, false, true])
})

test('a small half of a split is not precise, and merging restores the whole', () => {
  const whole = complete(20_000, 5_000)
  const [left, right] = whole.split(keyOf(1_000))
  expect([left.isPrecise, right.isPrecise]).toEqual([false, true])
  expect(left.merge(right).bytes).toBe(whole.bytes)
})

test('a sample that has not seen every pair is never precise', () => {
  const partial = write(new SizeSample(), 20_000, 5_000)
  for (const sample of [partial, ...partial.split(keyOf(10_000)), complete(0, 0).merge(partial)])
    expect(sample.isPrecise).toBe(false)
})
