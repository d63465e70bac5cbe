import { describe, expect, test } from '@jest/globals'
import { codeWord, showBytes, showBytesShort } from '@base-kv/base'
import * as fc from 'fast-check'
import { parseBytes } from '@base-kv/client/internal'
import { parseDuration } from '../src/client-options.ts'
import { showLogLine } from '../src/cluster/node-exit.ts'
import { table } from '../src/output/table.ts'

describe('keys and values as text', () => {
  test('what is shown reads back as the same bytes', async () => {
    await fc.assert(
      fc.property(fc.uint8Array(), (bytes) => {
        expect(Uint8Array.from(parseBytes(showBytes(bytes)))).toEqual(bytes)
      }),
    )
    // Any code point except a surrogate. fast-check's `unit: 'binary'` takes seconds to set up.
    const codePoint = fc.oneof(fc.nat(0x7f), fc.nat(0xd7ff), fc.integer({ min: 0xe000, max: 0x10ffff }))
    await fc.assert(
      fc.property(fc.array(codePoint), (points) => {
        const bytes = Buffer.from(String.fromCodePoint(...points))
        expect(Buffer.from(parseBytes(showBytes(bytes)))).toEqual(bytes)
      }),
    )
  })

  test('a long key is cut in a column', () => {
    expect(showBytesShort(Buffer.from('k'.repeat(24)))).toBe('k'.repeat(24))
    expect(showBytesShort(Buffer.from('ü'.repeat(25)))).toBe(`${'ü'.repeat(23)}…`)
    expect(showBytesShort(Buffer.alloc(100, 0xff))).toBe(`hex:${'f'.repeat(19)}…`)
  })

  test.each([
    ['hello', 'hello'],
    ['grün', 'grün'],
    ['hex:00', 'hex:6865783a3030'],
    ['two\nlines', 'hex:74776f0a6c696e6573'],
  ])('%j is shown as %j', (text, shown) => expect(showBytes(Buffer.from(text))).toBe(shown))

  test.each(['hex:0', 'hex:zz', 'base64:a', 'base64:*'])('%j is refused', (text) => {
    expect(() => parseBytes(text)).toThrow(expect.objectContaining({ code: 'BadRequest' }))
  })
})

test.each([
  ['5s', 5_000],
  ['2', 2_000],
  ['250ms', 250],
  ['1.5s', 1_500],
  ['2m', 120_000],
])('a time of %s is %d ms', (text, ms) => expect(parseDuration(text)).toBe(ms))

test.each(['', '0', 'soon', '-1s', '2d', '1e9h'])('"%s" is not a duration', (text) => {
  expect(() => parseDuration(text)).toThrow(expect.objectContaining({ code: 'BadRequest' }))
})

test('a table pads its columns and shows what is unknown as a dash', () => {
  expect(
    table(
      ['A', 'LONG'],
      [
        ['grün', 1],
        [undefined, ''],
      ],
    ),
  ).toBe('A     LONG\ngrün  1\n-     -\n')
})

test('error codes are shown in capitals', () => {
  expect(codeWord('OutcomeUnknown')).toBe('OUTCOME_UNKNOWN')
})

test('a log line is formatted, and other lines are unchanged', () => {
  const line = '{"level":40,"time":0,"node":"n1","address":"127.0.0.1:1","reason":"broke","msg":"lost the connection"}'
  expect(showLogLine(line)).toBe('00:00:00.000 warn lost the connection address=127.0.0.1:1 reason=broke')
  expect(showLogLine('error BAD_CONFIG: x; y')).toBe('error BAD_CONFIG: x; y')
})
