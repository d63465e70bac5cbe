import { expect, test } from '@jest/globals'
import { recreatedHigh } from '../src/change/recreate-ranges.ts'

const NOW_MS = Date.UTC(2027, 0, 1)

test.each([0, 5, 2 ** 23 - 1, 2 ** 23, 2 ** 24 - 1, 2 ** 24])('the version is far above %i at any time', (known) => {
  for (const wallMs of [0, NOW_MS]) expect(recreatedHigh(known, wallMs) - known).toBeGreaterThanOrEqual(2 ** 23)
})

test('a later attempt is not below an earlier one that it does not know of', () => {
  expect(recreatedHigh(3, NOW_MS + 60_000)).toBeGreaterThan(recreatedHigh(70_000, NOW_MS))
})
