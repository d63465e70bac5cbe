import { expect, test } from '@jest/globals'
import { formatDuration, formatSize } from '../src/format-units.ts'
import { coerceQuantity, parseDurationMs, parseSizeBytes } from '../src/units.ts'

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

test('sizes are rounded for reading', () => {
  expect([0, 1_536, 20.4 * 2 ** 20].map(formatSize)).toEqual(['0 B', '1.5 KiB', '20 MiB'])
})

test.each([
  [0, '0 s'],
  [0.03, '30 µs'],
  [12.34, '12.3 ms'],
  [999.9, '1 s'],
  [3_750, '3.75 s'],
  [59_990, '1 min'],
  [222_600, '3 min 43 s'],
  [3_599_900, '1 h'],
  [5_400_000, '1 h 30 min'],
  [100_000_000, '1 d 4 h'],
  [2_591_960_000, '30 d'],
])('%d ms are shown as %s', (ms, text) => expect(formatDuration(ms)).toBe(text))
