import { expect, test } from '@jest/globals'
import { coerceQuantity, formatSize, parseDurationMs, parseSizeBytes } from '../src/units.ts'

test.each([
  ['coldForMs', '1500', 1_500],
  ['coldForMs', ' 1h 30m ', 5_400_000],
  ['bootstrapDelayInMS', '1.5 sec', 1_500],
  ['maxSizePerRange', '64MiB', 64 * 2 ** 20],
  ['flushBytes', '64 MB', 64_000_000],
  ['maxLoadPerRange', '10_000', 10_000],
  ['learnersPerRange', '-1', -1],
])('%s=%j is %d', (name, text, value) => expect(coerceQuantity(name, text)).toBe(value))

test.each([
  ['maxSizePerRange', ''],
  ['maxSizePerRange', ' '],
  ['maxSizePerRange', '2s'],
  ['coldForMs', '\t'],
  ['coldForMs', '2Mi'],
  ['coldForMs', '0.4ms'],
  ['maxSizePerRange', '0.4B'],
  ['maxSizePerRange', '9'.repeat(400)],
  ['coldForMs', '2s500'],
  ['votersPerRange', '3k'],
  ['votersPerRange', '1_0'],
])('%s=%j is left for validation to reject', (name, text) => expect(coerceQuantity(name, text)).toBe(text))

test('only a number without a unit depends on the default unit', () => {
  expect(['1.5', '90s'].map((text) => parseDurationMs(text, 's'))).toEqual([1_500, 90_000])
  expect(['15', '90s'].map((text) => parseDurationMs(text, 'ms'))).toEqual([15, 90_000])
})

test.each([0, 1_536, 20 * 2 ** 20, 2 ** 50])('the formatted size of %d bytes parses back', (bytes) => {
  expect(parseSizeBytes(formatSize(bytes))).toBe(bytes)
})
