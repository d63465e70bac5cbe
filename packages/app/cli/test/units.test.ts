/** Flags and rules accept the units of the configuration file. */
import { expect, test } from '@jest/globals'
import { parseDuration } from '../src/client-options.ts'
import { whole } from '../src/command.ts'
import { parseTtl } from '../src/commands/key-flags.ts'
import { parseRules } from '../src/parse-rules.ts'
import { pinOption } from '../src/pin-option.ts'

const badRequest = expect.objectContaining({ code: 'BadRequest' })

test.each([
  ['90', 90_000],
  ['1m30s', 90_000],
  ['1.5h', 5_400_000],
  ['1d', 86_400_000],
])('%s is %d ms in every flag', (text, ms) => {
  expect([parseDuration(text), parseTtl(text), pinOption(text).pinMs]).toEqual([ms, ms, ms])
})

test.each(['', ' ', '-1', '1x', '1m30'])('no flag accepts the duration %j', (text) => {
  for (const parse of [parseDuration, parseTtl, pinOption]) expect(() => parse(text)).toThrow(badRequest)
})

test('a count may have digit separators', () => {
  expect(whole('10_000', '--keys', 1, 1e6)).toBe(10_000)
  for (const text of ['', ' ', '1.5']) expect(() => whole(text, '--lines', 0, 9)).toThrow(badRequest)
})

test.each([
  ['maxSizePerRange=64MiB', 64 * 2 ** 20],
  ['{"maxSizePerRange":"64MiB"}', 64 * 2 ** 20],
  ['range-merge.coldForMs=10m', 600_000],
  ['coldForMs=10', 10],
  ['maxLoadPerRange=10_000', 10_000],
  ['maxLoadPerRange=1e4', 10_000],
  ['maxCpuUsagePerRange=.5', 0.5],
  ['learnersPerRange=-1', -1],
])('the rule %s is %d', (text, value) => expect(parseRules(text)).toEqual([[expect.any(String), value]]))

test.each(['maxSizePerRange= ', 'maxSizePerRange=', 'maxSizePerRange=\n', 'coldForMs=64MiB', 'votersPerRange', '{'])(
  'the rule %j is refused',
  (text) => expect(() => parseRules(text)).toThrow(badRequest),
)
