import { expect, test } from '@jest/globals'
import { findRangeId, rangeNamer, shortRangeId } from '../src/range-names.ts'

const first = '115240914861228032_0'
const split = '115240914861228032_18446744073709551615'
const twin = '115240914861228032_7709551615'

test('a short ID has the last digits of the full ID', () => {
  expect([first, split, 'other'].map(shortRangeId)).toEqual(['r0', 'r09551615', 'other'])
})

test('ranges that share a short ID keep their full IDs', () => {
  const ids = [first, first, split, twin]
  expect(ids.map(rangeNamer(ids))).toEqual(['r0', 'r0', split, twin])
})

test('a range is found by either form, but never by a guess', () => {
  expect(findRangeId('r0', [first, first, split])).toBe(first)
  expect(findRangeId(split, [split, twin])).toBe(split)
  expect(findRangeId('r0955', [first, split])).toBeUndefined()
  expect(() => findRangeId('r09551615', [split, twin])).toThrow('2 ranges have the short ID r09551615')
})
